package io.raftctl.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.grack.nanojson.JsonArray;
import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonParser;
import com.grack.nanojson.JsonParserException;
import io.raftctl.security.TlsFiles;
import io.raftctl.security.TlsIdentity;
import io.raftctl.server.NodeServer;
import io.raftctl.server.NodeSettings;
import io.raftctl.server.TestNodes;
import io.raftctl.testing.Await;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import picocli.CommandLine;

/// Nodes in this process that run on [ReleasedData], and an HTTP client for them. The client
/// retries each request until it has a final answer, so an election does no harm.
final class ReleasedNodes implements AutoCloseable {
  private static final int NOT_LEADER = 421;
  private static final int UNAVAILABLE = 503;
  private static final int INDETERMINATE = 504;

  /// The history is that of `.ci/store-release`. With a shorter one, the leader would compact.
  private static final Map<String, String> SETTINGS =
      Map.of(
          "RAFTCTL_HISTORY", "all",
          "RAFTCTL_HTTP", "127.0.0.1:0",
          "RAFTCTL_ELECTION_TIMEOUT", "1s",
          "RAFTCTL_HEARTBEAT", "100ms");

  /// @param body empty for a GET
  /// @param certificate the name of the client's certificate, if the cluster has TLS
  /// @param token an access token, or empty
  record Request(String path, String body, String certificate, String token) {
    Request(String path, String body) {
      this(path, body, "client", "");
    }
  }

  /// @param json for a watch, an object with its first `events`
  record Answer(int status, JsonObject json) {}

  private final Path certificates;
  private final List<NodeServer> servers = new ArrayList<>();
  private final Map<String, HttpClient> clients = new HashMap<>();

  /// @param certificates the folder of the certificates; it is missing for plain text
  ReleasedNodes(Path certificates) {
    this.certificates = certificates;
  }

  /// Starts a node for each list of options of `raftctl node`, and waits until all are ready.
  void start(List<List<String>> nodes) {
    for (List<String> arguments : nodes) {
      NodeOptions options = new NodeOptions();
      new CommandLine(options.syntax.spec()).parseArgs(arguments.toArray(String[]::new));
      Path directory = Path.of("");
      NodeSettings settings =
          options.settings(
              SETTINGS,
              directory,
              options.tls(SETTINGS, directory, options.hosts(SETTINGS, directory), _ -> {}));
      servers.add(TestNodes.start(settings, _ -> {}));
    }
    Await.until(
        "all nodes are ready",
        () -> servers.stream().allMatch(it -> it.ready().isDone() || it.halted().isDone()));
    assertThat(servers).allSatisfy(it -> assertThat(it.halted().getNow("")).isEmpty());
  }

  List<String> addresses() {
    return servers.stream().map(it -> it.address().toString()).toList();
  }

  /// Sends a request that must succeed.
  JsonObject post(String node, String path, String body) {
    Answer answer = ask(node, new Request(path, body), 0);
    assertThat(answer.status()).as("%s %s: %s", path, body, answer.json()).isEqualTo(200);
    return answer.json();
  }

  /// Asks this node, or the leader if the node refers to it.
  ///
  /// @param events the number of events to wait for; 0 unless the request is a watch
  Answer ask(String node, Request request, int events) {
    var last = new AtomicReference<>(new Answer(0, new JsonObject()));
    Await.until(
        "node " + node + " answers " + request,
        () -> {
          String leader = last.get().json().getString("leaderAddress", node);
          last.set(new Answer(0, new JsonObject()));
          Answer answer = send(leader, request, events);
          last.set(answer);
          if (List.of(NOT_LEADER, UNAVAILABLE, INDETERMINATE).contains(answer.status())) {
            throw new IOException(answer.toString());
          }
          return true;
        });
    return last.get();
  }

  private Answer send(String node, Request request, int events)
      throws IOException, InterruptedException, JsonParserException {
    String scheme = Files.exists(certificates) ? "https://" : "http://";
    HttpRequest.Builder http = HttpRequest.newBuilder(URI.create(scheme + node + request.path()));
    if (!request.body().isEmpty()) {
      http.POST(HttpRequest.BodyPublishers.ofString(request.body()));
    }
    if (!request.token().isEmpty()) {
      http.header("Authorization", "Bearer " + request.token());
    }
    HttpResponse<Stream<String>> response =
        client(request.certificate()).send(http.build(), HttpResponse.BodyHandlers.ofLines());
    try (Stream<String> lines = response.body()) {
      JsonObject json =
          events > 0 && response.statusCode() == 200
              ? firstEvents(lines.iterator(), events)
              : JsonParser.object().from(String.join("\n", lines.toList()));
      return new Answer(response.statusCode(), json);
    }
  }

  private static JsonObject firstEvents(Iterator<String> replies, int count)
      throws JsonParserException {
    JsonArray events = new JsonArray();
    while (events.size() < count) {
      JsonObject reply = JsonParser.object().from(replies.next()).getObject("result");
      assertThat(reply).doesNotContainKey("canceled");
      events.addAll(reply.getArray("events", new JsonArray()));
    }
    return new JsonObject(Map.of("events", new JsonArray(events.subList(0, count))));
  }

  private HttpClient client(String name) throws IOException {
    HttpClient client = clients.get(name);
    if (client == null) {
      HttpClient.Builder builder = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
      if (Files.exists(certificates)) {
        var files =
            new TlsFiles(
                certificates.resolve(name + ".crt"),
                certificates.resolve(name + ".key"),
                certificates.resolve("ca.crt"));
        builder.sslContext(TlsIdentity.load(files, _ -> {}).context());
      }
      client = builder.build();
      clients.put(name, client);
    }
    return client;
  }

  /// Stops all nodes. They can be started again.
  void stop() {
    clients.values().forEach(HttpClient::shutdownNow);
    clients.clear();
    servers.forEach(NodeServer::close);
    servers.clear();
  }

  @Override
  public void close() {
    stop();
  }
}
