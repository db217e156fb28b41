package io.raftctl.cli.page;

import static org.assertj.core.api.Assertions.assertThat;

import com.grack.nanojson.JsonArray;
import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonParser;
import com.grack.nanojson.JsonParserException;
import io.raftctl.lab.cluster.NodeProcess.State;
import io.raftctl.lab.page.ClusterPage;
import io.raftctl.security.ClientCredentials;
import io.raftctl.server.live.LiveEvents;
import io.raftctl.testing.LongRun;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class EventRecordingTest {
  private static final long SECOND = 1_000_000;
  private static final int EVENTS_MAX = 1000;

  private final EventRecording recording = new EventRecording(EVENTS_MAX);

  /// Adds events, and says that there are no others up to a time.
  private void add(long upToMicros, String... events) throws IOException, JsonParserException {
    List<JsonObject> added = new ArrayList<>();
    for (String event : events) {
      added.add(JsonParser.object().from(event.replace('\'', '"')));
    }
    recording.take(added, upToMicros);
  }

  private List<String> saved(Duration last) throws IOException {
    ClusterPage page = new ClusterPage();
    recording.writeTo(page, last);
    return Pattern.compile("^\\{\"at\".*}", Pattern.MULTILINE)
        .matcher(page.html("test"))
        .results()
        .map(event -> event.group().replace('"', '\''))
        .toList();
  }

  @Test
  void pageCountsTheTimeFromItsBeginning() throws Exception {
    add(
        9_000_000,
        "{'at':5000000,'node':'1','now':{'term':1,'due':6000000}}",
        "{'at':5000100,'node':'1','what':'sends','to':'2','message':'heartbeat','id':1}");

    assertThat(saved(Duration.ofMinutes(1)))
        .containsExactly(
            "{'at':0,'node':'1','now':{'term':1,'due':1000000}}",
            "{'at':100,'node':'1','what':'sends','to':'2','message':'heartbeat','id':1}");
  }

  @Test
  void pageOfTheLastSecondsBeginsWithTheStateBefore() throws Exception {
    add(
        20_000_000,
        "{'at':1000000,'node':'1','now':{'role':'follower','term':1}}",
        "{'at':2000000,'node':'1','now':{'role':'leader'}}",
        "{'at':19000000,'node':'1','now':{'term':2}}");

    assertThat(saved(Duration.ofSeconds(5)))
        .containsExactly(
            "{'at':0,'node':'1','now':{'role':'leader','term':1}}",
            "{'at':4000000,'node':'1','now':{'term':2}}");
    assertThat(saved(Duration.ofSeconds(1))).hasSize(2);
    assertThat(saved(Duration.ofMillis(1)))
        .containsExactly("{'at':0,'node':'1','now':{'role':'leader','term':2}}");
  }

  @Test
  void cutLinksAreThoseOfTheLastStates() throws Exception {
    add(
        9_000_000,
        "{'at':1000000,'node':'1','now':{'term':1,'cut':['2','3']}}",
        "{'at':2000000,'node':'2','now':{'term':1}}",
        "{'at':3000000,'node':'1','now':{'cut':['2']}}");
    assertThat(recording.cutLinks())
        .isEqualTo(Map.of("1", new JsonArray(List.of("2")), "2", new JsonArray()));
  }

  /// The logs on the page show these entries, too.
  @Test
  void pageOfTheLastSecondsHasTheContentsOfEarlierEntries() throws Exception {
    add(
        20_000_000,
        "{'at':1000000,'node':'1','what':'appends','term':1,'index':3,'command':'put x 1',"
            + "'now':{'last':3}}",
        "{'at':19000000,'node':'1','now':{'term':2}}");

    assertThat(saved(Duration.ofSeconds(5)))
        .containsExactly(
            "{'at':0,'node':'1','now':{'last':3}}",
            "{'at':0,'node':'1','what':'holds','term':1,'index':3,'command':'put x 1'}",
            "{'at':4000000,'node':'1','now':{'term':2}}");
  }

  @Test
  void waitsForTheEventsOfAStartedNode() throws Exception {
    add(
        5_000_000,
        "{'at':1,'node':'1','now':{'up':true,'paused':false}}",
        "{'at':2,'node':'2','now':{'up':true,'paused':false}}",
        "{'at':3,'node':'2','what':'crashes','now':{'up':false}}");
    Map<String, State> processes = Map.of("1", State.RUNNING, "2", State.RUNNING);
    assertThat(recording.await(4_000_000, processes, Duration.ZERO)).isFalse();

    add(6_000_000, "{'at':6000000,'node':'2','now':{'up':true,'paused':false}}");
    assertThat(recording.await(4_000_000, processes, Duration.ZERO)).isTrue();
    assertThat(recording.await(7_000_000, processes, Duration.ZERO)).isFalse();
  }

  /// The wall clock may have been set since the clock of the events began.
  @Test
  void waitsByTheClockOfTheEvents() throws Exception {
    Thread recorder =
        recording.start(
            new LiveEvents(TreeMap::new, ClientCredentials.NONE, null, () -> 5_000_000));
    try {
      assertThat(recording.awaitNow(Map.of(), Duration.ofSeconds(10))).isTrue();
    } finally {
      recorder.interrupt();
    }
  }

  /// Adds ten events for each second. In each minute, a new term begins.
  private void run(int fromSecond, int toSecond) throws Exception {
    for (int second = fromSecond; second < toSecond; second++) {
      String[] events = new String[10];
      for (int i = 0; i < events.length; i++) {
        events[i] =
            "{'at':%d,'node':'%d','now':{'last':%d}}"
                .formatted(second * SECOND + i * SECOND / 10, 1 + i % 2, 10 * second + i);
      }
      if (second % 60 == 0) {
        events[5] =
            "{'at':%d,'node':'2','now':{'term':%d}}"
                .formatted(second * SECOND + SECOND / 2, 1 + second / 60);
      }
      add((second + 1) * SECOND, events);
    }
  }

  private static long at(String event) {
    return Long.parseLong(event.replaceAll(".*'at':([0-9]+).*", "$1"));
  }

  @Test
  void earlierEventsAreThinnedOutAndTheirStateIsKept() throws Exception {
    run(0, 200);

    List<String> events = saved(Duration.ofHours(1));
    assertThat(events).hasSizeLessThanOrEqualTo(EVENTS_MAX);
    assertThat(events).extracting(EventRecordingTest::at).isSorted();
    assertThat(events).filteredOn(it -> it.contains("'term'")).hasSize(4);
    assertThat(events).filteredOn(it -> at(it) >= 140 * SECOND).hasSize(600);
    assertThat(events)
        .filteredOn(it -> at(it) < 100 * SECOND && it.contains("'node':'1'"))
        .hasSizeBetween(99, 115)
        .allSatisfy(it ->
            assertThat(Long.parseLong(it.replaceAll(".*'last':([0-9]+).*", "$1")))
                .isBetween(at(it) * 10 / SECOND - 2, at(it) * 10 / SECOND));
  }

  @Test
  @LongRun
  void chosenTimeStaysWholeInALongRun() throws Exception {
    run(0, 30);
    recording.keepWhole(10 * SECOND, 20 * SECOND - 1);
    run(30, 3600);

    List<String> events = saved(Duration.ofDays(1));
    assertThat(events).hasSizeLessThanOrEqualTo(EVENTS_MAX);
    assertThat(events).filteredOn(it -> at(it) < 10 * SECOND).hasSizeBetween(100, 110);
    assertThat(events)
        .filteredOn(it -> it.contains("'what':'gap'"))
        .singleElement()
        .satisfies(gap -> assertThat(at(gap)).isBetween(10 * SECOND, 12 * SECOND));
  }

  @Test
  void addedEventIsPlacedByItsTime() throws Exception {
    add(3_000_000, "{'at':1000000,'node':'1','now':{'term':1}}", "{'at':3000000,'node':'1'}");
    recording.add(JsonObject.builder().value("at", 2_000_000).value("what", "says").done());

    assertThat(saved(Duration.ofMinutes(1)))
        .containsExactly(
            "{'at':0,'node':'1','now':{'term':1}}",
            "{'at':1000000,'what':'says'}",
            "{'at':2000000,'node':'1'}");
  }
}
