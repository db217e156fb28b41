package io.raftctl.server.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.Address;
import io.raftctl.testing.Await;
import io.raftctl.testing.Etcd;
import java.io.BufferedReader;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Sends the same requests in JSON to an etcd and to a cluster of raftctl. All replies must be the
/// same, except for the numbers of cluster, member and term.
class JsonGatewayTest {
  private static final HttpClient CLIENT = HttpClient.newHttpClient();
  private static Etcd etcd;
  private static ThreeNodes nodes;

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    etcd = Etcd.start(folder);
    nodes = new ThreeNodes(folder);
  }

  @AfterAll
  static void stop() {
    if (nodes != null) {
      nodes.close();
    }
    if (etcd != null) {
      etcd.close();
    }
  }

  private static HttpRequest post(String endpoint, String path, String body) {
    return HttpRequest.newBuilder(URI.create("http://" + endpoint + path))
        .POST(HttpRequest.BodyPublishers.ofString(body))
        .build();
  }

  private static String comparable(String json) {
    return json.replaceAll("\"(cluster_id|member_id|raft_term)\":\"[0-9]+\"", "").strip();
  }

  /// The client of Java's package `java.net.http` fails at the trailers that etcd sends.
  private static HttpURLConnection open(String endpoint, String path, String body)
      throws Exception {
    HttpURLConnection connection =
        (HttpURLConnection) URI.create("http://" + endpoint + path).toURL().openConnection();
    connection.setReadTimeout(60_000); // The time limit of JUnit does not end a blocked read.
    connection.setDoOutput(true);
    connection.getOutputStream().write(body.getBytes(StandardCharsets.UTF_8));
    return connection;
  }

  private static String answer(String endpoint, String path, String body) throws Exception {
    HttpURLConnection connection = open(endpoint, path, body);
    int status = connection.getResponseCode();
    try (InputStream answer =
        status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
      String text = new String(answer.readAllBytes(), StandardCharsets.UTF_8);
      return status + " " + comparable(text);
    }
  }

  private static void assertSame(String path, String body) throws Exception {
    assertThat(answer(node(1), path, body))
        .as("%s %s", path, body)
        .isEqualTo(answer(etcd.endpoint(), path, body));
  }

  /// @param number from 0 on
  private static String node(int number) {
    return nodes.endpoints().split(",", -1)[number];
  }

  @Test
  void usersAndRolesHaveTheirPaths() throws Exception {
    assertThat(answer(node(0), "/v3/auth/role/add", "{\"name\":\"app\"}")).startsWith("200 ");
    for (String version : List.of("/v3", "/v3beta")) {
      assertThat(answer(node(1), version + "/auth/role/list", "{}"))
          .endsWith("\"roles\":[\"app\"]}");
    }
    assertThat(answer(node(1), "/v3/auth/authenticate", "{}")).startsWith("412 ");
  }

  @Test
  void routesOfTheVersionBeforeAreServed() throws Exception {
    assertSame("/v3beta/kv/put", "{\"key\":\"\"}");
  }

  @Test
  void misspeltValueOfAnEnumIsRefused() throws Exception {
    assertSame("/v3/kv/range", "{\"key\":\"YQ==\",\"sort_order\":\"UP\"}");
    assertSame(
        "/v3/kv/txn",
        "{\"compare\":[{\"target\":\"VERSION\",\"key\":\"YQ==\",\"result\":\"MORE\"}]}");
  }

  @Test
  void repliesAreThoseOfEtcd() throws Exception {
    assertSame("/v3/kv/put", "{\"key\":\"YQ==\",\"value\":\"MQ==\"}");
    assertSame("/v3/kv/put", "{\"key\":\"YQ==\",\"value\":\"/w==\",\"prev_kv\":true}");
    assertSame("/v3/kv/put", "{\"key\":\"YQ==\",\"prevKv\":true,\"lease\":\"77\"}");
    assertSame("/v3/kv/put", "{\"key\":\"\"}");
    assertSame("/v3/kv/put", "{\"unknown\":[1]}");
    assertSame("/v3/kv/put", "");
    assertSame("/v3/kv/range", "{\"key\":\"YQ==\"}");
    assertSame("/v3/kv/range", "{\"key\":\"YQ==\",\"revision\":\"99\"}");
    assertSame(
        "/v3/kv/range",
        "{\"key\":\"AA==\",\"range_end\":\"AA==\",\"revision\":2,"
            + "\"sort_order\":\"DESCEND\",\"sort_target\":3}");
    assertSame(
        "/v3/kv/txn",
        "{\"compare\":[{\"target\":\"CREATE\",\"key\":\"YQ==\",\"createRevision\":\"2\"}],"
            + "\"success\":[{\"requestPut\":{\"key\":\"Yg==\"}},"
            + "{\"request_range\":{\"key\":\"YQ==\"}}]}");
    assertSame("/v3/kv/deleterange", "{\"key\":\"YQ==\",\"prev_kv\":true}");
    assertSame("/v3/kv/compaction", "{\"revision\":3}");
    assertSame("/v3/kv/compaction", "{\"revision\":3}");
    assertSame("/v3/lease/grant", "{\"ID\":5,\"TTL\":600}");
    assertSame("/v3/lease/grant", "{\"ID\":5,\"TTL\":600}");
    assertSame("/v3/lease/keepalive", "{\"ID\":5}");
    assertSame("/v3/lock/lock", "{\"name\":\"YQ==\",\"lease\":5}");
    assertSame("/v3/lock/unlock", "{\"key\":\"YS81\"}");
    assertSame("/v3/lease/grant", "{\"ID\":-1,\"TTL\":600}");
    assertSame("/v3/lock/lock", "{\"name\":\"YQ==\",\"lease\":-1}");
    assertSame("/v3/election/campaign", "{\"name\":\"ZQ==\",\"value\":\"YQ==\",\"lease\":5}");
    assertSame("/v3/election/leader", "{\"name\":\"ZQ==\"}");
    assertSame("/v3/election/leader", "{\"name\":\"ZQg=\"}");
    assertSame("/v3/lease/revoke", "{\"ID\":5}");
    assertSame("/v3/lease/revoke", "{\"ID\":5}");
  }

  @Test
  void membersAndMaintenanceAreThoseOfEtcd() throws Exception {
    assertSame("/v3/cluster/member/add", "{\"peerURLs\":[\"127.0.0.1:1\"]}");
    assertSame("/v3/cluster/member/add", "{\"peerURLs\":[\"http://a b/\"]}");
    assertSame("/v3/cluster/member/add", "{}");
    assertSame("/v3/cluster/member/remove", "{\"ID\":5}");
    assertSame("/v3/cluster/member/update", "{\"ID\":5,\"peerURLs\":[\"http://127.0.0.1:1\"]}");
    assertSame("/v3/cluster/member/promote", "{\"ID\":5}");
    // These replies have a header from etcd 3.5 on.
    for (String body : List.of("{}", "{\"action\":\"DEACTIVATE\",\"alarm\":\"NOSPACE\"}")) {
      assertThat(answer(node(1), "/v3/maintenance/alarm", body))
          .startsWith("200 {\"header\":")
          .doesNotContain("alarms");
    }
    assertSame("/v3/maintenance/defragment", "{}");
  }

  @Test
  void unreadableRequestsAreRefused() throws Exception {
    for (String body :
        List.of("{\"key\":", "[]", "{\"key\":\"?\"}", "[".repeat(90_000), "{},".repeat(90_000))) {
      assertThat(answer(node(0), "/v3/kv/put", body))
          .startsWith("400 {\"error\":\"cannot read the request: ")
          .doesNotContain("Exception")
          .endsWith(",\"code\":3}");
    }
  }

  @Test
  void watchReportsALineForEachReply() throws Exception {
    assertSame("/v3/kv/put", "{\"key\":\"dzE=\"}");
    String put = "{\"key\":\"dzE=\",\"value\":\"MQ==\"}";
    String reply = answer(node(0), "/v3/kv/put", put);
    assertThat(reply).isEqualTo(answer(etcd.endpoint(), "/v3/kv/put", put));
    String revision = reply.replaceAll(".*\"revision\":\"([0-9]+)\".*", "$1");
    // The replies to new watches have the revision of the node.
    String known = "{\"key\":\"dzE=\",\"serializable\":true}";
    Await.until(
        "the node follows",
        () ->
            answer(node(1), "/v3/kv/range", known)
                .equals(answer(etcd.endpoint(), "/v3/kv/range", known)));
    String watches =
        "{\"create_request\":{\"key\":\"dw==\",\"range_end\":\"eA==\",\"start_revision\":%s}}"
                .formatted(revision)
            + "{\"create_request\":{\"key\":\"eA==\",\"range_end\":\"dw==\"}}";
    List<String> lines = watch(node(1), watches);
    assertThat(lines).isEqualTo(watch(etcd.endpoint(), watches));
    assertThat(lines).anyMatch(line -> line.contains("\"events\":[{\"kv\":{\"key\":\"dzE=\""));
  }

  @Test
  void renewalsAreAnsweredInTheirOrder() throws Exception {
    List<String> ids = IntStream.range(1000, 1100).mapToObj(String::valueOf).toList();
    String renewals = ids.stream().map("{\"ID\":%s}"::formatted).collect(Collectors.joining());
    for (int number = 0; number < 3; number++) {
      assertThat(answer(node(number), "/v3/lease/keepalive", renewals).lines())
          .extracting(line -> line.replaceAll(".*\"ID\":\"([0-9]+)\".*", "$1"))
          .isEqualTo(ids);
    }
  }

  /// OpenStack's client etcd3gw parses each chunk as one message.
  @Test
  void longLineOfAWatchIsOneChunk() throws Exception {
    String value = "A".repeat(200_000);
    String put = "{\"key\":\"bA==\",\"value\":\"" + value + "\"}";
    String reply = answer(node(0), "/v3/kv/put", put);
    assertThat(reply).isEqualTo(answer(etcd.endpoint(), "/v3/kv/put", put));
    String revision = reply.replaceAll(".*\"revision\":\"([0-9]+)\".*", "$1");
    String watch = "{\"create_request\":{\"key\":\"bA==\",\"start_revision\":" + revision + "}}";
    String request =
        "POST /v3/watch HTTP/1.1\r\nHost: localhost\r\nContent-Length: %d\r\n\r\n%s"
            .formatted(watch.length(), watch);
    Address address = Address.parse(node(0));
    try (Socket socket = new Socket(address.host(), address.port())) {
      socket.setSoTimeout(60_000);
      socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
      BufferedReader reader =
          new BufferedReader(
              new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
      String size = "";
      String line = reader.readLine();
      while (!line.contains("\"events\"")) {
        size = line;
        line = reader.readLine();
      }
      assertThat(line).contains(value).endsWith("}");
      assertThat(Integer.parseInt(size, 16)).isEqualTo(line.length() + 1);
    }
  }

  /// The first three lines, sorted: the reply to a request may come before or after events.
  private static List<String> watch(String endpoint, String body) throws Exception {
    HttpURLConnection connection = open(endpoint, "/v3/watch", body);
    List<String> lines = new ArrayList<>();
    try (BufferedReader reader =
        new BufferedReader(
            new InputStreamReader(connection.getInputStream(), StandardCharsets.UTF_8))) {
      while (lines.size() < 3) {
        lines.add(comparable(reader.readLine()));
      }
      connection.disconnect();
    }
    lines.sort(Comparator.reverseOrder());
    return lines;
  }

  @Test
  void disconnectedClientNoLongerWaitsForTheLock() throws Exception {
    for (String endpoint : List.of(etcd.endpoint(), node(1))) {
      assertThat(answer(endpoint, "/v3/lock/lock", "{\"name\":\"bA==\"}")).startsWith("200 ");
      HttpRequest second = post(endpoint, "/v3/lock/lock", "{\"name\":\"bA==\"}");
      CompletableFuture<HttpResponse<String>> waiting =
          CLIENT.sendAsync(second, HttpResponse.BodyHandlers.ofString());
      awaitLockKeys(endpoint, 2);
      assertThat(waiting.cancel(true)).isTrue();
      awaitLockKeys(endpoint, 1);
    }
  }

  private static void awaitLockKeys(String endpoint, int count) {
    String keys = "{\"key\":\"bC8=\",\"range_end\":\"bDA=\",\"count_only\":true}";
    Await.until(
        count + " clients have or want the lock",
        () -> answer(endpoint, "/v3/kv/range", keys).endsWith("\"count\":\"" + count + "\"}"));
  }

  /// The etcd of the other tests may be of release 3.4, whose answers have fewer fields.
  @Test
  void probesAnswer() throws Exception {
    Map<String, String> answers =
        Map.of(
            "/version",
                "{\"etcdserver\":\"3.7.1\",\"etcdcluster\":\"3.7.0\",\"storage\":\"3.6.0\"}",
            "/health", "{\"health\":\"true\",\"reason\":\"\"}");
    for (Map.Entry<String, String> answer : answers.entrySet()) {
      URI url = URI.create("http://" + node(2) + answer.getKey());
      HttpRequest get = HttpRequest.newBuilder(url).build();
      assertThat(CLIENT.send(get, HttpResponse.BodyHandlers.ofString()).body().strip())
          .isEqualTo(answer.getValue());
    }
  }
}
