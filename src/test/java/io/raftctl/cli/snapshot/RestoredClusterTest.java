package io.raftctl.cli.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.Address;
import io.raftctl.api.ExitCode;
import io.raftctl.cli.Shell;
import io.raftctl.cli.Shell.Run;
import io.raftctl.cli.store.OneNodeStore;
import io.raftctl.client.ClientSession;
import io.raftctl.client.ClusterClient;
import io.raftctl.client.Endpoints;
import io.raftctl.client.store.Leases;
import io.raftctl.client.store.StoreClient;
import io.raftctl.raft.NodeId;
import io.raftctl.security.Tokens;
import io.raftctl.server.NodeServer;
import io.raftctl.server.Requests;
import io.raftctl.server.TestNodes;
import io.raftctl.server.TestSettings;
import io.raftctl.statemachine.access.AccessToken;
import io.raftctl.store.request.Request;
import io.raftctl.testing.FreePorts;
import io.raftctl.testing.LongRun;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// New clusters from the backup of a lost one, and from a directory that lacks its last entries.
@LongRun
class RestoredClusterTest {
  private static final long LEASE = 7;

  @TempDir private static Path lost;
  private static String token;
  private static long backedUp;
  private static long reached;

  @TempDir private Path folder;

  enum Way {
    RESTORE,
    RECOVER
  }

  @BeforeAll
  static void runAndLoseACluster() throws Exception {
    try (OneNodeStore store = new OneNodeStore(lost)) {
      put(store, "first");
      backedUp = put(store, "second");
      token =
          done(store.shell(), "token", "create", "--role", "write", "--name", "deploy")
              .out()
              .strip();
      StoreClient client = client(store);
      client.write(new Request.LeaseGrant(LEASE, 6000));
      client.write(new Request.LeaseTimes(List.of(new Request.RemainingTime(LEASE, 3000))));
      done(store.shell(), "snapshot", "save", "backup");
    }
    try (Stream<Path> files = Files.walk(lost.resolve("data"))) {
      for (Path file : files.toList()) {
        Files.copy(file, lost.resolve("survivor").resolve(lost.resolve("data").relativize(file)));
      }
    }
    try (OneNodeStore store = new OneNodeStore(lost)) {
      put(store, "lost");
      reached = put(store, "lost too");
      done(store.shell(), "token", "revoke", tokenId());
    }
  }

  private static StoreClient client(OneNodeStore store) {
    Endpoints endpoints = Endpoints.parse(store.address().toString(), "the test");
    return new StoreClient(
        new ClusterClient(endpoints, Duration.ofSeconds(30), new ClientSession()));
  }

  private static String tokenId() {
    return AccessToken.idOf(Tokens.hash(token));
  }

  private static Run done(Shell shell, String... words) {
    Run run = shell.run(words);
    assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.DONE);
    return run;
  }

  private static long revision(Address node) throws Exception {
    String reply = Requests.post(node, "/v3/kv/range", "{\"key\":\"aw==\"}").body();
    return Long.parseLong(reply.replaceFirst("(?s).*?\"revision\":\"([0-9]+)\".*", "$1"));
  }

  private static long put(OneNodeStore store, String value) throws Exception {
    done(store.shell(), "put", "k", value);
    return revision(store.address());
  }

  private Run make(Way way, Path from, String id, String cluster, String data, String... options) {
    List<String> words =
        new ArrayList<>(
            switch (way) {
              case RESTORE -> List.of("snapshot", "restore", from + "/backup", "--id", id);
              case RECOVER -> List.of("recover", "--from", from + "/survivor", "--as", id);
            });
    words.addAll(List.of("--cluster", cluster, "--data-dir", data));
    words.addAll(List.of(options));
    Shell shell = new Shell(InputStream.nullInputStream(), Map.of(), folder);
    Run run = done(shell, words.toArray(String[]::new));
    assertThat(run.err()).isEmpty();
    return run;
  }

  private OneNodeStore restored(Way way, String name, String... options) throws Exception {
    make(way, lost, "1", name, name, options);
    return new OneNodeStore(folder, name, name);
  }

  private static int statusWithToken(Address node) throws IOException {
    HttpURLConnection request =
        (HttpURLConnection) URI.create("http://" + node + "/v1/status").toURL().openConnection();
    request.setRequestProperty("Authorization", "Bearer " + token);
    return request.getResponseCode();
  }

  @ParameterizedTest
  @EnumSource
  void revisionsDoNotRepeatAfterARestartOrASecondRestore(Way way) throws Exception {
    long first;
    try (OneNodeStore store = restored(way, "new")) {
      first = put(store, "after");
      assertThat(first).isGreaterThan(reached + 1_000_000_000_000L).isLessThan(1L << 53);
    }
    try (OneNodeStore store = new OneNodeStore(folder, "new", "new")) {
      assertThat(put(store, "restarted")).isEqualTo(first + 1);
    }
    try (OneNodeStore store = restored(way, "again")) {
      assertThat(put(store, "again")).isGreaterThan(first + 1);
    }
  }

  /// The backup has a shortened time, and the lost cluster may have renewed the lease afterwards.
  @ParameterizedTest
  @CsvSource({"RESTORE, --drop-tokens", "RESTORE, --keep-revision", "RECOVER, --keep-revision"})
  void leaseGetsItsWholeTimeAgain(Way way, String option) throws Exception {
    try (OneNodeStore store = restored(way, "new", option)) {
      assertThat(new Leases(client(store)).find(LEASE, true).left()).isGreaterThan(5000);
    }
  }

  @ParameterizedTest
  @EnumSource
  void optionKeepsTheRevision(Way way) throws Exception {
    try (OneNodeStore store = restored(way, "new", "--keep-revision")) {
      assertThat(put(store, "after")).isEqualTo(backedUp + 1);
    }
  }

  @ParameterizedTest
  @EnumSource
  void skippedRevisionsAreCompactedAndEarlierOnesCanBeRead(Way way) throws Exception {
    try (OneNodeStore store = restored(way, "new")) {
      long after = put(store, "after");
      Shell shell = store.shell();

      assertThat(done(shell, "get", "k", "--revision", "" + (backedUp - 1)).out())
          .isEqualTo("first\n");
      assertThat(shell.run("get", "k", "--revision", "" + reached).err()).contains("compacted");
      assertThat(done(shell, "history", "k").out().lines().map(it -> it.replaceAll("\\s+", " ")))
          .containsExactly(
              (backedUp - 1) + " put first", backedUp + " put second", after + " put after");
      for (long from : List.of(backedUp, backedUp + 1, reached + 1, after - 1)) {
        Run watch = shell.run("watch", "k", "--from", "" + from);
        assertThat(watch.out().lines()).hasSize(from == backedUp ? 1 : 0);
        assertThat(watch.err()).contains("compacted", "" + after);
        assertThat(Requests.get(store.address(), "/kv/k?watch&from=" + from).body())
            .contains("compacted", "" + after);
      }
    }
  }

  /// The first restore is an entry in the log of the survivor, and a gap in the backup's history.
  @ParameterizedTest
  @EnumSource
  void restoredClusterIsRestoredWithAllItsChanges(Way way) throws Exception {
    long after;
    make(Way.RESTORE, lost, "1", "new", "survivor", "--drop-tokens");
    try (OneNodeStore store = new OneNodeStore(folder, "new", "survivor")) {
      after = put(store, "after");
      done(store.shell(), "snapshot", "save", "backup");
    }
    assertThat(make(way, folder, "1", "third", "third", "--keep-revision").out())
        .doesNotContain("token");
    try (OneNodeStore store = new OneNodeStore(folder, "third", "third")) {
      assertThat(put(store, "third")).isEqualTo(after + 1);
      assertThat(done(store.shell(), "history", "k").out().lines()).hasSize(4);
      assertThat(statusWithToken(store.address())).isEqualTo(403);
    }
  }

  @ParameterizedTest
  @EnumSource
  void tokensThatWorkAgainAreNamed(Way way) throws Exception {
    assertThat(make(way, lost, "1", "new", "new").out())
        .contains("work again", tokenId(), "deploy", "--drop-tokens");
    JsonObject json = make(way, lost, "1", "new", "json", "-o", "json").json();
    assertThat(json.getArray("tokens").getObject(0).getString("id")).isEqualTo(tokenId());
    try (OneNodeStore store = new OneNodeStore(folder, "new", "new")) {
      put(store, "after");
      assertThat(statusWithToken(store.address())).isEqualTo(200);
    }
  }

  @Test
  void tokenThatTheSurvivorHasRevokedIsNotNamed() {
    Shell shell = new Shell(InputStream.nullInputStream(), Map.of(), lost);
    assertThat(done(shell, "recover", "--from", "data", "--as", "1", "--dry-run").out())
        .doesNotContain("token");
  }

  @ParameterizedTest
  @EnumSource
  void optionDropsTheTokens(Way way) throws Exception {
    try (OneNodeStore store = restored(way, "new", "--drop-tokens")) {
      put(store, "after");
      assertThat(statusWithToken(store.address())).isEqualTo(403);
      assertThat(done(store.shell(), "token", "ls").out()).doesNotContain(tokenId());
    }
  }

  private NodeServer start(String id, SortedMap<NodeId, Address> peers) throws Exception {
    return TestNodes.start(
        TestSettings.plain(
            "new",
            new NodeId(id),
            peers.get(new NodeId(id)),
            new Address("127.0.0.1", 0),
            peers,
            List.of(),
            folder.resolve(id),
            Duration.ofMillis(500),
            Duration.ofMillis(50),
            false,
            false,
            64 << 20,
            null),
        _ -> {});
  }

  @Test
  void membersThatStartAtDifferentTimesHaveOneRevisionAndNeverAcceptADroppedToken()
      throws Exception {
    TreeMap<NodeId, Address> peers = new TreeMap<>();
    for (int port : FreePorts.choose(2)) {
      String id = String.valueOf(peers.size() + 1);
      peers.put(new NodeId(id), new Address("127.0.0.1", port));
      make(Way.RESTORE, lost, id, "new", id, "--drop-tokens");
    }
    try (NodeServer one = start("1", peers)) {
      assertThat(statusWithToken(one.address())).as("without a leader").isNotEqualTo(200);
      try (NodeServer two = start("2", peers)) {
        one.ready().join();
        two.ready().join();
        assertThat(revision(one.address()))
            .isGreaterThan(reached)
            .isEqualTo(revision(two.address()));
      }
    }
  }

  private static String mode(Path file) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
  }

  private static void assertPrivate(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.toList()) {
        assertThat(mode(file)).as("%s", file).isEqualTo("rw-------");
      }
    }
  }

  @Test
  void backupsAndDataDirectoriesAreForTheirOwnerAlone() throws Exception {
    assertThat(mode(lost.resolve("backup"))).isEqualTo("rw-------");
    make(Way.RESTORE, lost, "1", "new", "new");
    for (Path directory : List.of(lost.resolve("data"), folder.resolve("new"))) {
      assertThat(mode(directory)).isEqualTo("rwx------");
      assertPrivate(directory);
    }
  }

  @Test
  void startAndSaveNarrowOldPermissionsAndNeverWidenThem() throws Exception {
    make(Way.RESTORE, lost, "1", "new", "new");
    Files.setPosixFilePermissions(
        folder.resolve("new/log-00000001"), PosixFilePermissions.fromString("rw-r--r--"));
    Path backup = Files.createFile(folder.resolve("backup"));
    Files.setPosixFilePermissions(backup, PosixFilePermissions.fromString("r--r--r--"));
    try (OneNodeStore store = new OneNodeStore(folder, "new", "new")) {
      done(store.shell(), "snapshot", "save", "backup");
    }
    assertPrivate(folder.resolve("new"));
    assertThat(mode(backup)).isEqualTo("r--------");
  }
}
