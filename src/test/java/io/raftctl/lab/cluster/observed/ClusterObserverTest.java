package io.raftctl.lab.cluster.observed;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.status.NodeReport;
import io.raftctl.api.status.Observation;
import io.raftctl.client.ScriptedNode;
import io.raftctl.client.ScriptedNode.Reply;
import io.raftctl.security.ClientCredentials;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The members of a cluster are read from the most recent log that can be reached.
class ClusterObserverTest {
  private final ClusterObserver watch = new ClusterObserver(NodeProbe.far(ClientCredentials.NONE));
  private final List<ScriptedNode> nodes = new ArrayList<>();
  private final TreeMap<String, String> running = new TreeMap<>();

  /// The list of members that each node returns, by the node's id.
  private final Map<String, String> members = new ConcurrentSkipListMap<>();

  @AfterEach
  void stop() throws Exception {
    for (ScriptedNode node : nodes) {
      node.close();
    }
  }

  /// A node whose last entry is of its own term.
  private String node(String id, String role, long term, long lastIndex) throws IOException {
    return node(id, role, term, lastIndex, term);
  }

  private String node(String id, String role, long term, long lastIndex, long lastTerm)
      throws IOException {
    String status =
        """
        {"cluster":"c","id":"%s","role":"%s","term":%d,"leader":"1","commitIndex":%4$d,\
        "appliedIndex":%4$d,"lastIndex":%4$d,"lastTerm":%5$d,"blocked":false,"blockedLinks":[]}
        """
            .formatted(id, role, term, lastIndex, lastTerm);
    ScriptedNode node =
        ScriptedNode.start(request ->
            switch (request.target()) {
              case "GET /v1/status" -> new Reply.Json(200, status);
              case "GET /v1/members" -> new Reply.Json(200, members.getOrDefault(id, "{}"));
              default -> new Reply.Close();
            });
    nodes.add(node);
    return node.endpoint().toString();
  }

  private static String members(String removed, String... idsRolesAndAddresses) {
    List<String> rows = new ArrayList<>();
    for (String row : idsRolesAndAddresses) {
      String[] words = row.split(" ");
      rows.add(
          "{\"id\":\"%s\",\"role\":\"%s\",\"address\":\"%s\"}"
              .formatted(words[0], words[1], words[2]));
    }
    return "{\"cluster\":\"c\",\"members\":%s,\"removed\":[%s]}".formatted(rows, removed);
  }

  @Test
  void allNodesCountAsMembersUntilOneReportsThem() {
    assertThat(watch.look(running, List.of("1", "2", "3")).voters()).containsExactly("1", "2", "3");
    assertThat(watch.members()).isNull();
  }

  @Test
  void membersComeFromTheLatestLeaderOrElseAFollower() throws Exception {
    running.put("1", node("1", "leader", 2, 9));
    running.put("2", node("2", "leader", 3, 8));
    running.put("3", node("3", "follower", 3, 7));
    members.put("1", members("", "1 voter a:1"));
    members.put("2", members("", "1 voter a:1", "2 voter b:1", "4 learner d:1"));
    members.put("3", members("", "3 voter c:1"));
    assertThat(watch.look(running, running.keySet()).voters()).containsExactly("1", "2");
    running.remove("1");
    running.remove("2");
    assertThat(watch.look(running, running.keySet()).voters()).containsExactly("3");
    running.clear();
    assertThat(watch.look(running, List.of("1")).voters()).as("remembered").containsExactly("3");
  }

  /// Node 1 was cut off and has not noticed it yet. Node 3 has voted after a later leader failed.
  @Test
  void membersComeFromTheNewestLog() throws Exception {
    running.put("1", node("1", "leader", 2, 9, 2));
    running.put("2", node("2", "follower", 3, 8, 3));
    running.put("3", node("3", "follower", 4, 12, 2));
    for (String id : running.keySet()) {
      members.put(id, members("", id + " voter a:1"));
    }
    assertThat(watch.look(running, running.keySet()).voters()).containsExactly("2");
  }

  @Test
  void withoutALeaderMembersComeFromTheLongestLogOfTheLatestTerm() throws Exception {
    running.put("1", node("1", "follower", 3, 7));
    running.put("2", node("2", "follower", 3, 8));
    running.put("3", node("3", "follower", 2, 9));
    for (String id : running.keySet()) {
      members.put(id, members("", id + " voter a:1"));
    }
    assertThat(watch.look(running, running.keySet()).voters()).containsExactly("2");
  }

  @Test
  void removedNodesAreNotObserved() throws Exception {
    running.put("1", node("1", "leader", 2, 9));
    running.put("2", node("2", "pre-candidate", 2, 5));
    members.put("1", members("\"2\"", "1 voter a:1"));
    Observation view = watch.look(running, running.keySet());
    assertThat(view.answers()).extracting(NodeReport::id).containsExactly("1");
    assertThat(view.converged(List.of("1"))).isTrue();
  }

  @Test
  void membersOnOtherMachinesAreObserved() throws Exception {
    running.put("1", node("1", "leader", 2, 9));
    String elsewhere = node("5", "follower", 2, 9);
    members.put("1", members("", "1 voter a:1", "5 voter " + elsewhere));
    watch.look(running, running.keySet());
    Observation view = watch.look(running, running.keySet());
    assertThat(view.answers()).extracting(NodeReport::id).containsExactly("1", "5");
    assertThat(view.leader()).as("two votes of two").isPresent();
  }

  @Test
  void emptyMemberListIsIgnored() throws Exception {
    running.put("4", node("4", "learner", 0, 0));
    members.put("4", members(""));
    assertThat(watch.look(running, List.of("1", "4")).voters()).containsExactly("1", "4");
  }
}
