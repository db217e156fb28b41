package io.raftctl.lab.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.raftctl.api.ClusterException;
import io.raftctl.api.ErrorCode;
import io.raftctl.lab.cluster.directory.ClusterDescription;
import io.raftctl.lab.cluster.directory.ClusterDescription.State;
import io.raftctl.lab.cluster.directory.ClusterDirectory;
import io.raftctl.lab.cluster.directory.ClusterPreparation;
import io.raftctl.lab.cluster.directory.ClusterRegistry;
import io.raftctl.lab.cluster.directory.NodeDescription;
import io.raftctl.lab.cluster.directory.Ports;
import io.raftctl.lab.cluster.process.NodeProgram;
import io.raftctl.system.file.LocalFiles;
import io.raftctl.system.process.ProcessIdentity;
import io.raftctl.system.process.Signal;
import io.raftctl.testing.Await;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.Slow;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Slow
@LongRun
class LocalClusterTest {
  @TempDir private Path folder;
  private ClusterRegistry registry;

  @BeforeEach
  void emptyRegistry() {
    registry = new ClusterRegistry(folder.resolve("state"));
  }

  @Test
  void allNodesStartAndEnd() throws Exception {
    ClusterDescription running;
    try (LocalCluster cluster = start(plan("demo"))) {
      running = cluster.description();
      assertThat(running.nodes()).hasSize(3).allMatch(NodeDescription::running);
      assertThat(running.state()).isEqualTo(State.SUPERVISED);
      assertThat(running.cluster()).startsWith("demo-");
    }
    assertThat(running.nodes()).noneMatch(NodeDescription::running);
    assertThat(read("demo").state()).isEqualTo(State.STOPPED);
  }

  @Test
  void continuesWithTheSameClusterIdAndPorts() throws Exception {
    ClusterDescription first;
    try (LocalCluster cluster = start(plan("demo"))) {
      first = cluster.description();
    }
    try (LocalCluster cluster = start(plan("demo"))) {
      assertThat(cluster.description().cluster()).isEqualTo(first.cluster());
      assertThat(cluster.description().endpoints()).isEqualTo(first.endpoints());
    }
  }

  @Test
  void secondClusterOfTheSameNameIsRefused() throws Exception {
    try (LocalCluster first = start(plan("demo"))) {
      ClusterPlan elsewhere = plan("demo", folder.resolve("elsewhere"));
      assertThatExceptionOfType(ClusterException.class)
          .isThrownBy(() -> start(elsewhere))
          .withMessageContaining("is already running in " + first.description().directory());
      assertThat(folder.resolve("elsewhere")).doesNotExist();
    }
  }

  @Test
  void simultaneousClustersHaveDifferentPorts() throws Exception {
    try (LocalCluster one = start(plan("one"));
        LocalCluster two = start(plan("two"))) {
      assertThat(one.endpoints()).doesNotContainAnyElementsOf(two.endpoints());
    }
  }

  @Test
  void anotherNumberOfNodesIsRefused() throws Exception {
    start(plan("demo")).close();
    ClusterPlan five =
        new ClusterPlan("demo", at("demo"), OptionalInt.of(5), OptionalInt.empty(), false, false);
    assertThatExceptionOfType(ClusterException.class)
        .isThrownBy(() -> start(five))
        .withMessageContaining("has 3 nodes, not 5");
  }

  @Test
  void namesThePortThatIsInUse() throws Exception {
    int port =
        IntStream.iterate(20_001, it -> it + 1)
            .filter(it -> new Ports(it, 1).firstTaken(_ -> false) == 0)
            .findFirst()
            .orElseThrow();
    try (ServerSocket taken = listenOn(port)) {
      assertThat(taken.isBound()).isTrue();
      ClusterPlan there =
          new ClusterPlan(
              "demo", at("demo"), OptionalInt.of(1), OptionalInt.of(port), false, false);
      assertThatExceptionOfType(ClusterException.class)
          .isThrownBy(() -> start(there))
          .withMessage("port " + port + " is in use");
    }
  }

  /// The claims stand for clusters that are just starting, so that no process listens yet.
  @Test
  void portsOfAStartingClusterAreNotChosenAgain() throws Exception {
    start(plan("old")).close();
    int port = read("old").basePort().orElseThrow();
    claim(plan("first", port));
    assertThatExceptionOfType(ClusterException.class)
        .isThrownBy(() -> claim(plan("second", port)))
        .withMessage("port " + port + " is in use");
    assertThat(claim(plan("old")).basePort().orElseThrow())
        .as("the old ports of a stopped cluster")
        .isNotEqualTo(port);
  }

  private ClusterDescription claim(ClusterPlan plan) {
    boolean _ = plan.directory().prepare();
    return new ClusterClaim(plan, registry).take(-1);
  }

  private ClusterPlan plan(String name, int port) {
    return new ClusterPlan(name, at(name), OptionalInt.of(1), OptionalInt.of(port), false, false);
  }

  @Test
  void directoryWithOtherFilesIsRefused() throws Exception {
    Path home = Files.createDirectories(folder.resolve("home"));
    Files.writeString(home.resolve("thesis.tex"), "years of work");
    assertThatExceptionOfType(ClusterException.class)
        .isThrownBy(() -> start(plan("demo", home)))
        .withMessageContaining("files that do not belong to a cluster");
    assertThat(home).isDirectoryContaining("glob:**/thesis.tex");
    try (var files = Files.list(home)) {
      assertThat(files).hasSize(1);
    }
  }

  @Test
  void programThatCannotRunIsRefused() throws Exception {
    ClusterPreparation nonsense =
        it -> new ClusterDirectory(it.directory()).writeProgram("no-such-program -l", "lines");
    assertThatExceptionOfType(ClusterException.class)
        .isThrownBy(() ->
            LocalCluster.start(plan("demo"), registry, ShellNode.readyThenWaiting(), nonsense))
        .withMessageContainingAll("'no-such-program -l' cannot be run", "not found");
    assertThat(registry.find("demo")).isEmpty();
    assertThat(folder.resolve("demo")).doesNotExist();

    ClusterPreparation cat =
        it -> new ClusterDirectory(it.directory()).writeProgram("cat", "lines");
    LocalCluster.start(plan("demo"), registry, ShellNode.readyThenWaiting(), cat).close();
  }

  @ParameterizedTest
  @CsvSource({"no-such-program 2>&1, not found", "no-such-program 2>/dev/null, exit code 127"})
  void programThatCannotRunIsRefusedWithAReasonWhereverItsErrorsGo(String command, String reason) {
    ClusterPreparation nonsense =
        it -> new ClusterDirectory(it.directory()).writeProgram(command, "lines");
    assertThatExceptionOfType(ClusterException.class)
        .isThrownBy(() ->
            LocalCluster.start(plan("demo"), registry, ShellNode.readyThenWaiting(), nonsense))
        .withMessageContainingAll("cannot be run", reason);
  }

  @Test
  void reportsTheOutputOfANodeThatFailsToStart() {
    ShellNode broken = new ShellNode("echo starting; echo 'raftctl: no such luck'; exit 6");
    assertThatExceptionOfType(ClusterException.class)
        .isThrownBy(
            () -> LocalCluster.start(plan("demo"), registry, broken, ClusterPreparation.NONE))
        .withMessageContaining("failed to start: starting / no such luck");
    assertThat(folder.resolve("demo")).isDirectoryContaining("glob:**/node-1.log");
  }

  /// The next command deletes ephemeral clusters that do not run.
  @Test
  void logsOfAnEphemeralClusterThatFailedToStartStay() throws Exception {
    ShellNode broken = new ShellNode("echo reason; echo 1; echo 2; echo 3; exit 6");
    ClusterDirectory place = at("raftctl-broken");
    ClusterPlan plan =
        new ClusterPlan("broken", place, OptionalInt.of(1), OptionalInt.empty(), true, false);
    Path log = place.log("1");
    assertThatExceptionOfType(ClusterException.class)
        .isThrownBy(() -> LocalCluster.start(plan, registry, broken, ClusterPreparation.NONE))
        .satisfies(e -> assertThat(e.problem().hint()).isEqualTo("its log is " + log));

    assertThat(registry.list()).isEmpty();
    registry.deleteAbandoned(folder);
    assertThat(log).hasContent("reason\n1\n2\n3");
    assertThat(place.path())
        .isDirectoryNotContaining(file -> !file.equals(log) && !file.endsWith(".gitignore"));
  }

  @Test
  void logOfANodeThatFailedToStartAgainOutlivesItsEphemeralCluster() throws Exception {
    Path broken = folder.resolve("broken");
    ShellNode failing =
        new ShellNode(
            "[ ! -e %s ] || { echo reason; exit 6; }; ".formatted(broken)
                + ShellNode.readyThenWaiting().script());
    Path log;
    try (LocalCluster cluster =
        LocalCluster.start(ephemeral("broken"), registry, failing, ClusterPreparation.NONE)) {
      NodeProcess node = cluster.nodes().getFirst();
      log = node.log();
      cluster.kill(node);
      Files.createFile(broken);
      assertThatExceptionOfType(ClusterException.class).isThrownBy(() -> cluster.start(node));
    }
    assertThat(log).content().endsWith("reason\n");
    Files.delete(log);
    LocalFiles.deleteIfUnused(log.getParent());
    assertThat(log.getParent()).doesNotExist();
  }

  @Test
  void choosesOtherPortsIfTheyAreTakenDuringTheStart() throws Exception {
    List<ServerSocket> faster = new CopyOnWriteArrayList<>();
    NodeProgram beaten =
        (node, cluster, peers, readyFile, endsWithParent) -> {
          if (!faster.isEmpty()) {
            return ShellNode.readyThenWaiting()
                .command(node, cluster, peers, readyFile, endsWithParent);
          }
          int port = Integer.parseInt(node.address().substring(node.address().indexOf(':') + 1));
          faster.add(listenOn(port));
          return List.of("/bin/sh", "-c", "exit 1");
        };
    ClusterPlan plan =
        new ClusterPlan("demo", at("demo"), OptionalInt.of(1), OptionalInt.empty(), true, false);
    try (LocalCluster cluster =
        LocalCluster.start(plan, registry, beaten, ClusterPreparation.NONE)) {
      assertThat(cluster.node("1").orElseThrow().address())
          .doesNotEndWith(":" + faster.getFirst().getLocalPort());
      assertThat(registry.list()).hasSize(1);
    } finally {
      for (ServerSocket socket : faster) {
        socket.close();
      }
    }
  }

  private static ServerSocket listenOn(int port) {
    try {
      return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void deletesAnEphemeralCluster() throws Exception {
    Path directory;
    try (LocalCluster cluster = start(ephemeral("gone"))) {
      directory = cluster.description().directory();
      assertThat(directory).exists();
    }
    assertThat(directory).doesNotExist();
    assertThat(registry.list()).isEmpty();
  }

  @Test
  void killsStopsPausesAndResumesANode() throws Exception {
    try (LocalCluster cluster = start(plan("demo"))) {
      NodeProcess node = cluster.nodes().getFirst();
      assertThat(node.pause()).isTrue();
      assertThat(node.state()).isEqualTo(NodeProcess.State.PAUSED);
      assertThat(node.pause()).isFalse();
      assertThat(node.resume()).isTrue();
      assertThat(node.state()).isEqualTo(NodeProcess.State.RUNNING);
      assertThat(cluster.kill(node)).isTrue();
      assertThat(cluster.kill(node)).isFalse();
      assertThat(read("demo").nodes().getFirst().process()).isNull();
      cluster.start(node);
      assertThat(node.state()).isEqualTo(NodeProcess.State.RUNNING);
      assertThat(cluster.stop(node)).isTrue();
      assertThat(node.state()).isEqualTo(NodeProcess.State.DOWN);
    }
  }

  @Test
  void endsPausedNodesToo() throws Exception {
    ClusterDescription running;
    try (LocalCluster cluster = start(plan("demo"))) {
      running = cluster.description();
      for (NodeProcess node : cluster.nodes()) {
        node.pause();
      }
    }
    assertThat(running.nodes()).noneMatch(NodeDescription::running);
  }

  @Test
  void reportsUnexpectedEndsOnly() throws Exception {
    try (LocalCluster cluster = start(plan("demo"))) {
      List<String> died = new CopyOnWriteArrayList<>();
      cluster.onUnexpectedEndOfNode((node, code) -> died.add(node.id() + " " + code.orElse(-1)));
      cluster.kill(cluster.nodes().get(0));
      ProcessIdentity second = cluster.description().nodes().get(1).process();
      assertThat(second).isNotNull();
      Signal.KILL.sendTo(second);
      Await.until("the death is reported", () -> died.equals(List.of("2 137")));
    }
  }

  @Test
  void detachedClusterOutlivesItsStarterAndCanBeAttached() throws Exception {
    ClusterPlan detached =
        new ClusterPlan("apart", at("apart"), OptionalInt.of(2), OptionalInt.empty(), false, true);
    LocalCluster starter = start(detached);
    starter.detach();
    starter.close();
    ClusterDescription found = registry.find("apart").getFirst();
    assertThat(found.state()).isEqualTo(State.DETACHED);
    assertThatExceptionOfType(ClusterException.class)
        .isThrownBy(() -> start(detached))
        .withMessageContaining("is already running, detached");

    LocalCluster attached = LocalCluster.attach(found, registry, ShellNode.readyThenWaiting());
    NodeProcess node = attached.nodes().getFirst();
    assertThat(attached.kill(node)).isTrue();
    attached.start(node);
    assertThat(node.pause()).isTrue();
    LocalCluster later = LocalCluster.attach(read("apart"), registry, ShellNode.readyThenWaiting());
    assertThat(later.nodes().getFirst().resume()).as("seen to be paused").isTrue();
    assertThat(read("apart").nodes()).allMatch(NodeDescription::running);
    attached.stopAll();
    assertThat(found.nodes()).noneMatch(NodeDescription::running);
    assertThat(read("apart").state()).isEqualTo(State.STOPPED);
  }

  /// Replaces node 1 by node 5 in the description of a stopped cluster, and returns the new one.
  private ClusterDescription change(ClusterDescription stopped) throws Exception {
    NodeDescription fifth = NodeDescription.in(at("demo"), "5", base(stopped), 4);
    return at("demo")
        .update(book -> book.withFounders().without(List.of("1")).with(fifth), stopped);
  }

  private static Ports base(ClusterDescription cluster) {
    return new Ports(cluster.basePort().orElseThrow(), Ports.BLOCK);
  }

  @Test
  void laterStartUsesTheCurrentMembers() throws Exception {
    start(plan("demo")).close();
    ClusterDescription changed = change(read("demo"));
    Map<String, List<String>> optionsByNode = new ConcurrentSkipListMap<>();
    NodeProgram noting =
        (node, cluster, peerOptions, readyFile, endsWithParent) -> {
          optionsByNode.put(node.id(), peerOptions);
          return ShellNode.readyThenWaiting()
              .command(node, cluster, peerOptions, readyFile, endsWithParent);
        };
    try (LocalCluster cluster =
        LocalCluster.start(plan("demo"), registry, noting, ClusterPreparation.NONE)) {
      assertThat(cluster.ids()).containsExactly("2", "3", "5");
      assertThat(cluster.description().endpoints()).isEqualTo(changed.endpoints());
      assertThat(optionsByNode.get("2")).containsExactly("--peers", changed.founders());
      String joins = cluster.node("2").orElseThrow().address();
      assertThat(optionsByNode.get("5").getLast()).startsWith(joins + ",");
    }
    assertThat(read("demo").founders()).isEqualTo(changed.founders());
    ClusterPlan three =
        new ClusterPlan("demo", at("demo"), OptionalInt.of(3), OptionalInt.empty(), false, false);
    start(three).close();
  }

  /// The log contains the addresses of the members, so these must not change.
  @Test
  void clusterWithChangedMembersKeepsItsPorts() throws Exception {
    start(plan("demo")).close();
    ClusterDescription changed = change(read("demo"));
    int base = changed.basePort().orElseThrow();
    ClusterPlan same =
        new ClusterPlan(
            "demo", at("demo"), OptionalInt.empty(), OptionalInt.of(base), false, false);
    start(same).close();
    ClusterPlan other =
        new ClusterPlan(
            "demo", at("demo"), OptionalInt.empty(), OptionalInt.of(base + 20), false, false);
    assertThatExceptionOfType(ClusterException.class)
        .isThrownBy(() -> start(other))
        .withMessage("the cluster demo cannot change its ports, because its log contains them");
    int taken = changed.nodes().getLast().port();
    try (ServerSocket socket = listenOn(taken)) {
      assertThat(socket.isBound()).isTrue();
      assertThatExceptionOfType(ClusterException.class)
          .isThrownBy(() -> start(plan("demo")))
          .withMessage(
              "port " + taken + " is in use, and the cluster demo cannot use another port");
    }
    start(plan("demo")).close();
  }

  /// Ctrl-C may interrupt a command at any moment, but its changes must be recorded.
  @Test
  void descriptionIsWrittenInSpiteOfAnInterrupt() throws Exception {
    try (LocalCluster cluster = start(plan("demo"))) {
      Thread.currentThread().interrupt();
      cluster.listed().change(ClusterDescription::withFounders);
      assertThat(Thread.interrupted()).as("still interrupted").isTrue();
      assertThat(read("demo").changed()).isTrue();
    }
  }

  @Test
  void membersCannotChangeWithoutALeader() throws Exception {
    try (LocalCluster cluster = start(plan("demo"))) {
      ClusterDescription before = read("demo");
      assertThatExceptionOfType(ClusterException.class)
          .isThrownBy(() -> cluster.members().add(null))
          .withMessage("there is no leader, which a change of the members needs")
          .matches(e -> e.problem().code() == ErrorCode.UNAVAILABLE);
      assertThatExceptionOfType(ClusterException.class)
          .isThrownBy(() -> cluster.members().remove(List.of(cluster.nodes().getFirst())))
          .matches(e -> e.problem().code() == ErrorCode.UNAVAILABLE);
      assertThat(read("demo")).isEqualTo(before);
      assertThat(cluster.running()).containsExactly("1", "2", "3");
    }
  }

  @Test
  void sessionsKeepNodesAddedByOtherSessions() throws Exception {
    ClusterPlan detached =
        new ClusterPlan("apart", at("apart"), OptionalInt.of(2), OptionalInt.empty(), false, true);
    start(detached).detach();
    LocalCluster one = LocalCluster.attach(read("apart"), registry, ShellNode.readyThenWaiting());
    LocalCluster two = LocalCluster.attach(read("apart"), registry, ShellNode.readyThenWaiting());
    NodeProcess third =
        one.listed().enlist(_ -> NodeDescription.in(at("apart"), "3", base(one.description()), 2));
    one.start(third);
    two.kill(two.node("1").orElseThrow());
    assertThat(two.ids()).containsExactly("1", "2", "3");
    assertThat(read("apart").nodes())
        .extracting(NodeDescription::running)
        .containsExactly(false, true, true);

    one.start(one.node("1").orElseThrow());
    two.observe();
    assertThat(two.running()).containsExactly("1", "2", "3");
    one.listed().change(book -> book.without(List.of("3")));
    two.observe();
    assertThat(two.ids()).containsExactly("1", "2");
    third.stop();
    one.stopAll();
    assertThat(read("apart").nodes()).noneMatch(NodeDescription::running);
  }

  @Test
  void nodeThatAnotherSessionHasStartedIsNotStartedAgain() throws Exception {
    ClusterPlan detached =
        new ClusterPlan("apart", at("apart"), OptionalInt.of(2), OptionalInt.empty(), false, true);
    start(detached).detach();
    LocalCluster one = LocalCluster.attach(read("apart"), registry, ShellNode.readyThenWaiting());
    LocalCluster two = LocalCluster.attach(read("apart"), registry, ShellNode.readyThenWaiting());
    NodeProcess ours = one.node("2").orElseThrow();
    NodeProcess theirs = two.node("2").orElseThrow();
    one.kill(ours);
    Await.until("the other session sees it", () -> theirs.state() == NodeProcess.State.DOWN);
    two.start(theirs);
    List<NodeDescription> running = read("apart").nodes();
    assertThat(running).allMatch(NodeDescription::running);

    one.start(ours);

    assertThat(read("apart").nodes()).isEqualTo(running);
    assertThat(one.running()).containsExactly("1", "2");
    one.stopAll();
    two.listed().close(); // So that it does not save the end of its node during the cleanup.
    assertThat(running).noneMatch(NodeDescription::running);
  }

  private LocalCluster start(ClusterPlan plan) {
    return LocalCluster.start(
        plan, registry, ShellNode.readyThenWaiting(), ClusterPreparation.NONE);
  }

  private ClusterDirectory at(String name) {
    return new ClusterDirectory(folder.resolve(name));
  }

  private ClusterPlan plan(String name) {
    return plan(name, folder.resolve(name));
  }

  private static ClusterPlan plan(String name, Path directory) {
    ClusterDirectory place = new ClusterDirectory(directory);
    return new ClusterPlan(name, place, OptionalInt.empty(), OptionalInt.empty(), false, false);
  }

  private static ClusterPlan ephemeral(String name) {
    ClusterDirectory place = ClusterDirectory.temporary(name);
    return new ClusterPlan(name, place, OptionalInt.of(1), OptionalInt.empty(), true, false);
  }

  private ClusterDescription read(String name) {
    return at(name).read().orElseThrow();
  }
}
