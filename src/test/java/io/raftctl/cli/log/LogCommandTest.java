package io.raftctl.cli.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.ExitCode;
import io.raftctl.cli.Shell;
import io.raftctl.cli.Shell.Run;
import io.raftctl.client.ScriptedNode;
import io.raftctl.client.ScriptedNode.Reply;
import io.raftctl.client.ScriptedNode.Request;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/// The committed commands of a live node, as scripts read them.
public class LogCommandTest {
  public static final String THREE_ENTRIES =
      """
      {"index":1,"term":1,"kind":"no-op"}
      {"index":2,"term":1,"kind":"command","requestId":"r-1","command":"put k v"}
      {"index":3,"term":2,"kind":"command","requestId":"r-2","commandBase64":"/w==",\
      "description":"\\"\\\\xff\\""}
      """;

  /// Followers learn the commit index a little later.
  @Test
  void logShowsAcknowledgedCommands() throws IOException {
    Reply late =
        new Reply.Json(
            200, "{\"cluster\":\"c\",\"id\":\"2\",\"role\":\"follower\",\"commitIndex\":1}");
    Function<Request, Reply> behind =
        request -> request.target().equals("GET /v1/status") ? late : new Reply.Json(200, "");
    try (ScriptedNode follower = ScriptedNode.start(behind);
        ScriptedNode leader = ScriptedNode.leader(_ -> new Reply.Json(200, THREE_ENTRIES))) {
      for (String endpoints :
          List.of(
              follower.endpoint() + "," + leader.endpoint(),
              leader.endpoint() + "," + follower.endpoint())) {
        Shell shell = new Shell(Map.of("RAFTCTL_ENDPOINTS", endpoints));
        assertThat(shell.run("log").out()).hasLineCount(2);
      }
    }
  }

  @Test
  void otherEntriesArePrintedOnRequest() throws IOException {
    Function<Request, Reply> script = _ -> new Reply.Json(200, THREE_ENTRIES);

    assertThat(out(script, "log")).isEqualTo("2\t1\tr-1\tput k v\n3\t2\tr-2\t\"\\xff\"\n");
    assertThat(out(script, "log", "--all")).startsWith("1\t1\t-\t(no-op)\n2\t");
    assertThat(out(script, "log", "-o", "json").lines())
        .containsExactly(
            "{\"index\":2,\"term\":1,\"kind\":\"command\",\"requestId\":\"r-1\","
                + "\"command\":\"put k v\"}",
            "{\"index\":3,\"term\":2,\"kind\":\"command\",\"requestId\":\"r-2\","
                + "\"commandBase64\":\"/w==\",\"description\":\"\\\"\\\\xff\\\"\"}");
  }

  @Test
  void commandsWithoutEffectAreMarked() throws IOException {
    String entries =
        """
        {"index":1,"term":1,"kind":"command","requestId":"r-1","command":"a","applied":true}
        {"index":2,"term":1,"kind":"command","requestId":"r-1","command":"a","applied":false}
        {"index":3,"term":1,"kind":"command","requestId":"r-2","command":"b"}
        """;
    Function<Request, Reply> script = _ -> new Reply.Json(200, entries);

    assertThat(out(script, "log"))
        .isEqualTo("1\t1\tr-1\ta\n2\t1\tr-1\ta\t(not applied)\n3\t1\tr-2\tb\n");
    assertThat(out(script, "log", "-o", "json")).isEqualTo(entries);
  }

  @Test
  void dumpOfALiveNodeMarksCommandsWithoutEffect() throws IOException {
    String entry =
        """
        {"index":%d,"term":1,"kind":"command","requestId":"r-1","command":"a","applied":%b}
        """;
    String entries =
        entry.formatted(1, true) + entry.formatted(2, false) + entry.formatted(3, true);
    try (ScriptedNode node = ScriptedNode.leader(_ -> new Reply.Json(200, entries))) {
      assertThat(new Shell(Map.of()).run("log", "dump", node.endpoint().toString()).out())
          .isEqualTo(
              """
              1\t1\tcommand\tr-1\t-\ta
              2\t1\tcommand\tr-1\t-\ta\t(not applied)
              3\t1\tcommand\tr-1\t-\ta
              """);
    }
  }

  @Test
  void firstEntryOfACompactedLogIsNamedWithTheOption() throws IOException {
    Reply status =
        new Reply.Json(
            200,
            """
            {"cluster":"c","id":"1","role":"leader","term":1,"leader":"1","firstIndex":5000,\
            "commitIndex":6000}\
            """);
    Reply gone =
        new Reply.Json(
            404,
            """
            {"code":"not-found","message":"the log of node 1 begins with entry 5000",\
            "hint":"use from=5000 on"}\
            """);
    try (ScriptedNode node =
        ScriptedNode.start(request -> request.target().equals("GET /v1/status") ? status : gone)) {
      String endpoint = node.endpoint().toString();
      assertThat(new Shell(Map.of()).run("log", "--from", "1", "-e", endpoint).err())
          .isEqualTo("raftctl: the log of node 1 begins with entry 5000; use --from 5000\n");
    }
  }

  /// A single node that starts with an empty directory has lost all data.
  @Test
  void nodeWithTheOnlyCopyIsNotToStartEmpty() throws IOException {
    Reply damaged =
        new Reply.Json(
            200,
            """
            {"cluster":"c","id":"1","role":"follower","term":1,"commitIndex":9,\
            "damage":"entry 4 of term 1 is damaged; no other node has a copy"}\
            """);
    try (ScriptedNode node = ScriptedNode.start(_ -> damaged)) {
      String endpoint = node.endpoint().toString();
      assertThat(new Shell(Map.of()).run("log", "verify", endpoint))
          .isEqualTo(
              new Run(
                  ExitCode.NEGATIVE,
                  endpoint
                      + " is damaged: entry 4 of term 1 is damaged; no other node has a copy\n",
                  "raftctl: "
                      + endpoint
                      + " is damaged; let the node run: it repairs its disk, if necessary with data"
                      + " from other nodes; if it cannot, keep its data and see"
                      + " docs/operate/repair.md\n"));
    }
  }

  private static String out(Function<Request, Reply> script, String... arguments)
      throws IOException {
    try (ScriptedNode node = ScriptedNode.leader(script)) {
      Shell shell = new Shell(Map.of("RAFTCTL_ENDPOINTS", node.endpoint().toString()));
      return shell.run(arguments).out();
    }
  }
}
