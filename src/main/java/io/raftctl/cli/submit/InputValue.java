package io.raftctl.cli.submit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftctl.api.ClusterException;
import io.raftctl.api.CommandSize;
import io.raftctl.cli.command.Options;
import io.raftctl.cli.terminal.Console;
import io.raftctl.cli.terminal.TextInput;
import io.raftctl.store.request.Bytes;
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
  private static final int BYTES_MAX = CommandSize.BYTES_MAX + 1;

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
    byte[] bytes = new TextInput(in).readNBytes(BYTES_MAX);
    if (bytes.length == 0) {
      throw ClusterException.usage("standard input is empty", "write '' for an empty value");
    }
    if (bytes.length == BYTES_MAX) {
      return new String(bytes, UTF_8); // Too large for every node, whose refusal names its limit.
    }
    String text = Bytes.wrap(bytes).exactText();
    if (text == null) {
      throw ClusterException.usage("standard input is not UTF-8 text", TextInput.STORE_ADVICE);
    }
    return text.replaceFirst("\r?\n\\z", "");
  }
}
