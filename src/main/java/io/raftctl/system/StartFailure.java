package io.raftctl.system;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.util.Objects;

/// The system has refused to start a program. The message is the reason.
public final class StartFailure extends IOException {
  static final int NO_SUCH_FILE = 2; // ENOENT

  private static final int FIRST_LINE_BYTES_MAX = 256;

  private final int error;

  /// @param error the number of the system's error
  StartFailure(int error, String reason, UserProgram program) {
    super(error == NO_SUCH_FILE ? missing(program) : reason);
    this.error = error;
  }

  /// The system reports a script's missing interpreter as if the script itself were missing.
  private static String missing(UserProgram program) {
    String line = firstLine(program);
    if (!line.startsWith("#!")) {
      return "there is no such program";
    }
    return line.endsWith("\r")
        ? "its #! line ends with a carriage return, so save the file with LF instead of CRLF"
        : "the interpreter in its #! line does not exist: " + line.substring(2).strip();
  }

  /// Empty if there is no such file.
  private static String firstLine(UserProgram program) {
    String name = program.words().getFirst();
    String path = name.contains("/") ? "" : Objects.requireNonNullElse(System.getenv("PATH"), "");
    for (String folder : path.split(File.pathSeparator, -1)) {
      try (InputStream file =
          Files.newInputStream(program.directory().resolve(folder).resolve(name))) {
        return new String(file.readNBytes(FIRST_LINE_BYTES_MAX), UTF_8).split("\n", -1)[0];
      } catch (IOException | InvalidPathException e) {
        // The program may be in the next folder.
      }
    }
    return "";
  }

  /// Whether the program, or its interpreter, does not exist.
  public boolean isMissing() {
    return error == NO_SUCH_FILE;
  }
}
