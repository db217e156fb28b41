package io.raftctl.junit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Uses and breaks one cluster. Each test leaves it whole.
@Tag("end-to-end")
class RaftctlClusterEndToEndTest {
  @RegisterExtension static final RaftctlCluster cluster = RaftctlCluster.of(3);

  @AfterEach
  void repair() {
    cluster.nodes().forEach(cluster::resume);
    cluster.nodes().forEach(cluster::start);
    cluster.heal();
  }

  private static String run(List<URI> endpoints, String... command) {
    String addresses = endpoints.stream().map(URI::getAuthority).collect(Collectors.joining(","));
    ProcessBuilder builder = RaftctlCommand.find(System.getenv()).process(List.of(command));
    builder.redirectErrorStream(true).environment().put("RAFTCTL_ENDPOINTS", addresses);
    try (InputStream output = builder.start().getInputStream()) {
      return new String(output.readAllBytes(), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void killedLeaderIsReplacedAndReturns() {
    assertThat(run(cluster.endpoints(), "put", "a", "1")).isEqualTo("OK\n");
    RaftctlNode first = cluster.leader();
    cluster.kill(first);

    assertThat(cluster.awaitLeader()).isNotEqualTo(first);
    assertThat(run(cluster.endpoints(), "get", "a")).isEqualTo("1\n");
    cluster.start(first);
    assertThat(run(List.of(first.endpoint()), "get", "a")).isEqualTo("1\n");
  }

  @Test
  void isolatedLeaderIsReplaced() {
    RaftctlNode first = cluster.leader();
    cluster.partition(List.of(first));

    RaftctlNode second = cluster.awaitLeader();
    assertThat(second).isNotEqualTo(first);
    assertThat(run(List.of(second.endpoint()), "put", "b", "1")).isEqualTo("OK\n");
    cluster.heal();
    await("the old leader follows")
        .atMost(1, TimeUnit.MINUTES)
        .until(() ->
            run(List.of(first.endpoint()), "get", "b", "--consistency", "stale").equals("1\n"));
  }

  @Test
  void writeFailsWithoutAMajority() {
    List<RaftctlNode> nodes = cluster.nodes();
    cluster.partition(nodes.subList(0, 1), nodes.subList(1, 2), nodes.subList(2, 3));

    assertThat(run(cluster.endpoints(), "put", "c", "1", "--timeout", "200ms"))
        .contains("raftctl:");
    cluster.heal();
    assertThat(nodes).contains(cluster.awaitLeader());
  }

  private static boolean cutsLinks(RaftctlNode node) {
    return status(node).contains("[\"" + node.id() + ">");
  }

  private static String status(RaftctlNode node) {
    try (InputStream status = node.endpoint().resolve("/v1/status").toURL().openStream()) {
      return new String(status.readAllBytes(), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void partitionAppliesToNodesThatReturn() {
    RaftctlNode killed = cluster.nodes().get(0);
    RaftctlNode paused = cluster.nodes().get(2);
    cluster.kill(killed);
    cluster.pause(paused);
    cluster.partition(List.of(killed), List.of(paused));
    cluster.start(killed);
    cluster.resume(paused);
    assertThat(List.of(killed, paused)).allMatch(RaftctlClusterEndToEndTest::cutsLinks);

    cluster.pause(paused);
    cluster.heal();
    cluster.resume(paused);
    assertThat(List.of(killed, paused)).noneMatch(RaftctlClusterEndToEndTest::cutsLinks);
  }

  @Test
  void startEndsAPause() {
    RaftctlNode node = cluster.nodes().get(0);
    cluster.pause(node);
    cluster.start(node);
    assertThat(run(List.of(node.endpoint()), "put", "f", "1")).isEqualTo("OK\n");
  }

  @Test
  void nextPartitionReplacesTheFirst() {
    List<RaftctlNode> nodes = cluster.nodes();
    cluster.partition(nodes.subList(0, 1));
    cluster.partition(nodes.subList(2, 3));
    assertThat(nodes.stream().map(RaftctlClusterEndToEndTest::status))
        .satisfiesExactly(
            first -> assertThat(first).contains("[\"1>3\"]"),
            second -> assertThat(second).contains("[\"2>3\"]"),
            third -> assertThat(third).contains("[\"3>1\",\"3>2\"]"));
  }

  @Test
  void pausedLeaderIsReplaced() {
    RaftctlNode first = cluster.leader();
    cluster.pause(first);

    assertThat(cluster.awaitLeader()).isNotEqualTo(first);
    cluster.resume(first);
    assertThat(run(List.of(first.endpoint()), "put", "d", "1")).isEqualTo("OK\n");
  }

  @Test
  void eachUserHasAClusterOfItsOwn() throws Exception {
    RaftctlNode node;
    try (RaftctlCluster other = RaftctlCluster.start(1)) {
      node = other.leader();
      assertThat(run(other.endpoints(), "put", "e", "other")).isEqualTo("OK\n");
      assertThat(run(cluster.endpoints(), "get", "e")).contains("'e'");
      assertThat(Files.readString(node.log(), UTF_8)).isNotEmpty();
    }
    assertThat(node.log().getParent()).doesNotExist();
    assertThat(RandomPorts.isFree(node.endpoint().getPort())).isTrue();
  }

  @Test
  void clusterThatDoesNotRunIsReported() {
    assertThatExceptionOfType(IllegalStateException.class)
        .isThrownBy(() -> RaftctlCluster.of(1).leader())
        .withMessageStartingWith("the cluster does not run: ");
    assertThatExceptionOfType(IllegalArgumentException.class)
        .isThrownBy(() -> RaftctlCluster.of(0))
        .withMessage("a cluster has 1 to 9 nodes, not 0");
  }
}
