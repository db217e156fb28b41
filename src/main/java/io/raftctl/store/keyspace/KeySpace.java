package io.raftctl.store.keyspace;

import io.raftctl.statemachine.LargeValue;
import io.raftctl.statemachine.StateMachine;
import io.raftctl.statemachine.Values;
import io.raftctl.store.history.BlockCopy;
import io.raftctl.store.history.HistoryBlock;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyChange;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Lease;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.RequestRules;
import io.raftctl.store.request.Result;
import io.raftctl.store.request.StoreException;
import io.raftctl.store.request.StoreException.Code;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.zip.CRC32C;
import java.util.zip.Checksum;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/// All keys at one revision, with the leases and the history since the compacted revision.
///
/// It is immutable: a write returns a new key space, and a refused write returns none. So any
/// thread may read without a lock, for as long as it needs.
public final class KeySpace implements StateMachine.State {
  /// The most keys that one write may read and change at once. Every node does that between two
  /// heartbeats, and needs about a tenth of a second for so many keys.
  public static final int KEYS_AT_ONCE_MAX = 50_000;

  /// The compacted revision before the first compaction, as in etcd.
  static final long NOT_COMPACTED = -1;

  /// The revisions that a restore skips if its clock is behind the revision. A cluster with 100,000
  /// writes a second needs more than 100 days for them.
  static final long SKIPPED_WITHOUT_CLOCK = 1_000_000_000_000L;

  /// The estimated memory of a key, without its text and its value.
  private static final long KEY_BYTES = 130;

  /// The same for [#heapBytes]. Unlike the other number, it is no part of the replicated state
  /// machine.
  private static final long KEY_HEAP_BYTES = 140;

  /// No keys, and no revisions yet.
  public static final KeySpace EMPTY =
      new KeySpace(
          0,
          NOT_COMPACTED,
          KeyTree.EMPTY,
          TreePMap.empty(),
          Lengths.NONE,
          KeyHistory.startingAt(0),
          UnrecordedWrite.NONE,
          Policy.DEFAULT);

  private final long revision;
  private final long compacted;
  private final KeyTree pairs;
  private final TreePMap<Long, Lease> leases;

  /// The length of all keys and values.
  private final Lengths length;

  private final KeyHistory history;
  private final UnrecordedWrite unrecorded;
  private final Policy policy;

  /// The replicated settings that decide how commands are applied.
  record Policy(Request.Settings settings, TreePSet<Long> alarms, boolean hasExpiringCounters) {
    static final Policy DEFAULT = new Policy(Request.Settings.DEFAULT, TreePSet.empty(), false);
  }

  private KeySpace(
      long revision,
      long compacted,
      KeyTree pairs,
      TreePMap<Long, Lease> leases,
      Lengths length,
      KeyHistory history,
      UnrecordedWrite unrecorded,
      Policy policy) {
    this.revision = revision;
    this.compacted = compacted;
    this.pairs = pairs;
    this.leases = leases;
    this.length = length;
    this.history = history;
    this.unrecorded = unrecorded;
    this.policy = policy;
  }

  /// A key space of stored parts, in linear time.
  ///
  /// @param leases without their keys
  /// @throws IOException if the lease of a key is missing
  static KeySpace of(
      long revision,
      long compacted,
      KeyTree pairs,
      TreePMap<Long, Lease> leases,
      KeyHistory history,
      Policy policy)
      throws IOException {
    TreePMap<Long, Lease> attached = leases;
    Lengths length = Lengths.NONE;
    for (KeyValue pair : pairs.in(KeyRange.ALL)) {
      length = length.with(pair, null);
      if (pair.lease() != 0) {
        Lease lease = attached.get(pair.lease());
        if (lease == null) {
          throw new KeyImport.ContradictionException(
              "a key is attached to a lease that does not exist");
        }
        attached = attached.plus(pair.lease(), lease.with(pair.key()));
      }
    }
    return new KeySpace(
        revision, compacted, pairs, attached, length, history, UnrecordedWrite.NONE, policy);
  }

  /// The same keys, with revisions from now on. Takes constant time.
  ///
  /// The keys that exist now get revision 1, which is compacted at once. Otherwise a watch from
  /// revision 1 would get all of them in a single reply.
  public KeySpace withRevisions() {
    if (hasRevisions()) {
      return this;
    }
    long oldest = pairs.size() == 0 ? NOT_COMPACTED : 2;
    return new KeySpace(
        1, oldest, pairs, leases, length, KeyHistory.startingAt(1), unrecorded, policy);
  }

  /// The same keys at a much later revision. The revisions in between count as compacted, and the
  /// history before them stays.
  ///
  /// @param wanted the new revision, if it is above the current one
  public KeySpace raisedTo(long wanted) {
    assert hasRevisions() : "revisions begin before they are raised";
    long next = wanted > revision ? wanted : revision + SKIPPED_WITHOUT_CLOCK;
    return new KeySpace(
        next, compacted, pairs, leases, length, history.skippedTo(next), unrecorded, policy);
  }

  /// The same keys, with the whole time for each lease. A restore may have lost renewals.
  public KeySpace withRenewedLeases() {
    TreePMap<Long, Lease> renewed = leases;
    for (Lease lease : leases.values()) {
      if (lease.remainingSeconds() < lease.ttlSeconds()) {
        renewed = renewed.plus(lease.id(), lease.withRemaining(lease.ttlSeconds()));
      }
    }
    return new KeySpace(revision, compacted, pairs, renewed, length, history, unrecorded, policy);
  }

  /// The same keys, and a new lease for a text command.
  public KeySpace withLease(long id, long ttlSeconds) {
    TreePMap<Long, Lease> more =
        leases.plus(id, Lease.granted(id, Math.max(ttlSeconds, Lease.TTL_SECONDS_MIN)));
    return new KeySpace(revision, compacted, pairs, more, length, history, unrecorded, policy);
  }

  /// Whether writes make revisions. Until then, each key has revision 1 and version 1.
  public boolean hasRevisions() {
    return revision > 0;
  }

  /// The revision of the last write; 1 before the first one, and 0 without revisions.
  public long revision() {
    return revision;
  }

  /// The oldest revision that can be read, or -1 if all can. The newest one can always be read.
  public long compactedRevision() {
    return compacted;
  }

  /// The oldest revision that can be watched, or -1 if all can. It may be one above the newest
  /// revision.
  public long watchableRevision() {
    // The history has the keys at its first revision, but not the events. Revision 1 has none.
    return history.first() > 1 ? Math.max(compacted, history.first() + 1) : compacted;
  }

  /// The first revision from this one on that can be watched. It is a later one if this one was
  /// compacted, or skipped by a restore.
  public long watchableRevision(long from) {
    long kept = Math.max(from, watchableRevision());
    long first = Math.max(kept, history.first() + 1); // Revision 1 has no events.
    return history.skips(first) ? history.afterGaps(first) : kept;
  }

  KeyTree pairs() {
    return pairs;
  }

  Lengths lengths() {
    return length;
  }

  KeyHistory history() {
    return history;
  }

  /// The size of all keys, values and events, which the quota limits. All nodes have the same
  /// number.
  public long bytes() {
    return KEY_BYTES * pairs.size() + length.all() + history.bytes();
  }

  /// The computed size of the keys, the small values and the events in the heap. Nodes differ by
  /// the events that they have not sealed yet.
  public long heapBytes() {
    return KEY_HEAP_BYTES * pairs.size() + length.inHeap() + history.heapBytes();
  }

  /// The length of the blocks and of the large values, with those in the history. It takes time for
  /// each 64 events.
  public long largeBytes() {
    return length.all() - length.inHeap() + history.largeBytes();
  }

  /// The part of [#heapBytes] that the history takes.
  public long historyHeapBytes() {
    return history.heapBytes();
  }

  /// Whether the history may be as long as clients of etcd need it. This is so from the first
  /// request on.
  public boolean hasLongHistory() {
    return history.isLong() || settings().historyBytes() > 0;
  }

  public Request.Settings settings() {
    return policy.settings;
  }

  /// The members of the raised [Request.Alarm]s, ascending.
  public TreePSet<Long> alarms() {
    return policy.alarms;
  }

  /// Whether `incr` keeps the lease of its key, and takes a time to live. Before release 0.6.0 it
  /// did neither, and old logs replay in that way.
  public boolean hasExpiringCounters() {
    return policy.hasExpiringCounters;
  }

  public KeySpace withExpiringCounters(boolean areAllowed) {
    return with(new Policy(settings(), alarms(), areAllowed)).next;
  }

  /// The number of keys.
  public int size() {
    return pairs.size();
  }

  /// The part of [#bytes] that the history takes.
  public long historyBytes() {
    return history.bytes();
  }

  /// A revision at which a compaction frees about half of the history.
  public long middleOfHistory() {
    return Math.min(revision, history.middle());
  }

  /// The oldest revision that can be read, and after which no event is missing.
  public long unbrokenSince() {
    return Math.clamp(compacted, history.unbrokenSince(), revision);
  }

  /// The size of the events of one write beyond which the history does not take them.
  long writeBytesMax() {
    return Math.max(KeyHistory.LONG_BYTES_MAX, settings().historyBytes());
  }

  /// All leases by id.
  public TreePMap<Long, Lease> leases() {
    return leases;
  }

  public @Nullable KeyValue get(Bytes key) {
    return pairs.get(key);
  }

  /// A key as this revision has written it, even if clients can no longer read that revision. Null
  /// if it is not kept.
  public @Nullable KeyValue writtenAt(Bytes key, long modRevision) {
    KeyValue pair = get(key);
    long at = Math.max(modRevision, history.first());
    if ((pair == null || pair.modRevision() > modRevision)
        && at < revision
        && !history.lacksKeysAt(at)) {
      pair = history.at(at, KeyRange.key(key), pairs).stream().findAny().orElse(null);
    }
    return pair != null && pair.modRevision() == modRevision ? pair : null;
  }

  /// See [KeyTree#prefetch].
  public long prefetch(List<Bytes> keys) {
    return pairs.prefetch(keys);
  }

  /// The next key space, and the result for the client.
  ///
  /// @param added the large values that the request has put into the next key space
  public record Applied(KeySpace next, Result result, List<LargeValue> added) {}

  /// Whether a request may compare, sort or return values that are outside the heap.
  public boolean mayReadLargeValues(Request request) {
    return new LargeReads(pairs, length.all() > length.inHeap()).occur(request);
  }

  /// Runs a request. From the first one on, the history may be long.
  ///
  /// @throws StoreException if it is refused
  public Applied apply(Request request) throws StoreException {
    return apply(request, Values.IN_HEAP);
  }

  /// The same, with a place for new values.
  public Applied apply(Request request, Values values) throws StoreException {
    return switch (request) {
      case Request.Compact(long at) ->
          new Applied(compact(at).withLongHistory(), new Result.Compact(revision), List.of());
      case Request.Settings next -> with(new Policy(next, alarms(), hasExpiringCounters()));
      case Request.Alarm(long id, boolean isRaised) ->
          with(
              new Policy(
                  settings(),
                  isRaised ? alarms().plus(id) : alarms().minus(id),
                  hasExpiringCounters()));
      default -> {
        RequestRules.check(request);
        Update update = new Update(this, values);
        yield update.applied(update.run(request));
      }
    };
  }

  private Applied with(Policy next) {
    var space = new KeySpace(revision, compacted, pairs, leases, length, history, unrecorded, next);
    return new Applied(space, new Result.Settings(revision), List.of());
  }

  KeySpace withLongHistory() {
    return history.isLong() ? this : withHistory(history.asLong());
  }

  @SuppressWarnings("ReferenceEquality") // A comparison of the content would take long.
  KeySpace withHistory(KeyHistory other) {
    if (other == history) {
      return this;
    }
    return new KeySpace(revision, compacted, pairs, leases, length, other, unrecorded, policy);
  }

  /// Runs the request of a text command. Unlike [#apply], it takes the empty key, needs no
  /// revisions, and leaves a short history short, as all releases do.
  ///
  /// @return this key space as the next one if no key has changed
  public Applied applyText(Request.Operation request, Values values) {
    Update update = new Update(this, values);
    try {
      Result result = update.run(request);
      KeySpace next = update.revision() == revision ? this : update.next();
      return new Applied(next, result, update.added());
    } catch (StoreException e) {
      throw new AssertionError("text commands name no unknown lease and no revision", e);
    }
  }

  /// The next key space, with a value set as by a text command.
  public KeySpace put(Bytes key, Bytes value) {
    return applyText(Request.Put.of(key, value), Values.IN_HEAP).next();
  }

  /// The keys with a prefix, in the order of release 0.1.0, which compares UTF-16 code units. It
  /// differs from the order of bytes only if a key has characters of four bytes.
  public Collection<KeyValue> pairsInTextOrder(Bytes prefix) {
    Collection<KeyValue> found = pairs(KeyRange.prefix(prefix));
    return found.stream().anyMatch(pair -> pair.key().hasCharacterOfFourBytes())
        ? found.stream().sorted(Comparator.comparing(pair -> pair.key().text())).toList()
        : found;
  }

  @Override
  public void write(OutputStream target) throws IOException {
    KeySpaceFormat.write(this, target);
  }

  /// Passes on the large values of all revisions, and the parts of the blocks.
  @Override
  public void forEachLargeValue(Consumer<LargeValue> action) {
    blocks().forEach(block -> block.forEachLarge(history.first(), action));
    history.forEachUnsealed(
        pairs,
        pair -> {
          LargeValue value = pair.largeValue();
          if (value != null) {
            action.accept(value);
          }
        });
  }

  /// Passes on the pairs of some large values, of all revisions. It may wait for the disk, and
  /// leaves out those that only a corrupt block has.
  public void forEachLargePair(Predicate<LargeValue> isWanted, Consumer<KeyValue> action) {
    history.forEachUnsealed(
        pairs,
        pair -> {
          LargeValue value = pair.largeValue();
          if (value != null && isWanted.test(value)) {
            action.accept(pair);
          }
        });
    blocks().forEach(block -> block.forEachLargePair(history.first(), isWanted, action));
  }

  /// The blocks of the history, the oldest first.
  public List<HistoryBlock> blocks() {
    return history.sealed().blocks();
  }

  /// An empty copy of one of these blocks, for its repair.
  public BlockCopy beginCopy(HistoryBlock block, int valueBytesMax) {
    return new BlockCopy(block, history.first(), valueBytesMax);
  }

  /// The keys of a range, in the order of their bytes.
  public Collection<KeyValue> pairs(KeyRange range) {
    return pairs.in(range);
  }

  /// The most keys that a request would read and change in one step. Every node does a step between
  /// two heartbeats, so the number must be limited.
  public long keysAtOnce(Request request) {
    return LongDeletion.canRunInSteps(request) ? LongDeletion.KEYS_AT_ONCE : keysOf(request);
  }

  /// The number of keys that a request would read and change.
  long keysOf(Request request) {
    return switch (request) {
      case Request.Range range -> RangeReader.keysRead(range, pairs.in(range.keys()).size());
      case Request.DeleteRange delete -> pairs.in(delete.keys()).size();
      case Request.Txn txn ->
          comparedKeys(txn) + Math.max(keysOf(txn.success()), keysOf(txn.failure()));
      case Request.LeaseRevoke(long id) -> {
        Lease lease = leases.get(id);
        yield lease == null ? 0 : lease.keys().size();
      }
      case Request.Put _,
          Request.Compact _,
          Request.LeaseGrant _,
          Request.LeaseTimes _,
          Request.Settings _,
          Request.Alarm _ ->
          1;
    };
  }

  private long comparedKeys(Request.Txn txn) {
    return txn.compares().stream().mapToLong(it -> pairs.in(it.keys()).size()).sum();
  }

  private long keysOf(List<Request.Operation> operations) {
    return operations.stream().mapToLong(it -> keysOf(it) + undone(it)).sum();
  }

  /// The work for a read at an old revision, counted in keys. Most events are only looked at.
  private long undone(Request.Operation operation) {
    return operation instanceof Request.Range range && range.revision() > 0
        ? Math.clamp(revision - range.revision(), 0, KeyHistory.TREE_EVENTS)
            / (range.keys().isSingleKey() ? 32 : 1)
        : 0;
  }

  /// The keys of a range at a revision; 0 or below for the newest.
  public Collection<KeyValue> at(long wanted, KeyRange range) throws StoreException {
    if (wanted <= 0) {
      return pairs.in(range);
    }
    requireReadable(wanted);
    return wanted == revision ? pairs.in(range) : history.at(wanted, range, pairs);
  }

  void requireReadable(long wanted) throws StoreException {
    if (wanted > revision) {
      throw new StoreException(Code.FUTURE_REVISION);
    }
    if (wanted < compacted && wanted < revision) {
      throw new StoreException(Code.COMPACTED);
    }
    if (history.lacksKeysAt(wanted)) {
      throw new StoreException(Code.COMPACTED);
    }
  }

  /// A hash of all keys at a revision; 0 for the newest. Nodes with the same keys have the same
  /// hash. It reads all values, so it takes long.
  public int hash(long revision) throws StoreException {
    Checksum hash = new CRC32C();
    hash.update(1); // Clients take 0 for a missing hash.
    for (KeyValue pair : at(revision, KeyRange.ALL)) {
      pair.addTo(hash);
    }
    return (int) hash.getValue();
  }

  private KeySpace compact(long at) throws StoreException {
    // Drops the events of a large write too, even if everything before it is compacted already.
    // Otherwise a store that has reached its quota would stay full after all keys were deleted,
    // because the events contain the old values.
    boolean dropsLastWrite = at == revision && history.endsWithLargeWrite(at);
    if ((at <= compacted && !dropsLastWrite) || history.lacksKeysAt(at)) {
      throw new StoreException(Code.COMPACTED);
    }
    if (at > revision) {
      throw new StoreException(Code.FUTURE_REVISION);
    }
    if (dropsLastWrite) {
      return withoutHistory();
    }
    // The events of revision `at` can still be watched, so the history begins one revision earlier.
    long first = history.skips(at) ? at : at - 1;
    KeyHistory left = first > history.first() ? history.since(first) : history;
    return new KeySpace(revision, at, pairs, leases, length, left, unrecorded, policy);
  }

  /// The same keys without any event or old value.
  public KeySpace withoutHistory() {
    KeyHistory none = KeyHistory.startingAt(revision);
    return new KeySpace(revision, revision, pairs, leases, length, none, unrecorded, policy);
  }

  /// The key space after a write.
  KeySpace next(KeyTree now, TreePMap<Long, Lease> held, Lengths total, List<KeyChange> events) {
    if (events.isEmpty() || !hasRevisions()) {
      return new KeySpace(revision, compacted, now, held, total, history, unrecorded, policy);
    }
    KeyHistory longer = history.with(revision, pairs, events, settings().historyBytes());
    // The revision before this write remains readable, as after a compaction.
    long oldest =
        longer.first() > history.first() ? Math.min(longer.first() + 1, revision) : compacted;
    return new KeySpace(revision + 1, oldest, now, held, total, longer, unrecorded, policy);
  }

  /// The key space after a write whose events need more memory than a whole history may take. It is
  /// compacted at once, so that the old values are free. Watches that lack this revision are
  /// cancelled, unless they are of other keys ([#events(long, KeyRange)]).
  ///
  /// @param first the first key that the write changed
  /// @param last the last key that it changed
  KeySpace nextWithoutHistory(
      KeyTree now, TreePMap<Long, Lease> held, Lengths total, Bytes first, Bytes last) {
    long next = revision + 1;
    KeyHistory none = KeyHistory.startingAt(next);
    UnrecordedWrite write = new UnrecordedWrite(next, first, last);
    return new KeySpace(next, next, now, held, total, none, write, policy).withLongHistory();
  }

  /// The next events from a revision on, in order. A revision is never split. The list may end
  /// early, so call again with the revision after the last event; it is empty if there are no
  /// events yet.
  ///
  /// @throws StoreException if the revision cannot be watched ([#watchableRevision(long)])
  public List<KeyChange> events(long from) throws StoreException {
    return recordedEvents(from, KeyRange.ALL);
  }

  /// The same for a watch that has all earlier events of its keys. It continues after a write that
  /// the history lacks, if that write changed none of its keys. Events of other keys may be left
  /// out.
  ///
  /// @throws StoreException if events of these keys may be missing
  public List<KeyChange> events(long from, KeyRange keys) throws StoreException {
    boolean skips = from == unrecorded.revision() && !unrecorded.mayConcern(keys);
    return recordedEvents(skips ? from + 1 : from, keys);
  }

  private List<KeyChange> recordedEvents(long from, KeyRange keys) throws StoreException {
    long first = Math.max(from, history.first() + 1);
    if (from < watchableRevision() || history.skips(first)) {
      throw new StoreException(Code.COMPACTED);
    }
    return history.eventsAfter(first - 1, keys);
  }
}
