package io.raftctl.storage;

import io.raftctl.raft.HardState;
import io.raftctl.raft.NodeId;
import io.raftctl.storage.log.Inspection;
import io.raftctl.storage.log.LogStart;
import io.raftctl.storage.log.SegmentName;
import io.raftctl.storage.log.SegmentedLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A node's data directory. The file `identity` names the node, and exists only in a complete
/// directory.
///
/// ```
/// identity       a ControlBlock: int length and text of the cluster's id, the same of the node's
///                id, long incarnation; in version 3 also long last index of the restored data,
///                byte raisesRevision, byte dropsTokens, long fingerprint (0 before release 0.6.0)
/// hard-state     see HardStateFile
/// committed      see CommitFile
/// log-00000001   see log.RecordFormat; more follow
/// log-start      see log.LogStart
/// spare-...      see log.SpareSegments; segments that the log does not need any more
/// repair-...     see log.RepairNotes; while damage is repaired
/// snapshot-...   see snapshot.SnapshotStore
/// values-...     see values.ValueFiles
/// ```
///
/// The identity is created first, under the name `identity.tmp`, and is renamed when all other
/// files exist; each step is synced before the next. So an `identity.tmp` means that the first
/// start was interrupted before the node promised anything. The next start begins anew.
///
/// While `recover` or `snapshot restore` writes the data of a new node, the name is `restore.tmp`.
/// No node starts then, because it would begin without the data. If the command was interrupted, it
/// can be repeated.
public final class DataDirectory {
  /// The file that names the owner of the directory.
  public static final String IDENTITY = "identity";

  /// The folder in the `--data-dir` of `raftctl etcd` that is the data directory, as in etcd.
  public static final String MEMBER = "member";

  /// The file that marks a directory as one that its node must not use again.
  public static final String OUTDATED = "outdated";

  /// The beginning of the names of the folders that keep the files of a rolled-back node.
  public static final String SET_ASIDE = "rolled-back-";

  static final String TEMPORARY = "identity.tmp";

  /// The name of the temporary identity in a directory that [#create] has not finished.
  static final String UNFINISHED = "restore.tmp";

  private static final long MAGIC = 0x7261667463746c49L; // "raftctlI"

  private static final int VERSION = 2;

  /// The version of an identity with [RestoreOptions]. Releases that would ignore them refuse it.
  private static final int RESTORED_VERSION = 3;

  private static final int CLUSTER_BYTES_MAX = 256;

  /// The files that an interrupted first start may leave next to the temporary identity, in the
  /// order in which they may be removed. The files of [#isSeed] are removed first.
  private static final List<String> PARTS =
      List.of(SegmentName.TEMPORARY, SegmentName.of(1), HardStateFile.NAME);

  /// The owner of a directory.
  ///
  /// @param incarnation a random number, drawn when the directory was created
  /// @param owner the checksum of the identity, which all files of the log contain
  public record Identity(String cluster, NodeId node, long incarnation, Origin origin, int owner) {}

  /// The data of another cluster with which a directory began.
  ///
  /// @param lastIndex their last entry
  /// @param fingerprint differs for other data; 0 if it is unknown
  public record Origin(long lastIndex, RestoreOptions options, long fingerprint) {
    /// The directory began empty.
    public static final Origin NONE = new Origin(0, RestoreOptions.NONE, 0);
  }

  private DataDirectory() {}

  /// Opens the log of a node. An empty directory is initialised for that node.
  ///
  /// @param cluster the id of the cluster, at most 256 bytes in UTF-8
  /// @param incarnation used only if the directory is created; an existing one keeps its own
  /// @return the log, recovered and synced
  /// @throws StorageException if the directory belongs to another node or program, or is damaged;
  ///   then nothing in it has changed
  public static SegmentedLog open(
      Disk disk, String cluster, NodeId node, long incarnation, LogOptions options) {
    try {
      ByteBuffer fresh = encode(cluster, node, incarnation, Origin.NONE);
      List<String> names = disk.list();
      int owner = fresh.getInt(0);
      if (names.contains(IDENTITY)) {
        owner = requireOwner(disk, cluster, node).owner();
        requireComplete(disk, names, owner);
      } else {
        requireFinished(disk);
        requireUnused(disk, names);
        initialise(disk, TEMPORARY, fresh, options, _ -> {});
      }
      return openLog(disk, owner, options);
    } catch (IOException e) {
      throw StorageException.failed(e);
    }
  }

  /// A start overwrites some blocks, which needs free space if the file system copies on write.
  private static SegmentedLog openLog(Disk disk, int owner, LogOptions options) throws IOException {
    try {
      return SegmentedLog.open(disk, owner, options);
    } catch (NoRoomException e) {
      new ReserveFile(disk).remove();
      return SegmentedLog.open(disk, owner, options);
    }
  }

  /// Creates the directory of a node that starts with data. After a failure or a crash the call can
  /// be repeated, and [#open] refuses the directory until then.
  ///
  /// @param incarnation of the directory
  /// @param seed writes the initial data into the empty log and next to it, and syncs them
  /// @throws StorageException if the directory is in use
  public static void create(
      Disk disk,
      String cluster,
      NodeId node,
      long incarnation,
      Origin origin,
      LogOptions options,
      Seed seed)
      throws IOException {
    ByteBuffer identity = encode(cluster, node, incarnation, origin);
    takeOver(disk);
    initialise(disk, UNFINISHED, identity, options, seed);
  }

  /// Makes [#open] refuse a directory until [#create] has finished.
  ///
  /// @throws StorageException if the directory is in use
  public static void reserve(Disk disk, String cluster, NodeId node) throws IOException {
    takeOver(disk);
    begin(disk, UNFINISHED, encode(cluster, node, 0, Origin.NONE));
  }

  private static void takeOver(Disk disk) throws IOException {
    requireNone(disk);
    if (disk.list().contains(TEMPORARY)) {
      disk.rename(TEMPORARY, UNFINISHED);
    }
  }

  /// Whether a directory belongs to a node, even if it is unfinished or has lost its identity.
  ///
  /// @param exists whether the directory has a file of this name
  public static boolean isBegun(Predicate<String> exists) {
    return Stream.of(IDENTITY, UNFINISHED, HardStateFile.NAME).anyMatch(exists);
  }

  /// Checks that the directory is empty, except for files of an interrupted first start or restore.
  ///
  /// @throws StorageException if the directory is in use
  public static void requireNone(Disk disk) throws IOException {
    List<String> names = disk.list();
    if (names.contains(IDENTITY)) {
      throw new StorageException(
          disk + " is a node's data directory already", "choose an empty one");
    }
    requireUnused(disk, names);
  }

  /// Whether no cluster has admitted the directory: it has an identity, but no term, vote or entry.
  /// Its node has promised nothing, so it may still become the directory of another node.
  ///
  /// @param notes the names of further files that a first start writes
  public static boolean isUnbound(Disk disk, List<String> notes) throws IOException {
    List<String> names = disk.list();
    Predicate<String> isOfFirstStart =
        name ->
            name.equals(IDENTITY) || PARTS.contains(name) || isSeed(name) || notes.contains(name);
    if (!names.containsAll(List.of(IDENTITY, HardStateFile.NAME))
        || !names.stream().allMatch(isOfFirstStart)
        || names.stream().anyMatch(name -> name.startsWith("snapshot"))) {
      return false;
    }
    try {
      Identity identity = identity(disk);
      HardStateFile file = HardStateFile.open(disk, identity.owner());
      file.close();
      if (!identity.origin().equals(Origin.NONE) || !file.state().equals(HardState.INITIAL)) {
        return false;
      }
      try (Inspection log = Inspection.open(disk, identity)) {
        return log.terms().last().index() == 0;
      }
    } catch (StorageException corrupt) {
      return false;
    }
  }

  /// Turns a directory that [is unbound][#isUnbound] into that of an interrupted first start.
  public static void release(Disk disk, List<String> notes) throws IOException {
    for (String name : disk.list()) {
      if (notes.contains(name)) {
        disk.remove(name);
      }
    }
    disk.syncDirectory();
    disk.rename(IDENTITY, TEMPORARY);
    disk.syncDirectory();
  }

  /// Writes the initial data of a node.
  @FunctionalInterface
  public interface Seed {
    /// @param owner as in [Identity], to open the empty log
    void write(int owner) throws IOException;
  }

  /// Reads the owner of the directory; changes nothing.
  ///
  /// @throws StorageException if there is no identity or it is not intact
  public static Identity identity(Disk disk) throws IOException {
    List<String> names = disk.list();
    if (!names.contains(IDENTITY)) {
      String example = names.contains(MEMBER) ? disk + "/" + MEMBER : "raftctl-data/1";
      throw new StorageException(
          disk + " is not a node's data directory, because the file '" + IDENTITY + "' is missing",
          "give the directory of one node, such as " + example);
    }
    ByteBuffer block = block(disk, IDENTITY);
    if (block == null) {
      throw StorageException.damaged(disk, IDENTITY, "the identity of the node is not intact");
    }
    String cluster = text(block);
    NodeId node = new NodeId(text(block));
    long incarnation = block.getLong();
    // Version 2 has zeros here.
    Origin origin =
        new Origin(
            block.getLong(),
            new RestoreOptions(block.get() != 0, block.get() != 0),
            block.getLong());
    return new Identity(cluster, node, incarnation, origin, block.getInt(0));
  }

  /// Checks that the directory does not belong to another node, before it is locked. A directory
  /// without an intact identity passes; [#open] checks it.
  ///
  /// @throws StorageException if it belongs to another node
  public static void requireNoOtherOwner(Disk disk, String cluster, NodeId node)
      throws IOException {
    if (disk.list().contains(IDENTITY) && block(disk, IDENTITY) != null) {
      requireOwner(disk, cluster, node);
    }
  }

  /// Null if it is not intact.
  private static @Nullable ByteBuffer block(Disk disk, String name) throws IOException {
    try (Disk.File file = disk.open(name)) {
      return ControlBlock.read(disk, name, file, 0, MAGIC, VERSION, RESTORED_VERSION);
    }
  }

  /// Removes the files of an earlier attempt, and writes the identity under a temporary name. The
  /// earlier identity is overwritten and not removed, so that the directory never looks empty.
  private static void begin(Disk disk, String temporary, ByteBuffer identity) throws IOException {
    List<String> names = disk.list();
    for (String part : names.stream().filter(DataDirectory::isSeed).toList()) {
      disk.remove(part);
    }
    for (String part : PARTS) {
      if (names.contains(part)) {
        disk.remove(part);
        disk.syncDirectory();
      }
    }
    boolean repeated = names.contains(temporary);
    if (repeated) {
      disk.syncDirectory(); // After a crash, no removed file may be next to another identity.
    }
    try (Disk.File file = repeated ? disk.open(temporary) : disk.create(temporary)) {
      file.write(identity, 0);
      file.sync();
    }
    disk.syncDirectory();
  }

  /// @param temporary the name of the identity until all other files exist
  private static void initialise(
      Disk disk, String temporary, ByteBuffer identity, LogOptions options, Seed seed)
      throws IOException {
    int owner = identity.getInt(0);
    begin(disk, temporary, identity);
    SegmentedLog.create(disk, owner, options);
    seed.write(owner);
    // A crash may come before the sync. Each start syncs the directory before the node promises
    // anything.
    disk.rename(temporary, IDENTITY);
    disk.syncDirectory();
  }

  /// @throws StorageException if [#create] has begun to fill the directory, and has not finished
  public static void requireFinished(Disk disk) throws IOException {
    if (disk.list().contains(UNFINISHED)) {
      throw new StorageException(
          disk
              + " lacks data, because 'raftctl recover' or 'raftctl snapshot restore' has not"
              + " finished",
          "repeat that command, or choose another --data-dir");
    }
  }

  private static void requireUnused(Disk disk, List<String> names) throws IOException {
    String temporary = names.contains(UNFINISHED) ? UNFINISHED : TEMPORARY;
    boolean cutShort =
        names.contains(temporary)
            && names.stream()
                .allMatch(name -> name.equals(temporary) || PARTS.contains(name) || isSeed(name));
    if (!names.isEmpty() && !cutShort) {
      throw usedByAnotherProgram(disk.toString(), names);
    }
    if (names.size() > 1) {
      requireAttempt(disk, temporary, names);
    }
  }

  /// The identity of a first start is synced before any other file is created, and the other files
  /// contain its checksum. A file with another checksum is from a node that lost its identity and
  /// may have made promises.
  private static void requireAttempt(Disk disk, String temporary, List<String> names)
      throws IOException {
    ByteBuffer block = block(disk, temporary);
    if (block == null) {
      throw StorageException.damaged(
          disk,
          temporary,
          "the identity of a first start is not intact, and other files are there");
    }
    if (names.contains(HardStateFile.NAME)) {
      HardStateFile.open(disk, block.getInt(0)).close();
    }
  }

  /// Whether the file is a snapshot, `log-start`, a spare or a further segment. An interrupted
  /// first start or restore may leave such files.
  private static boolean isSeed(String name) {
    return name.startsWith("snapshot")
        || name.equals(LogStart.NAME)
        || SegmentName.isSpare(name)
        || (SegmentName.is(name) && !name.equals(SegmentName.of(1)));
  }

  /// The error for a directory that another program uses.
  static StorageException usedByAnotherProgram(String directory, List<String> names) {
    if (names.contains(MEMBER)) {
      return new StorageException(
          "%s holds the folder '%s', as the --data-dir of 'raftctl etcd' does"
              .formatted(directory, MEMBER),
          "start it with that command, or choose another --data-dir");
    }
    return new StorageException(
        "%s is neither empty nor a raftctl data directory (it holds %s)"
            .formatted(directory, names.getFirst()),
        "choose another --data-dir");
  }

  private static Identity requireOwner(Disk disk, String cluster, NodeId node) throws IOException {
    Identity found = identity(disk);
    if (!found.cluster.equals(cluster) || !found.node.equals(node)) {
      throw new StorageException(
          "%s belongs to node %s of cluster '%s', not to node %s of cluster '%s'"
              .formatted(disk, found.node, found.cluster, node, cluster),
          "correct --id, --cluster or --data-dir");
    }
    return found;
  }

  private static void requireComplete(Disk disk, List<String> names, int owner) throws IOException {
    String firstSegment = SegmentName.of(LogStart.read(disk, owner));
    if (!names.contains(firstSegment)) {
      throw StorageException.damaged(disk, firstSegment, "the file is missing");
    }
  }

  /// Whether a directory can be a node's. This is checked before anything is written into it, as
  /// other programs have files called `identity` too. A directory whose identity is damaged is
  /// recognised by its other files.
  ///
  /// @param names the files of the directory, except `LOCK`
  /// @param identity the first bytes of the file `identity`; empty if there is none
  static boolean mayBeOurs(List<String> names, ByteBuffer identity) {
    return ControlBlock.hasMagic(identity, MAGIC)
        || names.contains(OUTDATED)
        || (names.containsAll(List.of(IDENTITY, HardStateFile.NAME))
            && names.stream().anyMatch(SegmentName::is))
        || (!names.contains(IDENTITY) && (names.contains(TEMPORARY) || names.contains(UNFINISHED)));
  }

  private static ByteBuffer encode(String cluster, NodeId node, long incarnation, Origin origin) {
    byte[] clusterBytes = cluster.getBytes(StandardCharsets.UTF_8);
    if (clusterBytes.length > CLUSTER_BYTES_MAX) {
      throw new IllegalArgumentException("the id of the cluster is longer than 256 bytes");
    }
    byte[] nodeBytes = node.value().getBytes(StandardCharsets.UTF_8);
    RestoreOptions options = origin.options();
    return ControlBlock.seal(
        ControlBlock.begin(MAGIC, origin.equals(Origin.NONE) ? VERSION : RESTORED_VERSION)
            .putInt(clusterBytes.length)
            .put(clusterBytes)
            .putInt(nodeBytes.length)
            .put(nodeBytes)
            .putLong(incarnation)
            .putLong(origin.lastIndex())
            .put((byte) (options.raisesRevision() ? 1 : 0))
            .put((byte) (options.dropsTokens() ? 1 : 0))
            .putLong(origin.fingerprint()));
  }

  private static String text(ByteBuffer block) {
    byte[] bytes = new byte[block.getInt()];
    block.get(bytes);
    return new String(bytes, StandardCharsets.UTF_8);
  }
}
