package io.raftctl.service.admin;

import io.raftctl.api.NodeLog;
import io.raftctl.health.HealthFinding;
import io.raftctl.health.NodeFindings;
import io.raftctl.health.NodeHealth;
import java.util.Set;
import java.util.TreeSet;

/// Logs each finding of a node's own report once it has lasted for two checks, and again when it
/// has ended.
public final class FindingLog {
  private final NodeLog log;

  // Only one check runs at a time. Both sets have the names of findings.
  private Set<String> previous = Set.of();
  private final Set<String> logged = new TreeSet<>();

  public FindingLog(NodeLog log) {
    this.log = log;
  }

  public void check(NodeHealth own) {
    Set<String> current = new TreeSet<>();
    for (HealthFinding finding : NodeFindings.of(own)) {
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
