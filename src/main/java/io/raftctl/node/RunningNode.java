package io.raftctl.node;

import io.raftctl.node.reply.ReplyGate;
import io.raftctl.node.snapshot.NodeStorage;
import io.raftctl.node.snapshot.Snapshots;
import io.raftctl.node.space.Memory;
import io.raftctl.node.space.MemoryGuard;
import io.raftctl.node.time.LeaseClock;
import io.raftctl.node.time.NodeClock;
import io.raftctl.node.time.PeerDistances;
import io.raftctl.node.time.Ticks;
import io.raftctl.node.values.ValueOptions;
import io.raftctl.node.values.ValueStore;
import io.raftctl.raft.Input;
import io.raftctl.raft.Raft;
import io.raftctl.raft.RaftConfig;
import io.raftctl.statemachine.ExternalMachine;
import io.raftctl.statemachine.StateMachine;
import io.raftctl.statemachine.StoreMachine;
import io.raftctl.statemachine.session.SessionLimits;
import io.raftctl.statemachine.session.SessionMachine;
import io.raftctl.statemachine.session.SessionTable;
import io.raftctl.storage.LogStore;
import io.raftctl.transport.Transport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Runs a [Node] on real threads: [TurnThreads] repeat the turns of a [NodeLoop], and another
/// thread syncs the log.
public final class RunningNode implements AutoCloseable {
  /// The most inputs in one turn. More wait for the next one, so that a flood does not delay a
  /// heartbeat.
  private static final int TURN_LIMIT = 4096;

  /// The size of the inbox: small if the heap is small.
  private static final long INBOX_BYTES_MAX =
      Math.min(32 << 20, Runtime.getRuntime().maxMemory() / 16);

  /// More than the entries of a short turn take on the disk.
  private static final long SHORT_TURN_DISK_BYTES = 4 * Inbox.SHORT_TURN_BYTES_MAX;

  private static final long LAG_INTERVAL_NANOS = 200_000_000;

  private final Inbox inbox;
  private final Node node;
  private final DeferredLog log;
  private final NodeStorage storage;
  private final NodeListener listener;
  private final StatusNotices notices;
  private final NodeClock clock;
  private final LeaseClock leaseClock;
  private final PeerDistances distances;
  private final Transport transport;
  private final long incarnation;
  private final long tickNanos;
  private final NodeLoop loop;
  private final SyncThread syncThread;
  private final ExecutorService saving;
  private final ExecutorService moving;
  private final ExecutorService loading;
  private final ExecutorService writing;
  private final ValueStore values;
  private final Snapshots snapshots;
  private final StateMachine machine;
  private final AsyncApplierThread applying;

  /// Null if the loop's thread applies entries itself.
  private final @Nullable AsyncApplier asyncApplier;

  private final TurnThreads threads;
  private final Node.Parts parts;

  /// The start of the current turn, or 0 if there is none.
  private volatile long turnBegunNanos;

  /// Whether the core may have to read entries from the disk in the next turn.
  private volatile boolean mayReadLog = true;

  /// Prepares a node with the state that `stored` recovers.
  ///
  /// @param stored closed with the node
  /// @param machine closed with the node
  /// @param tick the unit of the times in `config`, by the node's clock
  public RunningNode(
      Node node,
      RaftConfig config,
      NodeStorage stored,
      Transport transport,
      StateMachine machine,
      Duration tick,
      RandomGenerator random,
      NodeListener listener) {
    this.incarnation = config.incarnation();
    this.tickNanos = tick.toNanos();
    this.threads = new TurnThreads("raft-" + config.id(), new Turns(), transport.socketThread());
    this.inbox = new Inbox(INBOX_BYTES_MAX, threads::arrived);
    this.node = node;
    this.log = new DeferredLog(stored.log());
    this.storage = new NodeStorage(log, stored.snapshots(), stored.snapshotBytes());
    this.listener = listener;
    this.clock = node.clock();
    PendingRequests pending = node.pending();

    this.leaseClock = new LeaseClock(clock, tickNanos);
    this.distances = new PeerDistances(config, tick, listener.log());
    this.transport = transport;
    SessionMachine sessions = new SessionMachine(machine, new SessionTable(SessionLimits.DEFAULT));
    RaftConfig.Restored restored = config.restored();
    if (restored != null && restored.entry().dropsTokens()) {
      sessions.hideTokensUpTo(restored.lastIndex());
    }
    long heapBytes = Runtime.getRuntime().maxMemory();
    this.writing = background("values-" + config.id());
    Executor reading = action -> Thread.ofVirtual().name("read-values").start(action);
    this.values =
        new ValueStore(
            storage.snapshots().values(),
            ValueOptions.forHeap(heapBytes),
            new ValueStore.Environment(
                guarded(writing),
                guarded(reading),
                threads::wake,
                node::foundCorruptValue,
                listener.log()));
    NodeStorage.Recovered applied = storage.recover(sessions, values);
    LogStore store = storage.log();
    Raft raft =
        new Raft(config, store.hardState(), store, storage.held(), applied.members(), random);
    this.syncThread =
        new SyncThread(
            "sync-" + config.id(),
            store,
            turn -> inbox.put(new Input.Synced(turn)),
            this::halt,
            node.counters());
    this.machine = machine;
    this.applying = new AsyncApplierThread("apply-" + config.id(), this::halt);
    AsyncApplier asyncApplier =
        machine instanceof ExternalMachine external
            ? new AsyncApplier(
                sessions,
                store,
                pending,
                applied,
                applying::wake,
                threads::wake,
                inbox::put,
                new ReplyGate(external.replyTimeout().dividedBy(tick), external::discardState))
            : null;
    this.asyncApplier = asyncApplier;
    Applier applier =
        asyncApplier == null ? new InlineApplier(sessions, pending, applied) : asyncApplier;
    this.saving = background("save-" + config.id());
    this.moving = background("snapshots-" + config.id());
    this.loading = background("load-" + config.id());
    this.snapshots =
        new Snapshots(
            config.id(),
            storage,
            sessions,
            values,
            new Snapshots.Environment(
                guarded(saving), guarded(moving), loading, transport, inbox::put, listener.log()));
    Memory memory = Memory.of(sessions, heapBytes);
    this.loop =
        new NodeLoop(
            raft,
            store,
            syncThread,
            transport,
            pending,
            applier,
            snapshots,
            machine instanceof StoreMachine keys
                ? new MemoryGuard(memory, keys::quotaPermille, keys::frees)
                : new MemoryGuard(memory, () -> 0, _ -> false));
    this.notices = new StatusNotices(listener, listener.log(), node.counters());
    boolean hasLeases = config.features().checkQuorum();
    this.parts =
        new Node.Parts(
            loop,
            sessions,
            machine,
            store,
            tick,
            hasLeases,
            inbox::offer,
            inbox::put,
            this::blockedFor);
  }

  private static ExecutorService background(String name) {
    return Executors.newSingleThreadExecutor(Thread.ofPlatform().name(name).daemon().factory());
  }

  /// Runs actions on `executor`. An exception there stops the node.
  private Executor guarded(Executor executor) {
    return action ->
        executor.execute(
            () -> {
              try {
                action.run();
              } catch (RuntimeException | Error e) {
                halt(e);
              }
            });
  }

  /// The core with the recovered log. Other threads own it after the start.
  public Raft raft() {
    return loop.raft();
  }

  /// Starts the threads.
  public void start() {
    NodeStatus status = takeStatus();
    notices.noticeStart(status);
    for (String file : storage.snapshots().skippedDamaged()) {
      listener.log().warn(file + " is damaged and was renamed");
    }
    listener.membersChanged(status.members());

    listener.starts(loop, parts.tick(), threads::wake);
    node.begin(parts, status);
    listener.begins(incarnation);
    syncThread.start();
    threads.start();
    if (asyncApplier != null) {
      applying.start(asyncApplier::step);
    }
  }

  /// Stops the node and closes the log. Commands in progress end as indeterminate.
  @Override
  public void close() {
    stop("stopped");
    snapshots.close();
    try {
      threads.join();
      applying.stop();
      if (machine instanceof ExternalMachine external) {
        external.close();
      }
      applying.join();
      syncThread.close();
      saving.close();
      moving.close();
      snapshots.loader().cancel();
      loading.close();
      writing.close();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    node.pending().close();
    values.close();
    storage.close();
  }

  private final class Turns implements TurnThreads.Turns {
    private final List<Input> arrived = new ArrayList<>();
    private final List<Input> inputs = new ArrayList<>();

    /// Null before the first turn: the time that the start takes does not count.
    private @Nullable Ticks ticks;

    private boolean hasMore;
    private long sampledNanos = System.nanoTime();

    /// A turn that uses the disk may block, and the node must answer clients meanwhile.
    @Override
    public boolean isNextShort() {
      return inbox.isShort() && !mayReadLog && log.takesAtOnce(SHORT_TURN_DISK_BYTES);
    }

    @Override
    public long take(boolean isForced, boolean isShort) {
      try {
        ticks = ticks == null ? new Ticks(tickNanos, clock.nanos()) : ticks;
        boolean hasInputLeft =
            isShort ? inbox.drainShortTo(arrived) : inbox.drainTo(arrived, TURN_LIMIT);
        long now = clock.nanos();
        distances.merge(transport.roundTrips(), now, inputs);
        ticks.merge(arrived, loop.raft().ticksToSpare(), now, inputs);
        if (!inputs.isEmpty() || hasMore || isForced) {
          inputs.addFirst(leaseClock.at(now));
          turn();
        }
        long wait = hasMore || hasInputLeft ? 0 : ticks.nanosTo(loop.raft().ticksToSpare(), now);
        // The clock of the node may differ from that of the system.
        return System.nanoTime() + clock.systemNanos(now + wait) - clock.systemNanos(clock.nanos());
      } catch (RuntimeException | Error e) {
        halt(e);
        return System.nanoTime();
      }
    }

    private void turn() {
      listener.arrived(arrived);
      long begunNanos = System.nanoTime();
      turnBegunNanos = begunNanos;
      hasMore = loop.turn(inputs);
      turnBegunNanos = 0;
      mayReadLog = loop.raft().mayReadLog();
      node.counters().turns().add(System.nanoTime() - begunNanos);
      node.counters().sampleMemory(loop.memory());
      if (begunNanos - sampledNanos > LAG_INTERVAL_NANOS) {
        sampledNanos = begunNanos;
        node.counters().sampleLags(loop.raft());
      }
      listener.turned();
      inputs.clear();
      arrived.clear();
      NodeStatus before = node.status();
      node.turned(takeStatus(), true);
      notices.notice(before, node.status());
    }
  }

  private Duration blockedFor() {
    long begun = turnBegunNanos;
    return Duration.ofNanos(
        Math.max(
            begun == 0 ? 0 : System.nanoTime() - begun, node.counters().syncRunsFor().toNanos()));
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

  private NodeStatus takeStatus() {
    Long contact = loop.raft().leads() ? null : loop.raft().leaderContactClock();
    return NodeStatus.of(loop, contact == null ? null : leaseClock.systemNanos(contact));
  }
}
