package io.raftctl.cli.command;

import io.raftctl.api.ErrorCode;
import io.raftctl.api.Problem;
import io.raftctl.client.ClusterException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// Builds the models of commands, options and parameters, and reads their values.
public final class Options {
  private Options() {}

  /// A command with `--help` and `-o`.
  ///
  /// @param does the purpose of the command, as an instruction: "Delete a key."
  /// @param footer the lines below the options, such as exit codes and examples
  public static CommandSpec command(String name, String does, String... footer) {
    CommandSpec spec = CommandSpec.create().name(name);
    spec.usageMessage().description(does).footer(footer);
    return spec.addOption(
            OptionSpec.builder("-h", "--help")
                .usageHelp(true)
                .description("Show this help.")
                .build())
        .addOption(OutputOptions.option());
  }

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
  public static <T, E extends Exception> T read(Reader<T, E> reader) throws ClusterException, E {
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
  public static <T> T parse(String source, String value, Function<String, T> parser)
      throws ClusterException {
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
  static String file(OptionSpec option, Map<String, String> env) throws ClusterException {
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
  public static void requireDifferentFiles(Path directory, OptionSpec one, OptionSpec other)
      throws ClusterException {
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
  public static void refuse(PositionalParamSpec action, String hint, OptionSpec... options)
      throws ClusterException {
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

  /// The values of an option or a parameter that takes several; empty if none is given.
  public static List<String> all(ArgSpec argument) {
    return Objects.requireNonNullElse(argument.getValue(), List.of());
  }

  public static OptionSpec flag(String name, String description) {
    return OptionSpec.builder(name).type(boolean.class).description(description).build();
  }

  public static OptionSpec option(String name, String label, String description) {
    return text(name, label, description).build();
  }

  /// An optional data directory. An empty name is refused: `--data "$DIR"` without a value for
  /// `DIR` must not use the current directory.
  public static OptionSpec dataDirectory(String name, String description) {
    return text(name, "DIR", description).converters(value -> named(value, "directory")).build();
  }

  /// An optional file. An empty name is refused: it would stand for the current directory.
  public static OptionSpec file(String name, String label, String description) {
    return text(name, label, description).converters(value -> named(value, "file")).build();
  }

  private static String named(String name, String kind) {
    if (name.isEmpty()) {
      throw new IllegalArgumentException("the name is empty; name a " + kind);
    }
    return name;
  }

  /// @param standard the value if the option is not given
  public static OptionSpec option(String name, String label, String standard, String description) {
    return text(name, label, description).defaultValue(standard).build();
  }

  /// @param words the values that shells offer
  public static OptionSpec option(
      String name, String label, List<String> words, String description) {
    return text(name, label, description).completionCandidates(words).build();
  }

  /// @param standard the value if the option is not given
  public static OptionSpec duration(String name, String standard, String description) {
    return span(name, description, Durations::parse).defaultValue(standard).build();
  }

  /// An optional duration.
  public static OptionSpec duration(String name, String description) {
    return duration(name, description, Durations::parse);
  }

  /// An optional duration.
  ///
  /// @param reader parses the text and limits the value
  public static OptionSpec duration(
      String name, String description, ITypeConverter<Duration> reader) {
    return span(name, description, reader).build();
  }

  /// @param index `0`, or `0..*` for all from there on
  /// @param arity the number of arguments: `1`, `0..1`, `1..*`
  public static PositionalParamSpec parameter(
      String index, String arity, String label, String description) {
    return positional(index, arity, label, description).build();
  }

  /// A parameter that names something. It cannot be empty: `rm "$NAME"` without a value for `NAME`
  /// must not delete the cluster in the current directory.
  public static PositionalParamSpec name(
      String index, String arity, String label, String description) {
    return positional(index, arity, label, description)
        .converters(text -> requireText(label, text))
        .build();
  }

  private static String requireText(String label, String text) {
    if (text.isEmpty()) {
      throw new IllegalArgumentException("the argument " + label + " is empty");
    }
    return text;
  }

  private static PositionalParamSpec.Builder positional(
      String index, String arity, String label, String description) {
    boolean many = arity.endsWith("*");
    PositionalParamSpec.Builder builder =
        PositionalParamSpec.builder()
            .index(index)
            .arity(arity)
            .required(!arity.startsWith("0"))
            .paramLabel(label)
            .description(description);
    return many
        ? builder.type(List.class).auxiliaryTypes(String.class)
        : builder.type(String.class);
  }

  /// The first parameter, which selects one of some words. It is optional if it has a default.
  ///
  /// @param label the name of the parameter, such as ACTION
  /// @param standard the effect without the parameter; empty if it is required
  public static PositionalParamSpec choice(String label, List<String> words, String standard) {
    String all = alternatives(words);
    return PositionalParamSpec.builder()
        .index("0")
        .arity(standard.isEmpty() ? "1" : "0..1")
        .required(standard.isEmpty())
        .type(String.class)
        .converters(text -> chosen(label, words, text))
        .paramLabel(label)
        .completionCandidates(words)
        .description(all + (standard.isEmpty() ? "." : " (default: " + standard + ")."))
        .build();
  }

  /// The words as in `run, ls or show`.
  private static String alternatives(List<String> words) {
    return words.size() == 1
        ? words.getLast()
        : String.join(", ", words.subList(0, words.size() - 1)) + " or " + words.getLast();
  }

  private static String chosen(String label, List<String> words, String text) {
    if (!words.contains(text)) {
      throw new IllegalArgumentException(
          "unknown %s '%s'; use %s"
              .formatted(label.toLowerCase(Locale.ROOT), text, alternatives(words)));
    }
    return text;
  }

  private static OptionSpec.Builder span(
      String name, String description, ITypeConverter<Duration> reader) {
    return OptionSpec.builder(name)
        .type(Duration.class)
        .converters(reader)
        .paramLabel("TIME")
        .description(description);
  }

  private static OptionSpec.Builder text(String name, String label, String description) {
    return OptionSpec.builder(name).type(String.class).paramLabel(label).description(description);
  }
}
