package io.raftctl.lab.simulation.node;

import io.raftctl.api.RequestId;
import io.raftctl.lab.simulation.config.NodeConfig;
import io.raftctl.lab.simulation.world.HarmWatch;
import io.raftctl.node.Answer;
import io.raftctl.node.CatchUp;
import io.raftctl.node.Node;
import io.raftctl.node.NodeCounters;
import io.raftctl.node.NodeStatus;
import io.raftctl.node.snapshot.AppliedState;
import io.raftctl.node.time.NodeClock;
import io.raftctl.raft.Entry;
import io.raftctl.raft.Input;
import io.raftctl.raft.Input.Consistency;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.MembershipChange;
import io.raftctl.statemachine.access.AccessTable;
import io.raftctl.statemachine.session.SessionCommand;
import io.raftctl.statemachine.session.SessionMachine;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A run of a node as the service layer uses it. It takes the place of
/// [io.raftctl.node.RunningNode], which has threads.
final class ServedRun implements Node {
  private final SimulatedNode machine;
  private final NodeRun run;
  private final SessionMachine sessions;
  private final NodeCounters counters = new NodeCounters();
  private final CatchUp catchUp;

  /// The status after the last turn; null until a client uses the store.
  private @Nullable NodeStatus status;

  ServedRun(SimulatedNode machine, NodeRun run, SessionMachine sessions) {
    this.sessions = sessions;
    this.machine = machine;
    this.run = run;
    this.catchUp = new CatchUp(run.pending, run::arrive);
  }

  /// Called after each turn. The node finds out whether it has caught up only once a client uses
  /// the store, so that a scenario about consensus shows no reads that nobody has sent.
  void turned() {
    if (machine.world().isStoreUsed()) {
      NodeStatus now = NodeStatus.of(run.loop, null);
      catchUp.turned(now.term(), now.leader());
      status = now;
      machine.accessCopy = hasCaughtUpOnce() ? sessions.access() : machine.accessCopy;
    }
  }

  @Override
  public void submit(SessionCommand command, Duration timeout, Consumer<? super Answer> done) {
    SessionCommand proposed = machine.world().injectedBug().proposed(command, run.loop.raft());
    HarmWatch harms = machine.world().injectedBug().harms();
    Consumer<? super Answer> client = harms == null ? done : harms.ofWrite(command.id(), done);
    run.arrive(run.pending.propose(proposed, ticks(timeout), run.watched(client)));
  }

  @Override
  public void read(
      byte[] command,
      Consistency wanted,
      Duration timeout,
      Runnable delayed,
      Consumer<? super Answer> done) {
    Consistency consistency = machine.world().injectedBug().consistency(wanted);
    HarmWatch harms = machine.world().injectedBug().harms();
    Consumer<? super Answer> client =
        harms == null || wanted == Consistency.STALE
            ? done
            : harms.ofRead(machine.id(), command, done);
    run.arrive(run.pending.read(command, consistency, ticks(timeout), run.watched(client)));
  }

  @Override
  public void transfer(@Nullable NodeId target, Duration timeout, Consumer<? super Answer> done) {
    run.arrive(run.pending.transfer(target, ticks(timeout), run.watched(done)));
  }

  @Override
  public void change(
      Configuration before,
      MembershipChange change,
      Duration timeout,
      Consumer<? super Answer> done) {
    run.arrive(run.pending.change(before, change, ticks(timeout), run.watched(done)));
  }

  @Override
  public void state(
      Duration timeout, Consumer<? super AppliedState> done, Consumer<? super Answer> failed) {
    Consumer<Answer> confirmed =
        outcome -> {
          if (outcome instanceof Answer.Done) {
            run.loop.applier().state(now -> done.accept(Objects.requireNonNull(now)));
          } else {
            failed.accept(outcome);
          }
        };
    run.arrive(run.pending.confirm(ticks(timeout), run.watched(confirmed)));
  }

  @Override
  public void ask(RequestId id, long since, Duration timeout, Consumer<? super Answer> done) {
    run.arrive(run.pending.ask(id, since, ticks(timeout), run.watched(done)));
  }

  private static long ticks(Duration timeout) {
    return Math.max(1, timeout.toMillis() * 1_000 / NodeConfig.TICK_MICROS);
  }

  @Override
  public void receive(Input.Received message) {
    run.arrive(message);
  }

  @Override
  public NodeStatus status() {
    return status == null ? NodeStatus.of(run.loop, null) : status;
  }

  @Override
  public NodeClock clock() {
    return machine.clock();
  }

  @Override
  public @Nullable String halted() {
    return machine.isCurrent(run) ? null : "crashed";
  }

  @Override
  public NodeCounters counters() {
    return counters;
  }

  @Override
  public List<Entry> committed(long from) {
    throw new AssertionError("no simulated client reads the log");
  }

  @Override
  public @Nullable Boolean applied(long index) {
    throw new AssertionError("no simulated client reads the log");
  }

  @Override
  public AccessTable access() {
    return hasCaughtUpOnce() ? sessions.access() : sessions.access().orNewer(machine.accessCopy);
  }

  @Override
  public boolean hasCaughtUp() {
    return catchUp.isOver();
  }

  @Override
  public boolean hasCaughtUpOnce() {
    return catchUp.wasOver();
  }

  @Override
  public void close() {
    run.pending.close();
  }
}
