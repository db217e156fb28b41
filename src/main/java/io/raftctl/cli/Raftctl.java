package io.raftctl.cli;

import io.raftctl.api.ClusterException;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.ExitCode;
import io.raftctl.api.Problem;
import io.raftctl.api.file.FileErrors;
import io.raftctl.cli.child.ChildCommand;
import io.raftctl.cli.command.OutputOptions;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.terminal.Console;
import io.raftctl.cli.terminal.Report;
import io.raftctl.lab.script.Nearest;
import io.raftctl.lab.script.ProcessCluster;
import io.raftctl.storage.StorageException;
import io.raftctl.system.RawText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.PicocliException;
import picocli.CommandLine.UnmatchedArgumentException;

/// Runs command lines: finds the command, parses its arguments, runs it, and turns each failure
/// into one line and an exit code.
///
/// Only the model of the chosen command is built, because building the others would delay each
/// command.
public final class Raftctl {
  /// Matches spans of time, too, so that a negative one is reported as a wrong value and not as an
  /// unknown option.
  private static final Pattern NUMBER = Pattern.compile("-[0-9]+(\\.[0-9]+)?(ms|s|m|h|d)?");

  /// The options with which other tools choose the format of their output.
  private static final List<String> OTHER_OUTPUT_OPTIONS =
      List.of("--json", "--format", "--write-out", "-w");

  private static final List<String> LEADING_OPTIONS =
      List.of(
          "-e",
          "--endpoints",
          "--timeout",
          "-o",
          "--output",
          "--secret-file",
          "--tls-ca",
          "--tls-cert",
          "--tls-key",
          "--token-file",
          "--user",
          "--password-file");

  private final Console console;

  public Raftctl(Console console) {
    this.console = console;
  }

  /// @param written the arguments without the program's name
  public ExitCode run(List<String> written) {
    List<String> arguments = withCommandFirst(written);
    if (arguments.isEmpty()) {
      Help.printStart(console.err());
      return ExitCode.USAGE;
    }
    String name =
        switch (arguments.getFirst()) {
          case "-h", "--help" -> "help";
          case "-V", "--version" -> "version";
          default -> arguments.getFirst();
        };
    List<String> rest = arguments.subList(1, arguments.size());
    Subcommand command = Subcommands.create(name);
    if (command != null) {
      return run(name, command, rest);
    }
    Report report = OutputOptions.report(console, rest);
    return name.startsWith("-")
        ? report.misused(
            LEADING_OPTIONS.contains(optionName(name))
                ? "the command is missing"
                : "only client options, such as -e, may come before the command",
            "see 'raftctl help'")
        : unknown(name, report);
  }

  /// Client options may come before the command, as for etcdctl. Endpoints without a command open
  /// the prompt, as for redis-cli.
  private static List<String> withCommandFirst(List<String> arguments) {
    int end = 0;
    boolean hasEndpoints = false;
    while (end < arguments.size() && LEADING_OPTIONS.contains(optionName(arguments.get(end)))) {
      String name = optionName(arguments.get(end));
      hasEndpoints |= name.equals("-e") || name.equals("--endpoints");
      end += name.equals(arguments.get(end)) ? 2 : 1;
    }
    List<String> ordered = new ArrayList<>(arguments);
    if (end < arguments.size()) {
      ordered.addFirst(ordered.remove(end));
    } else if (hasEndpoints) {
      ordered.addFirst("prompt");
    }
    return ordered;
  }

  /// An option without its attached value.
  private static String optionName(String argument) {
    return argument.startsWith("--")
        ? argument.split("=", 2)[0]
        : argument.substring(0, Math.min(2, argument.length()));
  }

  static ExitCode unknown(String name, Report report) {
    return report.misused("unknown command '" + name + "'", commandHint(name));
  }

  private static String commandHint(String unknown) {
    if (ProcessCluster.hasVerb(unknown)) {
      return "it works at the prompt of a local cluster, which 'raftctl local-cluster attach'"
          + " opens";
    }
    return unknown.equals("attach")
        ? "did you mean 'local-cluster attach'?"
        : Nearest.hint(unknown, Subcommands.names(), "see 'raftctl help'");
  }

  ExitCode run(String name, Subcommand command, List<String> written) {
    List<String> arguments = command.normalized(written);
    CommandLine parser;
    try {
      parser = parse(command.spec(name), arguments);
    } catch (ClusterException e) {
      return OutputOptions.report(console, arguments).fail(e.problem());
    }
    if (parser.isUsageHelpRequested()) {
      Help.print(parser, console);
      return ExitCode.DONE;
    }
    CommandSpec spec = parser.getCommandSpec();
    Console recommending = console.wording(ClusterOptions.of(spec).wording(console.wording()));
    return run(name, command, OutputOptions.report(recommending, spec));
  }

  /// Gives the options and parameters of a command their values.
  ///
  /// @throws ClusterException if the arguments are wrong
  static CommandLine parse(CommandSpec spec, List<String> arguments) {
    CommandLine parser = new CommandLine(spec);
    refuseUnknownOptions(spec, arguments);
    // An unmatched argument that looks like an option is a negative number at this point.
    parser.setUnmatchedOptionsArePositionalParams(true);
    parser.setExpandAtFiles(false); // A value may begin with @.
    try {
      parser.parseArgs(arguments.toArray(String[]::new));
    } catch (ParameterException e) {
      Throwable cause = e.getCause();
      throw cause == null || isRefusal(cause) ? misused(spec.name(), e) : internalError(cause);
    }
    if (parser.isUsageHelpRequested()) {
      refuseHelpAsData(spec, arguments);
    }
    List<String> own = arguments.subList(0, arguments.size() - ChildCommand.wordCount(spec));
    if (!parser.isUsageHelpRequested() && !own.stream().allMatch(RawText::isText)) {
      throw ClusterException.usage("an argument is not UTF-8 text", bytesAdvice(spec.name()));
    }
    return parser;
  }

  /// In `put K -h` and `lock NAME df -h`, the help with exit code 0 would look like a success.
  private static void refuseHelpAsData(CommandSpec spec, List<String> arguments) {
    boolean followsKey =
        List.of("put", "cas", "incr", "submit").contains(spec.name())
            && !spec.positionalParameters().getFirst().stringValues().isEmpty();
    if (followsKey || (ChildCommand.wordCount(spec) > 0 && !arguments.contains("--"))) {
      throw ClusterException.usage(
          spec.name() + ": nothing was done, because an argument asks for the help",
          "put -- before arguments that start with '-', or " + helpHint(spec.name()));
    }
  }

  private static String bytesAdvice(String command) {
    return List.of("put", "get", "del", "cas", "submit").contains(command)
        ? "for a value use 'raftctl put K --file FILE', and for a key 'raftctl txn' with putBase64,"
            + " getBase64 or delBase64"
        : "use a name in UTF-8";
  }

  /// Refuses an argument that looks like an option, but is neither a known one nor a number.
  private static void refuseUnknownOptions(CommandSpec spec, List<String> arguments) {
    for (String argument : arguments) {
      if (argument.equals("--")) {
        return;
      }
      boolean looksLikeOne = argument.length() > 1 && argument.startsWith("-");
      if (looksLikeOne && !NUMBER.matcher(argument).matches() && !isOption(spec, argument)) {
        throw unknownOption(spec, argument);
      }
    }
  }

  private static boolean isOption(CommandSpec spec, String argument) {
    for (String name : optionNames(spec)) {
      boolean isShort = name.length() == 2 && spec.findOption(name).arity().max() > 0;
      if (argument.equals(name) || argument.startsWith(isShort ? name : name + "=")) {
        return true;
      }
    }
    return false;
  }

  private static ClusterException unknownOption(CommandSpec spec, String unknown) {
    String help = helpHint(spec.name());
    String other =
        spec.positionalParameters().isEmpty()
            ? help
            : "put -- before arguments that start with '-', or " + help;
    String option = unknown.replaceFirst("=.*", "");
    return ClusterException.usage(
        spec.name() + ": unknown option '" + unknown + "'",
        OTHER_OUTPUT_OPTIONS.contains(option) && isOption(spec, "-o")
            ? "use -o json for JSON"
            : option.equals("--stale") && isOption(spec, "--consistency")
                ? "use --consistency stale"
                : Nearest.hint(option, optionNames(spec), other));
  }

  /// Runs a command whose arguments were parsed. Any unchecked exception except a
  /// [StorageException] is an internal error, and is never reported as wrong usage.
  private static ExitCode run(String name, Subcommand command, Report report) {
    try {
      return command.run(report);
    } catch (ClusterException e) {
      return report.fail(e.is(ErrorCode.USAGE) ? e.problem().orHint(helpHint(name)) : e.problem());
    } catch (IOException e) {
      return report.fail(FileErrors.problem(e));
    } catch (StorageException e) {
      return report.failed(e.finding(), e.hint(false));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return report.failed("interrupted", "");
    } catch (RuntimeException e) {
      return report.fail(internalError(e).problem());
    }
  }

  /// Whether the converter of an option has refused a value. Our converters throw an
  /// [IllegalArgumentException] then, and those of picocli an exception of picocli.
  private static boolean isRefusal(Throwable cause) {
    return cause instanceof IllegalArgumentException || cause instanceof PicocliException;
  }

  private static ClusterException internalError(Throwable e) {
    return ClusterException.local(
        "internal error: " + e, "please report it, and include the command that you ran");
  }

  private static String helpHint(String command) {
    return "see 'raftctl " + command + " --help'";
  }

  private static ClusterException misused(String name, ParameterException e) {
    if (e instanceof UnmatchedArgumentException unmatched) {
      String first = unmatched.getUnmatched().getFirst();
      return ClusterException.usage(name + ": unexpected argument '" + first + "'", helpHint(name));
    }
    // The message of our own converters is better than that of the parser.
    Throwable cause = e.getCause() instanceof IllegalArgumentException own ? own : e;
    String reason =
        decapitalized(String.valueOf(cause.getMessage()))
            .replaceFirst("is not an? (int|long)$", "is not a whole number");
    String option = e.getArgSpec() instanceof OptionSpec spec ? spec.longestName() : "";
    String message = name + ": " + (reason.contains(option) ? "" : option + ": ") + reason;
    return new ClusterException(Problem.of(ErrorCode.USAGE, message).orHint(helpHint(name)));
  }

  private static List<String> optionNames(CommandSpec spec) {
    List<String> names = new ArrayList<>(spec.optionsMap().keySet());
    names.addAll(spec.negatedOptionsMap().keySet());
    return names;
  }

  private static String decapitalized(String message) {
    return message.substring(0, 1).toLowerCase(Locale.ROOT) + message.substring(1);
  }
}
