package io.raftctl.lab.simulation.world;

import io.raftctl.api.Address;
import io.raftctl.api.NodeLog;
import io.raftctl.lab.simulation.config.NodeConfig;
import io.raftctl.lab.simulation.coverage.Mark;
import io.raftctl.lab.simulation.coverage.TurnCoverage;
import io.raftctl.lab.simulation.disk.SimulatedDisk;
import io.raftctl.lab.simulation.invariants.NodeInvariants;
import io.raftctl.lab.simulation.invariants.ObservedStore;
import io.raftctl.lab.simulation.invariants.TurnWork;
import io.raftctl.lab.simulation.invariants.Violation;
import io.raftctl.lab.simulation.world.SimulatedNetwork.Packet;
import io.raftctl.node.Answer;
import io.raftctl.node.NodeListener;
import io.raftctl.node.NodeLoop;
import io.raftctl.node.NodeParts;
import io.raftctl.node.NodeSetup;
import io.raftctl.node.reply.ReplyGate;
import io.raftctl.node.snapshot.NodeStorage;
import io.raftctl.node.space.Memory;
import io.raftctl.node.values.ValueOptions;
import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.Input;
import io.raftctl.raft.Message;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.Raft;
import io.raftctl.raft.RaftConfig;
import io.raftctl.raft.Snapshot;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.raft.role.NodeRole;
import io.raftctl.service.lifecycle.NodeDirectory;
import io.raftctl.service.peers.Peering;
import io.raftctl.statemachine.LargeValue;
import io.raftctl.storage.DataDirectory;
import io.raftctl.storage.LogStore;
import io.raftctl.storage.snapshot.SnapshotStore;
import io.raftctl.store.KeyValueStore;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.transport.Greeting;
import io.raftctl.transport.PeerRefusal;
import io.raftctl.transport.RoundTrips;
import io.raftctl.transport.Transport;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.random.RandomGenerator.SplittableGenerator;
import org.jspecify.annotations.Nullable;

/// A simulated node from one start to its next crash: the [NodeParts] of production, its turns, and
/// the checks around them.
public final class NodeRun implements AutoCloseable {
  private static final int INTRODUCTION_TICKS = 50;

  private static final int DEFRAGMENT_TIMEOUTS_MAX = 60;
  private static final long NEVER = Long.MAX_VALUE;

  /// A store that stands in for a program keeps its whole state, as a program does.
  private static final ValueOptions NO_VALUE_FILES =
      new ValueOptions(Integer.MAX_VALUE, 1, 0, Long.MAX_VALUE);

  private final SimulatedNode node;
  private final NodeId id;
  private final World world;

  /// Draws durations.
  private final RandomGenerator random;

  private final SimulatedThreads threads;
  private final NodeParts assembled;
  private final KeyValueStore keys;
  private final @Nullable SimulatedProgram program;
  private final ObservedStore store;
  private final NodeStorage storage;
  final NodeLoop loop;

  final ObservedNode served;
  private final SimulatedServices services;

  private final NodeInvariants invariants;
  private final TurnCoverage turnCoverage;
  private final TurnWork work;
  private final StorageChecks storageChecks;

  private final SimulatedConnections connections;

  private final RoundTrips roundTrips = new RoundTrips();
  private final TurnChecks checks = new TurnChecks();

  /// The time of the next wake-up for a tick, if no input comes before.
  private long wakeMicros = NEVER;

  private long installedSnapshots;

  private boolean turnPlanned;
  private boolean stepPlanned;
  private boolean hasInput;

  /// @param ofCore the random numbers of the core
  NodeRun(SimulatedNode node, SplittableGenerator ofCore) throws IOException {
    this.node = node;
    this.id = node.id();
    this.world = node.world();
    this.random = node.random();
    threads = new SimulatedThreads(node, this);
    storageChecks = new StorageChecks(node);
    connections = new SimulatedConnections(node, this);
    served = new ObservedNode(node, this);

    SimulatedOptions.Start start = node.options().nextStart(node.storage());
    String cluster = start.given().cluster();
    var options =
        new NodeDirectory.Options(
            cluster, id, node.directory().mayRejoin(), world.config().core().appliesAsync());
    NodeDirectory directory = new NodeDirectory(node.storage(), options, checks.log());
    LogStore log = world.injectedBug().store(node.openLog(directory));
    RaftConfig config = config(start.voters(), DataDirectory.identity(node.storage()));
    EntryId saved = world.safety().disk(id).base();
    store = new ObservedStore(id, log, world.safety().disk(id), world.safety());
    node.recovered(store.hardState());
    store.showHardState(world.injectedBug()::recovered);
    SnapshotStore snapshotStore = SnapshotStore.open(node.storage(), cluster);
    storage = new NodeStorage(store, snapshotStore, world.config().core().snapshotBytes());

    work = new TurnWork(id, config.limits().messageBytesMax());
    program = world.config().core().appliesAsync() ? new SimulatedProgram(node, work) : null;
    ObservedMachine observed = program == null ? new ObservedMachine(node, work) : program;
    keys = observed.keys();
    NodeSetup setup = setup(config);
    assembled =
        new NodeParts(
            served,
            setup,
            storage,
            new Network(),
            observed,
            threads.executors(this::inputArrived, this::planTurn, this::planStep),
            ofCore,
            checks);
    loop = assembled.loop();
    ReplyGate replies = setup.replies();
    assembled
        .sessions()
        .replyRule(
            (at, run) -> observed.passed(at, replies == null ? run.get() : replies.reply(at, run)));
    world.safety().recovered(id, loop.applier().applied(), saved);
    start.given().requireFit(loop.raft(), node.storage().toString());
    directory.recordStateMachine();
    turnCoverage = new TurnCoverage(world.coverage());
    invariants = new NodeInvariants(loop.raft(), store, config.limits());
    services = new SimulatedServices(node, this, start.running(), replies == null ? keys : null);
    peering().known().connect(connections);
    assembled.begin();
    assembled.startTicksAt(1_000 * (node.clock().micros() - random.nextLong(node.tickMicros())));
  }

  private NodeSetup setup(RaftConfig config) {
    NodeConfig core = world.config().core();
    return new NodeSetup(
        config,
        world.injectedBug().rules(id),
        Duration.ofNanos(1_000 * node.tickMicros()),
        true, // Lease reads are answered without CheckQuorum too, so that a run shows their harm.
        NodeSetup.INBOX_BYTES_MAX,
        core.segmentBytes() / 4,
        core.sessions(),
        core.appliesAsync() ? NO_VALUE_FILES : core.values(),
        _ -> new Memory(1000, node::memoryPermille),
        program == null ? null : new ReplyGate(10L * core.electionTicks(), program::discardState));
  }

  public boolean hasInput() {
    return hasInput;
  }

  public SimulatedServices services() {
    return services;
  }

  public RoundTrips roundTrips() {
    return roundTrips;
  }

  /// Grows when a pause delays an action, and when the node loads a snapshot.
  public long disturbances() {
    return threads.delays() + installedSnapshots;
  }

  void snapshotInstalled() {
    storageChecks.installed();
    installedSnapshots++;
  }

  private RaftConfig config(List<NodeId> voters, DataDirectory.Identity identity) {
    int electionTicks = world.config().core().electionTicks();
    return new RaftConfig(
        id,
        identity.incarnation(),
        voters,
        electionTicks,
        1 + electionTicks / 8,
        world.config().core().features(),
        world.config().core().limits(),
        node.formats(),
        NodeDirectory.restored(identity.origin(), node.clock().wallNanos()),
        node.directory().mayRejoin());
  }

  SimulatedConnections connections() {
    return connections;
  }

  public Peering peering() {
    return services.peering();
  }

  /// The nodes of the paper send no identity.
  Greeting greeting() {
    Greeting full = peering().greeting();
    return world.config().core().keepsBooks()
        ? full
        : new Greeting(
            full.cluster(), id, full.address(), node.incarnation(), full.formats(), 0, null);
  }

  Greeting greetingTo(NodeId peer) {
    return greeting().withProof(peering().proofFor(peer));
  }

  Greeting answerTo(NodeId sender) {
    return greeting().withProof(peering().answerTo(sender).proof());
  }

  /// Why this node does not take a sender's messages, or null. The nodes of the paper take all.
  @Nullable PeerRefusal refusal(SimulatedNode sender, Greeting greeting, NodeId to) {
    PeerRefusal refusal = peering().admission().refusal(greeting, to.value(), null);
    if (refusal == null && sender.world() != world) {
      boolean hasHistory = greeting.identity() != null && !greeting.identity().records().isEmpty();
      Violation.unless(
          !hasHistory || loop.raft().members().incarnations().isEmpty(),
          "identity: node %s admits node %s of another history",
          id,
          sender.id());
    }
    return world.config().core().keepsBooks() ? refusal : null;
  }

  private final class Network implements Transport {
    @Override
    public SortedMap<NodeId, Duration> roundTrips() {
      return roundTrips.shortest();
    }

    @Override
    public void send(List<Message> messages) {
      turnCoverage.sends(messages);
      if (node.running()) { // The node is not running yet during its start.
        node.disk().sent(loop.raft(), messages);
      }
      for (Message message : messages) {
        Address address = connections.of(message.to());
        if (address != null) {
          world.send(node, greetingTo(message.to()), message, address);
        }
      }
    }
  }

  void arrive(Packet packet) {
    peering().receive(packet.greeting().with(packet.message()));
  }

  /// Plans the next step of the state machine, which is slower than the loop.
  private void planStep() {
    if (!stepPlanned) {
      stepPlanned = true;
      plan(
          20 + random.nextLong(500),
          () -> {
            stepPlanned = false;
            if (step()) {
              planStep();
            }
          });
    }
  }

  private boolean step() {
    try {
      // A real program is started again only after a pause, too.
      return !program().isHanging() && assembled.stepApplier() && !program().takeFailedStart();
    } catch (SimulatedProgram.Hangs e) {
      return false;
    }
  }

  /// The real worker also wakes by itself, and its call returns when the program is ended.
  private void stepRegularly() {
    planStep();
    plan(world.config().core().electionMicros(), this::stepRegularly);
  }

  public SimulatedProgram program() {
    return Objects.requireNonNull(program, "the state machine is the store");
  }

  /// Records whether a client is refused.
  Consumer<Answer> watched(Consumer<? super Answer> done) {
    return outcome -> {
      if (outcome instanceof Answer.NotApplied) {
        turnCoverage.refuses();
      }
      done.accept(outcome);
    };
  }

  /// A turn follows soon, and handles all inputs that have arrived by then.
  private void inputArrived() {
    hasInput = true;
    planTurn();
  }

  private void planTurn() {
    if (!turnPlanned) {
      turnPlanned = true;
      plan(20 + random.nextLong(200), this::turn);
    }
  }

  private void turn() {
    turnPlanned = false;
    hasInput = false;
    boolean more;
    try {
      more = assembled.turn(true, false);
    } catch (SimulatedDisk.SimulatedCrash e) {
      checks.crashed();
      throw e;
    }
    invariants.checkReadiness(served.lifecycle(), world.safety().members());
    if (served.lifecycle().hasCaughtUp()) {
      node.saveAccess(served.access());
    }
    if (more) {
      planTurn();
    }
    planWaking();
  }

  /// Checks the invariants around each turn.
  private final class TurnChecks implements NodeListener {
    // The state before the current turn.
    private long term;
    private long commit;
    private NodeRole role = NodeRole.FOLLOWER;

    @Override
    public void begins(long incarnation) {
      peering().begin(Math.max(1, incarnation)); // The nodes of the paper have none.
    }

    @Override
    public void turnBegins(List<Input> inputs) {
      Raft raft = loop.raft();
      term = raft.term();
      commit = raft.commitIndex();
      role = raft.role();
      world.safety().turnBegins(raft);
      turnCoverage.begins(raft, inputs);
      work.turnBegins();
    }

    /// The effects of a turn before its crash remain.
    void crashed() {
      world.safety().turnEnded(loop.raft(), commit, term);
    }

    @Override
    public void turned() {
      Raft raft = loop.raft();
      work.turnEnded();
      for (Entry entry : loop.appended()) {
        if (entry.index() >= raft.firstIndex()) {
          world.safety().entryWritten(id, entry, raft.idAt(entry.index() - 1));
        }
      }
      invariants.check(loop.appended(), commit, !assembled.hasUnwrittenEntries());
      world.cancelledWrites().turnEnded(raft, loop.appended());
      world.safety().turnEnded(raft, commit, term);
      Violation.unless(
          !raft.leads()
              || raft.members().formats() >= Math.min(node.formats(), FormatVersion.FLOOR),
          "formats: node %s leads a log whose formats are below the floor",
          id);
      turnCoverage.ends(raft);
      world.turned(raft);
      if (raft.commitIndex() > commit) {
        world.trace().show(id.value(), NodeRun.this::progress);
      }
      storageChecks.turned(loop, storage.held(), (KeySpace) keys.state());
      node.turned(loop);
      if (raft.term() != term || raft.role() != role) {
        world.note(id, id + " is " + raft.role() + " of term " + raft.term());
      }
    }

    /// A scenario about consensus must show no reads that nobody has sent.
    @Override
    public boolean allowsOwnReads() {
      return world.isStoreUsed();
    }

    @Override
    public NodeLog log() {
      return line -> {
        if (!line.startsWith("term ")) { // The trace has its own lines about roles.
          world.note(id, id + ": " + line);
        }
      };
    }

    @Override
    public void membersChanged(Configuration members) {
      peering().known().follow(members);
      world.greetingChanged(id);
    }

    @Override
    public void repairsFrom(Configuration committed) {
      peering().known().connectToFormer(committed);
    }

    @Override
    public void halted(String reason, Throwable cause) {
      throw new AssertionError("only real threads report a halt", cause);
    }
  }

  private String progress() {
    Raft raft = loop.raft();
    return "has committed up to " + raft.commitIndex() + ", and holds entries up to " + raft.last();
  }

  /// Plans the wake-up for the tick on which something falls due. Called again when this time
  /// changes.
  void planWaking() {
    long wait = Math.max(0, microsToWaking());
    long at = world.nowMicros() + wait;
    if (at < wakeMicros) {
      wakeMicros = at;
      plan(wait, () -> wake(at));
    }
  }

  private void wake(long planned) {
    if (planned != wakeMicros) {
      return; // The wake-up was moved to an earlier time.
    }
    wakeMicros = NEVER;
    if (turnPlanned) {
      return;
    }
    if (microsToWaking() <= 0) {
      turn();
    } else {
      planWaking();
    }
  }

  private long microsToWaking() {
    long nanos = assembled.nanosToNextTurn(node.clock().nanos());
    return Math.ceilDiv(nanos, 1_000);
  }

  /// See [SimulatedThreads#plan].
  public void plan(long delayMicros, Runnable action) {
    threads.plan(delayMicros, action);
  }

  void pauseChanged() {
    threads.pauseChanged();
  }

  /// The last entry in the newest snapshot, or [EntryId#NONE].
  EntryId newestSnapshot() {
    return storage.held().isEmpty() ? EntryId.NONE : storage.held().getLast().last();
  }

  /// Whether the node can recover without its newest snapshot: the log continues from an older one,
  /// and the newest one has not replaced the log.
  boolean hasSpareSnapshot() {
    List<Snapshot> held = storage.held();
    EntryId logged = store.base();
    EntryId installed = world.safety().disk(id).base();
    return held.size() > 1
        && Math.max(logged.index(), installed.index()) <= held.get(held.size() - 2).last().index();
  }

  /// Starts the timers of the node.
  void begin() {
    planWaking();
    introduceAgain();
    services.begin();
    if (program != null) {
      stepRegularly();
    }
    world.greetingChanged(id);
    if (loop.snapshots().values().options().smallBytesMax() < LargeValue.SMALL_BYTES_MAX) {
      defragmentLater();
    }
  }

  /// Makes a node with many value files use and clean them, however seldom it takes snapshots.
  private void defragmentLater() {
    plan(
        random.nextLong(DEFRAGMENT_TIMEOUTS_MAX * world.config().core().electionMicros()),
        () -> {
          if (!world.isSettling()) {
            var _ =
                loop.snapshots()
                    .saver()
                    .defragment()
                    .thenRun(() -> world.coverage().reach(Mark.DEFRAGMENTED));
            defragmentLater();
          }
        });
  }

  private void introduceAgain() {
    connections.greetAll();
    int ticks = Math.max(INTRODUCTION_TICKS, world.config().core().electionTicks());
    plan(ticks * node.tickMicros(), this::introduceAgain);
  }

  @Override
  public void close() {
    var _ = served.halt("crashed");
    served.pending().close();
  }
}
