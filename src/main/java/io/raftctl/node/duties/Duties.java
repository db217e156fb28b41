package io.raftctl.node.duties;

import io.raftctl.health.Duty;
import io.raftctl.health.DutyReport;
import io.raftctl.node.time.NodeClock;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/// Collects the reports on all duties of a node. Any thread may call.
public final class Duties {
  private final NodeClock clock;
  private final List<Supplier<Optional<DutyReport>>> sources = new CopyOnWriteArrayList<>();

  public Duties(NodeClock clock) {
    this.clock = clock;
  }

  /// Adds a part that learns of its failures. Several parts may share a duty.
  public DutyState add(Duty duty) {
    DutyState state = new DutyState(duty, clock::steadyNanos);
    sources.add(state::report);
    return state;
  }

  /// Adds a part that is measured at each request, because it may be unable to report itself.
  public void add(Supplier<Optional<DutyReport>> source) {
    sources.add(source);
  }

  /// One report for each duty that is failing or behind.
  public List<DutyReport> reports() {
    Map<Duty, DutyReport> reports = new EnumMap<>(Duty.class);
    sources.forEach(source -> source.get().ifPresent(it -> reports.putIfAbsent(it.duty(), it)));
    return List.copyOf(reports.values());
  }
}
