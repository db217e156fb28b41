package io.raftctl.cli;

import io.raftctl.api.ExitCode;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.scenario.StoryText;
import io.raftctl.cli.terminal.Report;
import io.raftctl.lab.learn.Glossary;
import io.raftctl.lab.script.Nearest;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.PositionalParamSpec;

/// `help`: the overview, one command's help, or a word of Raft.
final class HelpCommand extends Subcommand {
  private final PositionalParamSpec topic =
      syntax.parameter(
          "0", "0..1", "COMMAND", "A command, a Raft term, or glossary (default: all commands).");

  @Override
  protected String help() {
    return """
    Show the overview, or explain a command or a Raft term.

    Examples:
      raftctl help put
      raftctl help quorum
    """;
  }

  @Override
  public ExitCode run(Report report) throws IOException {
    String name = topic.getValue();
    if (name == null) {
      Help.print(report.console().out());
      return ExitCode.DONE;
    }
    Subcommand command = Subcommands.create(name);
    List<Glossary.Word> words =
        name.equals("glossary") ? Glossary.all() : Stream.ofNullable(Glossary.find(name)).toList();
    if (command == null && words.isEmpty()) {
      return printSynonym(name, report);
    }
    if (command != null) {
      Help.print(new CommandLine(command.spec(name)), report.console());
      report.console().out().print(words.isEmpty() ? "" : "\nIn Raft:\n");
    }
    StoryText text = new StoryText(report.console().out());
    words.forEach(word -> text.item("%-15s  ".formatted(word.name()), word.meaning()));
    return ExitCode.DONE;
  }

  private static ExitCode printSynonym(String topic, Report report) {
    String name = Nearest.synonym(topic).orElse(null);
    if (name == null) {
      return Raftctl.unknown(topic, report);
    }
    report.console().out().printf("The command for '%s' is '%s'.%n%n", topic, name);
    Help.print(new CommandLine(Subcommands.spec(name)), report.console());
    return ExitCode.DONE;
  }
}
