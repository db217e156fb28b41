package io.raftctl.lab.repl;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.lab.cluster.directory.ClusterDescription;
import io.raftctl.lab.cluster.directory.NodeDescription;
import io.raftctl.system.process.Signal;
import io.raftctl.testing.Await;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.ProcessRun;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Members of local clusters change, and `cluster.json` stays correct.
@Timeout(240)
@EndToEnd
class GrowingClusterEndToEndTest {
  @TempDir private Path folder;
  private RaftctlProcess raftctl;

  @BeforeEach
  void install() {
    raftctl = new RaftctlProcess(folder);
  }

  @AfterEach
  void stopClusters() throws Exception {
    if (Files.exists(folder.resolve("raftctl-data/apart"))) {
      raftctl.run("local-cluster", "stop", "apart");
    }
  }

  private List<String> nodes(String cluster) throws Exception {
    return raftctl.description(cluster).nodes().stream().map(NodeDescription::id).toList();
  }

  @Test
  @LongRun
  void clusterGrowsShrinksAndRestartsWithItsMembers() throws Exception {
    ProcessRun story =
        raftctl.script(
            """
            put k v
            add-node
            add-node 7
            remove-node 2 3
            wait leader
            wait converged
            kill 7
            wait leader
            get k
            start 7
            wait converged
            """,
            "local-cluster");
    assertThat(story.err()).isEmpty();
    story.assertExit(0);
    List<String> lines = story.out().lines().toList();
    String second = raftctl.description("local").founders().split("[=,]")[3];
    int base = Integer.parseInt(second.substring(second.lastIndexOf(':') + 1)) - 1;
    assertThat(lines)
        .startsWith(
            "OK", "added 4 at 127.0.0.1:" + (base + 3), "added 7 at 127.0.0.1:" + (base + 6))
        .contains("removed 2", "removed 3", "killed 7", "v", "started 7");
    List<String> left = nodes("local");
    assertThat(left).containsExactly("1", "4", "7");
    assertThat(raftctl.description("local").nodes()).noneMatch(NodeDescription::running);
    assertThat(raftctl.directory("local").resolve("node-2")).as("its data stay").isDirectory();

    ProcessRun later =
        raftctl.script("wait converged\nget k\nstatus\nadd-node 2\n", "local-cluster");
    later.assertExit(5);
    assertThat(later.err())
        .hasLineCount(2)
        .contains("node 2 was removed, and its id cannot be used again");
    assertThat(later.out()).contains("\nv\n");
    assertThat(shown(later.out())).isEqualTo(left);
    assertThat(nodes("local")).isEqualTo(left);

    ProcessRun again = raftctl.script("add-node\nstatus\n", "local-cluster", "-n", "3");
    assertThat(again.err()).isEmpty();
    assertThat(again.out()).startsWith("added 8 at ");
    assertThat(shown(again.out())).hasSize(4).contains("8");
    assertThat(raftctl.run("local-cluster", "ls").out()).contains("0/4");
    raftctl.run("local-cluster", "rm", "local").assertExit(0);
    assertThat(raftctl.directory("local")).doesNotExist();
  }

  /// The ids in the table of `status`, in its order.
  private static List<String> shown(String status) {
    return status
        .lines()
        .dropWhile(line -> !line.startsWith("ID "))
        .skip(1)
        .takeWhile(line -> line.matches("[0-9]+ .*"))
        .map(line -> line.split(" ")[0])
        .toList();
  }

  @Test
  @LongRun
  void refusedChangesOfMembersHaveNoEffect() throws Exception {
    ProcessRun run =
        raftctl.script(
            """
            add-node 3
            expect exit 1
            add-node one
            expect exit 2
            kill 1 2
            add-node
            expect exit 3
            start all
            wait leader
            remove-node all
            expect exit 5
            wait converged
            """,
            "local-cluster");
    run.assertExit(0);
    assertThat(run.err()).isEmpty();
    assertThat(run.out())
        .contains(
            "node 3 already exists",
            "'one' is not the id of a local node",
            "there is no leader",
            "try: wait leader",
            "the change would leave no voter");
    assertThat(nodes("local")).containsExactly("1", "2", "3");
    assertThat(raftctl.directory("local").resolve("node-4")).doesNotExist();
  }

  @Test
  @LongRun
  void failedAdditionIsUndone() throws Exception {
    try (InteractiveProcess script =
        InteractiveProcess.onPipes(raftctl, "local-cluster", "-n", "1")) {
      script.type("wait leader\nadd-node 4\n");
      Await.until("the newcomer runs", () -> newcomer() != null && newcomer().running());
      newcomer().process().running().ifPresent(ProcessHandle::destroyForcibly);
      script.expect("node 4 failed to start");
      assertThat(script.awaitEnd()).isEqualTo(6);
    }
    assertThat(nodes("local")).containsExactly("1");
    assertThat(raftctl.description("local").founders()).isEmpty();
    assertThat(raftctl.directory("local").resolve("node-4")).doesNotExist();
    ProcessRun next = raftctl.script("add-node\nwait converged\n", "local-cluster");
    assertThat(next.err()).isEmpty();
    assertThat(next.out()).startsWith("added ");
  }

  private NodeDescription newcomer() throws Exception {
    return raftctl.description("local").nodes().stream()
        .filter(node -> node.id().equals("4"))
        .findFirst()
        .orElse(null);
  }

  @Test
  @LongRun
  void removedMemberLeavesTheLocalCluster() throws Exception {
    ProcessRun story =
        raftctl.script(
            "member remove 3\nwait converged\nkill all\nstart all\nwait leader\nstart 3\n",
            "local-cluster");
    story.assertExit(2);
    assertThat(story.err()).hasLineCount(2).contains("there is no node '3'; the nodes are 1, 2");
    assertThat(nodes("local")).containsExactly("1", "2");
    ProcessRun next = raftctl.script("wait converged\n", "local-cluster");
    assertThat(next.err()).isEmpty();
    next.assertExit(0);
  }

  @Test
  @LongRun
  void attachedSessionChangesADetachedCluster() throws Exception {
    raftctl.run("local-cluster", "--name", "apart", "--detach").assertExit(0);
    ProcessRun grown = raftctl.script("add-node", "local-cluster", "attach", "apart");
    assertThat(grown.err()).isEmpty();
    assertThat(grown.out()).startsWith("added 4 at ");
    assertThat(raftctl.run("local-cluster", "ls").out()).contains("4/4");
    RaftctlProcess inside = new RaftctlProcess(raftctl.directory("apart"));
    inside.run("member", "remove", "2").assertExit(0);
    ProcessRun visit = raftctl.script("wait converged", "local-cluster", "attach", "apart");
    assertThat(visit.err()).isEmpty();
    assertThat(nodes("apart")).containsExactly("1", "3", "4");
    inside.run("member", "remove", "3").assertExit(0);
    raftctl.run("local-cluster", "stop", "apart").assertExit(0);
    assertThat(nodes("apart")).containsExactly("1", "4");
    ProcessRun next = raftctl.script("wait converged", "local-cluster", "--name", "apart");
    assertThat(next.err()).isEmpty();
    next.assertExit(0);
  }

  @Test
  @LongRun
  void stopDuringAnElectionDropsARemovedMember() throws Exception {
    raftctl.run("local-cluster", "--name=apart", "--detach", "-n", "4", "--slow=5").assertExit(0);
    raftctl.script("wait converged", "local-cluster", "attach", "apart").assertExit(0);
    RaftctlProcess inside = new RaftctlProcess(raftctl.directory("apart"));
    inside.run("leader", "transfer", "1", "--timeout=30s").assertExit(0);
    inside.run("member", "remove", "4", "--timeout=30s").assertExit(0);
    Signal.STOP.sendTo(raftctl.description("apart").nodes().getFirst().process());

    raftctl.run("local-cluster", "stop", "apart").assertExit(0);

    assertThat(nodes("apart")).containsExactly("1", "2", "3");
  }

  /// A node that was removed while it was down is refused at its start, and ends. The other nodes
  /// must continue.
  @Test
  @LongRun
  void startDropsMembersRemovedWithoutASession() throws Exception {
    raftctl.run("local-cluster", "--name", "apart", "--detach").assertExit(0);
    // A node counts for a majority only after the leader has got its first answer, and the others
    // must be able to commit without node 2.
    raftctl.script("wait converged", "local-cluster", "attach", "apart");
    ClusterDescription book = raftctl.description("apart");
    end(book, "2");
    RaftctlProcess inside = new RaftctlProcess(raftctl.directory("apart"));
    Await.until(
        "node 2 can be removed",
        () -> {
          ProcessRun removal = inside.run("member", "remove", "2");
          assertThat(removal.exit()).as(removal.err()).isIn(0, 3);
          return removal.exit() == 0;
        });
    end(book, "1", "3");
    assertThat(nodes("apart")).as("`cluster.json` still has node 2").containsExactly("1", "2", "3");

    ProcessRun next =
        raftctl.script("wait converged\nmember ls\n", "local-cluster", "--name", "apart");
    assertThat(next.err()).isEmpty();
    next.assertExit(0);
    assertThat(next.out()).contains("\n1  ", "\n3  ").doesNotContain("\n2  ");
    assertThat(nodes("apart")).containsExactly("1", "3");
  }

  private static void end(ClusterDescription book, String... ids) {
    for (NodeDescription node : book.nodes()) {
      if (Arrays.asList(ids).contains(node.id())) {
        assertThat(node.process()).isNotNull();
        node.process().running().ifPresent(ProcessHandle::destroyForcibly);
        Await.until("node " + node.id() + " has ended", () -> !node.running());
      }
    }
  }
}
