package io.raftctl.cli.command;

import io.raftctl.api.Address;
import io.raftctl.cli.terminal.Console;
import io.raftctl.client.AdminClient;
import io.raftctl.client.ClusterClient;
import io.raftctl.client.ClusterException;
import io.raftctl.client.Endpoints;
import io.raftctl.cluster.ClusterCertificates;
import io.raftctl.security.TlsIdentity;
import io.raftctl.security.Tokens;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// The cluster and the time limit: `-e` and `--timeout`.
public final class ClientOptions {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final OptionSpec endpoints =
      OptionSpec.builder("-e", "--endpoints")
          .type(List.class)
          .auxiliaryTypes(String.class)
          .paramLabel("HOST:PORT")
          .description(
              "Nodes of the cluster, separated by commas (default: $RAFTCTL_ENDPOINTS, else the"
                  + " nodes in cluster.json, here or in a parent directory, else 127.0.0.1:8080).")
          .build();
  private final Duration standard;
  private final OptionSpec timeout;

  private final TlsOptions tls = new TlsOptions();
  private final TokenOption token = new TokenOption();

  public ClientOptions() {
    this(TIMEOUT);
  }

  /// @param standard the time limit without `--timeout`
  public ClientOptions(Duration standard) {
    this(standard, "the command");
  }

  private ClientOptions(Duration standard, String limited) {
    this.standard = standard;
    this.timeout =
        Options.duration(
            "--timeout",
            "Time limit of %s (default: %ds).".formatted(limited, standard.toSeconds()));
  }

  /// For a command that runs until it is stopped. The time limit applies to each of its requests.
  public static ClientOptions ofEndlessCommand() {
    return new ClientOptions(TIMEOUT, "each request");
  }

  public CommandSpec addTo(CommandSpec spec) {
    return token.addTo(tls.addTo(spec.addOption(endpoints).addOption(timeout)));
  }

  /// @throws IOException if the local cluster's file cannot be read
  public ClusterClient client(Console console) throws ClusterException, IOException {
    Endpoints cluster = endpoints(console);
    return new ClusterClient(cluster, timeout(cluster));
  }

  public AdminClient admin(Console console) throws ClusterException, IOException {
    return new AdminClient(client(console));
  }

  /// The nodes of the cluster, from the option, the environment, the file of a local cluster, or
  /// the default address. From now on, the requests of this command use the certificates and the
  /// access token of these options.
  public Endpoints endpoints(Console console) throws ClusterException, IOException {
    TlsIdentity identity = tls.identity(console.env(), console.directory(), _ -> {});
    if (identity != null) {
      TlsIdentity.useInProcess(identity);
    }
    Endpoints found =
        Options.read(
            () -> Endpoints.find(Options.all(endpoints), console.env(), console.directory()));
    Path local = found.localCluster();
    if (identity == null && local != null) {
      new ClusterCertificates(local).useInProcess();
    }
    token.useInProcess(console);
    for (Address endpoint : found.all()) {
      var _ = Options.read(() -> Tokens.forHost(endpoint.host()));
    }
    return found;
  }

  /// The time limit of the command. The default is longer for a cluster that was started with
  /// `--slow`.
  public Duration timeout(Endpoints cluster) {
    Duration given = timeout.getValue();
    return given == null ? standard.multipliedBy(cluster.slow()) : given;
  }
}
