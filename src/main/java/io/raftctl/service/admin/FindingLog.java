package io.raftctl.service.admin;

import io.raftctl.api.NodeLog;
import io.raftctl.api.health.HealthFinding;
import io.raftctl.api.health.NodeFindings;
import io.raftctl.api.health.NodeHealth;
import io.raftctl.service.Background;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/// Logs each finding of a node's own report once it has lasted for two checks, and again when it
/// has ended.
public final class FindingLog {
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  private final Supplier<NodeHealth> report;
  private final NodeLog log;

  // Only one check runs at a time. Both sets have the names of findings.
  private Set<String> previous = Set.of();
  private final Set<String> logged = new TreeSet<>();

  public FindingLog(Supplier<NodeHealth> report, NodeLog log) {
    this.report = report;
    this.log = log;
  }

  public void start(Background background) {
    background.after(
        INTERVAL,
        () -> {
          check();
          start(background);
        });
  }

  void check() {
    Set<String> current = new TreeSet<>();
    for (HealthFinding finding : NodeFindings.of(report.get())) {
      String name =
          finding.kind().code() + (finding.node() == null ? "" : " at node " + finding.node());
      current.add(name);
      if (previous.contains(name) && logged.add(name)) {
        log.warn(
            "%s: %s %s".formatted(finding.kind().code(), finding.evidence(), finding.remedy()));
      }
    }
    logged.stream()
        .filter(name -> !current.contains(name))
        .forEach(name -> log.accept("no longer found: " + name));
    logged.retainAll(current);
    previous = current;
  }
}
