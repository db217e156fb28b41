package io.raftctl.server.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.raft.NodeId;
import io.raftctl.testing.Await;
import io.raftctl.testing.Etcd;
import io.raftctl.testing.FreePorts;
import io.raftctl.testing.ProcessRun;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Operates a cluster with `etcdctl`.
class ClusterServiceTest {
  @TempDir private static Path folder;
  private static ThreeNodes nodes;

  @BeforeAll
  static void start() throws Exception {
    nodes = new ThreeNodes(folder);
  }

  @AfterAll
  static void stop() {
    if (nodes != null) {
      nodes.close();
    }
  }

  private static ProcessRun run(String endpoints, String... arguments) throws Exception {
    return Etcd.ctl(folder, endpoints, arguments).run();
  }

  private static String done(String endpoints, String... arguments) throws Exception {
    ProcessRun run = run(endpoints, arguments);
    assertThat(run.exit()).as(run.err()).isZero();
    return run.out();
  }

  /// The endpoint of a node, which need not lead.
  ///
  /// @param number from 0 on
  private static String node(int number) {
    return nodes.endpoints().split(",", -1)[number];
  }

  @Test
  void learnerIsAddedAndRemoved() throws Exception {
    String url = "http://" + FreePorts.address();
    String added = done(node(0), "member", "add", "any", "--learner", "--peer-urls=" + url);
    String id = added.replaceAll("(?s)^Member +([0-9a-f]+) added.*", "$1");
    for (int i = 0; i < 3; i++) {
      String endpoint = node(i);
      Await.until(
          "the node lists the new member",
          () ->
              done(endpoint, "member", "list")
                  .contains(id + ", started, 4, " + url + ", " + url + ", true"));
    }
    assertThat(run(node(1), "member", "promote", id).err())
        .contains("can only promote a learner member which is in sync with leader");
    assertThat(run(node(1), "member", "add", "other", "--peer-urls=" + url).err())
        .contains("Peer URLs already exists");
    String second = "--peer-urls=http://" + FreePorts.address();
    assertThat(run(node(1), "member", "add", "other", "--learner", second).err())
        .contains("too many learner members");
    assertThat(done(node(2), "member", "remove", id)).startsWith("Member " + id + " removed");
    assertThat(run(node(2), "member", "remove", id).err()).contains("member not found");
  }

  /// A running node would report its old address again.
  @Test
  void runningMemberGetsNoNewAddress() throws Exception {
    String id = done(node(0), "member", "list").split(",", 2)[0];
    String url = "http://" + FreePorts.address();
    assertThat(run(node(1), "member", "update", id, "--peer-urls=" + url).err())
        .contains("etcdserver: cannot update a running member: node 1 runs at " + node(0));
    assertThat(done(node(1), "member", "update", id, "--peer-urls=http://" + node(0)))
        .startsWith("Member " + id + " updated");
    assertThat(done(node(0), "member", "list"))
        .startsWith(id + ", started, 1, http://" + node(0) + ",");
  }

  /// `etcdctl` shows `rpc error` before a text that it does not know.
  @Test
  void lastMemberIsNotRemoved() throws Exception {
    try (OneNode one = new OneNode()) {
      String id = Long.toHexString(EtcdIds.ofMember(new NodeId("1")));
      assertThat(run(one.address.toString(), "member", "remove", id).err())
          .contains(
              "Error: etcdserver: re-configuration failed due to not enough started members\n");
    }
  }

  private static String idOfLeader() throws Exception {
    String leader =
        done(nodes.endpoints(), "endpoint", "status")
            .lines()
            .filter(line -> line.contains(", true, false, "))
            .findFirst()
            .orElse("none, none");
    return leader.split(", ", -1)[1];
  }

  @Test
  void leadershipMoves() throws Exception {
    String before = idOfLeader();
    String target =
        done(node(0), "member", "list")
            .lines()
            .map(line -> line.split(",", 2)[0])
            .filter(id -> !id.equals(before))
            .findFirst()
            .orElseThrow();
    assertThat(done(nodes.endpoints(), "move-leader", target)).startsWith("Leadership transferred");
    Await.until("the target leads", () -> idOfLeader().equals(target));
  }

  @Test
  void nodesWithTheSameKeysHaveTheSameHash() throws Exception {
    Set<String> seen = new TreeSet<>();
    for (String value : List.of("1", "2")) {
      assertThat(done(node(0), "put", "k", value)).startsWith("OK");
      Await.until("all nodes have the same hash", () -> hashes("0").size() == 1);
      assertThat(seen.addAll(hashes("0"))).isTrue();
    }
    assertThat(run(node(0), "endpoint", "hashkv", "--rev=99").err()).contains("future revision");
  }

  private static Set<String> hashes(String revision) throws Exception {
    Set<String> hashes = new TreeSet<>();
    done(nodes.endpoints(), "endpoint", "hashkv", "--rev=" + revision)
        .lines()
        .forEach(line -> hashes.add(line.split(", ", -1)[1]));
    return hashes;
  }

  @Test
  void healthyClusterHasNoAlarmsAndNeedsNoDefragmentation() throws Exception {
    assertThat(done(node(0), "alarm", "list")).isEmpty();
    assertThat(done(node(0), "defrag")).startsWith("Finished defragmenting");
  }
}
