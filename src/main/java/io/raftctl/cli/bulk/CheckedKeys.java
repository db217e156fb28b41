package io.raftctl.cli.bulk;

import io.raftctl.api.CommandSize;
import io.raftctl.api.file.FileErrors;
import io.raftctl.client.store.logic.LockClaim;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.Lease;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.IntSupplier;

/// The keys of an import, in a temporary file, until the whole input is known to be valid. Only its
/// owner can read the file, and it does not outlive the process.
final class CheckedKeys implements Closeable {
  /// More than a transaction needs besides its only key and value.
  private static final int OVERHEAD_BYTES = 64;

  private static final int BUFFER_BYTES = 1 << 16;
  private static final int KEYS_PER_PROGRESS = 10_000;

  /// @param lease the id of its lease in the input
  /// @param seconds the time until it expires; 0 for never
  record Key(Bytes name, Bytes value, long lease, long seconds) {}

  /// The user's choice for keys whose input has a lease, but not its time.
  sealed interface Leased {
    record Refuse() implements Leased {}

    record Skip() implements Leased {}

    /// @param seconds 0 for ever
    record Keep(long seconds) implements Leased {}
  }

  private final Bytes prefix;
  private final Leased leased;
  private final IntSupplier requestBytesMax;
  private final Consumer<String> progress;
  private final FileChannel file;
  private final DataOutputStream out;
  private final SortedSet<String> warnings = new TreeSet<>();

  private int pairBytesMax = CommandSize.DEFAULT_BYTES_MAX - OVERHEAD_BYTES;
  private long count;
  private long skipped;

  /// @param prefix is put before each key
  /// @param requestBytesMax the cluster's limit. It is fetched only if a key exceeds the default
  CheckedKeys(Bytes prefix, Leased leased, IntSupplier requestBytesMax, Consumer<String> progress)
      throws IOException {
    this.prefix = prefix;
    this.leased = leased;
    this.requestBytesMax = requestBytesMax;
    this.progress = progress;
    this.file =
        FileChannel.open(
            Files.createTempFile("raftctl-", ".import"),
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE);
    this.out =
        new DataOutputStream(
            new BufferedOutputStream(Channels.newOutputStream(file), BUFFER_BYTES));
  }

  /// @throws IllegalArgumentException if the store would refuse the key
  void add(Bytes key, Bytes value) {
    add(key, value, 0, 0);
  }

  /// Adds a key that expires, as in [Key].
  void add(Bytes key, Bytes value, long lease, long seconds) {
    if (seconds > Lease.TTL_SECONDS_MAX) {
      throw new IllegalArgumentException(
          "a lease lasts at most " + Lease.TTL_SECONDS_MAX + " seconds");
    }
    int keyBytes = prefix.length() + key.length();
    if (keyBytes == 0) {
      throw new IllegalArgumentException("the key is empty");
    }
    if (keyBytes + value.length() > pairBytesMax) {
      pairBytesMax = requestBytesMax.getAsInt() - OVERHEAD_BYTES;
    }
    if (keyBytes + value.length() > pairBytesMax) {
      throw new IllegalArgumentException(
          "the key '%s' and its value have more than %d bytes"
              .formatted(key.start(100), pairBytesMax));
    }
    try {
      out.writeInt(keyBytes);
      out.write(prefix.shared());
      out.write(key.shared());
      out.writeInt(value.length());
      out.write(value.shared());
      out.writeLong(lease);
      out.writeLong(seconds);
    } catch (IOException e) {
      throw FileErrors.failed(
          "cannot keep the keys in " + System.getProperty("java.io.tmpdir"),
          e,
          "free some space there; nothing was written");
    }
    if (++count % KEYS_PER_PROGRESS == 0) {
      progress.accept("checked " + inWords(count));
    }
  }

  /// Handles a key whose remaining time is not known. Nobody would release the copy of a lock.
  void addLeased(Bytes key, Bytes value, long lease) {
    if (LockClaim.nameOf(key, lease) != null || leased instanceof Leased.Skip) {
      skipped++;
    } else if (leased instanceof Leased.Keep(long seconds)) {
      add(key, value, lease, seconds);
    } else {
      throw new IllegalArgumentException(
          ("the key '%s' has a lease, whose time is not in the input; choose with --leased TIME,"
                  + " forever or skip")
              .formatted(key.start(100)));
    }
  }

  void warn(String warning) {
    warnings.add(warning);
  }

  long count() {
    return count;
  }

  long skipped() {
    return skipped;
  }

  List<String> warnings() {
    return List.copyOf(warnings);
  }

  static String inWords(long keys) {
    return keys + (keys == 1 ? " key" : " keys");
  }

  /// Passes on the keys in the order of the input.
  void forEach(Consumer<Key> action) throws IOException {
    out.flush();
    DataInputStream in =
        new DataInputStream(
            new BufferedInputStream(Channels.newInputStream(file.position(0)), BUFFER_BYTES));
    for (long left = count; left > 0; left--) {
      Bytes key = Bytes.wrap(in.readNBytes(in.readInt()));
      Bytes value = Bytes.wrap(in.readNBytes(in.readInt()));
      action.accept(new Key(key, value, in.readLong(), in.readLong()));
    }
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
