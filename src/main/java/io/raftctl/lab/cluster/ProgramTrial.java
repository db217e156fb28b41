package io.raftctl.lab.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftctl.api.ClusterException;
import io.raftctl.api.ErrorCode;
import io.raftctl.system.process.BackgroundProcess;
import io.raftctl.system.process.StartFailure;
import io.raftctl.system.process.UserProgram;
import io.raftctl.system.process.Watchdog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/// Checks that the program for the state machine can be run, before any node starts. A node would
/// refuse a broken program, too, but then the files of the new cluster would stay.
///
/// The program gets no input and should end at once. Only the exit codes of the shell for a missing
/// or unusable program count as a failure.
public final class ProgramTrial {
  private static final int NOT_EXECUTABLE = 126;
  private static final int NOT_FOUND = 127;
  private static final long SECONDS_MAX = 2;

  private ProgramTrial() {}

  /// @param directory the working directory of the program
  public static void require(String command, Path directory) {
    try {
      Process shell =
          UserProgram.ofTrial(command)
              .builder()
              .directory(directory.toFile())
              .redirectInput(BackgroundProcess.NO_INPUT)
              .redirectErrorStream(true) // A command with 2>&1 writes the reason to its output.
              .start();
      boolean ended = shell.waitFor(SECONDS_MAX, TimeUnit.SECONDS);
      if (!ended) {
        shell.descendants().forEach(ProcessHandle::destroyForcibly);
        shell.destroyForcibly();
      } else if (shell.exitValue() == NOT_FOUND || shell.exitValue() == NOT_EXECUTABLE) {
        // The shell complains last. It may be silent, as with 2>/dev/null.
        String reason =
            shell
                .inputReader(UTF_8)
                .lines()
                .filter(line -> !line.isBlank())
                .map(line -> StartFailure.correctShellError(line, directory))
                .reduce("exit code " + shell.exitValue(), (_, l) -> l);
        throw ClusterException.local(
            "the program '" + command + "' cannot be run: " + reason,
            "give another --exec; a relative path starts at " + directory);
      }
    } catch (IOException e) {
      throw ClusterException.local("cannot start a shell: " + e.getMessage(), Watchdog.START_HINT);
    } catch (InterruptedException e) {
      throw ClusterException.interrupted(ErrorCode.UNAVAILABLE);
    }
  }
}
