package io.raftctl.lab.page.explanation;

import static org.assertj.core.api.Assertions.assertThat;

import com.grack.nanojson.JsonArray;
import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonParser;
import com.grack.nanojson.JsonWriter;
import io.raftctl.api.ExitCode;
import io.raftctl.cli.Shell;
import io.raftctl.lab.page.ClusterPage;
import io.raftctl.lab.page.RecordedPage;
import io.raftctl.lab.scenario.BuiltInScenarios;
import io.raftctl.node.events.Event;
import io.raftctl.node.events.EventJson;
import io.raftctl.node.events.EventParser;
import io.raftctl.node.events.NodeState;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.NodeId;
import io.raftctl.testing.Browser;
import io.raftctl.testing.Depth;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// The script of a page and `raftctl explain` give the same sentences for the same recording, and
/// the same state of each node at each moment. `EventsTest` compares these states with the nodes.
@Slow
class PageAndExplainTest {
  /// Defines the texts of the page as functions, in the form of [#moment] and [#cards].
  private static final String TEXTS =
      """
      const written = ({text, rule}) => text + ' / ' + rule;
      const card = ({title, sentences}) => [title, ...sentences.filter(it => it).map(written)];
      window.momentTexts = () => run.moments.map(it => {
        const nodes = it.nodes.filter(node => node).join();
        return [it.at, nodes, it.kind, it.minor, it.entries ?? '', written(it)].join(' ');
      });
      const stateText = ({id, ownLast, ...state}) => id + ' ' + JSON.stringify(state);
      window.stateTexts = time => Object.values(run.worldAt(time).nodes).map(stateText).join('\\n');
      window.cardTexts = time => {
        const cluster = summaryOf(joinedOnly(run.worldAt(time)));
        const [who, works, rest] = sentence(cluster);
        return [
          who + ' ' + works + rest,
          ...reasons(cluster).map(written),
          ...cluster.all.flatMap(node => card(aboutNode(node, time, cluster))),
          ...cluster.all.flatMap(node => [node.last, node.commit + 1].map(index =>
            card(aboutEntry({term: termAt(node, index), index}, cluster)))).flat(),
        ].join('\\n');
      };
      window.hash = text => {
        let hash = 0;
        for (let i = 0; i < text.length; i++) hash = (Math.imul(31, hash) + text.charCodeAt(i)) | 0;
        return hash;
      };
      """;

  /// `-Dpage.seeds=200` compares more runs.
  private static final int SEEDS = Integer.getInteger("page.seeds", Depth.count(1, 10));

  /// The most moments of a run at which all cards are compared. The states of the nodes are
  /// compared at every moment.
  private static final int CARDS = Depth.count(40, 200);

  /// The texts that a function of the page must give at some moments. They are compared in groups,
  /// by their hashes, because all texts of a run are too long.
  private static final class Expected {
    private static final int GROUP = 500;

    private final String function;
    private final List<Long> times = new ArrayList<>();
    private final List<String> texts = new ArrayList<>();

    Expected(String function) {
      this.function = function;
    }

    void add(long at, String text) {
      times.add(at);
      texts.add(text);
      if (texts.size() == GROUP) {
        compare();
      }
    }

    void compare() {
      List<Long> expected = texts.stream().map(text -> (long) text.hashCode()).toList();
      List<?> hashes =
          (List<?>)
              browser.run("return arguments[0].map(it => hash(%s(it)))".formatted(function), times);
      for (int i = 0; i < times.size(); i++) {
        if (!expected.get(i).equals(hashes.get(i))) {
          assertThat(browser.run("return " + function + "(arguments[0])", times.get(i)))
              .as("at %d µs", times.get(i))
              .isEqualTo(texts.get(i));
        }
      }
      assertThat(hashes).isEqualTo(expected);
      times.clear();
      texts.clear();
    }
  }

  @TempDir private static Path folder;

  private static Browser browser;

  @BeforeAll
  static void startBrowser() {
    browser = Browser.start();
  }

  @AfterAll
  static void endBrowser() {
    if (browser != null) {
      browser.close();
    }
  }

  static Stream<List<String>> runs() throws IOException {
    return Stream.concat(
        BuiltInScenarios.all().stream().map(story -> List.of("scenario", "run", story.name())),
        // Seeds 1 to 4 are left out: they take long. In 173, nodes restart while links are cut.
        LongStream.concat(LongStream.of(173), LongStream.range(5, 4 + SEEDS))
            .mapToObj(seed -> List.of("simulate", "--seed", Long.toString(seed))));
  }

  @ParameterizedTest
  @MethodSource("runs")
  @LongRun
  void pageAndExplainSayTheSame(List<String> command) throws IOException {
    Path page = folder.resolve("page.html");
    List<String> words = new ArrayList<>(command);
    words.addAll(List.of("--report", page.toString()));
    assertThat(new Shell(Map.of()).run(words.toArray(String[]::new)).code())
        .isEqualTo(ExitCode.DONE);
    List<Event> events = RecordedPage.of(Files.readString(page)).events();
    browser.open(page.toUri().toString());
    browser.run(TEXTS);

    ExplainedRun run = new ExplainedRun();
    Expected states = new Expected("stateTexts");
    Expected cards = new Expected("cardTexts");
    int cardsEvery = 1 + events.size() / CARDS;
    int moments = 0;
    for (int next = 0; next < events.size(); next++) {
      long at = events.get(next).atMicros();
      run.accept(events.get(next));
      if (next + 1 == events.size() || events.get(next + 1).atMicros() > at) {
        states.add(at, states(run));
        if (++moments % cardsEvery == 0) {
          String texts = cards(run, at);
          assertThat(texts)
              .as("a simulation records everything")
              .doesNotContain("recorded", "no events");
          cards.add(at, texts);
        }
      }
    }

    assertThat(browser.run("return momentTexts()"))
        .isEqualTo(run.moments().stream().map(PageAndExplainTest::moment).toList());
    assertThat(run.moments()).hasSizeGreaterThan(10);
    states.compare();
    cards.compare();
    assertThat(browser.consoleWarnings()).isEmpty();
  }

  private static ExplainedRun explained(JsonArray events) {
    ExplainedRun run = new ExplainedRun();
    EventParser parser = new EventParser();
    events.forEach(event -> run.accept(parser.parse((JsonObject) event)));
    return run;
  }

  private static void openEmptyPage() throws IOException {
    Path page = Files.writeString(folder.resolve("empty.html"), new ClusterPage().html("empty"));
    browser.open(page.toUri().toString());
  }

  /// The rule is that of `Observation`, which also `raftctl status` uses.
  @ParameterizedTest
  @CsvSource({
    "follower, 1, 1, 2 and 3 follow node 1",
    "follower,  , 1, 2 and 3 may just have elected node 1",
    "pre-candidate, , , 2 and 3 no longer follow node 1",
    "candidate, , , 2 and 3 have voted for themselves",
    "follower, 4, , 2 and 3 follow another node"
  })
  void leaderIsTheNodeThatAMajorityFollows(
      String role, String followed, String leader, String reason) throws Exception {
    String reported =
        """
        [{"at":1,"node":"1","now":{"role":"leader","term":2,"leader":"1","log":[[1,1]],"last":1,
          "voters":["1","2","3"],"up":true}},
         {"at":2,"node":"2","now":{"role":"%1$s","term":2,"leader":%2$s,"up":true}},
         {"at":3,"node":"3","now":{"role":"%1$s","term":2,"leader":%2$s,"up":true}}]
        """
            .formatted(role, JsonWriter.string(followed));
    JsonArray events = JsonParser.array().from(reported);
    NodeId explained = explained(events).leader();
    assertThat(explained == null ? null : explained.value()).as(reason).isEqualTo(leader);

    openEmptyPage();
    String shown =
        "const led = new Run(); arguments[0].forEach(event => led.add(event));"
            + " return summaryOf(joinedOnly(led.head)).leader?.id";
    assertThat(browser.run(shown, events)).as(reason).isEqualTo(leader);
  }

  /// Busy nodes report their indexes seldom, and not at the same time.
  @Test
  void leaderHasTheEntriesOfItsFollowers() throws Exception {
    String reported =
        """
        [{"at":1,"node":"1","now":{"role":"leader","term":2,"leader":"1","log":[[1,2]],"last":3}},
         {"at":2,"node":"2","now":{"term":2,"leader":"1","log":[[1,2]],"last":9,"commit":8}},
         {"at":3,"node":"1","now":{"last":5}},
         {"at":4,"node":"3","now":{"term":2,"leader":"1","log":[[1,1]],"last":20,"commit":10}}]
        """;
    JsonArray events = JsonParser.array().from(reported);
    ExplainedRun run = explained(events);
    assertThat(run.states().get(new NodeId("1")).log().last()).isEqualTo(10);

    openEmptyPage();
    String last =
        "const busy = new Run(); arguments[0].forEach(event => busy.add(event));"
            + " return busy.head.nodes[1].last";
    assertThat(browser.run(last, events)).isEqualTo(10L);
  }

  /// While it led, its last index was derived from that of a follower.
  @Test
  void formerLeaderHasOnlyTheEntriesThatItReported() throws Exception {
    String reported =
        """
        [{"at":1,"node":"1","now":{"role":"leader","term":2,"leader":"1","log":[[1,2]],"last":3}},
         {"at":2,"node":"2","now":{"term":2,"leader":"1","log":[[1,2]],"last":9}},
         {"at":3,"node":"1","now":{"role":"follower","leader":null}}]
        """;
    JsonArray events = JsonParser.array().from(reported);
    assertThat(explained(events).states().get(new NodeId("1")).log().last()).isEqualTo(3);

    openEmptyPage();
    String last =
        "const former = new Run(); arguments[0].forEach(event => former.add(event));"
            + " return former.head.nodes[1].last";
    assertThat(browser.run(last, events)).isEqualTo(3L);
  }

  /// Nodes forget their commit index when they restart.
  @Test
  void committedEntriesStayCommittedAfterARestartOfAllNodes() throws Exception {
    String reported =
        """
        [{"at":1,"node":"1","now":{"role":"leader","term":1,"leader":"1","log":[[1,1]],"last":3,
          "commit":3,"voters":["1"],"up":true}},
         {"at":2,"node":"1","what":"starts","now":{"role":"follower","leader":null,"commit":0}},
         {"at":3,"node":"1","now":{"role":"leader","term":2,"leader":"1","log":[[1,1],[4,2]],
          "last":4}}]
        """;
    JsonArray events = JsonParser.array().from(reported);
    ExplainedRun run = explained(events);
    String open = run.cluster().sentences().getFirst().text();
    assertThat(open).contains("Entry 4 ");
    String committed = run.entry(new EntryId(1, 3)).sentences().getFirst().text();
    assertThat(committed).isEqualTo(Texts.say("entry.committed").text());

    openEmptyPage();
    String texts =
        "const again = new Run(); arguments[0].forEach(event => again.add(event));"
            + " const cluster = summaryOf(joinedOnly(again.head));"
            + " return [reasons(cluster)[0].text, aboutCommit(1, 3, cluster).text]";
    assertThat(browser.run(texts, events)).isEqualTo(List.of(open, committed));
  }

  /// Another entry with the same index was committed. Only snapshots have it now.
  @Test
  void snapshotDoesNotContainAReplacedEntry() throws Exception {
    String reported =
        """
        [{"at":1,"node":"1","now":{"role":"leader","term":1,"leader":"1","log":[[1,1]],"last":5,
          "commit":4,"voters":["1","2","3"],"up":true}},
         {"at":2,"node":"2","now":{"role":"leader","term":2,"leader":"2","log":[[1,1],[5,2]],
          "last":6,"commit":6,"voters":["1","2","3"],"up":true}},
         {"at":3,"node":"3","now":{"role":"follower","term":2,"leader":"2","log":[[1,1],[5,2]],
          "last":6,"commit":5,"voters":["1","2","3"],"up":true}},
         {"at":4,"node":"2","now":{"log":[],"snapshot":6}},
         {"at":5,"node":"3","now":{"log":[],"snapshot":6,"commit":6}}]
        """;
    JsonArray events = JsonParser.array().from(reported);
    ExplainedRun run = explained(events);
    List<String> texts =
        LongStream.of(1, 2)
            .mapToObj(term -> run.entry(new EntryId(term, 5)).sentences().getFirst().text())
            .toList();
    assertThat(texts)
        .containsExactly(
            Texts.say("entry.replaced", Map.of("node", "2")).text(),
            Texts.say("entry.compacted").text());

    openEmptyPage();
    String shown =
        "const compacted = new Run(); arguments[0].forEach(event => compacted.add(event));"
            + " const cluster = summaryOf(joinedOnly(compacted.head));"
            + " return [1, 2].map(term => aboutCommit(term, 5, cluster).text)";
    assertThat(browser.run(shown, events)).isEqualTo(texts);
  }

  @Test
  void damageIsTheReasonWhyALeaderStops() throws Exception {
    String reported =
        """
        [{"at":1,"node":"1","now":{"role":"leader","term":1,"leader":"1","voters":["1"],"up":true}},
         {"at":2,"node":"1","what":"damaged","now":{"role":"follower","leader":null}}]
        """;
    JsonArray events = JsonParser.array().from(reported);
    String told = explained(events).moments().getLast().sentence().text();
    assertThat(told).isEqualTo("Node 1 stops leading, because its disk has lost entries.");

    openEmptyPage();
    String shown =
        "const damaged = new Run(); arguments[0].forEach(event => damaged.add(event));"
            + " return damaged.moments.at(-1).text";
    assertThat(browser.run(shown, events)).isEqualTo(told);
  }

  /// The first message that an old leader gets from its successor may already change its log.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          "log":[[1,1],[2,2]]            | Node 1 replaces entry 2 of term 1
          "log":[],"snapshot":5,"last":5 | Node 1 replaces its log with a snapshot
          """)
  void changeOfTheLogIsExplainedWhenALeaderStepsDown(String change, String sentence)
      throws Exception {
    String reported =
        """
        [{"at":1,"node":"1","now":{"role":"leader","term":1,"log":[[1,1]],"last":2,"up":true}},
         {"at":2,"node":"1","now":{"role":"follower","term":2,%s}}]
        """
            .formatted(change);
    JsonArray events = JsonParser.array().from(reported);
    List<String> texts =
        explained(events).moments().stream().map(moment -> moment.sentence().text()).toList();
    assertThat(texts).hasSize(2).startsWith("Node 1 learns of term 2, and stops leading.");
    assertThat(texts.getLast()).startsWith(sentence);

    openEmptyPage();
    String moments =
        "const deposed = new Run(); arguments[0].forEach(event => deposed.add(event));"
            + " return deposed.moments.map(it => it.text)";
    assertThat(browser.run(moments, events)).isEqualTo(texts);
  }

  /// Node 1 steps down and replaces an entry in one event. Node 2 only deletes entries, as a node
  /// without the rule `truncate-at-conflict` does.
  @Test
  void replacedAndDeletedEntriesAreMarked() throws Exception {
    String reported =
        """
        [{"at":1,"node":"1","now":{"role":"leader","term":1,"log":[[1,1]],"last":2,"up":true}},
         {"at":1,"node":"2","now":{"term":2,"log":[[1,1],[2,2]],"last":4,"up":true}},
         {"at":2,"node":"1","now":{"role":"follower","term":2,"log":[[1,1],[2,2]]}},
         {"at":3,"node":"2","now":{"last":2}}]
        """;
    JsonArray events = JsonParser.array().from(reported);

    String told = explained(events).moments().getLast().sentence().text();
    assertThat(told).isEqualTo("Node 2 deletes entries 3 and 4 from its log.");
    openEmptyPage();
    String losses =
        "const cut = new Run(); arguments[0].forEach(event => cut.add(event));"
            + " return cut.losses.map(it => it.text)";
    assertThat(browser.run(losses, events))
        .isEqualTo(List.of("Node 1 replaces entry 2 of term 1 with the leader’s entry.", told));
  }

  /// A `cas` whose condition does not hold is answered with the present value.
  @Test
  void repliesToWritesAreShownUnlessTheyAreOk() throws Exception {
    String reported =
        """
        [{"at":1,"node":"1","now":{"term":1}},
         {"at":2,"what":"asks","call":1,"command":"cas x 1 2"},
         {"at":3,"what":"finishes","call":1,"outcome":"done","reply":"7"},
         {"at":4,"what":"asks","call":2,"command":"put x 3"},
         {"at":5,"what":"finishes","call":2,"outcome":"done","reply":"OK"}]
        """;
    JsonArray events = JsonParser.array().from(reported);
    List<String> texts =
        explained(events).moments().stream().map(moment -> moment.sentence().text()).toList();
    assertThat(texts)
        .contains("The answer to “cas x 1 2” is “7”.", "The client learns that “put x 3” is done.");

    openEmptyPage();
    String moments =
        "const asked = new Run(); arguments[0].forEach(event => asked.add(event));"
            + " return asked.moments.map(it => it.text)";
    assertThat(browser.run(moments, events)).isEqualTo(texts);
  }

  /// A reader that connects after a node has ended gets nothing from it. A node that cannot be
  /// reached may run.
  @ParameterizedTest
  @CsvSource({"null, node.down", "\"network\", node.network"})
  @LongRun
  void nothingIsSaidAboutTheLogOfANodeThatHasNeverAnswered(String obstacle, String text)
      throws Exception {
    String reported =
        """
        [{"at":1,"node":"1","now":{"term":1,"last":3,"log":[[1,1]],"voters":["1","2"],"up":true}},
         {"at":2,"node":"2","now":{"up":false,"obstacle":%s}}]
        """
            .formatted(obstacle);
    JsonArray events = JsonParser.array().from(reported);
    List<String> card = card(explained(events).node(new NodeId("2"), 2));
    assertThat(card).hasSize(2).last().asString().startsWith(Texts.say(text).text());

    openEmptyPage();
    browser.run(TEXTS);
    String texts =
        "const late = new Run(); arguments[0].forEach(event => late.add(event));"
            + " const cluster = summaryOf(joinedOnly(late.head));"
            + " const {title, sentences} = aboutNode(late.head.nodes[2], 2, cluster);"
            + " return [title, ...sentences.filter(it => it).map(it => it.text + ' / ' + it.rule)]";
    assertThat(browser.run(texts, events)).isEqualTo(card);
  }

  /// Real nodes report their logs only to readers, and lose their events when they end.
  @Test
  void nothingIsSaidAboutUnrecordedLogsAndNodes() throws Exception {
    String reported =
        """
        [{"at":1,"node":"2","now":{"term":1,"leader":"3","log":[[1,1]],"last":1,"due":9,
          "unrecorded":true,"voters":["1","2","3"],"up":true}},
         {"at":1,"node":"3","now":{"role":"leader","term":1,"leader":"3","log":[[1,1]],"last":1,
          "unrecorded":true,"voters":["1","2","3"],"up":true}},
         {"at":2,"node":"3","now":{"up":false}}]
        """;
    JsonArray events = JsonParser.array().from(reported);
    String lost = cards(explained(events), 2);
    assertThat(lost).startsWith("There are no events of node 1 for this moment: it is unknown ");
    String led = cards(explained(new JsonArray(events.subList(0, 2))), 1);
    assertThat(led)
        .startsWith("A majority is connected: writes work. There are no events of node 1 ")
        .contains(
            "Node 3 leads term 1. Its log at this moment was not recorded.",
            "It is unknown whether it is committed: the logs of nodes 1, 2 and 3 at this moment ")
        .doesNotContain("not committed", "has it", "have it", "asks for votes");

    openEmptyPage();
    browser.run(TEXTS);
    String texts =
        "run = new Run(); arguments[0].forEach(event => run.add(event));"
            + " return [1, 2].map(cardTexts)";
    assertThat(browser.run(texts, events)).isEqualTo(List.of(led, lost));
  }

  /// Clients can send any text, also `constructor`, which every object of the page's script has.
  @Test
  void commandsAreShortenedAlike() throws IOException {
    openEmptyPage();
    List<String> commands =
        List.of(
            "put x 3",
            "put \"a b\" c  \"d e\" $1 {index}",
            "put \"open",
            "put x",
            "put",
            "incr n",
            "incr n 5",
            "del k",
            "get x",
            "constructor x",
            "  put\u00a0x\ty\n",
            "");

    assertThat(browser.run("return arguments[0].map(brief)", commands))
        .isEqualTo(commands.stream().map(Texts::brief).toList());
  }

  private static String moment(Moment moment) {
    Sentence sentence = moment.sentence();
    String nodes = String.join(",", moment.nodes().stream().map(NodeId::value).toList());
    String entries =
        sentence.entries() == null
            ? ""
            : sentence.entries().first() + "," + sentence.entries().last();
    return "%d %s %s %s %s %s"
        .formatted(
            moment.atMicros(),
            nodes,
            sentence.kind(),
            sentence.minor(),
            entries,
            written(sentence));
  }

  private static String states(ExplainedRun run) {
    List<String> lines = new ArrayList<>();
    run.states().forEach((id, state) -> lines.add(id + " " + json(id, state)));
    return String.join("\n", lines);
  }

  /// The headline with its reasons, the cards of all nodes, and those of each node's last entry and
  /// first uncommitted entry.
  private static String cards(ExplainedRun run, long at) {
    List<String> lines = new ArrayList<>(card(run.cluster()));
    for (NodeId node : run.nodes()) {
      lines.addAll(card(run.node(node, at)));
    }
    for (NodeId node : run.nodes()) {
      NodeState state = run.states().get(node);
      for (long index : new long[] {state.log().last(), state.log().commit() + 1}) {
        lines.addAll(card(run.entry(new EntryId(state.termAt(index), index))));
      }
    }
    return String.join("\n", lines);
  }

  /// The whole state, as the first event of a node has it.
  private static String json(NodeId id, NodeState state) {
    return JsonWriter.string(new EventJson().of(new Event(0, id, null, state)).getObject("now"));
  }

  private static List<String> card(Explanation explanation) {
    List<String> lines = new ArrayList<>(List.of(explanation.title()));
    explanation.sentences().forEach(it -> lines.add(written(it)));
    return lines;
  }

  private static String written(Sentence sentence) {
    return sentence.text() + " / " + sentence.rule();
  }
}
