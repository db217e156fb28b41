package io.raftctl.node;

import io.raftctl.api.RequestId;
import io.raftctl.node.reply.ReplyMark;
import io.raftctl.node.reply.ReplyWatch;
import io.raftctl.node.snapshot.AppliedState;
import io.raftctl.node.snapshot.NodeStorage;
import io.raftctl.node.snapshot.Snapshots;
import io.raftctl.node.space.HeapMemory;
import io.raftctl.node.space.MemoryGuard;
import io.raftctl.node.time.LeaseClock;
import io.raftctl.node.time.NodeClock;
import io.raftctl.node.time.PeerDistances;
import io.raftctl.node.time.Ticks;
import io.raftctl.raft.Entry;
import io.raftctl.raft.Input;
import io.raftctl.raft.Input.Consistency;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.Raft;
import io.raftctl.raft.RaftConfig;
import io.raftctl.raft.log.DamagedEntryException;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.MembershipChange;
import io.raftctl.raft.repair.Damage;
import io.raftctl.statemachine.ExternalMachine;
import io.raftctl.statemachine.StateMachine;
import io.raftctl.statemachine.StoreMachine;
import io.raftctl.statemachine.access.AccessTable;
import io.raftctl.statemachine.session.SessionCommand;
import io.raftctl.statemachine.session.SessionLimits;
import io.raftctl.statemachine.session.SessionMachine;
import io.raftctl.statemachine.session.SessionTable;
import io.raftctl.storage.LogStore;
import io.raftctl.storage.StorageException;
import io.raftctl.transport.Transport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A node on real threads: [TurnThreads] repeat the turns of a [NodeLoop], and another thread syncs
/// the log.
public final class RunningNode implements Node {
  /// The most inputs in one turn. More wait for the next one, so that a flood does not delay a
  /// heartbeat.
  private static final int TURN_LIMIT = 4096;

  /// The size of the inbox: small if the heap is small.
  private static final long INBOX_BYTES_MAX =
      Math.min(32 << 20, Runtime.getRuntime().maxMemory() / 16);

  /// A turn with more bytes of inputs is worth a switch to another thread.
  private static final long SHORT_TURN_BYTES_MAX = 64 << 10;

  /// New commands are refused while more entries than this are committed and not applied.
  private static final long UNAPPLIED_MAX = 100_000;

  private static final long COMMITTED_BYTES_MAX = 1 << 20;

  private static final long LAG_INTERVAL_NANOS = 200_000_000;

  private final Inbox inbox;
  private final PendingRequests pending = new PendingRequests();
  private final CatchUp catchUp;
  private final NodeCounters counters = new NodeCounters();
  private final AtomicReference<@Nullable String> halted = new AtomicReference<>();
  private final NodeStorage storage;
  private final NodeListener listener;
  private final StatusNotices notices;
  private final NodeClock clock;
  private final LeaseClock leaseClock;
  private final PeerDistances distances;
  private final Transport transport;
  private final long tickNanos;
  private final boolean hasLeases;
  private final NodeLoop loop;
  private final SyncThread syncThread;
  private final ExecutorService saving;
  private final ExecutorService moving;
  private final Snapshots snapshots;
  private final StateMachine machine;
  private final SessionMachine sessions;
  private final AsyncApplierThread applying;

  /// Null if the loop's thread applies entries itself.
  private final @Nullable AsyncApplier asyncApplier;

  private final TurnThreads threads;
  private volatile NodeStatus status;

  private RunningNode(
      RaftConfig config,
      NodeStorage storage,
      Transport transport,
      StateMachine machine,
      Duration tick,
      NodeClock clock,
      RandomGenerator random,
      NodeListener listener) {
    this.tickNanos = tick.toNanos();
    this.threads = new TurnThreads("raft-" + config.id(), new Turns(), transport.socketThread());
    this.inbox = new Inbox(INBOX_BYTES_MAX, threads::arrived);
    this.catchUp = new CatchUp(pending, inbox::put);
    this.storage = storage;
    this.listener = listener;
    this.clock = clock;
    this.hasLeases = config.features().checkQuorum();
    this.leaseClock = new LeaseClock(clock, tickNanos);
    this.distances = new PeerDistances(config, tick, listener.log());
    this.transport = transport;
    this.sessions = new SessionMachine(machine, new SessionTable(SessionLimits.DEFAULT));
    RaftConfig.Restored restored = config.restored();
    if (restored != null && restored.entry().dropsTokens()) {
      sessions.hideTokensUpTo(restored.lastIndex());
    }
    NodeStorage.Recovered applied = storage.recover(sessions);
    LogStore store = storage.log();
    Raft raft =
        new Raft(config, store.hardState(), store, storage.held(), applied.members(), random);
    this.syncThread =
        new SyncThread(
            "sync-" + config.id(),
            store,
            turn -> inbox.put(new Input.Synced(turn)),
            this::halt,
            counters);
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
                new ReplyWatch(external.replyTimeout().dividedBy(tick), external::discardState))
            : null;
    this.asyncApplier = asyncApplier;
    Applier applier =
        asyncApplier == null ? new InlineApplier(sessions, pending, applied) : asyncApplier;
    this.saving = background("save-" + config.id());
    this.moving = background("snapshots-" + config.id());
    this.snapshots =
        new Snapshots(
            config.id(),
            storage,
            sessions,
            new Snapshots.Environment(
                guarded(saving), guarded(moving), transport, inbox::put, listener.log()));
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
                ? new MemoryGuard(new HeapMemory(), keys::quotaPermille, keys::frees)
                : new MemoryGuard(new HeapMemory(), () -> 0, _ -> false));
    this.status = takeStatus();
    this.notices = new StatusNotices(listener, counters);
    notices.noticeDamage(config.id(), Damage.NONE, status.damage());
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

  /// Starts a node with the state that `storage` recovered.
  ///
  /// @param storage closed with the node
  /// @param machine closed with the node
  /// @param tick the unit of the times in `config`, by `clock`
  public static RunningNode start(
      RaftConfig config,
      NodeStorage storage,
      Transport transport,
      StateMachine machine,
      Duration tick,
      NodeClock clock,
      RandomGenerator random,
      NodeListener listener) {
    RunningNode node =
        new RunningNode(config, storage, transport, machine, tick, clock, random, listener);
    if (node.status.awaitedTerms() != null) {
      node.notices.noticeAwaitedTerms(node.status.awaitedTerms());
    }
    for (String file : storage.skippedDamaged()) {
      listener.log().warn(file + " is damaged and was renamed");
    }
    listener.membersChanged(node.status.members());
    listener.begins(config.incarnation());
    listener.starts(node.loop, tick, node.threads::wake);
    node.syncThread.start();
    node.threads.start();
    if (node.asyncApplier != null) {
      node.applying.start(node.asyncApplier::step);
    }
    return node;
  }

  @Override
  public void submit(SessionCommand command, Duration timeout, Consumer<? super Answer> done) {
    counters.proposals.increment();
    NodeStatus now = status;
    if (now.commitIndex() - now.appliedIndex() > UNAPPLIED_MAX) {
      done.accept(
          new Answer.Unavailable(
              "the state machine is %d entries behind the log"
                  .formatted(now.commitIndex() - now.appliedIndex())));
      return;
    }
    if (command.id().session() == ReplyMark.SESSION) {
      done.accept(
          new Answer.Denied("this session is reserved for nodes", "draw another one at random"));
      return;
    }
    String reason = reasonToRefuse(command);
    if (reason != null) {
      done.accept(new Answer.Denied(reason, "send it as a read, which needs no entry in the log"));
      return;
    }
    Input.Propose proposal =
        pending.propose(
            command, ticks(timeout), answer -> done.accept(counters.proposalEnded(answer)));
    enter(proposal.ticket(), proposal);
  }

  private @Nullable String reasonToRefuse(SessionCommand command) {
    byte[] bytes = command.machineCommand();
    return bytes != null && machine instanceof StoreMachine keys
        ? keys.reasonToRefuse(bytes)
        : null;
  }

  @Override
  public void read(
      byte[] command,
      Consistency consistency,
      Duration timeout,
      Runnable delayed,
      Consumer<? super Answer> done) {
    if (consistency == Consistency.LEASE && !hasLeases) {
      done.accept(
          new Answer.Denied(
              "this cluster runs with --paper, so it has no lease reads: its nodes vote at any"
                  + " time, and a new leader could be elected during a lease",
              "use a linearizable read"));
      return;
    }
    counters.reads.increment();
    Input.Read read = pending.read(command, consistency, ticks(timeout), delayed, done);
    enter(read.ticket(), read);
  }

  @Override
  public void state(
      Duration timeout, Consumer<? super AppliedState> done, Consumer<? super Answer> failed) {
    Input.Read read =
        pending.confirm(
            ticks(timeout),
            outcome -> {
              // Reads are answered on the loop's thread, which may request the state.
              if (outcome instanceof Answer.Done) {
                loop.applier().state(now -> give(now, done, failed));
              } else {
                failed.accept(outcome);
              }
            });
    enter(read.ticket(), read);
  }

  private static void give(
      @Nullable AppliedState now,
      Consumer<? super AppliedState> done,
      Consumer<? super Answer> failed) {
    if (now == null) {
      failed.accept(new Answer.Unavailable("the state machine cannot write a snapshot now"));
    } else {
      done.accept(now);
    }
  }

  @Override
  public void ask(RequestId id, long since, Duration timeout, Consumer<? super Answer> done) {
    counters.reads.increment();
    Input.Read read = pending.ask(id, since, ticks(timeout), done);
    enter(read.ticket(), read);
  }

  @Override
  public void transfer(@Nullable NodeId target, Duration timeout, Consumer<? super Answer> done) {
    Input.Transfer request = pending.transfer(target, ticks(timeout), done);
    enter(request.ticket(), request);
  }

  @Override
  public void change(
      Configuration before,
      MembershipChange change,
      Duration timeout,
      Consumer<? super Answer> done) {
    Input.ChangeMembers request = pending.change(before, change, ticks(timeout), done);
    enter(request.ticket(), request);
  }

  private void enter(long ticket, Input input) {
    if (halted.get() != null) {
      pending.settle(ticket, new Answer.Unavailable("the node has stopped"));
    } else if (!inbox.offer(input)) {
      counters.inboxFull.increment();
      pending.settle(ticket, new Answer.Unavailable("the node has too many unfinished requests"));
    }
  }

  @Override
  public void receive(Input.Received message) {
    if (!inbox.offer(message)) {
      counters.inboxFull.increment();
    }
  }

  @Override
  public NodeStatus status() {
    return status;
  }

  @Override
  public NodeClock clock() {
    return clock;
  }

  @Override
  public @Nullable String halted() {
    return halted.get();
  }

  @Override
  public NodeCounters counters() {
    return counters;
  }

  @Override
  public List<Entry> committed(long from) {
    NodeStatus now = status;
    if (from > now.commitIndex() || from < now.firstIndex()) {
      return List.of();
    }
    try {
      return storage.log().read(from, now.commitIndex(), COMMITTED_BYTES_MAX);
    } catch (IndexOutOfBoundsException e) {
      return List.of(); // A snapshot has just replaced them.
    } catch (DamagedEntryException e) {
      inbox.put(new Input.Unreadable(e.entry(), false)); // The core gets it back from a peer.
      throw e;
    } catch (StorageException e) {
      if (halted.get() == null) {
        throw e;
      }
      return List.of(); // The node has stopped, and has closed its log.
    }
  }

  @Override
  public @Nullable Boolean applied(long index) {
    return index <= status.appliedIndex() ? loop.applier().commands().applied(index) : null;
  }

  @Override
  public AccessTable access() {
    return sessions.access();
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
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    pending.close();
    storage.close();
  }

  private final class Turns implements TurnThreads.Turns {
    private final List<Input> arrived = new ArrayList<>();
    private final List<Input> inputs = new ArrayList<>();

    /// Null before the first turn: the time that the start takes does not count.
    private @Nullable Ticks ticks;

    private boolean hasMore;
    private long sampledNanos = System.nanoTime();

    /// A turn may have to wait for a slow disk, and the node must answer clients meanwhile.
    @Override
    public boolean isNextShort() {
      return inbox.bytes() <= SHORT_TURN_BYTES_MAX && !syncThread.isSlow();
    }

    @Override
    public long take(boolean isForced) {
      try {
        ticks = ticks == null ? new Ticks(tickNanos, clock.nanos()) : ticks;
        boolean hasInputLeft = inbox.drainTo(arrived, TURN_LIMIT);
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
      hasMore = loop.turn(inputs);
      counters.turns.add(System.nanoTime() - begunNanos);
      if (begunNanos - sampledNanos > LAG_INTERVAL_NANOS) {
        sampledNanos = begunNanos;
        counters.sampleLags(loop.raft());
      }
      listener.turned();
      inputs.clear();
      arrived.clear();
      NodeStatus before = status;
      NodeStatus after = takeStatus();
      catchUp.turned(after.term(), after.leader());
      status = after;
      notices.notice(before, after);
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
    boolean first = halted.compareAndSet(null, reason);
    threads.stop();
    return first;
  }

  private NodeStatus takeStatus() {
    return NodeStatus.of(loop, leaderContactNanos(loop.raft()));
  }

  private @Nullable Long leaderContactNanos(Raft raft) {
    Long contact = raft.leaderContactClock();
    return contact == null || raft.leads() ? null : leaseClock.systemNanos(contact);
  }

  private long ticks(Duration timeout) {
    return Math.max(1, timeout.toNanos() / tickNanos);
  }
}
