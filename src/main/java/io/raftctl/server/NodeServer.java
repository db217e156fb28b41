package io.raftctl.server;

import io.raftctl.api.Address;
import io.raftctl.api.ClusterException;
import io.raftctl.api.CommandSize;
import io.raftctl.api.NodeLog;
import io.raftctl.health.Duty;
import io.raftctl.health.DutyReport;
import io.raftctl.node.Answer;
import io.raftctl.node.Cancellation;
import io.raftctl.node.Node;
import io.raftctl.node.NodeListener;
import io.raftctl.node.NodeLoop;
import io.raftctl.node.NodeRequest;
import io.raftctl.node.NodeStatus;
import io.raftctl.node.Readiness;
import io.raftctl.node.duties.DutyState;
import io.raftctl.node.events.NodeFeed;
import io.raftctl.node.snapshot.SnapshotSaver;
import io.raftctl.node.time.NodeClock;
import io.raftctl.raft.Input;
import io.raftctl.raft.members.Configuration;
import io.raftctl.security.ClientCredentials;
import io.raftctl.server.connection.Connections;
import io.raftctl.server.grpc.PeerAdmin;
import io.raftctl.server.http.HttpPort;
import io.raftctl.server.live.EventClock;
import io.raftctl.server.live.LiveEvents;
import io.raftctl.server.live.LocalEvents;
import io.raftctl.server.metrics.NodeMetrics;
import io.raftctl.server.routes.LivePage;
import io.raftctl.server.routes.Pages;
import io.raftctl.service.RequestException;
import io.raftctl.service.admin.FaultControl;
import io.raftctl.service.admin.HealthService;
import io.raftctl.service.admin.LocalMember;
import io.raftctl.service.admin.MemberAttributes;
import io.raftctl.service.budget.Budget;
import io.raftctl.service.budget.LastingRefusals;
import io.raftctl.service.fault.MachineFaults;
import io.raftctl.service.packets.PacketFilter;
import io.raftctl.service.peers.KnownMembers;
import io.raftctl.service.peers.Peering;
import io.raftctl.statemachine.StateMachine;
import io.raftctl.statemachine.exec.ExecMachine;
import io.raftctl.statemachine.exec.ExecSettings;
import io.raftctl.store.KeyValueStore;
import io.raftctl.system.TcpRetransmissions;
import io.raftctl.transport.Expulsion;
import io.raftctl.transport.LinkFaults;
import io.raftctl.transport.MessageCounts;
import io.raftctl.transport.Transport;
import io.raftctl.transport.grpc.GrpcTransport;
import io.raftctl.transport.grpc.IoThread;
import io.raftctl.transport.grpc.MessageDelay;
import io.raftctl.transport.grpc.PeerService;
import io.raftctl.transport.grpc.bypass.Bypass;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A whole node: its ports, its connections to other nodes, and its state.
///
/// The order of the start makes a failed start harmless: the settings are checked, the ports are
/// bound, the data directory is opened, and only then does the node send its first message. A
/// failure releases everything that was taken before.
public final class NodeServer implements AutoCloseable {
  /// The longest time for which a stopping leader waits for a new leader, if messages are not
  /// delayed.
  private static final Duration HAND_OVER_MAX = Duration.ofSeconds(2);

  /// The longest time for which a stopping node waits for the requests in progress, if messages are
  /// not delayed. It is the time limit of a call of etcd's API.
  private static final Duration FINISH_MAX = Duration.ofSeconds(7);

  /// The same for a node that knows no leader by then. Its requests would only time out.
  private static final Duration LEADERLESS_FINISH_MAX = Duration.ofSeconds(2);

  /// The longest time for which a stopping node waits for the snapshot of its program.
  private static final Duration LAST_SNAPSHOT_MAX = Duration.ofSeconds(10);

  private final NodeSettings settings;
  private final Pages pages;
  private final NodeLog log;
  private final IoThread io;
  private final VirtualThreads background;
  private final Peering peering;
  private final KnownMembers knownMembers;
  private final Node node;
  private final AccessCopy accessCopy;
  private final CompletableFuture<?> ready;
  private final CompletableFuture<Expulsion> expulsion = new CompletableFuture<>();
  private final CompletableFuture<String> halted = new CompletableFuture<>();

  /// The actions that release resources; the last resource is released first.
  private final Deque<Runnable> taken = new ArrayDeque<>();

  /// The state machine is either this program or `store`. Both may be null in tests.
  private final @Nullable ExecMachine program;

  private final @Nullable KeyValueStore store;
  private Address listening;

  private Address http;
  private volatile MemberAttributes attributes = MemberAttributes.NONE;

  /// Opens the data directory, and runs the node.
  @FunctionalInterface
  public interface NodeStarter {
    /// Starts the node, with `transport` for its messages and `listener` for its events.
    ///
    /// @param taken receives an action that releases a resource, as soon as the resource is taken;
    ///   the last one runs first
    /// @throws ClusterException if the data directory cannot be used
    void start(Transport transport, NodeListener listener, Consumer<Runnable> taken);
  }

  private NodeServer(
      NodeSettings settings, Node node, @Nullable StateMachine machine, Pages pages, NodeLog log) {
    this.settings = settings;
    this.program = machine instanceof ExecMachine ours ? ours : null;
    this.store = machine instanceof KeyValueStore ours ? ours : null;
    this.pages = pages;
    this.log = log;
    this.listening = settings.network().listen();
    this.http = settings.network().http();
    this.io = new IoThread("io-" + settings.id());
    this.node = node;
    this.background = new VirtualThreads(node, io);
    this.ready = node.when(_ -> Readiness.isReady(node));
    this.accessCopy = new AccessCopy(new AccessFile(settings.data()), node, log::warn);
    long process = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
    this.peering = new Peering(settings.ofPeers(), node, process, background, log);
    this.knownMembers = peering.known();
    taken.push(io::close);
    // This follows the end of the node and of its connections, for which an action may wait.
    taken.push(background::close);
  }

  /// Starts and serves a node.
  ///
  /// @param exec the program that is the state machine; null for the built-in one
  /// @param log takes lines for the operator, on any thread
  /// @throws ClusterException if the node cannot start; all resources are released then
  public static NodeServer start(
      NodeSettings settings, @Nullable ExecSettings exec, Pages pages, NodeLog log) {
    StateMachine machine =
        exec == null
            ? new KeyValueStore(settings.etcd().quotaBytes())
            : new ExecMachine(exec, log::warn);
    MachineFaults faults = settings.experiments().faults() ? new MachineFaults() : null;
    NodeClock clock = faults == null ? NodeClock.SYSTEM : faults.clock();
    AccessFile access = new AccessFile(settings.data());
    Node node = new Node(settings.id(), clock, access.exists() ? access.read() : null);
    NodeStarter starter = new DiskNodeStarter(node, settings, faults, machine);
    return serve(settings, node, machine, faults, starter, pages, log);
  }

  /// Serves a node that `starter` runs. Tests give nodes without a disk.
  static NodeServer serve(
      NodeSettings settings,
      Node node,
      @Nullable StateMachine machine,
      @Nullable MachineFaults faults,
      NodeStarter starter,
      Pages pages,
      NodeLog log) {
    settings.check();
    new ReadyFile(settings.readyFile()).check();
    LibraryLogging.redirect(log::warn);
    if (!Bypass.IS_ON) {
      log.accept(Bypass.VARIABLE + "=off: all messages pass through grpc-java");
    }
    NodeServer server = new NodeServer(settings, node, machine, pages, log);
    try {
      server.open(starter, faults);
      return server;
    } catch (RuntimeException e) {
      server.close();
      throw e;
    }
  }

  private void open(NodeStarter starter, @Nullable MachineFaults machineFaults) {
    LinkFaults faults = new LinkFaults(settings.id());
    MessageCounts traffic = new MessageCounts();
    PacketFilter packets = settings.experiments().packets() ? packetFilter() : null;
    FaultControl control =
        new FaultControl(
            settings.id(),
            knownMembers.members().keySet(),
            settings.experiments().faults(),
            faults,
            packets,
            machineFaults);
    LocalMember served =
        new LocalMember(
            node,
            new LocalMember.Names(
                settings.cluster(),
                settings.id(),
                knownMembers.members(),
                settings.etcd().isOfEtcdCommand()
                    ? new ConcurrentSkipListMap<>()
                    : knownMembers.members(),
                () -> attributes),
            new LocalMember.Links(
                control,
                traffic,
                ClientCredentials.of(settings.outgoing())
                    .withToken(() -> node.access().users().nodeToken()),
                peering::conflicts),
            program,
            store,
            CommandSize.limit(settings.etcd().requestBytesMax()));

    PeerAdmin admin = new PeerAdmin(served, io);
    taken.push(admin::close);
    EventClock clock = new EventClock();
    BooleanSupplier programFails = program == null ? () -> false : program.health()::fails;
    NodeFeed feed = new NodeFeed(settings.id(), faults, clock, programFails);
    LocalEvents events = new LocalEvents(settings.id(), feed, node, control::dropsPackets, clock);
    LivePage page =
        new LivePage(
            pages.live(),
            new LiveEvents(knownMembers::members, served.credentials(), events, clock));
    Budget budget = new Budget(Runtime.getRuntime().maxMemory());
    Connections connections =
        new Connections(budget, Connections.CLIENTS_MAX, io.group().next(), log::warn);
    new ConnectionLimit(connections, node.duties(), background).start();
    LastingRefusals refusals = new LastingRefusals(budget);
    DutyState requests = node.duties().add(Duty.ACCEPT_REQUESTS);
    background.every(Duration.ofSeconds(1), () -> refusals.reportTo(requests));
    node.duties().add(() -> traffic.corruptMessages().report(System.nanoTime()));
    node.duties()
        .add(() ->
            log.blockedTime().map(it -> new DutyReport(Duty.WRITE_LOG_LINES, it.toMillis(), "")));
    HttpPort operatorPort =
        bindPorts(served, admin, page, peerService(faults, traffic), connections);
    // Not earlier: if this node is started twice, the second process finds its ports in use, and
    // must leave the file of the first one.
    new ReadyFile(settings.readyFile()).delete();
    beginProgram();

    GrpcTransport transport =
        new GrpcTransport(
            new GrpcTransport.Sender(peering::greeting, peering::proofFor, settings.outgoing()),
            io,
            faults,
            traffic,
            feed::sends,
            log::warn,
            peering);
    taken.push(transport::close);

    knownMembers.connect(transport);

    taken.push(accessCopy::close);
    starter.start(transport, listener(feed), taken::push);
    new SlowDiskLog(
            node.counters(), settings.data(), settings.timing().electionTimeout(), log::warn)
        .start(io);
    if (packets != null) {
      releasePackets(packets);
      taken.push(() -> releasePackets(packets));
    }
    if (program != null) {
      new ProgramHealthCheck(served, program, admin, log::warn).start(background);
    }
    peering.start(admin, listening);
    taken.push(this::saveProgramState);
    taken.push(() -> finishRequests(connections));
    taken.push(() -> handOver(traffic));
    operatorPort.start();
    new ReadyFile(settings.readyFile()).write(readyLine());
  }

  /// Binds all ports. All of them answer at once, except the port for operators.
  private HttpPort bindPorts(
      LocalMember served,
      PeerAdmin admin,
      LivePage page,
      PeerService peers,
      Connections connections) {
    NodeCertificates certificates = new NodeCertificates(settings);
    certificates.follow(io, log::warn);
    certificates.guard(node.duties());
    NodeTls tls = settings.network().tls();
    String scheme = tls != null && tls.mode() == NodeTls.Mode.REQUIRE ? "https" : "http";
    HealthService health =
        new HealthService(
            served,
            admin::health,
            settings.etcd().quotaBytes(),
            new TcpRetransmissions()::percent,
            certificates::expiries);
    NodeServices layer =
        new NodeServices(
            served, settings.etcd(), scheme, admin, health, peering, io, background, log);
    if (settings.etcd().isOfEtcdCommand()) {
      layer.keepAttributesIn(settings.data(), log::warn);
    }
    taken.push(layer::close);
    var _ = layer.assembled().expulsion().thenAccept(expulsion::complete);
    NodeMetrics metrics =
        new NodeMetrics(served, layer, settings.etcd(), certificates, connections);
    RouteTable routes =
        new RouteTable(served, settings.etcd(), layer, page, pages.login(), metrics);
    NodePorts ports = new NodePorts(settings, routes, io, connections, log, taken::push);
    listening = ports.openForNodes(peers, knownMembers::noteReached);
    knownMembers.listening(listening);
    attributes = settings.etcd().attributesAt(ports.openForClients());
    ports.openForMonitoring();
    HttpPort operators = ports.openForOperators();
    http = http.withPort(operators.port());
    return operators;
  }

  private PeerService peerService(LinkFaults faults, MessageCounts traffic) {
    return new PeerService(
        peering::answerTo,
        peering.admission(),
        faults,
        traffic,
        new MessageDelay(settings.timing().messageDelay(), io::schedule),
        peering::receive,
        log::warn);
  }

  private void beginProgram() {
    if (program != null) {
      taken.push(program::close);
      String obstacle = program.begin();
      if (obstacle != null) {
        // The reason may be temporary, so a supervisor may start the node again.
        throw ClusterException.local(obstacle, "correct --exec, or start the node again");
      }
    }
  }

  private PacketFilter packetFilter() {
    return new PacketFilter(
        settings.cluster(),
        settings.id(),
        knownMembers::links,
        settings.network().http().port(),
        log);
  }

  /// Removes the rules that drop packets. This is done when the node stops, and when it starts,
  /// because a killed process leaves its rules behind.
  private void releasePackets(PacketFilter packets) {
    try {
      packets.clear();
    } catch (RequestException e) {
      log.warn(e.problem().line());
    }
  }

  private NodeListener listener(NodeFeed feed) {
    return new NodeListener() {
      @Override
      public void starts(NodeLoop loop, Duration tick, Runnable wake) {
        feed.starts(loop, tick.toNanos() / 1_000, wake);
      }

      @Override
      public void arrived(List<Input> inputs) {
        feed.arrived(inputs);
      }

      @Override
      public void turned() {
        feed.turned();
        accessCopy.turned();
      }

      @Override
      public void begins(long ofDirectory) {
        peering.begin(ofDirectory);
      }

      @Override
      public NodeLog log() {
        return log;
      }

      @Override
      public void membersChanged(Configuration members) {
        knownMembers.follow(members);
      }

      @Override
      public void repairsFrom(Configuration committed) {
        knownMembers.connectToFormer(committed);
      }

      @Override
      public void halted(String reason, Throwable cause) {
        log.error("halted: " + reason);
        halted.complete(reason);
      }
    };
  }

  /// The line to print once the node serves.
  public String readyLine() {
    boolean here = listening.equals(address());
    return "raftctl node %s serves %s%s (http %s, cluster %s, data %s)"
        .formatted(
            settings.id(),
            address(),
            here ? "" : ", listening on " + listening,
            http,
            settings.cluster(),
            settings.data().toAbsolutePath().normalize());
  }

  /// The address on which the node listens for clients and peers. Others may use another address,
  /// as with 0.0.0.0 or in a container.
  public Address listening() {
    return listening;
  }

  /// The address at which clients and peers reach the node.
  public Address address() {
    return knownMembers.own();
  }

  /// The name and addresses of this node, as clients of etcd see them.
  public MemberAttributes attributes() {
    return attributes;
  }

  public boolean hasPeers() {
    return knownMembers.members().size() > 1;
  }

  /// The address at which operators reach the node.
  public Address http() {
    return http;
  }

  /// Completes when the node is [ready][Readiness] for the first time.
  public CompletableFuture<?> ready() {
    return ready;
  }

  /// Completes with the reason if the node stops because of a failure. The process should end then.
  public CompletableFuture<String> halted() {
    return halted;
  }

  /// Completes if the cluster does not accept this node as a member. The process should end then.
  public CompletableFuture<Expulsion> expulsion() {
    return expulsion;
  }

  /// Completes if the data of this node are not those of its peers' cluster. The node runs on.
  public CompletableFuture<Void> mismatched() {
    return peering.mismatched();
  }

  /// A stopping leader first hands the leadership to another node, which saves clients the wait for
  /// an election. The leader stops even if no node takes over in time, or if its disk fails
  /// meanwhile. A node that has halted answers no more requests until it is closed.
  ///
  /// If the whole cluster stops, no node can take over, so the wait ends with their connections.
  private void handOver(MessageCounts traffic) {
    NodeStatus before = node.status();
    if (!before.leads() || !hasPeers()) {
      return;
    }
    Duration limit = HAND_OVER_MAX.plus(settings.timing().messageDelay().multipliedBy(4));
    CompletableFuture<Answer> over =
        node.request(new NodeRequest.Transfer(null), limit, Cancellation.NEVER);
    CompletableFuture<?> isAlone =
        node.when(now ->
            !now.members().hasQuorum(id -> id.equals(now.id()) || traffic.linkFailure(id) == null));
    CompletableFuture.anyOf(over, isAlone, halted).join();
    if (over.getNow(null) instanceof Answer.Done done) {
      log.accept("handed over to " + done.reply().text());
      // The new leader sends entries on a new connection, which this node refuses once it drains.
      // Without these entries, the reads in progress could not be answered.
      CompletableFuture<?> followed = node.when(now -> now.log().lastTerm() > before.term());
      await(CompletableFuture.anyOf(followed, isAlone, halted), limit);
    }
  }

  private void finishRequests(Connections connections) {
    CompletableFuture<?> finished = CompletableFuture.anyOf(connections.drain(), halted);
    await(finished, LEADERLESS_FINISH_MAX.plus(settings.timing().messageDelay().multipliedBy(4)));
    if (node.status().leader() != null) {
      await(finished, FINISH_MAX.minus(LEADERLESS_FINISH_MAX));
    }
  }

  /// The next start may be that of a new version of the program, which must not get the commands
  /// that this one has answered.
  private void saveProgramState() {
    SnapshotSaver saver = node.saver();
    if (program != null && program.savable() && saver != null) {
      CompletableFuture<Boolean> isSaved = saver.save().handle((_, failure) -> failure == null);
      await(CompletableFuture.anyOf(isSaved, halted), LAST_SNAPSHOT_MAX);
      if (!isSaved.getNow(false)) {
        log.warn("stops without a new snapshot, so the program gets its last commands again");
      }
    }
  }

  private static void await(CompletableFuture<?> event, Duration limit) {
    event.copy().completeOnTimeout(null, limit.toMillis(), TimeUnit.MILLISECONDS).join();
  }

  /// Ends the readiness, hands over the leadership, answers the requests in progress, stops the
  /// node, and closes the ports. The ports are closed last, so that the clients of commands that
  /// are still pending learn that their outcome is unknown. Nothing of the node writes afterwards.
  @Override
  public synchronized void close() {
    node.beginStop();
    while (!taken.isEmpty()) {
      taken.pop().run();
    }
  }
}
