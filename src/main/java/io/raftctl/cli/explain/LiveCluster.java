package io.raftctl.cli.explain;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonWriter;
import io.raftctl.api.Address;
import io.raftctl.api.Build;
import io.raftctl.api.ClusterException;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.ExitCode;
import io.raftctl.api.JsonData;
import io.raftctl.api.file.FileReplacement;
import io.raftctl.cli.terminal.Report;
import io.raftctl.client.AdminClient;
import io.raftctl.health.ClusterHealth;
import io.raftctl.health.Controls;
import io.raftctl.lab.cluster.directory.ClusterRegistry;
import io.raftctl.lab.page.explanation.ExplainedRun;
import io.raftctl.node.events.EventParser;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Explains a running cluster by its events and its health.
final class LiveCluster {
  private final AdminClient cluster;
  private final Report report;

  LiveCluster(AdminClient cluster, Report report) {
    this.cluster = cluster;
    this.report = report;
  }

  ExitCode explain(Subject subject) {
    ExplainedRun run = events();
    return printer(run).print(subject, run);
  }

  /// Either source is enough. The health may not arrive in time, and a node with users shows no
  /// events before it has had a leader. The health is asked last, because it overrules the events.
  ExitCode explain() {
    ExplainedRun run = new ExplainedRun();
    ClusterException withoutEvents = null;
    try {
      run = events();
    } catch (ClusterException e) {
      withoutEvents = e;
    }
    ClusterHealth health;
    try {
      health = health();
    } catch (ClusterException e) {
      if (withoutEvents != null) {
        throw withoutEvents;
      }
      return printer(run).print(new Subject.Cluster(), run);
    }
    if (withoutEvents != null && withoutEvents.is(ErrorCode.DENIED)) {
      throw new ClusterException(
          ErrorCode.DENIED,
          withoutEvents.problem().message(),
          "the events show all keys; 'raftctl explain --check' does without them");
    }
    if (withoutEvents != null && !withoutEvents.is(ErrorCode.UNAVAILABLE)) {
      throw withoutEvents;
    }
    printer(run).print(health, run);
    return ExitCode.DONE;
  }

  /// Shows the health alone.
  ///
  /// @param file where to save it, or null
  ExitCode check(boolean failsOnProblem, @Nullable String file) throws IOException {
    ClusterHealth health = health();
    if (file != null) {
      save(health, file);
    }
    if (report.json()) {
      report.line(JsonData.of("health", health.json()));
    } else {
      report.line(health.quorum().summary());
      Printer.printFindings(health, report);
      if (file != null) {
        report.line("saved " + file);
      }
    }
    boolean isHealthy = health.quorum().writesWork() && health.findings().isEmpty();
    return isHealthy || !failsOnProblem ? ExitCode.DONE : ExitCode.NEGATIVE;
  }

  private void save(ClusterHealth health, String file) throws IOException {
    JsonObject json =
        JsonData.of("savedAt", Instant.now().toString())
            .and("version", Build.version())
            .and("commit", Build.commit())
            .and("health", health.json());
    try (FileReplacement replacement =
        FileReplacement.of(report.console().directory().resolve(file))) {
      replacement
          .content()
          .write((JsonWriter.indent("  ").string().value(json).done() + "\n").getBytes(UTF_8));
      replacement.finishDurably();
    }
  }

  private ExplainedRun events() {
    EventParser parser = new EventParser();
    ExplainedRun run = new ExplainedRun();
    try {
      cluster.events().forEach(event -> run.accept(parser.parse(event)));
    } catch (IllegalArgumentException e) {
      throw ClusterException.local(
          "the events of the cluster are corrupt: " + e.getMessage(),
          "update the nodes and this raftctl to the same release");
    }
    return run;
  }

  private Printer printer(ExplainedRun run) {
    long now = run.atMicros();
    return new Printer(report, now, at -> RunTime.ago(now - at));
  }

  /// The endpoints may be those of a local cluster although no file of it has named them.
  private ClusterHealth health() {
    ClusterHealth health = cluster.health();
    List<Address> members =
        health.members().values().stream()
            .flatMap(address -> Stream.ofNullable(Address.endpointOrNull(address)))
            .toList();
    boolean isLocal =
        health.controls() == Controls.HOSTS
            && ClusterRegistry.ofUser(report.console().env()).list().stream()
                .anyMatch(local -> local.runsAt(members));
    return isLocal ? health.with(Controls.SHELL) : health;
  }
}
