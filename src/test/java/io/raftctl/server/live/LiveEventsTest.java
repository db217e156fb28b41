package io.raftctl.server.live;

import static org.assertj.core.api.Assertions.assertThat;

import com.grack.nanojson.JsonArray;
import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonParser;
import io.raftctl.api.Address;
import io.raftctl.node.events.Purpose;
import io.raftctl.raft.NodeId;
import io.raftctl.security.ClientCredentials;
import io.raftctl.testing.Await;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.Slow;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Real nodes report their events to readers.
@Slow
@LongRun
class LiveEventsTest {
  private static final Map<String, String> FIELDS =
      Map.of(
          "role", "role",
          "term", "term",
          "leader", "leader",
          "last", "lastIndex",
          "commit", "commitIndex",
          "applied", "appliedIndex",
          "snapshot", "snapshotIndex");

  private ServedCluster cluster;

  @BeforeEach
  void start(@TempDir Path folder) throws Exception {
    cluster = new ServedCluster(folder, Duration.ofMillis(500));
    write("a 1");
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  /// Repeats the command while no node leads.
  private void write(String keyAndValue) {
    Await.until("the command is committed", () -> put(keyAndValue));
  }

  private boolean put(String keyAndValue) throws Exception {
    String command = "{\"command\": \"put " + keyAndValue + "\"}";
    for (String node : List.of("1", "2", "3")) {
      if (cluster.post(node, "/v1/submit", command).statusCode() == 200) {
        return true;
      }
    }
    return false;
  }

  private String leader() throws Exception {
    JsonObject status = JsonParser.object().from(cluster.get("1", "/v1/cluster").body());
    return status.getString("leader");
  }

  private boolean isAsReported(EventReader reader, String node) throws Exception {
    JsonObject status = JsonParser.object().from(cluster.get(node, "/v1/status").body());
    JsonObject state = reader.state(node);
    return FIELDS.entrySet().stream()
        .allMatch(field ->
            String.valueOf(state.get(field.getKey()))
                .equals(String.valueOf(status.get(field.getValue()))));
  }

  @Test
  void knownEventsEndWithTheStateOfEachNode() throws Exception {
    Await.until(
        "the events give the states of the nodes",
        () -> {
          try (EventReader reader = new EventReader(cluster.address("2"), "?follow=false", "")) {
            Await.until("the answer ends", reader::ended);
            assertThat(reader.events()).extracting(event -> event.getLong("at")).isSorted();
            return isAsReported(reader, "1")
                && isAsReported(reader, "2")
                && isAsReported(reader, "3");
          }
        });
  }

  @Test
  void readerSeesACutLinkAndItsMessages() throws Exception {
    String from = leader();
    String to = from.equals("1") ? "2" : "1";
    String link = "{\"from\": \"%s\", \"to\": \"%s\"}".formatted(from, to);
    try (EventReader reader = new EventReader(cluster.http("3"), "", "")) {
      Await.until("the leader is reported", () -> "leader".equals(reader.state(from).get("role")));

      assertThat(cluster.post("3", "/v1/block", link).statusCode()).isEqualTo(200);

      Await.until(
          "the link is cut",
          () -> new JsonArray(List.of(to)).equals(reader.state(from).get("cut")));
      Await.until(
          "a message is lost",
          () ->
              reader.has(event -> "loses".equals(event.get("what")) && to.equals(event.get("to"))));
      assertThat(cluster.post("3", "/v1/unblock", link).statusCode()).isEqualTo(200);
      Await.until(
          "the link is healed", () -> new JsonArray().equals(reader.state(from).get("cut")));
      for (String node : List.of("1", "2", "3")) {
        Await.until("the state of node " + node + " is reported", () -> isAsReported(reader, node));
      }
    }
  }

  @Test
  void nodeWithoutReadersKeepsRareEventsOnly() throws Exception {
    for (int i = 0; i < 20; i++) {
      write("a " + i);
    }
    String leader = leader();
    String query = "?node=" + leader + "&follow=false";
    try (EventReader reader = new EventReader(cluster.address(leader), query, "")) {
      Await.until("the answer ends", reader::ended);
      assertThat(reader.has(event -> "starts".equals(event.get("what")))).isTrue();
      assertThat(reader.events())
          .extracting(event -> event.get("what"))
          .doesNotContain("appends", "commits"); // Their times are unknown.
    }
  }

  @Test
  void readerLearnsTheLastEntries() throws Exception {
    try (EventReader reader = new EventReader(cluster.address("1"), "?follow=false", "")) {
      Await.until("the answer ends", reader::ended);
      assertThat(reader.events())
          .anyMatch(
              event -> "holds".equals(event.get("what")) && "put a 1".equals(event.get("command")));
    }
  }

  /// The reader asks for the events of a follower only, as if those of the leader were lost.
  @Test
  void newLeaderReportsTheLastEntriesOfTheOldOne() throws Exception {
    String old = leader();
    String next = old.equals("1") ? "2" : "1";
    Predicate<JsonObject> isHeld =
        event -> "holds".equals(event.get("what")) && "put b 2".equals(event.get("command"));
    try (EventReader reader = new EventReader(cluster.address(next), "?node=" + next, "")) {
      Await.until("the node runs", () -> Boolean.TRUE.equals(reader.state(next).get("up")));
      write("b 2");
      String target = "{\"target\": \"" + next + "\"}";
      Await.until(
          "the node leads",
          () -> cluster.post(old, "/v1/leader/transfer", target).statusCode() == 200);

      Await.until("the entry is reported", () -> reader.has(isHeld));
    }
  }

  @Test
  void stoppedNodeIsReportedUntilItIsBack() throws Exception {
    try (EventReader reader = new EventReader(cluster.http("1"), "", "")) {
      Await.until("node 3 runs", () -> Boolean.TRUE.equals(reader.state("3").get("up")));
      cluster.stop("3");
      Await.until("node 3 is down", () -> Boolean.FALSE.equals(reader.state("3").get("up")));
      cluster.start("3");
      Await.until("node 3 runs again", () -> Boolean.TRUE.equals(reader.state("3").get("up")));
      Await.until("its state is reported", () -> isAsReported(reader, "3"));
    }
  }

  @Test
  void stopBeforeTheReaderConnectedIsNoEvent() throws Exception {
    cluster.stop("3");
    try (EventReader reader = new EventReader(cluster.http("1"), "", "")) {
      Await.until("node 3 is down", () -> Boolean.FALSE.equals(reader.state("3").get("up")));
      assertThat(reader.has(event -> "crashes".equals(event.get("what")))).isFalse();
    }
  }

  @Test
  void cutLinksOfANodeEndWithIt() throws Exception {
    try (EventReader reader = new EventReader(cluster.http("1"), "", "")) {
      assertThat(cluster.post("3", "/v1/block", "{\"node\": \"3\"}").statusCode()).isEqualTo(200);
      Await.until(
          "node 3 is cut off",
          () ->
              new JsonArray(List.of("3")).equals(reader.state("1").get("cut"))
                  && new JsonArray(List.of("1", "2")).equals(reader.state("3").get("cut")));
      cluster.stop("3");
      for (String node : List.of("1", "2", "3")) {
        Await.until(
            "the links of node " + node + " are healed",
            () -> new JsonArray().equals(reader.state(node).get("cut")));
      }
    }
  }

  /// Node 3 was cut off before it was paused.
  @Test
  void linksOfAPausedNodeStayAsARecordingHasThem() throws Exception {
    KeptEvents recording =
        new KeptEvents() {
          @Override
          public long pass(long afterMicros, EventSink reader) {
            return afterMicros;
          }

          @Override
          public Map<String, JsonArray> cutLinks() {
            JsonArray last = new JsonArray(List.of("3"));
            return Map.of("1", last, "2", last, "3", new JsonArray(List.of("1", "2")));
          }
        };
    ByteArrayOutputStream events = new ByteArrayOutputStream();
    // Connections to a paused process are accepted, but no request is answered.
    try (ServerSocket paused = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      TreeMap<NodeId, Address> nodes = new TreeMap<>(cluster.members());
      nodes.put(new NodeId("3"), new Address("127.0.0.1", paused.getLocalPort()));
      new LiveEvents(() -> nodes, ClientCredentials.NONE)
          .after(recording)
          .cluster(new EventRequest(0, false, Purpose.VIEW), Map.of())
          .writeTo(events);
    }
    assertThat(events.toString(StandardCharsets.UTF_8))
        .contains("\"paused\":true", "\"cut\":[\"3\"]", "\"cut\":[\"1\",\"2\"]")
        .doesNotContain("\"cut\":[]");
  }

  @Test
  void readerContinuesAtAnotherNode() throws Exception {
    String last;
    try (EventReader reader = new EventReader(cluster.http("1"), "", "")) {
      Await.until("all states are reported", () -> isAsReported(reader, "3"));
      last = reader.lastId();
    }
    write("b 1");
    try (EventReader reader = new EventReader(cluster.http("2"), "", last)) {
      Await.until(
          "the missed entry is reported",
          () -> reader.has(event -> "put b 1".equals(event.get("command"))));
      assertThat(reader.events()).allMatch(event -> event.getLong("at") > Long.parseLong(last));
      for (String node : List.of("1", "2", "3")) {
        Await.until("the state of node " + node + " is reported", () -> isAsReported(reader, node));
      }
    }
  }

  /// A browser that reconnects by itself repeats the URL, and adds the id of its last event.
  @Test
  void readerThatRepeatsItsUrlContinuesAfterItsLastEvent() throws Exception {
    String last;
    try (EventReader reader = new EventReader(cluster.http("1"), "", "")) {
      Await.until("all states are reported", () -> isAsReported(reader, "3"));
      last = reader.lastId();
    }
    String query = "?follow=false&after=1";
    try (EventReader reader = new EventReader(cluster.http("1"), query, last)) {
      Await.until("the answer ends", reader::ended);
      assertThat(reader.events())
          .isNotEmpty()
          .allMatch(event -> event.getLong("at") > Long.parseLong(last));
    }
  }

  /// A node whose clock was ahead may have sent such an id.
  @Test
  void readerWithAnIdOfTheFutureGetsTheStateOfEachNode() throws Exception {
    String query = "?follow=false&after=999999999999999999";
    try (EventReader reader = new EventReader(cluster.http("1"), query, "")) {
      Await.until("the answer ends", reader::ended);
      for (String node : List.of("1", "2", "3")) {
        assertThat(reader.state(node)).containsEntry("up", true).containsKeys("role", "term");
      }
    }
  }

  @Test
  void viewerThatNeverReadsDisturbsNobody() throws Exception {
    try (Socket silent = ask("GET", "1");
        EventReader other = new EventReader(cluster.http("1"), "", "")) {
      Await.until("the events begin", () -> silent.getInputStream().available() > 0);
      for (int i = 0; i < 200; i++) {
        write("b " + i);
      }
      Await.until(
          "the other reader has all writes",
          () ->
              String.valueOf(lastIndex("1")).equals(String.valueOf(other.state("1").get("last"))));
      assertThat(other.has(event -> "crashes".equals(event.get("what")))).isFalse();
    }
  }

  private long lastIndex(String node) throws Exception {
    return JsonParser.object().from(cluster.get(node, "/v1/status").body()).getLong("lastIndex");
  }

  /// Requests the events of one node, and reads nothing.
  private Socket ask(String method, String node) throws IOException {
    Address address = cluster.address(node);
    Socket socket = new Socket(address.host(), address.port());
    socket.setSoTimeout(60_000); // The time limit of JUnit does not end a blocked read.
    String request = method + " /v1/events?node=" + node + " HTTP/1.1\r\nHost: " + address;
    socket.getOutputStream().write((request + "\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
    return socket;
  }

  private static String status(Socket socket) throws IOException {
    byte[] line = socket.getInputStream().readNBytes("HTTP/1.1 200".length());
    return new String(line, StandardCharsets.US_ASCII).substring("HTTP/1.1 ".length());
  }

  @Test
  void simultaneousReadersAreLimited() throws Exception {
    for (int i = 0; i < 40; i++) {
      try (Socket socket = ask("HEAD", "1")) {
        assertThat(status(socket)).isEqualTo("200"); // Such a client does not count.
      }
    }
    List<Socket> sockets = new ArrayList<>();
    try {
      for (int i = 0; i < 40; i++) {
        sockets.add(ask("GET", "1"));
      }
      List<String> answers = new ArrayList<>();
      for (Socket socket : sockets) {
        answers.add(status(socket));
      }
      assertThat(answers).filteredOn("200"::equals).hasSize(32);
      assertThat(answers).filteredOn("503"::equals).hasSize(8);
    } finally {
      for (Socket socket : sockets) {
        socket.close();
      }
    }
    Await.until(
        "there is room again",
        () -> {
          try (Socket socket = ask("GET", "1")) {
            return status(socket).equals("200");
          }
        });
  }
}
