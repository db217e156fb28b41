package io.raftctl.node;

import io.raftctl.node.snapshot.NodeStorage;
import io.raftctl.node.snapshot.Snapshots;
import io.raftctl.node.time.NodeClock;
import io.raftctl.raft.Raft;
import io.raftctl.raft.RaftConfig;
import io.raftctl.statemachine.ExternalMachine;
import io.raftctl.statemachine.StateMachine;
import io.raftctl.transport.Transport;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;

/// Runs a node's [NodeParts] on real threads. It makes no decisions, because the simulator does not
/// run it.
public final class NodeThreads implements AutoCloseable {
  private static final Executor SOON =
      CompletableFuture.delayedExecutor(5, TimeUnit.MILLISECONDS, Runnable::run);

  private final Node node;
  private final NodeListener listener;
  private final StateMachine machine;
  private final Duration tick;
  private final TurnThreads threads;
  private final AsyncApplierThread applying;
  private final ExecutorService syncing;
  private final ExecutorService saving;
  private final ExecutorService moving;
  private final ExecutorService loading;
  private final ExecutorService writing;
  private final ExecutorService reading =
      Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("read-values").factory());
  private final Thread pauses =
      Thread.ofPlatform().name("pauses").daemon().unstarted(this::measurePauses);
  private final NodeParts assembled;

  /// Prepares a node with the state that `stored` recovers.
  ///
  /// @param stored closed with the node
  /// @param machine closed with the node
  /// @param tick the unit of the times in `config`, by the node's clock
  public NodeThreads(
      Node node,
      RaftConfig config,
      NodeStorage stored,
      Transport transport,
      StateMachine machine,
      Duration tick,
      RandomGenerator random,
      NodeListener listener) {
    this.node = node;
    this.listener = listener;
    this.machine = machine;
    this.tick = tick;
    this.threads = new TurnThreads("raft-" + config.id(), new Turns(), transport.socketThread());
    this.applying = new AsyncApplierThread("apply-" + config.id(), this::halt);
    this.syncing = background("sync-" + config.id());
    this.writing = background("values-" + config.id());
    this.saving = background("save-" + config.id());
    this.moving = background("snapshots-" + config.id());
    this.loading = background("load-" + config.id());
    NodeExecutors executors =
        new NodeExecutors(
            new NodeExecutors.Wakeups(threads::arrived, threads::wake, applying::wake, SOON),
            new NodeExecutors.ForLog(guarded(syncing), Runnable::run),
            new NodeExecutors.ForValues(guarded(writing), guarded(this::read)),
            new NodeExecutors.ForSnapshots(guarded(saving), guarded(moving), loading));
    NodeSetup setup = NodeSetup.of(config, tick, machine, Runtime.getRuntime().maxMemory());
    this.assembled =
        new NodeParts(node, setup, stored, transport, machine, executors, random, listener);
  }

  /// Once the node is closing, the further steps of a job are dropped.
  private static ExecutorService background(String name) {
    return new ThreadPoolExecutor(
        1,
        1,
        0,
        TimeUnit.SECONDS,
        new LinkedBlockingQueue<>(),
        Thread.ofPlatform().name(name).daemon().factory(),
        new ThreadPoolExecutor.DiscardPolicy());
  }

  private void read(Runnable action) {
    try {
      reading.execute(action);
    } catch (RejectedExecutionException closing) {
      // As in background().
    }
  }

  /// Runs actions on `executor`. An exception there stops the node.
  private Executor guarded(Executor executor) {
    return action ->
        executor.execute(() -> {
          try {
            action.run();
          } catch (RuntimeException | Error e) {
            halt(e);
          }
        });
  }

  /// The core with the recovered log. Other threads own it after the start.
  public Raft raft() {
    return assembled.loop().raft();
  }

  /// Starts the threads.
  public void start() {
    listener.starts(assembled.loop(), tick, threads::wake);
    assembled.begin();
    assembled.startTicksAt(node.clock().nanos());
    threads.start();
    pauses.start();
    if (machine instanceof ExternalMachine) {
      applying.start(assembled::stepApplier);
    }
  }

  private void measurePauses() {
    while (node.halted() == null) {
      LockSupport.parkNanos(node.counters().pauses().woke());
    }
  }

  /// Stops the node and closes the log. Commands in progress end as indeterminate.
  @Override
  public void close() {
    stop("stopped");
    Snapshots snapshots = assembled.loop().snapshots();
    snapshots.close();
    try {
      threads.join();
      applying.stop();
      if (machine instanceof ExternalMachine external) {
        external.close();
      }
      applying.join();
      syncing.close();
      saving.close();
      moving.close();
      snapshots.loader().cancel();
      loading.close();
      reading.close();
      writing.close();
      LockSupport.unpark(pauses);
      pauses.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    assembled.close();
  }

  private final class Turns implements TurnThreads.Turns {

    /// A turn that uses the disk may block, and the node must answer clients meanwhile.
    @Override
    public boolean isNextShort() {
      return assembled.isNextTurnShort();
    }

    @Override
    public long take(boolean isForced, boolean isShort) {
      try {
        boolean hasMore = assembled.turn(isForced, isShort);
        NodeClock clock = node.clock();
        long now = clock.nanos();
        long wait = hasMore ? 0 : assembled.nanosToNextTurn(now);
        // The clock of the node may differ from that of the system.
        return System.nanoTime() + clock.systemNanos(now + wait) - clock.systemNanos(now);
      } catch (RuntimeException | Error e) {
        halt(e);
        return System.nanoTime();
      }
    }
  }

  private void halt(Throwable cause) {
    String reason = Objects.requireNonNullElse(cause.getMessage(), cause.toString());
    if (stop(reason)) {
      listener.halted(reason, cause);
    }
  }

  /// Stops the turns.
  ///
  /// @return whether this was the first reason to stop
  private boolean stop(String reason) {
    boolean first = node.halt(reason);
    threads.stop();
    return first;
  }
}
