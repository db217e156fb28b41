package io.raftctl.lab.torture;

import io.raftctl.lab.torture.nemesis.Fault;
import io.raftctl.lab.torture.workload.Workload;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/// The settings of a run.
///
/// @param rounds the number of rounds; empty if only `time` limits the run
/// @param time no round begins after it; null if only `rounds` limits the run
/// @param faults the faults to inject; each comes once before any is repeated
/// @param seed of the workload, and of the random order, nodes and durations of faults
/// @param workload of the clients whose history is checked
/// @param rate commands a second of all clients together
public record TorturePlan(
    OptionalInt rounds,
    @Nullable Duration time,
    List<Fault> faults,
    Workload workload,
    long seed,
    int rate) {
  private static final int ROUNDS_MAX = 100_000;
  private static final int RATE_MAX = 100_000;

  /// @throws IllegalArgumentException if a number is out of range
  public TorturePlan {
    faults = List.copyOf(faults);
    if (rounds.isPresent() && (rounds.getAsInt() < 1 || rounds.getAsInt() > ROUNDS_MAX)) {
      throw new IllegalArgumentException(
          "--rounds must be from 1 to " + ROUNDS_MAX + ", not " + rounds.getAsInt());
    }
    if (rate < 1 || rate > RATE_MAX) {
      throw new IllegalArgumentException("--rate must be from 1 to " + RATE_MAX + ", not " + rate);
    }
  }
}
