package io.raftctl.client.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.junit.jupiter.api.Timeout.ThreadMode.SEPARATE_THREAD;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.ClusterException;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.Problem;
import io.raftctl.client.ClientSession;
import io.raftctl.client.ClusterClient;
import io.raftctl.client.Endpoints;
import io.raftctl.client.ScriptedNode;
import io.raftctl.client.ScriptedNode.Reply;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Request;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LongReadTest {
  private static final List<String> KEYS = List.of("a", "b", "c", "d", "e");

  private static final Request.Range ALL = Request.Range.of(KeyRange.prefix(Bytes.EMPTY));

  /// The reply with one key. Its field `more` is still open.
  private static final String ONE_KEY =
      "{\"header\":{\"revision\":\"7\"},\"more\":%s,\"kvs\":[{\"key\":\"YQ==\"}]}";

  private static StoreClient client(ScriptedNode node) throws IOException {
    return client(node, Duration.ofSeconds(10));
  }

  private static StoreClient client(ScriptedNode node, Duration timeout) throws IOException {
    Endpoints endpoints =
        Endpoints.find(List.of(node.endpoint().toString()), Map.of(), Path.of("/"));
    return new StoreClient(new ClusterClient(endpoints, timeout, new ClientSession()));
  }

  private static ScriptedNode node(Function<JsonObject, Reply> range) throws IOException {
    return ScriptedNode.leader(request -> range.apply(request.body()));
  }

  /// The reply of a node with these keys at revision 7, and newer ones since then. It refuses more
  /// than two keys at once.
  private static Reply twoAtMost(JsonObject request) {
    int limit = Integer.parseInt(request.getString("limit"));
    if (limit == 0 || limit > 2) {
      return new Reply.Json(429, "{\"code\":8,\"message\":\"etcdserver: reply is too large\"}");
    }
    String start = new String(Base64.getDecoder().decode(request.getString("key")), UTF_8);
    List<String> found = KEYS.stream().filter(key -> key.compareTo(start) >= 0).toList();
    String pairs =
        found.stream()
            .limit(limit)
            .map(key -> Base64.getEncoder().encodeToString(key.getBytes(UTF_8)))
            .map("{\"key\":\"%s\"}"::formatted)
            .collect(Collectors.joining(","));
    return new Reply.Json(
        200,
        "{\"header\":{\"revision\":\"%d\"},\"more\":%s,\"kvs\":[%s]}"
            .formatted(start.isEmpty() ? 7 : 9, found.size() > limit, pairs));
  }

  private static List<String> keys(StoreClient.Pairs read) {
    return read.pairs().stream().map(KeyValue::key).map(Bytes::text).toList();
  }

  /// Later parts could fail, because each write may compact the revision of the first one.
  @Test
  void keysAreReadAtOnceIfTheNodeSendsThem() throws Exception {
    try (ScriptedNode node = node(_ -> new Reply.Json(200, ONE_KEY.formatted(false)))) {
      assertThat(keys(client(node).read(ALL, false))).containsExactly("a");
      assertThat(node.requests())
          .filteredOn(request -> request.target().equals("POST /v3/kv/range"))
          .extracting(request -> request.body().getString("limit"))
          .containsExactly("240000");
    }
  }

  /// The node always has one more part.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Timeout(value = 20, threadMode = SEPARATE_THREAD)
  void timeLimitHoldsForAllPartsTogether(boolean stale) throws Exception {
    try (ScriptedNode node = node(_ -> new Reply.Json(200, ONE_KEY.formatted(true)))) {
      StoreClient client = client(node, Duration.ofMillis(500));
      Problem problem =
          catchThrowableOfType(ClusterException.class, () -> client.read(ALL, stale)).problem();

      assertThat(problem.code()).isEqualTo(ErrorCode.UNAVAILABLE);
      assertThat(problem.message()).matches("only the first \\d+ keys were read: .*");
      assertThat(problem.hint()).isEqualTo("give it more time with --timeout");
    }
  }

  @Test
  void partsBecomeSmallerUntilTheNodeSendsThem() throws Exception {
    try (ScriptedNode node = node(LongReadTest::twoAtMost)) {
      StoreClient.Pairs read = client(node).read(ALL, false);

      assertThat(keys(read)).isEqualTo(KEYS);
      assertThat(read.revision()).isEqualTo(7);
      assertThat(node.requests())
          .filteredOn(request -> request.target().equals("POST /v3/kv/range"))
          .extracting(request -> request.body().getString("revision"))
          .endsWith("0", "7", "7");
    }
  }

  @Test
  void limitHoldsForAllPartsTogether() throws Exception {
    try (ScriptedNode node = node(LongReadTest::twoAtMost)) {
      Request.Range three = Request.Range.ofKeys(ALL.keys(), 3).at(5);

      assertThat(keys(client(node).read(three, false))).isEqualTo(KEYS.subList(0, 3));
      assertThat(node.requests().getLast().body())
          .containsEntry("limit", "1")
          .containsEntry("revision", "5")
          .containsEntry("keys_only", true);
    }
  }

  @Test
  void revisionThatIsCompactedMeanwhileMayBeReadAgain() throws Exception {
    String compacted = "etcdserver: mvcc: required revision has been compacted";
    try (ScriptedNode node =
        node(request ->
            request.getString("revision").equals("7")
                ? new Reply.Json(400, "{\"code\":11,\"message\":\"" + compacted + "\"}")
                : twoAtMost(request))) {
      StoreClient client = client(node);
      Problem problem =
          catchThrowableOfType(ClusterException.class, () -> client.read(ALL, false)).problem();

      assertThat(problem.code()).isEqualTo(ErrorCode.UNAVAILABLE);
      assertThat(problem.message())
          .isEqualTo("the keys have changed too often while they were read");
    }
  }
}
