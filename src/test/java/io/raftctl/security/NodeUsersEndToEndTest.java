package io.raftctl.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.grack.nanojson.JsonParser;
import io.raftctl.cli.store.OneNodeStore;
import io.raftctl.testing.Await;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.FreePorts;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.NodeProcesses;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Auth on processes of `raftctl node` (`docs/operate/users.md`).
@EndToEnd
@LongRun
class NodeUsersEndToEndTest {
  private static final String AS_ROOT = " --user root --password-file password";

  @TempDir private Path folder;
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private List<String> addresses;
  private NodeProcesses nodes;
  private int leader;
  private int follower;
  private String root = "";
  private String ann;

  private void startWithAuth(int count) throws Exception {
    Files.writeString(folder.resolve("password"), "secret\n");
    addresses = FreePorts.addresses(3);
    List<String> members = addresses.subList(0, count);
    nodes = new NodeProcesses(folder, members);
    for (int id = 1; id <= count; id++) {
      nodes.startMember(id, members, "data" + id, "--election-timeout=1s", "--faults");
    }
    leader = Integer.parseInt(nodes.awaitLeader());
    follower = leader % count + 1;
    Await.until(
        "the nodes have agreed to use users",
        () -> post(leader, "", "/v3/auth/role/add", "{'name':'app'}").statusCode() == 200);
    manage("user/add", "{'name':'root','password':'secret'}");
    manage("user/grant", "{'user':'root','role':'root'}");
    manage("user/add", "{'name':'ann','password':'secret'}");
    manage("user/grant", "{'user':'ann','role':'app'}");
    grant("a", "b");
    manage("enable", "{}");
    root = logIn("root");
    ann = logIn("ann");
  }

  @AfterEach
  void stop() throws Exception {
    nodes.killAll();
    http.shutdownNow();
  }

  /// @param json with single quotes; empty for a GET
  private CompletableFuture<HttpResponse<String>> start(
      int node, String token, String path, String json) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://" + addresses.get(node - 1) + path))
            .header("Authorization", token);
    if (!json.isEmpty()) {
      request.POST(HttpRequest.BodyPublishers.ofString(json.replace('\'', '"')));
    }
    return http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  private HttpResponse<String> post(int node, String token, String path, String json) {
    return start(node, token, path, json).join();
  }

  private int status(int node, String token, String path) {
    return post(node, token, path, "").statusCode();
  }

  private String done(int node, String token, String path, String json) {
    HttpResponse<String> answer = post(node, token, path, json);
    assertThat(answer.statusCode()).as("%s: %s", path, answer.body()).isEqualTo(200);
    return answer.body();
  }

  private void manage(String call, String json) {
    var _ = done(leader, root, "/v3/auth/" + call, json);
  }

  private void grant(String start, String end) {
    manage(
        "role/grant",
        "{'name':'app','perm':{'permType':2,'key':'%s','range_end':'%s'}}"
            .formatted(base64(start), base64(end)));
  }

  private String logIn(String user) throws Exception {
    String request = "{'name':'%s','password':'secret'}".formatted(user);
    return JsonParser.object()
        .from(done(leader, "", "/v3/auth/authenticate", request))
        .getString("token");
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
  }

  private void awaitLog(int node, String text) {
    Await.until("the log has: " + text, () -> nodes.log(String.valueOf(node)).contains(text));
  }

  @Test
  void nodeThatIsCutOffGivesADeletedUserOnlySerializableReads() throws Exception {
    startWithAuth(3);
    String path = "/v1/submit?node=" + leader;
    done(follower, ann, path, "{'command':'put a 1'}");
    assertThat(done(follower, ann, "/kv/a", "")).isEqualTo("1");
    done(follower, root, "/v1/block", "{}");
    long start = System.nanoTime();
    manage("user/delete", "{'name':'ann'}");

    assertThat(Duration.ofNanos(System.nanoTime() - start))
        .as("the change waits for the node, and is then acknowledged without it")
        .isGreaterThanOrEqualTo(Duration.ofSeconds(1));
    assertThat(post(follower, ann, path, "{'command':'put a 2'}").statusCode()).isEqualTo(403);
    assertThat(done(leader, root, "/kv/a", "")).isEqualTo("1");
    String range = "{'key':'" + base64("a") + "','serializable':true}";
    assertThat(done(follower, ann, "/v3/kv/range", range)).contains(base64("1"));
    String read = "{'command':'get a','timeoutMillis':200}";
    assertThat(post(follower, ann, "/v1/read", read).statusCode()).isIn(421, 503);
    assertThat(status(leader, ann, "/kv/a")).isEqualTo(403);
  }

  @Test
  void deniedLocksWatchesAndCommandsOfAStreamAreLogged() throws Exception {
    startWithAuth(1);
    String other = base64("other");
    var _ = post(leader, ann, "/v3/lock/lock", "{'name':'%s'}".formatted(other));
    var _ = start(leader, ann, "/v3/watch", "{'create_request':{'key':'%s'}}".formatted(other));
    nodes
        .script(
            "echo put other 1 | \"$RAFTCTL\" submit - --user ann --password-file password"
                + " --timeout 1m")
        .run()
        .assertExit(5);

    awaitLog(leader, "denied v3lockpb.Lock/Lock for user ann");
    awaitLog(leader, "denied etcdserverpb.Watch/Watch for user ann");
    awaitLog(leader, "for user ann at 127.0.0.1: user ann lacks the permission");
  }

  @Test
  void allNodesAdmitEverybodyOnceAuthIsDisabled() throws Exception {
    startWithAuth(2);
    for (int round = 0; round < 10; round++) {
      manage("disable", "{}");
      assertThat(status(follower, "", "/v1/status")).isEqualTo(200);
      manage("enable", "{}");
      assertThat(status(follower, root, "/v1/status")).isEqualTo(403);
      root = logIn("root");
    }
  }

  @Test
  void nodeJoinsOnceAnOperatorHasAddedIt() throws Exception {
    startWithAuth(1);
    nodes.start(
        "2",
        "--id=2",
        "--listen=" + addresses.get(1),
        "--http=127.0.0.1:0",
        "--join=" + addresses.getFirst(),
        "--data-dir=data2");
    awaitLog(2, "waits for the log, which it gets after 'member add'");

    nodes.run(("member add 2=" + addresses.get(1) + AS_ROOT).split(" ")).assertExit(0);

    Await.until("the node knows the login", () -> status(2, ann, "/kv/a") == 404);
    assertThat(status(2, "", "/kv/a")).isEqualTo(403);
  }

  @Test
  void recoveredClusterKeepsAuthOnAndEndsAllLogins() throws Exception {
    startWithAuth(1);
    nodes.killAll();
    for (int id = 1; id <= 2; id++) {
      String recover =
          "recover --from data%d --as %d --cluster new --data-dir new%2$d".formatted(leader, id);
      nodes.run(recover.split(" ")).assertExit(0);
    }
    nodes.startMember(1, addresses.subList(0, 2), "new1", "--cluster=new");
    assertThat(status(1, "", "/v1/status")).as("without a leader").isEqualTo(403);

    nodes.startMember(2, addresses.subList(0, 2), "new2", "--cluster=new");
    nodes.assertOk("OK\n", ("put a 1" + AS_ROOT).split(" "));
    Await.until("the old login is refused", () -> status(1, root, "/v1/status") == 403);
  }

  @Test
  void longCommandLogsInAgainWithTheNewPassword() throws Exception {
    startWithAuth(1);
    String watch = "watch a --timeout 1m --user ann --password-file password";
    Path out = folder.resolve("watch.out");
    Process command = nodes.command(watch.split(" ")).start(out, folder.resolve("watch.err"));
    try {
      awaitEvent(out, "before");
      Files.writeString(folder.resolve("password"), "new\n");
      manage("user/changepw", "{'name':'ann','password':'new'}");
      awaitEvent(out, "meanwhile");

      nodes.killAll();
      nodes.startMember(1, addresses.subList(0, 1), "data1");
      awaitEvent(out, "after");
    } finally {
      command.destroyForcibly().waitFor();
    }
  }

  @Test
  void benchLogsInAtEachClusterThatItCompares(@TempDir Path other) throws Exception {
    startWithAuth(1);
    try (OneNodeStore open = new OneNodeStore(other)) {
      String bench =
          "bench -e %s --against %s --protocol etcd --clients 1 --runs 1 --warmup 1ms --time 500ms"
              .formatted(addresses.get(leader - 1), open.address());
      nodes
          .command(bench.split(" "))
          .with(Map.of("RAFTCTL_USER", "root", "RAFTCTL_PASSWORD_FILE", "password"))
          .run()
          .assertExit(0);
    }
  }

  private void awaitEvent(Path out, String value) {
    Await.until(
        "the watch prints " + value,
        () -> {
          var _ = post(leader, root, "/v1/submit", "{'command':'put a %s'}".formatted(value));
          return Files.readString(out).contains(value);
        });
  }
}
