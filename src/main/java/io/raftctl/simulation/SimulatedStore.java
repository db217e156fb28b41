package io.raftctl.simulation;

import io.raftctl.node.Answer;
import io.raftctl.node.NodeStatus;
import io.raftctl.service.Background;
import io.raftctl.service.store.ChangeNotifier;
import io.raftctl.service.store.LeaseExpiry;
import io.raftctl.service.store.LeaseRenewal;
import io.raftctl.service.store.LeaseTimes;
import io.raftctl.service.store.NodeStore;
import io.raftctl.simulation.config.NodeConfig;
import io.raftctl.statemachine.Reply;
import io.raftctl.statemachine.session.SessionCommand;
import io.raftctl.store.keyspace.KeySpace;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The store of a node as a server offers it to clients, with watches and leases, from a start of
/// the node to its next crash.
final class SimulatedStore implements NodeStore, Background {
  /// The time until a task on another thread begins.
  private static final long THREAD_MICROS = 50;

  private static final Answer WITHOUT_REVISIONS =
      new Answer.Unavailable("the cluster has no revisions yet");

  private final SimulatedNode node;
  private final NodeRun run;
  private final ObservedMachine machine;
  private final ChangeNotifier notifier;
  private final LeaseTimes times = new LeaseTimes();
  private final LeaseRenewal renewal;

  SimulatedStore(SimulatedNode node, NodeRun run, ObservedMachine machine) {
    this.node = node;
    this.run = run;
    this.machine = machine;
    this.notifier = new ChangeNotifier(this, this, (task, _) -> repeated(task));
    this.renewal = new LeaseRenewal(this, times, this);
  }

  /// Starts the task that ends expired leases while this node is the leader.
  @SuppressWarnings("resource") // It ends with the node.
  void begin() {
    new LeaseExpiry(this, times, this).start();
  }

  /// Reports changes to watches.
  ChangeNotifier notifier() {
    return notifier;
  }

  LeaseRenewal renewal() {
    return renewal;
  }

  /// Whether the node still runs.
  boolean isOpen() {
    return node.isCurrent(run);
  }

  private Runnable repeated(Runnable task) {
    boolean[] requested = new boolean[1];
    return () -> {
      if (!requested[0]) {
        requested[0] = true;
        after(
            Duration.ZERO,
            () -> {
              requested[0] = false;
              task.run();
            });
      }
    };
  }

  @Override
  public @Nullable KeySpace keySpace() {
    return machine.keySpace();
  }

  @Override
  public void onChange(Runnable listener) {
    machine.onChange(listener);
  }

  @Override
  public NodeStatus status() {
    return NodeStatus.of(run.loop, null);
  }

  @Override
  public void submit(
      byte[] command,
      Duration timeout,
      Consumer<? super Reply> done,
      Consumer<? super Answer> failed) {
    if (keySpace() == null) {
      failed.accept(WITHOUT_REVISIONS);
      return;
    }
    SessionCommand proposed = new SessionCommand.Plain(node.world().nextServerRequest(), command);
    run.arrive(
        run.pending.propose(
            proposed,
            ticks(timeout),
            run.watched(
                outcome -> {
                  if (outcome instanceof Answer.Done(_, Reply reply)) {
                    done.accept(reply);
                  } else {
                    failed.accept(outcome);
                  }
                })));
  }

  @Override
  public void read(
      Duration timeout, Consumer<? super KeySpace> done, Consumer<? super Answer> failed) {
    run.arrive(
        run.pending.confirm(
            ticks(timeout),
            run.watched(
                outcome -> {
                  KeySpace keys = keySpace();
                  if (!(outcome instanceof Answer.Done)) {
                    failed.accept(outcome);
                  } else if (keys == null) {
                    failed.accept(WITHOUT_REVISIONS);
                  } else {
                    done.accept(keys);
                  }
                })));
  }

  private static long ticks(Duration timeout) {
    return timeout.toMillis() * 1_000 / NodeConfig.TICK_MICROS;
  }

  /// The clock of the machine, with the drift that the node's ticks have too.
  @Override
  public long nanos() {
    return node.clock().nanos() / node.tickMicros() * NodeConfig.TICK_MICROS;
  }

  @Override
  public void after(Duration delay, Runnable action) {
    long micros = delay.toNanos() / 1_000 * node.tickMicros() / NodeConfig.TICK_MICROS;
    run.plan(THREAD_MICROS + micros, action);
  }
}
