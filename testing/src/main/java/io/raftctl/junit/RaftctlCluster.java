package io.raftctl.junit;

import static org.junit.platform.commons.support.AnnotationSupport.findAnnotatedFieldValues;

import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.opentest4j.TestAbortedException;

/// A cluster of raftctl for tests, which can also break it. It speaks the protocol of etcd.
///
/// ```java
/// @RegisterExtension static final RaftctlCluster cluster = RaftctlCluster.of(3);
///
/// @Test
/// void clientSurvivesTheLossOfTheLeader() {
///   cluster.kill(cluster.leader());
///   …
/// }
/// ```
///
/// In a static field, one cluster serves all tests of the class. In an instance field, each test
/// gets a new one. The cluster has a leader when the tests begin. After a failed test, the logs of
/// the nodes are kept, and a line on standard error says where.
///
/// The nodes are processes on free ports of this machine, and end with this process, even if it is
/// killed. Any thread may call the methods. They throw an [IllegalStateException] if a node does
/// not do what they ask for, or if the cluster does not run.
public final class RaftctlCluster
    implements BeforeAllCallback,
        BeforeEachCallback,
        AfterEachCallback,
        AfterAllCallback,
        AutoCloseable {
  private static final int NODES_MAX = 9;
  private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(20);

  private final int size;

  /// The nodes while the cluster runs; guarded by this, like the other fields.
  private Optional<StartedNodes> running = Optional.empty();

  /// The tests and test classes under way, by their unique ids. The first one starts the cluster,
  /// and the last one ends it. JUnit may report the end of a test whose start it has not reported,
  /// because another extension failed before this one.
  private final Set<String> users = new HashSet<>();

  /// The test classes under way that have this cluster in an instance field. Such a class becomes a
  /// user only if it uses the cluster outside of a test, as in `@BeforeAll`.
  private final List<String> classes = new ArrayList<>();

  private boolean failed;

  private RaftctlCluster(int size) {
    if (size < 1 || size > NODES_MAX) {
      throw new IllegalArgumentException("a cluster has 1 to " + NODES_MAX + " nodes, not " + size);
    }
    this.size = size;
  }

  /// A cluster for a field with `@RegisterExtension`, which starts with the tests.
  ///
  /// @param nodes the number of nodes, 1 to 9; with three, one may fail
  public static RaftctlCluster of(int nodes) {
    return new RaftctlCluster(nodes);
  }

  /// Starts a cluster at once. Its user closes it.
  ///
  /// @param nodes the number of nodes, 1 to 9
  public static RaftctlCluster start(int nodes) {
    RaftctlCluster cluster = new RaftctlCluster(nodes);
    cluster.begin("start");
    return cluster;
  }

  /// The addresses of all nodes for clients, such as `http://127.0.0.1:20011`.
  public List<URI> endpoints() {
    return nodes().stream().map(RaftctlNode::endpoint).toList();
  }

  /// All nodes, whether they run or not.
  public List<RaftctlNode> nodes() {
    return cluster().nodes();
  }

  /// The leader. If there is none at the moment, this method waits for one like [#awaitLeader()].
  public RaftctlNode leader() {
    return awaitLeader();
  }

  /// Waits until a running node leads and reaches a majority, for up to 20 seconds.
  public RaftctlNode awaitLeader() {
    return cluster().awaitLeader(LEADER_TIMEOUT);
  }

  /// Ends a node without warning, like a crash. Its data stay.
  public void kill(RaftctlNode node) {
    node.kill();
  }

  /// Starts a killed node again, or ends the pause of a paused one, and returns once it serves. The
  /// node keeps its address and its data.
  public void start(RaftctlNode node) {
    cluster().start(node);
  }

  /// Freezes a node: its connections stay open, but it does not answer.
  public void pause(RaftctlNode node) {
    node.pause();
  }

  /// Ends a pause.
  public void resume(RaftctlNode node) {
    cluster().resume(node);
  }

  /// Cuts all links between nodes of different sides, and heals all others. Nodes that are not
  /// named form one more side, so `partition(List.of(leader()))` isolates the leader. Clients still
  /// reach all nodes. The partition includes nodes that are down or paused: as soon as they are
  /// started or resumed, they stop sending to other sides.
  @SafeVarargs
  public final void partition(Collection<RaftctlNode>... sides) {
    List<Collection<RaftctlNode>> all = new ArrayList<>();
    for (Collection<RaftctlNode> side : sides) {
      all.add(side);
    }
    cluster().partition(all);
  }

  /// Restores all links.
  public void heal() {
    cluster().partition(List.of());
  }

  private synchronized StartedNodes cluster() {
    if (users.isEmpty() && !classes.isEmpty()) {
      begin(classes.get(classes.size() - 1));
    }
    return running.orElseThrow(() ->
        new IllegalStateException(
            "the cluster does not run: put it into a field with @RegisterExtension, or use"
                + " RaftctlCluster.start"));
  }

  private synchronized void begin(String user) {
    if (running.isEmpty()) {
      running = Optional.of(StartedNodes.start(size, LEADER_TIMEOUT));
      failed = false;
    }
    users.add(user);
  }

  private synchronized void end(ExtensionContext context) {
    // A test that is skipped by an assumption also ends with an exception.
    failed |= context.getExecutionException().filter(it -> !isSkipped(it)).isPresent();
    users.remove(context.getUniqueId());
    classes.remove(context.getUniqueId());
    if (users.isEmpty()) {
      close();
    }
  }

  private static boolean isSkipped(Throwable end) {
    return end instanceof TestAbortedException;
  }

  /// Ends the nodes and deletes their data. JUnit does this for a cluster in a field.
  @Override
  public synchronized void close() {
    Optional<StartedNodes> ended = running;
    running = Optional.empty();
    users.clear();
    ended.ifPresent(cluster -> cluster.end(failed));
  }

  @Override
  public synchronized void beforeAll(ExtensionContext context) {
    if (isInInstanceField(context)) {
      classes.add(context.getUniqueId());
    } else {
      begin(context.getUniqueId());
    }
  }

  /// With the lifecycle `PER_CLASS`, JUnit also reports the start of a class, and of the classes
  /// nested in it, to extensions in instance fields.
  private boolean isInInstanceField(ExtensionContext context) {
    return context.getTestInstances().stream()
            .flatMap(instances -> instances.getAllInstances().stream())
            .flatMap(it -> findAnnotatedFieldValues(it, RegisterExtension.class).stream())
            .anyMatch(this::equals)
        || context.getParent().filter(this::isInInstanceField).isPresent();
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    begin(context.getUniqueId());
  }

  @Override
  public void afterEach(ExtensionContext context) {
    end(context);
  }

  @Override
  public void afterAll(ExtensionContext context) {
    end(context);
  }
}
