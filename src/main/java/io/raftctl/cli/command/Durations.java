package io.raftctl.cli.command;

import io.raftctl.api.FaultLimits;
import io.raftctl.api.Times;
import io.raftctl.store.request.Lease;
import java.time.Duration;
import picocli.CommandLine.Model.OptionSpec;

/// The times that options take, within their limits: `300ms`, `5s`, `1.5s`, `2m`.
public final class Durations {
  private static final String YEAR = "365d";

  private Durations() {}

  /// A time to live. Leases round it up to whole seconds.
  public static Duration parseTtl(String text) {
    return parse(text, Lease.TTL_SECONDS_MIN + "s", YEAR, "30s, 5m or 12h");
  }

  /// The time limit of a command that may run for long.
  public static Duration parseLong(String text) {
    return parse(text, YEAR);
  }

  /// A time to wait for something. Zero means a single attempt.
  public static Duration parseWait(String text) {
    return text.equals("0") ? Duration.ZERO : parse(text, "0s", YEAR, "30s, 5m or 12h");
  }

  /// Declares the option `--for` of a fault.
  public static OptionSpec ofFault(Syntax syntax) {
    return syntax.duration(
        "--for",
        "Return at once, and let the fault end by itself after this time.",
        text -> parse(text, FaultLimits.TIME_MAX.toHours() + "h"));
  }

  /// @throws IllegalArgumentException if the text is not a duration from 1 ms to 10 minutes
  public static Duration parse(String text) {
    return parse(text, "10m");
  }

  /// @throws IllegalArgumentException if the text is not a duration from 1 ms to `max`
  public static Duration parse(String text, String max) {
    return parse(text, "1ms", max, "300ms, 5s or 2m");
  }

  /// @param examples for the error message
  /// @throws IllegalArgumentException if the text is not a duration from `min` to `max`
  public static Duration parse(String text, String min, String max, String examples) {
    long millis = millis(text);
    if (millis >= millis(min) && millis <= millis(max)) {
      return Duration.ofMillis(millis);
    }
    throw new IllegalArgumentException(
        "'%s' is not a duration from %s to %s, such as %s".formatted(text, min, max, examples));
  }

  /// @return -1 if the text is not a duration
  private static long millis(String text) {
    return Times.parse(text).map(Duration::toMillis).orElse(-1L);
  }
}
