package io.raftctl.cli.store;

import io.raftctl.cli.command.Options;
import io.raftctl.cli.command.Syntax;
import io.raftctl.system.process.Signal;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.OptionSpec;

/// The value of `--on-lost`: what happens to a command whose lock or election is lost.
///
/// @param kills whether the command and all that it has started are killed
/// @param signal a signal for the command alone; null for none
record OnLost(boolean kills, @Nullable Signal signal) {
  static final OnLost KILLING = new OnLost(true, null);

  private static final String KILL = "kill";
  private static final String IGNORE = "ignore";
  private static final String SIGNAL = "signal:";
  private static final List<String> SIGNALS =
      List.of("HUP", "INT", "QUIT", "TERM", "USR1", "USR2", "STOP", "KILL");

  /// @param lost `lock` or `election`
  static OptionSpec option(Syntax syntax, String lost) {
    String description =
        "What to do with the command if the "
            + lost
            + " is lost: kill, signal:NAME or ignore (default: kill).";
    List<String> words = List.of(KILL, SIGNAL + "TERM", IGNORE);
    return syntax.parsed("--on-lost", "ACTION", words, description, OnLost::parse);
  }

  static OnLost of(OptionSpec option) {
    return Options.valueOr(option, KILLING);
  }

  private static OnLost parse(String text) {
    if (text.equals(KILL) || text.equals(IGNORE)) {
      return new OnLost(text.equals(KILL), null);
    }
    if (text.startsWith(SIGNAL) && !Signal.canBeHandled()) {
      throw new IllegalArgumentException("signals do not exist on Windows; use kill or ignore");
    }
    if (text.startsWith(SIGNAL) && SIGNALS.contains(text.substring(SIGNAL.length()))) {
      return new OnLost(false, Signal.valueOf(text.substring(SIGNAL.length())));
    }
    throw new IllegalArgumentException(
        "'%s' is not an action; use kill, ignore, or signal: with one of %s"
            .formatted(text, String.join(", ", SIGNALS)));
  }

  boolean ignores() {
    return !kills && signal == null;
  }
}
