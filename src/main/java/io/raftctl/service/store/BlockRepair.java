package io.raftctl.service.store;

import io.raftctl.node.Node;
import io.raftctl.node.values.ValueStore;
import io.raftctl.raft.NodeId;
import io.raftctl.service.Background;
import io.raftctl.store.history.BlockCopy;
import io.raftctl.store.history.HistoryBlock;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.request.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One attempt to replace corrupt blocks of the history, with the events of peers ([EventSearch]).
final class BlockRepair {
  /// After so many blocks, corrupt values get their turn.
  private static final int REPAIRED_MAX = 8;

  /// @param isCompacted whether a peer has compacted the events of a block
  /// @param problem the reason why a block is still corrupt, or null
  record Result(int repaired, boolean isCompacted, @Nullable String problem) {}

  private final Node node;
  private final Supplier<KeySpace> keys;
  private final LeaderLink link;
  private final Background background;
  private final Iterator<HistoryBlock> blocks;

  /// The peers that have not failed.
  private final List<NodeId> peers;

  private final CompletableFuture<Result> done = new CompletableFuture<>();
  private int repaired;
  private boolean isCompacted;
  private @Nullable String problem;

  BlockRepair(
      Node node,
      Supplier<KeySpace> keys,
      LeaderLink link,
      Background background,
      List<HistoryBlock> blocks,
      List<NodeId> peers) {
    this.node = node;
    this.keys = keys;
    this.link = link;
    this.background = background;
    this.blocks = blocks.iterator();
    this.peers = new ArrayList<>(peers);
  }

  CompletableFuture<Result> start() {
    next();
    return done;
  }

  private void next() {
    if (blocks.hasNext() && repaired < REPAIRED_MAX) {
      copy(blocks.next(), List.copyOf(peers));
    } else {
      done.complete(new Result(repaired, isCompacted, problem));
    }
  }

  private ValueStore values() {
    return Objects.requireNonNull(node.values());
  }

  private void copy(HistoryBlock block, List<NodeId> unasked) {
    KeySpace now = keys.get();
    if (!now.blocks().contains(block)) {
      background.soon(this::next);
    } else if (unasked.isEmpty()) {
      problem =
          "no peer has sent an intact copy of the revisions %d to %d; see docs/operate/repair.md"
              .formatted(block.start() + 1, block.end());
      background.soon(this::next);
    } else {
      ask(now.beginCopy(block, values().options().smallBytesMax()), unasked);
    }
  }

  private void ask(BlockCopy copy, List<NodeId> unasked) {
    var _ =
        link.findEvents(ValueRepair.to(unasked.getFirst()), copy.wanted())
            .whenComplete((found, _) -> background.soon(() -> use(copy, unasked, found)));
  }

  /// @param found null if the peer has failed
  private void use(BlockCopy copy, List<NodeId> unasked, EventSearch.@Nullable Found found) {
    if (found == null) {
      peers.remove(unasked.getFirst());
    }
    isCompacted |= found != null && found.hasCompacted();
    if (found == null || !tryAdd(copy, found.events())) {
      copy(copy.block(), unasked.subList(1, unasked.size()));
    } else if (copy.isComplete()) {
      var _ =
          Objects.requireNonNull(node.saver())
              .repair(copy)
              .whenComplete((_, failure) -> background.soon(() -> replaced(failure)));
    } else {
      ask(copy, unasked);
    }
  }

  private static boolean tryAdd(BlockCopy copy, Bytes events) {
    try {
      copy.add(events);
      return !events.isEmpty();
    } catch (IOException e) {
      return false;
    }
  }

  private void replaced(@Nullable Throwable failure) {
    if (failure == null) {
      repaired++;
      values().corrupt().countRepairedBlock();
    } else {
      problem = "cannot repair the history: " + failure.getMessage();
    }
    next();
  }
}
