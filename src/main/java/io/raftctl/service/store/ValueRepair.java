package io.raftctl.service.store;

import io.raftctl.api.NodeLog;
import io.raftctl.node.Node;
import io.raftctl.node.NodeRequest;
import io.raftctl.node.NodeStatus;
import io.raftctl.node.values.CorruptValues;
import io.raftctl.node.values.LoggedValues;
import io.raftctl.node.values.LostValue;
import io.raftctl.raft.NodeId;
import io.raftctl.service.Background;
import io.raftctl.service.Caller;
import io.raftctl.service.LeaderForwarder;
import io.raftctl.store.KeyValueStore;
import io.raftctl.store.history.HistoryBlock;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyValue;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Repairs the values that are corrupt on this node's disk, with copies from its own log or from
/// its peers ([ValueSearch]). Corrupt blocks of the history follow after them ([BlockRepair]).
///
/// Values that a reader waits for are requested first. A leader whose next command needs one
/// transfers its leadership, so that the other nodes keep taking writes. If they have compacted
/// such a value, the node gets a snapshot from them.
final class ValueRepair {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /// The pause after a pass over all corrupt values without success. It doubles up to the maximum.
  private static final Duration PAUSE_MIN = Duration.ofMillis(100);

  private static final Duration PAUSE_MAX = Duration.ofSeconds(10);

  /// Peers that are starting answer soon, so the operator is warned only from this pause on.
  private static final Duration WARNING_PAUSE = Duration.ofSeconds(3);

  private final Node node;
  private final KeyValueStore store;
  private final LeaderLink link;
  private final Background background;
  private final NodeLog log;
  private final AtomicBoolean isRunning = new AtomicBoolean();

  // Only one round at a time uses the fields below.
  private Duration pause = PAUSE_MIN;
  private String lastWarning = "";

  /// Whether the last line about repairs has named corrupt values.
  private boolean isReportedCorrupt;

  /// The values that this pass has not requested yet.
  private final Deque<KeyValue> remaining = new ArrayDeque<>();

  /// The number of values that this pass has repaired.
  private int repaired;

  /// The peers that have not failed in this pass.
  private final List<NodeId> peers = new ArrayList<>();

  /// Whether a peer has compacted a value of this pass.
  private boolean isCompacted;

  /// The corrupt blocks at the start of this pass.
  private List<HistoryBlock> blocks = List.of();

  /// A value of this pass that no peer has sent, or null.
  private @Nullable KeyValue missing;

  /// The last applied entry at the start of this pass.
  private long appliedIndex;

  /// The values that the own log lacked at the last search.
  private List<LostValue> unlogged = List.of();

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
    NodeStatus status = node.status();
    appliedIndex = status.log().appliedIndex();
    peers.clear();
    status.members().members().stream().filter(it -> !it.equals(status.id())).forEach(peers::add);
    corrupt().checkNeighbours(keys());
    CorruptValues.Corruption found = corrupt().in(this::keys);
    blocks = found.blocks();
    Map<LostValue, KeyValue> lost = new LinkedHashMap<>();
    for (KeyValue pair : found.pairs()) {
      if (corrupt().recheck(pair)) {
        repaired++;
      } else {
        lost.put(CorruptValues.describe(pair), pair);
      }
    }
    handOverIfBlocked();
    repairFromLog(lost);
    remaining.addAll(lost.values());
    round();
  }

  static LeaderForwarder.Forwarding to(NodeId peer) {
    return new LeaderForwarder.Forwarding(peer, Caller.NODE.withTimeout(TIMEOUT), false, false);
  }

  /// Removes the values that it repairs. A command that waits for a value may contain it too.
  private void repairFromLog(Map<LostValue, KeyValue> lost) {
    List<LostValue> wanted = List.copyOf(lost.keySet());
    if (wanted.isEmpty() || (wanted.equals(unlogged) && !store.needsCorruptValue())) {
      return;
    }
    Set<LostValue> absent = new LinkedHashSet<>(wanted);
    BiConsumer<LostValue, Bytes> found =
        (value, copy) -> {
          absent.remove(value);
          if (use(Objects.requireNonNull(lost.get(value)), copy)) {
            lost.remove(value);
          }
        };
    node.scanLog(new LoggedValues(wanted, found)::search);
    unlogged = List.copyOf(absent);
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
    syncRepairs();
    handOverIfBlocked();
    List<KeyValue> wanted = next();
    if (wanted.isEmpty()) {
      var _ =
          new BlockRepair(node, this::keys, link, background, blocks, peers)
              .start()
              .thenAccept(this::endPass);
    } else {
      ask(wanted, List.copyOf(peers));
    }
  }

  private List<KeyValue> next() {
    corrupt().takeAwaited(remaining).forEach(remaining::addFirst);
    List<KeyValue> taken = new ArrayList<>();
    long bytes = 0;
    while (!remaining.isEmpty() && taken.size() < ValueSearch.VALUES_MAX) {
      bytes += remaining.getFirst().length();
      if (bytes > ValueSearch.BYTES_MAX && !taken.isEmpty()) {
        break;
      }
      taken.add(remaining.removeFirst());
    }
    return taken;
  }

  /// Asks one peer after another for the values that are still missing.
  private void ask(List<KeyValue> wanted, List<NodeId> unasked) {
    if (wanted.isEmpty() || unasked.isEmpty()) {
      missing = wanted.isEmpty() ? missing : wanted.getFirst();
      background.soon(this::round);
      return;
    }
    NodeId peer = unasked.getFirst();
    List<NodeId> others = unasked.subList(1, unasked.size());
    var _ =
        link.findValues(to(peer), wanted.stream().map(CorruptValues::describe).toList())
            .whenComplete(
                (found, _) -> background.soon(() -> ask(use(wanted, peer, found), others)));
  }

  /// @param found null if the peer has failed
  /// @return the values that are still missing
  private List<KeyValue> use(
      List<KeyValue> wanted, NodeId peer, ValueSearch.@Nullable Found found) {
    if (found == null || found.copies().size() != wanted.size()) {
      peers.remove(peer);
      return wanted;
    }
    isCompacted |= found.hasCompacted();
    List<KeyValue> left = new ArrayList<>();
    for (int at = 0; at < wanted.size(); at++) {
      if (!use(wanted.get(at), found.copies().get(at))) {
        left.add(wanted.get(at));
      }
    }
    return left;
  }

  private boolean use(KeyValue pair, Bytes copy) {
    try {
      boolean isRepaired = corrupt().repair(pair, copy.shared());
      repaired += isRepaired ? 1 : 0;
      return isRepaired;
    } catch (IOException e) {
      warn("cannot repair a value: " + e.getMessage());
      return false;
    }
  }

  private void syncRepairs() {
    try {
      Objects.requireNonNull(node.values()).files().syncRepairs();
    } catch (IOException e) {
      warn("cannot repair a value: " + e.getMessage());
    }
  }

  /// Called when each corrupt value was requested once.
  private void endPass(BlockRepair.Result ofBlocks) {
    repaired += ofBlocks.repaired();
    isCompacted |= ofBlocks.isCompacted();
    if (ofBlocks.repaired() > 0) {
      var _ = corrupt().in(this::keys); // It forgets the replaced blocks.
    }
    if (repaired > 0) {
      report();
    } else if (isCompacted && store.needsCorruptValue()) {
      warn("the other nodes have compacted a value that is corrupt here; requesting a snapshot");
      node.replaceState(appliedIndex);
    }
    String problem =
        missing == null
            ? ofBlocks.problem()
            : "no peer has sent an intact copy of the value of %s; see docs/operate/repair.md"
                .formatted(CorruptValues.describe(missing));
    if (problem != null && !isCompacted && pause.compareTo(WARNING_PAUSE) >= 0) {
      warn(problem);
    }
    boolean hasFailed = repaired == 0 && problem != null;
    pause = hasFailed ? Collections.min(List.of(pause.multipliedBy(2), PAUSE_MAX)) : PAUSE_MIN;
    repaired = 0;
    isCompacted = false;
    missing = null;
    blocks = List.of();

    background.after(
        pause,
        () -> {
          if (isReportedCorrupt && corrupt().count() == 0) {
            report(); // The rest was in replaced blocks, or was compacted.
          }
          isRunning.set(false);
          if (corrupt().count() > 0) {
            request();
          }
        });
  }

  private void report() {
    long count = corrupt().count();
    isReportedCorrupt = count > 0;
    log.accept("repaired values: %d; still corrupt: %d".formatted(repaired, count));
  }

  private void warn(String line) {
    if (!line.equals(lastWarning)) {
      lastWarning = line;
      log.warn(line);
    }
  }
}
