package io.raftctl.storage;

import io.raftctl.raft.EntryId;
import io.raftctl.raft.log.TermRuns;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/// Names an entry that was committed in its own term. The file is one [ControlBlock].
///
/// ```
/// 16  long  term
/// 24  long  index
/// ```
///
/// Raft does not need it, so it may be old, torn or missing. After a restart, it lets
/// [io.raftctl.raft.DivergenceCheck] recognize a leader that lacks committed entries.
public final class CommitFile {
  public static final String NAME = "committed";

  private static final long MAGIC = 0x7261667463746c4dL; // "raftctlM"
  private static final int VERSION = 1;

  private final Disk disk;

  public CommitFile(Disk disk) {
    this.disk = disk;
  }

  /// [EntryId#NONE] if the file is missing, corrupt or unreadable.
  public EntryId read() {
    try (Disk.File file = disk.open(NAME)) {
      ByteBuffer block = ControlBlock.read(disk, NAME, file, 0, MAGIC, VERSION);
      return block == null ? EntryId.NONE : new EntryId(block.getLong(), block.getLong());
    } catch (IOException e) {
      return EntryId.NONE;
    }
  }

  /// The index of the entry if this log contains it; otherwise 0.
  public long indexIn(TermRuns log) {
    EntryId entry = read();
    return log.contains(entry) ? entry.index() : 0;
  }

  /// Does nothing in a directory that was emptied under its node, so that it stays empty.
  public void write(EntryId entry) throws IOException {
    List<String> names = disk.list();
    if (!names.contains(DataDirectory.IDENTITY)) {
      return;
    }
    ByteBuffer block = ControlBlock.begin(MAGIC, VERSION);
    block.putLong(entry.term()).putLong(entry.index());
    try (Disk.File file = names.contains(NAME) ? disk.open(NAME) : disk.create(NAME)) {
      BlockWriter.overwrite(file, ControlBlock.seal(block), 0);
      file.sync();
    }
  }
}
