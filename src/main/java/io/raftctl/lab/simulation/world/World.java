package io.raftctl.lab.simulation.world;

import io.raftctl.api.Address;
import io.raftctl.lab.simulation.config.RotConfig;
import io.raftctl.lab.simulation.config.WorldConfig;
import io.raftctl.lab.simulation.coverage.ClusterStates;
import io.raftctl.lab.simulation.coverage.Coverage;
import io.raftctl.lab.simulation.invariants.CancelledWrites;
import io.raftctl.lab.simulation.invariants.Safety;
import io.raftctl.lab.simulation.observers.ClientHistory;
import io.raftctl.lab.simulation.observers.MessageText;
import io.raftctl.lab.simulation.observers.MessageText.Way;
import io.raftctl.lab.simulation.observers.RunEvents;
import io.raftctl.lab.simulation.observers.RunObservers;
import io.raftctl.lab.simulation.time.RandomSources;
import io.raftctl.lab.simulation.time.Schedule;
import io.raftctl.lab.simulation.time.Trace;
import io.raftctl.lab.simulation.world.SimulatedNetwork.Packet;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.Message;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.Raft;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.transport.Greeting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The nodes of a simulation with their time, network and disks. Other classes inject faults and
/// send requests.
public final class World {
  /// [io.raftctl.lab.simulation.client.SimulatedClients] numbers its sessions below this one.
  private static final long FIRST_SESSION = 1L << 32;

  private static final long CALM_SYNC_MICROS = 2_000;

  private final WorldConfig config;
  private final RunObservers observers;
  private final InjectedBug injectedBug;
  private final Schedule schedule;

  /// The beginning of the host names.
  private final String hosts;

  /// This world, and all that share its time.
  private final List<World> neighbours;

  private Routes routes = (_, address) -> at(address);
  private final Trace trace;
  private final List<NodeId> ids = new ArrayList<>();
  private final TreeMap<NodeId, Address> settings = new TreeMap<>();
  private final TreeMap<NodeId, SimulatedNode> nodes = new TreeMap<>();
  private final List<SimulatedNode> machines;
  private Consumer<Raft> afterEachTurn = _ -> {};
  private final Safety safety;
  private final CancelledWrites cancelledWrites = new CancelledWrites();
  private final ClusterStates states;
  private final SimulatedNetwork network;
  private long nextSession = FIRST_SESSION;
  private boolean isSettling;
  private boolean isStoreUsed;
  private boolean keepsHistory;

  /// Decides which machine a node reaches at an address. It may belong to another world.
  @FunctionalInterface
  interface Routes {
    @Nullable SimulatedNode find(SimulatedNode from, Address address);
  }

  public World(long seed, WorldConfig config, RunObservers observers, InjectedBug injectedBug) {
    this(seed, config, observers, injectedBug, "node-", null);
  }

  private World(
      long seed,
      WorldConfig config,
      RunObservers observers,
      InjectedBug injectedBug,
      String hosts,
      @Nullable World first) {
    this.hosts = hosts;
    this.schedule = first == null ? new Schedule() : first.schedule;
    this.neighbours = first == null ? new ArrayList<>() : first.neighbours;
    neighbours.add(this);
    this.config = config;
    this.observers = observers;
    this.injectedBug = injectedBug.in(this);
    trace = new Trace(schedule, observers.trace());
    for (int node = 1; node <= config.nodes() + config.spares(); node++) {
      ids.add(new NodeId(Integer.toString(node)));
    }
    safety = new Safety(ids, this.injectedBug.harms() == null);
    states = new ClusterStates(ids.size(), observers.coverage());
    for (NodeId id : ids) {
      nodes.put(id, new SimulatedNode(id, this, RandomSources.of(seed, "node " + id)));
    }
    machines = List.copyOf(nodes.values());
    limitFormats(machines.stream().mapToInt(SimulatedNode::formats).min().orElseThrow());
    voters().forEach(id -> settings.put(id, node(id).address()));
    network = new SimulatedNetwork(seed, schedule, config.links(), this::deliver, this::lost);
    machines.stream()
        .filter(it -> it.failure() == MachineFailure.STARVED)
        .forEach(it -> network.loseBulkTo(it.id()));
  }

  /// Creates another cluster with the same ids and the same time. It has its own invariants, and
  /// its nodes meet those of this world only through [#reroute].
  World neighbour(long seed, String itsHosts) {
    World other = new World(seed, config, RunObservers.none(), InjectedBug.NONE, itsHosts, this);
    other.nextSession = nextSession;
    other.limitFormats(FormatVersion.NEWEST);
    return other;
  }

  /// Lets the log begin in the formats of this version. A node that has restarted raises them once
  /// it leads.
  void limitFormats(int version) {
    machines.forEach(node -> node.limitFormats(version));
  }

  boolean hasNeighbour() {
    return neighbours.size() > 1;
  }

  void reroute(Routes changed) {
    routes = changed;
  }

  @Nullable SimulatedNode route(SimulatedNode from, Address address) {
    return routes.find(from, address);
  }

  Address firstAddress(NodeId node) {
    return new Address(hosts + node, 1);
  }

  /// A node has started, ended or changed its identity, which its peers notice on their
  /// connections.
  void greetingChanged(NodeId node) {
    neighbours.stream().flatMap(World::runs).forEach(run -> run.connections().probe(node));
  }

  public SimulatedNetwork network() {
    return network;
  }

  public Trace trace() {
    return trace;
  }

  /// By id, ascending.
  public List<SimulatedNode> machines() {
    return machines;
  }

  /// The nodes that run.
  public Stream<NodeRun> runs() {
    return machines.stream().map(SimulatedNode::run).filter(Objects::nonNull);
  }

  public SimulatedNode anyNode(RandomGenerator random) {
    return machines.get(random.nextInt(machines.size()));
  }

  /// The first node that believes that it leads.
  public Optional<SimulatedNode> anyLeader() {
    return machines.stream().filter(SimulatedNode::leads).findFirst();
  }

  /// The machine of a node.
  public SimulatedNode node(NodeId id) {
    SimulatedNode node = nodes.get(id);
    if (node == null) {
      throw new AssertionError("there is no node " + id);
    }
    return node;
  }

  /// The number of events so far.
  public long steps() {
    return schedule.done();
  }

  /// Runs all events within this time. The events themselves check the invariants.
  public void pass(long micros) {
    long end = nowMicros() + micros;
    while (schedule.runNext(end)) {
      // Each call runs one event.
    }
  }

  /// Runs the next event; false if there is none up to this time.
  public boolean runNext(long untilMicros) {
    return schedule.runNext(untilMicros);
  }

  /// Plans an action from outside the world. It is dropped if the world is settling by then.
  public void fromOutside(long delayMicros, Runnable action) {
    schedule.fromOutside(
        delayMicros,
        () -> {
          if (!isSettling) {
            action.run();
          }
        });
  }

  /// Begins the final phase of a run.
  public void beginSettling() {
    isSettling = true;
  }

  /// Whether the final phase has begun: no faults are injected, and clients begin no new requests.
  public boolean isSettling() {
    return isSettling;
  }

  /// Whether a node that should join can never catch up.
  public boolean hasFailedJoiner() {
    return !machines.stream().allMatch(SimulatedNode::canWork);
  }

  /// A node that has moved meanwhile does not get the message.
  private void deliver(Packet packet) {
    SimulatedNode node = route(packet.sender(), packet.receiver());
    if (node == null) {
      return;
    }
    NodeRun run = node.run();
    Message message = packet.message();
    if (run == null || run.refusal(packet.sender(), packet.greeting(), message.to()) != null) {
      observers.events().loses(nowMicros(), message);
    } else {
      trace.keep(node.id().value(), new MessageText(Way.RECEIVES, message));
      observers.events().receives(nowMicros(), message);
      run.arrive(packet.with(injectedBug.received(message)));
    }
  }

  private void lost(Message message) {
    trace.show(message.from().value(), () -> new MessageText(Way.LOSES, message));
    observers.events().loses(nowMicros(), message);
  }

  private static void measured(SimulatedNode node, NodeId peer, long micros) {
    NodeRun run = node.run();
    if (run != null) {
      run.roundTrips().add(peer, Duration.ofNanos(1_000 * micros));
    }
  }

  public WorldConfig config() {
    return config;
  }

  /// All nodes, ascending.
  public List<NodeId> nodes() {
    return ids;
  }

  /// The nodes of the initial cluster, ascending.
  public List<NodeId> voters() {
    return ids.subList(0, config.nodes());
  }

  /// The initial addresses of the nodes in [#voters()]. Each of these nodes gets them at its start.
  public SortedMap<NodeId, Address> settings() {
    return settings;
  }

  /// The machine with this address, or null.
  public @Nullable SimulatedNode at(Address address) {
    for (SimulatedNode node : machines) { // No stream, because each message needs this.
      if (node.address().equals(address)) {
        return node;
      }
    }
    return null;
  }

  public CancelledWrites cancelledWrites() {
    return cancelledWrites;
  }

  public Safety safety() {
    return safety;
  }

  /// The counts of the reached states.
  public Coverage coverage() {
    return observers.coverage();
  }

  /// The requests of clients and their answers.
  public ClientHistory history() {
    return observers.history();
  }

  /// Reports the events of this world to a listener.
  public RunEvents events() {
    return observers.events();
  }

  /// Shows the state of a node after a turn to the observers.
  public void turned(Raft raft) {
    afterEachTurn.accept(raft);
    states.turned(raft);
    observers.events().turned(nowMicros(), raft.id());
    HarmFinder harms = injectedBug.harms();
    if (harms != null) {
      harms.turned(raft);
    }
  }

  /// Lets a schedule of faults see the core of each node after its turns.
  public void afterEachTurn(Consumer<Raft> listener) {
    afterEachTurn = listener;
  }

  /// Tells the observers that a node is down.
  public void ended(NodeId node) {
    greetingChanged(node);
    states.ended(node);
    observers.events().crashes(nowMicros(), node);
  }

  public InjectedBug injectedBug() {
    return injectedBug;
  }

  public long nowMicros() {
    return schedule.nowMicros();
  }

  /// Plans an event.
  public void after(long delayMicros, Runnable action) {
    schedule.after(delayMicros, action);
  }

  /// Sends a message over the network.
  public void send(SimulatedNode from, Greeting greeting, Message intended, Address to) {
    Message message = injectedBug.sent(intended);
    if (message == null) {
      return;
    }
    trace.mix(message.hashCode());
    trace.keep(message.from().value(), new MessageText(Way.SENDS, message));
    safety.sent(message);
    observers.events().sends(nowMicros(), message);
    network.send(new Packet(message, from, greeting, to));
  }

  /// Whether others could commit the entries of this leader: a majority without it runs on disks
  /// that have room and do not hang.
  public boolean othersTakeEntries(Raft leader) {
    return leader.members().hasQuorum(it -> !it.equals(leader.id()) && node(it).takesEntries());
  }

  /// Whether a node may get another address now. The log must contain the current addresses of all
  /// members: two nodes that move at the same time might never find each other.
  public boolean mayMove(SimulatedNode mover) {
    SortedMap<NodeId, String> recorded = safety.members().addresses();
    // A node that was added again reports no address while its own log still has it removed.
    return mover.canWork()
        && !mover.lostDisk()
        && (config.membersStay()
            || mover.members().rejoinsOf(mover.id()) == safety.members().rejoinsOf(mover.id()))
        && recorded.containsKey(mover.id())
        && safety.members().members().stream()
            .allMatch(member -> node(member).address().toString().equals(recorded.get(member)));
  }

  /// Whether a node may lose its disk now, because the other members are a majority and know its
  /// incarnation.
  public boolean mayLoseDisk(SimulatedNode candidate) {
    Configuration members = safety.members();
    // A node without entries cannot distinguish this cluster from a new one. So all other founders
    // must have entries.
    return voters().size() >= 3
        && voters().stream().allMatch(voter -> safety.disk(voter).lastIndex() > 0)
        && candidate.canWork()
        && members.contains(candidate.id())
        && members.hasRecorded(members.members())
        && isAtRecordedAddress(candidate)
        && machines.stream().noneMatch(SimulatedNode::lostDisk)
        && (allowsAnyOverlap()
            || (members.hasQuorum(node -> !node.equals(candidate.id())) && areAllRecovered()));
  }

  /// A node with an empty disk cannot report that it has moved.
  private boolean isAtRecordedAddress(SimulatedNode node) {
    String first = firstAddress(node.id()).toString();
    return safety
        .members()
        .addresses()
        .getOrDefault(node.id(), first)
        .equals(node.address().toString());
  }

  /// Whether faults may overlap so that the cluster never recovers.
  private boolean allowsAnyOverlap() {
    return config.disks().rot() == RotConfig.ANY;
  }

  /// Whether no node lacks its term, its snapshot or values.
  boolean areAllRecovered() {
    return machines.stream()
        .allMatch(it ->
            it.remembers() && !it.mayHaveCorruptValues() && !safety.disk(it.id()).lacksSnapshot());
  }

  /// Measures the distance to the node `to`, if the nodes are far apart.
  void measure(SimulatedNode from, NodeId to, Address there) {
    long sent = nowMicros();
    Runnable answer =
        () -> {
          if (config.links().areLong() && route(from, there) != null) {
            network.carry(to, from.id(), () -> measured(from, to, nowMicros() - sent), () -> {});
          }
        };
    network.carry(from.id(), to, answer, () -> {});
  }

  /// Whether a node may lose all snapshots that reach the beginning of its log, because other nodes
  /// can replace them. The log begins after `base`.
  public boolean mayLoseSnapshot(NodeId loser, EntryId base) {
    // If members change, all remaining ones must have the entries.
    boolean stay = config.membersStay();
    List<NodeId> others = members().stream().filter(member -> !member.equals(loser)).toList();
    Predicate<NodeId> holds =
        member -> safety.disk(member).holdsAllUpTo(base) && !node(member).mayHaveCorruptValues();
    // With an external program, a node needs a leader's marks (ReplyMark) to apply entries, so the
    // others must be able to elect a leader.
    boolean canLead = safety.members().hasQuorum(it -> !it.equals(loser) && holds.test(it));
    return machines.stream().noneMatch(SimulatedNode::lostDisk)
        && others.stream().anyMatch(holds)
        && (canLead || !config.core().appliesAsync())
        && (stay || others.stream().allMatch(holds));
  }

  /// Whether the values of a node's checkpoint may rot: the other nodes have them, and keep them.
  boolean mayLoseValues(NodeId loser, EntryId checkpoint) {
    return config.membersStay()
        && mayLoseSnapshot(loser, checkpoint)
        && machines.stream()
            .filter(other -> !other.id().equals(loser))
            .noneMatch(it -> it.mayHaveCorruptValues() || safety.disk(it.id()).lacksSnapshot());
  }

  /// The committed members.
  private Collection<NodeId> members() {
    Collection<NodeId> recorded = safety.members().members();
    return recorded.isEmpty() ? voters() : recorded;
  }

  /// Whether a node may lose its term and vote now. Two nodes that have lost theirs cannot help
  /// each other.
  public boolean mayForget(NodeId forgetful) {
    return allowsAnyOverlap()
        || (!hasFailedJoiner()
            && machines.stream()
                .allMatch(
                    node -> (node.id().equals(forgetful) || node.remembers()) && !node.lostDisk()));
  }

  /// A number for a session or a lease, which differs from all others.
  public long nextSession() {
    return nextSession++;
  }

  /// Whether a client has begun to use the store with revisions.
  public boolean isStoreUsed() {
    return isStoreUsed;
  }

  /// Whether the nodes keep their history as `raftctl etcd` does.
  public boolean keepsHistory() {
    return keepsHistory;
  }

  public void keepHistory() {
    keepsHistory = true;
  }

  public void useStore() {
    isStoreUsed = true;
  }

  /// The longest duration of a sync at the moment.
  public long syncMicrosMax() {
    return isSettling ? CALM_SYNC_MICROS : config.disks().syncMicrosMax();
  }

  /// Adds a line to the trace.
  public void note(String what) {
    trace.add(what);
  }

  /// Adds a line about a node to the trace.
  public void note(NodeId node, String what) {
    trace.add(node.value(), what);
  }
}
