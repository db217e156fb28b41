package io.raftctl.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.grack.nanojson.JsonArray;
import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonWriter;
import io.raftctl.api.ExitCode;
import io.raftctl.cli.Shell;
import io.raftctl.cli.node.ReleasedNodes.Answer;
import io.raftctl.cli.node.ReleasedNodes.Request;
import io.raftctl.lab.cluster.directory.ClusterCertificates;
import io.raftctl.lab.cluster.directory.ClusterDescription;
import io.raftctl.lab.cluster.directory.ClusterDirectory;
import io.raftctl.lab.cluster.directory.ClusterJson;
import io.raftctl.lab.cluster.directory.NodeDescription;
import io.raftctl.testing.Await;
import io.raftctl.testing.FreePorts;
import io.raftctl.testing.Slow;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Opens the data that each release has stored, and expects the answers that the release gave.
/// `.ci/store-release` has recorded both.
@Slow
class ReleasedDataTest {
  /// The stored logs have the ports from 10701 on, which no other test uses. Builds that run at the
  /// same time take turns: the one that listens on this port may use them.
  private static final int TURN_PORT = 10_700;

  @TempDir Path folder;

  /// The first section of the changelog is that of the next release.
  static List<String> releases() throws IOException {
    return Files.readAllLines(Path.of(System.getProperty("raftctl.basedir", ""), "CHANGELOG.md"))
        .stream()
        .filter(line -> line.startsWith("## "))
        .skip(1)
        .map(line -> line.substring("## ".length()))
        .toList();
  }

  @ParameterizedTest
  @MethodSource("releases")
  void storedDataOpensWhole(String release) throws Exception {
    ReleasedData data = new ReleasedData(release, folder);
    if (data.has("cluster/tls")) {
      checkCertificates(data);
    }
    checkCrashedCluster(data);
    checkBackup(data);
    if (data.has("restored")) {
      checkSingleNode(data, "restored", data.json("answers/restored.json"));
    }
  }

  private void checkCertificates(ReleasedData data) throws Exception {
    assertThat(run("cert", "ls", "--dir=cluster/tls", "-o", "json").json())
        .isEqualTo(data.json("answers/certificates.json"));
    data.redateCertificates();
    // Node 1 gets a certificate of today from the stored CA. The others keep theirs.
    var _ = run("cert", "renew", "1", "--dir=cluster/tls");
  }

  private void checkCrashedCluster(ReleasedData data) throws Exception {
    ClusterDescription cluster = new ClusterDirectory(data.path("cluster")).read().orElseThrow();
    JsonObject stored = data.json("cluster/cluster.json");
    JsonObject read = ClusterJson.toJson(cluster);
    assertSameFields(read, stored, "name", "cluster", "founders", "electionTimeout", "heartbeat");
    assertThat(cluster.running()).isFalse();
    assertThat(cluster.nodes()).hasSize(3);

    List<List<String>> options = new ArrayList<>();
    for (int i = 0; i < cluster.nodes().size(); i++) {
      assertSameFields(
          read.getArray("nodes").getObject(i),
          stored.getArray("nodes").getObject(i),
          "id",
          "address",
          "http");
      NodeDescription node = cluster.nodes().get(i);
      List<String> own = options(data, cluster.cluster(), node.id(), node.address(), node.data());
      own.addAll(cluster.peerOptions(node.id()));
      options.add(own);
    }
    try (ServerSocket _ = awaitTurn()) {
      checkNodes(data, options, data.json("answers/cluster.json"));
    }
  }

  private void checkBackup(ReleasedData data) throws Exception {
    var _ = run("snapshot", "verify", "backup.snap");
    var _ =
        run(
            "snapshot",
            "restore",
            "backup.snap",
            "--keep-revision",
            "--cluster=today",
            "--id=1",
            "--data-dir=today");
    checkSingleNode(data, "today", data.json("answers/backup.json"));
  }

  /// @param name the name of the cluster, and of its directory
  private static void checkSingleNode(ReleasedData data, String name, JsonObject recorded)
      throws IOException {
    List<String> options = options(data, name, "1", FreePorts.address(), data.path(name));
    checkNodes(data, List.of(options), recorded);
  }

  /// Compares the data as the release has left them, and again after a snapshot in today's format,
  /// a write and a restart.
  private static void checkNodes(
      ReleasedData data, List<List<String>> options, JsonObject recorded) {
    try (var nodes = new ReleasedNodes(data.path("cluster/tls"))) {
      nodes.start(options);
      compareAnswers(nodes, recorded);
      nodes.addresses().forEach(node -> nodes.post(node, "/v1/snapshot", "{}"));
      submit(nodes, "00000000000000d1-1", "put new value");
      nodes.stop();

      nodes.start(options);
      for (String node : nodes.addresses()) {
        JsonObject pair =
            nodes.post(node, "/v3/kv/range", "{\"key\": \"bmV3\"}").getArray("kvs").getObject(0);
        assertThat(pair).containsEntry("value", "dmFsdWU=");
        if (recorded.isString("revision")) {
          long next = Long.parseLong(recorded.getString("revision")) + 1;
          assertThat(pair).containsEntry("mod_revision", Long.toString(next));
        }
      }
      submit(nodes, "00000000000000d2-1", "del new");
      compareAnswers(nodes, recorded);
    }
  }

  /// Runs a command exactly once. The stored alarms are disarmed meanwhile.
  private static void submit(ReleasedNodes nodes, String requestId, String command) {
    String node = nodes.addresses().getFirst();
    JsonArray alarms =
        nodes.post(node, "/v3/maintenance/alarm", "{}").getArray("alarms", new JsonArray());
    changeAlarms(nodes, alarms, "DEACTIVATE");
    long since = nodes.post(node, "/v1/status", "").getLong("commitIndex");
    String body =
        JsonWriter.string(Map.of("command", command, "requestId", requestId, "since", since));
    assertThat(nodes.post(node, "/v1/submit", body)).containsEntry("ok", true);
    changeAlarms(nodes, alarms, "ACTIVATE");
  }

  private static void changeAlarms(ReleasedNodes nodes, JsonArray alarms, String action) {
    for (Object alarm : alarms) {
      JsonObject request = new JsonObject((JsonObject) alarm);
      request.put("action", action);
      var _ =
          nodes.post(
              nodes.addresses().getFirst(), "/v3/maintenance/alarm", JsonWriter.string(request));
    }
  }

  private static void compareAnswers(ReleasedNodes nodes, JsonObject recorded) {
    assertThat(recorded.getArray("answers")).isNotEmpty();
    for (String node : nodes.addresses()) {
      for (Object element : recorded.getArray("answers")) {
        JsonObject expected = (JsonObject) element;
        JsonObject fields = expected.getObject("fields");
        var request =
            new Request(
                expected.getString("path"),
                expected.getString("body"),
                expected.getString("certificate"),
                expected.getString("token"));
        Answer answer = nodes.ask(node, request, fields.getArray("events", new JsonArray()).size());
        assertThat(answer.status())
            .as(() -> "status of %s at %s: %s".formatted(request, node, answer.json()))
            .isEqualTo(expected.getInt("status"));
        for (String name : fields.keySet()) {
          String place = "%s of %s at %s".formatted(name, request, node);
          if (name.equals("leases")) { // Their order is that of their remaining times.
            assertThat(answer.json().getArray(name))
                .as("%s", place)
                .containsExactlyInAnyOrderElementsOf(fields.getArray(name));
          } else {
            assertEqual(place, answer.json().get(name), fields.get(name));
          }
        }
      }
    }
  }

  /// Shows only the first difference of two lists, because they can be long.
  private static void assertEqual(
      String place, @Nullable Object actual, @Nullable Object expected) {
    if (actual instanceof JsonArray found && expected instanceof JsonArray wanted) {
      for (int i = 0; i < Math.min(found.size(), wanted.size()); i++) {
        assertThat(found.get(i)).as("element %d in %s", i, place).isEqualTo(wanted.get(i));
      }
      assertThat(found.size()).as("number of %s", place).isEqualTo(wanted.size());
    } else {
      assertThat(actual).as("%s", place).isEqualTo(expected);
    }
  }

  private static void assertSameFields(JsonObject actual, JsonObject expected, String... names) {
    for (String name : names) {
      assertThat(actual.get(name)).as(name).isEqualTo(expected.get(name));
    }
  }

  private static List<String> options(
      ReleasedData data, String cluster, String id, String address, Path directory) {
    List<String> options =
        new ArrayList<>(new ClusterCertificates(data.path("cluster")).options(id));
    options.addAll(
        List.of(
            "--cluster=" + cluster,
            "--id=" + id,
            "--listen=" + address,
            "--data-dir=" + directory));
    return options;
  }

  private static ServerSocket awaitTurn() {
    var turn = new AtomicReference<ServerSocket>();
    Await.until(
        "port " + TURN_PORT + " is free",
        Duration.ofMinutes(5),
        () -> {
          turn.set(new ServerSocket(TURN_PORT, 1, InetAddress.getLoopbackAddress()));
          return true;
        });
    return turn.get();
  }

  private Shell.Run run(String... arguments) {
    Shell.Run run = new Shell(InputStream.nullInputStream(), Map.of(), folder).run(arguments);
    assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.DONE);
    return run;
  }
}
