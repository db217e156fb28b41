package io.raftctl.lab.simulation;

import io.raftctl.lab.simulation.fault.RunOptions;
import io.raftctl.lab.simulation.observers.RunEvents;
import io.raftctl.lab.simulation.observers.RunObservers;
import io.raftctl.lab.simulation.world.InjectedBug;
import io.raftctl.lab.simulation.world.SimulatedNode;
import io.raftctl.lab.simulation.world.World;
import io.raftctl.node.NodeLoop;
import io.raftctl.node.events.Event;
import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.Raft;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// The states that the nodes of a seed have reported, and the truth after each change.
final class TrueRun extends RunEvents implements InjectedBug {
  final List<Event> events;
  final List<TrueMoment> moments = new ArrayList<>();

  private final Map<NodeId, NodeLoop> loops = new HashMap<>();
  private final Map<NodeId, TrueMoment.Core> cores = new HashMap<>();
  private final Map<NodeId, Long> pausedUntil = new HashMap<>();
  private List<EntryId> committed = List.of();
  private World world;

  private TrueRun(List<Event> events) {
    super(event -> {
      if (event.now() != null) {
        events.add(event);
      }
    });
    this.events = events;
  }

  static TrueRun of(long seed, RunOptions options) {
    TrueRun run = new TrueRun(new ArrayList<>());
    var _ = Simulation.run(seed, options, RunObservers.of(null, run), run);
    return run;
  }

  /// The first world is that of the cluster. A later one is that of a neighbour.
  @Override
  public InjectedBug in(World created) {
    world = world == null ? created : world;
    return NONE;
  }

  @Override
  public void starts(long nowMicros, NodeId node, NodeLoop loop, long tickMicros) {
    super.starts(nowMicros, node, loop, tickMicros);
    loops.put(node, loop);
    cores.put(node, core(loop));
    pausedUntil.put(node, 0L);
  }

  /// A machine also stands while a write to its disk blocks, but that is no pause.
  @Override
  public void pauses(long nowMicros, NodeId node, long untilMicros) {
    super.pauses(nowMicros, node, untilMicros);
    pausedUntil.put(node, untilMicros);
  }

  @Override
  public void turned(long nowMicros, NodeId node) {
    super.turned(nowMicros, node);
    TrueMoment.Core core = core(loops.get(node));
    boolean hasChanged = !core.equals(cores.put(node, core));
    Set<NodeId> running = machines(SimulatedNode::running);
    Set<NodeId> paused = machines(it -> it.running() && pausedUntil.get(it.id()) > nowMicros);
    Set<String> cut = world.network().cutLinks();
    TrueMoment last = moments.isEmpty() ? null : moments.getLast();
    if (hasChanged
        || last == null
        || !List.of(running, paused, cut)
            .equals(List.of(last.running(), last.paused(), last.cutLinks()))) {
      moments.add(
          new TrueMoment(
              nowMicros, events.size(), Map.copyOf(cores), running, paused, cut, committed()));
    }
  }

  private Set<NodeId> machines(Predicate<SimulatedNode> condition) {
    return world.machines().stream()
        .filter(condition)
        .map(SimulatedNode::id)
        .collect(Collectors.toSet());
  }

  private List<EntryId> committed() {
    Entry next;
    while ((next = world.safety().committed(committed.size() + 1)) != null) {
      committed = new ArrayList<>(committed); // Earlier moments keep their list.
      committed.add(next.id());
    }
    return committed;
  }

  private static TrueMoment.Core core(NodeLoop loop) {
    Raft raft = loop.raft();
    return new TrueMoment.Core(
        raft.role(),
        raft.term(),
        raft.leader(),
        raft.vote(),
        raft.members(),
        raft.termStarts(Integer.MAX_VALUE),
        raft.last(),
        raft.commitIndex(),
        !loop.isDiskFull() && raft.awaitedTerms() == null,
        !loop.isMemoryFull() && !loop.isDiskFull() && !raft.isDamaged());
  }
}
