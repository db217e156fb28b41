package io.raftctl.cli.operator;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.Amounts;
import io.raftctl.api.ClusterException;
import io.raftctl.api.ExitCode;
import io.raftctl.api.Table;
import io.raftctl.api.status.ClusterStatus;
import io.raftctl.api.status.NodeReport;
import io.raftctl.cli.command.ClientOptions;
import io.raftctl.cli.command.Options;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.terminal.Report;
import io.raftctl.client.AdminClient;
import io.raftctl.client.ClusterClient;
import io.raftctl.health.ClusterHealth;
import io.raftctl.health.Measurements;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.OptionSpec;

/// `status`: shows the cluster, with one row for each node.
public final class StatusCommand extends Subcommand {
  /// Moves the cursor to the top and clears the screen.
  private static final String REPAINT = "\033[H\033[J";

  /// The leader's round trips are shown if one of them takes at least this long, because clients
  /// notice it.
  private static final long FAR_MICROS = 40_000;

  /// The fields of a node in the table, by their JSON names.
  private static final List<String> COLUMNS =
      List.of(
          "id",
          "address",
          "role",
          "term",
          "commitIndex",
          "appliedIndex",
          "lastIndex",
          "lag",
          "blocked",
          "reachable");

  /// Those that a narrow terminal does without, in this order.
  private static final List<String> OPTIONAL_COLUMNS = List.of("lastIndex", "appliedIndex", "term");

  private final OptionSpec watch = syntax.flag("--watch", "Refresh until Ctrl-C.");
  private final OptionSpec interval =
      syntax.duration("--interval", "Time between two refreshes (default: 1s).");
  private final OptionSpec wide =
      syntax.flag(
          "--wide",
          "Also show the version, data size and free space of each node, and the health.");
  private final ClientOptions client = new ClientOptions(syntax);

  @Override
  protected String help() {
    return """
    Show the nodes of the cluster.

    Exit code 1: there is no leader.

    Examples:
      raftctl status
      raftctl status --wide
      raftctl status --watch
      raftctl status -o json | jq -r .leader
    """;
  }

  @Override
  public ExitCode run(Report report) throws IOException {
    AdminClient cluster = client.admin(report.console());
    if (Options.isSet(watch)) {
      watch(cluster, report);
      return ExitCode.DONE;
    }
    ClusterStatus status = cluster.status();
    show(status, health(cluster), report);
    return status.leader() == null ? ExitCode.NEGATIVE : ExitCode.DONE;
  }

  /// Ends with the process, or when the output is closed.
  private void watch(AdminClient cluster, Report report) {
    Duration pause = Options.valueOr(interval, Duration.ofSeconds(1));
    String repaint = !report.json() && report.console().isTerminal() ? REPAINT : "";
    while (!report.console().isClosed()) {
      try {
        ClusterStatus status = cluster.status();
        ClusterHealth health = health(cluster);
        report.console().out().print(repaint);
        show(status, health, report);
      } catch (ClusterException e) {
        report.console().out().print(repaint);
        report.fail(e.problem());
      }
      report.console().out().flush();
      if (!ClusterClient.pause(pause)) {
        return; // The interrupt also ends a `repeat` of the prompt.
      }
    }
  }

  private @Nullable ClusterHealth health(AdminClient cluster) {
    return Options.isSet(wide) ? cluster.health() : null;
  }

  private static void show(ClusterStatus status, @Nullable ClusterHealth health, Report report) {
    if (report.json()) {
      JsonObject json = status.json();
      if (health != null) {
        json.put("health", health.json());
      }
      report.line(json);
      return;
    }
    String leader = status.leader() == null ? "no leader" : "leader " + status.leader();
    report.line("cluster " + status.cluster() + ", " + leader + ", term " + status.term());
    report.line(fittingTable(status, health, report.console().columns()));
    if (health != null) {
      report.line(
          health.quorum().summary()
              + (health.findings().isEmpty() ? "" : " 'raftctl explain' shows the problems."));
    }
    String earlier = status.earlierReleases();
    if (!earlier.isEmpty()) {
      report.line(earlier + "; the cluster uses new formats after the upgrade of all nodes");
    }
    String down = status.downWithOldFormats();
    if (!down.isEmpty()) {
      report.line(
          down + ", so the cluster cannot use new formats; start or remove the missing members");
    }
    for (NodeReport node : status.reports()) {
      if (node.id().equals(status.leader()) && isFar(node)) {
        report.line("round trips of the leader, node " + node.id() + ": " + roundTrips(node));
      }
      node.conditions().forEach(report::line);
    }
  }

  private static boolean isFar(NodeReport node) {
    return node.details().links().roundTripMicros().values().stream()
        .anyMatch(micros -> micros >= FAR_MICROS);
  }

  private static String roundTrips(NodeReport node) {
    return node.details().links().roundTripMicros().entrySet().stream()
        .map(peer -> "%d ms to node %s".formatted(peer.getValue() / 1_000, peer.getKey()))
        .collect(Collectors.joining(", "));
  }

  private static String fittingTable(
      ClusterStatus status, @Nullable ClusterHealth health, int width) {
    List<String> fields = new ArrayList<>(COLUMNS);
    for (String optional : OPTIONAL_COLUMNS) {
      if (!table(status, health, fields).fits(width)) {
        fields.remove(optional);
      }
    }
    return table(status, health, fields).toString(width);
  }

  private static Table table(
      ClusterStatus status, @Nullable ClusterHealth health, List<String> fields) {
    Stream<String> more = health == null ? Stream.empty() : Stream.of("VERSION", "DATA", "FREE");
    Table table =
        new Table(Stream.concat(fields.stream().map(StatusCommand::heading), more).toArray());
    for (ClusterStatus.Row node : status.nodes()) {
      JsonObject json = node.json();
      List<String> cells = new ArrayList<>(fields.stream().map(it -> cell(json.get(it))).toList());
      if (health != null) {
        cells.addAll(
            health
                .node(node.id())
                .map(it -> wideCells(it.measurements()))
                .orElse(List.of("-", "-", "-")));
      }
      table.row(cells.toArray());
    }
    return table;
  }

  private static List<String> wideCells(Measurements node) {
    Long free = node.space().freeBytes();
    return List.of(
        node.version(),
        Amounts.bytes(node.space().dataBytes()),
        free == null ? "-" : Amounts.bytes(free));
  }

  private static String heading(String field) {
    return field.replace("Index", "").toUpperCase(Locale.ROOT);
  }

  private static String cell(@Nullable Object value) {
    return switch (value) {
      case null -> "-";
      case Boolean yes -> yes ? "yes" : "no";
      default -> value.toString();
    };
  }
}
