package io.raftctl.system.process;

import io.raftctl.system.OperatingSystem;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A program of the user, which inherits the state of the [InheritedState].
///
/// [ProcessBuilder] cannot pass on open files, signals, or bytes that are not text. So it serves
/// only on systems other than Linux, where a program gets just the caller's variables.
///
/// @param words the program and its arguments, in [RawText]
/// @param variables added to the caller's environment; an empty value removes a variable
/// @param directory the working directory; empty for that of this process
public record UserProgram(List<String> words, Map<String, String> variables, Path directory) {
  private static final boolean IS_LINUX = OperatingSystem.LINUX.isCurrent();

  /// Java gives the number and the text of a system error only in the message of the exception.
  private static final Pattern SYSTEM_ERROR =
      Pattern.compile("\\berror[=:] ?([0-9]+),? \\(?([^)]+)");

  /// A script for `sh -c`, or on Windows for `cmd.exe`.
  ///
  /// A node needs more open files than most callers allow, so Java raises its limit. The script
  /// gets the caller's limit back. For other programs, the launcher tells Java to keep the limit.
  public static UserProgram ofScript(String script, Map<String, String> variables) {
    if (OperatingSystem.WINDOWS.isCurrent()) {
      List<String> words =
          Stream.concat(WindowsCommandLine.SHELL.stream(), Stream.of(script)).toList();
      return new UserProgram(words, variables, Path.of(""));
    }
    String limit = InheritedState.CURRENT.openFilesMax();
    String reset = limit.isEmpty() ? "" : "ulimit -S -n " + limit + " 2>/dev/null; ";
    return new UserProgram(List.of("sh", "-c", reset + script), variables, Path.of(""));
  }

  /// The same script, but it runs in another directory.
  public static String inDirectory(String script, Path directory) {
    return OperatingSystem.WINDOWS.isCurrent()
        ? "cd /d \"%s\" && %s".formatted(directory, script)
        : "cd '%s' || exit; %s".formatted(directory.toString().replace("'", "'\\''"), script);
  }

  /// A script that ends with exit code 127 if its program does not exist, also on Windows.
  public static UserProgram ofTrial(String script) {
    String code = OperatingSystem.WINDOWS.isCurrent() ? " & if errorlevel 9009 exit 127" : "";
    return ofScript(script + code, Map.of());
  }

  /// The words of a program that succeeds on this system, whatever `PATH` is.
  public static List<String> doingNothing() {
    return OperatingSystem.WINDOWS.isCurrent()
        ? ofScript("exit 0", Map.of()).words
        : List.of("/bin/sh", "-c", ":");
  }

  /// Does the slow part of the first start in the background.
  public static void prepare() {
    if (IS_LINUX) {
      Thread.ofPlatform()
          .daemon()
          .start(() -> new Spawn(new UserProgram(List.of(), Map.of(), Path.of(""))).close());
    }
  }

  /// Starts the program with the caller's standard streams.
  ///
  /// @param input a file that replaces the standard input; null for none
  public Process start(@Nullable Path input) throws IOException {
    if (!IS_LINUX) {
      Redirect from = input == null ? Redirect.INHERIT : Redirect.from(input.toFile());
      return start(builder().inheritIO().redirectInput(from));
    }
    try (Spawn spawn = new Spawn(this)) {
      return spawn.withCallersStreams(input);
    }
  }

  /// Starts the program with pipes to this process as its standard streams.
  public Process startWithPipes() throws IOException {
    if (!IS_LINUX) {
      return start(builder());
    }
    try (Spawn spawn = new Spawn(this)) {
      return spawn.withPipes();
    }
  }

  /// A builder for a program that needs nothing of the caller except its variables.
  public ProcessBuilder builder() {
    Path folder = directory.toAbsolutePath();
    ProcessBuilder builder = new ProcessBuilder(words).directory(folder.toFile());
    InheritedState.CURRENT.applyTo(builder, variables);
    if (OperatingSystem.WINDOWS.isCurrent()) {
      List<String> line = new ArrayList<>(WindowsCommandLine.quoted(words));
      String path = Objects.requireNonNullElse(System.getenv("PATH"), "");
      line.set(0, WindowsCommandLine.located(words.getFirst(), folder, path));
      builder.command(line);
    }
    return builder;
  }

  private Process start(ProcessBuilder builder) throws IOException {
    try {
      return builder.start();
    } catch (IOException e) {
      Matcher error = SYSTEM_ERROR.matcher(String.valueOf(e.getMessage()));
      throw error.find()
          ? new StartFailure(Integer.parseInt(error.group(1)), error.group(2), this)
          : e;
    }
  }
}
