package io.raftctl.api;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Times as people write them: `500ms`, `0.5s`, `2m`, `1h`, `1d`.
public final class Times {
  private static final Pattern SHAPE =
      Pattern.compile("([0-9]{1,9}(?:\\.[0-9]{1,3})?)(ms|s|m|h|d)");

  /// More hours may not fit into a number of nanoseconds.
  private static final Duration IN_SCRIPTS_MAX = Duration.ofHours(1_000_000);

  private Times() {}

  /// A time in a script, where a number without a unit means seconds.
  public static Duration of(String text) {
    Duration time = parse(text.matches("[0-9.]+") ? text + "s" : text).orElse(null);
    if (time == null) {
      throw ClusterException.usage("'" + text + "' is not a time", "write it like 500ms, 5s or 2m");
    }
    if (time.compareTo(IN_SCRIPTS_MAX) > 0) {
      throw ClusterException.usage(
          "'" + text + "' is longer than " + IN_SCRIPTS_MAX.toHours() + "h", "");
    }
    return time;
  }

  /// A time with its unit; nothing if the text is not one.
  public static Optional<Duration> parse(String text) {
    Matcher shape = SHAPE.matcher(text);
    if (!shape.matches()) {
      return Optional.empty();
    }
    return Optional.of(Duration.of(micros(shape.group(1), shape.group(2)), ChronoUnit.MICROS));
  }

  /// The microseconds of a decimal number of `ms`, `s`, `m`, `h` or `d`.
  public static long micros(String number, String unit) {
    long unitMicros =
        switch (unit) {
          case "ms" -> 1_000;
          case "s" -> 1_000_000;
          case "m" -> 60_000_000;
          case "h" -> 3_600_000_000L;
          default -> 86_400_000_000L;
        };
    return new BigDecimal(number)
        .multiply(BigDecimal.valueOf(unitMicros))
        .min(BigDecimal.valueOf(Long.MAX_VALUE))
        .longValue();
  }

  /// Uses seconds for whole seconds.
  public static String text(Duration time) {
    return time.toNanos() % 1_000_000_000 == 0
        ? time.toSeconds() + "s"
        : millisText(time.toNanos() / 1000);
  }

  /// Always uses milliseconds, as the simulator does: `20ms`, `0.5ms`, `1234.567ms`.
  public static String millisText(long micros) {
    return BigDecimal.valueOf(micros, 3).stripTrailingZeros().toPlainString() + "ms";
  }
}
