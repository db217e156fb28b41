package io.raftctl.cli.child;

import io.raftctl.api.ClusterException;
import io.raftctl.api.file.AtExit;
import io.raftctl.api.file.FileErrors;
import io.raftctl.cli.terminal.Console;
import io.raftctl.system.process.CommandMark;
import io.raftctl.system.process.GroupSignal;
import io.raftctl.system.process.StartFailure;
import io.raftctl.system.process.UserProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// One run of a user's command, with all processes that it starts.
///
/// If a signal ends this process first, the command is [ended][#end]. Any thread may call.
public final class CommandRun {
  /// The usual time that a command has to end by itself after a signal.
  public static final Duration GRACE = Duration.ofSeconds(5);

  // The exit codes of shells.
  private static final int NOT_EXECUTABLE = 126;
  private static final int NOT_FOUND = 127;

  private final Duration grace;
  private final GroupSignal groupSignal;
  private final CommandMark mark = new CommandMark();
  private final AtExit atExit = new AtExit("end-command", this::end);
  private volatile @Nullable Process process;
  private volatile boolean isAborted;

  // The fields below are guarded by this object.

  private boolean isRunning;

  /// Whether [#end] was called. The command does not start afterwards.
  private boolean ended;

  public CommandRun(Duration grace, GroupSignal groupSignal) {
    this.grace = grace;
    this.groupSignal = groupSignal;
  }

  /// Runs a command for an event, and waits until it ends.
  ///
  /// @param event the event, as the error names it
  /// @param advice what to do after a failure
  /// @param input the standard input of the command
  /// @throws ClusterException if the command cannot be run, or fails
  public static void runFor(
      String event,
      String advice,
      List<String> words,
      byte[] input,
      Map<String, String> variables,
      Console console)
      throws InterruptedException {
    int code;
    try (GroupSignal groupSignal = new GroupSignal()) {
      CommandRun run = new CommandRun(GRACE, groupSignal);
      var _ = run.start(words, variables, input, console);
      code = run.awaitEnd();
    } catch (ClusterException e) {
      throw ClusterException.local(event + ": " + e.problem().message(), advice);
    }
    if (code != 0) {
      throw ClusterException.local(
          "the command failed with exit code %d %s".formatted(code, event), advice);
    }
  }

  /// Starts the command with the streams of this process.
  ///
  /// @param variables added to the environment; an empty value removes a variable
  /// @throws ClusterException if it cannot be run. [#exitCode] has the exit code for that
  public Process start(List<String> words, Map<String, String> variables, Console console) {
    return launch(words, variables, null, console);
  }

  /// The same with other standard input. The command reads it from a temporary file, so it is
  /// complete even if raftctl is killed.
  public Process start(
      List<String> words, Map<String, String> variables, byte[] input, Console console) {
    try {
      Path file = Files.createTempFile("raftctl-", ".input");
      try {
        Files.write(file, input, StandardOpenOption.WRITE); // After a truncation, ext4 would flush.
        Process started = launch(words, variables, file, console);
        // Windows cannot delete the file while the command has it open.
        var _ = started.onExit().thenRun(file.toFile()::delete);
        return started;
      } finally {
        var _ = file.toFile().delete(); // The command has opened it.
      }
    } catch (IOException e) {
      throw FileErrors.failed("cannot write the command's input to a temporary file", e);
    }
  }

  private synchronized Process launch(
      List<String> words, Map<String, String> variables, @Nullable Path input, Console console) {
    if (ended || !atExit.set()) {
      throw ClusterException.local("the command was not run, because raftctl got a signal", "");
    }
    console.out().flush(); // So that its output comes after ours.
    try {
      groupSignal.watch();
      isRunning = true;
      Process started =
          new UserProgram(words, mark.addedTo(variables), console.directory()).start(input);
      process = started;
      return started;
    } catch (IOException e) {
      release();
      ClusterException failure =
          ClusterException.local(
              "cannot run '%s': %s".formatted(words.getFirst(), e.getMessage()),
              "check that the program exists and may be run");
      failure.initCause(e);
      throw failure;
    }
  }

  /// The exit code that a shell returns if it cannot run a command.
  ///
  /// @param failure thrown by [#start]
  public static int exitCode(ClusterException failure) {
    return failure.getCause() instanceof StartFailure e && e.isMissing()
        ? NOT_FOUND
        : NOT_EXECUTABLE;
  }

  /// Finds the processes of the command.
  public CommandMark mark() {
    return mark;
  }

  /// Waits for the started command, and returns its exit code. After a signal, it also waits for
  /// the processes that the command has started.
  public int awaitEnd() throws InterruptedException {
    int code = Objects.requireNonNull(process).waitFor();
    release();
    return code;
  }

  /// Whether a signal to this process has ended the command, whose exit code then says nothing
  /// about its work.
  public synchronized boolean wasInterrupted() {
    return ended || isAborted;
  }

  /// Ends the run. It waits for a call of [#end], which holds the monitor until it is over.
  private synchronized void release() {
    if (isRunning && groupSignal.hasArrived()) {
      end(); // The signal has ended the command before this process has noticed it.
    }
    atExit.unset();
    isRunning = false;
  }

  /// The command and all running processes that it has started. Parents come before their children.
  public List<ProcessHandle> processes() {
    return mark.processes(process);
  }

  /// Sends SIGTERM to the command and to all processes that it has started. Kills them if some
  /// still run after the grace period. A second call only waits for the end of the first.
  ///
  /// A shell does not pass the signal on to the program that it runs: it ends at once, or with a
  /// trap after that program. So that program gets the signal, too. Processes that have got a
  /// signal together with this one get no second one.
  public synchronized void end() {
    if (ended) {
      return;
    }
    ended = true;
    List<ProcessHandle> all = processes();
    Predicate<ProcessHandle> signalled = isRunning ? groupSignal.receivers() : _ -> false;
    all.stream().filter(signalled.negate()).forEach(ProcessHandle::destroy);
    CompletableFuture<?>[] ends =
        all.stream().map(ProcessHandle::onExit).toArray(CompletableFuture[]::new);
    try {
      CompletableFuture.allOf(ends).get(grace.toMillis(), TimeUnit.MILLISECONDS);
      return;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException e) {
      // Some of them still run.
    }
    kill();
    all.forEach(ProcessHandle::destroyForcibly);
  }

  /// Lets the command finish its work, and kills it after the grace period. A command that has got
  /// a signal together with this process is [ended][#end] instead.
  public void drain() throws InterruptedException {
    Process running = process;
    if (running == null || hasGotSignal(running)) {
      end();
    } else if (!running.waitFor(grace)) {
      abort();
    }
  }

  /// Kills the command at once. It counts as [interrupted][#wasInterrupted].
  public void abort() {
    isAborted = true;
    kill();
  }

  private synchronized boolean hasGotSignal(Process running) {
    return isRunning && groupSignal.receivers().test(running.toHandle());
  }

  /// Kills the command and all that it has started.
  public void kill() {
    mark.kill(process);
  }
}
