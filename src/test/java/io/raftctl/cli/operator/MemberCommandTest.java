package io.raftctl.cli.operator;

import static io.raftctl.client.ScriptedNode.error;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.ExitCode;
import io.raftctl.cli.Shell;
import io.raftctl.cli.Shell.Run;
import io.raftctl.client.ScriptedNode;
import io.raftctl.client.ScriptedNode.Reply;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The requests of `member replace`, its message if the new node does not run, and new addresses of
/// members.
class MemberCommandTest {
  private static final String MEMBERS =
      """
      {"cluster":"c","members":[{"id":"1","address":"h1:8080","role":"voter"},
      {"id":"2","address":"h2:8080","role":"voter"},
      {"id":"3","address":"127.0.0.1:8083","role":"voter"}],"removed":[]}\
      """;
  private static final String CLUSTER =
      """
      {"cluster":"c","leader":"1","term":3,"nodes":[
      {"id":"1","address":"h1:8080","role":"leader","reachable":true},
      {"id":"2","address":"h2:8080","reachable":false},
      {"id":"3","address":"127.0.0.1:8083","reachable":false},
      {"id":"4","address":"h4:8080","reachable":false}]}\
      """;

  /// Node 4 never catches up.
  private static ScriptedNode leader() throws IOException {
    return ScriptedNode.leader(request ->
        switch (request.target()) {
          case "GET /v1/cluster" -> new Reply.Json(200, CLUSTER);
          case "POST /v1/members" ->
              request.body().getString("promote", "").isEmpty()
                  ? new Reply.Json(200, MEMBERS)
                  : error(503, "unavailable");
          default -> new Reply.Json(200, MEMBERS);
        });
  }

  private static Run replace(ScriptedNode leader, String old, String newcomer) {
    return new Shell(Map.of("RAFTCTL_ENDPOINTS", leader.endpoint().toString()))
        .run("member", "replace", old, newcomer, "--timeout", "1s");
  }

  private static List<String> removed(ScriptedNode leader) {
    return leader.requests().stream()
        .filter(request -> request.target().equals("POST /v1/members"))
        .map(request -> request.body().getString("remove"))
        .toList();
  }

  @Test
  void errorNamesTheCommandThatStartsTheNode() throws IOException {
    try (ScriptedNode leader = leader()) {
      Run run = replace(leader, "2", "4=h4:8080");
      assertThat(run.code()).isEqualTo(ExitCode.UNAVAILABLE);
      assertThat(run.err())
          .contains("node 4 cannot vote before it has caught up, and it does not answer at h4:8080")
          .contains("raftctl node --id 4 --listen h4:8080 --join h1:8080 --cluster c");
      assertThat(removed(leader)).startsWith("", "2");
    }
  }

  /// Two members cannot be at one address.
  @ParameterizedTest
  @CsvSource({"2, 4=H2:8080", "3, 4=localhost:8083"})
  void oldNodeIsRemovedAtOnceIfTheNewOneHasItsAddress(String old, String newcomer)
      throws IOException {
    try (ScriptedNode leader = leader()) {
      replace(leader, old, newcomer);
      assertThat(removed(leader)).startsWith(old);
    }
  }

  private static Run add(ScriptedNode leader, String member) {
    return new Shell(Map.of("RAFTCTL_ENDPOINTS", leader.endpoint().toString()))
        .run("member", "add", member, "--timeout", "1s");
  }

  private static List<String> added(ScriptedNode leader) {
    return leader.requests().stream()
        .filter(request -> request.target().equals("POST /v1/members"))
        .map(request -> request.body().getString("add"))
        .toList();
  }

  /// The node would report its old address again.
  @Test
  void newAddressOfARunningNodeIsRefused() throws IOException {
    try (ScriptedNode leader = leader();
        ScriptedNode other = ScriptedNode.start(_ -> ScriptedNode.status("9", "leader", 1, "9"))) {
      assertThat(add(leader, "1=" + other.endpoint()))
          .isEqualTo(
              new Run(
                  ExitCode.DENIED,
                  "",
                  "raftctl: node 1 runs at h1:8080, and a running node keeps its address; to move"
                      + " it, restart it with --listen "
                      + other.endpoint()
                      + "\n"));
      assertThat(added(leader)).isEmpty();
    }
  }

  @Test
  void otherAddressesOfMembersAreSentToTheLeader() throws IOException {
    try (ScriptedNode leader = leader()) {
      List<String> members =
          List.of(
              "2=new:8080", // Node 2 is down.
              "1=H1:8080",
              "1=" + leader.endpoint(), // Node 1 answers there, too.
              "1=h2:8080", // The leader refuses the address of another member.
              "5=h5:8080");
      for (String member : members) {
        assertThat(add(leader, member).code()).as(member).isEqualTo(ExitCode.DONE);
      }
      assertThat(added(leader)).isEqualTo(members);
    }
  }
}
