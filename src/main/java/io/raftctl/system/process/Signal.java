package io.raftctl.system.process;

import io.raftctl.system.OperatingSystem;
import io.raftctl.system.Win32;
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

  /// The right to call `NtSuspendProcess` and `NtResumeProcess`.
  private static final int PROCESS_SUSPEND_RESUME = 0x800;

  /// Whether programs can handle signals. On Windows, [#TERM] kills a process like [#KILL], [#STOP]
  /// and [#CONT] suspend and resume it, and the others cannot be sent.
  public static boolean canBeHandled() {
    return !OperatingSystem.WINDOWS.isCurrent();
  }

  /// Sends the signal. Returns false if the process has ended, or if the signal could not be sent.
  public boolean sendTo(ProcessIdentity process) {
    Optional<ProcessHandle> running = process.running();
    if (running.isEmpty()) {
      return false;
    }
    return switch (this) {
      case TERM -> running.get().destroy();
      case KILL -> running.get().destroyForcibly();
      default -> canBeHandled() ? sendByShell(process.pid()) : sendOnWindows(process.pid());
    };
  }

  /// Sends the signal to those of the processes that run, if the system allows it.
  public void sendTo(List<ProcessHandle> processes) {
    for (ProcessHandle process : processes) {
      boolean _ = sendTo(ProcessIdentity.of(process));
    }
  }

  private boolean sendOnWindows(long pid) {
    if (this != STOP && this != CONT) {
      return false;
    }
    String function = this == STOP ? "NtSuspendProcess" : "NtResumeProcess";
    return Win32.withProcess(pid, PROCESS_SUSPEND_RESUME, it -> Win32.callForInt(function, it), -1)
        == 0;
  }

  /// Java can only end processes. The shell's `kill` can send all signals.
  private boolean sendByShell(long pid) {
    try {
      Process shell =
          new ProcessBuilder("/bin/sh", "-c", "kill -" + name() + " " + pid)
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .start();
      return shell.onExit().join().exitValue() == 0; // An interrupt does not end this wait.
    } catch (IOException e) {
      return false;
    }
  }
}
