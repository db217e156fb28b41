package io.raftctl.cli;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// Writes the man pages from the model of all commands, in the language of `man` (see man(7)).
///
/// @param version shown below each page
record ManPages(String version) {
  /// groff takes its input for Latin-1, so other characters need an escape.
  private static final Pattern NOT_ASCII = Pattern.compile("\\P{ASCII}");

  private static final String EXAMPLES = "Examples:";

  /// The page of each command and the overview, by the name of its file.
  SortedMap<String, String> all() {
    SortedMap<String, String> pages = new TreeMap<>();
    pages.put("raftctl.1", overview());
    for (CommandLine command : Help.wholeModel().subcommands().values()) {
      pages.put("raftctl-" + command.getCommandName() + ".1", page(command));
    }
    return pages;
  }

  private String overview() {
    StringBuilder page = start("raftctl", "run, inspect and test durable Raft clusters");
    page.append(".SH SYNOPSIS\n.B raftctl\nCOMMAND [OPTION...]\n.SH COMMANDS\n");
    for (Subcommands.Group group : Subcommands.GROUPS) {
      page.append(".SS ").append(text(group.title())).append('\n');
      for (String name : group.names()) {
        page.append(".TP\n.BR raftctl\\-").append(text(name)).append(" (1)\n");
        page.append(text(Help.summary(Subcommands.spec(name)))).append('\n');
      }
    }
    page.append(".SH EXIT STATUS\n");
    return verbatim(page, Help.EXIT_CODES).toString();
  }

  private String page(CommandLine command) {
    CommandSpec spec = command.getCommandSpec();
    StringBuilder page = start("raftctl-" + spec.name(), Help.summary(spec));
    spec.usageMessage().abbreviateSynopsis(true);
    page.append(".SH SYNOPSIS\n");
    page.append(text(command.getHelp().synopsis(0).strip())).append('\n');

    List<String> footer = List.of(spec.usageMessage().footer());
    int examples = footer.contains(EXAMPLES) ? footer.indexOf(EXAMPLES) : footer.size();
    page.append(".SH DESCRIPTION\n");
    page.append(text(String.join(" ", spec.usageMessage().description()))).append('\n');
    String details = String.join("\n", footer.subList(0, examples));
    for (String paragraph : details.split("\n\\s*\n", -1)) {
      paragraph(page, paragraph.lines().filter(line -> !line.isBlank()).toList());
    }

    page.append(".SH OPTIONS\n");
    for (PositionalParamSpec parameter : spec.positionalParameters()) {
      page.append(".TP\n\\fI").append(text(parameter.paramLabel())).append("\\fR\n");
      page.append(description(parameter));
    }
    List<OptionSpec> options = new ArrayList<>(spec.options());
    options.removeIf(OptionSpec::hidden);
    options.sort(Comparator.comparing(OptionSpec::longestName));
    for (OptionSpec option : options) {
      page.append(".TP\n").append(names(option)).append('\n').append(description(option));
    }
    if (examples < footer.size()) {
      page.append(".SH EXAMPLES\n");
      verbatim(page, footer.subList(examples + 1, footer.size()));
    }
    return page.append(".SH SEE ALSO\n.BR raftctl (1)\n").toString();
  }

  private StringBuilder start(String name, String purpose) {
    return new StringBuilder(".TH %s 1 \"\" \"raftctl %s\"\n".formatted(text(name), text(version)))
        .append(".nh\n.ad l\n") // A hyphen within a command or an option would mislead.
        .append(".SH NAME\n%s \\- %s\n".formatted(text(name), text(purpose)));
  }

  private static String names(OptionSpec option) {
    List<String> names =
        Arrays.stream(option.names())
            .map(name -> option.negatable() ? name.replaceFirst("^--", "--[no-]") : name)
            .map(name -> "\\fB" + text(name) + "\\fR")
            .toList();
    String value = option.arity().max() == 0 ? "" : "=\\fI" + text(option.paramLabel()) + "\\fR";
    return String.join(", ", names) + value;
  }

  private static String description(ArgSpec argument) {
    return text(String.join(" ", argument.description())) + "\n";
  }

  /// Adds prose so that `man` fits it to the window. Text with columns keeps its lines.
  private static void paragraph(StringBuilder page, List<String> lines) {
    if (lines.stream().anyMatch(line -> line.contains("  "))) {
      verbatim(page, lines);
    } else if (!lines.isEmpty()) {
      page.append(".PP\n").append(text(String.join(" ", lines))).append('\n');
    }
  }

  /// Adds lines with their breaks and columns, but without blank lines at the beginning and the
  /// end.
  private static StringBuilder verbatim(StringBuilder page, List<String> lines) {
    List<String> shown = lines.stream().dropWhile(String::isBlank).toList();
    if (!shown.isEmpty()) {
      String block = String.join("\n", shown.stream().map(ManPages::text).toList());
      page.append(".PP\n.nf\n").append(block.stripTrailing()).append("\n.fi\n");
    }
    return page;
  }

  /// Escapes what roff would interpret: backslashes, dashes, quotes, and a dot at the start. In the
  /// model, `%%` stands for `%`.
  private static String text(String modelled) {
    String escaped =
        modelled.replace("%%", "%").replace("\\", "\\e").replace("-", "\\-").replace("'", "\\(aq");
    escaped =
        NOT_ASCII
            .matcher(escaped)
            .replaceAll(it -> "\\\\[u%04X]".formatted(it.group().codePointAt(0)));
    return escaped.startsWith(".") ? "\\&" + escaped : escaped;
  }
}
