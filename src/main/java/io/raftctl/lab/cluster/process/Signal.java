package io.raftctl.lab.cluster.process;

import io.raftctl.api.ClusterException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// A signal of the operating system.
public enum Signal {
  HUP,
  INT,
  QUIT,
  TERM,
  USR1,
  USR2,
  ALRM,
  KILL,
  STOP,
  CONT;

  /// Advice for a failed start of the shell that sends signals.
  public static final String SHELL_HINT =
      "check that /bin/sh is executable, and that this user may start more processes";

  /// Sends the signal. Returns false if the process has ended, or if the signal could not be sent.
  public boolean sendTo(ProcessIdentity process) {
    Optional<ProcessHandle> running = process.running();
    if (running.isEmpty()) {
      return false;
    }
    return switch (this) {
      case TERM -> running.get().destroy();
      case KILL -> running.get().destroyForcibly();
      default -> sendByShell(process.pid());
    };
  }

  /// Sends the signal to those of the processes that run, if the system allows it.
  public void sendTo(List<ProcessHandle> processes) {
    for (ProcessHandle process : processes) {
      try {
        boolean _ = sendTo(ProcessIdentity.of(process));
      } catch (ClusterException e) {
        // No shell could be started.
      }
    }
  }

  /// Java can only end processes. The shell's `kill` can send all signals, and every system has it.
  private boolean sendByShell(long pid) {
    try {
      Process shell =
          new ProcessBuilder("/bin/sh", "-c", "kill -" + name() + " " + pid)
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .start();
      return shell.onExit().join().exitValue() == 0; // An interrupt does not end this wait.
    } catch (IOException e) {
      throw ClusterException.local(
          "cannot signal process " + pid + ": " + e.getMessage(), SHELL_HINT);
    }
  }
}
