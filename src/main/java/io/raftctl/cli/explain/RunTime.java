package io.raftctl.cli.explain;

import io.raftctl.api.Times;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A moment of a run, in microseconds since its start. As text it is a number of seconds, which a
/// unit may follow: `12.3s`, `450ms`, `2m`. The clock of a page shows `12.300 s`, and its address
/// has `#t=12.300000`.
final class RunTime {
  private static final Pattern SHAPE =
      Pattern.compile(
          "(?:(?:.*[#&])?t=)?([0-9]{1,9}(?:\\.[0-9]{1,9})?) ?(ms|s|m|h)?(?:&.*| of [0-9.]+ s)?");

  private RunTime() {}

  /// @throws IllegalArgumentException if the text is not a time
  static long parse(String text) {
    Matcher shape = SHAPE.matcher(text);
    if (!shape.matches()) {
      throw new IllegalArgumentException(
          "'" + text + "' is not a moment of a run, such as 450ms, 12.3s or 12.3");
    }
    return Times.micros(shape.group(1), Objects.requireNonNullElse(shape.group(2), "s"));
  }

  /// The time since an event, such as `12.3s ago`.
  static String ago(long micros) {
    if (micros < 120_000_000) {
      return BigDecimal.valueOf(micros, 6).setScale(1, RoundingMode.HALF_UP) + "s ago";
    }
    long minutes = micros / 60_000_000;
    return minutes < 100 ? minutes + "m ago" : minutes / 60 + "h ago";
  }

  /// The exact time, in a form that [#parse] takes.
  static String text(long micros) {
    return BigDecimal.valueOf(micros, 6).toPlainString() + "s";
  }
}
