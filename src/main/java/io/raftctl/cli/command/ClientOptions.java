package io.raftctl.cli.command;

import io.raftctl.api.Address;
import io.raftctl.cli.terminal.Console;
import io.raftctl.client.AdminClient;
import io.raftctl.client.ClusterClient;
import io.raftctl.client.Endpoints;
import io.raftctl.lab.cluster.directory.ClusterCertificates;
import io.raftctl.security.ClientCredentials;
import io.raftctl.security.TlsIdentity;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.OptionSpec;

/// The cluster and the time limit: `-e` and `--timeout`.
public final class ClientOptions {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /// Windows takes two seconds to report that a port of this machine is closed.
  private static final int CONNECT_MILLIS_MAX = 300;

  private final Duration standard;
  private final OptionSpec endpoints;
  private final OptionSpec timeout;
  private final TlsOptions tls;
  private final IdentityOptions token;

  public ClientOptions(Syntax syntax) {
    this(syntax, TIMEOUT, "the command");
  }

  /// @param standard the time limit without `--timeout`
  /// @param limited the thing that the limit applies to, for the help
  public ClientOptions(Syntax syntax, Duration standard, String limited) {
    this(syntax, standard, limited, Durations::parse);
  }

  private ClientOptions(
      Syntax syntax, Duration standard, String limited, ITypeConverter<Duration> times) {
    this.standard = standard;
    endpoints =
        syntax.repeated(
            "-e,--endpoints",
            "HOST:PORT",
            "Nodes, separated by commas (default: $RAFTCTL_ENDPOINTS, else those in cluster.json"
                + " here or in a parent folder, else 127.0.0.1:8080).");
    timeout =
        syntax.duration(
            "--timeout",
            // A format with a number would load the data of the locale, and delay each command.
            "Time limit of " + limited + " (default: " + standard.toSeconds() + "s).",
            times);
    tls = new TlsOptions(syntax);
    token = new IdentityOptions(syntax);
  }

  /// For a command that runs until it is stopped. The time limit applies to each of its requests.
  public static ClientOptions ofEndlessCommand(Syntax syntax) {
    return new ClientOptions(syntax, TIMEOUT, "each request", Durations::parseLong);
  }

  /// For a command that waits for a condition.
  public static ClientOptions ofWaitingCommand(Syntax syntax, Duration standard) {
    return new ClientOptions(syntax, standard, "the command", Durations::parseLong);
  }

  /// @throws IOException if the local cluster's file cannot be read
  public ClusterClient client(Console console) throws IOException {
    Endpoints cluster = endpoints(console);
    return new ClusterClient(cluster, timeout(cluster));
  }

  public AdminClient admin(Console console) throws IOException {
    return new AdminClient(client(console));
  }

  /// The same for a request that needs a longer time limit than the command's other ones.
  public AdminClient admin(Console console, Duration unlessGiven) throws IOException {
    Endpoints cluster = endpoints(console);
    return new AdminClient(new ClusterClient(cluster, timeout(cluster, unlessGiven)));
  }

  /// The nodes of the cluster, from the option, the environment, the file of a local cluster, or
  /// the default address. They have the certificates and the token of these options.
  public Endpoints endpoints(Console console) throws IOException {
    TlsIdentity identity = tls.ofClient(console);
    Endpoints found = find(console);
    Path local = found.localCluster();
    if (identity == null && local != null) {
      identity = new ClusterCertificates(local).client();
    }
    Endpoints secured =
        found.with(ClientCredentials.of(identity != null ? identity : console.certificates()));
    ClientCredentials credentials = token.credentials(console, secured, timeout(found));
    for (Address endpoint : found.all()) {
      var _ = Options.read(() -> credentials.tokenFor(endpoint.host()));
    }
    return found.with(credentials);
  }

  /// At a terminal, the local cluster of this folder replaces a default endpoint that does not
  /// answer.
  private Endpoints find(Console console) throws IOException {
    Endpoints found =
        Options.read(
            () -> Endpoints.find(Options.all(endpoints), console.env(), console.directory()));
    Endpoints local =
        found.directory() != null && console.isAttended() ? found.inThisFolder() : null;
    if (local == null || accepts(Endpoints.DEFAULT)) {
      return found;
    }
    console
        .err()
        .println(
            "raftctl: nothing answers at %s; using the local cluster in %s"
                .formatted(Endpoints.DEFAULT, local.localCluster()));
    return local;
  }

  private static boolean accepts(Address address) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(address.host(), address.port()), CONNECT_MILLIS_MAX);
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /// The time limit of the command. The default is longer for a cluster that was started with
  /// `--slow`.
  public Duration timeout(Endpoints cluster) {
    return timeout(cluster, standard);
  }

  private Duration timeout(Endpoints cluster, Duration unlessGiven) {
    return Options.valueOr(timeout, unlessGiven.multipliedBy(cluster.slow()));
  }
}
