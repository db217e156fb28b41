package io.raftctl.cli.bulk;

import io.raftctl.api.CommandSize;
import io.raftctl.api.file.FileErrors;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.Request;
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
import java.util.ArrayList;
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

  private final Bytes prefix;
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
  CheckedKeys(Bytes prefix, IntSupplier requestBytesMax, Consumer<String> progress)
      throws IOException {
    this.prefix = prefix;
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

  /// Such a key would otherwise become permanent. A copied lock would never be released.
  void skipLeased() {
    skipped++;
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
    List<String> all = new ArrayList<>(warnings);
    if (skipped > 0) {
      all.add(
          "skipped "
              + inWords(skipped)
              + " with a lease; to make such keys permanent, remove their field \"lease\"");
    }
    return all;
  }

  static String inWords(long keys) {
    return keys + (keys == 1 ? " key" : " keys");
  }

  /// Passes on the keys in the order of the input.
  void forEach(Consumer<Request.Put> action) throws IOException {
    out.flush();
    DataInputStream in =
        new DataInputStream(
            new BufferedInputStream(Channels.newInputStream(file.position(0)), BUFFER_BYTES));
    for (long left = count; left > 0; left--) {
      Bytes key = Bytes.wrap(in.readNBytes(in.readInt()));
      action.accept(Request.Put.of(key, Bytes.wrap(in.readNBytes(in.readInt()))));
    }
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
