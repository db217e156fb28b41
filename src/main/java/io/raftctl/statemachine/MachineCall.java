package io.raftctl.statemachine;

import java.util.function.Supplier;

/// The kinds of calls to an [ExternalMachine].
public enum MachineCall {
  /// The start, with the restoring of the last state. It returns at once if the machine runs.
  START,
  COMMAND,
  QUERY,
  SNAPSHOT;

  /// Runs each call, and may limit its time.
  public interface Runner {
    Runner DIRECT =
        new Runner() {
          @Override
          public <T> T run(MachineCall kind, Supplier<T> call) {
            return call.get();
          }
        };

    <T> T run(MachineCall kind, Supplier<T> call);
  }
}
