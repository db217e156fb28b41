package io.raftctl.cli.store;

import io.raftctl.cluster.Signal;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.OptionSpec;

/// The value of `--on-lost`: what happens to a command whose lock or election is lost.
///
/// @param kills whether the command and all that it has started are killed
/// @param signal a signal for the command alone; null for none
record OnLost(boolean kills, @Nullable Signal signal) {
  private static final String KILL = "kill";
  private static final String IGNORE = "ignore";
  private static final String SIGNAL = "signal:";
  private static final List<String> SIGNALS =
      List.of("HUP", "INT", "QUIT", "TERM", "USR1", "USR2", "STOP", "KILL");

  /// @param lost `lock` or `election`
  static OptionSpec option(String lost) {
    return OptionSpec.builder("--on-lost")
        .type(OnLost.class)
        .converters((ITypeConverter<OnLost>) OnLost::parse)
        .completionCandidates(List.of(KILL, SIGNAL + "TERM", IGNORE))
        .paramLabel("ACTION")
        .description(
            "What to do with the command if the %s is lost: kill, signal:NAME or ignore"
                    .formatted(lost)
                + " (default: kill).")
        .build();
  }

  static OnLost of(OptionSpec option) {
    return option.getValue() == null ? parse(KILL) : option.getValue();
  }

  private static OnLost parse(String text) {
    if (text.equals(KILL) || text.equals(IGNORE)) {
      return new OnLost(text.equals(KILL), null);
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
