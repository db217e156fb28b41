package io.raftctl.lab.cluster.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.api.ClusterException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Changed members in the description of a cluster.
class ClusterDescriptionTest {
  private static final Path DIRECTORY = Path.of("/clusters/demo");
  private static final String FOUNDERS = "1=127.0.0.1:7001,2=127.0.0.1:7002,3=127.0.0.1:7003";

  private static ClusterDescription cluster(String founders, int... ids) {
    List<NodeDescription> nodes = new ArrayList<>();
    for (int id : ids) {
      nodes.add(node(id));
    }
    return new ClusterDescription(
        "demo",
        "demo-1",
        DIRECTORY,
        null,
        null,
        false,
        false,
        1,
        false,
        NodeTimes.UNKNOWN,
        founders,
        nodes);
  }

  private static NodeDescription node(int id) {
    return NodeDescription.in(
        new ClusterDirectory(DIRECTORY), String.valueOf(id), new Ports(7001, 10), id - 1);
  }

  @Test
  void environmentSetsTheFirstPort() throws Exception {
    assertThat(Ports.defaultBase(null)).isEqualTo(7001);
    assertThat(Ports.defaultBase("12010")).isEqualTo(12_010);
    for (String invalid : List.of("0", "many", "65000")) {
      assertThatExceptionOfType(ClusterException.class)
          .isThrownBy(() -> Ports.defaultBase(invalid))
          .withMessageContaining("RAFTCTL_BASE_PORT is '" + invalid + "'");
    }
    Ports far = Ports.firstFree(12_010, 1, port -> port == 12_010);
    assertThat(far.base()).isGreaterThan(12_010);
  }

  @Test
  void firstMembersKeepTheFirstConfiguration() {
    ClusterDescription changed =
        cluster("", 1, 2, 3).withFounders().with(node(4)).without(List.of("1"));
    assertThat(changed.founders()).isEqualTo(FOUNDERS);
    assertThat(changed.peerOptions("2")).containsExactly("--peers", FOUNDERS);
    assertThat(changed.withFounders().founders()).isEqualTo(FOUNDERS);
  }

  @Test
  void laterNodesJoin() {
    ClusterDescription changed = cluster(FOUNDERS, 2, 3, 10);
    assertThat(changed.peerOptions("10"))
        .containsExactly("--join", "127.0.0.1:7002,127.0.0.1:7003");
    assertThat(changed.peerOptions("2")).as("node 2 is a founder").first().isEqualTo("--peers");
  }

  @Test
  void loneNodeDoesNotStartANewCluster() {
    assertThat(cluster(FOUNDERS, 4).peerOptions("4")).containsExactly("--join", "127.0.0.1:7004");
  }

  @Test
  void basePortStaysTheSame() {
    assertThat(cluster("", 2, 3).basePort()).hasValue(7002);
    assertThat(cluster(FOUNDERS, 2, 3).basePort()).hasValue(7001);
  }

  @Test
  void slowClusterIsSlowInEverything() {
    ClusterDescription usual = cluster("", 1, 2, 3);
    assertThat(usual.timeOptions()).isEmpty();

    String twenty = ClusterJson.write(usual).replaceFirst("\\{", "{\"slow\": 20,");
    ClusterDescription slow = ClusterJson.read(twenty, DIRECTORY);

    assertThat(slow.timeOptions())
        .containsExactly(
            "--election-timeout=6000ms", "--heartbeat=1500ms", "--message-delay=200ms");
    assertThat(slow.stretched(Duration.ofSeconds(10))).isEqualTo(Duration.ofSeconds(200));
    assertThat(ClusterJson.read(ClusterJson.write(slow), DIRECTORY)).isEqualTo(slow);
  }

  /// With different election timeouts, lease reads could return old data.
  @Test
  void timesOfTheStartCountForLaterNodes() {
    NodeTimes times = NodeTimes.of(Map.of("RAFTCTL_ELECTION_TIMEOUT", "700ms"));
    ClusterDescription started =
        new ClusterDescription(
            "demo",
            "demo-1",
            DIRECTORY,
            null,
            null,
            true,
            false,
            1,
            false,
            times,
            "",
            List.of(node(1)));
    ClusterDescription later = ClusterJson.read(ClusterJson.write(started), DIRECTORY);

    assertThat(later).isEqualTo(started);
    assertThat(later.withFounders().with(node(2)).timeOptions())
        .containsExactly("--election-timeout=700ms", "--heartbeat=75ms");
  }

  @Test
  void writtenDescriptionIsReadBack() {
    for (String founders : List.of("", FOUNDERS)) {
      ClusterDescription cluster = cluster(founders, 1, 2, 3);
      String text = ClusterJson.write(cluster);
      assertThat(text.contains("founders")).isEqualTo(cluster.changed());
      assertThat(ClusterJson.read(text, DIRECTORY)).isEqualTo(cluster);
    }
  }

  @Test
  void invalidDescriptionIsRefused() {
    String text = ClusterJson.write(cluster(FOUNDERS, 1, 2));
    for (String edited :
        List.of(
            "{\"nodes\": " + "[".repeat(50_000),
            text.replace("127.0.0.1:7001", "127.0.0.1:x"),
            text.replace("127.0.0.1:8002", "127.0.0.1"),
            text.replace("3=127.0.0.1:7003", "3"))) {
      assertThatThrownBy(() -> ClusterJson.read(edited, DIRECTORY))
          .isInstanceOf(IllegalArgumentException.class);
    }
  }

  @Test
  void newNodeGetsTheRequestedOrTheFirstFreePlace() throws Exception {
    Ports ports = new Ports(29_011, 10);
    List<NodeDescription> known = new ArrayList<>();
    for (int place : new int[] {0, 2, 3}) {
      known.add(NodeDescription.in(new ClusterDirectory(DIRECTORY), "x" + place, ports, place));
    }
    assertThat(ports.freePlace(5, known, port -> false)).isEqualTo(5);
    assertThat(ports.freePlace(3, known, port -> false)).isEqualTo(1);
    assertThat(ports.freePlace(40, known, port -> false)).isEqualTo(1);
    assertThat(ports.freePlace(5, known, port -> port == 29_016)).isEqualTo(1);
    assertThat(ports.freePlace(5, known, port -> port % 1000 <= 16)).isEqualTo(6);
    assertThat(new Ports(64_535, 10).freePlace(3, List.of(), port -> false))
        .as("there is no port 65536")
        .isZero();
  }
}
