package io.raftctl.lab.page.explanation;

import static org.assertj.core.api.Assertions.assertThat;

import com.grack.nanojson.JsonArray;
import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonParser;
import com.grack.nanojson.JsonWriter;
import io.raftctl.lab.page.ClusterPage;
import io.raftctl.node.events.Event;
import io.raftctl.node.events.EventParser;
import io.raftctl.testing.Browser;
import io.raftctl.testing.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The headline tells whether writes work. The page and `raftctl explain` show the same one.
@Slow
class HeadlineTest {
  private static final String SHOWN =
      """
      const run = new Run();
      arguments[0].forEach(event => run.add(event));
      const [who, works, rest] = sentence(summaryOf(joinedOnly(run.head)));
      return who + ' ' + works + rest;
      """;

  private static Browser browser;

  @BeforeAll
  static void openEmptyPage(@TempDir Path folder) throws IOException {
    Path page = Files.writeString(folder.resolve("empty.html"), new ClusterPage().html("empty"));
    browser = Browser.start();
    browser.open(page.toUri().toString());
  }

  @AfterAll
  static void endBrowser() {
    if (browser != null) {
      browser.close();
    }
  }

  private static String headline(JsonArray events) {
    ExplainedRun run = new ExplainedRun();
    EventParser parser = new EventParser();
    events.forEach(event -> run.accept(parser.parse((JsonObject) event)));
    String headline = run.cluster().title();
    assertThat(browser.run(SHOWN, events)).isEqualTo(headline);
    return headline;
  }

  /// Without leader 1, another node must be connected with a majority.
  @ParameterizedTest
  @CsvSource({
    "3, 2>3, ' until the leader fails.'",
    "5, 2>3 3>4 4>5 5>2, ' until the leader fails.'",
    "5, 2>3 2>4 4>5, ', even if 1 of them fails.'",
    "5, 2>3, ', even if 2 of them fail.'"
  })
  void headlineCountsOnlyFailuresThatWritesSurvive(int nodes, String cutLinks, String end)
      throws Exception {
    List<String> ids = IntStream.rangeClosed(1, nodes).mapToObj(Integer::toString).toList();
    JsonArray events = new JsonArray();
    for (String id : ids) {
      String role = id.equals("1") ? "leader" : "follower";
      List<String> cut = ids.stream().filter(to -> cutLinks.contains(id + ">" + to)).toList();
      String reported =
          """
          {"at":1,"node":"%s","now":{"role":"%s","term":2,"leader":"1","voters":%s,
            "cut":%s,"up":true}}
          """
              .formatted(id, role, JsonWriter.string(ids), JsonWriter.string(cut));
      events.add(JsonParser.object().from(reported));
    }
    assertThat(headline(events))
        .startsWith("All " + nodes + " nodes")
        .endsWith("writes work" + end);
  }

  /// The nodes of a restarted cluster have their terms from before. One of them starts first.
  @Test
  void nodesThatHaveNotStartedAreNotConnected() throws Exception {
    String started =
        """
        [{"at":1,"node":"1","what":"starts","now":{"term":4,"log":[[1,4]],"last":2,
          "unrecorded":true,"voters":["1","2","3"],"up":true}}]
        """;
    assertThat(headline(JsonParser.array().from(started)))
        .isEqualTo("No two nodes are connected: writes wait until 2 nodes are.");
  }

  /// Node 1 has lost its events, if it had any. Nodes 2 and 3 still have those of the first
  /// election.
  @ParameterizedTest
  @CsvSource({
    "true, false, 1, 'There are no events of node 1 for this moment: it is unknown whether '",
    "false, false, 0, 'There are no events of node 1 for this moment: it is unknown whether '",
    "true, true, 0, 'There are no events of node 1 for this moment: it is unknown whether '",
    "true, false, 0, '2 of 3 nodes are connected, but none leads: '"
  })
  void nodeThatMayHaveRunBeforeItsFirstEventIsNotCalledDisconnected(
      boolean up, boolean paused, int term, String start) throws Exception {
    String reported =
        """
        [{"at":1,"node":"2","what":"starts","now":{"voters":["1","2","3"],"up":true}},
         {"at":1,"node":"3","what":"starts","now":{"voters":["1","2","3"],"up":true}},
         {"at":2,"node":"2","now":{"role":"candidate","term":1}},
         {"at":3,"node":"2","now":{"role":"leader","leader":"2"}},
         {"at":9,"node":"1","now":{"term":%d,"voters":["1","2","3"],"up":%b,"paused":%b}}]
        """
            .formatted(term, up, paused);
    JsonArray events = JsonParser.array().from(reported);
    EventParser parser = new EventParser();
    List<Event> parsed = events.stream().map(it -> parser.parse((JsonObject) it)).toList();
    String headline = new ExplainedRun(parsed, 2).cluster().title();
    assertThat(headline).startsWith(start);
    assertThat(browser.run(SHOWN.replace("run.head", "run.worldAt(2)"), events))
        .isEqualTo(headline);
  }

  /// The first node leads, and all three are connected.
  @ParameterizedTest
  @CsvSource({
    "disk, disk, disk, do not work.",
    "memory, , , do not work.",
    "program, , , do not work.",
    " , disk, disk, do not work.",
    " , disk, , work until one of them fails.",
    " , program, program, 'work, even if 1 of them fails.'"
  })
  void writesNeedALeaderAndAMajorityThatTakeThem(
      String one, String two, String three, String writes) throws Exception {
    JsonArray events = new JsonArray();
    for (String obstacle : new String[] {one, two, three}) {
      String id = String.valueOf(events.size() + 1);
      String reported =
          """
          {"at":1,"node":"%s","now":{"role":"%s","term":2,"leader":"1","voters":["1","2","3"],
            "obstacle":%s,"up":true}}
          """
              .formatted(id, id.equals("1") ? "leader" : "follower", JsonWriter.string(obstacle));
      events.add(JsonParser.object().from(reported));
    }
    assertThat(headline(events))
        .startsWith("All 3 nodes are connected")
        .endsWith("writes " + writes);
  }

  /// It never asks for votes.
  @Test
  void damagedOnlyNodeDoesNotWaitForAnElection() throws Exception {
    String damaged =
        """
        [{"at":1,"node":"1","now":{"term":4,"log":[[1,4]],"last":2,"obstacle":"damage",
          "voters":["1"],"up":true}}]
        """;
    JsonArray events = JsonParser.array().from(damaged);
    assertThat(headline(events)).isEqualTo("There is one node, but writes do not work.");
    ExplainedRun run = new ExplainedRun();
    run.accept(new EventParser().parse(events.getObject(0)));
    assertThat(run.cluster().sentences())
        .extracting(Sentence::text)
        .containsExactly("The disk of node 1 has lost entries.");
  }
}
