package io.raftctl.system.process;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// A shell in a session of its own, which reads from a pipe of this process. Each line names the
/// guarded process or the mark of the processes to kill. The end of the pipe means that this
/// process is gone.
final class ShellWatchdog implements Watchdog {
  private static final String OWN_SESSION =
      "PATH=/usr/bin:/bin:$PATH; trap '' HUP INT QUIT TERM TSTP;"
          + " exec $(command -v setsid) /bin/sh -c \"$0\" raftctl-watchdog \"$@\"";

  /// The argument is the signal for the guarded process. Only Linux shows the marks. Elsewhere the
  /// descendants are found by their parents.
  private static final String SCRIPT =
      """
      exec 2>/dev/null
      descendants() { for child in $(pgrep -P "$1"); do echo "$child"; descendants "$child"; done; }
      guarded= mark= others=
      while read -r kind value; do
        case $kind in pid) guarded=$value ;; mark) mark=$value ;; *) guarded= mark= ;; esac
      done
      [ -z "$mark" ] || [ -e /proc/$$ ] || others=$(descendants "$guarded")
      kill -s "$1" "$guarded" $others
      [ -z "$mark" ] || for round in 1 2 3; do
        kill -s KILL $(grep -l "$mark" /proc/[0-9]*/environ | cut -d/ -f3)
      done
      """;

  private final Process shell;

  ShellWatchdog(Signal signal) throws IOException {
    List<String> words = List.of("/bin/sh", "-c", OWN_SESSION, SCRIPT, signal.name());
    shell = new UserProgram(words, Map.of(), Path.of("")).startWithPipes();
    shell.getErrorStream().close();
  }

  @Override
  public void guardAll(CommandMark mark) {
    boolean _ = send("mark " + mark.text());
  }

  @Override
  public void guard(long pid) {
    boolean _ = send("pid " + pid);
  }

  @Override
  public boolean release() {
    return send("release");
  }

  /// Returns false if somebody has killed the watchdog.
  private boolean send(String line) {
    try {
      shell.getOutputStream().write((line + "\n").getBytes(US_ASCII));
      shell.getOutputStream().flush();
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  @Override
  public void close() {
    shell.destroyForcibly();
  }
}
