package io.raftctl.cli.command;

import java.util.List;
import picocli.CommandLine.Model.OptionSpec;

/// `--consistency` of the commands that read.
public final class ConsistencyOption {
  private static final List<String> WORDS = List.of("linearizable", "lease", "stale");

  private final OptionSpec option;

  public ConsistencyOption(Syntax syntax) {
    String description =
        "linearizable: a majority confirms the read (default); lease: only the leader, by its"
            + " clock; stale: any node, however old its state is.";
    option = syntax.parsed("--consistency", "HOW", WORDS, description, ConsistencyOption::parse);
  }

  /// `linearizable`, `lease` or `stale`.
  public String value() {
    return Options.valueOr(option, "linearizable");
  }

  public boolean stale() {
    return value().equals("stale");
  }

  private static String parse(String text) {
    if (WORDS.contains(text)) {
      return text;
    }
    throw new IllegalArgumentException(
        "'" + text + "' is not a consistency; use linearizable, lease or stale");
  }
}
