package io.raftctl.cli.command;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// The options and parameters of one command. Each method declares one, and returns it, so that the
/// command can read its value after the parsing. Completion scripts list the options in the order
/// of their declaration.
///
/// An option with a short and a long name has a comma between them: `-n,--nodes`.
public final class Syntax {
  private static final Map<String, String> SYNONYMS =
      Map.of("list", "ls", "rm", "remove", "remove", "rm");

  private final CommandSpec spec = CommandSpec.create();

  /// Begins with the options that all commands have: `--help` and `-o`.
  public Syntax() {
    add(OptionSpec.builder("-h", "--help").usageHelp(true).description("Show this help."));
    OutputOptions.declare(this);
  }

  /// The model for the parser.
  public CommandSpec spec() {
    return spec;
  }

  /// Declares an option for which there is no method here.
  public OptionSpec add(OptionSpec.Builder builder) {
    OptionSpec option = builder.build();
    spec.addOption(option);
    return option;
  }

  private PositionalParamSpec add(PositionalParamSpec.Builder builder) {
    PositionalParamSpec parameter = builder.build();
    spec.addPositional(parameter);
    return parameter;
  }

  public OptionSpec flag(String name, String description) {
    return add(OptionSpec.builder(name).type(boolean.class).description(description));
  }

  public OptionSpec option(String name, String label, String description) {
    return add(text(name, label, description));
  }

  /// An optional data directory. An empty name is refused: `--data "$DIR"` without a value for
  /// `DIR` must not use the current directory.
  public OptionSpec dataDirectory(String name, String description) {
    return naming("directory", name, "DIR", description);
  }

  /// An optional file. An empty name is refused: it would stand for the current directory.
  public OptionSpec file(String name, String label, String description) {
    return naming("file", name, label, description);
  }

  /// The option `--report`, which names an HTML file.
  public OptionSpec report(String description) {
    return file("--report", "FILE", description);
  }

  /// An option that names a thing of this kind, and refuses an empty name.
  public OptionSpec naming(String kind, String name, String label, String description) {
    String refusal = "the name is empty; name a " + kind;
    return parsed(name, label, description, text -> requireText(text, refusal));
  }

  /// @param words the values that shells offer
  public OptionSpec option(String name, String label, List<String> words, String description) {
    return add(text(name, label, description).completionCandidates(words));
  }

  /// An option whose value is an `Integer`.
  public OptionSpec integer(String name, String label, String description) {
    return add(text(name, label, description).type(Integer.class));
  }

  /// An option whose value is a `Long`.
  public OptionSpec longInteger(String name, String label, String description) {
    return add(text(name, label, description).type(Long.class));
  }

  /// An option that may be repeated. [Options#all] returns its values.
  public OptionSpec repeated(String name, String label, String description) {
    return add(text(name, label, description).type(List.class).auxiliaryTypes(String.class));
  }

  /// @param parser returns the value, or throws an [IllegalArgumentException] for a wrong text
  public OptionSpec parsed(
      String name, String label, String description, ITypeConverter<?> parser) {
    return add(text(name, label, description).type(Object.class).converters(parser));
  }

  /// @param words the values that shells offer
  public OptionSpec parsed(
      String name, String label, List<String> words, String description, ITypeConverter<?> parser) {
    return add(
        text(name, label, description)
            .type(Object.class)
            .converters(parser)
            .completionCandidates(words));
  }

  /// An optional duration.
  public OptionSpec duration(String name, String description) {
    return duration(name, description, Durations::parse);
  }

  /// An optional duration.
  ///
  /// @param reader parses the text and limits the value
  public OptionSpec duration(String name, String description, ITypeConverter<Duration> reader) {
    return parsed(name, "TIME", description, reader);
  }

  /// @param index `0`, or `0..*` for all from there on
  /// @param arity the number of arguments: `1`, `0..1`, `1..*`
  public PositionalParamSpec parameter(
      String index, String arity, String label, String description) {
    return add(positional(index, arity, label, description));
  }

  /// A parameter that names something. It cannot be empty: `rm "$NAME"` without a value for `NAME`
  /// must not delete the cluster in the current directory.
  public PositionalParamSpec name(String index, String arity, String label, String description) {
    String refusal = "the argument " + label + " is empty";
    return add(
        positional(index, arity, label, description)
            .converters(text -> requireText(text, refusal)));
  }

  private static String requireText(String text, String refusal) {
    if (text.isEmpty()) {
      throw new IllegalArgumentException(refusal);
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
  public PositionalParamSpec choice(String label, List<String> words, String standard) {
    String description =
        alternatives(words) + (standard.isEmpty() ? "." : " (default: " + standard + ").");
    return add(
        positional("0", standard.isEmpty() ? "1" : "0..1", label, description)
            .converters(text -> chosen(label, words, text))
            .completionCandidates(words));
  }

  /// The words as in `run, ls or show`.
  static String alternatives(List<String> words) {
    return words.size() == 1
        ? words.getLast()
        : String.join(", ", words.subList(0, words.size() - 1)) + " or " + words.getLast();
  }

  private static String chosen(String label, List<String> words, String written) {
    String synonym = SYNONYMS.getOrDefault(written, written);
    String text = words.contains(synonym) && !words.contains(written) ? synonym : written;
    if (!words.contains(text)) {
      throw new IllegalArgumentException(
          "unknown %s '%s'; use %s"
              .formatted(label.toLowerCase(Locale.ROOT), text, alternatives(words)));
    }
    return text;
  }

  private static OptionSpec.Builder text(String name, String label, String description) {
    return OptionSpec.builder(name.split(","))
        .type(String.class)
        .paramLabel(label)
        .description(description);
  }
}
