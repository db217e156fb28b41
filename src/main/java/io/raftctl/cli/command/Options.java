package io.raftctl.cli.command;

import io.raftctl.api.ClusterException;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.Problem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// Reads and checks the values of the options and parameters that [Syntax] has declared.
public final class Options {
  private Options() {}

  /// Reads settings of the command line or the environment.
  @FunctionalInterface
  public interface Reader<T, E extends Exception> {
    /// @throws IllegalArgumentException if a value is wrong. The message says why, and after its
    ///   last semicolon what to do
    T read() throws E;
  }

  /// Reads settings, and ends the command as wrong usage if a value is wrong.
  ///
  /// @param reader only parses values and checks their ranges, because an
  ///   [IllegalArgumentException] of anything else would be reported as wrong usage, too
  public static <T, E extends Exception> T read(Reader<T, E> reader) throws E {
    try {
      return reader.read();
    } catch (IllegalArgumentException e) {
      throw wrong(String.valueOf(e.getMessage()));
    }
  }

  /// Parses the value of one setting, and ends the command as wrong usage if the value is wrong.
  ///
  /// @param source the option or the variable that has the value, for the message
  /// @param parser throws an [IllegalArgumentException] for a wrong value, as a [Reader] does
  public static <T> T parse(String source, String value, Function<String, T> parser) {
    try {
      return parser.apply(value);
    } catch (IllegalArgumentException e) {
      throw wrong(source + ": " + e.getMessage());
    }
  }

  private static ClusterException wrong(String message) {
    return new ClusterException(Problem.of(ErrorCode.USAGE, message));
  }

  /// The name of a file in an option, else in its environment variable; empty if neither is set.
  ///
  /// @throws ClusterException if the option is empty: `--tls-ca "$CA"` without a value for `CA`
  ///   must not run the command without TLS
  public static String file(OptionSpec option, Map<String, String> env) {
    String given = option.getValue();
    if (given != null && given.isEmpty()) {
      throw ClusterException.usage(option.longestName() + " is empty", "name a file");
    }
    return given != null ? given : env.getOrDefault(variable(option), "");
  }

  /// The number of parameters `-` that stand for standard input. After a `--`, a `-` is an ordinary
  /// value. The command line must have been parsed.
  public static long inputs(CommandSpec spec) {
    List<String> arguments =
        spec.commandLine().getParseResult().originalArgs().stream()
            .takeWhile(argument -> !argument.equals("--"))
            .toList();
    return IntStream.range(0, arguments.size())
        .filter(at -> arguments.get(at).equals("-"))
        .filter(at -> at == 0 || !takesValue(spec.optionsMap().get(arguments.get(at - 1))))
        .count();
  }

  private static boolean takesValue(@Nullable OptionSpec option) {
    return option != null && option.arity().max() > 0;
  }

  /// Refuses two options that name the same file, as one would overwrite the other's output.
  public static void requireDifferentFiles(Path directory, OptionSpec one, OptionSpec other) {
    String first = one.getValue();
    String second = other.getValue();
    if (first != null
        && second != null
        && areSame(directory.resolve(first), directory.resolve(second))) {
      throw ClusterException.usage(
          "%s and %s name the same file".formatted(one.longestName(), other.longestName()),
          "give each a file of its own");
    }
  }

  /// Refuses options that the chosen action of a command does not use. Without their effect, the
  /// action would not do what the user wants.
  ///
  /// @param action the parameter that selects the action
  /// @param hint what to do instead
  public static void refuse(PositionalParamSpec action, String hint, OptionSpec... options) {
    CommandSpec command = action.command();
    for (OptionSpec option : options) {
      if (command.commandLine().getParseResult().hasMatchedOption(option)) {
        throw ClusterException.usage(
            "'%s %s' does not take %s"
                .formatted(command.name(), action.<String>getValue(), option.longestName()),
            hint);
      }
    }
  }

  /// Whether the two paths name the same regular file, so that one output would replace the other.
  /// Several outputs may go to the same device.
  public static boolean areSame(Path one, Path other) {
    boolean device = Files.exists(one) && !Files.isRegularFile(one);
    try {
      return !device && Files.isSameFile(one, other);
    } catch (IOException e) { // One of them is not there yet.
      return one.toAbsolutePath().normalize().equals(other.toAbsolutePath().normalize());
    }
  }

  /// The environment variable that sets the same as an option, such as `RAFTCTL_TLS_CA` for
  /// `--tls-ca`.
  public static String variable(OptionSpec option) {
    return "RAFTCTL" + option.longestName().substring(1).replace('-', '_').toUpperCase(Locale.ROOT);
  }

  public static boolean isSet(OptionSpec flag) {
    return Boolean.TRUE.equals(flag.getValue());
  }

  /// Returns the text if it is one of the words.
  ///
  /// @throws IllegalArgumentException if it is none of them
  public static String oneOf(String text, String... words) {
    if (!List.of(words).contains(text)) {
      throw new IllegalArgumentException(
          "'" + text + "' is not " + Syntax.alternatives(List.of(words)));
    }
    return text;
  }

  /// The whole number in a text.
  ///
  /// @throws IllegalArgumentException with the message `refusal` if there is none within the limits
  public static long wholeNumber(String text, long min, long max, String refusal) {
    try {
      long number = Long.parseLong(text);
      if (number >= min && number <= max) {
        return number;
      }
    } catch (NumberFormatException e) {
      // Reported below, like a number out of range.
    }
    throw new IllegalArgumentException(refusal);
  }

  /// The value of an option or a parameter, or `standard` if it is not given.
  public static <T> T valueOr(ArgSpec argument, T standard) {
    T value = argument.getValue();
    return value == null ? standard : value;
  }

  /// The values of an option or a parameter that takes several; empty if none is given.
  public static List<String> all(ArgSpec argument) {
    return valueOr(argument, List.of());
  }
}
