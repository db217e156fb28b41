package io.raftctl.lab.simulation.world;

import io.raftctl.lab.simulation.coverage.Mark;
import io.raftctl.lab.simulation.disk.SimulatedDisk;
import io.raftctl.node.NodeExecutors;
import io.raftctl.storage.StorageException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.random.RandomGenerator;

/// The substitutes for the threads of a [NodeRun]. Their tasks are events of the [World], which
/// wait while the node is paused, and are dropped when it crashes.
final class SimulatedThreads {
  private static final int SLOW_VALUES_ONE_IN = 50;
  private static final long SOON_MICROS = 5_000;

  private final SimulatedNode node;
  private final NodeRun run;
  private final World world;

  /// Draws durations.
  private final RandomGenerator random;

  /// The number of times that a pause has delayed an action.
  private long delays;

  /// The time that the current sync of the log takes after its write.
  private long syncMicros;

  /// The node's background tasks, in two queues. Those of a queue run one after another.
  private final Deque<Runnable> saving = new ArrayDeque<>();

  private final Deque<Runnable> moving = new ArrayDeque<>();

  /// The actions that wait for the end of a pause, in their order.
  private final Deque<Runnable> delayed = new ArrayDeque<>();

  SimulatedThreads(SimulatedNode node, NodeRun run) {
    this.node = node;
    this.run = run;
    this.world = node.world();
    this.random = node.random();
  }

  NodeExecutors executors(Runnable inputArrived, Runnable wakeLoop, Runnable wakeApplier) {
    return new NodeExecutors(
        new NodeExecutors.Wakeups(
            inputArrived, wakeLoop, wakeApplier, action -> plan(SOON_MICROS, action)),
        new NodeExecutors.ForLog(this::writeLog, action -> planOnDisk(syncMicros, action)),
        new NodeExecutors.ForValues(this::onPageCache, this::onPageCache),
        new NodeExecutors.ForSnapshots(
            action -> inBackground(saving, action),
            action -> inBackground(moving, action),
            _ -> {})); // A load would block, so `moving` runs it after the last part.
  }

  long delays() {
    return delays;
  }

  /// Runs an action like a separate thread: in order, and slower than the loop.
  private void inBackground(Deque<Runnable> queue, Runnable action) {
    queue.add(action);
    if (queue.size() == 1) {
      planNext(queue);
    }
  }

  /// Runs a read or a write of values like another thread. Most of them wait for no sync.
  private void onPageCache(Runnable action) {
    boolean isSlow = random.nextInt(SLOW_VALUES_ONE_IN) == 0;
    planOnDisk(20 + random.nextLong(isSlow ? world.syncMicrosMax() : 200), action);
  }

  private void planNext(Deque<Runnable> queue) {
    planOnDisk(
        50 + random.nextLong(world.syncMicrosMax()),
        () -> {
          queue.getFirst().run();
          queue.removeFirst();
          if (!queue.isEmpty()) {
            planNext(queue);
          }
        });
  }

  /// A write of the log is much quicker than its sync. Turns and crashes may precede both.
  private void writeLog(Runnable action) {
    long micros = 50 + random.nextLong(world.syncMicrosMax());
    long writeMicros = micros / 16;
    syncMicros = micros - writeMicros;
    planOnDisk(writeMicros, action);
  }

  /// Plans an action of this node. It is delayed while the node is paused, and dropped if the node
  /// has crashed.
  void plan(long delayMicros, Runnable action) {
    world.after(delayMicros, () -> runUnlessPaused(action));
  }

  /// The same for an action that also waits for a hanging disk.
  private void planOnDisk(long delayMicros, Runnable action) {
    plan(
        delayMicros,
        () -> {
          long hanging = node.disk().hangsForMicros();
          if (hanging > 0) {
            planOnDisk(hanging, action);
          } else {
            action.run();
          }
        });
  }

  private void runUnlessPaused(Runnable action) {
    if (!node.isCurrent(run)) {
      return;
    }
    long paused = node.pausedUntilMicros() - world.nowMicros();
    if (paused > 0) {
      delays++;
      delay(paused, action);
      return;
    }
    try {
      action.run();
    } catch (SimulatedDisk.SimulatedCrash e) {
      world.coverage().reach(Mark.CRASHED_IN_OPERATION);
      node.crash();
    } catch (StorageException e) {
      node.failed(e);
    }
  }

  private void delay(long micros, Runnable action) {
    delayed.add(action);
    world.after(
        micros,
        () -> {
          if (delayed.remove(action)) {
            runUnlessPaused(action);
          }
        });
  }

  /// Plans the delayed actions again, because the pause now ends at another time.
  void pauseChanged() {
    List<Runnable> waiting = List.copyOf(delayed);
    delayed.clear();
    waiting.forEach(action -> plan(0, action));
  }
}
