package io.raftctl.cli.explain;

import static java.nio.charset.StandardCharsets.UTF_16;
import static org.assertj.core.api.Assertions.assertThat;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.ExitCode;
import io.raftctl.cli.Shell;
import io.raftctl.cli.Shell.Run;
import io.raftctl.client.ScriptedNode;
import io.raftctl.client.ScriptedNode.Reply;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// In `stale-leader`, leader 1 and node 2 are cut off at 0.33 s. Node 1 appends entry 4 after that.
/// The others elect node 3 at 0.75 s, and the links heal at 2.33 s.
class ExplainCommandTest {
  private static final String REQUEST = "00c0ffee00c0ffee-1";

  @TempDir private static Path folder;

  private static Run run(Map<String, String> env, String line) {
    return new Shell(InputStream.nullInputStream(), env, folder).run(line.split(" "));
  }

  private static Run run(String line) {
    return run(Map.of(), line);
  }

  @BeforeAll
  static void recordRuns() {
    for (String story : new String[] {"stale-leader", "split-vote", "figure-8"}) {
      Run run = run("scenario run " + story + " --report " + story + ".html");
      assertThat(run.code()).isEqualTo(ExitCode.DONE);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --at 500ms | 3 of 5 nodes are connected, but none leads: writes wait for an election.
          --at 500ms | The timeout of node 3 ends first. Then node 3 asks for votes.
          --at 500ms | Links are cut: 1 2 | 3 4 5.
          --at 0.500000 | Node 1 still acts as the leader of term 2, but it can commit nothing.
          leader --at 700ms | Node 1 stops leading, because no majority has answered it
          leader --at 1s | Node 4: leader in term 3
          leader --at 1s | For nodes 3 and 5, nextIndex is 5 and matchIndex is 4.
          index 4 | A no-op is an entry without a command.
          index 4 --at 500ms | It is not committed: 2 of 5 nodes have it, and 3 are needed.
          index 4 --at 1s | Node 4 leads, and does not have it.
          index 4 | Node 2 replaces entry 4 of term 2 (x=minority) with the leader’s entry.
          request 2 --at 1s | The client still waits for the answer.
          request 2 | Exit code 4: the outcome is unknown
          """)
  void recordedRunIsExplained(String arguments, String sentence) {
    Run run = run("explain --from stale-leader.html " + arguments);

    assertThat(run.err()).isEmpty();
    assertThat(run.code()).isEqualTo(ExitCode.DONE);
    assertThat(run.out()).contains(sentence);
  }

  /// Node 1 appends entry 2 in term 1, and is down from 0.3 s on. At 1.631 s it has begun term 3,
  /// and at 1.64 s three of five nodes have the entry.
  @ParameterizedTest
  @ValueSource(strings = {"1s", "1.631s", "1.64s"})
  void copiesOfAnEntryOfAnEarlierTermAreNotCounted(String moment) {
    assertThat(run("explain index 2 --from figure-8.html --at " + moment).out())
        .contains("together with an entry of its own term", "Raft §5.4.2")
        .doesNotContain("are needed");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"0.500 s", "0.500 s of 3.100 s", "#t=0.500000", "x.html#on=n1&t=0.5&event=a"})
  void timeIsAcceptedAsThePageShowsIt(String time) {
    Shell shell = new Shell(InputStream.nullInputStream(), Map.of(), folder);

    assertThat(shell.run("explain", "--from", "stale-leader.html", "--at", time).out())
        .contains("none leads")
        .isEqualTo(run("explain --from stale-leader.html --at 500ms").out());
  }

  @Test
  void failureOfTheRunIsNamed() throws IOException {
    Files.writeString(folder.resolve("wrong.raft"), "put x 1\nget x\nexpect 2\n");
    assertThat(run("scenario run wrong.raft --report wrong.html").code())
        .isNotEqualTo(ExitCode.DONE);

    assertThat(run("explain --from wrong.html").err()).contains("has failed", "line 3: expect 2");
  }

  /// Nodes forget their commit index when they restart.
  @Test
  void entryStaysCommittedWhenAllNodesRestart() throws IOException {
    Files.writeString(folder.resolve("restart.raft"), "put k v\nkill all\nstart all\nsleep 10ms\n");
    assertThat(run("scenario run restart.raft --report restart.html").code())
        .isEqualTo(ExitCode.DONE);

    assertThat(run("explain index 2 --from restart.html").out()).contains("It is committed, so");
  }

  /// A vote restarts the timeout of the follower, so the next candidate is not known yet. The
  /// sentence names the present candidates instead.
  @Test
  void askingNodesAreNamed() {
    assertThat(run("explain --from split-vote.html --at 1.2ms").out())
        .contains("Nodes 1 and 2 ask the other nodes for votes.");
  }

  @Test
  void refusedVoteHasItsReasonAndRule() {
    assertThat(run("explain node 2 --from split-vote.html --at 1700us").code())
        .isEqualTo(ExitCode.USAGE);
    assertThat(run("explain node 2 --from split-vote.html --at 0.0017").out())
        .contains(
            "Node 2 does not vote for node 1: it has already voted in term 1.",
            "A node votes once in a term: Raft §5.2");
  }

  @Test
  void jsonHasEachSentenceWithItsRule() {
    JsonObject json = run("explain index 1 --from stale-leader.html -o json").json();

    JsonObject explanation = json.getArray("explanations").getObject(0);
    assertThat(explanation.getString("title")).isEqualTo("Entry 1 of term 1 (configuration)");
    assertThat(explanation.getArray("sentences").getObject(0))
        .containsEntry("text", "It is committed, so no other entry can ever replace it.")
        .containsEntry("rule", "Every later leader has all committed entries: Raft §5.4");
    assertThat(json.getArray("words").getString(0)).startsWith("A configuration is an entry");
    assertThat(json.getLong("at")).isGreaterThan(2_000_000);
    assertThat(json.getArray("events").getObject(0).getLong("at")).isPositive();
  }

  /// Browsers rewrite the attributes of an element, and editors change line ends and encodings.
  @Test
  void pageThatWasSavedAgainIsRead() throws IOException {
    String page = Files.readString(folder.resolve("stale-leader.html"));
    String saved =
        page.replace(
                "<script type=\"application/json\" id=\"data\">",
                "<SCRIPT id='data' type='application/json'>")
            .replace("\n", "\r\n");
    assertThat(saved).contains("<SCRIPT id");
    Files.write(folder.resolve("saved.html"), saved.getBytes(UTF_16));

    assertThat(run("explain --from saved.html")).isEqualTo(run("explain --from stale-leader.html"));
  }

  /// The events of a real cluster have times in microseconds since 1970.
  @Test
  void recordedRunOfARealClusterCountsFromItsStart() throws IOException {
    Files.writeString(
        folder.resolve("real.html"),
        """
        <script id="data">{"events":[
        {"at":1797778746000000,"node":"1","now":{"up":true,"role":"follower","term":3,
          "voters":["1"],"due":1797778746300000}},
        {"at":1797778746500000,"node":"1","now":{"role":"leader","votes":["1"]}}]}</script>
        """);

    assertThat(run("explain node 1 --from real.html --at 100ms").out())
        .contains("It knows no leader, and asks for votes in 200 ms.");
    assertThat(run("explain --from real.html").out())
        .contains("0.500000s  Node 1 is the leader of term 3");
  }

  /// While nobody follows the events of a real node, it reports no entries.
  @Test
  void entryMayBeInAnUnrecordedLog() throws IOException {
    Files.writeString(
        folder.resolve("unrecorded.html"),
        """
        <script id="data">{"events":[
        {"at":1,"node":"1","now":{"up":true,"role":"leader","term":1,"leader":"1","log":[[1,1]],
          "last":1,"unrecorded":true,"voters":["1"]}}]}</script>
        """);

    assertThat(run("explain index 3 --from unrecorded.html").out())
        .isEqualTo(
            """
            Entry 3
              It is unknown whether it is committed: the log of node 1 at this moment was not \
            recorded.
            """);
  }

  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '`',
      delimiter = '|',
      textBlock =
          """
          --from other.txt | USAGE | other.txt is not a recorded run: it has no recorded events
          --from cut.html | USAGE | cut.html is not a recorded run: the file is incomplete
          --from early.html | USAGE | early.html is not a recorded run: the file is incomplete
          --from damaged.html | USAGE | damaged.html is not a recorded run: an event has no time
          --from none.html | FAILED | the file none.html does not exist
          --from stale-leader.html --at 9s | USAGE | --at is 9.000000s, but the run ends at 2.3
          --from stale-leader.html --at soon | USAGE | 'soon' is not a moment of a run
          --from stale-leader.html node 9 | USAGE | 9 is neither a voter nor a running node
          --from stale-leader.html index 99 | USAGE | no log has an entry 99; the last index is 5
          --from stale-leader.html request 99 | USAGE | the recorded run has no request 99
          --at 1s | USAGE | --at needs a recorded run; name its HTML report with --from
          index | USAGE | explain index needs the index of an entry
          index zero | USAGE | 'zero' is not an index
          nodes 1 | USAGE | unknown subject 'nodes'; use leader, node, index or request
          """)
  void wrongCallIsReported(String arguments, ExitCode code, String message) throws IOException {
    Files.writeString(folder.resolve("other.txt"), "<html></html>");
    Files.writeString(folder.resolve("cut.html"), "<html><script id=data>{\"events\":[{\"at");
    Files.writeString(folder.resolve("early.html"), "<html><style>body {");
    Files.writeString(folder.resolve("damaged.html"), "<script id=data>{\"events\":[{}]}</script>");

    Run run = run("explain " + arguments);

    assertThat(run.err()).contains(message).hasLineCount(1);
    assertThat(run.code()).isEqualTo(code);
    assertThat(run.out()).isEmpty();
  }

  private static Run live(String arguments, Reply events) throws IOException {
    try (ScriptedNode node =
        ScriptedNode.start(request ->
            switch (request.target()) {
              case "GET /v1/events?follow=false" -> events;
              case "POST /v1/outcome" ->
                  new Reply.Json(200, "{\"state\":\"not-applied\",\"asOf\":7}");
              default ->
                  new Reply.Json(200, "{\"id\":\"1\",\"role\":\"leader\",\"commitIndex\":7}");
            })) {
      return run(Map.of("RAFTCTL_ENDPOINTS", node.endpoint().toString()), "explain " + arguments);
    }
  }

  @Test
  void runningClusterIsExplainedByItsEvents() throws IOException {
    String events =
        """
        id: 5000000
        data: {"at":5000000,"node":"1","now":{"up":true,"role":"candidate","term":3,"voters":["1"]}}

        id: 8500000
        data: {"at":8500000,"node":"1","now":{"role":"leader","leader":"1","votes":["1"]}}

        event: time
        data: 9000000

        id: 9000000
        data: {"at":9000000,"node":"1","now":{"last":7,"commit":7}}

        """;

    assertThat(live("", new Reply.Json(200, events)).out())
        .startsWith("There is one node: writes work.\n  Node 1 leads term 3.")
        .contains("\n  0.5s ago  Node 1 is the leader of term 3, elected by node 1.\n");
  }

  @Test
  void textOfClientsStaysInItsLine() throws IOException {
    String appends = "\"what\":\"appends\",\"index\":7,\"term\":3";
    String events =
        """
        data: {"at":1,"node":"1","now":{"up":true,"role":"leader","term":3,"voters":["1"]}}

        data: {"at":2,"node":"1",%s,"command":"put x a\\n\\u001b[2Jb"}

        """
            .formatted(appends);

    assertThat(live("", new Reply.Json(200, events)).out())
        .contains("Node 1 appends x=a  [2Jb to its log, as entry 7 of term 3.");
  }

  @Test
  void clusterWithoutEventsIsExplained() throws IOException {
    assertThat(live("", new Reply.Json(200, "")).out()).isEqualTo("Nothing has happened yet.\n");
  }

  @Test
  void requestThatIsNotAppliedEndsAsInOutcome() throws IOException {
    Run run = live("request " + REQUEST, new Reply.Close());

    assertThat(run.out())
        .contains("No entry up to 7 has applied it.", "raftctl outcome " + REQUEST + " --cancel");
    assertThat(run.code()).isEqualTo(ExitCode.NEGATIVE);
  }
}
