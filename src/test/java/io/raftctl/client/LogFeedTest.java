package io.raftctl.client;

import static io.raftctl.client.ScriptedNode.error;
import static io.raftctl.client.ScriptedNode.status;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.raftctl.api.Address;
import io.raftctl.api.ClusterException;
import io.raftctl.api.ErrorCode;
import io.raftctl.client.ScriptedNode.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// When a node ends, the client reads on from another node, unless the user has named the node.
class LogFeedTest {
  private static final String LOG = "GET /v1/log?from=";

  /// A node with the entries up to `last`, which sends two at a time. It breaks the connection when
  /// an entry from `breaks` on is requested.
  private static ScriptedNode node(String id, long last, long breaks) throws Exception {
    return ScriptedNode.start(request -> {
      if (!request.target().startsWith(LOG)) {
        return status(id, "follower", 1, "9");
      }
      long from = Long.parseLong(request.target().substring(LOG.length()).split("&")[0]);
      return from >= breaks ? new Reply.Close() : entries(from, Math.min(from + 1, last));
    });
  }

  private static Reply entries(long from, long to) {
    StringBuilder lines = new StringBuilder();
    LongStream.rangeClosed(from, to)
        .forEach(index ->
            lines.append("{\"index\":").append(index).append(",\"term\":1,\"kind\":\"noop\"}\n"));
    return new Reply.Json(200, lines.toString());
  }

  private static AdminClient client(Duration timeout, ScriptedNode... nodes) {
    List<Address> endpoints = List.of(nodes).stream().map(ScriptedNode::endpoint).toList();
    return new AdminClient(new Endpoints(endpoints, "the test"), timeout);
  }

  private static List<Long> read(LogFeed feed, int count) {
    List<Long> indices = new ArrayList<>();
    while (indices.size() < count) {
      feed.next(Duration.ZERO).forEach(entry -> indices.add(entry.index()));
    }
    return indices;
  }

  @Test
  void anotherNodeContinuesWithTheNextEntry() throws Exception {
    try (ScriptedNode ending = node("1", 9, 4);
        ScriptedNode other = node("2", 9, 99)) {
      LogFeed feed = client(Duration.ofSeconds(10), ending, other).feed(null, ending.endpoint(), 2);
      assertThat(read(feed, 8)).containsExactly(2L, 3L, 4L, 5L, 6L, 7L, 8L, 9L);
    }
  }

  /// The log of a named node is read from that node only, even if the node fails.
  @Test
  void logOfANamedNodeIsReadOnlyThere() throws Exception {
    try (ScriptedNode ending = node("1", 9, 4);
        ScriptedNode other = node("2", 9, 99)) {
      LogFeed feed = client(Duration.ofMillis(500), ending, other).feed("1", ending.endpoint(), 2);
      assertThat(read(feed, 2)).containsExactly(2L, 3L);
      assertThatExceptionOfType(ClusterException.class).isThrownBy(() -> feed.next(Duration.ZERO));
      assertThat(other.requests()).noneMatch(request -> request.target().startsWith(LOG));
    }
  }

  @Test
  void missingFirstEntryIsReportedAtOnce() throws Exception {
    try (ScriptedNode node =
        ScriptedNode.start(request ->
            request.target().startsWith(LOG)
                ? error(404, "not-found")
                : status("1", "leader", 1, "1"))) {
      LogFeed feed = client(Duration.ofMinutes(10), node).feed(null, node.endpoint(), 2);
      assertThatExceptionOfType(ClusterException.class)
          .isThrownBy(() -> feed.next(Duration.ZERO))
          .matches(e -> e.problem().code() == ErrorCode.NOT_FOUND);
    }
  }
}
