package io.raftctl.cli.child;

import io.raftctl.api.ClusterException;
import io.raftctl.cli.command.Options;
import io.raftctl.cli.command.Syntax;
import io.raftctl.system.process.UserProgram;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// The parameter for a command of the user, which stands after `--`. [CommandRun] runs it.
public final class ChildCommand {
  private static final String LABEL = "CMD";

  private final PositionalParamSpec words;

  /// @param index the number of parameters before the command
  public ChildCommand(Syntax syntax, int index, String description) {
    words = syntax.parameter(index + "..*", "0..*", LABEL, description);
  }

  /// The command with its arguments; empty without one.
  ///
  /// @throws ClusterException if a word stands before the `--`. It may be a mistake, such as a
  ///   second key, and must not be run
  public List<String> words() {
    List<String> given = Options.all(words);
    if (given.isEmpty()) {
      return List.of();
    }
    long after =
        words.command().commandLine().getParseResult().originalArgs().stream()
            .dropWhile(argument -> !argument.equals("--"))
            .skip(1)
            .count();
    if (given.size() > after) {
      throw ClusterException.usage(
          "unexpected argument '" + given.getFirst() + "'", "put -- before a command");
    }
    UserProgram.prepare();
    return given;
  }

  /// The number of the last arguments that are a command of the user. They may have any bytes.
  public static int wordCount(CommandSpec parsed) {
    for (PositionalParamSpec parameter : parsed.positionalParameters()) {
      if (parameter.paramLabel().equals(LABEL)) {
        return parameter.stringValues().size();
      }
    }
    return 0;
  }
}
