package io.raftctl.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftctl.testing.Await;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.Namespaces;
import io.raftctl.testing.NeedsRoot;
import io.raftctl.testing.ProcessRun;
import io.raftctl.testing.ProcessRun.Order;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Nodes with TLS, on machines of their own, refuse wrong certificates and plain text, and both
/// sides learn why. They also refuse requests whose client lacks the necessary role. All three
/// nodes are members, but node 3 runs in one test only.
@Timeout(300)
@EndToEnd
@NeedsRoot
class RefusalsEndToEndTest {
  private static final String AUTHORITY = "certs/ca.crt";

  @TempDir private static Path folder;
  private static CertifiedMachines machines;

  @BeforeAll
  static void start() throws Exception {
    String missing = Namespaces.missing("curl", "openssl");
    assumeTrue(missing.isEmpty(), missing);
    machines = new CertifiedMachines(folder);
    machines.startCertified(1, "certs/1");
    machines.startCertified(2, "certs/2");
    Await.until(
        "node 1 is ready", () -> machines.curl("", "--fail", operatorUrl("/readyz")).exit() == 0);
  }

  @AfterAll
  static void stop() throws Exception {
    if (machines != null) {
      machines.close();
    }
  }

  private static String url(int node, String path) {
    return "https://" + CertifiedMachines.address(node) + path;
  }

  /// The port for operators.
  private static String operatorUrl(String path) {
    return "https://" + CertifiedMachines.host(1) + ":9090" + path;
  }

  private static String status(String certificate) throws Exception {
    return machines.curl(certificate, url(1, "/v1/status")).out();
  }

  private static void awaitLog(int node, String text) {
    Await.until(
        "node " + node + " logs: " + text,
        () -> {
          String log = machines.log(node);
          if (!log.contains(text)) {
            throw new NoSuchElementException(log); // Shown if the line stays missing.
          }
          return true;
        });
  }

  @Test
  void nodeIsRefusedUntilItsCertificateFits() throws Exception {
    String here = "node 3 at " + CertifiedMachines.address(3) + " ";
    String there = "node 1 at " + CertifiedMachines.address(1) + " ";
    String connection = "refused a connection from " + Namespaces.address(3) + ": ";

    machines.start(3, "--insecure");
    awaitLog(1, connection + "it uses plain text, and this node speaks TLS only");
    awaitLog(3, there + "speaks TLS only; give this node --secret-file");
    awaitLog(1, here + "does not speak TLS");
    awaitLog(
        3,
        "refused a connection from %s: it uses TLS, and this node speaks plain text only"
            .formatted(Namespaces.address(1)));
    assertThat(machines.curl("certs/read", url(3, "/v1/status")).err())
        .contains("wrong version number");
    ProcessRun status =
        machines
            .raftctl(AUTHORITY, "certs/read", "status", "-e", CertifiedMachines.address(3))
            .run();
    status.assertExit(5);
    assertThat(status.err())
        .hasLineCount(1)
        .contains(CertifiedMachines.address(3) + " does not speak TLS; connect without TLS");
    machines.stop(3);

    machines.startCertified(3, "certs/expired");
    awaitLog(1, connection + "the certificate of node 3 expired on 20");
    awaitLog(3, there + "refuses the certificate of node 3, which expired on 20");
    machines.use(3, "others/3");
    awaitLog(1, connection + "the certificate of node 3 is from 'CN=raftctl authority of 20");
    awaitLog(3, there + "refuses the certificate of node 3 for " + CertifiedMachines.host(3));
    machines.use(3, "certs/2");
    awaitLog(3, "keeps using the old certificates: own3.crt is not for this node");
    machines.stop(3);
    machines.startCertified(3, "certs/2");
    awaitLog(1, "refused node '3': its certificate is that of node 2");
    awaitLog(3, there + "refuses this node: its certificate is that of node 2");
    machines.use(3, "certs/misnamed");
    awaitLog(1, here + "is not trusted: its certificate is for elsewhere.raftctl.test, and not");
    awaitLog(3, "refuses the certificate of node 3 for elsewhere.raftctl.test, which is from");
    machines.use(3, "certs/3");
    Await.until(
        "node 3 follows",
        () -> machines.curl("certs/read", url(3, "/v1/status")).out().contains("\"follower\""));
    machines.stop(3); // The other tests expect that node 1 or 2 leads.
  }

  private record Refused(Order command, String reason) {}

  @Test
  void clientWithAWrongCertificateIsRefused() throws Exception {
    String node = CertifiedMachines.address(1);
    List<Refused> all =
        List.of(
            new Refused(
                machines.raftctl(AUTHORITY, "certs/expired-client", "get", "k"),
                "refuses the certificate of client ann, which expired on 20"),
            new Refused(
                machines.raftctl(AUTHORITY, "others/client", "get", "k"),
                "refuses the certificate of client ann, which is from 'CN=raftctl authority of 20"),
            new Refused(
                machines.raftctl(AUTHORITY, "", "get", "k"),
                "only clients with a certificate or a token; give --secret-file, --token-file, or"),
            new Refused(
                machines.raftctl("", "", "get", "k"),
                "this node speaks TLS only; give --secret-file or --tls-ca"),
            new Refused(
                machines.raftctl("others/ca.crt", "certs/read", "get", "k"),
                "is not trusted: the certificate of node "),
            new Refused(
                machines.raftctl(
                    AUTHORITY, "certs/read", "get", "k", "-e", Namespaces.address(1) + ":8080"),
                "is not trusted: its certificate is for %s, and not for %s"
                    .formatted(CertifiedMachines.host(1), Namespaces.address(1))));
    assertRefused(all);
    String connection = "refused a connection from " + CertifiedMachines.CLIENT_ADDRESS + ": ";
    awaitLog(1, connection + "the certificate of client ann expired on 20");
    awaitLog(1, connection + "the certificate of client ann is from 'CN=raftctl authority of 20");
    awaitLog(1, connection + "it uses plain text, and this node speaks TLS only");
    awaitLog(
        1,
        "a client at %s refuses the certificate of node 1 for %s, which is from"
            .formatted(CertifiedMachines.CLIENT_ADDRESS, CertifiedMachines.host(1)));
    assertThat(machines.curl("", "http://" + node + "/v1/status").out())
        .contains("this node speaks TLS only");
  }

  private static void assertRefused(List<Refused> all) throws Exception {
    for (Refused refused : all) {
      ProcessRun run = refused.command.run();
      assertThat(run.err()).hasLineCount(1).contains(refused.reason);
      run.assertExit(5);
      assertThat(run.out()).isEmpty();
    }
  }

  private static String missing(ClientRole needed, ClientRole holder) {
    return "this needs the role '%s', which client %s does not have"
        .formatted(needed.text(), holder.text());
  }

  private static Refused lacking(ClientRole needed, ClientRole holder, String... command) {
    return new Refused(
        machines
            .raftctl(AUTHORITY, "certs/" + holder.text(), command)
            .reading(command[0].equals("submit") ? "put k v\n" : ""),
        missing(needed, holder));
  }

  private static void assertLacks(ClientRole needed, ClientRole holder, String method, String url)
      throws Exception {
    String answer = machines.curl("certs/" + holder.text(), "-X", method, url).out();
    assertThat(answer).contains("\"code\":\"denied\"", missing(needed, holder));
  }

  @Test
  void requestWithoutItsRoleChangesNothing() throws Exception {
    List<String> before = state();
    assertRefused(
        List.of(
            lacking(ClientRole.WRITE, ClientRole.READ, "put", "k", "v"),
            lacking(ClientRole.WRITE, ClientRole.BREAK, "submit", "-"),
            lacking(ClientRole.OPERATE, ClientRole.WRITE, "leader", "transfer"),
            lacking(ClientRole.BREAK, ClientRole.OPERATE, "block", "1")));
    assertLacks(ClientRole.WRITE, ClientRole.OPERATE, "POST", url(1, "/v1/outcome"));
    assertLacks(ClientRole.OPERATE, ClientRole.BREAK, "POST", url(1, "/v1/members"));
    assertLacks(ClientRole.OPERATE, ClientRole.READ, "GET", url(1, "/v1/snapshot"));
    for (String path : List.of("/block", "/unblock", "/disk?full=true", "/clock?rate=2")) {
      assertLacks(ClientRole.BREAK, ClientRole.WRITE, "POST", operatorUrl(path));
      assertLacks(ClientRole.BREAK, ClientRole.READ, "GET", operatorUrl(path));
    }
    assertThat(state()).isEqualTo(before);
  }

  @Test
  void operatorsRequestToEtcdsApiIsLogged() throws Exception {
    String move = url(1, "/v3/maintenance/transfer-leadership");
    // In etcd's protocol, the ids of members are hashes: this request names no member.
    machines.curl("certs/operate", "--data", "{\"targetID\":\"1\"}", move);
    awaitLog(1, "client operate requests etcdserverpb.Maintenance/MoveLeader");
  }

  /// The log without no-op entries, which an election may add. Also checks that no link is blocked.
  private static List<String> state() throws Exception {
    String log = machines.curl("certs/read", url(1, "/v1/log?from=1")).out();
    List<String> state =
        new ArrayList<>(log.lines().filter(it -> !it.contains("\"kind\":\"no-op\"")).toList());
    assertThat(state).as(log).isNotEmpty().allMatch(line -> line.startsWith("{\"index\":"));
    String status = status("certs/read");
    assertThat(status).contains("\"blocked\":false", "\"blockedLinks\":[]");
    return state;
  }

  @Test
  void probesNeedNoCertificate() throws Exception {
    for (String path : List.of("/livez", "/readyz")) {
      ProcessRun probe = machines.curl("", "--fail", operatorUrl(path));
      probe.assertExit(0);
      assertThat(probe.out()).startsWith("ok");
    }
    // Kubernetes uses the address, and does not check the certificate.
    String byAddress = "https://" + Namespaces.address(1) + ":9090/livez";
    assertThat(machines.curl("", "--insecure", byAddress).out()).startsWith("ok");
    assertThat(machines.curl("", operatorUrl("/metrics")).out())
        .contains("only clients with a certificate or a token");
  }

  private static ProcessRun handshake(String... options) throws Exception {
    List<String> words =
        new ArrayList<>(
            List.of("openssl", "s_client", "-brief", "-verify_return_error", "-CAfile"));
    words.addAll(List.of(AUTHORITY, "-connect", CertifiedMachines.address(1)));
    words.addAll(List.of(options));
    return machines.client(words.toArray(String[]::new)).run();
  }

  @Test
  void handshakeIsThatOfTls13UnlessTheClientHasOnlyTls12() throws Exception {
    String host = CertifiedMachines.host(1);
    ProcessRun trusted = handshake("-verify_hostname", host);
    trusted.assertExit(0);
    assertThat(trusted.err()).contains("Protocol version: TLSv1.3", "Verification: OK");
    assertThat(handshake("-verify_hostname", "elsewhere.raftctl.test").err())
        .contains("hostname mismatch");
    assertThat(handshake("-tls1_2").err())
        .contains("Protocol version: TLSv1.2", "Verification: OK");
    assertThat(handshake("-tls1_1", "-cipher", "ALL:@SECLEVEL=0").err())
        .contains("alert protocol version");
  }

  private static ProcessRun strangerAtTheLeader() throws Exception {
    int leader = status("certs/read").contains("\"leader\":\"1\"") ? 1 : 2;
    ProcessRun run =
        machines
            .client(
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                PlainGrpcClient.class.getName(),
                CertifiedMachines.address(leader),
                String.valueOf(leader))
            .run();
    run.assertExit(0);
    return run;
  }

  @Test
  void otherClientsOfGrpcAreTreatedAlike() {
    AtomicReference<String> answers = new AtomicReference<>("");
    Await.until(
        "the leader has answered, and not been replaced meanwhile",
        () -> {
          answers.set(strangerAtTheLeader().out());
          return answers.get().contains("submit as writer: DONE");
        });
    String lacks = "PERMISSION_DENIED this needs the role '%s', which client %s";
    assertThat(answers.get().lines())
        .satisfiesExactly(
            it -> assertThat(it).isEqualTo("status: leader"),
            it ->
                assertThat(it).startsWith("submit as reader: " + lacks.formatted("write", "read")),
            it -> assertThat(it).isEqualTo("submit as writer: DONE"),
            it ->
                assertThat(it)
                    .startsWith("remove as writer: " + lacks.formatted("operate", "write")),
            it ->
                assertThat(it)
                    .startsWith("block as operator: " + lacks.formatted("break", "operate")),
            it -> assertThat(it).endsWith("its certificate is that of client operate"),
            it -> assertThat(it).endsWith("its certificate is that of node 2"),
            it -> assertThat(it).startsWith("foreign: ").endsWith("alert: certificate_unknown"),
            it -> assertThat(it).startsWith("expired: ").endsWith("alert: certificate_unknown"),
            it ->
                assertThat(it).contains("anonymous: PERMISSION_DENIED", "a certificate or a token"),
            it -> assertThat(it).contains("plain text: PERMISSION_DENIED", "speaks TLS only"));
  }
}
