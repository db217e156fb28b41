package io.raftctl.cli;

import io.raftctl.api.ExitCode;
import io.raftctl.cli.command.OutputOptions;
import io.raftctl.cli.terminal.Console;
import io.raftctl.cli.terminal.Report;
import io.raftctl.cli.terminal.StandardOutput;
import io.raftctl.process.RawText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.locks.LockSupport;

/// The entry point on Java 25. It hands the command line to [Raftctl].
public final class Main {
  /// Java replaces bytes that are not text by this character.
  private static final char REPLACEMENT = '\uFFFD';

  /// Added to our exit codes if the launcher waits for them, so that it can tell them from Java's
  /// own.
  private static final int LAUNCHER_CODE_OFFSET = 64;

  private Main() {}

  /// Runs one command and exits with its code.
  public static void main(String[] args) {
    // Numbers and dates in the output look the same in every country, because scripts read them.
    Locale.setDefault(Locale.US);
    // No option uses these features of picocli, and their classes would delay each command.
    System.setProperty("picocli.disable.closures", "true");
    System.setProperty("picocli.converters.excludes", "java.sql.*,java.time.*");
    // Netty's flight recorder events would add 50 ms to each start.
    System.setProperty("io.netty.jfr.enabled", "false");
    // Otherwise Netty looks for a network card, and warns on standard error if there is none.
    System.setProperty("io.netty.machineId", "00:00:00:00:00:01");
    Long launcher = Long.getLong("raftctl.attended");
    if (launcher != null) {
      Thread.ofPlatform().daemon().start(() -> endWith(launcher));
    }
    StandardOutput out = new StandardOutput();
    Console console = Console.ofProcess(out);
    ExitCode code = run(console, List.of(args));
    console.out().flush();
    String failure = out.failure();
    boolean reported = code != ExitCode.DONE && code != ExitCode.NEGATIVE;
    if (failure != null && !reported) {
      Report report = OutputOptions.report(console, List.of(args));
      code =
          report.failed(
              "cannot write to standard output: " + failure,
              "check the disk or the program that reads it");
    }
    System.exit(code.code() + (launcher == null ? 0 : LAUNCHER_CODE_OFFSET));
  }

  /// Ends this process once the launcher that waits for it was killed.
  private static void endWith(long launcher) {
    LockSupport.parkNanos(1_000_000_000); // Most commands are over by then.
    ProcessHandle.of(launcher).ifPresent(process -> process.onExit().join());
    Runtime.getRuntime().halt(LAUNCHER_CODE_OFFSET + ExitCode.FAILED.code());
  }

  /// Reads the original bytes of the arguments if Java has replaced some of them.
  private static ExitCode run(Console console, List<String> arguments) {
    boolean replaced = arguments.stream().anyMatch(word -> word.indexOf(REPLACEMENT) >= 0);
    List<String> exact = replaced ? originalsOf(arguments) : arguments;
    for (int i = 0; i < exact.size(); i++) {
      if (!exact.get(i).equals(arguments.get(i)) && RawText.isText(exact.get(i))) {
        return OutputOptions.report(console, arguments)
            .misused(
                "the locale does not allow all characters of the arguments", "set LC_ALL=C.UTF-8");
      }
    }
    return new Raftctl(console).run(exact);
  }

  /// The arguments in [RawText]; unchanged if the system does not show the original bytes.
  private static List<String> originalsOf(List<String> arguments) {
    try {
      List<String> line = RawText.split(Files.readAllBytes(Path.of("/proc/self/cmdline")));
      int first = line.size() - arguments.size();
      return first < 0 ? arguments : line.subList(first, line.size());
    } catch (IOException e) {
      return arguments;
    }
  }
}
