package io.raftctl.service.lifecycle;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftctl.api.ClusterException;
import io.raftctl.api.NodeLog;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.RaftConfig;
import io.raftctl.raft.members.RestoreEntry;
import io.raftctl.storage.DataDirectory;
import io.raftctl.storage.Disk;
import io.raftctl.storage.LogOptions;
import io.raftctl.storage.LogStore;
import io.raftctl.storage.NoRoomException;
import io.raftctl.storage.ReserveFile;
import io.raftctl.storage.RestoreOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// Decides whether a node may start on a data directory, and prepares the directory for it.
///
/// | the directory | the node |
/// |---|---|
/// | is empty, or no cluster has admitted it | starts, under any id and in any cluster |
/// | belongs to another node, or to another kind of state machine | is refused |
/// | is an [OutdatedDirectory] | is refused, or rejoins without its files |
///
/// The file `state-machine` says whether the commands in the log are for the built-in store or for
/// a program. A directory without it takes the choice of its next start.
public final class NodeDirectory {
  private static final String STATE_MACHINE = "state-machine";
  private static final String STORE = "store";
  private static final String PROGRAM = "program";

  /// The files that a start writes beside those of [DataDirectory], before it has any data. The
  /// empty folder `snap` is that of `raftctl etcd`.
  private static final List<String> NOTES = List.of(STATE_MACHINE, ReserveFile.NAME, "snap");

  /// The year 2020. A clock that was never set still gives a high revision.
  private static final long CLOCK_SECONDS_MIN = 1_600_000_000;

  /// The year 2223. Revisions stay below 2^53, up to which jq and JavaScript read numbers exactly.
  private static final long CLOCK_SECONDS_MAX = 8_000_000_000L;

  private final Disk disk;
  private final Options options;
  private final NodeLog log;

  /// The options of the node that starts.
  ///
  /// @param rejoins whether it may return without its old files
  /// @param hasProgram whether a program is its state machine
  public record Options(String cluster, NodeId id, boolean rejoins, boolean hasProgram) {}

  public NodeDirectory(Disk disk, Options options, NodeLog log) {
    this.disk = disk;
    this.options = options;
    this.log = log;
  }

  /// Whether a node has started on the directory, but no cluster has admitted it.
  public static boolean isUnbound(Disk disk) throws IOException {
    return DataDirectory.isUnbound(disk, NOTES);
  }

  /// The node to which a directory is bound; null if any node may still take it. Changes nothing.
  public static DataDirectory.@Nullable Identity owner(Disk disk) throws IOException {
    DataDirectory.requireFinished(disk);
    return !disk.list().contains(DataDirectory.IDENTITY) || isUnbound(disk)
        ? null
        : DataDirectory.identity(disk);
  }

  /// Refuses the directory of another node. Changes nothing, so it can run before the directory is
  /// locked.
  public static void requireNoOtherOwner(Disk disk, Options options) throws IOException {
    if (!isUnbound(disk)) {
      DataDirectory.requireNoOtherOwner(disk, options.cluster, options.id);
    }
  }

  /// Makes a directory that no cluster has admitted available for a restore.
  public static void releaseIfUnbound(Disk disk) throws IOException {
    if (isUnbound(disk)) {
      DataDirectory.release(disk, NOTES);
    }
  }

  /// Opens the log.
  ///
  /// @param incarnation used if the directory has none yet
  /// @throws ClusterException if the options contradict the directory
  /// @throws StorageException if it belongs to another node, or is corrupt
  public LogStore open(long incarnation, LogOptions logOptions) throws IOException {
    setAsideIfOutdated();
    long kept = releaseIfOfAnotherStart().orElse(incarnation);
    LogStore store = DataDirectory.open(disk, options.cluster, options.id, kept, logOptions);
    if (store.last().index() > 0) {
      requireSameStateMachine();
    }
    return store;
  }

  private void setAsideIfOutdated() throws IOException {
    OutdatedDirectory outdated = new OutdatedDirectory(disk);
    if (!outdated.isMarked()) {
      return;
    }
    if (!options.rejoins) {
      throw outdated.refusal(options.id);
    }
    log.warn("keeps its old files in " + outdated.setAside() + ", and rejoins without them");
  }

  /// The incarnation stays, because a leader may have recorded it before a start with a wrong id.
  private OptionalLong releaseIfOfAnotherStart() throws IOException {
    if (!disk.list().contains(DataDirectory.IDENTITY)) {
      return OptionalLong.empty();
    }
    DataDirectory.Identity before = DataDirectory.identity(disk);
    boolean isSame = before.cluster().equals(options.cluster) && before.node().equals(options.id);
    if (isSame || !isUnbound(disk)) {
      return OptionalLong.empty();
    }
    DataDirectory.release(disk, NOTES);
    return OptionalLong.of(before.incarnation());
  }

  private void requireSameStateMachine() throws IOException {
    String found = readStateMachine();
    if (found.equals(STORE) && options.hasProgram) {
      throw ClusterException.usage(
          disk + " holds the data of the built-in store, not those of a program",
          "leave out --exec, or choose another --data-dir");
    }
    if (found.equals(PROGRAM) && !options.hasProgram) {
      throw ClusterException.usage(
          disk + " holds the data of a program, not those of the built-in store",
          "start 'raftctl node' with its --exec, or choose another --data-dir");
    }
  }

  private String readStateMachine() throws IOException {
    if (!disk.list().contains(STATE_MACHINE)) {
      return "";
    }
    try (Disk.File file = disk.open(STATE_MACHINE)) {
      ByteBuffer text = ByteBuffer.allocate(64);
      return new String(text.array(), 0, file.read(text, 0), UTF_8).strip();
    }
  }

  /// Records the kind of state machine, once nothing can refuse the start any more. A node must
  /// start on a full disk too, and a torn file counts as none.
  public void recordStateMachine() throws IOException {
    String wanted = options.hasProgram ? PROGRAM : STORE;
    if (readStateMachine().equals(wanted)) {
      return;
    }
    if (disk.list().contains(STATE_MACHINE)) {
      disk.remove(STATE_MACHINE);
    }
    try (Disk.File file = disk.create(STATE_MACHINE)) {
      file.write(UTF_8.encode(wanted + "\n"), 0);
      file.sync();
      disk.syncDirectory();
    } catch (NoRoomException e) {
      log.warn("cannot write " + e.getMessage());
    }
  }

  /// How a cluster begins with this directory; null unless it was made from other data.
  public static RaftConfig.@Nullable Restored restored(
      DataDirectory.Origin origin, long wallNanos) {
    if (origin.equals(DataDirectory.Origin.NONE)) {
      return null;
    }
    RestoreOptions changes = origin.options();
    long revision = changes.raisesRevision() ? revisionAt(Instant.EPOCH.plusNanos(wallNanos)) : 0;
    // Earlier releases have stored no fingerprint.
    long fingerprint = origin.fingerprint() == 0 ? origin.lastIndex() : origin.fingerprint();
    return new RaftConfig.Restored(
        origin.lastIndex(), fingerprint, new RestoreEntry(revision, changes.dropsTokens()));
  }

  /// The revision of a cluster that is restored at this time: the microseconds since 1970. No
  /// cluster makes a million revisions a second. So this is above all revisions of earlier
  /// clusters, even of those that were restored from the same backup.
  static long revisionAt(Instant now) {
    long seconds = Math.clamp(now.getEpochSecond(), CLOCK_SECONDS_MIN, CLOCK_SECONDS_MAX);
    return seconds * 1_000_000 + now.getNano() / 1000;
  }
}
