package io.raftctl.cli.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.Address;
import io.raftctl.security.CertificateAuthority;
import io.raftctl.server.Requests;
import io.raftctl.testing.Await;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.EtcdMembers;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.NodeProcesses;
import io.raftctl.testing.ProcessRun;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Walks `docs/operate/users.md` with processes of `raftctl etcd` and the `etcdctl` of release 3.5.
@EndToEnd
@LongRun
class AuthEndToEndTest {
  // The dial timeout limits the login, which is slow at a node that has just started.
  private static final String ROOT = "--dial-timeout 30s --user root:secret ";
  private static final String ANN = "--dial-timeout 30s --user ann:open ";

  @TempDir private Path folder;
  private EtcdMembers members;
  private int size;

  @BeforeEach
  void prepare() throws Exception {
    members = new EtcdMembers(folder, "http");
    Files.writeString(folder.resolve("root"), "secret\n");
    Files.writeString(folder.resolve("ann"), "\uFEFFopen\r\n");
  }

  @AfterEach
  void stop() {
    members.close();
  }

  /// Members that start from now on belong to a cluster of this size.
  private void resize(int count, String state) {
    size = count;
    String all =
        ids()
            .mapToObj(id -> "m" + id + "=" + members.url(members.peer(id)))
            .collect(Collectors.joining(","));
    members.lastFlags = List.of("--initial-cluster=" + all, "--initial-cluster-state=" + state);
  }

  private IntStream ids() {
    return IntStream.rangeClosed(1, size);
  }

  private void start(int count) throws Exception {
    resize(count, "new");
    members.start(ids().toArray());
  }

  private void startWithAuth(int count) throws Exception {
    start(count);
    members.ctl("user add root:secret");
    members.ctl("user add ann:open");
    members.ctl("user add host --no-password");
    members.ctl("role add app");
    members.ctl("role grant-permission app readwrite app/ --prefix");
    members.ctl("user grant-role ann app");
    members.ctl("put other 1");
    members.ctl("auth enable");
    members.ctl(ANN + "put app/a 1");
  }

  private ProcessRun own(String arguments) throws Exception {
    List<String> nodes = ids().mapToObj(members::client).toList();
    return new NodeProcesses(folder, nodes).run(arguments.split(" "));
  }

  private String status(String address, String path, String options) throws Exception {
    String script =
        "curl -s -o /dev/null -w %%{http_code} %s http://%s%s".formatted(options, address, path);
    return ProcessRun.Order.of(folder, "sh", "-c", script).run().out();
  }

  private void assertRulesHold() throws Exception {
    for (int member = 1; member <= size; member++) {
      String node = members.client(member);
      assertThat(members.ctl(node, ANN + "put app/b 2")).isEqualTo("OK\n");
      assertThat(members.ctl(node, ANN + "get app/a")).isEqualTo("app/a\n1\n");
      assertThat(members.tryCtl(node, ANN + "get other").err()).contains("permission denied");
      assertThat(members.tryCtl(node, "put app/a 3").err()).contains("user name is empty");
    }
    assertThat(
            members.ctl(
                ids()
                    .mapToObj(id -> members.url(members.client(id)))
                    .collect(Collectors.joining(",")),
                ROOT + "endpoint status"))
        .hasLineCount(size);
    assertThat(members.ctl(ANN + "member list")).hasLineCount(size);
    assertThat(members.ctl(ROOT + "user list")).isEqualTo("ann\nhost\nroot\n");
    assertThat(members.ctl(ANN + "role get app")).contains("[app/, app0)");
  }

  @Test
  void usersMoveFromEtcdAndBack() throws Exception {
    members.program = EtcdMembers.etcd();
    startWithAuth(3);
    members.ctl(members.client(1), ROOT + "snapshot save in.db");
    assertThat(own("snapshot verify in.db").out()).contains("Auth on");

    members.moveTo(EtcdMembers.RAFTCTL, "in.db");
    assertRulesHold();
    assertThat(own("status --user ann --password-file ann").out())
        .contains("leader m")
        .doesNotContain(" no\n");
    members.ctl(members.client(2), ROOT + "snapshot save out.db");
    own("snapshot save same.db --format etcd --user root --password-file root").assertExit(0);
    assertThat(folder.resolve("same.db")).hasSameBinaryContentAs(folder.resolve("out.db"));

    members.moveTo(EtcdMembers.etcd(), "out.db");
    assertRulesHold();
  }

  @Test
  void commandsOfRaftctlTakeAUser() throws Exception {
    startWithAuth(1);
    String ann = " --user ann --password-file ann";
    String root = " --user root --password-file root";

    own("put app/c 3" + ann).assertExit(0);
    assertThat(own("get app/c" + ann)).isEqualTo(new ProcessRun(0, "3\n", ""));
    for (String refused :
        List.of(
            "get app/c",
            "get other" + ann,
            "log" + ann,
            "token ls" + ann,
            "get app/c --user ann --password-file root")) {
      ProcessRun run = own(refused);
      assertThat(run.exit()).as("%s: %s", refused, run.err()).isEqualTo(5);
      assertThat(run.err()).hasLineCount(1);
    }
    own("get app/c --user ann:open").assertExit(2);
    Files.writeString(folder.resolve("late"), "\nopen\n");
    assertThat(own("get app/c --user ann --password-file late").err())
        .contains("the first line of late is empty");
    assertThat(own("log --all" + root).out())
        .contains("user grant-role ann app")
        .doesNotContain("$2a$");
    assertThat(members.log(1)).contains("requests auth enable").doesNotContain("secret");

    String token = own("token create --role metrics" + root).out().strip();
    String header = "-H 'Authorization: Bearer " + token + "'";
    assertThat(status(members.client(1), "/metrics", header)).isEqualTo("200");
    assertThat(status(members.client(1), "/kv/other", header)).isEqualTo("403");
    assertThat(status(members.client(1), "/v1/log", header)).isEqualTo("403");

    Files.writeString(
        folder.resolve("brief"), own("token create --role read --expires 2s" + root).out());
    assertThat(own("token ls" + root).out()).containsPattern("read +- +20[0-9-]+T");
    Await.until(
        "the token expires",
        () -> own("get other --token-file brief").err().contains("has expired"));
  }

  @Test
  void memberJoinsAndABackupKeepsTheUsersButNoLogin() throws Exception {
    startWithAuth(1);
    Await.until(
        "the member is added",
        () ->
            members
                    .tryCtl(
                        members.endpoints(),
                        ROOT + "member add m2 --peer-urls=http://" + members.peer(2))
                    .exit()
                == 0);
    resize(2, "existing");
    members.start(2);
    assertThat(members.ctl(members.client(2), ANN + "put app/d 4")).isEqualTo("OK\n");

    String login =
        "curl -s -d '{\"name\":\"ann\",\"password\":\"open\"}' http://%s/v3/auth/authenticate"
            .formatted(members.client(1));
    String token =
        ProcessRun.Order.of(folder, "sh", "-c", login)
            .run()
            .out()
            .strip()
            .replaceAll(".*\"token\":\"|\"}", "");
    assertThat(token).matches("login[.0-9a-f]+");
    String header = "-H 'Authorization: " + token + "'";
    assertThat(status(members.client(2), "/kv/app/d", header)).isEqualTo("200");
    String asNode = "-H \"Authorization: $(cat data1/member/node-token)\" -d '{\"name\":\"host\"}'";
    assertThat(status(members.client(1), "/v3/auth/user/changepw", asNode)).isEqualTo("200");
    own("snapshot save backup --user root --password-file root").assertExit(0);

    members.close();
    members.data = "restored";
    for (int member = 1; member <= size; member++) {
      own("snapshot restore backup --cluster new --id m%d --data-dir restored%1$d"
              .formatted(member))
          .assertExit(0);
    }
    start(2);
    assertRulesHold();
    assertThat(status(members.client(1), "/kv/app/d", header)).isEqualTo("403");
  }

  /// `etcdctl watch` requires a leader, and gives up if a node answers that there is none.
  @Test
  void usersAndAWatchOutlastARestartOfAllMembers() throws Exception {
    startWithAuth(2);
    Path out = folder.resolve("watch.out");
    Process watch =
        members
            .ctlCommand(members.endpoints(), ANN + "watch app/w")
            .start(out, folder.resolve("watch.err"));
    try {
      awaitEvent(watch, out, "before");
      Await.until(
          "the node has copied its users",
          () -> Files.size(folder.resolve("data1/member/node-token")) > 0);
      assertThat(members.ctl(members.client(1), ANN + "get app/a")).isEqualTo("app/a\n1\n");
      members.close();
      members.launch(1);
      String calls =
          "curl -s %s/metrics | grep -E '^grpc_server_started_total.*(Watch|Authenticate).* [1-9]'"
              .formatted(members.metrics(1));
      Await.until(
          "the client has called the node before it has a leader",
          () -> ProcessRun.Order.of(folder, "sh", "-c", calls).run().exit() == 0);
      assertOnlyUsersAreAdmittedWithoutALeader();
      members.start(2);
      awaitEvent(watch, out, "after");
    } finally {
      watch.destroyForcibly().waitFor();
    }
    assertBackupNeedsNoQuorum();
  }

  /// The entry that enables Auth is in the log, which a node without a leader does not apply.
  private void assertOnlyUsersAreAdmittedWithoutALeader() throws Exception {
    for (String path :
        List.of("/v1/status", "/v1/members", "/v1/log", "/v1/snapshot", "/kv/other")) {
      assertThat(status(members.client(1), path, "")).as(path).isEqualTo("403");
    }
    assertThat(status(members.peer(1), "/kv/other", "")).isEqualTo("403");
    assertThat(status(members.peer(1), "/v1/status", "")).isEqualTo("200");
    assertThat(status(members.peer(1), "/v1/members", "")).isEqualTo("200");
    assertThat(status(members.metrics(1), "/metrics", "")).isEqualTo("200");
    assertThat(status(members.client(1), "/metrics", "")).isEqualTo("200");
    assertThat(status(members.client(1), "/livez", "")).isEqualTo("200");
    assertThat(members.ctl(members.client(1), ROOT + "endpoint status")).contains("no leader");
  }

  private void assertBackupNeedsNoQuorum() throws Exception {
    assertThat(members.ctl(members.client(1), ANN + "get app/w")).contains("after");
    members.kill(2);
    Await.until(
        "the node has no leader",
        () ->
            Requests.get(Address.parse(members.metrics(1)), "/health")
                .body()
                .contains("NO LEADER"));
    members.ctl(members.client(1), ROOT + "snapshot save lost.db");
    assertThat(own("snapshot verify lost.db").out()).contains("3 keys");
  }

  private void awaitEvent(Process watch, Path out, String value) throws Exception {
    Await.until(
        "the watch prints " + value + ", or ends",
        () -> {
          var _ = members.tryCtl(members.endpoints(), ANN + "put app/w " + value);
          return Files.readString(out).contains(value) || !watch.isAlive();
        });
    assertThat(out).as(Files.readString(folder.resolve("watch.err"))).content().contains(value);
  }

  /// The second certificate of a member must also stand for it when it passes on a request.
  @Test
  void membersHaveOneCertificateForEachUse() throws Exception {
    CertificateAuthority.create(folder);
    String script =
        """
        for use in server client; do
          openssl req -x509 -CA ca.crt -CAkey ca.key -newkey ec -pkeyopt ec_paramgen_curve:P-256 \\
            -nodes -keyout $use.key -out $use.crt -subj /CN=$use -days 100 \\
            -addext basicConstraints=CA:FALSE -addext subjectAltName=IP:127.0.0.1 \\
            -addext extendedKeyUsage=${use}Auth
        done
        """;
    ProcessRun.Order.of(folder, "sh", "-ec", script).run().assertExit(0);
    members = new EtcdMembers(folder, "https");
    members.flags =
        List.of(
            "--cert-file=server.crt",
            "--key-file=server.key",
            "--peer-cert-file=server.crt",
            "--peer-key-file=server.key",
            "--peer-client-cert-file=client.crt",
            "--peer-client-key-file=client.key",
            "--peer-trusted-ca-file=ca.crt");
    members.clientFlags = List.of("--cacert=ca.crt");

    startWithAuth(2);

    assertRulesHold();
    assertThat(members.log(1)).doesNotContain("refuse");
    assertThat(members.log(1) + members.log(2)).doesNotContain("secret");
  }

  @Test
  void nodeThatMissedTheFirstUserHoldsLoginsAndEntriesUntilItHasCaughtUp() throws Exception {
    start(3);
    members.ctl("put secret 1");
    members.kill(3);
    String others = members.client(1) + "," + members.client(2);
    Await.until("two members write", () -> members.tryCtl(others, "put a 1").exit() == 0);
    members.ctl(others, "user add root:secret");
    members.ctl(others, "auth enable");
    members.kill(2);
    members.signal(1, "STOP");
    members.launch(3);
    Await.until("it is live", () -> status(members.client(3), "/livez", "").equals("200"));

    assertThat(status(members.client(3), "/v1/events", "")).isEqualTo("503");
    String root = "-d '{\"name\":\"root\",\"password\":\"secret\"}'";
    var login = new FutureTask<>(() -> status(members.client(3), "/v3/auth/authenticate", root));
    Thread.startVirtualThread(login);
    assertThat(status(members.client(3), "/v3/auth/status", "--max-time 1 -d {}"))
        .as("the node does not say that Auth is off")
        .isEqualTo("000");
    members.signal(1, "CONT");
    assertThat(login.get()).isEqualTo("200");
    members.awaitLog(3, "ready to serve");
    assertThat(status(members.client(3), "/v1/log", "")).isEqualTo("403");
  }

  @Test
  void commandsLogInAgainAfterTheLifetimeOfTheirLogin() throws Exception {
    members.flags = List.of("--auth-token=jwt,sign-method=HS256,ttl=3s");
    startWithAuth(1);
    String ann = " --user ann --password-file ann";
    // The command ends when a login that is newer than that of the lock has expired.
    Files.writeString(
        folder.resolve("outlast"),
        """
        token=$(curl -s -d '{"name":"ann","password":"open"}' %s/v3/auth/authenticate |
          sed 's/.*"token":"//; s/".*//')
        while curl -fso /dev/null -H "Authorization: $token" %1$s/kv/app/a; do sleep 0.1; done
        """
            .formatted(members.client(1)));

    NodeProcesses commands = new NodeProcesses(folder, List.of(members.client(1)));
    commands.command(("lock app/l" + ann + " -- sh outlast").split(" ")).run().assertExit(0);

    assertThat(members.ctl(ANN + "get app/l --prefix")).as("the lock is released").isEmpty();
  }
}
