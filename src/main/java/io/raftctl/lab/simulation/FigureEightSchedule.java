package io.raftctl.lab.simulation;

import io.raftctl.lab.simulation.config.FaultConfig;
import io.raftctl.lab.simulation.config.WorldConfig;
import io.raftctl.lab.simulation.coverage.Mark;
import io.raftctl.lab.simulation.fault.LinkCut;
import io.raftctl.lab.simulation.script.Action;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.Raft;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// Steers a world into Figure 8 of the Raft paper, again and again. Random faults seldom get there,
/// because two leaders must be cut off within one round trip each.
/// 1. The leader is cut off, and appends entries that no other node gets.
/// 2. Its successor is cut off as soon as it is elected, with only its own first entry.
/// 3. The first leader returns, and is cut off as soon as a majority has one of its old entries.
///    That entry must not count as committed, because the second leader may still replace it.
///
/// Step 3 needs messages so short that an old entry travels without the leader's new one.
final class FigureEightSchedule {
  private static final long MESSAGE_BYTES_MAX = 60;

  private final ScriptedWorld world;
  private final RandomGenerator random;
  private Step step = new Step.Idle();

  /// What the schedule waits for.
  private sealed interface Step {
    record Idle() implements Step {}

    record AnyLeader() implements Step {}

    /// @param held the last entry that the first leader knows a majority to have
    record Successor(NodeId first, long term, long held) implements Step {}

    record OldEntryHeld(long term, long held) implements Step {}
  }

  FigureEightSchedule(ScriptedWorld world, RandomGenerator random) {
    this.world = world;
    this.random = random;
  }

  static boolean fits(WorldConfig config) {
    return config.has(FaultConfig.FLAPS)
        && config.core().limits().messageBytesMax() <= MESSAGE_BYTES_MAX;
  }

  void start() {
    world.cluster().afterEachTurn(this::turned);
    beginAgain();
  }

  private void beginAgain() {
    step = new Step.Idle();
    long timeout = world.cluster().config().core().electionMicros();
    world.cluster().fromOutside(3 * timeout + random.nextLong(3 * timeout), this::heal);
  }

  private void heal() {
    world.perform(new Action.Heal());
    long timeout = world.cluster().config().core().electionMicros();
    world.cluster().fromOutside(random.nextLong(2 * timeout), () -> step = new Step.AnyLeader());
  }

  private void turned(Raft raft) {
    if (!raft.leads()) {
      return;
    }
    switch (step) {
      case Step.AnyLeader() when raft.last().index() == raft.commitIndex() -> {
        step = new Step.Successor(raft.id(), raft.term(), raft.commitIndex());
        cutOff(List.of(raft.id()));
      }
      case Step.Successor(NodeId first, long term, long held) when raft.term() > term -> {
        step = new Step.OldEntryHeld(raft.term(), held);
        cutOff(minority(raft.id(), first));
      }
      case Step.OldEntryHeld(long term, long held)
          when raft.term() > term && isHeldByMajority(held + 1, raft) -> {
        world.cluster().coverage().reach(Mark.FIGURE_8, raft.commitIndex() <= held ? 1 : 0);
        cutOff(List.of(raft.id()));
        beginAgain();
      }
      default -> {}
    }
  }

  private static boolean isHeldByMajority(long index, Raft leader) {
    Map<NodeId, Long> matches = leader.matchIndexes();
    return leader
        .members()
        .hasQuorum(node -> node.equals(leader.id()) || matches.getOrDefault(node, 0L) >= index);
  }

  /// As many voters as a majority can do without, so that the others need the first leader's vote.
  private List<NodeId> minority(NodeId successor, NodeId first) {
    List<NodeId> voters = world.cluster().voters();
    Stream<NodeId> others =
        voters.stream().filter(it -> !it.equals(first) && !it.equals(successor));
    return Stream.concat(Stream.of(successor), others.limit(Math.max(0, (voters.size() - 3) / 2)))
        .toList();
  }

  private void cutOff(List<NodeId> some) {
    List<NodeId> others = world.nodes().stream().filter(it -> !some.contains(it)).toList();
    world
        .cluster()
        .fromOutside(
            0,
            () -> {
              world.perform(new Action.Heal());
              if (!others.isEmpty()) {
                world.perform(new Action.Cut(new LinkCut(some, others, true)));
              }
            });
  }
}
