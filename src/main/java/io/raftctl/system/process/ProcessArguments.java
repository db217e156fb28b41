package io.raftctl.system.process;

import io.raftctl.system.OperatingSystem;
import io.raftctl.system.ProcFiles;
import io.raftctl.system.RawText;
import io.raftctl.system.Win32;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.IntStream;

/// The arguments of this process as its caller gave them, before Java's launcher changed them.
public final class ProcessArguments {
  /// Java replaces bytes that are not text by this character.
  private static final char REPLACEMENT = '\uFFFD';

  private ProcessArguments() {}

  /// The original arguments, in [RawText]; unchanged if the system does not show them.
  ///
  /// @param given those of the main method
  public static List<String> original(List<String> given) {
    if (OperatingSystem.WINDOWS.isCurrent()) {
      return onWindows(given);
    }
    if (given.stream().noneMatch(word -> word.indexOf(REPLACEMENT) >= 0)) {
      return given;
    }
    try {
      List<String> line = RawText.split(Files.readAllBytes(ProcFiles.path("self/cmdline")));
      int first = line.size() - given.size();
      return first < 0 ? given : line.subList(first, line.size());
    } catch (IOException e) {
      return given;
    }
  }

  /// Whether the locale has made Java lose characters. Java could then open no file with these
  /// characters in its name either.
  public static boolean exceedLocale(List<String> given, List<String> original) {
    return !OperatingSystem.WINDOWS.isCurrent()
        && IntStream.range(0, given.size())
            .anyMatch(
                i -> !original.get(i).equals(given.get(i)) && RawText.isText(original.get(i)));
  }

  /// `java.exe` replaces each character outside the system's code page by a similar one or by `?`,
  /// and expands `*` to the names of files. A put would store other text than the user's.
  private static List<String> onWindows(List<String> given) {
    List<String> line = WindowsCommandLine.split(Win32.stringAt(Win32.call("GetCommandLineW")));
    int jar = line.indexOf(System.getProperty("java.class.path"));
    // With -cp, as from an old Java or in a test, the arguments stay as they are.
    return jar > 0 && line.get(jar - 1).equals("-jar") ? line.subList(jar + 1, line.size()) : given;
  }
}
