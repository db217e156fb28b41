package io.raftctl.node.events;

import static org.assertj.core.api.Assertions.assertThat;

import com.grack.nanojson.JsonArray;
import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonParser;
import com.grack.nanojson.JsonParserException;
import com.grack.nanojson.JsonWriter;
import io.raftctl.raft.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/// The events of several nodes in one order.
class EventMergeTest {
  private static final NodeId TWO = new NodeId("2");
  private static final NodeState IGNORES_ONE =
      NodeState.NEW.withCut(List.of(), List.of(new NodeId("1")));

  private final EventMerge merge = new EventMerge(0);

  /// Adds an event, written as JSON without its node and with `'` for `"`.
  private void add(String node, String fields) throws JsonParserException {
    add(merge, node, fields);
  }

  private static void add(EventMerge merge, String node, String fields) throws JsonParserException {
    merge.add(node, event(node, fields));
  }

  private static JsonObject event(String node, String fields) throws JsonParserException {
    String json = "{'node': '%s', %s}".formatted(node, fields);
    return JsonParser.object().from(json.replace('\'', '"'));
  }

  /// The events as a reader gets them.
  private static List<JsonObject> read(List<JsonObject> events) throws JsonParserException {
    List<JsonObject> read = new ArrayList<>();
    for (JsonObject event : events) {
      read.add(JsonParser.object().from(JsonWriter.string(event)));
    }
    return read;
  }

  private static List<String> texts(List<JsonObject> events) {
    return events.stream()
        .map(event -> event.getLong("at") + " " + event.getString("node") + " " + event.get("what"))
        .toList();
  }

  @Test
  void eventsWaitForNodesThatAreBehind() throws JsonParserException {
    add("1", "'at': 10, 'what': 'starts'");
    add("1", "'at': 30, 'what': 'crashes'");
    add("2", "'at': 20, 'what': 'starts'");

    assertThat(texts(merge.take(20))).containsExactly("10 1 starts", "20 2 starts");
    assertThat(merge.waiting("1")).isEqualTo(1);
    assertThat(texts(merge.take(30))).containsExactly("30 1 crashes");
  }

  /// The clock of node 2 is 40 µs ahead.
  @Test
  void messageIsSentBeforeItArrives() throws JsonParserException {
    String message = "'message': 'vote', 'id': 3";
    add("1", "'at': 20, 'what': 'receives', 'from': '2', " + message);
    add("2", "'at': 50, 'what': 'starts'");
    add("2", "'at': 55, 'what': 'sends', 'to': '1', " + message);
    add("2", "'at': 60, 'what': 'crashes'");

    assertThat(texts(merge.take(100)))
        .containsExactly("20 2 starts", "20 2 sends", "20 1 receives", "60 2 crashes");
  }

  @Test
  void arrivalIsReportedEvenIfTheSendingIsMissing() throws JsonParserException {
    add("1", "'at': 20, 'what': 'receives', 'from': '2', 'message': 'vote', 'id': 3");
    add("2", "'at': 50, 'what': 'sends', 'to': '1', 'message': 'vote', 'id': 4");

    assertThat(texts(merge.take(100))).containsExactly("20 1 receives", "50 2 sends");
  }

  /// Random messages between three nodes, whose clocks differ by up to a second.
  @Test
  void timesNeverDecreaseAndMessagesAreSentBeforeTheyArrive() throws JsonParserException {
    for (long seed = 1; seed <= 50; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      EventMerge merged = new EventMerge(0);
      long[] ahead = random.longs(3, 0, 1_000_000).toArray();
      List<String> left =
          new ArrayList<>(); // Messages on their way, as the event of their arrival.
      for (int id = 1; id <= 300; id++) {
        long now = 1_000_000 + id * 100L;
        if (!left.isEmpty() && random.nextBoolean()) {
          String[] arrival = left.remove(random.nextInt(left.size())).split("\\|");
          int to = Integer.parseInt(arrival[0]);
          add(merged, arrival[0], "'at': %d, %s".formatted(now + ahead[to], arrival[1]));
        } else {
          int from = random.nextInt(3);
          int to = (from + 1 + random.nextInt(2)) % 3;
          String message = "'message': 'entries', 'id': " + id;
          add(
              merged,
              String.valueOf(from),
              "'at': %d, 'what': 'sends', 'to': '%d', %s"
                  .formatted(now + ahead[from], to, message));
          left.add("%d|'what': 'receives', 'from': '%d', %s".formatted(to, from, message));
        }
      }

      List<Long> sent = new ArrayList<>();
      long last = 0;
      for (JsonObject event : merged.take(Long.MAX_VALUE)) {
        assertThat(event.getLong("at")).as("seed %d", seed).isGreaterThanOrEqualTo(last);
        last = event.getLong("at");
        if ("sends".equals(event.getString("what"))) {
          sent.add(event.getLong("id"));
        } else {
          assertThat(sent).as("seed %d", seed).contains(event.getLong("id"));
        }
      }
      assertThat(sent).as("seed %d", seed).hasSizeGreaterThan(100);
    }
  }

  @Test
  void linkThatTheReceiverDropsIsCutAtTheSender() throws JsonParserException {
    add("1", "'at': 10, 'now': {'up': true, 'cut': []}");
    add("2", "'at': 20, 'now': {'up': true, 'cut': [], 'ignored': ['1']}");
    add("1", "'at': 30, 'what': 'sends', 'to': '2', 'message': 'heartbeat', 'id': 5");
    add("2", "'at': 40, 'now': {'ignored': []}");

    List<JsonObject> events = read(merge.take(100));

    assertThat(events)
        .containsExactly(
            event("1", "'at': 10, 'now': {'up': true, 'cut': []}"),
            event("2", "'at': 20, 'now': {'up': true, 'cut': []}"),
            event("1", "'at': 20, 'now': {'cut': ['2']}"),
            event("1", "'at': 30, 'what': 'sends', 'to': '2', 'message': 'heartbeat', 'id': 5"),
            event("1", "'at': 30, 'what': 'loses', 'to': '2', 'message': 'heartbeat', 'id': 5"),
            event("1", "'at': 40, 'now': {'cut': []}"));
  }

  @Test
  void linkThatHealsWhileEventsAreLeftOutIsNotCut() throws JsonParserException {
    EventJson format = new EventJson();
    add("1", "'at': 10, 'now': {'up': true, 'cut': []}");
    merge.add("2", format.of(new Event(20, TWO, null, IGNORES_ONE)));
    merge.add("2", format.of(new Event(30, TWO, new Event.Gap(5), NodeState.NEW)));
    merge.add("2", format.of(new Event(30, TWO, null, NodeState.NEW)));

    assertThat(read(merge.take(100)))
        .contains(event("1", "'at': 20, 'now': {'cut': ['2']}"))
        .endsWith(event("1", "'at': 30, 'now': {'cut': []}"));
  }

  /// The first state of a new connection has all fields.
  @Test
  void linkThatHealsDuringAReconnectionIsNotCut() throws JsonParserException {
    add("1", "'at': 10, 'now': {'up': true, 'cut': []}");
    merge.add("2", new EventJson().of(new Event(20, TWO, null, IGNORES_ONE)));
    merge.add("2", new EventJson().of(new Event(30, TWO, null, NodeState.NEW)));

    assertThat(read(merge.take(100)))
        .contains(event("1", "'at': 20, 'now': {'cut': ['2']}"))
        .endsWith(event("1", "'at': 30, 'now': {'cut': []}"));
  }

  /// The node was cut off and paused before the reader came back.
  @Test
  void readerThatContinuesGetsTheStateOfANodeThatAnswersLate() throws JsonParserException {
    EventMerge later = new EventMerge(25);
    add(later, "1", "'at': 26, 'now': {'up': true, 'paused': true}");
    assertThat(later.take(30)).hasSize(1);

    add(later, "1", "'at': 40, 'what': 'resumes', 'now': {'up': true, 'paused': false}");
    add(later, "1", "'at': 20, 'now': {'role': 'leader', 'term': 1, 'cut': ['2']}");
    add(later, "1", "'at': 50, 'now': {'role': 'follower'}");

    assertThat(read(later.take(100)))
        .containsExactly(
            event("1", "'at': 40, 'what': 'resumes', 'now': {'up': true, 'paused': false}"),
            event("1", "'at': 50, 'now': {'role': 'follower', 'term': 1, 'cut': ['2']}"));
  }

  @Test
  void readerThatContinuesGetsTheStateAndLaterEvents() throws JsonParserException {
    EventMerge later = new EventMerge(25);
    add(later, "1", "'at': 10, 'now': {'role': 'follower', 'term': 1}");
    add(later, "1", "'at': 20, 'what': 'appends', 'index': 3");
    add(later, "1", "'at': 25, 'now': {'term': 2}");
    add(later, "1", "'at': 30, 'now': {'role': 'leader'}");

    assertThat(read(later.take(100)))
        .containsExactly(event("1", "'at': 30, 'now': {'role': 'leader', 'term': 2}"));
  }

  /// Nodes 1 and 2 cannot reach each other, as far as the reader of the result knows.
  private static EventMerge afterACut() {
    EventMerge later = new EventMerge(25);
    later.startWith(Map.of("1", new JsonArray(List.of("2")), "2", new JsonArray(List.of("1"))));
    return later;
  }

  @Test
  void linksOfAPausedNodeStayCutUntilItReportsThem() throws JsonParserException {
    EventMerge later = afterACut();
    add(later, "1", "'at': 26, 'now': {'up': true, 'paused': true}");
    add(later, "2", "'at': 27, 'now': {'up': true, 'cut': [], 'ignored': []}");
    assertThat(read(later.take(30)))
        .containsExactly(
            event("1", "'at': 26, 'now': {'up': true, 'paused': true, 'cut': ['2']}"),
            event("2", "'at': 27, 'now': {'up': true, 'cut': ['1']}"));

    add(later, "1", "'at': 40, 'now': {'paused': false, 'cut': [], 'ignored': []}");
    assertThat(read(later.take(50)))
        .containsExactly(
            event("1", "'at': 40, 'now': {'paused': false, 'cut': []}"),
            event("2", "'at': 40, 'now': {'cut': []}"));
  }

  @Test
  void linkToAPausedNodeHealsIfItsSenderHadCutIt() throws JsonParserException {
    EventMerge later = afterACut();
    add(later, "1", "'at': 26, 'now': {'up': true, 'paused': true}");
    add(later, "2", "'at': 27, 'now': {'up': true, 'cut': ['1'], 'ignored': []}");
    add(later, "2", "'at': 28, 'now': {'cut': []}");
    assertThat(read(later.take(30))).endsWith(event("2", "'at': 28, 'now': {'cut': []}"));
  }

  @Test
  void unknownLinksAreNotReportedAsHealed() throws JsonParserException {
    add("1", "'at': 10, 'now': {'up': true, 'paused': true}");
    assertThat(read(merge.take(20)))
        .containsExactly(event("1", "'at': 10, 'now': {'up': true, 'paused': true}"));
  }
}
