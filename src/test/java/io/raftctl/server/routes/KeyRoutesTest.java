package io.raftctl.server.routes;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.server.etcd.ThreeNodes;
import io.raftctl.testing.Await;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeyRoutesTest {
  private static final HttpClient CLIENT = HttpClient.newHttpClient();
  private static ThreeNodes nodes;
  private static int requests;

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    nodes = new ThreeNodes(folder);
  }

  @AfterAll
  static void stop() {
    if (nodes != null) {
      nodes.close();
    }
  }

  /// A request to the next node in turn, because every node can answer.
  private static HttpRequest.Builder request(String path) {
    String[] endpoints = nodes.endpoints().split(",", -1);
    String endpoint = endpoints[requests++ % endpoints.length];
    return HttpRequest.newBuilder(URI.create("http://" + endpoint + path));
  }

  private static HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
    return CLIENT.send(request.build(), BodyHandlers.ofString());
  }

  private static HttpResponse<String> get(String path) throws Exception {
    return send(request(path));
  }

  private static HttpResponse<String> put(String path, String value, String... headers)
      throws Exception {
    HttpRequest.Builder put = request(path).PUT(BodyPublishers.ofString(value));
    return send(headers.length == 0 ? put : put.headers(headers));
  }

  private static String tag(HttpResponse<?> answer) {
    return answer.headers().firstValue("ETag").orElseThrow();
  }

  @Test
  void bodyIsTheValueAndETagIsTheRevision() throws Exception {
    HttpResponse<String> written = put("/kv/a%2Fb%20c", "x\ny");
    assertThat(written.statusCode()).isEqualTo(200);
    assertThat(written.body().strip())
        .isEqualTo("{\"revision\":" + tag(written).replace("\"", "") + "}");
    HttpResponse<String> read = get("/kv/a/b%20c");
    assertThat(read.body()).isEqualTo("x\ny");
    assertThat(tag(read)).isEqualTo(tag(written));
    HttpResponse<String> known = send(request("/kv/a/b%20c").header("If-None-Match", tag(read)));
    assertThat(known.statusCode()).isEqualTo(304);
    assertThat(known.headers().firstValue("content-length")).isEmpty();
    assertThat(known.body()).isEmpty();
    HttpResponse<String> deleted = send(request("/kv/a/b%20c").DELETE());
    assertThat(deleted.body()).contains("\"deleted\":1");
  }

  @Test
  void readFollowsItsCondition() throws Exception {
    String old = tag(put("/kv/read", "1"));
    String now = tag(put("/kv/read", "2"));
    for (String holds : List.of(now, now.replace("\"", ""), old + ", " + now, "*")) {
      assertThat(send(request("/kv/read").header("If-Match", holds)).body()).isEqualTo("2");
      assertThat(send(request("/kv/read").header("If-None-Match", holds)).statusCode())
          .isEqualTo(304);
    }
    assertThat(send(request("/kv/read").header("If-Match", old)).statusCode()).isEqualTo(412);
    assertThat(send(request("/kv/read").header("If-None-Match", old)).body()).isEqualTo("2");
  }

  @Test
  void absentKeyIsReported() throws Exception {
    HttpResponse<String> read = get("/kv/absent");
    assertThat(read.statusCode()).isEqualTo(404);
    assertThat(read.body()).contains("there is no such key", "PUT creates it");
    HttpResponse<String> deleted = send(request("/kv/absent").DELETE());
    assertThat(deleted.statusCode()).isEqualTo(404);
    assertThat(deleted.body()).contains("there is no such key").doesNotContain("PUT");
  }

  @Test
  void pathThatIsNotTextIsRefused() throws Exception {
    assertThat(put("/kv/text%FF", "v").statusCode()).isEqualTo(400);
    assertThat(get("/kv/text?prefix").body()).isEmpty();
  }

  @Test
  void conditionsMakeACompareAndSet() throws Exception {
    assertThat(put("/kv/cas", "0", "If-Match", "*").statusCode()).isEqualTo(412);
    String first = tag(put("/kv/cas", "1", "If-None-Match", "*"));
    assertThat(put("/kv/cas", "2", "If-None-Match", "*").statusCode()).isEqualTo(412);
    String second = tag(put("/kv/cas", "3", "If-Match", first));
    assertThat(put("/kv/cas", "4", "If-Match", first).statusCode()).isEqualTo(412);
    assertThat(get("/kv/cas").body()).isEqualTo("3");
    assertThat(send(request("/kv/cas").DELETE().header("If-Match", first)).statusCode())
        .isEqualTo(412);
    assertThat(send(request("/kv/cas").DELETE().header("If-Match", second)).statusCode())
        .isEqualTo(200);
  }

  /// As a client sends it that has lost the ETag.
  @Test
  void conditionWithoutAValueChangesNothing() throws Exception {
    put("/kv/guarded", "1");
    for (String header : List.of("If-Match", "If-None-Match")) {
      HttpResponse<String> written = put("/kv/guarded", "2", header, "");
      assertThat(written.statusCode()).isEqualTo(400);
      assertThat(written.body()).contains(header + " is empty, and nothing was changed");
      assertThat(send(request("/kv/guarded").DELETE().header(header, "")).statusCode())
          .isEqualTo(400);
    }
    assertThat(get("/kv/guarded").body()).isEqualTo("1");
  }

  @Test
  void prefixListsAndDeletesKeys() throws Exception {
    for (String key : List.of("list/1", "list/2", "lisu")) {
      assertThat(put("/kv/" + key, "v").statusCode()).isEqualTo(200);
    }
    assertThat(get("/kv/list/?prefix").body().lines())
        .hasSize(2)
        .first()
        .asString()
        .startsWith("{\"key\":\"list/1\",\"value\":\"v\",\"revision\":");
    assertThat(get("/kv/?prefix=true").body()).contains("\"lisu\"");
    assertThat(send(request("/kv/list/?prefix").DELETE()).body()).contains("\"deleted\":2");
    assertThat(get("/kv/list/?prefix").body()).isEmpty();
    assertThat(get("/kv/lisu").body()).isEqualTo("v");
  }

  @Test
  void longListHasAllKeys() throws Exception {
    List<String> script = new ArrayList<>();
    int count = 2_500;
    for (int key = 0; key < count; key++) {
      script.add("{\"requestPut\":{\"key\":\"" + base64("many/" + key) + "\"}}");
    }
    for (int from = 0; from < count; from += 100) {
      String txn = "{\"success\":" + script.subList(from, from + 100) + "}";
      assertThat(send(request("/v3/kv/txn").POST(BodyPublishers.ofString(txn))).statusCode())
          .isEqualTo(200);
    }
    assertThat(get("/kv/many/?prefix").body().lines().distinct()).hasSize(count);
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }

  @Test
  void watchReportsEachChangeOnceAcrossConnections() throws Exception {
    String first = tag(put("/kv/w/1", "a")).replace("\"", "");
    put("/kv/w/2", "b");
    List<String> events = events("/kv/w/?prefix&watch&from=" + first, null, 2);
    assertThat(events.get(0)).contains("event: put", "\"key\":\"w/1\"", "\"value\":\"a\"");
    String last = events.get(1).lines().findFirst().orElseThrow().replace("id: ", "");
    send(request("/kv/w/2").DELETE());
    List<String> later = events("/kv/w/?prefix&watch", last, 1);
    assertThat(later.getFirst()).contains("event: delete", "\"key\":\"w/2\"");
  }

  /// A browser sends the last id when it connects again.
  @Test
  void watchOfAQuietKeyHasAnIdAtItsStartAndAfterACompaction() throws Exception {
    long start = Long.parseLong(tag(put("/kv/quiet", "a")).replace("\"", ""));
    HttpRequest watch = request("/kv/quiet?watch").build();
    try (BufferedReader reader =
        new BufferedReader(
            new InputStreamReader(
                CLIENT.send(watch, BodyHandlers.ofInputStream()).body(), StandardCharsets.UTF_8))) {
      assertThat(block(reader).lines()).contains("id: " + start);
      put("/kv/busy", "a");
      put("/kv/busy", "b");
      String compact = "{\"revision\":" + (start + 2) + "}";
      send(request("/v3/kv/compaction").POST(BodyPublishers.ofString(compact)));
      String wanted = "id: " + (start + 2);
      Await.until("the id is current", () -> block(reader).strip().equals(wanted));
    }
    put("/kv/quiet", "b");
    assertThat(events("/kv/quiet?watch", "" + (start + 2), 1).getFirst())
        .contains("\"value\":\"b\"");
  }

  /// Reads events on a connection of its own.
  private static List<String> events(String path, String lastEventId, int count) throws Exception {
    HttpRequest.Builder request = request(path);
    if (lastEventId != null) {
      request.header("Last-Event-ID", lastEventId);
    }
    HttpResponse<InputStream> answer = CLIENT.send(request.build(), BodyHandlers.ofInputStream());
    assertThat(answer.statusCode()).isEqualTo(200);
    List<String> events = new ArrayList<>();
    try (BufferedReader reader =
        new BufferedReader(new InputStreamReader(answer.body(), StandardCharsets.UTF_8))) {
      while (events.size() < count) {
        String event = block(reader);
        if (event.contains("data: ")) {
          events.add(event);
        }
      }
    }
    return events;
  }

  /// The lines up to the next empty one.
  private static String block(BufferedReader reader) throws IOException {
    StringBuilder block = new StringBuilder();
    for (String line = reader.readLine(); !line.isEmpty(); line = reader.readLine()) {
      block.append(line).append('\n');
    }
    return block.toString();
  }

  @Test
  void watchOfCompactedRevisionsIsRefused() throws Exception {
    String revision = tag(put("/kv/old", "1")).replace("\"", "");
    String compact = "{\"revision\":" + revision + "}";
    assertThat(
            send(request("/v3/kv/compaction").POST(BodyPublishers.ofString(compact))).statusCode())
        .isEqualTo(200);
    for (String endpoint : nodes.endpoints().split(",", -1)) {
      // A node may apply the compaction after the leader has answered it. Until then, its answer
      // to the watch has no end.
      Await.until("the node has compacted", () -> statusOfWatch(endpoint) == 410);
    }
  }

  /// Reads only the beginning of the answer.
  private static int statusOfWatch(String endpoint) throws Exception {
    URI watch = URI.create("http://" + endpoint + "/kv/old?watch&from=1");
    HttpRequest request = HttpRequest.newBuilder(watch).build();
    HttpResponse<InputStream> answer = CLIENT.send(request, BodyHandlers.ofInputStream());
    answer.body().close();
    return answer.statusCode();
  }

  @Test
  void wrongRequestsAreRefused() throws Exception {
    assertThat(get("/kv/").statusCode()).isEqualTo(400);
    assertThat(get("/kv/a?unknown").body()).contains("unknown parameter 'unknown'");
    assertThat(get("/kv/a?watch=maybe").body()).contains("must be true or false");
    assertThat(put("/kv/a", "1", "If-Match", "W/x").statusCode()).isEqualTo(400);
    assertThat(put("/kv/a?lease=77", "1").body()).contains("requested lease not found");
    assertThat(put("/kv/a", "x".repeat(1_600_000)).statusCode()).isEqualTo(413);
    assertThat(put("/kv/a", "x".repeat(3_000_000)).statusCode()).isEqualTo(413);
    assertThat(send(request("/kv/?prefix").DELETE()).statusCode()).isEqualTo(400);
    assertThat(send(request("/kv/a").POST(BodyPublishers.noBody())).statusCode()).isEqualTo(404);
  }
}
