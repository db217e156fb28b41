package io.raftctl.service.store;

import io.raftctl.api.EtcdError;
import io.raftctl.api.NodeLog;
import io.raftctl.node.Node;
import io.raftctl.node.NodeRequest;
import io.raftctl.node.values.CorruptValues;
import io.raftctl.raft.NodeId;
import io.raftctl.service.Background;
import io.raftctl.service.Caller;
import io.raftctl.service.LeaderForwarder;
import io.raftctl.service.RequestException;
import io.raftctl.statemachine.UnreadableValueException;
import io.raftctl.storage.StorageException;
import io.raftctl.store.CommandText;
import io.raftctl.store.KeyValueStore;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.Result;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// Fetches the values that are corrupt on this node's disk from its peers.
///
/// It asks for the key with a stale read, which nodes of every release with revisions answer, also
/// without a leader. A copy counts only if it has the length and the checksum of the lost value.
/// Values that a reader waits for come first. A leader whose next command needs one transfers its
/// leadership, so that the other nodes keep taking writes.
///
/// The peers may have compacted a value that this node needs for its next command. Then only a
/// snapshot helps, and the node stops, so that its next start requests one.
final class ValueRepair {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /// The pause after a pass over all corrupt values without success. It doubles up to the maximum.
  private static final Duration PAUSE_MIN = Duration.ofMillis(100);

  private static final Duration PAUSE_MAX = Duration.ofSeconds(10);

  /// Peers that are starting answer soon, so the operator is warned only from this pause on.
  private static final Duration WARNING_PAUSE = Duration.ofSeconds(3);

  /// The limits of one round, whose values are requested at the same time.
  private static final int ROUND_VALUES_MAX = 128;

  private static final long ROUND_BYTES_MAX = 4 << 20;

  private final Node node;
  private final KeyValueStore store;
  private final LeaderLink link;
  private final Background background;
  private final NodeLog log;
  private final AtomicBoolean isRunning = new AtomicBoolean();

  // Only one round at a time uses the fields below.
  private Duration pause = PAUSE_MIN;
  private String lastWarning = "";

  /// The values that this pass has not requested yet.
  private final Deque<KeyValue> remaining = new ArrayDeque<>();

  /// The number of values that this pass has repaired.
  private int repaired;

  /// A value of this pass that a peer has compacted, and one that no peer has sent; or null.
  private @Nullable KeyValue compacted;

  private @Nullable KeyValue missing;

  /// In the order of their priority.
  private enum Outcome {
    REPAIRED,
    /// A peer has compacted a revision that this node can still read.
    COMPACTED,
    FAILED
  }

  private record Question(NodeId peer, long revision) {}

  ValueRepair(Node node, KeyValueStore store, LeaderLink link, Background background, NodeLog log) {
    this.node = node;
    this.store = store;
    this.link = link;
    this.background = background;
    this.log = log;
  }

  /// Starts the repair unless it is running. Any thread may call this.
  void request() {
    if (isRunning.compareAndSet(false, true)) {
      background.soon(this::beginPass);
    }
  }

  private CorruptValues corrupt() {
    return Objects.requireNonNull(node.values()).corrupt();
  }

  private KeySpace keys() {
    return (KeySpace) store.state();
  }

  private void beginPass() {
    handOverIfBlocked();
    corrupt().checkNeighbours(keys());
    remaining.addAll(corrupt().in(this::keys));
    round();
  }

  private void handOverIfBlocked() {
    if (node.status().leads() && store.needsCorruptValue()) {
      node.request(new NodeRequest.Transfer(null), TIMEOUT, _ -> {});
    }
  }

  private void round() {
    if (node.halted() != null) {
      return;
    }
    handOverIfBlocked();
    List<KeyValue> wanted = next();
    if (wanted.isEmpty()) {
      endPass();
      return;
    }
    List<CompletableFuture<Outcome>> outcomes = wanted.stream().map(this::repair).toList();
    var _ =
        CompletableFuture.allOf(outcomes.toArray(CompletableFuture<?>[]::new))
            .whenComplete((_, _) -> background.soon(() -> ended(wanted, outcomes)));
  }

  private List<KeyValue> next() {
    corrupt().takeAwaited(remaining).forEach(remaining::addFirst);

    List<KeyValue> taken = new ArrayList<>();
    long bytes = 0;
    while (!remaining.isEmpty() && taken.size() < ROUND_VALUES_MAX && bytes < ROUND_BYTES_MAX) {
      taken.add(remaining.removeFirst());
      bytes += taken.getLast().valueLength();
    }
    return taken;
  }

  private CompletableFuture<Outcome> repair(KeyValue pair) {
    if (corrupt().recheck(pair)) {
      return CompletableFuture.completedFuture(Outcome.REPAIRED);
    }
    KeySpace keys = keys();
    long oldest = Math.max(pair.modRevision(), keys.compactedRevision());
    List<Question> questions = new ArrayList<>();
    for (NodeId peer : node.status().members().members()) {
      if (!peer.equals(node.status().id())) {
        // A peer that has compacted more may have the value at a later revision. 0 is its newest.
        LongStream.of(oldest, keys.revision(), 0)
            .distinct()
            .forEach(revision -> questions.add(new Question(peer, revision)));
      }
    }
    return ask(pair, questions, Outcome.FAILED);
  }

  /// Asks one question after another, until the value is repaired.
  private CompletableFuture<Outcome> ask(KeyValue pair, List<Question> questions, Outcome best) {
    if (questions.isEmpty() || best == Outcome.REPAIRED) {
      return CompletableFuture.completedFuture(best);
    }
    Question next = questions.getFirst();
    var to =
        new LeaderForwarder.Forwarding(next.peer, Caller.NODE.withTimeout(TIMEOUT), false, false);
    CompletableFuture<Outcome> answered = new CompletableFuture<>();
    var _ =
        link.readStale(to, Request.Range.of(KeyRange.key(pair.key())).at(next.revision))
            .whenComplete(
                (found, failure) ->
                    background.soon(
                        () -> answered.complete(failure == null ? use(pair, found) : of(failure))));
    return answered.thenCompose(
        outcome ->
            ask(
                pair,
                questions.subList(1, questions.size()),
                Collections.min(List.of(best, outcome))));
  }

  private Outcome use(KeyValue pair, Result.Range found) {
    try {
      boolean isRepaired =
          !found.pairs().isEmpty()
              && corrupt().repair(pair, found.pairs().getFirst().value().shared());
      return isRepaired ? Outcome.REPAIRED : Outcome.FAILED;
    } catch (IOException e) {
      warn("cannot repair a value: " + e.getMessage());
      return Outcome.FAILED;
    }
  }

  private static Outcome of(Throwable failure) {
    return RequestException.unwrap(failure) instanceof RequestException problem
            && problem.problem().etcdError() == EtcdError.COMPACTED
        ? Outcome.COMPACTED
        : Outcome.FAILED;
  }

  private void ended(List<KeyValue> wanted, List<CompletableFuture<Outcome>> outcomes) {

    for (int at = 0; at < wanted.size(); at++) {
      switch (outcomes.get(at).join()) {
        case REPAIRED -> repaired++;
        case COMPACTED -> compacted = wanted.get(at);
        case FAILED -> missing = wanted.get(at);
      }
    }
    try {
      Objects.requireNonNull(node.values()).files().syncRepairs();
    } catch (IOException e) {
      warn("cannot repair a value: " + e.getMessage());
    }
    round();
  }

  /// Called when each corrupt value was requested once.
  private void endPass() {
    if (repaired > 0) {
      log.accept("repaired values: %d; still corrupt: %d".formatted(repaired, corrupt().count()));
    } else if (compacted != null && store.needsCorruptValue()) {
      Objects.requireNonNull(node.saver()).abandonState(lost(compacted));
      return;
    }
    if (missing != null && pause.compareTo(WARNING_PAUSE) >= 0) {
      warn(
          "no peer has sent an intact copy of the value of %s; see docs/operate/repair.md"
              .formatted(name(missing)));
    }
    boolean hasFailed = repaired == 0 && (compacted != null || missing != null);
    pause = hasFailed ? Collections.min(List.of(pause.multipliedBy(2), PAUSE_MAX)) : PAUSE_MIN;
    repaired = 0;
    compacted = null;
    missing = null;

    background.after(
        pause,
        () -> {
          isRunning.set(false);
          if (corrupt().count() > 0) {
            request();
          }
        });
  }

  private static StorageException lost(KeyValue pair) {
    return new StorageException(
        "the value of %s is corrupt, and the other nodes have compacted it".formatted(name(pair)),
        "start the node again, and it gets a snapshot from them",
        new UnreadableValueException("no peer has the value"));
  }

  private static String name(KeyValue pair) {
    return CommandText.quote(pair.key().start(200)) + " at revision " + pair.modRevision();
  }

  private void warn(String line) {
    if (!line.equals(lastWarning)) {
      lastWarning = line;
      log.warn(line);
    }
  }
}
