package io.raftctl.transport;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static javax.net.ssl.StandardConstants.SNI_HOST_NAME;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.raftctl.security.TlsFiles;
import io.raftctl.security.TlsIdentity;
import io.raftctl.testing.Await;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.FreePorts;
import io.raftctl.testing.Launcher;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.NodeProcesses;
import io.raftctl.testing.ProcessRun;
import io.raftctl.testing.ProcessRun.Order;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.net.SocketFactory;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Nodes 1 and 2 have names with an underscore, as Compose assigns them. The name of node 3 does
/// not resolve. The processes know no other names than those in the file `hosts`.
@EndToEnd
@LongRun
class HostNamesEndToEndTest {
  @TempDir private Path folder;
  private List<Integer> ports;
  private List<String> addresses;
  private NodeProcesses nodes;

  @BeforeEach
  void chooseNames() throws Exception {
    Files.writeString(folder.resolve("hosts"), "127.0.0.1 localhost db_1 db_2.my_net db_9\n");
    ports = FreePorts.choose(3);
    addresses =
        List.of("db_1:" + ports.get(0), "db_2.my_net:" + ports.get(1), "db_3:" + ports.get(2));
    nodes = new NodeProcesses(folder, addresses);
  }

  @AfterEach
  void killNodes() throws Exception {
    nodes.killAll();
  }

  private Order raftctl(String line) {
    return nodes
        .command(line.split(" "))
        .with("RAFTCTL_JAVA_OPTS", Launcher.SHORT_LIVED + " -Djdk.net.hosts.file=hosts");
  }

  /// @param more further options, with `ID` for the id of the node
  private void startNodes(String more) throws Exception {
    for (int id = 1; id <= 2; id++) {
      String line =
          "node --id=ID --listen=%s --peers=%s --http=127.0.0.1:0 --data-dir=ID"
              .formatted(addresses.get(id - 1), NodeProcesses.peers(addresses));
      nodes.start(
          "" + id,
          raftctl(
              (line + " --ready-file=ID.ready --bootstrap-majority" + more)
                  .replace("ID", "" + id)));
    }
  }

  /// `submit -` finds the leader over HTTP, and sends over gRPC.
  private void assertWrites(String more) throws Exception {
    Order submit = raftctl("submit - --timeout 30s -e " + addresses.getFirst() + more);
    assertThat(submit.reading("put k v\n").run()).isEqualTo(new ProcessRun(0, "OK\n", ""));
  }

  @Test
  void namesWorkInPlainTextAndAnUnknownOneIsLogged() throws Exception {
    startNodes("");

    assertWrites("");

    String line = "node 3 at " + addresses.get(2) + " cannot be reached: its name does not resolve";
    Await.until("node 1 logs the name", () -> nodes.log("1").contains(line));
    assertThat(nodes.log("1")).containsOnlyOnce(line).doesNotContain("Exception");
  }

  @Test
  void nodeThatCannotListenOnItsNameNeedsAnotherAddress() throws Exception {
    assertThat(
            raftctl("node --id=3 --insecure --http=127.0.0.1:0 --listen=" + addresses.get(2))
                .run()
                .err())
        .contains("cannot listen on db_3:", "give --listen an address of this host");
  }

  @Test
  void namesWorkWithTlsIfTheCertificateHasThem() throws Exception {
    nodes.run("cert", "init").assertExit(0);
    nodes.run("cert", "issue", "1", "--host", "db_1").assertExit(0);
    nodes.run("cert", "issue", "2", "--host", "*.my_net").assertExit(0);
    nodes.run("cert", "init", "--dir", "other").assertExit(0);
    startNodes(" --tls-ca=certs/ca.crt --tls-cert=certs/ID.crt --tls-key=certs/ID.key");
    String certificate = " --tls-cert=certs/1.crt --tls-key=certs/1.key";

    assertWrites(" --tls-ca=certs/ca.crt" + certificate);
    assertHandshakeWithServerName("db_1");

    assertThat(
            raftctl("get k --tls-ca=certs/ca.crt -e db_9:" + ports.get(0) + certificate)
                .run()
                .err())
        .contains("its certificate is for db_1", "and not for db_9");
    assertThat(
            raftctl("get k --tls-ca=other/ca.crt -e db_1:" + ports.get(0) + certificate)
                .run()
                .err())
        .contains("not from a CA in");
  }

  /// Unlike clients in Java, curl and etcdctl send such a name in their first message.
  private void assertHandshakeWithServerName(String name) throws Exception {
    Path certs = folder.resolve("certs");
    TlsFiles files =
        new TlsFiles(certs.resolve("1.crt"), certs.resolve("1.key"), certs.resolve("ca.crt"));
    SocketFactory sockets = TlsIdentity.load(files, _ -> {}).context().getSocketFactory();
    try (SSLSocket socket = (SSLSocket) sockets.createSocket("127.0.0.1", ports.getFirst())) {
      SSLParameters parameters = socket.getSSLParameters();
      parameters.setServerNames(
          List.of(new SNIServerName(SNI_HOST_NAME, name.getBytes(US_ASCII)) {}));
      socket.setSSLParameters(parameters);
      assertThatNoException().isThrownBy(socket::startHandshake);
    }
  }
}
