package io.raftctl.system.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The system has refused to start a program. The message is the reason.
public final class StartFailure extends IOException {
  static final int NO_SUCH_FILE = 2; // ENOENT
  private static final int NO_PERMISSION = 13; // EACCES

  private static final int FIRST_LINE_BYTES_MAX = 256;
  private static final Pattern DASH_DENIAL =
      Pattern.compile("(.*\\bsh: [0-9]+: (?:exec: )?([^/:]+): )Permission denied");

  private final boolean isMissing;

  /// @param error the number of the system's error
  StartFailure(int error, String reason, UserProgram program) {
    boolean isMissing =
        error == NO_SUCH_FILE || (error == NO_PERMISSION && isMissingInPath(program));
    super(isMissing ? missing(program) : reason);
    this.isMissing = isMissing;
  }

  /// Corrects an error of dash, which says "Permission denied" instead of "not found" if `PATH` has
  /// a folder that the user may not search. Any other line is returned unchanged.
  ///
  /// @param directory the shell's working directory; empty for that of this process
  public static String correctShellError(String line, Path directory) {
    Matcher denial = DASH_DENIAL.matcher(line);
    if (!denial.matches()) {
      return line;
    }
    List<Path> candidates = candidates(denial.group(2), directory);
    // In such a folder, both `exists` and `notExists` are false.
    return candidates.stream().anyMatch(Files::exists)
            || candidates.stream().allMatch(Files::notExists)
        ? line
        : denial.group(1) + "not found";
  }

  /// If `PATH` has a folder that the user may not search, the system reports a missing program or
  /// interpreter as "Permission denied". Like bash, raftctl ignores such a folder.
  private static boolean isMissingInPath(UserProgram program) {
    return !program.words().getFirst().contains("/")
        && files(program).stream().allMatch(StartFailure::lacksOnlyItsInterpreter);
  }

  private static boolean lacksOnlyItsInterpreter(File script) {
    String line = script.isFile() && script.canExecute() ? firstLine(script) : "";
    return line.startsWith("#!")
        && !new File(line.substring(2).stripLeading().split("[ \t]", 2)[0]).exists();
  }

  /// The system reports a script's missing interpreter as if the script itself were missing.
  private static String missing(UserProgram program) {
    String line =
        files(program).stream()
            .filter(File::isFile)
            .findFirst()
            .map(StartFailure::firstLine)
            .orElse("");
    if (!line.startsWith("#!")) {
      return "there is no such program";
    }
    return line.endsWith("\r")
        ? "its #! line ends with a carriage return, so save the file with LF instead of CRLF"
        : "the interpreter in its #! line does not exist: " + line.substring(2).strip();
  }

  private static List<File> files(UserProgram program) {
    return candidates(program.words().getFirst(), program.directory()).stream()
        .map(Path::toFile)
        .filter(File::exists)
        .toList();
  }

  /// The paths that a program's name may refer to, in the order of `PATH`.
  private static List<Path> candidates(String name, Path directory) {
    String path = name.contains("/") ? "" : Objects.requireNonNullElse(System.getenv("PATH"), "");
    List<Path> candidates = new ArrayList<>();
    for (String folder : path.split(File.pathSeparator, -1)) {
      try {
        candidates.add(directory.resolve(folder).resolve(name));
      } catch (InvalidPathException e) {
        // The program may be in the next folder.
      }
    }
    return candidates;
  }

  /// Empty if the file cannot be read.
  private static String firstLine(File file) {
    try (InputStream bytes = Files.newInputStream(file.toPath())) {
      return new String(bytes.readNBytes(FIRST_LINE_BYTES_MAX), UTF_8).split("\n", -1)[0];
    } catch (IOException e) {
      return "";
    }
  }

  /// Whether the program, or its interpreter, does not exist.
  public boolean isMissing() {
    return isMissing;
  }
}
