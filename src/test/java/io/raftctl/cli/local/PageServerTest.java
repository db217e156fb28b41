package io.raftctl.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import com.grack.nanojson.JsonParser;
import io.raftctl.api.Address;
import io.raftctl.cli.page.EventRecording;
import io.raftctl.client.ScriptedNode;
import io.raftctl.client.ScriptedNode.Reply;
import io.raftctl.lab.cluster.ClusterPlan;
import io.raftctl.lab.cluster.LocalCluster;
import io.raftctl.lab.cluster.NodeProcess.State;
import io.raftctl.lab.cluster.ShellNode;
import io.raftctl.lab.cluster.directory.ClusterDirectory;
import io.raftctl.lab.cluster.directory.ClusterPreparation;
import io.raftctl.lab.cluster.directory.ClusterRegistry;
import io.raftctl.security.ClientCredentials;
import io.raftctl.server.live.LiveEvents;
import io.raftctl.testing.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PageServerTest {
  private static final int SLOW = 2;

  @TempDir private Path folder;
  private final EventRecording recording = new EventRecording();
  private LocalCluster cluster;
  private PageServer server;

  @BeforeEach
  void start() throws Exception {
    ClusterPlan plan =
        new ClusterPlan(
            "paged",
            new ClusterDirectory(folder.resolve("paged")),
            OptionalInt.of(2),
            OptionalInt.empty(),
            false,
            false,
            SLOW,
            false,
            OptionalInt.of(FreePorts.choose())); // Tests of other processes use the usual ports.
    ClusterRegistry registry = new ClusterRegistry(folder.resolve("state"));
    cluster =
        LocalCluster.start(plan, registry, ShellNode.readyThenWaiting(), ClusterPreparation.NONE);
    server =
        new PageServer(cluster, new LiveEvents(TreeMap::new, ClientCredentials.NONE), recording);
  }

  @AfterEach
  void stop() throws Exception {
    server.close();
    cluster.close();
  }

  private HttpResponse<String> post(String path, String json, String... headers)
      throws IOException, InterruptedException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(server.address() + path))
            .POST(BodyPublishers.ofString(json.replace('\'', '"')));
    if (headers.length > 0) {
      request.headers(headers);
    }
    try (HttpClient client = HttpClient.newHttpClient()) {
      return client.send(request.build(), BodyHandlers.ofString());
    }
  }

  private String events(String query) throws IOException, InterruptedException {
    URI address = URI.create(server.address() + "/v1/events?follow=false" + query);
    try (HttpClient client = HttpClient.newHttpClient()) {
      return client.send(HttpRequest.newBuilder(address).build(), BodyHandlers.ofString()).body();
    }
  }

  private State state() {
    return cluster.node("1").orElseThrow().state();
  }

  @Test
  void changesTheProcessOfANode() throws Exception {
    assertThat(post("/v1/process", "{'node':'1','action':'pause'}").body())
        .isEqualTo("{\"node\":\"1\",\"state\":\"paused\"}\n");
    assertThat(state()).isEqualTo(State.PAUSED);
    assertThat(post("/v1/process", "{'node':'1','action':'resume'}").statusCode()).isEqualTo(200);
    assertThat(state()).isEqualTo(State.RUNNING);
    assertThat(post("/v1/process", "{'node':'1','action':'kill'}").body()).contains("\"down\"");
    assertThat(state()).isEqualTo(State.DOWN);

    HttpResponse<String> paused = post("/v1/process", "{'node':'1','action':'pause'}");
    assertThat(paused.statusCode()).isEqualTo(409);
    assertThat(paused.body()).contains("cannot pause node 1: it is down");

    assertThat(post("/v1/process", "{'node':'1','action':'start'}").body()).contains("\"running\"");
    assertThat(state()).isEqualTo(State.RUNNING);
  }

  @Test
  void clusterWithUsersServesOnlyAnAddressWithTheSecret() throws Exception {
    URI open = server.address();
    Path data = Files.createDirectories(folder.resolve("paged/node-1"));
    Files.writeString(data.resolve("node-token"), "login.secret");

    try (HttpClient client = HttpClient.newHttpClient()) {
      for (String path : List.of("/", "/v1/events", "/v1/keys", "/" + UUID.randomUUID() + "/")) {
        HttpRequest request = HttpRequest.newBuilder(open.resolve(path)).build();
        assertThat(client.send(request, BodyHandlers.ofString()).body()).contains("only its owner");
      }
    }
    assertThat(post("v1/process", "{'node':'1','action':'kill'}").body()).contains("\"down\"");
  }

  @Test
  void readGoesToTheNextNodeIfItsNodeEnds() throws Exception {
    AtomicBoolean hasEnded = new AtomicBoolean();
    Function<ScriptedNode.Request, Reply> script =
        request ->
            request.target().equals("GET /v1/health") && hasEnded.getAndSet(true)
                ? new Reply.Json(200, "{}")
                : new Reply.Close();
    try (ScriptedNode _ = ScriptedNode.start(portOf("1"), script);
        ScriptedNode _ = ScriptedNode.start(portOf("2"), script);
        HttpClient client = HttpClient.newHttpClient()) {
      HttpRequest health = HttpRequest.newBuilder(server.address().resolve("/v1/health")).build();

      assertThat(client.send(health, BodyHandlers.ofString()).statusCode()).isEqualTo(200);
    }
  }

  private ServerSocket portOf(String node) throws IOException {
    int port = cluster.node(node).orElseThrow().description().port();
    return new ServerSocket(port, 0, InetAddress.getLoopbackAddress());
  }

  /// A reader may press a key of the page twice.
  @Test
  void actionThatIsDoneAlreadySucceeds() throws Exception {
    for (String action : List.of("resume", "start", "pause", "pause", "kill", "kill")) {
      assertThat(post("/v1/process", "{'node':'1','action':'" + action + "'}").statusCode())
          .as(action)
          .isEqualTo(200);
    }
    assertThat(state()).isEqualTo(State.DOWN);
  }

  @Test
  void refusesOtherSitesAndInvalidRequests() throws Exception {
    String kill = "{'node':'1','action':'kill'}";
    assertThat(post("/v1/process", kill, "Sec-Fetch-Site", "cross-site").statusCode())
        .isEqualTo(403);
    assertThat(post("/v1/process", kill, "Origin", "http://example.org").statusCode())
        .isEqualTo(403);
    assertThat(post("/v1/process?node=2", kill).statusCode()).isEqualTo(400);
    assertThat(post("/v1/process", "{'node':'1','action':'delete'}").statusCode()).isEqualTo(400);
    assertThat(post("/v1/process", "{'node':'3','action':'kill'}").statusCode()).isEqualTo(404);
    HttpResponse<String> unnamed = post("/v1/process", "{'action':'kill'}");
    assertThat(unnamed.statusCode()).isEqualTo(400);
    assertThat(unnamed.body()).contains("'node' is missing");
    assertThat(post("/v1/members", "{'remove':'1'}").statusCode()).isEqualTo(404);
    assertThat(state()).isEqualTo(State.RUNNING);
  }

  @Test
  void writesOfThePageHaveTheTimeLimitOfTheCluster() throws Exception {
    try (HttpClient client = HttpClient.newHttpClient()) {
      HttpRequest page = HttpRequest.newBuilder(URI.create(server.address() + "/")).build();
      assertThat(client.send(page, BodyHandlers.ofString()).body())
          .contains("\"timeoutMillis\":" + SLOW * 5000);
    }
  }

  /// The nodes no longer have these events.
  @Test
  void newPageGetsTheRecordedEvents() throws Exception {
    recording.take(
        List.of(
            JsonParser.object().from("{\"at\":5,\"node\":\"1\",\"now\":{\"role\":\"leader\"}}"),
            JsonParser.object().from("{\"at\":7,\"node\":\"1\",\"what\":\"crashes\"}")),
        9);

    assertThat(events(""))
        .startsWith(
            """
            id: 5
            data: {"at":5,"node":"1","now":{"role":"leader"}}

            id: 7
            data: {"at":7,"node":"1","what":"crashes"}

            event: time
            data: 9

            """);
    assertThat(events("&after=5"))
        .startsWith(
            """
            id: 6
            data: {"at":6,"node":"1","now":{"role":"leader"}}

            id: 7
            """);
    assertThat(events("&after=9")).doesNotContain("\"node\"");
  }

  @Test
  void saysThatNothingWasChangedWithoutNodes() throws Exception {
    post("/v1/process", "{'node':'1','action':'kill'}");
    post("/v1/process", "{'node':'2','action':'kill'}");

    HttpResponse<String> answer = post("/v1/submit", "{'command':'put k v'}");

    assertThat(answer.statusCode()).isEqualTo(503);
    assertThat(answer.body()).contains("nothing was changed");
  }

  /// The connections of a paused process stay open, but it does not answer.
  @Test
  void writesAreNotSentToPausedNodes() throws Exception {
    Address address = Address.parse(cluster.node("1").orElseThrow().address());
    post("/v1/process", "{'node':'1','action':'pause'}");
    post("/v1/process", "{'node':'2','action':'kill'}");

    try (ServerSocket _ = new ServerSocket(address.port(), 8, InetAddress.getLoopbackAddress())) {
      HttpResponse<String> answer = post("/v1/submit", "{'command':'put k v'}");

      assertThat(answer.statusCode()).isEqualTo(503);
      assertThat(answer.body()).contains("nothing was changed");
    }
  }
}
