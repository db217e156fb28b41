package io.raftctl.cli.command;

import io.raftctl.cli.terminal.Console;
import io.raftctl.cli.terminal.Report;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import picocli.CommandLine.Model.CommandSpec;

/// `-o json|text`, which every command has.
public final class OutputOptions {
  private static final List<String> FORMATS = List.of("text", "json");

  /// The option in arguments that are separated by zero bytes.
  private static final Pattern JSON =
      Pattern.compile("(^|\0)(-o[=\0]?|--output[=\0])(?i:json)(\0|$)");

  private OutputOptions() {}

  static void declare(Syntax syntax) {
    syntax.parsed(
        "-o,--output",
        "FORMAT",
        FORMATS,
        "Output format: text or json (default: text).",
        OutputOptions::parse);
  }

  /// @param command a command whose arguments were parsed
  public static Report report(Console console, CommandSpec command) {
    return new Report(console, "json".equals(command.findOption("-o").getValue()));
  }

  /// Guesses the format from arguments that were not parsed, so that an error is in the requested
  /// format, too.
  public static Report report(Console console, List<String> arguments) {
    return new Report(console, JSON.matcher(String.join("\0", arguments)).find());
  }

  private static String parse(String text) {
    String format = text.toLowerCase(Locale.ROOT);
    if (!FORMATS.contains(format)) {
      throw new IllegalArgumentException("'" + text + "' is not a format; use text or json");
    }
    return format;
  }
}
