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
///
/// One shell serves a series of commands.
public final class GroupSignal implements AutoCloseable {
  /// Only SIGINT, SIGTERM and SIGHUP end the shell, or the end of its input. It answers each line.
  private static final List<String> IDLE =
      List.of(
          "/bin/sh",
          "-c",
          "trap '' QUIT USR1 USR2 ALRM TSTP TTIN TTOU; while read -r _; do echo; done",
          "raftctl-signals");

  /// The sender may signal the processes one after the other.
  private static final Duration DELAY_MAX = Duration.ofMillis(100);

  /// An older signal is not the one that ends this process.
  private static final Duration AGE_MAX = Duration.ofSeconds(2);

  /// The exit code after a signal is this plus the number of the signal.
  private static final int SIGNALLED = 128;

  private record End(int exitCode, long nanos) {}

  /// Null on Windows, and before the first command.
  private volatile @Nullable Process shell;

  private volatile CompletableFuture<End> end = CompletableFuture.completedFuture(new End(0, 0));

  /// Call this before each command. It starts the shell, unless that still runs.
  public void watch() throws IOException {
    if (OperatingSystem.WINDOWS.isCurrent() || !end.isDone()) {
      return;
    }
    close();
    Process started = new UserProgram(IDLE, Map.of(), Path.of("")).startWithPipes();
    shell = started;
    end = started.onExit().thenApply(ended -> new End(ended.exitValue(), System.nanoTime()));
    started.getErrorStream().close();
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

  /// Whether the group has just got a signal. It does not wait for one.
  public boolean hasArrived() {
    return !answers() && hasJustArrived();
  }

  private boolean answers() {
    Process asked = shell;
    if (asked == null) {
      return false;
    }
    try {
      asked.getOutputStream().write('\n');
      asked.getOutputStream().flush();
      return asked.getInputStream().read() >= 0;
    } catch (IOException e) {
      return false; // The shell has ended.
    }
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
    Process running = shell;
    if (running != null) {
      running.destroyForcibly();
    }
  }
}
