package io.raftctl.system.process;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// A shell in a session of its own, which reads from a pipe of this process. The first line is the
/// id of the guarded process. The end of the pipe means that this process is gone.
final class ShellWatchdog implements Watchdog {
  private static final String OWN_SESSION =
      "PATH=/usr/bin:/bin:$PATH; trap '' HUP INT QUIT TERM TSTP;"
          + " exec $(command -v setsid) /bin/sh -c \"$0\" raftctl-watchdog \"$@\"";

  /// The arguments are the signal for the guarded process, and the mark of the processes to kill.
  /// Only Linux shows the marks. Elsewhere the descendants are found by their parents.
  private static final String SCRIPT =
      """
      exec 2>/dev/null
      descendants() { for child in $(pgrep -P "$1"); do echo "$child"; descendants "$child"; done; }
      read -r guarded; read -r _
      others=
      [ -z "$2" ] || [ -e /proc/$$ ] || others=$(descendants "$guarded")
      kill -s "$1" "$guarded" $others
      [ -z "$2" ] || for round in 1 2 3; do
        kill -s KILL $(grep -l "$2" /proc/[0-9]*/environ | cut -d/ -f3)
      done
      """;

  private final Process shell;

  /// @param mark the text in the environment of each process to kill; empty for none
  ShellWatchdog(Signal signal, String mark) throws IOException {
    List<String> words = List.of("/bin/sh", "-c", OWN_SESSION, SCRIPT, signal.name(), mark);
    shell = new UserProgram(words, Map.of(), Path.of("")).startWithPipes();
    shell.getErrorStream().close();
  }

  @Override
  public void guard(long pid) {
    try {
      shell.getOutputStream().write((pid + "\n").getBytes(US_ASCII));
      shell.getOutputStream().flush();
    } catch (IOException e) {
      // Somebody has killed the watchdog.
    }
  }

  @Override
  public void close() {
    shell.destroyForcibly();
  }
}
