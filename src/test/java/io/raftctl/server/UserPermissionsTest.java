package io.raftctl.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.grack.nanojson.JsonParser;
import io.raftctl.api.Address;
import io.raftctl.cli.Shell;
import io.raftctl.client.Endpoints;
import io.raftctl.client.UserLogin;
import io.raftctl.raft.NodeId;
import io.raftctl.server.etcd.ThreeNodes;
import io.raftctl.statemachine.access.TestUsers;
import io.raftctl.statemachine.exec.ExecSettings;
import io.raftctl.statemachine.exec.Protocol;
import io.raftctl.testing.Await;
import io.raftctl.testing.FreePorts;
import io.raftctl.testing.Slow;
import java.io.InputStream;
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
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The rules of `docs/operate/users.md` that one node in this process can show.
///
/// The users `read`, `write` and `both` have these permissions for the keys from `a` up to `c`;
/// `both` has them through two roles. `readAll` and `writeAll` have one permission for all keys,
/// and `none` has no role. A `stranger` sends no login.
@Slow
class UserPermissionsTest {
  private static final Pattern BYTES = Pattern.compile("<([^>]*)>");
  private static final List<String> USERS =
      List.of("none", "read", "write", "both", "readAll", "writeAll", "root");
  private static final Map<String, String> tokens = new TreeMap<>();

  @TempDir private static Path folder;
  private static NodeServer node;
  private static HttpClient http;

  @BeforeAll
  static void start() throws Exception {
    http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    node = TestNodes.start(settings("data", 1), _ -> {});
    Await.until(
        "the node takes roles",
        () -> status("root", "/v3/auth/role/add", "{'name':'root'}") == 200);
    for (String user : USERS) {
      addUser(user);
    }
    addRole("read", "'permType':0,'key':<a>,'range_end':<c>");
    addRole("write", "'permType':1,'key':<a>,'range_end':<c>");
    addRole("readAll", "'permType':0,'key':<\0>,'range_end':<\0>");
    addRole("writeAll", "'permType':1,'key':<\0>,'range_end':<\0>");
    manage("user/grant", "{'user':'both','role':'read'}");
    manage("user/grant", "{'user':'both','role':'write'}");
    manage("user/grant", "{'user':'root','role':'root'}");
    manage("enable", "{}");
    for (String user : USERS) {
      logIn(user, "pw");
    }
    lease(101, "b1");
    lease(102, "b2", "z2");
    lease(103, "b3", "z3");
  }

  @AfterAll
  static void stop() {
    http.shutdownNow();
    node.close();
  }

  /// The settings of node 1 in a cluster of this size.
  private static NodeSettings settings(String data, int size) throws Exception {
    SortedMap<NodeId, Address> peers = new TreeMap<>();
    for (int port : FreePorts.choose(size)) {
      peers.put(new NodeId(String.valueOf(peers.size() + 1)), new Address("127.0.0.1", port));
    }
    NodeId id = peers.firstKey();
    return TestSettings.plain(
        "test",
        id,
        peers.get(id),
        new Address("127.0.0.1", 0),
        peers,
        List.of(),
        folder.resolve(data),
        Duration.ofMillis(200),
        Duration.ofMillis(20),
        true,
        false,
        64 << 20,
        null);
  }

  /// @param json with single quotes, and with `<text>` for a text in Base64; empty for a GET
  private static CompletableFuture<HttpResponse<String>> send(
      Address port, String user, String path, String json) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://" + port + path))
            .header("Authorization", tokens.getOrDefault(user, ""));
    if (!json.isEmpty()) {
      String body =
          BYTES
              .matcher(json)
              .replaceAll(it ->
                  "'" + Base64.getEncoder().encodeToString(it.group(1).getBytes(UTF_8)) + "'");
      request.POST(HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')));
    }
    return http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  private static HttpResponse<String> ask(String user, String path, String json) {
    return send(node.address(), user, path, json).join();
  }

  private static int status(String user, String path, String json) {
    return ask(user, path, json).statusCode();
  }

  private static void assertDone(String user, String path, String json) {
    HttpResponse<String> answer = ask(user, path, json);
    assertThat(answer.statusCode()).as("%s as %s: %s", path, user, answer.body()).isEqualTo(200);
    assertThat(answer.body()).doesNotContain("permission denied");
  }

  private static void manage(String call, String json) {
    assertDone("root", "/v3/auth/" + call, json);
  }

  private static void addUser(String name) {
    manage("user/add", "{'name':'%s','hashedPassword':<%s>}".formatted(name, TestUsers.HASH));
  }

  /// Adds a role, and grants it to the user of the same name.
  private static void addRole(String name, String permission) {
    manage("role/add", "{'name':'%s'}".formatted(name));
    manage("role/grant", "{'name':'%s','perm':{%s}}".formatted(name, permission));
    manage("user/grant", "{'user':'%s','role':'%1$s'}".formatted(name));
  }

  private static void logIn(String user, String password) throws Exception {
    String login = "{'name':'%s','password':'%s'}".formatted(user, password);
    String answer = ask("stranger", "/v3/auth/authenticate", login).body();
    tokens.put(user, JsonParser.object().from(answer).getString("token", ""));
  }

  private static void lease(int id, String... keys) {
    assertDone("root", "/v3/lease/grant", "{'TTL':600,'ID':%d}".formatted(id));
    for (String key : keys) {
      assertDone("root", "/v3/kv/put", "{'key':<%s>,'lease':%d}".formatted(key, id));
    }
  }

  /// Runs a command with the variables for this user, and with the password on standard input.
  private static Shell.Run run(String user, String command) {
    Map<String, String> variables =
        Map.of(
            Endpoints.VARIABLE,
            node.address().toString(),
            "RAFTCTL_USER",
            user,
            "RAFTCTL_PASSWORD_FILE",
            "-");
    Shell shell = new Shell(InputStream.nullInputStream(), variables, folder).reading("pw\nmore\n");
    return shell.run(command.split(" "));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          # allowed | denied  | path                       | body
          read     | write    | /v3/kv/range               | {'key':<a>}
          read     | write    | /v3/kv/txn                 | {'compare':[{'key':<a>}]}
          both     | write    | /v3/kv/put                 | {'key':<a>,'prev_kv':true}
          both     | write    | /v3/kv/deleterange         | {'key':<a>,'prev_kv':true}
          both     | write    | /v1/submit                 | {'command':'incr an'}
          both     | read     | /v1/submit                 | {'command':'incr an'}
          write    | read     | /v3/kv/put                 | {'key':<a>}
          write    | read     | /v3/kv/deleterange         | {'key':<a>}
          write    | read     | /v3/kv/txn               | {'failure':[{'request_put':{'key':<a>}}]}
          write    | read     | /v3/kv/put                 | {'key':<b1>,'lease':101}
          writeAll | both     | /v3/kv/put                 | {'key':<b2>,'lease':102}
          write    | read     | /v3/lease/keepalive        | {'ID':101}
          writeAll | both     | /v3/lease/keepalive        | {'ID':102}
          writeAll | stranger | /v3/lease/keepalive        | {'ID':102}
          none     | stranger | /v3/cluster/member/list    | {}
          writeAll | both     | /v3/lease/revoke           | {'ID':103}
          read     | write    | /v3/lease/timetolive       | {'ID':101,'keys':true}
          readAll  | both     | /v3/lease/timetolive       | {'ID':102,'keys':true}
          root     | writeAll | /v3/kv/compaction          | {'revision':2}
          readAll  | both     | /v1/log                    | ""
          readAll  | both     | /v1/keys                   | ""
          readAll  | both     | /v1/events?follow=false    | ""
          readAll  | both     | /v1/usage                  | ""
          none     | stranger | /v1/health                 | ""
          root     | writeAll | /v1/log-level              | {'level':'info'}
          none     | stranger | /v1/status                 | ""
          none     | stranger | /v1/members                | ""
          none     | stranger | /metrics                   | ""
          none     | stranger | /v3/maintenance/status     | {}
          none     | stranger | /v3/maintenance/alarm      | {}
          none     | stranger | /v3/lease/grant            | {'TTL':600}
          none     | stranger | /v1/outcome                | {'requestId':'00c0ffee00c0ffee-1'}
          none     | both     | /v3/auth/user/get          | {'name':'none'}
          read     | write    | /v3/auth/role/get          | {'role':'read'}
          root     | writeAll | /v3/auth/role/add          | {'name':'new'}
          root     | readAll  | /v3/auth/user/list         | {}
          root     | readAll  | /v1/tokens                 | ""
          root     | readAll  | /v1/snapshot               | ""
          root     | readAll  | /v3/maintenance/snapshot   | {}
          root     | writeAll | /v3/maintenance/defragment | {}
          root     | writeAll | /v1/unblock                | {}
          """)
  void requestNeedsItsPermission(String allowed, String denied, String path, String json) {
    assertThat(ask(denied, path, json).body()).containsAnyOf("denied", "user name is empty");
    assertDone(allowed, path, json);
  }

  /// etcd had these bypasses: CVE-2026-33343 and CVE-2026-44283.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "'request_range':{'key':<a>}",
        "'request_put':{'key':<a>,'prev_kv':true}",
        "'request_put':{'key':<b2>,'lease':102}"
      })
  void nestedTransactionNeedsThePermissionsOfItsOperations(String operation) {
    String nested = "{'success':[{'request_txn':{'failure':[{" + operation + "}]}}]}";
    assertThat(status("write", "/v3/kv/txn", nested)).isEqualTo(403);
    assertDone("root", "/v3/kv/txn", nested);
  }

  @Test
  void changesOfMembersAndTokensNeedRoot() {
    assertThat(status("writeAll", "/v3/cluster/member/remove", "{'ID':7}")).isEqualTo(403);
    assertThat(run("writeAll", "member remove 1").err()).contains("needs the role 'root'");
    assertThat(run("writeAll", "token create --role read").err()).contains("needs the role 'root'");
  }

  @Test
  void listShowsALeaseOnlyToReadersOfAllItsKeys() {
    assertThat(ask("read", "/v3/lease/leases", "{}").body())
        .contains("\"ID\":\"101\"")
        .doesNotContain("\"ID\":\"102\"");
    assertThat(ask("write", "/v3/lease/leases", "{}").body())
        .contains("header")
        .doesNotContain("\"ID\"");
  }

  @Test
  void probesAndVersionNeedNoIdentity() {
    for (String path : List.of("/livez", "/readyz", "/health", "/version")) {
      assertDone("stranger", path, "");
    }
  }

  @Test
  void operatorPortTakesAccessTokensAndItsPageNoPassword() throws Exception {
    tokens.put("scraper", "Bearer " + run("root", "token create --role metrics").out().strip());
    String reader = run("root", "token create --role read").out().strip();

    for (String path : List.of("/", "/status", "/metrics")) {
      assertThat(Requests.get(node.http(), path).statusCode()).as(path).isEqualTo(403);
    }
    assertThat(send(node.http(), "scraper", "/metrics", "").join().statusCode()).isEqualTo(200);
    assertThat(Requests.post(node.http(), "/", "token=pw").statusCode()).isEqualTo(403);
    assertThat(Requests.post(node.http(), "/", "token=" + reader).statusCode()).isEqualTo(303);
  }

  @Test
  void explainNeedsToReadAllKeys() {
    assertThat(run("readAll", "explain").code().code()).isZero();
    assertThat(run("both", "explain").err()).contains("user both lacks the permission");
  }

  @Test
  void benchAndTortureTakeAUserOnlyFromTheVariables() {
    for (String name : List.of("bench", "torture")) {
      String command = name + " -e " + node.address();
      assertThat(run("unknown", command).err()).contains("authentication failed");
      assertThat(run("unknown", command + " --user none").err()).contains("unknown option");
    }
    assertThat(run("root", "get a --password pw").err()).contains("unknown option");
  }

  @Test
  void tokenOfTheNodeSetsANewPasswordOfRoot() throws Exception {
    Path file = folder.resolve("data/node-token");
    Await.until("the node has written its token", () -> Files.size(file) > 0);
    tokens.put("node", Files.readString(file).strip());

    assertDone("node", "/v3/auth/user/changepw", "{'name':'root','password':'new'}");

    assertThat(status("root", "/v1/tokens", "")).isEqualTo(403);
    logIn("root", "new");
    manage("user/changepw", "{'name':'root','hashedPassword':<%s>}".formatted(TestUsers.HASH));
    logIn("root", "pw");
  }

  @Test
  void keyOfLoginsIsInTheDataDirectoryAndNotInABackup() {
    AccessFile file = new AccessFile(folder.resolve("data"));
    Await.until("the file has the key", () -> !file.read().users().loginKey().isEmpty());

    assertThat(ask("root", "/v1/snapshot", "").body())
        .contains(TestUsers.HASH)
        .doesNotContain(file.read().users().loginKey());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          256  | role/add   | {'name':'TEXT'}
          256  | user/add   | {'name':'TEXT'}
          72   | user/add   | {'name':'long','password':'TEXT'}
          4096 | role/grant | {'name':'read','perm':{'key':<TEXT>}}
          """)
  void textHasALimit(int limit, String call, String json) {
    String tooLong = json.replace("TEXT", "y".repeat(limit + 1));

    assertThat(ask("root", "/v3/auth/" + call, tooLong).body()).contains("at most " + limit);
    manage(call, json.replace("TEXT", "y".repeat(limit)));
  }

  @Test
  void waitForALockLeavesNoKeyAfterTheLossOfItsPermission() throws Exception {
    addUser("ann");
    addRole("ann", "'permType':2,'key':<x>,'range_end':<y>");
    logIn("ann", "pw");
    lease(1);
    lease(2);
    assertDone("root", "/v3/lock/lock", "{'name':<x>,'lease':1}");
    var waiting = send(node.address(), "ann", "/v3/lock/lock", "{'name':<x>,'lease':2}");
    Await.until("ann waits", () -> status("root", "/kv/x/2", "") == 200);

    manage("role/revoke", "{'role':'ann','key':<x>,'range_end':<y>}");
    assertDone("root", "/v3/lock/unlock", "{'key':<x/1>}");

    assertThat(waiting.join().body()).contains("permission denied");
    Await.until("the key is deleted", () -> status("root", "/kv/x/2", "") == 404);
  }

  @Test
  void commandUsesTheOldPasswordUntilTheNewOneWorks() throws Exception {
    addUser("bob");
    String[] inFile = {"pw"};
    Endpoints cluster = Endpoints.parse(node.address().toString(), "test");
    UserLogin login = new UserLogin(cluster, "bob", () -> inFile[0], Duration.ofSeconds(10));

    inFile[0] = "new";
    assertThat(login.renew()).as("before the change").isTrue();
    manage("user/changepw", "{'name':'bob','password':'new'}");
    assertThat(login.renew()).as("after the change").isTrue();
    manage("user/changepw", "{'name':'bob','password':'other'}");
    assertThat(login.renew()).as("without the password").isFalse();
  }

  @Test
  void nodeThatMayHaveMissedTheFirstUserAnswersOnlyEventsAndStaleReads() throws Exception {
    NodeSettings settings;
    try (ThreeNodes cluster = new ThreeNodes(folder.resolve("three"))) {
      settings = cluster.settings(new NodeId("1"));
    }
    try (NodeServer alone = TestNodes.start(settings, _ -> {})) {
      String read = "{'command':'get a','consistency':'%s','timeoutMillis':%d}";
      assertThat(
              send(alone.address(), "stranger", "/v1/read", read.formatted("linearizable", 100))
                  .join()
                  .statusCode())
          .isIn(421, 503);
      assertThat(
              send(alone.address(), "stranger", "/v1/read", read.formatted("stale", 5000))
                  .join()
                  .statusCode())
          .isEqualTo(200);

      assertThat(Requests.get(alone.address(), "/v1/events?follow=false").statusCode())
          .isEqualTo(200);
    }
  }

  @Test
  void clusterWithAProgramHasNoUsers() throws Exception {
    ExecSettings program = new ExecSettings("cat", Protocol.LINES, "1", Duration.ofMinutes(1));
    try (NodeServer other = TestNodes.start(settings("program", 1), program, _ -> {})) {
      assertThat(Requests.post(other.address(), "/v3/auth/user/add", "{}").statusCode())
          .isEqualTo(404);
    }
  }
}
