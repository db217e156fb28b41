package io.raftctl.store.keyspace;

import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyChange;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Lease;
import io.raftctl.store.request.Request;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/// Builds a key space from the changes that another store has recorded, with their revisions.
public final class KeyImport {
  /// Leaves room for the revisions that a restore skips.
  private static final long REVISION_MAX = Long.MAX_VALUE / 2;

  private final long compacted;
  private final List<KeyChange> events = new ArrayList<>();
  private TreePMap<Long, Lease> leases = TreePMap.empty();
  private KeyTree pairs = KeyTree.EMPTY;

  /// The keys before `events`.
  private KeyTree before = pairs;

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
    KeyValue old = pairs.get(pair.key());
    if (at > revision) {
      require(
          pair.isDeletion()
              || pair.equals(
                  KeyValue.put(old, pair.key(), Bytes.EMPTY, at, pair.lease()).withValueOf(pair)),
          "the version of a key does not follow from its history");
      events.add(new KeyChange(pair, before.get(pair.key())));
    }
    pairs = pairs.with(pair);
  }

  /// No change follows up to this revision.
  public void skipTo(long next) throws ContradictionException {
    require(next >= changed && next <= REVISION_MAX, "its revisions are out of order");
    if (!events.isEmpty()) {
      history = history.with(revision, before, events, Long.MAX_VALUE);
      revision = changed;
      events.clear();
    }
    if (next > revision) {
      history = history.skippedTo(next);
      revision = next;
    }
    before = pairs;
    changed = next;
  }

  /// The leases to which keys are attached, and which were not added.
  public Set<Long> missingLeases() {
    Set<Long> missing = new TreeSet<>();
    for (KeyValue pair : pairs.in(KeyRange.ALL)) {
      if (pair.lease() != 0 && !leases.containsKey(pair.lease())) {
        missing.add(pair.lease());
      }
    }
    return missing;
  }

  /// The key space, whose history stays until it is compacted.
  public KeySpace finish() throws IOException {
    skipTo(changed);
    var policy =
        new KeySpace.Policy(new Request.Settings(Long.MAX_VALUE, false), TreePSet.empty(), false);
    return KeySpace.of(revision, compacted, pairs, leases, history, policy);
  }

  private static void require(boolean holds, String problem) throws ContradictionException {
    if (!holds) {
      throw new ContradictionException(problem);
    }
  }
}
