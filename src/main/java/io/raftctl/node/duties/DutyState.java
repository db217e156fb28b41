package io.raftctl.node.duties;

import io.raftctl.health.Duty;
import io.raftctl.health.DutyReport;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Whether one part of a node does its duty. Any thread may call.
public final class DutyState {
  private record Problem(long sinceNanos, String error) {}

  private final Duty duty;
  private final LongSupplier nanos;
  private volatile @Nullable Problem problem;

  DutyState(Duty duty, LongSupplier nanos) {
    this.duty = duty;
    this.nanos = nanos;
  }

  /// @param error must contain no keys or values
  public void failed(String error) {
    Problem earlier = problem;
    problem =
        new Problem(
            earlier == null || earlier.error.isEmpty() ? nanos.getAsLong() : earlier.sinceNanos,
            error);
  }

  /// The duty is behind, without an error.
  public void waits(Duration time) {
    if (problem == null) {
      problem = new Problem(nanos.getAsLong() - time.toNanos(), "");
    }
  }

  public void succeeded() {
    problem = null;
  }

  public Optional<DutyReport> report() {
    return Optional.ofNullable(problem)
        .map(it -> new DutyReport(duty, (nanos.getAsLong() - it.sinceNanos) / 1_000_000, it.error));
  }
}
