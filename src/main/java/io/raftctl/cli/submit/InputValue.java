package io.raftctl.cli.submit;

import io.raftctl.api.ClusterException;
import io.raftctl.api.CommandSize;
import io.raftctl.api.file.FileErrors;
import io.raftctl.cli.command.Options;
import io.raftctl.cli.terminal.Console;
import io.raftctl.system.file.MalformedTextException;
import io.raftctl.system.file.TextReader;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// Reads all of standard input as one value, for `put K -`.
public final class InputValue {
  /// The end of the description of a parameter that may be `-`.
  public static final String HELP = "; in a shell, - reads it from standard input.";

  /// More than any node takes.
  private static final int CHARS_MAX = CommandSize.BYTES_MAX + 1;

  private InputValue() {}

  /// The words that were given. One of them may be `-` for standard input, but not the first one,
  /// which is the key. At a prompt and in scripts, `-` is an ordinary value.
  public static List<String> words(CommandSpec command, Console console) throws IOException {
    List<PositionalParamSpec> parameters = command.positionalParameters();
    List<String> words = new ArrayList<>();
    long inputs = console.hasInput() ? Options.inputs(command) : 0;
    boolean read = false;
    for (int i = 0; i < parameters.size(); i++) {
      String value = parameters.get(i).getValue();
      if (value == null) {
        continue;
      }
      boolean input = value.equals("-") && inputs-- > 0 && i > 0;
      if (input && read) {
        throw ClusterException.usage(
            "only one value can be standard input", "write -- before a value that is a dash");
      }
      read |= input;
      words.add(input ? read(console.in()) : value);
    }
    return words;
  }

  /// The text without one line end at its end, so that `echo v | raftctl put k -` stores `v`.
  ///
  /// @throws ClusterException if the stream holds no value. An empty stream may come from a command
  ///   that failed, and must not replace a stored value
  private static String read(InputStream in) throws IOException {
    String text;
    try {
      text = new TextReader(in, "standard input").readAtLeast(CHARS_MAX);
    } catch (MalformedTextException e) {
      throw ClusterException.usage(
          FileErrors.reason(e), "store other bytes with 'raftctl put K --file FILE'");
    }
    if (text.isEmpty()) {
      throw ClusterException.usage("standard input is empty", "write '' for an empty value");
    }
    // The rest of a longer text is unread. Each node refuses it, and names its limit.
    return text.length() >= CHARS_MAX ? text : text.replaceFirst("\r?\n\\z", "");
  }
}
