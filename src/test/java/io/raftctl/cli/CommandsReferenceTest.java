package io.raftctl.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.docs.ReferencePage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// Generates the reference of the commands from their help.
class CommandsReferenceTest {
  private static final String EXAMPLES = "Examples:";

  private final List<String> commonRows = optionRows(Subcommands.spec("version"));
  private final List<String> clientRows = optionRows(Subcommands.spec("txn"));

  @Test
  void pageDescribesEveryCommand() throws IOException {
    clientRows.removeAll(commonRows);
    StringBuilder page = new StringBuilder("\n## Overview\n| | commands |\n|---|---|\n");
    for (Subcommands.Group group : Subcommands.GROUPS) {
      List<String> links = group.names().stream().map("[%1$s](#%1$s)"::formatted).toList();
      page.append(ReferencePage.row(group.title(), String.join(", ", links)));
    }
    page.append("\n## Common options\nEvery command takes these.\n").append(table(commonRows));
    page.append("\n## Client options\nCommands that send requests to nodes take these.\n");
    page.append(table(clientRows));
    Subcommands.names().forEach(name -> page.append(section(name)));

    new ReferencePage("commands.md").sections(page.toString()).check();
  }

  private String section(String name) {
    CommandSpec spec = Subcommands.spec(name);
    List<String> footer = List.of(spec.usageMessage().footer());
    assertThat(footer).as("the help of " + name).contains(EXAMPLES);
    int examples = footer.indexOf(EXAMPLES);

    StringBuilder text = new StringBuilder("\n## " + name + "\n");
    text.append(spec.usageMessage().description()[0]).append('\n');
    text.append(block("", synopsis(spec)));
    for (String paragraph : String.join("\n", footer.subList(0, examples)).split("\n\\s*\n", -1)) {
      text.append(paragraph(paragraph));
    }
    text.append(arguments(spec));
    return text + block("sh", String.join("\n", footer.subList(examples + 1, footer.size())));
  }

  private static String synopsis(CommandSpec spec) {
    spec.usageMessage().abbreviateSynopsis(true);
    return "raftctl " + new CommandLine(spec).getHelp().synopsis(0).strip();
  }

  /// Text with columns keeps its layout.
  private static String paragraph(String text) {
    if (text.isBlank()) {
      return "";
    }
    return text.contains("  ")
        ? block("", text)
        : "\n" + prose(text.strip().replace('\n', ' ')) + "\n";
  }

  private String arguments(CommandSpec spec) {
    List<String> rows = new ArrayList<>();
    spec.positionalParameters().forEach(it -> rows.add(row(it.paramLabel(), it)));
    rows.addAll(optionRows(spec));
    rows.removeAll(commonRows);
    boolean isClient = spec.findOption("--token-file") != null;
    if (isClient) {
      rows.removeAll(clientRows);
    }
    return (rows.isEmpty() ? "" : table(rows))
        + (isClient ? "\nIt also takes the [client options](#client-options).\n" : "");
  }

  private static String block(String language, String text) {
    String lines = text.stripTrailing().replaceFirst("^\n+", "").stripIndent();
    return "\n```" + language + "\n" + lines.replace("%%", "%") + "\n```\n";
  }

  private static String table(List<String> rows) {
    return "\n| argument | |\n|---|---|\n" + String.join("", rows);
  }

  private static List<String> optionRows(CommandSpec spec) {
    return spec.options().stream()
        .filter(option -> !option.hidden())
        .sorted(Comparator.comparing(OptionSpec::longestName))
        .map(option -> row(names(option), option))
        .collect(Collectors.toCollection(ArrayList::new));
  }

  private static String names(OptionSpec option) {
    String value = option.arity().max() == 0 ? "" : " " + option.paramLabel();
    return String.join(", ", option.names()) + value;
  }

  private static String row(String label, ArgSpec argument) {
    return ReferencePage.row("`" + label + "`", prose(String.join(" ", argument.description())));
  }

  /// Links the pages of the manual, and keeps Markdown from reading `$…$` as a formula.
  private static String prose(String help) {
    return help.replace("%%", "%")
        .replaceAll("\\$[A-Z_]+", "`$0`")
        .replaceAll("docs/([a-z/-]+\\.md)", "[$0](../$1)");
  }
}
