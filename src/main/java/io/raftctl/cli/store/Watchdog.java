package io.raftctl.cli.store;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.raftctl.api.ClusterException;
import io.raftctl.lab.cluster.process.Signal;
import io.raftctl.process.UserProgram;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// Does to a command what `--on-lost` says if this process dies, by SIGKILL or by a crash. Nobody
/// renews the lease then.
///
/// The watchdog is a shell in a session of its own, which reads from a pipe of this process. The
/// first line is the command's process id. The end of the pipe means that this process is gone.
final class Watchdog implements AutoCloseable {
  private static final String OWN_SESSION =
      "PATH=/usr/bin:/bin:$PATH; trap '' HUP INT QUIT TERM TSTP;"
          + " exec $(command -v setsid) /bin/sh -c \"$0\" raftctl-watchdog \"$@\"";

  /// The arguments are the signal for the command, and the mark of the processes to kill.
  private static final String SCRIPT =
      """
      exec 2>/dev/null
      read -r command; read -r _
      [ -z "$1" ] || kill -s "$1" "$command"
      [ -z "$2" ] || for round in 1 2 3; do
        kill -s KILL $(grep -l "$2" /proc/[0-9]*/environ | cut -d/ -f3)
      done
      """;

  private final Process shell;

  /// @param mark the text that the environment of each process of the command contains
  Watchdog(OnLost onLost, String mark) {
    Signal signal = onLost.kills() ? Signal.KILL : onLost.signal();
    List<String> words =
        List.of(
            "/bin/sh",
            "-c",
            OWN_SESSION,
            SCRIPT,
            signal == null ? "" : signal.name(),
            onLost.kills() ? mark : "");
    try {
      shell = new UserProgram(words, Map.of(), Path.of("")).startWithPipes();
      shell.getErrorStream().close();
    } catch (IOException e) {
      throw ClusterException.local(
          "the command was not run, because the shell that guards it does not start: "
              + e.getMessage(),
          Signal.SHELL_HINT);
    }
  }

  void guard(Process command) {
    try {
      shell.getOutputStream().write((command.pid() + "\n").getBytes(US_ASCII));
      shell.getOutputStream().flush();
    } catch (IOException e) {
      // Somebody has killed the watchdog.
    }
  }

  /// Ends the watchdog without an effect on the command.
  @Override
  public void close() {
    shell.destroyForcibly();
  }
}
