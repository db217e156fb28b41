package io.raftctl.lab.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.security.CertificateAuthority;
import io.raftctl.security.CertifiedName;
import io.raftctl.security.ClientRole;
import io.raftctl.testing.Await;
import io.raftctl.testing.Depth;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.Etcd;
import io.raftctl.testing.FreePorts;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.NodeProcesses;
import io.raftctl.testing.ProcessRun;
import io.raftctl.testing.ProcessRun.Order;
import io.raftctl.testing.Soak;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Nodes and their clients with certificates and tokens.
///
/// [io.raftctl.security.RefusalsEndToEndTest] tries wrong certificates.
@Timeout(300)
@EndToEnd
class TlsEndToEndTest {
  private static final Duration DAY = Duration.ofDays(1);

  @TempDir private Path folder;
  private List<String> addresses;
  private final Map<String, Process> running = new TreeMap<>();
  private int founders = 3;
  private NodeProcesses nodes;
  private CertificateAuthority authority;

  @BeforeEach
  void issue() throws Exception {
    addresses = FreePorts.addresses(6);
    nodes = new NodeProcesses(folder, addresses.subList(0, 3));
    authority = CertificateAuthority.create(folder.resolve("certs"));
    for (String id : List.of("1", "2", "3")) {
      authority.issue(id, node(id), DAY);
    }
    authority.issue("ann", CertifiedName.ofClient("ann", Set.of(ClientRole.WRITE)), DAY);
  }

  private static CertifiedName node(String id) {
    return CertifiedName.ofNode(id, List.of("127.0.0.1"));
  }

  @AfterEach
  void killAll() throws Exception {
    nodes.killAll();
  }

  private static List<String> files(String name) {
    return List.of(
        "--tls-ca=certs/ca.crt",
        "--tls-cert=certs/" + name + ".crt",
        "--tls-key=certs/" + name + ".key");
  }

  private void start(String id, String... more) throws Exception {
    List<String> options =
        new ArrayList<>(
            List.of(
                "--id=" + id,
                "--http=" + addresses.get(2 + Integer.parseInt(id)),
                "--peers=" + NodeProcesses.peers(addresses.subList(0, founders))));
    options.addAll(List.of(more));
    running.put(id, nodes.start("n" + id, options.toArray(String[]::new)));
  }

  private void restart(String id, String... more) throws Exception {
    Process process = running.get(id);
    process.destroy();
    process.waitFor();
    start(id, more);
  }

  private static String[] with(List<String> files, String... more) {
    List<String> all = new ArrayList<>(List.of(more));
    all.addAll(files);
    return all.toArray(String[]::new);
  }

  /// Runs a command in a new process, because a process has only one identity.
  private ProcessRun run(List<String> files, String... command) throws Exception {
    return nodes.command(with(files, command)).run();
  }

  @Test
  @LongRun
  void certificatesAndPasswordsAreUsersOnceAuthIsOn() throws Exception {
    authority.issue("root", CertifiedName.ofClient("root", Set.of()), DAY);
    founders = 2;
    start("1", with(files("1")));
    start("2", with(files("2")));
    String ctl = "--cacert=certs/ca.crt --cert=certs/%1$s.crt --key=certs/%1$s.key ";
    Await.until("there is a leader", () -> run(files("ann"), "put", "other", "1").exit() == 0);
    assertThat(etcdctl(0, ctl.formatted("ann") + "role add app").err())
        .contains("the role 'operate'");
    for (String change :
        List.of(
            "user add root --no-password",
            "user add ann:open",
            "role add app",
            "role grant-permission app readwrite app/ --prefix",
            "user grant-role ann app",
            "auth enable")) {
      etcdctl(0, ctl.formatted("root") + change).assertExit(0);
    }

    // With its certificate, a node joins without `member add`.
    nodes.start(
        "n3",
        with(
            files("3"),
            "--id=3",
            "--listen=" + addresses.get(2),
            "--http=" + addresses.get(5),
            "--join=" + addresses.getFirst()));
    Await.until("node 3 serves", () -> etcdctl(2, ctl.formatted("ann") + "get app/a").exit() == 0);
    for (int node = 0; node < 3; node++) {
      etcdctl(node, ctl.formatted("ann") + "put app/a 1").assertExit(0);
      assertThat(etcdctl(node, ctl.formatted("ann") + "get other").err())
          .contains("permission denied");
    }
    assertThat(run(files("ann"), "status").out()).contains("leader").doesNotContain(" no\n");
    run(files("ann"), "get", "other").assertExit(5);
    String script =
        "printf 'open\\n"
            + "put app/c 3\\n"
            + "put d 4\\n"
            + "' | \"$RAFTCTL\" submit - --tls-ca certs/ca.crt --user ann --password-file -";
    ProcessRun stream = nodes.script(script).run();
    assertThat(stream.out()).as(stream.err()).isEqualTo("OK\n");
    stream.assertExit(5);
    assertThat(nodes.log("n1"))
        .contains("warn node 1: denied etcdserverpb.KV/Range for user ann at 127.0.0.1");
  }

  private ProcessRun etcdctl(int node, String arguments) throws Exception {
    return Etcd.ctl(folder, "https://" + addresses.get(node), arguments.split(" ")).run();
  }

  /// A cluster whose operator has a certificate, and whose other clients have tokens.
  @Test
  @LongRun
  void tokensGivePermissions() throws Exception {
    authority.issue(
        "oscar",
        CertifiedName.ofClient("oscar", Set.of(ClientRole.OPERATE, ClientRole.WRITE)),
        DAY);
    founders = 2;
    start("1", with(files("1")));
    start("2", with(files("2")));
    Await.until("there is a leader", () -> run(files("ann"), "status").exit() == 0);
    ProcessRun created =
        run(files("oscar"), "token", "create", "--role=write", "--prefix=app/", "--name=web");
    assertThat(created.err()).isEmpty();
    Files.writeString(folder.resolve("token"), created.out());
    List<String> web = List.of("--tls-ca=certs/ca.crt", "--token-file=token");

    run(web, "put", "app/a", "1").assertExit(0);
    run(web, "put", "b", "1").assertExit(5);
    assertThat(run(web, "leader", "transfer").err()).contains("the role 'operate'", "(web)");
    assertThat(run(files("oscar"), "token", "create", "--role=break").err())
        .contains("client oscar does not have the role 'break' itself");
    ProcessRun stream =
        nodes
            .script(
                "printf 'put app/c 3\\nput d 4\\n'"
                    + " | \"$RAFTCTL\" submit - --tls-ca certs/ca.crt --token-file token")
            .run();
    assertThat(stream.out()).as(stream.err()).isEqualTo("OK\n");
    stream.assertExit(5);

    for (String id : List.of("1", "2")) {
      restart(id, with(files(id)));
    }
    Await.until("the token is still valid", () -> run(web, "get", "app/a").exit() == 0);
    assertThat(run(files("oscar"), "keys").out()).isEqualTo("app/a\napp/c\n");
    String id = run(files("oscar"), "token", "ls").out().lines().toList().getLast().split(" ")[0];
    run(files("oscar"), "token", "revoke", id).assertExit(0);
    for (String address : addresses.subList(0, founders)) {
      run(web, "get", "app/a", "--endpoints=" + address).assertExit(5);
    }
  }

  @Test
  @LongRun
  void nodeIsWhoItsCertificateNames() throws Exception {
    start("1", with(files("1")));
    start("3", with(files("2"))); // The certificate of another node.
    Await.until(
        "node 3 is refused",
        () -> nodes.log("n1").contains("refused node '3': its certificate is that of node 2"));
    restart("3", with(files("ann"))); // That of a client.
    Await.until(
        "node 3 is refused again",
        () -> nodes.log("n1").contains("refused node '3': its certificate is that of client ann"));
    restart("3", with(files("3")));
    Await.until(
        "node 3 follows", () -> run(files("ann"), "status").out().matches("(?s).*\n3 .* yes\n.*"));
  }

  @Test
  @Soak
  void clusterMovesToTlsWithoutLosingWrites() throws Exception {
    for (String id : List.of("1", "2", "3")) {
      start(id);
    }
    nodes.awaitLeader();
    // The stream writes until the test creates the file `enough`.
    Order stream =
        nodes.script(
            """
            until [ -e enough ]; do yes 'incr n' | head -n %d; sleep 0.1; done |
              tee sent | "$RAFTCTL" submit - --timeout 20s
            """
                .formatted(Depth.count(10, 200)));
    Process writes = stream.start(folder.resolve("out"), folder.resolve("err"));
    for (String mode : List.of("accept", "prefer")) {
      for (String id : List.of("1", "2", "3")) {
        restart(id, with(files(id), "--tls-mode=" + mode));
        Await.until("node " + id + " is back", () -> run(files("ann"), "status").exit() == 0);
      }
    }
    Files.createFile(folder.resolve("enough"));
    assertThat(writes.waitFor()).as(Files.readString(folder.resolve("err"))).isZero();
    for (String id : List.of("1", "2", "3")) {
      restart(id, with(files(id)));
    }
    int sent = Files.readAllLines(folder.resolve("sent")).size();
    Await.until(
        "all increments are applied",
        () -> run(files("ann"), "get", "n").equals(new ProcessRun(0, sent + "\n", "")));
    run(List.of(), "get", "n").assertExit(5);
  }
}
