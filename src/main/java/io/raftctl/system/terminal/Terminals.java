package io.raftctl.system.terminal;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.raftctl.system.Libc;
import io.raftctl.system.OperatingSystem;
import io.raftctl.system.ProcFiles;
import io.raftctl.system.Win32;
import java.io.File;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Files;

/// Tells which standard streams of this process are terminals. Java reports only whether both input
/// and output are.
public final class Terminals {
  private static final int STD_INPUT_HANDLE = -10;
  private static final int STD_OUTPUT_HANDLE = -11;
  private static final int UTF_8_CODE_PAGE = 65001;

  private Terminals() {}

  public static boolean isInput() {
    return OperatingSystem.WINDOWS.isCurrent() ? isConsole(STD_INPUT_HANDLE) : isTerminal(0);
  }

  /// Whether standard input was redirected from a file.
  public static boolean isInputAFile() {
    return new File("/dev/stdin").isFile();
  }

  public static boolean isOutput() {
    return OperatingSystem.WINDOWS.isCurrent() ? isConsole(STD_OUTPUT_HANDLE) : isTerminal(1);
  }

  /// The width of the terminal to which the output goes; 0 if it is unknown. The system call for it
  /// has other numbers and conventions on each system, which `stty` knows.
  public static int outputColumns() {
    try {
      Process stty =
          new ProcessBuilder("stty", "size")
              .redirectInput(new File("/dev/tty"))
              .redirectError(ProcessBuilder.Redirect.DISCARD)
              .start();
      String rowsAndColumns = new String(stty.getInputStream().readAllBytes(), US_ASCII).strip();
      return Integer.parseInt(rowsAndColumns.substring(rowsAndColumns.indexOf(' ') + 1));
    } catch (IOException | NumberFormatException e) {
      return 0;
    }
  }

  private static boolean isConsole(int stream) {
    try (Arena arena = Arena.ofConfined()) {
      long handle = Win32.call("GetStdHandle", stream);
      return Win32.callForInt("GetConsoleMode", handle, arena.allocate(Integer.BYTES).address())
          != 0;
    }
  }

  /// Whether standard error is a terminal that understands escape sequences. Windows' console needs
  /// a special mode for them.
  public static boolean isError() {
    return !OperatingSystem.WINDOWS.isCurrent() && isTerminal(2);
  }

  private static boolean isTerminal(int descriptor) {
    try {
      // The first call of the C library would delay a short command.
      String device = Files.readSymbolicLink(ProcFiles.path("self/fd/" + descriptor)).toString();
      return device.startsWith("/dev/pts/")
          || device.startsWith("/dev/tty")
          || device.equals("/dev/console");
    } catch (IOException e) {
      return Libc.call("isatty", descriptor) == 1;
    }
  }

  /// Makes Windows' console show the output as UTF-8, until this process ends. The shell shares the
  /// console, so it gets its code page back.
  public static void useUtf8() {
    int before = OperatingSystem.WINDOWS.isCurrent() ? Win32.callForInt("GetConsoleOutputCP") : 0;
    if (before != 0 && before != UTF_8_CODE_PAGE) {
      Win32.call("SetConsoleOutputCP", UTF_8_CODE_PAGE);
      Runtime.getRuntime()
          .addShutdownHook(new Thread(() -> Win32.call("SetConsoleOutputCP", before), "code page"));
    }
  }
}
