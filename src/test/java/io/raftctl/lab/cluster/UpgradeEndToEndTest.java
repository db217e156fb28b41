package io.raftctl.lab.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.Address;
import io.raftctl.api.ClusterException;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.TokenList;
import io.raftctl.api.status.Observation;
import io.raftctl.client.AdminClient;
import io.raftctl.client.ClientSession;
import io.raftctl.client.ClusterClient;
import io.raftctl.client.Endpoints;
import io.raftctl.client.NodeClient;
import io.raftctl.client.Outcome;
import io.raftctl.client.store.Candidate;
import io.raftctl.client.store.StoreClient;
import io.raftctl.client.stream.StreamClient;
import io.raftctl.lab.cluster.directory.ClusterDirectory;
import io.raftctl.lab.cluster.directory.ClusterPreparation;
import io.raftctl.lab.cluster.directory.NodeDescription;
import io.raftctl.lab.cluster.directory.Ports;
import io.raftctl.security.CertificateAuthority;
import io.raftctl.security.CertifiedName;
import io.raftctl.security.ClientCredentials;
import io.raftctl.security.Tokens;
import io.raftctl.server.Requests;
import io.raftctl.storage.ReserveFile;
import io.raftctl.storage.values.ValueFiles;
import io.raftctl.store.request.Bytes;
import io.raftctl.testing.Await;
import io.raftctl.testing.Depth;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.ReleasedJar;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Nodes of an earlier release are upgraded one by one, while clients write. At the same time, each
/// one takes the first step from plain text to TLS.
@LongRun
@Timeout(900)
@EndToEnd
class UpgradeEndToEndTest {
  /// Releases before 0.5.0 keep it in the heap, so the upgrade moves it into a value file.
  private static final String LARGE_VALUE = "value".repeat(200);

  private static final Duration WAIT = Duration.ofSeconds(60);
  private static final List<String> ALL = List.of("1", "2", "3");
  private static final List<String> HOSTS = List.of(Ports.HOST);
  private static final String ALARM = "/v3/maintenance/alarm";
  private static final Map<String, String> RAISE = Map.of("action", "ACTIVATE", "alarm", "NOSPACE");
  private static final String TOKEN = Tokens.hash(Tokens.create());
  private static final TokenList.Token READER = new TokenList.Token("", "", List.of("read"), "", 0);

  @TempDir private Path folder;
  private final Set<String> upgraded = new TreeSet<>();
  private final CountedKey counted = new CountedKey("counted", Depth.count(50, 0));
  private Path released;
  private Path certificates;
  private LocalCluster cluster;

  private void start(ReleasedJar release) throws Exception {
    released = release.jar();
    certificates = folder.resolve("certs");
    CertificateAuthority.create(certificates)
        .issue("node", new CertifiedName(ALL, List.of(), HOSTS, Set.of()), Duration.ofDays(1));
    cluster = JarNodeProgram.start(folder, 3, this::command, ClusterPreparation.NONE);
  }

  private List<String> command(
      NodeDescription node,
      String name,
      List<String> peerOptions,
      Path readyFile,
      boolean endsWithParent) {
    List<String> words =
        new ArrayList<>(
            new JarNodeProgram().command(node, name, peerOptions, readyFile, endsWithParent));
    if (upgraded.contains(node.id())) {
      words.addAll(
          List.of(
              "--rejoin",
              "--tls-mode=accept",
              "--tls-ca=" + certificates.resolve("ca.crt"),
              "--tls-cert=" + certificates.resolve("node.crt"),
              "--tls-key=" + certificates.resolve("node.key")));
    } else {
      JarNodeProgram.replaceJar(words, released);
    }
    return words;
  }

  @AfterEach
  void stop() throws Exception {
    counted.halt();
    if (cluster != null) {
      cluster.close();
    }
  }

  @ParameterizedTest
  @EnumSource(ReleasedJar.class)
  void clusterIsUpgradedNodeByNodeUnderWrites(ReleasedJar release) throws Exception {
    start(release);
    Endpoints endpoints = Endpoints.parse(String.join(",", cluster.endpoints()), "the test");
    ClusterClient client = new ClusterClient(endpoints, WAIT, new ClientSession());
    assertThat(client.submit("put old " + LARGE_VALUE)).isInstanceOf(Outcome.Done.class);
    StoreClient store = new StoreClient(client);
    Candidate holder =
        release == ReleasedJar.RELEASE_0_1
            ? null
            : new Candidate("job", Bytes.EMPTY, Duration.ofMinutes(1), store);
    try (StreamClient _ = counted.start(endpoints, WAIT)) {
      awaitWrites();
      for (NodeProcess node : cluster.nodes()) {
        cluster.stop(node);
        upgraded.add(node.id());
        cluster.start(node);
        awaitWrites();
        if (release != ReleasedJar.RELEASE_0_1) {
          putAtEachNode();
        }
        if (release == ReleasedJar.RELEASE_0_1 && upgraded.size() < cluster.nodes().size()) {
          ClusterClient hasty =
              new ClusterClient(endpoints, Duration.ofSeconds(5), new ClientSession());
          assertThatThrownBy(() -> new AdminClient(hasty).createToken(TOKEN, READER, null))
              .as("a token while old nodes run")
              .hasMessageContaining("earlier release");
        }
        if (release == ReleasedJar.RELEASE_0_2 && upgraded.size() == 1) {
          // The nodes of 0.2.0 could not read the entry, and would admit everybody.
          assertThatThrownBy(() -> post(node, "/v3/auth/role/add", Map.of("name", "app")))
              .hasMessageContaining("not capable");
        }
        if (release == ReleasedJar.RELEASE_0_3 && upgraded.size() == 2) {
          assertThatThrownBy(() -> post(node, ALARM, RAISE)).hasMessageContaining("not capable");
        }
      }
      counted.stop();
    }
    Observation view = cluster.await(seen -> seen.converged(cluster.ids()), WAIT);
    assertThat(view.converged(cluster.ids())).isTrue();
    counted.requireAcknowledged(cluster.nodes(), client);
    assertThat(client.read("get old").reply()).isEqualTo(LARGE_VALUE);
    if (holder != null) {
      try (holder) {
        assertThat(holder.awaitVictory(WAIT)).as("the lock has its key and its lease").isTrue();
      }
    }

    // The cluster writes the newest formats now.
    assertThat(new AdminClient(client).createToken(TOKEN, READER, null).tokens()).hasSize(1);
    NodeProcess last = cluster.nodes().getLast();
    Await.until("an alarm is raised", () -> post(last, ALARM, RAISE).has("alarms"));

    if (release.hasNewestFormats()) {
      assertThat(startsWithOldRelease(last)).as("the old release opens the log").isTrue();
      Await.until("the old node catches up", () -> cluster.observe().converged(cluster.ids()));
    } else {
      Await.until("the old release refuses the log", () -> !startsWithOldRelease(last));
      assertThat(Files.readString(last.log())).contains("upgrade this node");
    }
  }

  @Test
  void memberThatHasLostItsDiskUnderRelease05RejoinsAfterTheUpgrade() throws Exception {
    start(ReleasedJar.RELEASE_0_5);
    putAtEachNode();
    for (NodeProcess node : cluster.nodes()) {
      cluster.stop(node);
    }
    NodeProcess lost = cluster.nodes().getLast();
    ClusterDirectory.deleteTree(lost.description().data());
    upgraded.addAll(ALL);

    for (NodeProcess node : cluster.nodes()) {
      cluster.start(node);
    }

    Await.until(
        "the node votes again", () -> Files.readString(lost.log()).contains("is a voter again"));
  }

  @Test
  void lostValuesAreRepairedFromNodesOfRelease05() throws Exception {
    upgraded.add("3");
    start(ReleasedJar.RELEASE_0_5);
    putAtEachNode();
    NodeProcess node = cluster.nodes().getLast();
    Path data = node.description().data();
    // The log keeps only the last of its files, so the first values are no longer in it.
    for (int key = 1000; key < 1040; key++) {
      var _ =
          post(node, "/v3/kv/put", Map.of("key", "" + key, "value", ("" + key).repeat(200_000)));
    }
    var _ = post(node, "/v3/maintenance/defragment", Map.of());
    Await.until("the log lacks the value", () -> !Files.exists(data.resolve("log-00000001")));
    Await.until("the node has a reserve", () -> Files.exists(data.resolve(ReserveFile.NAME)));
    cluster.stop(node);
    Files.delete(data.resolve(ValueFiles.name(1)));

    cluster.start(node);

    Await.until("the values are repaired", () -> Files.readString(node.log()).contains("repaired"));
    Await.until(
        "no value is corrupt",
        () -> Requests.get(Address.parse(node.address()), "/readyz").statusCode() == 200);
    assertThat(
            post(node, "/v3/kv/range", Map.of("key", "1000"))
                .getArray("kvs")
                .getObject(0)
                .getString("value"))
        .isEqualTo("1000".repeat(200_000));
    assertThat(startsWithOldRelease(node)).as("the old release accepts the reserve").isTrue();
  }

  /// Old nodes forward to a new leader, or new nodes to an old one. The second put travels in a
  /// batch.
  private void putAtEachNode() {
    for (NodeProcess node : cluster.nodes()) {
      for (int i = 0; i < 2; i++) {
        Await.until("node " + node.id() + " takes a put", () -> takesPut(node));
      }
    }
  }

  private static boolean takesPut(NodeProcess node) throws Exception {
    try {
      return post(node, "/v3/kv/put", Map.of("key", "aw==")).has("header");
    } catch (ClusterException e) {
      assertThat(e.problem().code())
          .as(e.getMessage())
          .isIn(ErrorCode.UNAVAILABLE, ErrorCode.INDETERMINATE);
      return false;
    }
  }

  private boolean startsWithOldRelease(NodeProcess node) {
    cluster.stop(node);
    upgraded.remove(node.id());
    try {
      cluster.start(node);
      return true;
    } catch (ClusterException refused) {
      return false;
    }
  }

  private void awaitWrites() {
    long before = counted.acknowledged();
    Await.until(
        "writes are acknowledged", () -> counted.acknowledged() > before + Depth.count(100, 500));
  }

  private static JsonObject post(NodeProcess node, String path, Map<String, String> fields)
      throws Exception {
    return NodeClient.at(node.address(), ClientCredentials.NONE, WAIT)
        .read(path, new JsonObject(fields), json -> json);
  }
}
