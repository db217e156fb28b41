package io.raftctl.storage.log;

import java.util.regex.Pattern;

/// The names of the log's files: `log-00000001` and so on.
public final class SegmentName {
  /// A segment that is being created.
  public static final String TEMPORARY = "segment.tmp";

  private static final Pattern PATTERN = Pattern.compile("log-[0-9]{8,10}");
  private static final Pattern REPAIR = Pattern.compile("repair-[0-9]{8,10}");
  private static final Pattern SPARE = Pattern.compile("spare-[0-9]{8,10}");

  private SegmentName() {}

  public static String of(long number) {
    return "log-" + padded(number);
  }

  /// With eight digits at least.
  private static String padded(long number) {
    String digits = Long.toString(number);
    return "0".repeat(Math.max(0, 8 - digits.length())) + digits;
  }

  /// Whether a file is a segment.
  public static boolean is(String name) {
    return PATTERN.matcher(name).matches();
  }

  /// The number in the name of a segment or of a repair note.
  static long number(String name) {
    return Long.parseLong(name, name.indexOf('-') + 1, name.length(), 10);
  }

  /// The name of a removed segment that is kept for reuse ([SpareSegments]).
  static String ofSpare(long number) {
    return "spare-" + padded(number);
  }

  /// Whether a file is a spare segment.
  public static boolean isSpare(String name) {
    return SPARE.matcher(name).matches();
  }

  /// The name of the note that a segment is being repaired ([RepairNotes]).
  static String ofRepair(long number) {
    return "repair-" + padded(number);
  }

  /// Whether a file is a repair note.
  static boolean isRepair(String name) {
    return REPAIR.matcher(name).matches();
  }
}
