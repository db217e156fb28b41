package io.raftctl.cli.log;

import io.raftctl.client.LogEntry;
import io.raftctl.node.CommandEnvelope;
import io.raftctl.node.events.EntryJson;
import io.raftctl.raft.Entry;
import io.raftctl.statemachine.session.SessionCommand;
import io.raftctl.storage.CommitFile;
import io.raftctl.storage.DataDirectory;
import io.raftctl.storage.DataDirectory.Identity;
import io.raftctl.storage.FileDisk;
import io.raftctl.storage.StorageException;
import io.raftctl.storage.log.Inspection;
import io.raftctl.storage.snapshot.SnapshotNames;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/// The log in a data directory, including its uncommitted entries.
final class DirectoryLog implements LogSource {
  private static final int ATTEMPTS_MAX = 5;

  private final String name;
  private final FileDisk disk;
  private final Inspection log;
  private final boolean isInUse;

  DirectoryLog(String name, FileDisk disk, Inspection log, boolean isInUse) {
    this.name = name;
    this.disk = disk;
    this.log = log;
    this.isInUse = isInUse;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public boolean isInUse() {
    return isInUse;
  }

  /// @throws StorageException if the log is too damaged to be read
  static DirectoryLog open(String name, Path path) throws IOException {
    FileDisk disk = FileDisk.openForReading(path);
    Identity identity = DataDirectory.identity(disk);
    boolean inUse = disk.isInUse();
    // A record that a node is writing at this moment may look damaged, and be complete a moment
    // later.
    for (int attempt = 1; inUse && attempt < ATTEMPTS_MAX; attempt++) {
      try {
        return new DirectoryLog(name, disk, Inspection.open(disk, identity, true), true);
      } catch (StorageException | IOException e) {
        inUse = disk.isInUse();
      }
    }
    return new DirectoryLog(name, disk, Inspection.open(disk, identity, inUse), inUse);
  }

  @Override
  public long firstIndex() {
    return log.terms().firstIndex();
  }

  @Override
  public long lastIndex() {
    return log.terms().lastIndex();
  }

  /// The entries of a snapshot are committed. So are the entries that the node or the client of a
  /// later command knew to be committed.
  @Override
  public long committedIndex() throws IOException {
    List<String> snapshots = SnapshotNames.names(disk);
    long committed =
        Math.max(log.terms().base().index(), new CommitFile(disk).indexIn(log.terms()));
    if (!snapshots.isEmpty()) {
      committed = Math.max(committed, SnapshotNames.index(snapshots.getLast()));
    }
    Inspection.Walk walk = log.walk(1);
    for (Inspection.Found it = walk.next(); it != null; it = walk.next()) {
      byte[] data = it.data();
      if (data != null) {
        committed = Math.max(committed, knownBy(new Entry(it.id(), it.kind(), data)));
      }
    }
    return Math.min(committed, lastIndex());
  }

  /// The last index that the client knew to be committed when it sent this command; 0 if unknown.
  static long knownBy(Entry entry) {
    if (entry.kind() != Entry.Kind.COMMAND) {
      return 0;
    }
    try {
      SessionCommand command = CommandEnvelope.decode(entry.data());
      long since = command instanceof SessionCommand.Once once ? once.header().since() : 0;
      return since < entry.index() ? since : 0;
    } catch (IllegalArgumentException e) {
      return 0; // The command has an unknown version.
    }
  }

  @Override
  public Records records(long index) {
    Inspection.Walk walk = log.walk(index);
    return () -> {
      Inspection.Found found = walk.next();
      return found == null ? null : record(found);
    };
  }

  @Override
  public void close() throws IOException {
    log.close();
    disk.close();
  }

  private static LogRecord record(Inspection.Found found) {
    byte[] data = found.data();
    Entry entry = new Entry(found.id(), found.kind(), data == null ? new byte[0] : data);
    LogEntry shown = Objects.requireNonNull(LogEntry.of(EntryJson.of(entry, null)));
    return new LogRecord(shown, found.where(), found.replaced(), data == null);
  }
}
