package io.raftctl.cli.node;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.Address;
import io.raftctl.api.ClusterException;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.ExitCode;
import io.raftctl.api.JsonData;
import io.raftctl.api.NodeLog;
import io.raftctl.api.Problem;
import io.raftctl.cli.terminal.Report;
import io.raftctl.lab.page.ClusterPage;
import io.raftctl.lab.page.LoginPage;
import io.raftctl.node.space.HeapSizing;
import io.raftctl.raft.NodeId;
import io.raftctl.server.NodeServer;
import io.raftctl.server.NodeSettings;
import io.raftctl.server.routes.Pages;
import io.raftctl.service.Limits;
import io.raftctl.service.lifecycle.OutdatedDirectory;
import io.raftctl.statemachine.exec.ExecSettings;
import io.raftctl.system.process.ProcessExit;
import io.raftctl.transport.Expulsion;
import io.raftctl.transport.RefusalKind;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A node that runs in this process, until a signal stops it or it stops itself.
public final class ForegroundNode {
  private static final long LAST_REPLIES_MILLIS = 1000;

  private final NodeSettings settings;
  private final Report report;
  private final NodeServer server;

  public ForegroundNode(NodeSettings settings, Report report, NodeServer server) {
    this.settings = settings;
    this.report = report;
    this.server = server;
  }

  public NodeServer server() {
    return server;
  }

  /// Starts the node. From then on a signal ends the process cleanly.
  ///
  /// @param exec the program that is the state machine; null for the built-in store
  /// @param log takes lines for the operator, on any thread
  /// @throws ClusterException if the node cannot start
  public static ForegroundNode start(
      NodeSettings settings, @Nullable ExecSettings exec, NodeLog log, Report report) {

    NodeServer server = NodeServer.start(settings, exec, pages(settings), log);

    stopWithProcess(server);
    return new ForegroundNode(settings, report, server);
  }

  public static Pages pages(NodeSettings settings) {
    String title = "cluster " + settings.cluster();
    return new Pages(
        viewer ->
            ClusterPage.live(
                title, viewer, settings.experiments().faults(), false, Limits.TIMEOUT_DEFAULT),
        LoginPage::html);
  }

  /// The addresses that other hosts reach, as in `A or B`; empty if there are none.
  public static String exposed(List<Address> ports) {
    return ports.stream()
        .filter(port -> !resolvesToLoopback(port))
        .map(Address::toString)
        .collect(Collectors.joining(" or "));
  }

  private static boolean resolvesToLoopback(Address port) {
    try {
      return InetAddress.getByName(port.host()).isLoopbackAddress();
    } catch (UnknownHostException e) {
      return false; // The name may resolve a moment later.
    }
  }

  /// The node's id, cluster, addresses and data directory, for `-o json`.
  public JsonObject json() {
    return JsonData.of("cluster", settings.cluster())
        .and("id", settings.id().toString())
        .and("address", String.valueOf(server.address()))
        .and("listen", server.listening().toString())
        .and("http", server.http().toString())
        .and("data", settings.data().toAbsolutePath().normalize().toString());
  }

  /// Runs a node until it stops itself, and reports the reason. A node with `--rejoin` is started
  /// again if that lets it return to its cluster.
  ///
  /// @param advice what to do if the node was removed or not added, and the cluster gives no hint
  public static ExitCode run(
      NodeSettings settings,
      Function<NodeSettings, ForegroundNode> start,
      NodeLog log,
      String advice) {
    HeapSizing.start();
    ForegroundNode node = start.apply(settings);
    while (true) {
      node.awaitEnd();
      NodeSettings next = node.nextSettings();
      if (next == null) {
        return node.reportFailure(advice);
      }
      log.warn(node.server.expulsion().join().problem().message());
      node = start.apply(next);
    }
  }

  /// The settings with which the node starts again after the cluster has refused it; otherwise
  /// null.
  public @Nullable NodeSettings nextSettings() {
    if (!server.expulsion().isDone() || !settings.rejoins()) {
      return null;
    }
    Expulsion reason = server.expulsion().join();
    if (reason.former() != null) {
      return settings.returningTo(reason.former());
    }
    return reason.outdatesDirectory() ? settings : null;
  }

  private void awaitEnd() {
    CompletableFuture.anyOf(server.halted(), server.expulsion()).join();
    // The reply to the removal of this node may still be under way, so a removed node ends later.
    server.halted().copy().completeOnTimeout("", LAST_REPLIES_MILLIS, TimeUnit.MILLISECONDS).join();
    server.close();
  }

  private ExitCode reportFailure(String advice) {
    if (server.expulsion().isDone()) {
      Expulsion reason = server.expulsion().join();
      return report.fail(refusal(settings.id(), reason.problem(), advice(reason.kind(), advice)));
    }
    String reason = server.halted().join();
    boolean hasRemedy = reason.contains("; ");
    return report.failed(
        "node " + settings.id() + " stopped itself: " + reason,
        hasRemedy ? "" : "find the cause before you start it again");
  }

  private static String advice(RefusalKind kind, String otherwise) {
    return switch (kind) {
      case LOST_DISK ->
          "check --data-dir and that its volume is mounted; if the data are gone, add --rejoin";
      case OUTDATED -> OutdatedDirectory.ADVICE;
      case DIVERGED -> OutdatedDirectory.ADVICE_IF_DIVERGED;
      case DUPLICATE ->
          "correct --id; to copy a cluster, use 'raftctl snapshot restore' or 'raftctl recover'";
      default -> otherwise;
    };
  }

  static Problem refusal(NodeId id, Problem reason, String advice) {
    String message = "node %s does not belong to the cluster: %s".formatted(id, reason.message());
    return new Problem(ErrorCode.DENIED, message, reason.hint()).orHint(advice);
  }

  /// Ends the process with exit code 0 after a signal, which the JVM would not do by itself. If the
  /// node has stopped itself, the exit code does not change.
  private static void stopWithProcess(NodeServer server) {
    Runnable stop =
        () -> {
          server.close();
          if (!server.halted().isDone() && !server.expulsion().isDone()) {
            Runtime.getRuntime().halt(ExitCode.DONE.code());
          }
        };
    ProcessExit.keepExitCode();
    Runtime.getRuntime().addShutdownHook(new Thread(stop, "stop"));
  }
}
