package io.raftctl.apis;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.testing.Await;
import io.raftctl.testing.FreePorts;
import io.raftctl.testing.Launcher;
import io.raftctl.testing.NodeProcesses;
import io.raftctl.testing.ProcessRun;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// Three processes with TLS and with a token for each [Identity]. Node 1 leads, and node 2 is the
/// follower that the table asks.
final class TableCluster {
  static final int LEADER = 1;
  static final int FOLLOWER = 2;

  private final Path folder;
  private final List<String> addresses = FreePorts.addresses(3);
  private final List<String> operatorAddresses = FreePorts.addresses(3);
  private final NodeProcesses processes;
  private final Wire withCertificate;
  private final Wire withoutCertificate;

  TableCluster(Path folder) throws Exception {
    this.folder = folder;
    processes = new NodeProcesses(folder, addresses);
    processes.run("cert", "init").assertExit(0);
    processes.run("cert", "issue", "1", "2", "3", "--host", "127.0.0.1").assertExit(0);

    withCertificate = new Wire(folder.resolve("certs"), "3");
    withoutCertificate = new Wire(folder.resolve("certs"), "");
  }

  void start(Path leaderJar, Path followerJar) throws Exception {
    for (int node = 1; node <= 3; node++) {
      startNode(node, node == LEADER ? leaderJar : followerJar);
    }
    Await.until(
        "node 1 leads",
        () -> {
          for (int node = 1; node <= 3; node++) {
            succeeds(node, "POST /v1/leader/transfer {\"target\":\"1\"}");
          }
          return succeeds(LEADER, "GET /v1/tokens");
        });
    // The first write of etcd waits until the nodes have agreed on their formats.
    Await.until("the store has revisions", () -> succeeds(FOLLOWER, "PUT /kv/app/fixed value"));
    for (Identity client : Identity.values()) {
      if (!client.role.isEmpty()) {
        String create =
            "POST /v1/tokens {\"hash\":\"%s\",\"name\":\"%s\",\"roles\":\"%s\",\"prefix\":\"%s\"}"
                .formatted(client.tokenHash(), client.word(), client.role, client.prefix);
        assertThat(succeeds(LEADER, create)).as(create).isTrue();
      }
    }
    Await.until("the follower is ready", () -> succeeds(FOLLOWER, "operators GET /readyz"));
  }

  private void startNode(int node, Path jar) throws Exception {
    processes.start(
        String.valueOf(node),
        ProcessRun.Order.of(
                folder,
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Xmx512m",
                jar.endsWith(System.getProperty("raftctl.jar"))
                    ? "-XX:AOTCache=" + Launcher.nodeCache()
                    : "-Xshare:auto",
                "-jar",
                jar.toString(),
                "node",
                "--id=" + node,
                "--listen=" + address(node),
                "--http=" + operatorAddresses.get(node - 1),
                "--peers=" + NodeProcesses.peers(addresses),
                "--data-dir=data" + node,
                "--ready-file=" + node + ".ready",
                "--election-timeout=3s", // The leader must stay, also on a busy machine.
                "--heartbeat=" + Launcher.HEARTBEAT,
                "--faults",
                "--tls-ca=certs/ca.crt",
                "--tls-cert=certs/" + node + ".crt",
                "--tls-key=certs/" + node + ".key")
            .with("JDK_JAVA_OPTIONS", Launcher.SHORT_LIVED));
  }

  private boolean succeeds(int node, String request) {
    return send(node, Identity.NODE, Request.parse(request), () -> {}).isSuccess();
  }

  /// The address of a node's client port.
  String address(int node) {
    return addresses.get(node - 1);
  }

  Reply send(int node, Identity client, Request request, Runnable afterFirstPart) {
    Wire wire = client == Identity.NODE ? withCertificate : withoutCertificate;
    String address = request.isForOperators() ? operatorAddresses.get(node - 1) : address(node);
    return wire.send(address, client, request, afterFirstPart);
  }

  /// The standard error of all nodes.
  String logs() throws IOException {
    return processes.log("1") + processes.log("2") + processes.log("3");
  }

  void stop() throws InterruptedException {
    withCertificate.close();
    withoutCertificate.close();
    processes.killAll();
  }
}
