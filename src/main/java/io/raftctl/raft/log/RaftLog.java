package io.raftctl.raft.log;

import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The node's log in the core: the term of every entry, and the newest entries themselves.
///
/// Older entries are read from the [EntrySource]. The cache is a suffix of the log and always
/// changes together with it, so that the two cannot disagree.
///
/// A damaged entry has lost its data, but not its id. It still takes part when logs are compared,
/// but it cannot be read until it is repaired.
public final class RaftLog {
  /// Stands in the cache for entries that have left it, so that their memory is free at once.
  private static final Entry EVICTED = new Entry(new EntryId(0, 0), Entry.Kind.NO_OP, new byte[0]);

  /// The cache keeps this many bytes even if they are not needed any more. A new leader then has
  /// the entries that its peers usually lack.
  private static final long SPARE_BYTES = 256 << 10;

  private final EntrySource source;
  private final TermRuns terms;
  private final long cacheBytesMax;

  /// Entries `cacheFirst` to `lastIndex`, at `cache[cacheHead…]`.
  private final ArrayList<Entry> cache = new ArrayList<>();

  private int cacheHead;
  private long cacheFirst;
  private long cacheBytes;

  /// The damaged entries by index.
  private final TreeMap<Long, DamagedEntry> damaged = new TreeMap<>();

  /// Whether the snapshot before the first entry is lost. Then the entry before the log counts as
  /// lost, and stands for all earlier ones.
  private boolean lacksSnapshot;

  /// The entries that this turn repairs. They count as whole from the next turn on, when the source
  /// has them again.
  private final TreeMap<Long, Entry> repaired = new TreeMap<>();

  public RaftLog(EntrySource source, long cacheBytesMax) {
    this.source = source;
    this.terms = source.terms().copy();
    this.cacheBytesMax = cacheBytesMax;
    this.cacheFirst = terms.lastIndex() + 1;
    source.damaged().forEach(this::lost);
  }

  /// The first entry. Earlier ones are in a snapshot.
  public long firstIndex() {
    return terms.firstIndex();
  }

  public long lastIndex() {
    return terms.lastIndex();
  }

  public EntryId last() {
    return terms.last();
  }

  public long termAt(long index) {
    return terms.termAt(index);
  }

  public EntryId idAt(long index) {
    return new EntryId(terms.termAt(index), index);
  }

  public boolean contains(EntryId id) {
    return terms.contains(id);
  }

  /// The last entry at which a log with the entry `other` may agree with this one. So the search
  /// for a match takes one round trip for each term, not one for each entry (§5.3).
  public EntryId lastPossibleMatch(EntryId other) {
    return terms.lastAtMost(other.term(), other.index());
  }

  /// The first entry of each of the last terms in this log.
  public List<EntryId> termStarts(int countMax) {
    return terms.starts(countMax);
  }

  /// Whether the disk has the same entry ids.
  public boolean matches(TermRuns disk) {
    return terms.matches(disk);
  }

  /// Whether all entries from this index on are in memory.
  public boolean isCachedFrom(long index) {
    return Math.max(index, firstIndex()) >= cacheFirst;
  }

  /// The size of the entries in memory, in bytes.
  public long cacheBytes() {
    return cacheBytes;
  }

  public void append(Entry entry) {
    terms.append(entry.id());
    cache.add(entry);
    cacheBytes += entry.size();
  }

  /// Replaces all entries from `first` on with `entries`.
  public void replaceFrom(long first, List<Entry> entries) {
    terms.truncateFrom(first);
    while (cache.size() > cacheHead && cache.getLast().index() >= first) {
      cacheBytes -= cache.removeLast().size();
    }
    cacheFirst = Math.min(cacheFirst, first);
    damaged.tailMap(first, true).clear();
    repaired.tailMap(first, true).clear();
    entries.forEach(this::append);
  }

  /// Removes all entries. The next one follows `last`.
  public void startAfter(EntryId last) {
    terms.startAfter(last);
    cache.clear();
    cacheHead = 0;
    cacheBytes = 0;
    cacheFirst = last.index() + 1;
    lacksSnapshot = false;
    damaged.clear();
    repaired.clear();
  }

  /// Removes the entries up to `index`, which are in a snapshot.
  public void compactTo(long index) {
    lacksSnapshot &= index < terms.base().index();
    terms.compactTo(index);
    damaged.headMap(index, true).clear();
    repaired.headMap(index, true).clear();
  }

  /// The entries without those at their beginning that this log already contains.
  public List<Entry> withoutMatchingPrefix(List<Entry> entries) {
    int fresh = 0;
    while (fresh < entries.size() && contains(entries.get(fresh).id())) {
      fresh++;
    }
    return entries.subList(fresh, entries.size());
  }

  /// Reads entries from `from` on, up to `to` at most. Stops before an entry that would exceed
  /// `bytesMax`, unless it is the first. Also stops before a damaged entry, so the result may be
  /// empty.
  public List<Entry> read(long from, long to, long bytesMax) {
    Long stop = damaged.ceilingKey(from);
    long last = stop == null ? to : Math.min(to, stop - 1);
    if (last < from) {
      return List.of();
    }
    return from < cacheFirst
        ? readSource(from, Math.min(last, cacheFirst - 1), bytesMax)
        : readCache(from, last, bytesMax);
  }

  private List<Entry> readSource(long from, long to, long bytesMax) {
    try {
      return source.read(from, to, bytesMax);
    } catch (DamagedEntryException found) {
      lost(found.entry());
      return List.of();
    }
  }

  private List<Entry> readCache(long from, long to, long bytesMax) {
    List<Entry> entries = new ArrayList<>();
    long bytes = 0;
    for (long index = from; index <= to; index++) {
      Entry entry = cached(index);
      bytes += entry.size();
      if (bytes > bytesMax && !entries.isEmpty()) {
        break;
      }
      entries.add(entry);
    }
    return entries;
  }

  private Entry cached(long index) {
    return cache.get(cacheHead + (int) (index - cacheFirst));
  }

  /// The entry with this id, or null if this log does not have its data.
  public @Nullable Entry whole(EntryId id) {
    if (id.index() < firstIndex() || !contains(id)) {
      return null;
    }
    List<Entry> entries = read(id.index(), id.index(), 0);
    return entries.isEmpty() ? null : entries.getFirst();
  }

  /// Marks an entry as damaged, unless it was replaced or is in a snapshot by now.
  ///
  /// @return the entry, if it is still in the cache; otherwise null
  public @Nullable Entry lost(DamagedEntry entry) {
    if (entry.index() < firstIndex() || !contains(entry.id())) {
      return null;
    }
    damaged.put(entry.index(), entry);
    return entry.index() < cacheFirst ? null : cached(entry.index());
  }

  /// Marks the snapshot before the log as lost.
  public void markSnapshotLost() {
    lacksSnapshot = true;
  }

  /// Whether the snapshot before the log is lost and not replaced yet.
  public boolean lacksSnapshot() {
    return lacksSnapshot;
  }

  /// Whether an entry or the snapshot before the log is lost and not repaired yet.
  public boolean isDamaged() {
    return lacksSnapshot || !damaged.isEmpty();
  }

  /// The index before the first lost entry; the last index if none is lost.
  public long intactUpTo() {
    if (lacksSnapshot) {
      return terms.base().index() - 1;
    }
    return intactEntriesTo();
  }

  /// The same as [#intactUpTo], but a lost snapshot before the log does not count.
  public long intactEntriesTo() {
    return damaged.isEmpty() ? lastIndex() : damaged.firstKey() - 1;
  }

  /// The first lost entries that are not repaired yet, at most `countMax`. If the snapshot before
  /// the log is lost, its last entry comes first.
  public List<EntryId> wanted(int countMax) {
    Stream<EntryId> front = lacksSnapshot ? Stream.of(terms.base()) : Stream.empty();
    Stream<EntryId> holes =
        damaged.values().stream()
            .map(DamagedEntry::id)
            .filter(id -> !repaired.containsKey(id.index()));
    return Stream.concat(front, holes).limit(countMax).toList();
  }

  /// The number of lost entries that are not repaired yet. A lost snapshot counts as one entry.
  public int wantedCount() {
    return damaged.size() - repaired.size() + (lacksSnapshot ? 1 : 0);
  }

  /// The index of the first lost entry with a command that is not repaired yet; 0 if there is none.
  public long firstLostCommand() {
    return damaged.values().stream()
        .filter(entry -> entry.kind() == Entry.Kind.COMMAND)
        .mapToLong(DamagedEntry::index)
        .filter(index -> !repaired.containsKey(index))
        .findFirst()
        .orElse(0);
  }

  public boolean hasLostConfiguration() {
    return damaged.values().stream().anyMatch(entry -> entry.kind() == Entry.Kind.CONFIGURATION);
  }

  /// Repairs the lost entries that are among `entries`.
  ///
  /// @return the repaired entries, to be written to the disk in this turn
  public List<Entry> repairEntries(List<Entry> entries) {
    List<Entry> fitting = new ArrayList<>();
    for (Entry entry : entries) {
      DamagedEntry lost = damaged.get(entry.index());
      if (lost != null && lost.matches(entry) && repaired.put(entry.index(), entry) == null) {
        fitting.add(entry);
      }
    }
    return fitting;
  }

  /// Called at the beginning of a turn, when the source has everything from the previous one.
  /// Repaired entries become whole, and the oldest entries beyond the limit leave the cache.
  ///
  /// @return whether any entry was repaired
  public boolean beginTurn() {
    boolean any = !repaired.isEmpty();
    damaged.keySet().removeAll(repaired.keySet());
    repaired.clear();
    evict(cacheBytesMax, Long.MAX_VALUE);
    return any;
  }

  /// Removes the entries before `needed` from the cache, at the beginning of a turn. Entries that
  /// stay in memory for seconds would cost the garbage collector a copy each.
  public void release(long needed) {
    evict(SPARE_BYTES, needed);
  }

  private void evict(long bytesMax, long needed) {
    while (cacheBytes > bytesMax && cacheFirst < needed && cache.size() > cacheHead) {
      cacheBytes -= cache.set(cacheHead, EVICTED).size();
      cacheHead++;
      cacheFirst++;
    }
    if (cacheHead > cache.size() / 2) {
      cache.subList(0, cacheHead).clear();
      cacheHead = 0;
    }
  }
}
