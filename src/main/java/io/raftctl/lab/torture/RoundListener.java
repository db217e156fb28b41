package io.raftctl.lab.torture;

import io.raftctl.lab.linearizability.History;

/// Receives the results of each round during a run.
public interface RoundListener {
  /// A round has passed all checks.
  void round(Round round);

  /// The operations and faults of a round, even if it failed. Another call for the same round may
  /// follow, with an empty history.
  void history(History history);
}
