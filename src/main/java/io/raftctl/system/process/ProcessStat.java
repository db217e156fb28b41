package io.raftctl.system.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.raftctl.system.ProcFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Optional;

/// A part of `/proc/PID/stat`, by which Linux describes a process.
///
/// @param state a letter, such as `T` for a process that was stopped by a signal
/// @param startTicks the time from the boot of the system to the start of the process
/// @param isInForeground whether its terminal sends Ctrl-C to its process group
record ProcessStat(char state, long startTicks, boolean isInForeground) {
  // The fields after the name of the program. They begin with the state, the third field.
  private static final int GROUP = 5 - 3;
  private static final int GROUP_OF_TERMINAL = 8 - 3;
  private static final int START_TICKS = 22 - 3;

  /// Nothing if the process has ended, or if the system is not Linux.
  static Optional<ProcessStat> of(long pid) {
    try {
      String stat = Files.readString(ProcFiles.path(pid + "/stat"), ISO_8859_1);
      // The name is in parentheses, and may contain spaces and parentheses.
      String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
      boolean isInForeground = fields[GROUP].equals(fields[GROUP_OF_TERMINAL]);
      return Optional.of(
          new ProcessStat(
              fields[0].charAt(0), Long.parseLong(fields[START_TICKS]), isInForeground));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /// A value of `/proc/PID/status`; empty if it is unknown.
  ///
  /// @param name with its colon
  static String status(long pid, String name) {
    try {
      return Files.readAllLines(ProcFiles.path(pid + "/status"), ISO_8859_1).stream()
          .filter(line -> line.startsWith(name))
          .map(line -> line.substring(name.length()).strip())
          .findFirst()
          .orElse("");
    } catch (IOException e) {
      return "";
    }
  }
}
