package io.raftctl.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.grack.nanojson.JsonObject;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.raftctl.api.Address;
import io.raftctl.api.Json;
import io.raftctl.proto.etcd.KVGrpc;
import io.raftctl.proto.etcd.RangeRequest;
import io.raftctl.server.Requests;
import io.raftctl.storage.values.ValueFiles;
import io.raftctl.testing.Await;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.FreePorts;
import io.raftctl.testing.Launcher;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.NodeProcesses;
import io.raftctl.testing.ProcessRun;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URL;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Real nodes whose values are larger than their heaps.
@EndToEnd
@LongRun
class LargeDataEndToEndTest {
  private static final String SMALL_HEAP = "-Xmx64m " + Launcher.SHORT_LIVED;
  private static final int KEYS = 4_000;

  private final List<String> addresses =
      List.of(FreePorts.address(), FreePorts.address(), FreePorts.address());
  private final Path folder;
  private final NodeProcesses shell;

  LargeDataEndToEndTest(@TempDir Path folder) throws IOException {
    this.folder = folder;
    this.shell = new NodeProcesses(folder, addresses.subList(0, 2));
  }

  @AfterEach
  void stop() throws InterruptedException {
    shell.killAll();
  }

  /// About 20 KB.
  private static String value(int key) {
    return "<%04d>".formatted(key).repeat(3_400);
  }

  private Process start(int id) throws Exception {
    return start(id, "1=%s,2=%s,3=%s".formatted(addresses.toArray()));
  }

  private Process start(int id, String peers) throws Exception {
    return shell.start(
        "" + id,
        shell
            .command(
                "node",
                "--id=" + id,
                "--peers=" + peers,
                "--listen=" + addresses.get(id - 1),
                "--http=127.0.0.1:0",
                "--data-dir=data-" + id,
                "--snapshot-bytes=4MiB",
                "--election-timeout=2s",
                "--ready-file=" + id + ".ready")
            .with("RAFTCTL_JAVA_OPTS", SMALL_HEAP));
  }

  private ProcessRun withSmallHeap(String arguments) throws Exception {
    return shell.script("RAFTCTL_JAVA_OPTS=-Xmx48m \"$RAFTCTL\" " + arguments).run();
  }

  /// Empty if the node does not answer with 200.
  private String http(int id, String path, String... body) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://" + addresses.get(id - 1) + path));
    if (body.length > 0) {
      request.POST(HttpRequest.BodyPublishers.ofString(body[0]));
    }
    try (HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      HttpResponse<String> reply =
          client.send(request.build(), HttpResponse.BodyHandlers.ofString());
      return reply.statusCode() == 200 ? reply.body() : "";
    } catch (IOException | InterruptedException e) {
      return "";
    }
  }

  private List<Path> valueFiles(int id) throws IOException {
    try (Stream<Path> files = Files.list(folder.resolve("data-" + id))) {
      return files.filter(file -> ValueFiles.isName(file.getFileName().toString())).toList();
    }
  }

  @Test
  void clusterHoldsTransfersRepairsSavesAndFreesThem() throws Exception {
    start(1);
    start(2);
    Process third = start(3);
    Await.until(
        "all members have answered",
        () -> !http(3, "/v3/kv/range", "{\"key\":\"YQ==\"}").isEmpty());
    third.destroyForcibly().waitFor();
    put(KEYS);

    third = start(3);
    Await.until("node 3 has caught up", () -> http(3, "/kv/k3999").equals(value(3999)));
    assertThat(shell.log("3")).contains("received the snapshot");
    assertThat(http(3, "/kv/k?prefix").lines()).hasSize(KEYS);
    assertLongReplyLeavesMemoryForOthers();

    assertThat(http(3, "/v3/maintenance/defragment", "{}")).isNotEmpty();
    third.destroyForcibly().waitFor();
    corruptValue(3);
    assertThat(shell.run("log", "verify", "data-3").out()).contains("the checksum of a value");
    start(3);
    Await.until("node 3 has repaired it", () -> http(3, "/kv/k7").equals(value(7)));

    backUpAndRestore();
    shell.run("del", "--prefix", "k").assertExit(0);
    Await.until("node 3 has deleted the keys", () -> http(3, "/kv/k7").isEmpty());
    assertThat(http(3, "/v3/maintenance/defragment", "{}")).isNotEmpty();
    assertThat(valueFiles(3)).isEmpty();
  }

  @Test
  void valueWithoutACopyIsReportedAndCanBeGivenUp() throws Exception {
    Process only = start(1, "1=" + addresses.getFirst());
    put(1_000); // More than one file of the log.
    assertThat(http(1, "/v3/maintenance/defragment", "{}")).isNotEmpty();
    Await.until(
        "the log lacks the value", () -> !Files.exists(folder.resolve("data-1/log-00000001")));
    corruptValue(1);
    assertRepeatedLongRangeReportsIt();
    assertThat(shell.run("status").out()).contains("1 value is corrupt");
    assertThat(shell.run("log", "verify", "1").out()).contains("1 value is corrupt");
    String operators =
        Files.readString(folder.resolve("1.ready")).replaceAll("(?s).*http (.*?),.*", "$1");
    assertThat(Requests.get(Address.parse(operators), "/readyz").body())
        .contains("1 value is corrupt");
    assertThat(Requests.get(Address.parse(addresses.getFirst()), "/readyz").body())
        .contains("[-]data_corruption");
    shell.assertOk("OK\n", "put", "later", "v");
    only.destroyForcibly().waitFor();
    Files.move(folder.resolve("data-1"), folder.resolve("old"));

    String recover = "recover --from old --as 1 --cluster new --data-dir new";
    ProcessRun refused = withSmallHeap(recover);
    refused.assertExit(6);
    assertThat(refused.err()).contains("no intact value for k7;", "--give-up-values");
    assertThat(withSmallHeap(recover + " --give-up-values").out())
        .startsWith("lost key   k7\nhistory ");

    String address = startNew();
    shell.run("get", "k7", "--endpoints", address).assertExit(1);
    assertThat(shell.run("get", "k8", "--endpoints", address).out()).isEqualTo(value(8) + "\n");
    assertThat(shell.run("get", "later", "--endpoints", address).out()).isEqualTo("v\n");
  }

  @Test
  void sizesDifferByWhatDefragFrees() throws Exception {
    start(1, "1=" + addresses.getFirst());
    put(20);
    assertThat(http(1, "/v3/maintenance/defragment", "{}")).isNotEmpty();
    shell.run("del", "--prefix", "k1").assertExit(0);
    assertThat(unusedBytes()).as("while the history has the values").isZero();
    shell.run("compact", "22").assertExit(0);
    assertThat(unusedBytes()).isEqualTo(11L * value(1).length());
    assertThat(http(1, "/v3/maintenance/defragment", "{}")).isNotEmpty();
    assertThat(unusedBytes()).isZero();
  }

  private long unusedBytes() {
    JsonObject status = Json.object(http(1, "/v3/maintenance/status", "{}"));
    return Long.parseLong(status.getString("dbSize"))
        - Long.parseLong(status.getString("dbSizeInUse"));
  }

  private void assertRepeatedLongRangeReportsIt() {
    RangeRequest all =
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("k69"))
            .setRangeEnd(ByteString.copyFromUtf8("k71"))
            .build();
    ManagedChannel channel =
        ManagedChannelBuilder.forTarget(addresses.getFirst()).usePlaintext().build();
    try {
      var store = KVGrpc.newBlockingStub(channel);
      assertThatThrownBy(() -> store.range(all)).hasMessageStartingWith("UNAVAILABLE");
      assertThatThrownBy(() -> store.range(all)).hasMessageContainingAll("UNAVAILABLE", "corrupt");
    } finally {
      channel.shutdownNow();
    }
  }

  private void put(int keys) throws Exception {
    shell
        .submit(
            IntStream.range(0, keys)
                .mapToObj(key -> "put k" + key + " " + value(key) + "\n")
                .collect(Collectors.joining()))
        .assertExit(0);
  }

  private void assertLongReplyLeavesMemoryForOthers() throws IOException {
    URL all = URI.create("http://" + addresses.get(2) + "/kv/k?prefix").toURL();
    try (InputStream unfinished = all.openStream()) {
      assertThat(unfinished.read()).isEqualTo('{');
      assertThat(http(3, "/kv/k399?prefix").lines()).hasSize(11);
      assertThat(new String(unfinished.readAllBytes(), UTF_8).lines()).hasSize(KEYS);
    }
  }

  private void corruptValue(int id) throws IOException {
    for (Path file : valueFiles(id)) {
      String content = Files.readString(file, UTF_8);
      Files.writeString(file, content.replaceFirst("<0007>", "<0OO7>"), UTF_8);
    }
  }

  /// In both formats, with a heap that is smaller than the data.
  private void backUpAndRestore() throws Exception {
    withSmallHeap("snapshot save etcd.db --format etcd").assertExit(0);
    withSmallHeap("snapshot restore etcd.db --cluster new --id 1 --data-dir new").assertExit(0);
    withSmallHeap("snapshot save backup").assertExit(0);
    assertThat(Files.size(folder.resolve("backup"))).isGreaterThan(80_000_000);
    assertThat(withSmallHeap("snapshot verify etcd.db").out()).contains(KEYS + " keys");

    assertThat(shell.run("get", "k7", "--endpoints", startNew()).out()).isEqualTo(value(7) + "\n");
  }

  /// Starts the node of the directory `new`, and returns its address.
  private String startNew() throws Exception {
    String address = FreePorts.address();
    shell.start(
        "new",
        shell
            .command(
                "node",
                "--cluster=new",
                "--listen=" + address,
                "--http=127.0.0.1:0",
                "--data-dir=new",
                "--ready-file=new.ready")
            .with("RAFTCTL_JAVA_OPTS", SMALL_HEAP));
    return address;
  }
}
