package io.raftctl.lab.simulation.invariants;

import io.raftctl.raft.EntryId;
import io.raftctl.raft.HardState;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/// A model of the data that one node's disk must hold. It is kept outside the node, across its
/// crashes, and does not use the log under test.
///
/// It keeps every entry after [#base()], even if the log has removed it because of a snapshot.
public final class DurableModel {
  /// The entry before the first of `entries`. A snapshot covers everything up to it.
  private EntryId base = EntryId.NONE;

  private final List<EntryId> entries = new ArrayList<>();
  private final TreeSet<Long> rotten = new TreeSet<>();

  /// Intact synced entries that were replaced by unsynced writes: a crash may restore them.
  private final TreeSet<EntryId> replaced = new TreeSet<>();

  /// Entries whose data were destroyed by a misdirected write, and have not been repaired.
  private final TreeSet<EntryId> misdirected = new TreeSet<>();

  private long misdirectedRepaired;

  /// The index of the last entry before the log if all snapshots that reach the log are damaged;
  /// otherwise 0.
  private long lostTo;

  private HardState hardState = HardState.INITIAL;

  public DurableModel copy() {
    DurableModel copy = new DurableModel();
    copy.base = base;
    copy.entries.addAll(entries);
    copy.rotten.addAll(rotten);
    copy.replaced.addAll(replaced);
    copy.lostTo = lostTo;
    copy.hardState = hardState;
    return copy;
  }

  public EntryId last() {
    return entries.isEmpty() ? base : entries.getLast();
  }

  public HardState hardState() {
    return hardState;
  }

  public EntryId base() {
    return base;
  }

  public boolean holds(EntryId id) {
    if (id.index() <= base.index()) {
      return id.index() < base.index() || id.equals(base);
    }
    return id.index() <= lastIndex() && at(id.index()).equals(id);
  }

  /// Whether the disk holds the entry with its data.
  public boolean holdsWhole(EntryId id) {
    return holds(id) && !rotten.contains(id.index()) && id.index() > lostTo;
  }

  /// Whether a start that finds an entry must also find its data: they were synced and are not
  /// damaged, even if the entry was about to be replaced.
  boolean mustHaveData(EntryId id) {
    return replaced.contains(id) || (id.index() > base.index() && holdsWhole(id));
  }

  /// Whether the disk holds everything up to an entry, and neither its snapshot nor any entry in
  /// its log is damaged.
  public boolean holdsAllUpTo(EntryId id) {
    return holds(id) && rotten().isEmpty() && lostTo == 0;
  }

  /// Records that all snapshots that reach the log are damaged. The log begins after `last`.
  public void lostSnapshotUpTo(EntryId last) {
    lostTo = last.index();
  }

  /// Whether the snapshot before the log is damaged, and no other one has replaced it.
  public boolean lacksSnapshot() {
    return lostTo > 0;
  }

  /// Records that another snapshot reaches the log.
  public void regainsSnapshot() {
    lostTo = 0;
  }

  /// Records that the data of an entry on the disk are damaged. The model does not have entries
  /// that were never synced: their data may be lost in any case.
  public void rots(EntryId id) {
    if (holds(id)) {
      rotten.add(id.index());
    }
    replaced.remove(id);
  }

  /// Records that a misdirected write has destroyed the data of these synced entries.
  public void misdirected(List<EntryId> lost) {
    lost.forEach(this::rots);
    misdirected.addAll(lost);
  }

  /// The number of repaired entries that a misdirected write had damaged.
  public long misdirectedRepaired() {
    return misdirectedRepaired;
  }

  /// The entries after the base whose data are damaged.
  public List<EntryId> rotten() {
    return rotten.stream().filter(index -> index > base.index()).map(this::at).toList();
  }

  /// Records that damaged entries were repaired and synced.
  public void repaired(List<Long> indexes) {
    for (long index : indexes) {
      if (rotten.remove(index) && misdirected.remove(at(index))) {
        misdirectedRepaired++;
      }
    }
  }

  public long lastIndex() {
    return base.index() + entries.size();
  }

  /// The entry at an index after the base.
  public EntryId at(long index) {
    return entries.get(place(index));
  }

  private int place(long index) {
    return (int) (index - base.index()) - 1;
  }

  /// Records that a write of entries has begun: the entries from the first of them on may be lost.
  public void overwritten(List<EntryId> written) {
    long first = written.getFirst().index();
    if (first <= lastIndex()) {
      replaceFrom(first);
    }
    written.forEach(replaced::remove); // A crash may tear an entry that is written again.
  }

  private void replaceFrom(long first) {
    for (long index = first; index <= lastIndex(); index++) {
      if (holdsWhole(at(index))) {
        replaced.add(at(index));
      }
    }
    entries.subList(place(first), entries.size()).clear();
    rotten.tailSet(first).clear();
  }

  /// Records that a synced snapshot replaces the log.
  public void startAfter(EntryId last) {
    replaceFrom(base.index() + 1);
    rotten.clear();
    base = last;
  }

  /// Records that everything written so far is synced.
  ///
  /// @param log all entries after the base
  public void synced(HardState newHardState, List<EntryId> log) {
    hardState = newHardState;
    entries.addAll(log.subList(entries.size(), log.size()));
    replaced.clear();
  }
}
