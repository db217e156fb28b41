package io.raftctl.lab.simulation.invariants;

import io.raftctl.raft.DiskSpace;
import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.HardState;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.log.DamagedEntry;
import io.raftctl.raft.log.DamagedEntryException;
import io.raftctl.raft.log.TermRuns;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.ConfigurationFormat;
import io.raftctl.storage.LogStore;
import io.raftctl.storage.WriteLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The real log with checks: every write is reported to [Safety], and after a crash the log is
/// compared with the synced data.
public final class ObservedStore implements LogStore {
  private final NodeId node;
  private final LogStore log;
  private final DurableModel durable;
  private final Safety safety;

  /// The entry before the first of `ids`.
  private EntryId base;

  /// The ids of all entries written after `base`, synced or not.
  private final List<EntryId> ids = new ArrayList<>();

  /// The configurations among those entries.
  private final TreeMap<Long, Configuration> configurations = new TreeMap<>();

  /// The entries that the log has recovered without their data.
  private final List<DamagedEntry> unreadable = new ArrayList<>();

  /// The entries that were repaired since the last sync.
  private final List<Long> repaired = new ArrayList<>();

  /// Whether entries were written since the last [#takeChanged].
  private boolean isChanged;

  private UnaryOperator<HardState> shown = UnaryOperator.identity();

  /// Checks the recovered log.
  public ObservedStore(NodeId node, LogStore log, DurableModel durable, Safety safety) {
    this.node = node;
    this.log = log;
    this.durable = durable;
    this.safety = safety;
    TermRuns terms = log.terms();
    base = terms.base();
    for (long index = terms.firstIndex(); index <= terms.lastIndex(); ) {
      index += recover(index, terms.lastIndex());
    }
    // Earlier entries must be in a snapshot, which the start of the node checks.
    long first = Math.max(base.index(), durable.base().index()) + 1;
    for (long index = first; index <= durable.lastIndex(); index++) {
      Violation.unless(
          index <= lastWritten().index() && at(index).equals(durable.at(index)),
          "durability: node %s lost the synced entry %s in a crash",
          node,
          durable.at(index));
    }
    Violation.unless(
        log.damaged().equals(unreadable),
        "durability: node %s takes %s for damaged and cannot read %s",
        node,
        log.damaged(),
        unreadable);
    safety.hardStateRecovered(node, durable.hardState(), log.hardState(), lastWritten());
    durable.startAfter(base);
    durable.synced(log.hardState(), ids);
    unreadable.forEach(entry -> durable.rots(entry.id()));
  }

  /// @return the number of entries read, or 1 for a damaged one that was skipped
  private int recover(long from, long to) {
    try {
      List<Entry> entries = log.read(from, to, 1 << 20);
      for (Entry entry : entries) {
        safety.entryRecovered(node, entry, lastWritten());
        add(entry);
      }
      return entries.size();
    } catch (DamagedEntryException e) {
      DamagedEntry entry = e.entry();
      requireNoLoss(entry);
      unreadable.add(entry);
      add(safety.damagedEntryRecovered(node, entry, lastWritten()));
      return 1;
    }
  }

  /// Checks that the data of the entry may be missing: they were never synced, or were damaged.
  private void requireNoLoss(DamagedEntry entry) {
    Violation.unless(
        !durable.mustHaveData(entry.id()),
        "durability: node %s lost the data of the synced entry %s",
        node,
        entry.id());
  }

  private void add(Entry entry) {
    ids.add(entry.id());
    if (entry.kind() == Entry.Kind.CONFIGURATION) {
      Configuration now = ConfigurationFormat.decode(entry.data());
      if (!configurations.isEmpty()) {
        safety.membersFollow(configurations.lastEntry().getValue(), now);
      }
      configurations.put(entry.index(), now);
    }
  }

  private EntryId lastWritten() {
    return ids.isEmpty() ? base : ids.getLast();
  }

  private EntryId at(long index) {
    return ids.get(place(index));
  }

  private int place(long index) {
    return (int) (index - base.index()) - 1;
  }

  boolean takeChanged() {
    boolean was = isChanged;
    isChanged = false;
    return was;
  }

  /// Lets an injected bug change the term and vote that the node reads.
  public void showHardState(UnaryOperator<HardState> change) {
    shown = change;
  }

  @Override
  public HardState hardState() {
    return shown.apply(log.hardState());
  }

  @Override
  public TermRuns terms() {
    return log.terms();
  }

  @Override
  public EntryId last() {
    return log.last();
  }

  @Override
  public EntryId base() {
    return log.base();
  }

  @Override
  public List<Entry> read(long from, long to, long bytesMax) {
    List<Entry> entries;
    try {
      entries = log.read(from, to, bytesMax);
    } catch (DamagedEntryException e) {
      requireNoLoss(e.entry());
      throw e;
    }
    long index = from;
    for (Entry entry : entries) {
      EntryId written = at(index++);
      Violation.unless(
          entry.id().equals(written), "storage: read %s where %s was written", entry.id(), written);
    }
    return entries;
  }

  @Override
  public void write(@Nullable HardState hardState, List<Entry> entries) {
    if (!entries.isEmpty()) {
      long first = entries.getFirst().index();
      isChanged = true;
      durable.overwritten(entries.stream().map(Entry::id).toList());
      ids.subList(place(first), ids.size()).clear();
      configurations.tailMap(first, true).clear();
      for (Entry entry : entries) {
        safety.entryWritten(node, entry, lastWritten());
        add(entry);
      }
    }
    log.write(hardState, entries);
  }

  @Override
  public List<DamagedEntry> damaged() {
    return log.damaged();
  }

  @Override
  public void repair(List<Entry> entries) {
    log.repair(entries);
    entries.forEach(entry -> repaired.add(entry.index()));
  }

  @Override
  public DiskSpace reserve(WriteLimits demand) {
    return log.reserve(demand);
  }

  @Override
  public boolean canStartNewLog() {
    return log.canStartNewLog();
  }

  @Override
  public void makeRoom() {
    log.makeRoom();
  }

  @Override
  public boolean removeSpares() {
    return log.removeSpares();
  }

  @Override
  public void startAfter(EntryId last) {
    durable.startAfter(last);
    base = last;
    ids.clear();
    configurations.clear();
    log.startAfter(last);
  }

  @Override
  public void compact(long last) {
    log.compact(last);
  }

  @Override
  public void sync() {
    log.sync();
    durable.synced(log.hardState(), ids);
    durable.repaired(repaired);
    repaired.clear();
  }

  @Override
  public void close() {
    log.close();
  }
}
