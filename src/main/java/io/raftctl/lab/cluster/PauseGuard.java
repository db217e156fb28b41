package io.raftctl.lab.cluster;

import io.raftctl.api.ClusterException;
import io.raftctl.lab.cluster.process.ProcessIdentity;
import io.raftctl.lab.cluster.process.Signal;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;

/// Kills a paused process if this process is killed, because a paused process cannot detect the end
/// of its standard input.
///
/// The guard is a small shell that reads from a pipe of this process. A line ends the guard. The
/// end of the pipe without a line means that this process is gone. A signal that ends this process
/// and others, such as its process group, must not end the guard, too.
record PauseGuard(Process shell) {
  private static final String SCRIPT =
      "trap '' HUP INT TERM TSTP; read -r line || kill -KILL \"$1\"";

  static PauseGuard of(ProcessIdentity process) {
    List<String> command = List.of("/bin/sh", "-c", SCRIPT, "sh", Long.toString(process.pid()));
    try {
      return new PauseGuard(
          NodeProcess.inOwnSession("", command)
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .start());
    } catch (IOException e) {
      throw ClusterException.local(
          "cannot pause the node, because the shell that guards it does not start: "
              + e.getMessage(),
          Signal.SHELL_HINT);
    }
  }

  /// Called when the process runs again or has ended.
  void release() {
    try (OutputStream pipe = shell.getOutputStream()) {
      pipe.write('\n');
    } catch (IOException e) {
      // The guard has ended already.
    }
  }
}
