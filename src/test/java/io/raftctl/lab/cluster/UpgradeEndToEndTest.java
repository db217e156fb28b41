package io.raftctl.lab.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.Address;
import io.raftctl.api.ClusterException;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.TokenList;
import io.raftctl.cli.Shell;
import io.raftctl.client.AdminClient;
import io.raftctl.client.ClientSession;
import io.raftctl.client.ClusterClient;
import io.raftctl.client.NodeClient;
import io.raftctl.client.Outcome;
import io.raftctl.client.store.Candidate;
import io.raftctl.client.store.StoreClient;
import io.raftctl.client.stream.StreamClient;
import io.raftctl.lab.cluster.directory.ClusterDescription;
import io.raftctl.lab.cluster.directory.ClusterPreparation;
import io.raftctl.lab.cluster.directory.NodeDescription;
import io.raftctl.lab.cluster.directory.Ports;
import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.HardState;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.ConfigurationFormat;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.raft.members.MembershipChange;
import io.raftctl.security.CertificateAuthority;
import io.raftctl.security.CertifiedName;
import io.raftctl.security.ClientCredentials;
import io.raftctl.security.Tokens;
import io.raftctl.server.Requests;
import io.raftctl.storage.DataDirectory;
import io.raftctl.storage.FileDisk;
import io.raftctl.storage.LogOptions;
import io.raftctl.storage.log.SegmentedLog;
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
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Nodes of the last release are upgraded one by one, while clients write. At the same time, each
/// one takes the first step from plain text to TLS.
@LongRun
@Timeout(900)
@EndToEnd
class UpgradeEndToEndTest {
  private static final String LARGE_VALUE = "value".repeat(200);

  private static final Duration WAIT = Duration.ofSeconds(60);
  private static final List<String> ALL = List.of("1", "2", "3");
  private static final List<String> HOSTS = List.of(Ports.HOST);
  private static final String HELD_BACK = "node 4 is down, so the cluster cannot use new formats";
  private static final String ALARM = "/v3/maintenance/alarm";
  private static final Map<String, String> RAISE = Map.of("action", "ACTIVATE", "alarm", "NOSPACE");
  private static final String TOKEN = Tokens.hash(Tokens.create());
  private static final TokenList.Token READER = new TokenList.Token("", "", List.of("read"), "", 0);

  @TempDir private Path folder;
  private final Set<String> upgraded = new TreeSet<>();
  private final CountedKey counted = new CountedKey("counted", Depth.count(50, 0));
  private Path certificates;
  private LocalCluster cluster;
  private ClusterClient client;

  private void start(ClusterPreparation preparation) throws Exception {
    var _ = ReleasedJar.path(); // Skips the test before a process starts.
    certificates = folder.resolve("certs");
    CertificateAuthority.create(certificates)
        .issue("node", new CertifiedName(ALL, List.of(), HOSTS, Set.of()), Duration.ofDays(1));
    cluster = JarNodeProgram.start(folder, 3, this::command, preparation);
    client = new ClusterClient(cluster.endpoints("the test"), WAIT, new ClientSession());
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
      JarNodeProgram.replaceJar(words, ReleasedJar.path());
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

  @Test
  void clusterIsUpgradedAndRolledBackNodeByNodeUnderWrites() throws Exception {
    start(ClusterPreparation.NONE);
    assertThat(client.submit("put old " + LARGE_VALUE)).isInstanceOf(Outcome.Done.class);
    List<NodeProcess> allButLast = cluster.nodes().subList(0, 2);
    try (Candidate holder =
            new Candidate("job", Bytes.EMPTY, Duration.ofMinutes(1), new StoreClient(client));
        StreamClient _ = counted.start(cluster.endpoints("the test"), WAIT)) {
      awaitWrites();
      allButLast.forEach(node -> restartUnderWrites(node, true));
      lead(allButLast.getFirst());
      allButLast.forEach(node -> restartUnderWrites(node, false));
      cluster.nodes().forEach(node -> restartUnderWrites(node, true));
      counted.stop();
      assertThat(holder.awaitVictory(WAIT)).as("the lock has its key and its lease").isTrue();
    }

    awaitConvergence();
    counted.requireAcknowledged(cluster.nodes(), client);
    assertThat(client.read("get old").reply()).isEqualTo(LARGE_VALUE);
    requireFormatsOfTheFloor();
  }

  /// Nodes of the last release cannot prove that they are members.
  @Test
  void clusterWithAuthIsUpgradedNodeByNode() throws Exception {
    start(ClusterPreparation.NONE);
    putAtEachNode();
    NodeProcess first = cluster.nodes().getFirst();
    var _ = post(first, "/v3/auth/user/add", Map.of("name", "root", "password", "pw"));
    var _ = post(first, "/v3/auth/user/grant", Map.of("user", "root", "role", "root"));
    var _ = post(first, "/v3/auth/enable", Map.of());

    for (NodeProcess node : cluster.nodes()) {
      restart(node, true);
      assertThat(client.submit("incr restarts")).isInstanceOf(Outcome.Done.class);
      awaitConvergence();
    }

    assertThat(client.read("get restarts").reply()).isEqualTo("3");
  }

  /// The last release keeps the formats of an old log while a member is down. So it is the first
  /// leader of this release that raises them.
  @ParameterizedTest
  @ValueSource(ints = {FormatVersion.FIRST, FormatVersion.RELEASE_0_2})
  void oldLogIsUpgradedThroughTheLastReleaseWhileAMemberIsDown(int formats) throws Exception {
    start(description -> writeOldLogs(description, formats));
    NodeProcess first = cluster.nodes().getFirst();
    NodeProcess last = cluster.nodes().getLast();
    lead(first);
    restart(last, true);
    assertThat(client.submit("put old " + LARGE_VALUE)).isInstanceOf(Outcome.Done.class);
    awaitConvergence();
    Await.until("status names node 4", () -> status(last).contains(HELD_BACK));
    assertThat(new AdminClient(client).storeSnapshot(last.id())).isPositive();

    restart(last, false);
    lead(last);
    assertThat(client.read("get old").reply()).as("after a rollback").isEqualTo(LARGE_VALUE);
    restart(last, true);
    lead(last);

    requireFormatsOfTheFloor();
    assertThat(status(last)).contains("nodes 1, 2 run an earlier release", HELD_BACK);
    lead(first);
    assertThat(client.read("get old").reply()).isEqualTo(LARGE_VALUE);
  }

  @Test
  void oldLogIsUpgradedAfterAStopOfAllNodesWhileAMemberIsDown() throws Exception {
    upgraded.addAll(ALL);
    start(description -> writeOldLogs(description, FormatVersion.FIRST));

    requireFormatsOfTheFloor();
  }

  /// Gives each node a log in old formats. Its members include the learner 4, which is down.
  private static void writeOldLogs(ClusterDescription description, int formats) {
    SortedMap<NodeId, String> addresses = new TreeMap<>();
    description.nodes().forEach(node -> addresses.put(new NodeId(node.id()), node.address()));
    SortedSet<NodeId> voters = new TreeSet<>(addresses.keySet());
    NodeId down = new NodeId("4");
    addresses.put(down, Ports.HOST + ":" + (description.nodes().getLast().port() + 1));
    SortedMap<NodeId, Long> incarnations = new TreeMap<>();
    addresses.keySet().forEach(id -> incarnations.put(id, Long.valueOf(id.value())));
    Configuration members =
        new MembershipChange(voters, new TreeSet<>(Set.of(down)), new TreeSet<>(), addresses)
            .from(Configuration.of(voters))
            .recording(incarnations)
            .withFormats(formats);
    Entry entry =
        new Entry(new EntryId(1, 1), Entry.Kind.CONFIGURATION, ConfigurationFormat.encode(members));
    LogOptions options = new LogOptions(LogOptions.SEGMENT_BYTES_DEFAULT, Runnable::run);
    for (NodeDescription node : description.nodes()) {
      NodeId id = new NodeId(node.id());
      try (FileDisk disk = FileDisk.open(node.data());
          SegmentedLog log =
              DataDirectory.open(
                  disk, description.cluster(), id, Long.parseLong(node.id()), options)) {
        log.write(new HardState(1, null), List.of(entry));
        log.sync();
      }
    }
  }

  private void requireFormatsOfTheFloor() {
    putAtEachNode();
    NodeProcess last = cluster.nodes().getLast();
    assertThat(new AdminClient(client).createToken(TOKEN, READER, null).tokens()).hasSize(1);
    Await.until("an alarm is raised", () -> post(last, ALARM, RAISE).has("alarms"));
  }

  private void restart(NodeProcess node, boolean isUpgraded) {
    cluster.stop(node);
    if (isUpgraded) {
      upgraded.add(node.id());
    } else {
      upgraded.remove(node.id());
    }
    cluster.start(node);
  }

  private void restartUnderWrites(NodeProcess node, boolean isUpgraded) {
    restart(node, isUpgraded);
    awaitWrites();
    putAtEachNode();
  }

  private void lead(NodeProcess node) {
    AdminClient admin = new AdminClient(client);
    Await.until(
        "node " + node.id() + " leads", () -> node.id().equals(admin.transfer(node.id()).leader()));
  }

  private void awaitConvergence() {
    Await.until("all nodes have the same log", () -> cluster.observe().converged(cluster.ids()));
  }

  private static String status(NodeProcess node) {
    return new Shell(Map.of()).run("status", "-e", node.address()).out();
  }

  @Test
  void lostValuesAreRepairedFromNodesOfTheLastRelease() throws Exception {
    upgraded.add("3");
    start(ClusterPreparation.NONE);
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
