package io.raftctl.lab.torture;

import io.raftctl.lab.linearizability.History;
import io.raftctl.lab.linearizability.Verdict;

/// The result of a run.
public sealed interface TortureResult {
  /// Every round kept every promise.
  record Passed() implements TortureResult {}

  /// A round broke a promise, and the run stopped.
  ///
  /// @param round the round's number
  /// @param what the broken promise, in one line
  /// @param evidence the data that the run leaves behind
  record Failed(int round, String what, Evidence evidence) implements TortureResult {}

  /// The history of a round is not linearizable, and the run stopped.
  ///
  /// @param history the round's operations and faults
  /// @param illegal the part of the history that shows it
  /// @param evidence as in [Failed]
  record NotLinearizable(int round, History history, Verdict.Illegal illegal, Evidence evidence)
      implements TortureResult {}

  /// The check of a round's history ran out of time or memory, and the run stopped.
  ///
  /// @param evidence as in [Failed]
  record Undecided(int round, Verdict.Unknown unknown, Evidence evidence)
      implements TortureResult {}
}
