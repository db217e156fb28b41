package io.raftctl.cli;

import io.raftctl.cli.terminal.Console;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/// The help texts, and the model of all commands for the completion scripts and the man pages.
final class Help {
  static final List<String> EXIT_CODES =
      List.of(
          "Exit codes: 0 done, 1 negative answer, 2 wrong usage, 3 not applied (a retry is",
          "safe), 4 outcome unknown, 5 denied, 6 a file, a port or a disk failed.");

  private static final List<String> FIRST_COMMANDS =
      List.of("local-cluster", "node", "submit", "status", "block");

  private static final String FIRST_SESSION =
      """
      A first session:
        raftctl local-cluster --detach
        raftctl submit put greeting hello
        raftctl status
      """;

  private static final int WIDTH = 100;

  /// The least that picocli accepts.
  private static final int WIDTH_MIN = 55;

  private Help() {}

  /// All commands, in the order of the help.
  static CommandSpec wholeModel() {
    CommandSpec root = CommandSpec.create().name("raftctl");
    for (String name : Subcommands.names()) {
      root.addSubcommand(name, Subcommands.spec(name));
    }
    return root;
  }

  /// The first screen, for a call without arguments.
  static void printStart(PrintStream out) {
    printMainCommands(out);
    out.println();
    out.println("'raftctl help' lists all commands, and 'raftctl learn' teaches Raft.");
    out.flush();
  }

  private static void printMainCommands(PrintStream out) {
    out.println("raftctl runs, inspects and tests durable Raft clusters.");
    out.println();
    out.println("Usage: raftctl COMMAND [OPTION...]");
    print("Start here", FIRST_COMMANDS, out);
    out.println();
    out.print(FIRST_SESSION);
  }

  /// The overview of all commands.
  static void print(PrintStream out) {
    printMainCommands(out);
    for (Subcommands.Group group : Subcommands.GROUPS) {
      List<String> others = new ArrayList<>(group.names());
      others.removeAll(FIRST_COMMANDS);
      print(group.title(), others, out);
    }
    out.println();
    out.println("Every command has --help, and -o json for scripts.");
    out.println("Pages such as docs/use/tour.md are installed in share/doc/raftctl.");
    EXIT_CODES.forEach(out::println);
    out.flush();
  }

  private static void print(String title, List<String> names, PrintStream out) {
    out.println();
    out.println(title + ":");
    for (String name : names) {
      out.println(
          "  " + (name + " ".repeat(15)).substring(0, 15) + summary(Subcommands.spec(name)));
    }
  }

  /// The help of one command: first what it does, then how to call it.
  static void print(CommandLine command, Console console) {
    CommandSpec spec = command.getCommandSpec();
    if (!spec.name().startsWith("raftctl")) {
      spec.name(console.wording().of("raftctl " + spec.name()));
    }
    spec.usageMessage().abbreviateSynopsis(true).synopsisHeading("%nUsage: ");
    spec.usageMessage().optionListHeading(spec.positionalParameters().isEmpty() ? "%n" : "");
    spec.usageMessage().parameterListHeading(spec.positionalParameters().isEmpty() ? "" : "%n");
    List<String> sections = new ArrayList<>(command.getHelpSectionKeys());
    sections.remove(UsageMessageSpec.SECTION_KEY_DESCRIPTION);
    sections.addFirst(UsageMessageSpec.SECTION_KEY_DESCRIPTION);
    command.setHelpSectionKeys(sections);
    int width = Math.clamp(console.columns(), WIDTH_MIN, WIDTH);
    if (width < WIDTH) {
      spec.usageMessage().footer(joinedLines(spec.usageMessage().footer()));
    }
    command.setUsageHelpWidth(width);
    command.setUsageHelpLongOptionsMaxWidth(24);
    console.out().print(console.wording().of(command.getUsageMessage(Ansi.OFF)));
    console.out().flush();
  }

  /// Joins the lines of each paragraph, which are broken for the whole width. Examples and tables
  /// are indented, and stay as they are.
  private static String[] joinedLines(String[] lines) {
    return String.join("\n", lines).replaceAll("(?m)^(\\S.{59,})\n(?=\\S)", "$1 ").split("\n", -1);
  }

  /// The first sentence of a command's description.
  static String summary(CommandSpec spec) {
    String description = spec.usageMessage().description()[0];
    int end = description.indexOf(". ");
    return end < 0 ? description.replaceFirst("\\.$", "") : description.substring(0, end);
  }
}
