package io.raftctl.store.keyspace;

import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyChange;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Lease;
import io.raftctl.store.request.Request;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/// Builds a key space from the changes that another store has recorded, with their revisions.
///
/// The key space is meant to be written. It has no old trees except for the first one, because a
/// tree for each change would take most of the time. So reads at old revisions are slow.
public final class KeyImport {
  /// Leaves room for the revisions that a restore skips.
  private static final long REVISION_MAX = Long.MAX_VALUE / 2;

  private final long compacted;
  private final List<KeyChange> events = new ArrayList<>();
  private TreePMap<Long, Lease> leases = TreePMap.empty();

  /// The last change of each key, also of those that are deleted.
  private final Map<Bytes, KeyChange> lastChanges = new LinkedHashMap<>();

  private KeyHistory history;

  /// The last revision of `history`.
  private long revision;

  /// The revision of the last change.
  private long changed;

  /// The changes do not fit together.
  public static final class ContradictionException extends IOException {
    ContradictionException(String problem) {
      super(problem);
    }
  }

  /// @param compacted the changes up to this revision are no part of the history; 0 if all are
  public KeyImport(long compacted) throws ContradictionException {
    require(compacted <= REVISION_MAX, "its compacted revision is too high");
    this.compacted = compacted > 0 ? compacted : KeySpace.NOT_COMPACTED;
    this.revision = Math.max(1, compacted);
    this.history = KeyHistory.startingAt(revision).asLong();
  }

  public void addLease(long id, long ttlSeconds) {
    long ttl = Math.clamp(ttlSeconds, Lease.TTL_SECONDS_MIN, Lease.TTL_SECONDS_MAX);
    leases = leases.plus(id, Lease.granted(id, ttl));
  }

  /// Takes the next put or deletion, in the order of the revisions.
  public void add(KeyValue pair) throws ContradictionException {
    long at = pair.modRevision();
    require(at > 0, "a key has no revision");
    if (at != changed) {
      skipTo(at - 1);
      changed = at;
    }
    if (at > revision && history.trees().isEmpty()) {
      history = history.withFirstTree(tree());
    }
    KeyChange last = lastChanges.get(pair.key());
    KeyValue old = last == null || last.pair().isDeletion() ? null : last.pair();
    KeyValue previous = last != null && last.revision() == at ? last.previous() : old;
    KeyChange change = new KeyChange(pair, at > revision ? previous : null);
    if (at > revision) {
      require(
          pair.isDeletion() || follows(pair, old),
          "the version of a key does not follow from its history");
      events.add(change);
    }
    lastChanges.put(pair.key(), change);
  }

  private static boolean follows(KeyValue pair, @Nullable KeyValue old) {
    return pair.version() == (old == null ? 1 : old.version() + 1)
        && pair.createRevision() == (old == null ? pair.modRevision() : old.createRevision());
  }

  private Stream<KeyValue> pairs() {
    return lastChanges.values().stream().map(KeyChange::pair).filter(pair -> !pair.isDeletion());
  }

  private KeyTree tree() {
    return KeyTree.ofSorted(pairs().sorted(Comparator.comparing(KeyValue::key)).toList());
  }

  /// No change follows up to this revision.
  public void skipTo(long next) throws ContradictionException {
    require(next >= changed && next <= REVISION_MAX, "its revisions are out of order");
    if (!events.isEmpty()) {
      history = history.with(revision, events);
      revision = changed;
      events.clear();
    }
    if (next > revision) {
      history = history.skippedTo(next);
      revision = next;
    }
    changed = next;
  }

  /// The leases to which keys are attached, and which were not added.
  public Set<Long> missingLeases() {
    return pairs()
        .map(KeyValue::lease)
        .filter(lease -> lease != 0 && !leases.containsKey(lease))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /// The key space, whose history stays until it is compacted.
  public KeySpace finish() throws IOException {
    skipTo(changed);
    var policy =
        new KeySpace.Policy(new Request.Settings(Long.MAX_VALUE, false), TreePSet.empty(), false);
    return KeySpace.of(revision, compacted, tree(), leases, history, policy);
  }

  private static void require(boolean holds, String problem) throws ContradictionException {
    if (!holds) {
      throw new ContradictionException(problem);
    }
  }
}
