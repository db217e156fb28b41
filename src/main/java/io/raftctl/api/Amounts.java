package io.raftctl.api;

import java.util.List;

/// Rounded sizes and times for people.
public final class Amounts {
  private static final List<String> UNITS = List.of("B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB");

  private Amounts() {}

  /// Such as `1.5MiB`. It has no space, so it stays one column of a table.
  public static String bytes(long bytes) {
    if (bytes < 1024) {
      return bytes + "B";
    }
    int unit = (63 - Long.numberOfLeadingZeros(bytes)) / 10;
    return "%.1f%s".formatted((double) bytes / (1L << (10 * unit)), UNITS.get(unit));
  }

  /// Such as `350 ms` or `10 min`.
  public static String millis(long millis) {
    if (millis < 2_000) {
      return millis + " ms";
    }
    if (millis < 120_000) {
      return Math.round(millis / 1e3) + " s";
    }
    return millis < 7_200_000
        ? Math.round(millis / 6e4) + " min"
        : Math.round(millis / 3.6e6) + " h";
  }
}
