package io.raftctl.cli.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.cli.Shell;
import io.raftctl.cli.Shell.Run;
import io.raftctl.client.ScriptedNode;
import io.raftctl.client.ScriptedNode.Reply;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// The lines of `status` that are there only in some clusters.
class StatusCommandTest {
  private static Run status(long micros, String format) throws IOException {
    String cluster =
        """
        {"cluster":"c","leader":"1","term":3,"nodes":[
        {"id":"1","role":"leader","roundTripMicros":{"2":%d,"3":1200},"reachable":true},
        {"id":"2","role":"follower","roundTripMicros":{"1":%d},"reachable":true}]}\
        """
            .formatted(micros, micros);
    try (ScriptedNode node = ScriptedNode.start(_ -> new Reply.Json(200, cluster))) {
      Shell shell = new Shell(Map.of("RAFTCTL_ENDPOINTS", node.endpoint().toString()));
      return shell.run("status", "-o", format);
    }
  }

  @Test
  void longRoundTripsFollowTheTable() throws IOException {
    assertThat(status(160_400, "text").out().lines())
        .last()
        .isEqualTo("round trips of the leader, node 1: 160 ms to node 2, 1 ms to node 3");
  }

  @Test
  void shortRoundTripsAreOnlyInTheJson() throws IOException {
    assertThat(status(900, "text").out()).doesNotContain("round trips");
    assertThat(
            status(900, "json").json().getArray("nodes").getObject(1).getObject("roundTripMicros"))
        .containsEntry("1", 900);
  }

  private static Reply view(String formats, String otherFormats) {
    return new Reply.Json(
        200,
        """
        {"cluster":"c","leader":"1","term":3,"nodes":[
        {"id":"1","role":"leader",%s"reachable":true},
        {"id":"2","role":"follower",%s"reachable":true},
        {"id":"3","role":null,"formats":null,"reachable":false}]}\
        """
            .formatted(formats, otherFormats));
  }

  @Test
  void nodesOfAnEarlierReleaseAreNamed() throws IOException {
    try (ScriptedNode node = ScriptedNode.start(_ -> view("\"formats\":8,", "\"formats\":9,"))) {
      assertThat(new Shell(Map.of()).run("status", "-e", node.endpoint().toString()).out())
          .contains("node 1 runs an earlier release; ")
          .doesNotContain("is down");
    }
  }

  @Test
  void memberThatIsDownAndHoldsBackNewFormatsIsNamed() throws IOException {
    String follower = "\"formats\":8,\"membersWithOldFormats\":[\"1\",\"3\"],";
    try (ScriptedNode node = ScriptedNode.start(_ -> view("\"formats\":8,", follower))) {
      assertThat(new Shell(Map.of()).run("status", "-e", node.endpoint().toString()).out())
          .contains("\nnode 3 is down, so the cluster cannot use new formats; start or remove")
          .doesNotContain("earlier release");
    }
  }

  /// The status of a cluster whose only node also has these fields.
  private static String statusOfOne(String fields) throws IOException {
    String cluster =
        """
        {"cluster":"c","leader":"1","term":3,"nodes":[
        {"id":"1","role":"leader","formats":3,%s,"reachable":true}]}\
        """
            .formatted(fields);
    try (ScriptedNode node = ScriptedNode.start(_ -> new Reply.Json(200, cluster))) {
      return new Shell(Map.of()).run("status", "-e", node.endpoint().toString()).out();
    }
  }

  /// Above nine tenths of the heap, deletions are refused, too.
  @Test
  void fullMemoryDoesNotPromiseThatDeletionsWork() throws IOException {
    assertThat(statusOfOne("\"memoryFull\":true"))
        .endsWith("the node takes at most commands that free some, such as deletions\n");
  }

  /// The table shows only whether all links of a node are cut.
  @Test
  void singleCutLinksAreNamed() throws IOException {
    assertThat(statusOfOne("\"blocked\":false,\"blockedLinks\":[\"1>2\",\"3>1\"]"))
        .endsWith("links of 1: cut on request: 1>2, 3>1\n");
    assertThat(statusOfOne("\"blocked\":false,\"blockedLinks\":[]")).doesNotContain("links");
  }
}
