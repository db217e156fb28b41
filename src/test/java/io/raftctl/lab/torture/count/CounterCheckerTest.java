package io.raftctl.lab.torture.count;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.RequestId;
import io.raftctl.client.Endpoints;
import io.raftctl.client.Outcome;
import io.raftctl.client.ScriptedNode;
import io.raftctl.client.ScriptedNode.Reply;
import io.raftctl.client.ScriptedNode.Request;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Each request of the checker costs a new connection, and a round on a busy machine leaves
/// hundreds of unknown outcomes.
class CounterCheckerTest {
  private static final int COUNT = 20;
  private static final String STATUS = "GET /v1/status";

  /// All commands were cancelled, so no key exists.
  private static Reply answer(Request request) {
    return new Reply.Json(
        200,
        request.target().equals("POST /v1/outcome")
            ? "{\"state\":\"cancelled\",\"index\":7,\"term\":1}"
            : "{\"ok\":false,\"reply\":\"(not found)\",\"index\":7,\"term\":1}");
  }

  private static CounterChecker checker(ScriptedNode node) {
    String address = node.endpoint().toString();
    return new CounterChecker(new TreeMap<>(Map.of("1", address)), Endpoints.parse(address, "-e"));
  }

  @Test
  void leaderIsSearchedOnceForAllUnknownOutcomes() throws Exception {
    List<Outcome> unknown =
        IntStream.rangeClosed(1, COUNT)
            .<Outcome>mapToObj(it -> new Outcome.Indeterminate(new RequestId(5, it), 3, "late"))
            .toList();
    try (ScriptedNode node = ScriptedNode.leader(CounterCheckerTest::answer)) {
      CounterChecker checker = checker(node);
      checker.resolve("count", unknown);

      assertThat(checker.tally()).isEqualTo(new Tally(0, 0, COUNT));
      assertThat(node.count("POST /v1/outcome")).isEqualTo(COUNT);
      assertThat(node.count(STATUS)).isEqualTo(1);
    }
  }

  @Test
  void nodeIsAskedForItsStatusOnceForAllKeys() throws Exception {
    List<String> keys = IntStream.range(0, COUNT).mapToObj(it -> "key" + it).toList();
    try (ScriptedNode node = ScriptedNode.leader(CounterCheckerTest::answer)) {
      assertThat(checker(node).difference(keys)).isEmpty();

      assertThat(node.count(STATUS)).isEqualTo(1);
    }
  }
}
