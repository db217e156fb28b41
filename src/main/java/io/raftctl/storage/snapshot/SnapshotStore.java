package io.raftctl.storage.snapshot;

import static io.raftctl.storage.snapshot.SnapshotNames.TEMPORARY;
import static io.raftctl.storage.snapshot.SnapshotNames.name;

import io.raftctl.raft.EntryId;
import io.raftctl.raft.Snapshot;
import io.raftctl.storage.Disk;
import io.raftctl.storage.StorageException;
import io.raftctl.storage.values.CorruptValueException;
import io.raftctl.storage.values.ValueFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The snapshots of a data directory: the newest one, and the one before it in case the newest is
/// damaged. [SnapshotNames] lists the files.
///
/// A snapshot may be a checkpoint, which refers to value files ([CheckpointFormat]). Its length and
/// checksum are unknown until a peer needs it ([#identify]).
///
/// A snapshot gets its name after all of it is written and synced, and is used only after the
/// directory is synced too. So a file of that name is complete, or was damaged later. A crash
/// leaves a file of another name, which is removed at the next start. After a crash the snapshot
/// may be ahead of the log; then it replaces the log at the next start.
///
/// If the log does not begin with the first entry and no intact snapshot has the earlier ones, a
/// start changes nothing, and the node requests a snapshot from its peers. The damaged files keep
/// their names until it has arrived.
///
/// No promise of a node depends on *writing* a snapshot: if this fails, the log still holds
/// everything. So an [IOException] from here, even for a full disk, stops no node.
///
/// Safe for several threads; only one at a time may save.
public final class SnapshotStore {

  private final Disk disk;
  private final String cluster;
  private final ValueFiles values;
  private final Checkpoints checkpoints;
  private final SnapshotReceiver receiver;

  /// In the order of their last entries. The list is replaced, never changed, and only while
  /// `damaged` is locked. So the node can read it in each turn without a lock.
  private volatile List<Snapshot> snapshots = List.of();

  /// Damaged snapshots that keep their names because no intact one has the entries before the log.
  /// Each start tries them again until there is such a snapshot. Guarded by itself.
  private final List<String> damaged = new ArrayList<>();

  /// Files that are not in `snapshots`, but may still have their names after an error of the disk.
  /// The next start would use them, so each removal tries again. Guarded by `checkpoints`.
  private final SortedSet<String> unlisted = new TreeSet<>();

  private volatile List<String> skippedDamaged = List.of();

  private volatile boolean interrupted;
  private volatile Predicate<EntryId> isNeeded = _ -> false;

  /// Writes the content of a snapshot.
  @FunctionalInterface
  public interface Body {
    void write(SnapshotWriter writer) throws IOException;
  }

  /// Converts the content of a snapshot to an object. A loader must read the snapshot to its end.
  @FunctionalInterface
  public interface Loader<T> {
    T load(SnapshotReader reader) throws IOException;
  }

  /// A snapshot and its content.
  public record Loaded<T>(Snapshot snapshot, T value) {}

  private SnapshotStore(Disk disk, String cluster) {
    this.disk = disk;
    this.cluster = cluster;
    this.values = new ValueFiles(disk);
    this.checkpoints = new Checkpoints(disk, values);
    this.receiver = new SnapshotReceiver(disk, this);
  }

  /// Opens the snapshots of a directory, and removes an unfinished one that a crash has left.
  public static SnapshotStore open(Disk disk, String cluster) {
    try {
      SnapshotStore store = new SnapshotStore(disk, cluster);
      for (String name : disk.list()) {
        if (SnapshotNames.isWritten(name)) {
          disk.remove(name);
        } else if (SnapshotNames.isReceived(name)) {
          store.receiver.resume(name);
        }
      }
      disk.syncDirectory();
      return store;
    } catch (IOException e) {
      throw StorageException.failed(e);
    }
  }

  /// Reads one snapshot of a directory, and changes nothing. A node may be using the directory.
  ///
  /// @throws SnapshotDamagedException if it is not intact
  public static <T> Loaded<T> inspect(Disk disk, String cluster, String name, Loader<T> loader)
      throws IOException {
    SnapshotStore store = new SnapshotStore(disk, cluster);
    try (InputStream input = SnapshotFile.open(disk, name)) {
      Loaded<T> loaded = store.read(input, name, loader);
      store.requireInPlace(name, loaded.snapshot);
      return loaded;
    }
  }

  /// The same, but a checkpoint is read without its values.
  public static <T> Loaded<T> inspectWithoutValues(
      Disk disk, String cluster, String name, Loader<T> loader) throws IOException {
    SnapshotStore store = new SnapshotStore(disk, cluster);
    Loaded<T> loaded = store.read(name, loader);
    store.requireInPlace(name, loaded.snapshot);
    return loaded;
  }

  /// The existing snapshots, in the order of their last entries.
  public List<Snapshot> snapshots() {
    return snapshots;
  }

  public SnapshotReceiver receiver() {
    return receiver;
  }

  public ValueFiles values() {
    return values;
  }

  /// The value files to which the checkpoints refer.
  public SortedSet<Integer> valueFiles() {
    return checkpoints.valueFiles();
  }

  /// The size of a snapshot's file, which is smaller than the snapshot if it is a checkpoint.
  public long fileBytes(Snapshot snapshot) {
    Checkpoint checkpoint = checkpoints.get(name(snapshot.last()));
    return checkpoint == null ? snapshot.bytes() : checkpoint.fileBytes();
  }

  /// The size of a snapshot with all its values, even if it is not identified yet.
  public long wholeBytes(Snapshot snapshot) {
    Checkpoint checkpoint = checkpoints.get(name(snapshot.last()));
    return checkpoint == null ? snapshot.bytes() : checkpoint.snapshotBytes();
  }

  /// Loads the newest intact snapshot at a start. Damaged ones are renamed if the log goes back far
  /// enough to do without them.
  ///
  /// @param base the entry before the first one of the log
  /// @return null if there is none, or if it ends before `base`. If entries before the log are
  ///   missing for this reason, nothing is changed
  /// @throws StorageException if one has an unknown version or belongs to another cluster; then
  ///   nothing is changed
  public <T> @Nullable Loaded<T> load(EntryId base, Loader<T> loader) {
    try {
      List<String> found = checkpoints.find(SnapshotNames.names(disk));
      List<String> candidates =
          SnapshotNames.names(disk).stream().filter(name -> !found.contains(name)).toList();
      removeLeftoverValues(candidates, found.isEmpty());
      Loaded<T> loaded = null;
      for (String name : candidates.reversed()) {
        try {
          Loaded<T> newest = loaded == null ? read(name, loader) : loaded;
          Snapshot held = loaded == null ? newest.snapshot : peek(name);
          requireInPlace(name, held);
          add(held);
          loaded = newest;
        } catch (SnapshotDamagedException e) {
          found.add(name);
        }
      }
      synchronized (damaged) {
        damaged.addAll(found);
      }
      if (base.index() > (loaded == null ? 0 : loaded.snapshot.last().index())) {
        return null;
      }
      setAsideDamaged();
      skippedDamaged = List.copyOf(found);
      receiver.removeOutdated();
      return loaded;
    } catch (IOException e) {
      throw StorageException.failed(e);
    }
  }

  /// Makes room after [#load] has found the disk full: it removes the older snapshots, if the
  /// newest one is intact. The next load removes their value files.
  public void removeOlderBeforeLoad() throws IOException {
    List<String> names = SnapshotNames.names(disk);
    if (names.size() < 2) {
      return;
    }
    try {
      var _ = inspect(disk, cluster, names.getLast(), SnapshotReader::verify);
    } catch (SnapshotDamagedException | CorruptValueException e) {
      return;
    }
    for (String name : names.subList(0, names.size() - 1)) {
      disk.remove(name);
      disk.syncDirectory();
      checkpoints.removed(name);
    }
  }

  /// Removes the value files that were written after the last checkpoint. The node writes their
  /// values again, and may need their space for that. A damaged snapshot may refer to any file, so
  /// nothing is removed while there is one.
  private void removeLeftoverValues(List<String> names, boolean areCheckpointsIntact)
      throws IOException {
    try {
      for (String name : names) {
        var _ = peek(name);
      }
    } catch (SnapshotDamagedException e) {
      return;
    }
    if (areCheckpointsIntact && disk.list().stream().noneMatch(SnapshotNames::isDamaged)) {
      values.keepOnly(valueFiles(), values.beginRound());
      values.removeUnused();
    }
  }

  /// Writes a snapshot. It survives a crash once this returns.
  ///
  /// @throws IOException if the disk refuses; then the unfinished file is removed if possible
  public Snapshot save(EntryId last, byte[] configuration, Body body) throws IOException {
    Snapshot snapshot =
        write(
            TEMPORARY,
            new SnapshotHeader(last, cluster, configuration),
            SnapshotFormat.VERSION,
            body);
    publish(TEMPORARY, snapshot, null);
    return snapshot;
  }

  /// The same for a checkpoint, whose values must be synced.
  ///
  /// @param body writes the state to a [CheckpointOutput]
  public void saveCheckpoint(EntryId last, byte[] configuration, Body body) throws IOException {
    Checkpoint written = writeCheckpoint(TEMPORARY, last, configuration, body);
    publish(TEMPORARY, Snapshot.unidentified(last), written);
  }

  Checkpoint writeCheckpoint(String temporary, EntryId last, byte[] configuration, Body body)
      throws IOException {
    SnapshotHeader header = new SnapshotHeader(last, cluster, configuration);
    var _ = write(temporary, header, CheckpointFormat.VERSION, body);
    return SnapshotFile.scan(disk, temporary);
  }

  private Snapshot write(String temporary, SnapshotHeader header, int version, Body body)
      throws IOException {
    removeIfThere(temporary);
    Snapshot snapshot;
    boolean complete = false;
    try (Disk.File file = disk.create(temporary)) {
      FileOutput output = new FileOutput(file, () -> interrupted);
      SnapshotWriter writer = new SnapshotWriter(output, header, version);
      body.write(writer);
      snapshot = writer.finish();
      output.flush();
      file.sync();
      complete = true;
    } finally {
      if (!complete) {
        removeQuietly(temporary);
      }
    }
    return snapshot;
  }

  /// Computes the length and the checksum of a checkpoint. [#snapshots] has them afterwards.
  ///
  /// @throws CorruptValueException if a value is not intact
  /// @throws SnapshotDamagedException if the checkpoint is not intact
  public void identify(Snapshot snapshot) throws IOException {
    String name = name(snapshot.last());
    Checkpoint checkpoint = checkpoints.get(name);
    if (checkpoint != null) {
      int checksum = checkpoints.checksum(name, checkpoint, () -> interrupted);
      replace(snapshot, new Snapshot(snapshot.last(), checkpoint.snapshotBytes(), checksum));
    }
  }

  /// Forgets the length and the checksum of a checkpoint, which ends its transfers.
  public void forgetIdentity(Snapshot snapshot) {
    replace(snapshot, Snapshot.unidentified(snapshot.last()));
  }

  private void replace(Snapshot old, Snapshot next) {
    synchronized (damaged) {
      snapshots = snapshots.stream().map(held -> held.equals(old) ? next : held).toList();
    }
  }

  /// Reads a part of a snapshot, for a peer.
  ///
  /// @throws IOException if it cannot be read or does not exist any more
  public byte[] read(Snapshot snapshot, long position, int length) throws IOException {
    byte[] data = new byte[length];
    String name = name(snapshot.last());
    synchronized (checkpoints) { // Otherwise a checkpoint could replace the file meanwhile.
      Checkpoint checkpoint = checkpoints.get(name);
      if (checkpoint == null) {
        readFile(name, position, ByteBuffer.wrap(data));
      } else if (checkpoint.snapshotBytes() == snapshot.bytes()) {
        checkpoints.read(name, checkpoint, position, snapshot.checksum(), ByteBuffer.wrap(data));
      } else {
        throw new IOException(name + " was replaced");
      }
    }
    return data;
  }

  private void readFile(String name, long position, ByteBuffer target) throws IOException {
    try (Disk.File file = disk.open(name)) {
      int length = target.remaining();
      if (file.read(target, position) < length) {
        throw new SnapshotDamagedException(name, position, "the file ends too early");
      }
    }
  }

  /// Reads a whole snapshot to check that it is intact.
  ///
  /// @throws SnapshotDamagedException if it is not
  public void verify(Snapshot snapshot) throws IOException {
    String name = name(snapshot.last());
    Snapshot found = read(name, SnapshotReader::verify).snapshot;
    if (found.isIdentified() && !found.equals(snapshot)) {
      throw new SnapshotDamagedException(name, 0, "another snapshot is in its place");
    }
  }

  /// The former names of the snapshots that [#load] has found damaged and renamed.
  public List<String> skippedDamaged() {
    return skippedDamaged;
  }

  /// Renames a snapshot that was found damaged, so that it is not used again.
  public void setAside(Snapshot snapshot) throws IOException {
    unlist(snapshot::equals);
    setAside(name(snapshot.last()));
  }

  private void setAside(String name) throws IOException {
    disk.rename(name, SnapshotNames.damaged(name));
    disk.syncDirectory();
    checkpoints.removed(name);
  }

  private void setAsideDamaged() throws IOException {
    List<String> names;
    synchronized (damaged) {
      names = List.copyOf(damaged);
      damaged.clear();
    }
    for (String name : names) {
      setAside(name);
    }
  }

  /// Reads a snapshot of this directory again.
  public <T> T reload(EntryId last, Loader<T> loader) throws IOException {
    return read(name(last), loader).value;
  }

  /// Exempts the snapshots that still have to be loaded from [#removeAllBut].
  public void keepWhile(Predicate<EntryId> isNeeded) {
    this.isNeeded = isNeeded;
  }

  /// Removes all snapshots except the newest two, and all files that were renamed as damaged.
  public void removeOld() throws IOException {
    removeAllBut(2);
  }

  /// The same, but only so many snapshots remain.
  public void removeAllBut(int kept) throws IOException {
    remove(
        held -> snapshots.indexOf(held) < snapshots.size() - kept && !isNeeded.test(held.last()));
  }

  /// The same, but the snapshots from `first` on remain.
  public void removeBefore(long first) throws IOException {
    remove(held -> held.last().index() < first);
  }

  private void remove(Predicate<Snapshot> isOld) throws IOException {
    unlist(isOld);
    List<String> names =
        new ArrayList<>(disk.list().stream().filter(SnapshotNames::isDamaged).toList());
    synchronized (checkpoints) { // Otherwise a new snapshot could get one of these names meanwhile.
      names.addAll(0, unlisted);
      for (String name : names) {
        removeIfThere(name);
      }
      if (!names.isEmpty()) {
        disk.syncDirectory();
      }
      names.forEach(checkpoints::removed);
      unlisted.clear();
    }
  }

  private void unlist(Predicate<Snapshot> isOld) {
    synchronized (checkpoints) {
      synchronized (damaged) {
        List<Snapshot> old = snapshots.stream().filter(isOld).toList();
        snapshots = snapshots.stream().filter(held -> !old.contains(held)).toList();
        old.forEach(gone -> unlisted.add(name(gone.last())));
      }
    }
  }

  /// Makes [#save] fail, also if it is in progress. Any thread may call this.
  public void interruptSave() {
    interrupted = true;
  }

  /// Closes the file that is being received, and the value files.
  public void close() {
    try (ValueFiles _ = values) {
      receiver.end();
    } catch (IOException e) {
      throw StorageException.failed(e);
    }
  }

  /// @param checkpoint null if the file has the whole snapshot
  void publish(String temporary, Snapshot snapshot, @Nullable Checkpoint checkpoint)
      throws IOException {
    // Done first, because a damaged file may have the name of the new snapshot. Otherwise, the next
    // start might also count a damaged file as the second newest snapshot.
    setAsideDamaged();
    String name = name(snapshot.last());
    synchronized (checkpoints) {
      if (snapshots.stream().noneMatch(held -> name(held.last()).equals(name))) {
        unlisted.add(name);
      }
      checkpoints.rename(temporary, name, checkpoint);
      disk.syncDirectory();
      unlisted.remove(name);
      add(snapshot);
    }
  }

  private void add(Snapshot snapshot) {
    synchronized (damaged) {
      List<Snapshot> all = new ArrayList<>(snapshots);
      all.removeIf(known -> known.last().index() == snapshot.last().index());
      all.add(snapshot);
      all.sort(Comparator.comparingLong(known -> known.last().index()));
      snapshots = List.copyOf(all);
    }
  }

  private <T> Loaded<T> read(String name, Loader<T> loader) throws IOException {
    try (InputStream input = SnapshotFile.openAsItIs(disk, name)) {
      return read(input, name, loader);
    }
  }

  <T> Loaded<T> read(InputStream input, String name, Loader<T> loader) throws IOException {
    SnapshotReader reader =
        new SnapshotReader(input, disk + "/" + name, SnapshotNames.isName(name));
    requireOwn(reader);
    T value = loader.load(reader);
    Snapshot read = reader.snapshot();
    return new Loaded<>(reader.isCheckpoint() ? Snapshot.unidentified(read.last()) : read, value);
  }

  private void requireOwn(SnapshotReader reader) {
    if (!reader.header().cluster().equals(cluster)) {
      throw new StorageException(
          "%s belongs to cluster '%s', not to '%s'"
              .formatted(reader.name(), reader.header().cluster(), cluster),
          "start a new cluster with 'raftctl snapshot restore'");
    }
  }

  /// A copy of an old snapshot under a later name would hide the newest one.
  private void requireInPlace(String name, Snapshot found) throws SnapshotDamagedException {
    if (found.last().index() != SnapshotNames.index(name)) {
      throw new SnapshotDamagedException(disk + "/" + name, 0, "another snapshot is in its place");
    }
  }

  /// Reads only the header and the trailer of a snapshot.
  private Snapshot peek(String name) throws IOException {
    try (Disk.File file = disk.open(name)) {
      return SnapshotReader.peek(file, disk + "/" + name);
    }
  }

  private void removeIfThere(String name) throws IOException {
    if (disk.list().contains(name)) {
      disk.remove(name);
    }
  }

  private void removeQuietly(String name) {
    try {
      removeIfThere(name);
    } catch (IOException e) {
      // The next attempt or the next start removes it.
    }
  }
}
