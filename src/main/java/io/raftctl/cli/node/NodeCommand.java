package io.raftctl.cli.node;

import io.raftctl.api.Address;
import io.raftctl.api.ClusterException;
import io.raftctl.api.ExitCode;
import io.raftctl.api.NodeLog;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.terminal.Console;
import io.raftctl.cli.terminal.Report;
import io.raftctl.security.CertifiedName;
import io.raftctl.server.NodeServer;
import io.raftctl.server.NodeSettings;
import io.raftctl.server.NodeTls;
import io.raftctl.statemachine.exec.ExecSettings;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// `node`: runs one node of a cluster until it is stopped.
public final class NodeCommand extends Subcommand {
  private final NodeOptions options;

  public NodeCommand() {
    this(new NodeOptions());
  }

  private NodeCommand(NodeOptions options) {
    super(options.syntax);
    this.options = options;
  }

  @Override
  protected String help() {
    return """
    Run one node of a cluster until it is stopped.

    RAFTCTL_ID sets --id, and so on. Exit codes: 2 wrong settings; 5 not admitted; 6 I/O failed.
    Examples:
      raftctl node --id 2 --http 127.0.0.1:9092 --peers 1=127.0.0.1:8081,2=127.0.0.1:8082
    """;
  }

  @Override
  public ExitCode run(Report report) {
    Console console = report.console();

    NodeLog log = options.log(console);
    NodeHosts hosts = options.hosts(console.env(), console.directory());
    NodeTls tls = options.tls(console.env(), console.directory(), hosts, log::warn);
    NodeSettings settings = options.settings(console.env(), console.directory(), tls);
    ExecSettings exec = options.exec(console.env());
    if (!options.insecure(console.env())) {
      requireProtection(
          tls, List.of(settings.network().listen(), settings.network().http()), log::warn);
    }
    return ForegroundNode.run(
        settings,
        current -> start(current, exec, hosts, log, report),
        log,
        ("add it with 'raftctl member add %s=HOST:PORT', start it again, and run 'raftctl member"
                + " promote %s'; or correct --cluster")
            .formatted(settings.id(), settings.id()));
  }

  private ForegroundNode start(
      NodeSettings settings,
      @Nullable ExecSettings exec,
      NodeHosts hosts,
      NodeLog log,
      Report report) {
    Console console = report.console();
    NodeTls tls = settings.network().tls();
    ForegroundNode node = ForegroundNode.start(settings, exec, log, report);
    NodeServer server = node.server();
    hosts.follow(server::address);
    String other = otherHolder(tls, settings.id().value(), server.address());
    if (!other.isEmpty()) {
      log.warn(other);
    }
    if (options.exitWithStdin()) {
      Thread.ofPlatform().daemon().name("stdin").start(() -> exitAtEndOf(console.in()));
    }
    report.print(server.readyLine(), node.json());
    console.out().flush();
    return node;
  }

  /// Refuses ports that other hosts reach without TLS. A node on its way to TLS only gets a
  /// warning.
  static void requireProtection(@Nullable NodeTls tls, List<Address> ports, Consumer<String> log) {
    if (tls != null && tls.mode() == NodeTls.Mode.REQUIRE) {
      return;
    }
    String open = ForegroundNode.exposed(ports);
    if (open.isEmpty()) {
      return;
    }
    if (tls == null) {
      throw ClusterException.usage(
          "without TLS, everybody who reaches " + open + " could read and change the data",
          "add --secret-file with the file from 'raftctl cert secret', or --insecure if a firewall"
              + " protects the node (docs/operate/security.md)");
    }
    log.accept(
        "everybody who reaches "
            + open
            + " can read and change the data until all nodes have --tls-mode require");
  }

  /// Warns that other nodes will refuse this one, because its certificate belongs to another node
  /// or client. Empty without TLS, or if the certificate belongs to this node.
  static String otherHolder(@Nullable NodeTls tls, String id, Address own) {
    X509Certificate shown = tls == null ? null : tls.identity().certificate();
    if (shown == null) {
      return "";
    }
    CertifiedName holder = CertifiedName.of(shown);
    return holder.isNode(id, own.host())
        ? ""
        : "other nodes will refuse this one, because its certificate is that of %s"
            .formatted(holder);
  }

  /// Stops the node when its parent process ends, which closes the other end of the pipe.
  private static void exitAtEndOf(InputStream in) {
    try {
      in.transferTo(OutputStream.nullOutputStream());
    } catch (IOException e) {
      // A broken pipe has ended, too.
    }
    System.exit(ExitCode.DONE.code());
  }
}
