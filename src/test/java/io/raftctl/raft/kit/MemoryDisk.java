package io.raftctl.raft.kit;

import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.HardState;
import io.raftctl.raft.Snapshot;
import io.raftctl.raft.log.DamagedEntry;
import io.raftctl.raft.log.DamagedEntryException;
import io.raftctl.raft.log.EntrySource;
import io.raftctl.raft.log.TermRuns;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A disk that loses unsynced writes when the power fails. Snapshots are durable at once.
public final class MemoryDisk implements EntrySource {
  /// The content of the disk after the writes of `turn`.
  ///
  /// @param base the entry before the first one
  /// @param rotten the damaged entries, by index
  private record Image(
      long turn, HardState hardState, EntryId base, List<Entry> entries, Set<Long> rotten) {}

  /// The content of the file `committed`.
  public EntryId committed = EntryId.NONE;

  private Image written;
  private Image synced;

  /// Images written and not synced, oldest first.
  private final List<Image> unsynced = new ArrayList<>();

  private final List<Snapshot> snapshots = new ArrayList<>();
  private final List<byte[]> snapshotBytes = new ArrayList<>();

  public MemoryDisk(HardState hardState, List<Entry> entries) {
    written = new Image(0, hardState, EntryId.NONE, List.copyOf(entries), new TreeSet<>());
    synced = written;
  }

  /// A disk with the synced content of this one.
  public MemoryDisk copy() {
    MemoryDisk copy = new MemoryDisk(HardState.INITIAL, List.of());
    copy.replaceWith(this);
    return copy;
  }

  /// Takes the synced content of another disk.
  void replaceWith(MemoryDisk other) {
    synced = other.synced;
    committed = other.committed;
    snapshots.clear();
    snapshots.addAll(other.snapshots);
    snapshotBytes.clear();
    snapshotBytes.addAll(other.snapshotBytes);
    crash();
  }

  /// Loses the term and the vote. The node must be down.
  void loseHardState() {
    synced = new Image(0, HardState.LOST, synced.base, synced.entries, synced.rotten);
    written = synced;
  }

  public HardState hardState() {
    return written.hardState;
  }

  /// The entry before the first one of the log.
  @Override
  public EntryId base() {
    return written.base;
  }

  /// All entries written, synced or not.
  public List<Entry> entries() {
    return written.entries;
  }

  /// The synced entries after the base.
  public List<Entry> syncedEntries() {
    return synced.entries;
  }

  /// Whether the entry and all earlier ones would survive a crash now, in the log or in a snapshot.
  public boolean keeps(Entry entry) {
    boolean covered = !snapshots.isEmpty() && entry.index() <= snapshots.getLast().last().index();
    return covered || entry.index() <= synced.base.index() || synced.entries.contains(entry);
  }

  public boolean isSynced() {
    return unsynced.isEmpty();
  }

  public HardState syncedHardState() {
    return synced.hardState;
  }

  public List<Snapshot> snapshots() {
    return List.copyOf(snapshots);
  }

  /// Stores a snapshot, and keeps the previous one.
  public void hold(Snapshot snapshot, byte[] bytes) {
    snapshots.add(snapshot);
    snapshotBytes.add(bytes);
    if (snapshots.size() > 2) {
      snapshots.removeFirst();
      snapshotBytes.removeFirst();
    }
  }

  /// Deletes all snapshots except the oldest `kept`.
  public void loseSnapshots(int kept) {
    snapshots.subList(kept, snapshots.size()).clear();
    snapshotBytes.subList(kept, snapshotBytes.size()).clear();
  }

  /// The content of a snapshot.
  public byte[] bytes(Snapshot snapshot) {
    return snapshotBytes.get(snapshots.indexOf(snapshot));
  }

  /// The log starts after `last` from this turn on.
  public void startAfter(long turn, EntryId last) {
    put(new Image(turn, written.hardState, last, List.of(), new TreeSet<>()));
  }

  /// Removes entries up to `index`, also from the synced content: a crash does not restore them.
  public void compactTo(long index) {
    written = compacted(written, index);
    synced = compacted(synced, index);
    unsynced.replaceAll(image -> compacted(image, index));
  }

  private static Image compacted(Image image, long index) {
    int count = (int) Math.min(index - image.base.index(), image.entries.size());
    return count <= 0
        ? image
        : new Image(
            image.turn,
            image.hardState,
            image.entries.get(count - 1).id(),
            image.entries.subList(count, image.entries.size()),
            image.rotten);
  }

  /// Writes the hard state and the entries of a turn. The entries replace all from the first of
  /// them on.
  public void write(long turn, @Nullable HardState hardState, List<Entry> entries) {
    List<Entry> after = new ArrayList<>(written.entries);
    if (!entries.isEmpty()) {
      int place = place(entries.getFirst().index());
      assert place >= 0 && place <= after.size() : entries.getFirst() + " leaves a gap on the disk";
      after.subList(place, after.size()).clear();
      after.addAll(entries);
    }
    HardState latest = hardState == null ? written.hardState : hardState;
    Set<Long> rotten = new TreeSet<>(written.rotten);
    rotten.removeIf(index -> !entries.isEmpty() && index >= entries.getFirst().index());
    put(new Image(turn, latest, written.base, List.copyOf(after), rotten));
  }

  /// Repairs damaged entries.
  public void repair(long turn, List<Entry> entries) {
    if (entries.isEmpty()) {
      return;
    }
    Set<Long> rotten = new TreeSet<>(written.rotten);
    for (Entry entry : entries) {
      assert entries().contains(entry) : entry + " is not what was lost";
      rotten.remove(entry.index());
    }
    put(new Image(turn, written.hardState, written.base, written.entries, rotten));
  }

  /// Damages a synced entry. Only its id, kind, length and checksum are left.
  public void damage(long index) {
    synced = rotten(synced, index);
    written = rotten(written, index);
    unsynced.replaceAll(image -> rotten(image, index));
  }

  private static Image rotten(Image image, long index) {
    Set<Long> rotten = new TreeSet<>(image.rotten);
    rotten.add(index);
    return new Image(image.turn, image.hardState, image.base, image.entries, rotten);
  }

  /// Whether the disk has an intact, synced copy of the entry.
  public boolean hasIntact(Entry entry) {
    return synced.entries.contains(entry) && !synced.rotten.contains(entry.index());
  }

  @Override
  public List<DamagedEntry> damaged() {
    return written.entries.stream()
        .filter(entry -> written.rotten.contains(entry.index()))
        .map(MemoryDisk::name)
        .toList();
  }

  /// Damages an entry.
  ///
  /// @return its id, kind, length and checksum
  public DamagedEntry damageAndDescribe(long index) {
    damage(index);
    return name(written.entries.get(place(index)));
  }

  private static DamagedEntry name(Entry entry) {
    return new DamagedEntry(
        entry.id(), entry.kind(), entry.data().length, Shorthand.crc(entry.data()));
  }

  private void put(Image image) {
    written = image;
    unsynced.add(image);
  }

  private int place(long index) {
    return (int) (index - written.base.index()) - 1;
  }

  /// Syncs the writes up to `turn`, and no later ones.
  ///
  /// @return whether there were unsynced writes
  public boolean sync(long turn) {
    boolean news = false;
    while (!unsynced.isEmpty() && unsynced.getFirst().turn <= turn) {
      synced = unsynced.removeFirst();
      news = true;
    }
    return news;
  }

  /// The power fails: only synced data are left. A snapshot that the log does not reach replaces
  /// the log, as at every start.
  public void crash() {
    unsynced.clear();
    written = synced;
    if (!snapshots.isEmpty() && !terms().contains(snapshots.getLast().last())) {
      EntryId last = snapshots.getLast().last();
      written = new Image(written.turn, written.hardState, last, List.of(), new TreeSet<>());
      synced = written;
    }
  }

  @Override
  public TermRuns terms() {
    TermRuns terms = new TermRuns();
    terms.startAfter(written.base);
    written.entries.forEach(entry -> terms.append(entry.id()));
    return terms;
  }

  @Override
  public List<Entry> read(long from, long to, long bytesMax) {
    List<Entry> entries = new ArrayList<>();
    long bytes = 0;
    for (Entry entry : written.entries.subList(place(from), place(to) + 1)) {
      if (written.rotten.contains(entry.index())) {
        if (entry.index() == from) {
          throw new DamagedEntryException(name(entry));
        }
        break;
      }
      bytes += entry.size();
      if (bytes > bytesMax && !entries.isEmpty()) {
        break;
      }
      entries.add(entry);
    }
    return entries;
  }
}
