package io.raftctl.cli.etcd;

import com.grack.nanojson.JsonWriter;
import io.raftctl.api.Address;
import io.raftctl.api.Build;
import io.raftctl.api.ExitCode;
import io.raftctl.api.JsonData;
import io.raftctl.api.NodeLog;
import io.raftctl.cli.command.Options;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.node.ConsoleLog;
import io.raftctl.cli.node.ForegroundNode;
import io.raftctl.cli.terminal.Console;
import io.raftctl.cli.terminal.Report;
import io.raftctl.server.NodeServer;
import io.raftctl.server.NodeSettings;
import io.raftctl.server.NodeTls;
import io.raftctl.server.etcd.EtcdSettings;
import io.raftctl.server.etcd.Listener;
import io.raftctl.system.process.SystemdNotice;
import io.raftctl.transport.Expulsion;
import io.raftctl.transport.RefusalKind;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// `etcd`: runs a node with the flags and the environment variables of etcd.
///
/// Standard output stays empty, as with etcd, except with `-o json` or `--version`. The log on
/// standard error says when the node has reached its cluster, is ready or was removed, in the words
/// for which start scripts wait.
public final class EtcdCommand extends Subcommand {
  private final EtcdFlags flags = new EtcdFlags(syntax);

  @Override
  protected String help() {
    return """
    Run one node of a cluster, with the flags of etcd 3.7.

    Environment variables set the same flags: ETCD_DATA_DIR for --data-dir, and so on.
    docs/operate/as-etcd.md lists all flags, also those for TLS. SIGTERM and Ctrl-C stop the \
    node cleanly.
    Exit codes: 2 wrong flags; 3 no member answers; 5 the cluster removed the node or does
    not admit it; 6 a port, a file or the disk failed.

    Examples:
      raftctl etcd --name infra0 --data-dir /var/lib/etcd \\
        --listen-client-urls http://127.0.0.1:2379 \\
        --advertise-client-urls http://127.0.0.1:2379
    """;
  }

  @Override
  public List<String> normalized(List<String> arguments) {
    return flags.normalized(arguments);
  }

  @Override
  public ExitCode run(Report report) throws IOException {
    Console console = report.console();
    List<String> notes = new ArrayList<>();
    FlagValues given = flags.values(console.env(), console.directory(), notes::add);
    if (given.isOn("version")) {
      report.line("etcd Version: " + EtcdSettings.VERSION);
      report.line("raftctl Version: " + Build.version());
      return ExitCode.DONE;
    }
    String name = given.text("name", FlagSettings.NAME);
    ConsoleLog.Level level = given.parse("log-level", "info", EtcdCommand::level);
    String format =
        given.parse("log-format", "console", it -> Options.oneOf(it, "json", "console"));
    NodeLog log = new ConsoleLog(console, name, level, format.equals("json"));
    notes.forEach(log::warn);
    for (String variable : flags.unknownVariables(console.env())) {
      log.warn("the variable " + variable + " is ignored, because etcd has no such setting");
    }
    NodeSettings settings =
        FlagSettings.of(new FlagValues(given.settings(), log::warn), console.directory(), log);
    if (!settings.id().value().equals(name)) {
      log.accept("this member is node " + settings.id() + " in the logs of other members");
    }
    return ForegroundNode.run(
        settings,
        current -> start(current, name, log, report),
        log,
        "to use it again, run 'etcdctl member add', and start it with an empty data directory and"
            + " --initial-cluster-state existing");
  }

  private static ForegroundNode start(
      NodeSettings settings, String name, NodeLog log, Report report) {
    Console console = report.console();
    ForegroundNode node = ForegroundNode.start(settings, null, log, report);
    MemberDirectory.markAsUsed(settings.data(), log::warn);
    Quota quota = new Quota(settings.etcd().quotaBytes());
    quota.heapWarning(Runtime.getRuntime().maxMemory()).ifPresent(log::warn);
    quota.diskWarning(settings.data().toFile().getTotalSpace()).ifPresent(log::warn);
    String warning = warning(settings);
    if (!warning.isEmpty()) {
      log.warn(warning);
    }
    if (report.json()) {
      report.line(node.json());
      console.out().flush();
    }
    NodeServer server = node.server();
    String urls = String.join(", ", server.attributes().clientUrls());
    Runnable announce = () -> announceReady(server, urls, console, log);
    var _ = server.ready().thenRunAsync(announce, Thread::startVirtualThread);
    var _ = server.expulsion().thenAccept(reason -> logRemoval(reason, node, log));
    var _ = server.mismatched().thenRun(() -> logMismatch(name, console));
    return node;
  }

  private static ConsoleLog.Level level(String word) {
    return ConsoleLog.Level.parse(
        word.toLowerCase(Locale.ROOT).replaceFirst("^(d?panic|fatal)$", "error"));
  }

  /// Start scripts delete the data directory after this line, so other refusals do not get it.
  private static void logRemoval(Expulsion reason, ForegroundNode node, NodeLog log) {
    boolean isLost = reason.kind() == RefusalKind.LOST_DISK && node.nextSettings() == null;
    if (reason.kind() == RefusalKind.EXCLUDED || isLost) {
      log.error("the member has been permanently removed from the cluster");
    }
  }

  /// Start scripts look for the field `error`, so this line is JSON in each format of the log.
  private static void logMismatch(String name, Console console) {
    JsonData line =
        JsonData.of("level", "error")
            .and("ts", Instant.now().toString())
            .and("node", name)
            .and("msg", "the data of this member are not those of the other members' cluster")
            .and("error", "cluster ID mismatch");
    console.err().append(JsonWriter.string(line) + "\n").flush();
  }

  private static void announceReady(NodeServer server, String urls, Console console, NodeLog log) {
    if (server.hasPeers()) {
      log.accept("established TCP streaming connection with remote peer");
    }
    log.accept("ready to serve client requests at " + urls);
    String socket = console.env().getOrDefault("NOTIFY_SOCKET", "");
    if (!socket.isEmpty()) {
      try {
        SystemdNotice.sendReady(socket);
      } catch (IOException e) {
        log.warn(String.valueOf(e.getMessage()));
      }
    }
  }

  /// Warns of ports that other hosts reach without a certificate; empty if there are none.
  static String warning(NodeSettings settings) {
    List<Address> open = new ArrayList<>();
    NodeTls tls = settings.network().tls();
    if (tls == null || tls.identity().files().rules().trustsAll()) {
      open.add(settings.network().listen());
      open.addAll(settings.etcd().members());
    }
    for (Listener port : settings.etcd().clients()) {
      if (!port.needsCertificate()) {
        open.add(port.address());
      }
    }
    String reached = ForegroundNode.exposed(open);
    return reached.isEmpty()
        ? ""
        : "everybody who reaches %s can read and change the data; use certificates, or a firewall"
            .formatted(reached);
  }
}
