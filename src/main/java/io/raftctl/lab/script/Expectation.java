package io.raftctl.lab.script;

import io.raftctl.api.ClusterException;
import java.util.List;

/// An expectation of a script about the previous line: `expect exit 4`, `expect OK`, `expect not
/// leader 3`.
///
/// Several blanks count as one, so that columns may have any width.
public sealed interface Expectation {
  /// The line ends with this exit code. Without such an expectation it must end with 0.
  record Exit(int code) implements Expectation {}

  /// The output of the line contains the text, or does not contain it.
  record Text(String text, boolean present) implements Expectation {}

  String WORD = "expect";

  /// @param words the words of the line, which begin with [#WORD]
  static Expectation of(List<String> words) {
    if (words.size() == 3 && words.get(1).equals("exit") && words.get(2).matches("[0-9]{1,3}")) {
      return new Exit(Integer.parseInt(words.get(2)));
    }
    boolean not = words.size() > 2 && words.get(1).equals("not");
    String text = plain(String.join(" ", words.subList(not ? 2 : 1, words.size())));
    if (text.isEmpty()) {
      throw ClusterException.usage(
          "expect needs a text or an exit code",
          "for example: expect OK, expect not OK, expect exit 4");
    }
    return new Text(text, !not);
  }

  /// The difference from the expectation, in a line; empty if it is met.
  ///
  /// @param line the line that the expectation is about
  default String complaint(String line, int exitCode, String written) {
    return switch (this) {
      case Exit(int code) ->
          code == exitCode
              ? ""
              : "'%s' ended with exit code %d, not %d".formatted(line, exitCode, code);
      case Text(String text, boolean present) ->
          plain(written).contains(text) == present
              ? ""
              : "the output of '%s' %s '%s'"
                  .formatted(line, present ? "does not contain" : "contains", text);
    };
  }

  private static String plain(String text) {
    return text.replaceAll("\\s+", " ").strip();
  }
}
