package io.raftctl.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.testing.Launcher;
import io.raftctl.testing.Namespaces;
import io.raftctl.testing.NodeProcesses;
import io.raftctl.testing.ProcessRun;
import io.raftctl.testing.ProcessRun.Order;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Three nodes with names and certificates, each on a machine of its own, and a machine for their
/// clients.
@SuppressWarnings("try") // Only tests close it, and an interrupt ends them.
final class CertifiedMachines implements AutoCloseable {
  static final String CLIENT_ADDRESS = Namespaces.address(4);

  private static final int CLIENTS = 4;
  private static final Duration DAY = Duration.ofDays(1);
  private static final Duration OVER = Duration.ofMinutes(-1);

  private final Path folder;
  private final NodeProcesses nodes;
  private final Namespaces machines;
  private final Map<Integer, Process> running = new TreeMap<>();

  CertifiedMachines(Path folder) throws Exception {
    this.folder = folder;
    this.nodes = new NodeProcesses(folder, List.of());
    certify();
    machines = new Namespaces(CLIENTS);
    String names =
        IntStream.rangeClosed(1, 3)
            .mapToObj(node -> Namespaces.address(node) + " " + host(node) + "\n")
            .collect(Collectors.joining());
    for (int machine = 1; machine <= CLIENTS; machine++) {
      machines.hosts(machine, names);
    }
  }

  static String host(int node) {
    return "node" + node + ".raftctl.test";
  }

  /// The address of a node for its clients and peers.
  static String address(int node) {
    return host(node) + ":8080";
  }

  private void certify() throws Exception {
    assertThat(nodes.run("cert", "init").err()).isEmpty();
    for (int node = 1; node <= 3; node++) {
      issue(String.valueOf(node), "--host", host(node));
    }
    for (ClientRole role : ClientRole.values()) {
      issue(role.text(), "--client", "--role", role.text());
    }
    // The command issues no such certificates.
    CertificateAuthority own = CertificateAuthority.open(folder.resolve("certs"));
    own.issue("expired-client", CertifiedName.ofClient("ann", Set.of()), OVER);
    own.issue("expired", CertifiedName.ofNode("3", List.of(host(3))), OVER);
    own.issue("misnamed", CertifiedName.ofNode("3", List.of("elsewhere.raftctl.test")), DAY);
    CertificateAuthority other = CertificateAuthority.create(folder.resolve("others"));
    other.issue("client", CertifiedName.ofClient("ann", Set.of()), DAY);
    other.issue("3", CertifiedName.ofNode("3", List.of(host(3))), DAY);
  }

  private void issue(String... arguments) throws Exception {
    List<String> words = new ArrayList<>(List.of("cert", "issue"));
    words.addAll(List.of(arguments));
    ProcessRun issued = nodes.run(words.toArray(String[]::new));
    issued.assertExit(0);
  }

  /// Starts a node with this certificate.
  void startCertified(int node, String certificate) throws Exception {
    use(node, certificate);
    start(
        node,
        "--tls-ca=certs/ca.crt",
        "--tls-cert=own%d.crt".formatted(node),
        "--tls-key=own%d.key".formatted(node));
  }

  /// Replaces the certificate of a node, which may run.
  void use(int node, String certificate) throws IOException {
    for (String ending : List.of(".key", ".crt")) {
      Path next = folder.resolve("next");
      Files.copy(folder.resolve(certificate + ending), next, StandardCopyOption.REPLACE_EXISTING);
      Files.move(next, folder.resolve("own" + node + ending), StandardCopyOption.ATOMIC_MOVE);
    }
  }

  /// Starts a node with these options for TLS.
  void start(int node, String... options) throws Exception {
    String name = "n" + node;
    String peers =
        IntStream.rangeClosed(1, 3)
            .mapToObj(it -> it + "=" + address(it))
            .collect(Collectors.joining(","));
    List<String> words =
        new ArrayList<>(
            List.of(
                Launcher.PATH,
                "node",
                "--id=" + node,
                "--peers=" + peers,
                "--bootstrap-majority",
                "--http=0.0.0.0:9090",
                "--data-dir=data" + node,
                "--ready-file=" + name + ".ready",
                "--faults"));
    words.addAll(List.of(options));
    Order order = on(node, words.toArray(String[]::new)).with(Launcher.environment());
    running.put(node, nodes.start(name, order));
  }

  void stop(int node) throws InterruptedException {
    Process process = running.get(node);
    process.destroy();
    process.waitFor();
  }

  /// The log of a node since its last start.
  String log(int node) throws IOException {
    return nodes.log("n" + node);
  }

  private Order on(int machine, String... command) {
    return Order.of(folder, machines.command(machine, command).toArray(String[]::new));
  }

  /// A command on the clients' machine.
  Order client(String... command) {
    return on(CLIENTS, command);
  }

  /// A `raftctl` command on the clients' machine.
  ///
  /// @param certificate its files without their ending; empty to show none
  Order raftctl(String authority, String certificate, String... arguments) {
    List<String> words = new ArrayList<>(List.of(Launcher.PATH));
    words.addAll(List.of(arguments));
    words.add("--timeout=30s"); // For slow machines.
    Order order =
        client(words.toArray(String[]::new))
            .with(Launcher.environment())
            .with("RAFTCTL_ENDPOINTS", address(1) + "," + address(2))
            .with("RAFTCTL_TLS_CA", authority);
    return certificate.isEmpty()
        ? order
        : order
            .with("RAFTCTL_TLS_CERT", certificate + ".crt")
            .with("RAFTCTL_TLS_KEY", certificate + ".key");
  }

  /// A request of `curl` that trusts the authority of the nodes.
  ///
  /// @param certificate its files without their ending; empty to show none
  ProcessRun curl(String certificate, String... arguments) throws Exception {
    List<String> words = new ArrayList<>(List.of("curl", "-sS", "--cacert", "certs/ca.crt"));
    if (!certificate.isEmpty()) {
      words.addAll(List.of("--cert", certificate + ".crt", "--key", certificate + ".key"));
    }
    words.addAll(List.of(arguments));
    return client(words.toArray(String[]::new)).run();
  }

  @Override
  public void close() throws Exception {
    nodes.killAll();
    machines.close();
  }
}
