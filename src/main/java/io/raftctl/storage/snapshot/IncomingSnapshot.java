package io.raftctl.storage.snapshot;

import io.raftctl.raft.EntryId;
import io.raftctl.raft.Snapshot;
import io.raftctl.storage.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A snapshot that is being received. The file's name identifies the snapshot, so that a node can
/// continue after a restart. Bytes that a power loss has destroyed are detected when the whole file
/// is verified.
final class IncomingSnapshot {
  private static final Pattern NAME =
      Pattern.compile("incoming-([0-9]{1,18})-([0-9]{1,18})-([0-9]{1,18})-([0-9a-f]{8})");

  /// A node that receives a snapshot appends no entries, so a long sync delays little else.
  private static final int SYNC_BYTES = 16 << 20;

  /// A reader waits this long for the next part.
  private static final Duration STALL_MAX = Duration.ofSeconds(10);

  private final String name;
  private final Snapshot snapshot;
  private final Disk.File file;
  private long stored;

  /// The value of `stored` when the last sync began.
  private long storedAtSync;

  /// The bytes before this position may exist only in memory, and later syncs would ignore them: a
  /// sync of them has failed, or may have failed in the previous process.
  private long doubtfulUpTo;

  /// The highest term of the leaders that have sent chunks since the start of the node; 0 if this
  /// node has requested all of them.
  private long term;

  private @Nullable IncomingReader reader;

  @FunctionalInterface
  private interface Sync {
    void run() throws IOException;
  }

  private IncomingSnapshot(String name, Snapshot snapshot, Disk.File file, long stored) {
    this.name = name;
    this.snapshot = snapshot;
    this.file = file;
    this.stored = stored;
  }

  static boolean isName(String name) {
    return NAME.matcher(name).matches();
  }

  static IncomingSnapshot create(Disk disk, Snapshot snapshot) throws IOException {
    EntryId last = snapshot.last();
    String name =
        String.format(
            "incoming-%d-%d-%d-%08x",
            last.index(), last.term(), snapshot.bytes(), snapshot.checksum());
    return new IncomingSnapshot(name, snapshot, disk.create(name), 0);
  }

  /// Continues with the file of a previous process; null if the file is too long.
  static @Nullable IncomingSnapshot resume(Disk disk, String name) throws IOException {
    Matcher parts = NAME.matcher(name);
    if (!parts.matches()) {
      throw new IllegalArgumentException(name);
    }
    EntryId last = new EntryId(Long.parseLong(parts.group(2)), Long.parseLong(parts.group(1)));
    int checksum = Integer.parseUnsignedInt(parts.group(4), 16);
    Snapshot snapshot = new Snapshot(last, Long.parseLong(parts.group(3)), checksum);
    Disk.File file = disk.open(name);
    if (file.size() > snapshot.bytes()) {
      file.close();
      return null;
    }
    IncomingSnapshot found = new IncomingSnapshot(name, snapshot, file, file.size());
    found.doubtfulUpTo = file.size();
    return found;
  }

  String name() {
    return name;
  }

  Snapshot snapshot() {
    return snapshot;
  }

  /// Whether another snapshot has to be received instead: one that this node has requested, one
  /// from a newer leader, or a newer one of the same leader. Late chunks of an older transfer are
  /// ignored.
  boolean isReplacedBy(long otherTerm, Snapshot other) {
    return otherTerm == SnapshotReceiver.REQUESTED
        || otherTerm > term
        || (otherTerm == term && other.last().index() > snapshot.last().index());
  }

  /// Stores a chunk if it begins at or before the end of the stored bytes.
  ///
  /// @return how many bytes of the snapshot are stored now
  long take(long fromTerm, long position, ByteBuffer data) throws IOException {
    term = Math.max(term, fromTerm);
    long end = position + data.remaining();
    if (position <= stored && end > stored) {
      int known = (int) (stored - position);
      file.write(data.slice(data.position() + known, data.remaining() - known), stored);
      stored = end;
      if (stored - storedAtSync >= SYNC_BYTES) {
        sync(file::beginSync); // The next parts arrive while the disk writes.
      }
      if (reader != null) {
        reader.stored(stored);
      }
    }
    return stored;
  }

  /// Whether a later sync makes exactly those bytes durable that a reader gets now.
  boolean isReadable() {
    return doubtfulUpTo == 0;
  }

  /// Cancels the previous reader.
  IncomingReader newReader(SnapshotStore store) {
    assert isReadable() : "the bytes are read only after they are written once more";
    cancelReader();
    reader = new IncomingReader(file, name, snapshot, store, STALL_MAX);
    reader.stored(stored);
    return reader;
  }

  private void cancelReader() {
    if (reader != null) {
      reader.cancel();
    }
  }

  /// Returns once all stored bytes survive a crash.
  void sync() throws IOException {
    sync(file::sync);
  }

  private void sync(Sync sync) throws IOException {
    writeOnceMore();
    doubtfulUpTo = stored;
    try {
      sync.run();
    } catch (IOException e) {
      cancelReader();
      throw e;
    }
    doubtfulUpTo = 0;
    storedAtSync = stored;
  }

  /// Writes the same bytes again, so that the next sync includes them. If the memory no longer
  /// holds them, the verification of the whole file detects it.
  private void writeOnceMore() throws IOException {
    for (long at = 0; at < doubtfulUpTo; at += FileOutput.PIECE_BYTES) {
      ByteBuffer piece =
          ByteBuffer.allocate((int) Math.min(FileOutput.PIECE_BYTES, doubtfulUpTo - at));
      file.read(piece, at);
      file.write(piece.flip(), at);
    }
  }

  void close() throws IOException {
    cancelReader();
    file.close();
  }
}
