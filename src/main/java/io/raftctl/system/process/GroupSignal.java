package io.raftctl.system.process;

import io.raftctl.system.OperatingSystem;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Finds out whether the signal that ends this process has also reached its command.
///
/// Ctrl-C, timeout(1) and systemd signal the whole process group. A second signal would then break
/// off the command's cleanup. Java does not learn who else got a signal, so an idle shell in the
/// same group shows it: the signal ends that shell. On Windows, Ctrl-C and the closing of the
/// window always reach all processes of the console, so no shell is needed.
public final class GroupSignal implements AutoCloseable {
  /// Only SIGINT, SIGTERM and SIGHUP end the shell, or the end of its input.
  private static final List<String> IDLE =
      List.of(
          "/bin/sh",
          "-c",
          "trap '' QUIT USR1 USR2 ALRM TSTP TTIN TTOU; read -r _",
          "raftctl-signals");

  /// The sender may signal the processes one after the other.
  private static final Duration DELAY_MAX = Duration.ofMillis(100);

  /// An older signal is not the one that ends this process.
  private static final Duration AGE_MAX = Duration.ofSeconds(2);

  /// The exit code after a signal is this plus the number of the signal.
  private static final int SIGNALLED = 128;

  private record End(int exitCode, long nanos) {}

  /// Null on Windows.
  private final @Nullable Process shell;

  private final CompletableFuture<End> end;

  public GroupSignal() throws IOException {
    if (OperatingSystem.WINDOWS.isCurrent()) {
      shell = null;
      end = CompletableFuture.completedFuture(new End(0, 0));
      return;
    }
    shell = new UserProgram(IDLE, Map.of(), Path.of("")).startWithPipes();
    shell.getErrorStream().close();
    end = shell.onExit().thenApply(ended -> new End(ended.exitValue(), System.nanoTime()));
  }

  /// Tells which processes have just got a signal and do not ignore it. None has if the signal was
  /// for this process alone. Only Linux shows groups and ignored signals; on other systems all
  /// processes count.
  public Predicate<ProcessHandle> receivers() {
    if (!hasJustArrived()) {
      return _ -> shell == null;
    }
    long bit = 1L << (end.join().exitCode - SIGNALLED - 1);
    String group = ProcessStat.status(ProcessHandle.current().pid(), "NSpgid:");
    return process ->
        ProcessStat.status(process.pid(), "NSpgid:").equals(group)
            && (Long.parseUnsignedLong("0" + ProcessStat.status(process.pid(), "SigIgn:"), 16)
                    & bit)
                == 0;
  }

  /// Stops waiting for a signal, and returns whether the group has just got one.
  public boolean finish() {
    try {
      if (shell != null) {
        shell.getOutputStream().close();
      }
    } catch (IOException e) {
      // The shell has ended.
    }
    return hasJustArrived();
  }

  private boolean hasJustArrived() {
    End ended =
        end.copy().completeOnTimeout(null, DELAY_MAX.toMillis(), TimeUnit.MILLISECONDS).join();
    return ended != null
        && System.nanoTime() - ended.nanos < AGE_MAX.toNanos()
        && ended.exitCode > SIGNALLED;
  }

  @Override
  public void close() {
    if (shell != null) {
      shell.destroyForcibly();
    }
  }
}
