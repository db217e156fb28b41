package io.raftctl.lab.cluster;

import io.raftctl.api.ClusterException;
import io.raftctl.api.Deadline;
import io.raftctl.api.file.AtExit;
import io.raftctl.api.status.Members;
import io.raftctl.api.status.Observation;
import io.raftctl.client.AdminClient;
import io.raftctl.client.Endpoints;
import io.raftctl.client.ReadReply;
import io.raftctl.lab.cluster.directory.ClusterCertificates;
import io.raftctl.lab.cluster.directory.ClusterDescription;
import io.raftctl.lab.cluster.directory.ClusterDirectory;
import io.raftctl.lab.cluster.directory.ClusterPreparation;
import io.raftctl.lab.cluster.directory.ClusterRegistry;
import io.raftctl.lab.cluster.directory.NodeDescription;
import io.raftctl.lab.cluster.observed.ClusterObserver;
import io.raftctl.lab.cluster.observed.NodeProbe;
import io.raftctl.lab.cluster.observed.Parallel;
import io.raftctl.lab.cluster.process.NodeProgram;
import io.raftctl.lab.cluster.process.Polling;
import io.raftctl.security.ClientCredentials;
import io.raftctl.system.process.ProcessIdentity;
import io.raftctl.system.process.Signal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A cluster whose nodes are processes of this machine.
///
/// The process that starts a cluster without `--detach` is its supervisor. There, [#close] ends the
/// nodes. If the supervisor is killed, the nodes end by themselves. A process that attaches can
/// observe and break the nodes; there, [#close] has no effect. Any thread may call.
public final class LocalCluster implements AutoCloseable {

  private static final Duration READY_TIMEOUT = Duration.ofSeconds(60);

  private static final Duration SUPERVISOR_TIMEOUT = Duration.ofSeconds(20);
  private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(20);
  private static final Duration MEMBERS_TIMEOUT = Duration.ofSeconds(2);

  private final ClusterDirectory directory;
  private final ClusterRegistry registry;
  private final NodeProgram program;
  private final boolean supervising;
  private final NodeProbe near;
  private final ClusterObserver watch;
  private final ClusterLinks links;
  private final ListedNodes listed;
  private final ClusterMembers members;
  private final TimedFaults timedFaults;
  private volatile BiConsumer<NodeProcess, OptionalInt> endListener = (node, code) -> {};
  private final AtExit atExit = new AtExit("end of cluster", this::closeQuietly);
  private final Object launching = new Object(); // Held during the start of a process.
  private volatile boolean ending; // Set under `launching`, so that no node starts afterwards.

  /// @param supervising whether this process is about to start the nodes; otherwise it attaches
  LocalCluster(
      ClusterDescription description,
      ClusterRegistry registry,
      NodeProgram program,
      ClientCredentials credentials,
      boolean supervising) {
    this.directory = new ClusterDirectory(description.directory());
    this.registry = registry;
    this.program = program;
    this.supervising = supervising;
    this.near = new NodeProbe(Duration.ofSeconds(1), credentials);
    this.watch = new ClusterObserver(near);
    this.links = new ClusterLinks(this);
    boolean detached = description.detached();
    this.listed =
        new ListedNodes(description, registry, node -> new NodeProcess(node, this, detached));
    this.members = new ClusterMembers(this);
    this.timedFaults = new TimedFaults(this);
  }

  /// The command line for a start of a node. It may write files that the node needs.
  List<String> command(NodeDescription node, ClusterDescription now, boolean endsWithParent) {
    List<String> peerOptions = now.peerOptions(node.id());
    Path ready = directory.readyFile(node.id());
    List<String> words =
        new ArrayList<>(program.command(node, now.cluster(), peerOptions, ready, endsWithParent));
    words.addAll(now.timeOptions());
    if (now.paper()) {
      words.add("--paper");
    }
    words.addAll(directory.programOptions());
    words.addAll(new ClusterCertificates(directory.path()).options(node.id()));
    return words;
  }

  /// Starts a cluster, and returns once every node serves. A failed start leaves no process behind.
  /// From its first node on, the cluster ends with this process.
  ///
  /// @param preparation called once, when the directory is reserved
  public static LocalCluster start(
      ClusterPlan plan,
      ClusterRegistry registry,
      NodeProgram program,
      ClusterPreparation preparation) {
    return new ClusterStart(plan, registry, program, preparation).run();
  }

  /// Attaches to a detached cluster.
  public static LocalCluster attach(
      ClusterDescription description, ClusterRegistry registry, NodeProgram program) {
    ClientCredentials credentials = new ClusterDirectory(description.directory()).credentials();
    return new LocalCluster(description, registry, program, credentials, false);
  }

  /// Ends a running cluster of any process. Its data stay, unless it is ephemeral.
  public static void stop(
      ClusterDescription description, ClusterRegistry registry, NodeProgram program) {
    ProcessIdentity supervisor = description.supervisor();
    if (supervisor == null || !supervisor.alive()) {
      LocalCluster detached = attach(description, registry, program);
      detached.members.dropRemoved(Duration.ZERO);
      detached.stopAll();
      return;
    }
    Signal.TERM.sendTo(supervisor);
    if (!Polling.untilOrFail(SUPERVISOR_TIMEOUT, () -> !supervisor.alive())) {
      throw ClusterException.unavailable(
          "process " + supervisor.pid() + ", which runs the cluster, does not end",
          "end it with: kill -9 " + supervisor.pid());
    }
    // On Windows the signal has killed the supervisor before it could clean up.
    if (!Signal.canBeHandled()) {
      attach(description, registry, program).stopAll();
    }
  }

  public ClusterDescription description() {
    return listed.description();
  }

  ClusterDirectory directory() {
    return directory;
  }

  ListedNodes listed() {
    return listed;
  }

  public ClusterLinks links() {
    return links;
  }

  public TimedFaults timedFaults() {
    return timedFaults;
  }

  public ClusterMembers members() {
    return members;
  }

  public List<NodeProcess> nodes() {
    return listed.all();
  }

  public Optional<NodeProcess> node(String id) {
    return listed.node(id);
  }

  /// The addresses in the order in which a client should try them: the leader, then other running
  /// nodes, then nodes that cannot answer. A deposed leader could take a command that it cannot
  /// commit.
  public List<String> endpoints() {
    String leader = observe().leader().map(Observation.Leader::id).orElse("");
    return nodes().stream()
        .sorted(
            Comparator.comparing((NodeProcess node) -> !node.id().equals(leader))
                .thenComparing(NodeProcess::state))
        .map(NodeProcess::address)
        .toList();
  }

  /// The same addresses with the [#credentials].
  ///
  /// @param source as in [Endpoints]
  public Endpoints endpoints(String source) {
    return Endpoints.parse(endpoints(), source).with(credentials());
  }

  /// The credentials with which this process controls the nodes.
  public ClientCredentials credentials() {
    return near.credentials();
  }

  /// Calls `listener` for each process that ends without a request from this session.
  public void onUnexpectedEndOfNode(BiConsumer<NodeProcess, OptionalInt> listener) {
    endListener = listener;
  }

  /// Takes over changes that other sessions have made. Only an attached cluster has other sessions.
  public void catchUp() {
    if (!supervising) {
      listed.catchUp();
      links.catchUp();
    }
  }

  /// Asks all running nodes for their state, at the same time.
  public Observation observe() {
    catchUp();
    SortedMap<String, String> running = new TreeMap<>();
    for (NodeProcess node : nodes()) {
      if (node.state() == NodeProcess.State.RUNNING) {
        running.put(node.id(), node.address());
      }
    }
    return watch.look(running, ids());
  }

  /// The members by the last observation; null if no node has ever answered.
  @Nullable Members known() {
    return watch.members();
  }

  /// Observes the nodes until `wanted` is true or the time is over. Returns the last observation.
  public Observation await(Predicate<Observation> wanted, Duration timeout) {
    AtomicReference<Observation> last = new AtomicReference<>();
    var _ = Polling.untilOrFail(timeout, () -> wanted.test(last.updateAndGet(_ -> observe())));
    return Objects.requireNonNull(last.get());
  }

  public List<String> ids() {
    return nodes().stream().map(NodeProcess::id).toList();
  }

  /// The ids of the nodes that run and are not paused.
  public List<String> running() {
    return nodes().stream()
        .filter(node -> node.state() == NodeProcess.State.RUNNING)
        .map(NodeProcess::id)
        .toList();
  }

  /// A client of this cluster.
  ///
  /// @param usual the time limit of its requests at the usual speed
  AdminClient client(Duration usual) {
    return new AdminClient(endpoints("prompt"), description().stretched(usual));
  }

  /// Starts a node, and returns once it serves. Returns false if it was running, for example
  /// because another session has started it.
  public boolean start(NodeProcess node) {
    if (!launch(node)) {
      return false;
    }
    try {
      node.awaitReady(Deadline.after(READY_TIMEOUT));
      return true;
    } catch (ClusterException e) {
      node.kill();
      listed.save();
      throw e;
    }
  }

  /// Starts the process of a node. Returns false if it has one.
  boolean launch(NodeProcess node) {
    synchronized (launching) {
      if (ending) {
        throw isEnding();
      }
      return listed.start(node);
    }
  }

  /// Whether the cluster is ending or has ended. The state of its nodes has no meaning then.
  public boolean ending() {
    return ending;
  }

  /// Kills a node. Returns false if it was down.
  public boolean kill(NodeProcess node) {
    boolean done = node.kill();
    listed.save();
    return done;
  }

  /// Stops a node. Returns false if it was down.
  public boolean stop(NodeProcess node) {
    boolean done = node.stop();
    listed.save();
    return done;
  }

  /// Stops a node, which must end by itself in this time. Returns false if it was down.
  ///
  /// @throws ClusterException if the node has not ended; it is then killed
  public boolean stop(NodeProcess node, Duration atMost) {
    boolean done = node.terminate(atMost);
    if (kill(node)) {
      throw ClusterException.negative(
          "node " + node.id() + " did not end within " + atMost.toSeconds() + "s of SIGTERM", "");
    }
    return done;
  }

  /// The keys that start with `prefix`, read from the leader; empty if it does not answer soon.
  public List<String> keys(String leader, String prefix) {
    return node(leader)
        .flatMap(node -> near.ask(node.address(), it -> it.query("keys " + prefix, "linearizable")))
        .filter(ReadReply::ok)
        .map(ReadReply::reply)
        .map(reply -> reply.lines().toList())
        .orElse(List.of());
  }

  /// Keeps the directory of an ephemeral cluster, unless the cluster is ending.
  public void keep() {
    if (!ending) {
      listed.change(ClusterDescription::kept);
    }
  }

  /// Lets the nodes run on without this process; for `--detach`.
  public synchronized void detach() {
    listed.change(ClusterDescription::detachedFromSupervisor);
    listed.close();
    atExit.unset();
  }

  /// Ends all nodes, also those of a detached cluster.
  public void stopAll() {
    synchronized (launching) {
      ending = true;
    }
    stopAllThatRun();
    atExit.unset();
  }

  private synchronized void stopAllThatRun() {
    if (listed.isClosed()) {
      return;
    }
    listed.catchUp();
    if (description().detached() && description().hasKeeper()) {
      listed.change(FaultKeeper::end);
    }
    Parallel.map(nodes(), NodeProcess::stop);
    noteStopped();
    if (description().ephemeral()) {
      discard();
    }
  }

  /// Notes in `cluster.json` that all nodes have ended. If an ephemeral cluster has a supervisor,
  /// the file stays as it is: while it names a running supervisor, other processes do not delete
  /// the cluster.
  private void noteStopped() {
    boolean guarded = description().ephemeral() && description().supervisor() != null;
    if (!guarded && directory.holdsCluster()) { // The directory may have been deleted.
      listed.change(ClusterDescription::stopped);
    }
    listed.close();
  }

  /// Deletes a cluster whose nodes have ended. The logs stay if an error has named one of them.
  synchronized void discard() {
    if (nodes().stream().anyMatch(NodeProcess::logNamed)) {
      directory.deleteExceptLogs();
    } else {
      directory.delete();
    }
    ClusterDescription ended = description();
    registry.remove(ended.name(), ended.directory());
  }

  @Override
  public void close() {
    boolean isOpen;
    synchronized (this) { // Waits while the nodes are ending.
      isOpen = !listed.isClosed();
    }
    if (supervising && isOpen) {
      members.dropRemoved(Duration.ZERO);
      stopAll();
    }
  }

  private void closeQuietly() {
    try {
      close();
    } catch (ClusterException e) {
      // The process is ending, and the nodes end with it.
    }
  }

  /// Makes the cluster end with this process. Returns false if the process is ending already.
  boolean endWithProcess() {
    return atExit.set();
  }

  void startAll() {
    nodes().forEach(this::launch);
    Deadline deadline = Deadline.after(READY_TIMEOUT);
    ClusterException refusal = null;
    for (NodeProcess node : nodes()) {
      try {
        node.awaitReady(deadline);
      } catch (ClusterException e) {
        if (!node.expelled()) {
          throw e;
        }
        refusal = e;
      }
    }
    if (refusal != null) {
      dropThoseRemoved(refusal);
    }
  }

  /// Takes nodes out of `cluster.json` that were removed while no session was open. Such a node
  /// ends at its start.
  private void dropThoseRemoved(ClusterException refusal) {
    members.dropRemoved(LEADER_TIMEOUT);
    if (nodes().stream().anyMatch(NodeProcess::expelled)) {
      throw refusal;
    }
  }

  /// Ends all nodes after a failed start. Their log files stay.
  synchronized void abandon() {
    nodes().forEach(NodeProcess::kill);
    noteStopped();
  }

  /// Called if a process ends without a request from this session.
  ///
  /// @param code its exit code, if that is known
  void onUnexpectedEnd(NodeProcess node, OptionalInt code) {
    Thread.ofVirtual().name("end of node " + node.id()).start(() -> noteEnd(node, code));
  }

  /// The node may have ended because it is not a member any more. It is then taken out of
  /// `cluster.json`, too.
  private void noteEnd(NodeProcess node, OptionalInt code) {
    try {
      if (node.expelled()) {
        members.dropRemoved(LEADER_TIMEOUT);
      } else if (code.isEmpty()) {
        // Another process started the node, so the reason of its end is unknown.
        members.dropRemoved(MEMBERS_TIMEOUT);
      }
      endListener.accept(node, code);
      listed.save();
    } catch (ClusterException e) {
      // `cluster.json` then names a process that does not run, which readers can detect.
    }
  }

  static ClusterException isEnding() {
    return ClusterException.unavailable(
        "the cluster is ending", "start it again with 'raftctl local-cluster'");
  }
}
