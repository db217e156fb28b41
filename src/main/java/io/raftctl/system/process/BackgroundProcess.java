package io.raftctl.system.process;

import io.raftctl.system.OperatingSystem;
import java.lang.ProcessBuilder.Redirect;
import java.util.List;
import java.util.stream.Stream;

/// Starts processes that the keys and signals of this process's terminal must not reach.
public final class BackgroundProcess {
  /// A standard input that ends at once.
  public static final Redirect NO_INPUT = Redirect.from(Redirect.DISCARD.file());

  /// Runs a command in a session of its own, so that no signal to the process group of its parent
  /// reaches it. `timeout` and a closed terminal send such signals. macOS has no `setsid`, but
  /// Perl.
  private static final String OWN_SESSION =
      "command -v setsid >/dev/null && exec setsid \"$@\"; command -v perl >/dev/null && exec perl"
          + " -MPOSIX -e 'setsid; exec { $ARGV[0] } @ARGV' \"$@\"; exec \"$@\"";

  private BackgroundProcess() {}

  /// A process that ends with this one. Its standard input is a pipe, whose end tells it to end.
  public static ProcessBuilder attached(List<String> command) {
    return ignoring("INT TSTP", command);
  }

  /// A process that outlives this one and its terminal.
  public static ProcessBuilder detached(List<String> command) {
    return ignoring("INT TSTP HUP", command).redirectInput(NO_INPUT);
  }

  /// @param signals those of the terminal, which a process without a session of its own shares
  private static ProcessBuilder ignoring(String signals, List<String> command) {
    if (OperatingSystem.WINDOWS.isCurrent()) {
      // Java gives a process with redirected streams a hidden console of its own.
      return new ProcessBuilder(WindowsCommandLine.quoted(command));
    }
    Stream<String> shell =
        Stream.of("/bin/sh", "-c", "trap '' " + signals + "; " + OWN_SESSION, "sh");
    return new ProcessBuilder(Stream.concat(shell, command.stream()).toList());
  }
}
