package io.raftctl.testing;

import io.raftctl.testing.ProcessRun.Order;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/// A real etcd with one node on loopback, which shows how the protocol behaves.
///
/// It needs `etcd` and `etcdctl` on the PATH (Debian: etcd-server, etcd-client). Without them the
/// test is skipped, or fails if the environment has `RAFTCTL_TEST_ETCD=required`.
public final class Etcd implements AutoCloseable {
  private final Process process;
  private final String endpoint;

  private Etcd(Process process, String endpoint) {
    this.process = process;
    this.endpoint = endpoint;
  }

  /// The program of this name. Skips the test if it is missing.
  public static Path program(String name) {
    Optional<Path> found =
        Stream.of(
                (System.getenv().getOrDefault("PATH", "") + File.pathSeparator + "/usr/sbin")
                    .split(File.pathSeparator))
            .map(folder -> Path.of(folder, name))
            .filter(Files::isExecutable)
            .findFirst();
    if (found.isEmpty()) {
      String missing = name + " is not on the PATH; run .ci/install-programs";
      if ("required".equals(System.getenv("RAFTCTL_TEST_ETCD"))) {
        throw new AssertionError(missing);
      }
      Assumptions.abort(missing);
    }
    return found.orElseThrow();
  }

  /// Starts etcd, and returns when it serves.
  ///
  /// @param folder gets its data and its output
  public static Etcd start(Path folder) throws IOException {
    return start(folder, program("etcd"));
  }

  /// The same for the program of another release.
  public static Etcd start(Path folder, Path program) throws IOException {
    String endpoint = FreePorts.address();
    String client = "http://" + endpoint;
    String peer = "http://" + FreePorts.address();
    Path log = folder.resolve("etcd.log");
    Process process =
        Order.of(
                folder,
                program.toString(),
                "--bcrypt-cost=4",
                "--name=oracle",
                "--data-dir=" + folder.resolve("etcd-data"),
                "--listen-client-urls=" + client,
                "--advertise-client-urls=" + client,
                "--listen-peer-urls=" + peer,
                "--initial-advertise-peer-urls=" + peer,
                "--initial-cluster=oracle=" + peer)
            .start(folder.resolve("etcd.out"), log);
    Etcd etcd = new Etcd(process, endpoint);
    try {
      Await.until(
          "etcd serves", () -> Files.readString(log).contains("ready to serve client requests"));
      return etcd;
    } catch (AssertionError e) {
      etcd.close();
      throw e;
    }
  }

  /// The address for clients, as `HOST:PORT`.
  public String endpoint() {
    return endpoint;
  }

  /// A command line of `etcdctl` for any server of the protocol, which is not started yet.
  public static Order ctl(Path folder, String endpoints, String... arguments) {
    List<String> command =
        new ArrayList<>(List.of(program("etcdctl").toString(), "--endpoints=" + endpoints));
    command.addAll(List.of(arguments));
    return Order.of(folder, command.toArray(String[]::new)).with("ETCDCTL_API", "3");
  }

  @Override
  public void close() {
    process.destroyForcibly();
    process.onExit().join();
  }
}
