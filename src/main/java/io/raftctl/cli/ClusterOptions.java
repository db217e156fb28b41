package io.raftctl.cli;

import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.terminal.Wording;
import io.raftctl.store.CommandText;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// The options that tell a command which cluster to ask, and how. Its messages recommend other
/// commands with the same options.
///
/// @param values the options that were given, as they are written on a command line
record ClusterOptions(Map<String, String> values) {
  private static final String ENDPOINTS = "-e";

  private static final String TOKEN = "--token-file";

  private static final List<String> NAMES =
      List.of(
          ENDPOINTS,
          "--secret-file",
          "--tls-ca",
          "--tls-cert",
          "--tls-key",
          TOKEN,
          "--user",
          "--password-file");

  /// Commands that messages recommend because of the present token. They need another one. If a
  /// message names the id of a token to revoke, that is not the present one.
  private static final Set<String> REPLACING_TOKENS = Set.of("token create", "token revoke");

  /// The options of a command whose arguments were parsed.
  static ClusterOptions of(CommandSpec spec) {
    Map<String, String> values = new TreeMap<>();
    if (asksCluster(spec)) {
      for (String name : NAMES) {
        OptionSpec option = spec.findOption(name);
        String written = option == null ? "" : written(option.getValue());
        if (!written.isEmpty()) {
          values.put(name, CommandText.quote(written));
        }
      }
    }
    return new ClusterOptions(values);
  }

  /// Whether it is a client. A node has certificates, too, but those are its own.
  private static boolean asksCluster(CommandSpec spec) {
    return spec.findOption(ENDPOINTS) != null;
  }

  private static String written(@Nullable Object value) {
    return value instanceof List<?> endpoints
        ? endpoints.stream()
            .map(it -> String.valueOf(it).replaceAll("\\s", ""))
            .collect(Collectors.joining(","))
        : value == null ? "" : value.toString();
  }

  /// The wording for the messages of the command.
  Wording wording(Wording general) {
    return values.isEmpty() ? general : general.at(this::forCommand);
  }

  /// The options for another command; empty if it asks no cluster.
  ///
  /// @param words its verb, and the next words as for [Wording#at]
  private String forCommand(String words) {
    String name = words.split(" ", 2)[0];
    Subcommand command = Subcommands.create(name);
    CommandSpec spec = command == null ? null : command.spec(name);
    if (spec == null || !asksCluster(spec)) {
      return "";
    }
    return NAMES.stream()
        .filter(option -> values.containsKey(option) && spec.findOption(option) != null)
        .filter(option -> !option.equals(TOKEN) || !REPLACING_TOKENS.contains(words))
        .map(option -> " " + option + " " + values.get(option))
        .collect(Collectors.joining());
  }
}
