package io.raftctl.lab.learn;

import io.raftctl.api.ClusterException;
import java.io.PrintStream;

/// Reports the failure of a line as the command line does, because expectations refer to its words
/// and exit codes.
public interface Failures {
  /// @return the exit code
  int report(ClusterException failure, PrintStream to);
}
