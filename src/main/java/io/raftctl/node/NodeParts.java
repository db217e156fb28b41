package io.raftctl.node;

import io.raftctl.node.program.ProgramCalls;
import io.raftctl.node.reply.ReplyGate;
import io.raftctl.node.snapshot.NodeStorage;
import io.raftctl.node.snapshot.Snapshots;
import io.raftctl.node.space.Memory;
import io.raftctl.node.space.MemoryGuard;
import io.raftctl.node.time.LeaseClock;
import io.raftctl.node.time.NodeClock;
import io.raftctl.node.time.PeerDistances;
import io.raftctl.node.time.Ticks;
import io.raftctl.node.values.ValueStore;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.Input;
import io.raftctl.raft.Raft;
import io.raftctl.raft.RaftConfig;
import io.raftctl.statemachine.StateMachine;
import io.raftctl.statemachine.StoreMachine;
import io.raftctl.statemachine.session.SessionMachine;
import io.raftctl.statemachine.session.SessionTable;
import io.raftctl.storage.CommitFile;
import io.raftctl.transport.Transport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/// The parts of a node, wired once for production and for the simulator: inbox, core, log, state
/// machine, values and snapshots.
///
/// It is given its storage, network, clock, random source and executors. Its owner calls [#turn]
/// when the executors ask for it, and when [#nanosToNextTurn] have passed. Turns must not overlap.
public final class NodeParts {
  /// The most inputs in one turn. More wait for the next one, so that a flood does not delay a
  /// heartbeat.
  private static final int TURN_LIMIT = 4096;

  /// More than the entries of a short turn take on the disk.
  private static final long SHORT_TURN_DISK_BYTES = 4 * Inbox.SHORT_TURN_BYTES_MAX;

  private final Node node;
  private final NodeClock clock;
  private final Transport transport;
  private final NodeListener listener;
  private final Inbox inbox;
  private final DeferredLog log;
  private final NodeStorage storage;
  private final StatusNotices notices;
  private final LeaseClock leaseClock;
  private final PeerDistances distances;
  private final SessionMachine sessions;
  private final CommitSaver commits;
  private final NodeLoop loop;
  private final Node.Parts parts;

  // Only the turns use these fields.
  private final List<Input> arrived = new ArrayList<>();
  private final List<Input> inputs = new ArrayList<>();
  private Ticks ticks;
  private boolean hasMore;

  /// The start of the current turn, or 0 if there is none.
  private volatile long turnBegunNanos;

  /// Whether the core may have to read entries from the disk in the next turn.
  private volatile boolean mayReadLog = true;

  /// Prepares a node with the state that `stored` recovers.
  public NodeParts(
      Node node,
      NodeSetup setup,
      NodeStorage stored,
      Transport transport,
      StateMachine machine,
      NodeExecutors executors,
      RandomGenerator random,
      NodeListener listener) {
    this.node = node;
    this.clock = node.clock();
    this.transport = transport;
    this.listener = listener;
    this.inbox = new Inbox(setup.inboxBytes(), executors.wakeups().inputArrived());
    this.log = new DeferredLog(stored.log(), setup.deferredBytes(), clock);
    this.storage = new NodeStorage(log, stored.snapshots(), stored.snapshotBytes());
    this.notices =
        new StatusNotices(listener, listener.log(), node.counters(), setup.core().incarnation());
    this.leaseClock = new LeaseClock(clock, setup.tick().toNanos());
    this.ticks = new Ticks(setup.tick().toNanos(), clock.nanos());
    node.counters().progress().begin(setup.tick(), setup.core().electionTicksMin());
    this.distances = new PeerDistances(setup.core(), setup.tick(), listener.log());
    this.sessions = new SessionMachine(machine, new SessionTable(setup.sessions()));
    CommitFile committed = new CommitFile(storage.snapshots().values().disk());
    this.commits = new CommitSaver(committed, executors.values().writes(), clock);
    this.loop = recover(setup, executors, random, committed.read());
    node.localReaders().begin(executors.wakeups().loop());
    this.parts =
        new Node.Parts(
            loop,
            sessions,
            machine,
            log,
            setup.tick(),
            setup.hasLeases(),
            inbox::offer,
            inbox::put,
            this::blockedFor);
  }

  private NodeLoop recover(
      NodeSetup setup, NodeExecutors executors, RandomGenerator random, EntryId committed) {
    RaftConfig.Restored restored = setup.core().restored();
    if (restored != null && restored.entry().dropsTokens()) {
      sessions.hideTokensUpTo(restored.lastIndex());
    }
    var ofValues =
        new ValueStore.Environment(
            executors.values().writes(),
            executors.values().reads(),
            executors.wakeups().loop(),
            node::foundCorruptValue,
            listener.log());
    var ofSnapshots =
        new Snapshots.Environment(
            executors.snapshots().saving(),
            executors.snapshots().moving(),
            executors.snapshots().loading(),
            transport,
            inbox::put,
            listener.log(),
            node.duties());
    ValueStore values = new ValueStore(storage.snapshots().values(), setup.values(), ofValues);
    NodeStorage.Recovered applied = storage.recover(sessions, values);
    return new NodeLoop(
        new Raft(
            setup.core(),
            log.hardState(),
            log,
            storage.held(),
            applied.members(),
            committed,
            random,
            setup.rules()),
        log,
        new GroupCommit(
            log,
            executors.log().writes(),
            executors.log().syncs(),
            turn -> inbox.put(new Input.Synced(turn)),
            node.counters()),
        transport,
        node.pending(),
        applier(applied, setup, executors),
        new Snapshots(setup.core().id(), storage, sessions, values, ofSnapshots),
        guard(setup.memory().apply(sessions)));
  }

  private Applier applier(NodeStorage.Recovered applied, NodeSetup setup, NodeExecutors executors) {
    ReplyGate replies = setup.replies();
    return replies == null
        ? new InlineApplier(sessions, node.pending(), applied)
        : new AsyncApplier(
            sessions,
            log,
            node.pending(),
            applied,
            executors.wakeups(),
            inbox::put,
            replies,
            new ProgramCalls(
                replies.ticksMax(), setup.tick(), sessions::endProgram, node.duties()));
  }

  private MemoryGuard guard(Memory memory) {
    StoreMachine keys = sessions.store();
    return keys == null
        ? new MemoryGuard(memory, () -> 0, _ -> false)
        : new MemoryGuard(memory, keys::quotaPermille, keys::frees);
  }

  public NodeLoop loop() {
    return loop;
  }

  public SessionMachine sessions() {
    return sessions;
  }

  /// Lets the node take requests and messages.
  public void begin() {
    NodeStatus status = takeStatus();
    notices.noticeStart(status);
    for (String file : storage.snapshots().skippedDamaged()) {
      listener.log().warn(file + " is corrupt and was renamed");
    }
    listener.membersChanged(status.members());
    if (status.obstacles().damage().any()) {
      announceRepair();
    }
    node.counters().sampleMemory(loop.memory());
    node.duties().add(() -> node.counters().progress().appending(blockedFor()));
    node.begin(parts, status);
    listener.begins(loop.identity().incarnation());
  }

  /// Counts the ticks from this time of the node's clock, so that a slow start causes no election.
  public void startTicksAt(long nanos) {
    ticks = new Ticks(parts.tick().toNanos(), nanos);
  }

  /// Whether the next turn is short, and certainly does not use the disk.
  public boolean isNextTurnShort() {
    return inbox.isShort() && !mayReadLog && log.takesAtOnce(SHORT_TURN_DISK_BYTES);
  }

  /// Takes a turn if there is anything to do.
  ///
  /// @param isForced whether a turn is needed even without any input
  /// @param isShort whether the turn must leave long inputs to the next one
  /// @return whether the next turn is due at once
  public boolean turn(boolean isForced, boolean isShort) {
    boolean hasInputLeft =
        isShort ? inbox.drainShortTo(arrived) : inbox.drainTo(arrived, TURN_LIMIT);
    long now = clock.nanos();
    distances.merge(transport.roundTrips(), now, inputs);
    node.localReaders().merge(now, inputs);
    ticks.merge(arrived, loop.raft().ticksToSpare(), now, inputs);
    if (!inputs.isEmpty() || hasMore || isForced) {
      inputs.addFirst(leaseClock.at(now));
      handleInputs();
    }
    return hasMore || hasInputLeft;
  }

  private void handleInputs() {
    listener.arrived(arrived);
    listener.turnBegins(inputs);
    long begunNanos = clock.steadyNanos();
    turnBegunNanos = node.counters().pauses().runningNanos();
    hasMore = loop.turn(inputs);
    turnBegunNanos = 0;
    mayReadLog = loop.raft().mayReadLog();
    node.counters().turns().add(clock.steadyNanos() - begunNanos);
    node.counters().sampleMemory(loop.memory());
    node.counters().progress().turned(loop.raft(), loop.applier().applied().index());
    listener.turned();
    inputs.clear();
    arrived.clear();
    NodeStatus before = node.status();
    node.turned(takeStatus(), listener.allowsOwnReads());
    notices.notice(before, node.status());
    commits.turned(node.status().divergence().entryToSave());
    if (node.status().obstacles().damage().any() && !before.obstacles().damage().any()) {
      announceRepair();
    }
  }

  private void announceRepair() {
    listener.repairsFrom(loop.raft().membersAt(loop.raft().commitIndex()));
  }

  /// The time until a turn is due if no input arrives, by the node's clock.
  public long nanosToNextTurn(long now) {
    return ticks.nanosTo(loop.raft().ticksToSpare(), now);
  }

  /// Lets a state machine that runs beside the turns work, and returns whether it has more to do.
  public boolean stepApplier() {
    return loop.applier() instanceof AsyncApplier applier && applier.step();
  }

  /// Whether the stored log lacks entries that wait in memory.
  public boolean hasUnwrittenEntries() {
    return log.hasUnwritten();
  }

  private Duration blockedFor() {
    long begun = turnBegunNanos;
    long turnNanos = begun == 0 ? 0 : node.counters().pauses().runningNanos() - begun;
    return Duration.ofNanos(Math.max(turnNanos, node.counters().syncRunsFor().toNanos()));
  }

  private NodeStatus takeStatus() {
    Long contact = loop.raft().leads() ? null : loop.raft().leaderContactClock();
    return NodeStatus.of(loop, contact == null ? null : leaseClock.systemNanos(contact));
  }

  /// Closes the files, after all executors have ended. Commands in progress end as indeterminate.
  void close() {
    node.pending().close();
    loop.snapshots().values().close();
    commits.close();
    storage.close();
  }
}
