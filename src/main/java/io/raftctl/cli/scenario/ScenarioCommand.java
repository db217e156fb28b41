package io.raftctl.cli.scenario;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.ClusterException;
import io.raftctl.api.ExitCode;
import io.raftctl.api.JsonData;
import io.raftctl.api.Table;
import io.raftctl.cli.command.Options;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.local.PageOpener;
import io.raftctl.cli.page.PageFile;
import io.raftctl.cli.terminal.Console;
import io.raftctl.cli.terminal.Report;
import io.raftctl.cli.terminal.TextInput;
import io.raftctl.lab.learn.Course;
import io.raftctl.lab.learn.Lesson;
import io.raftctl.lab.learn.LessonReader;
import io.raftctl.lab.scenario.BuiltInScenarios;
import io.raftctl.lab.scenario.BuiltInScenarios.Story;
import io.raftctl.lab.simulation.fault.Rule;
import io.raftctl.lab.simulation.observers.RunObservers;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// `scenario`: runs scripts on a simulated cluster, or on processes.
public final class ScenarioCommand extends Subcommand {
  private final BiFunction<Report, List<String>, ExitCode> commandLine;
  private final OptionSpec processes =
      syntax.flag("--processes", "Run the script on node processes, not on simulated nodes.");
  private final OptionSpec story =
      syntax.flag("--story", "Also print the comments and commands (default on a terminal).");
  private final OptionSpec without =
      StoryOptions.without(syntax, "Take a rule of Raft away from the nodes; see 'ls'.");
  private final OptionSpec trace =
      syntax.file("--trace", "FILE", "Write each event of the simulated cluster to a file.");
  private final OptionSpec page = PageFile.option(syntax);
  private final OptionSpec open = syntax.flag("--open", "Show the run in a browser.");
  private final OptionSpec pages =
      syntax.option(
          "--pages", "DIR", "With ls: run all scenarios, and write an HTML report of each.");
  private final PositionalParamSpec action =
      syntax.choice("ACTION", List.of("run", "ls", "show"), "");
  private final PositionalParamSpec script =
      syntax.name("1", "0..1", "FILE", "A file, - for standard input, or a name from 'ls'.");

  /// @param commandLine runs another command, like a shell
  public ScenarioCommand(BiFunction<Report, List<String>, ExitCode> commandLine) {
    this.commandLine = commandLine;
  }

  @Override
  protected String help() {
    return """
    Run a script on a simulated cluster.

    Scripts have most commands of the prompt of 'local-cluster'. A line like 'expect OK',
    'expect not leader 3' or 'expect exit 4' checks the line before it. A failed check
    ends the script with exit code 1, any other failed line with its own exit code.
    The same script always gives the same run. docs/test/scenarios.md describes the language.

    Examples:
      raftctl scenario ls
      raftctl scenario ls --pages stories
      raftctl scenario run figure-8
      raftctl scenario run figure-8 --without own-term-commit --open
      raftctl scenario run stale-leader --report stale-leader.html
      raftctl scenario show stale-leader > mine.raft; raftctl scenario run mine.raft
      raftctl scenario run members-and-partition --processes
    """;
  }

  @Override
  public ExitCode run(Report report) throws IOException {
    String wanted = action.getValue();
    String name = script.getValue();
    if (!wanted.equals("run")) {
      Options.refuse(
          action, "use it with 'scenario run'", processes, story, without, trace, page, open);
    }
    if (wanted.equals("ls")) {
      if (name != null) {
        throw ClusterException.usage("'scenario ls' takes no name", "see 'raftctl scenario show'");
      }
      String directory = pages.getValue();
      return directory == null ? list(report) : StoryPages.write(directory, report);
    }
    Options.refuse(action, "use it with 'scenario ls'", pages);
    if (name == null) {
      throw ClusterException.usage(
          "'scenario " + wanted + "' needs a script", "see 'raftctl scenario ls'");
    }
    String text = find(name, report.console());
    if (wanted.equals("run")) {
      return play(name, text, report);
    }
    report.console().out().print(text);
    return ExitCode.DONE;
  }

  private static ExitCode list(Report report) throws IOException {
    for (Story story : BuiltInScenarios.all()) {
      report.print(
          "%-24s%s%s"
              .formatted(story.name(), story.title(), story.processes() ? " (--processes)" : ""),
          JsonData.of("name", story.name())
              .and("title", story.title())
              .and("processes", story.processes()));
    }
    if (!report.json()) { // Scripts expect a scenario in each object.
      Table rules = new Table("RULE FOR --without", "PAPER", "SCENARIO", "THE RULE");
      for (String name : Course.NAMES) {
        Rule rule = Objects.requireNonNull(Course.lesson(name).rule());
        rules.row(rule.word(), rule.section(), name, rule.text());
      }
      report.line("\n" + rules);
    }
    return ExitCode.DONE;
  }

  /// The text of standard input, of a file, or of the built-in script of that name.
  private static String find(String name, Console console) throws IOException {
    if (name.equals("-")) {
      return TextInput.read(console.in(), source(name));
    }
    Story own = BuiltInScenarios.named(name);
    String text =
        TextInput.find(name, console).orElse(own != null ? own.text() : Course.text(name));
    if (text == null) {
      throw ClusterException.usage(
          "there is no file and no scenario '" + name + "'",
          "'raftctl scenario ls' lists those that come with raftctl");
    }
    return text;
  }

  private ExitCode play(String name, String text, Report report) throws IOException {
    Lesson lesson = LessonReader.read(source(name), text);
    if (Options.isSet(processes)) {
      for (OptionSpec simulated : List.of(without, story, trace, page, open)) {
        if (!simulated.originalStringValues().isEmpty() || Options.isSet(simulated)) {
          return report.misused(
              simulated.longestName() + " needs a simulated cluster", "leave out --processes");
        }
      }
      return BuiltInScenarios.simulatedOnly(text) || text.equals(Course.text(name))
          ? report.misused(
              "'" + name + "' runs on simulated nodes only",
              "leave out --processes; 'raftctl scenario ls' marks scripts that run on processes")
          : playOnProcesses(source(name), lesson.script(), report);
    }
    Path directory = report.console().directory();
    Options.requireDifferentFiles(directory, trace, page);
    for (OptionSpec written : List.of(trace, page)) {
      String file = written.getValue();
      if (file != null && Options.areSame(directory.resolve(file), directory.resolve(name))) {
        String option = written.longestName();
        return report.misused(option + " would overwrite " + name, "give another " + option);
      }
    }
    PageFile recorded = PageFile.of(directory, page);
    if (!Options.isSet(open)) {
      return playSimulated(lesson, recorded, report);
    }
    PageFile shown = recorded != null ? recorded : pageToOpen(lesson, report.console());
    return report.finish(playSimulated(lesson, shown, report), () -> shown.open(report.console()));
  }

  private static PageFile pageToOpen(Lesson lesson, Console console) throws IOException {
    String folder = new PageOpener(console.env()).folder().toString();
    String file = "run-" + Path.of(lesson.source()).getFileName() + ".html";
    return PageFile.at(PageFile.folder(console.directory(), folder).resolve(file));
  }

  private ExitCode playSimulated(Lesson lesson, @Nullable PageFile recorded, Report report)
      throws IOException {
    Path directory = report.console().directory();
    Path traced = trace.getValue() instanceof String file ? directory.resolve(file) : null;
    StoryOptions files = new StoryOptions(traced, recorded);
    boolean isRead = report.console().isTerminal();
    if (without.getValue() != null || Options.isSet(story) || (isRead && !report.json())) {
      return files.tell(report, lesson, without.getValue(), new JsonObject());
    }
    SimulatedScript.Ending ending;
    try (PrintStream lines = files.openTrace()) {
      RunObservers observers =
          RunObservers.of(lines == null ? null : lines::println, PageFile.events(recorded));
      ending = new SimulatedScript(lesson.source(), lesson.script()).run(report, observers);
    }
    ExitCode code = ending.code();
    if (recorded != null && (code == ExitCode.DONE || recorded.hasEvents())) {
      String file = String.valueOf(Path.of(lesson.source()).getFileName());
      String title = BuiltInScenarios.title(lesson.script(), file);
      return report.finish(code, () -> recorded.write(title, ending.failure()));
    }
    return code;
  }

  /// The name of a script in messages.
  private static String source(String name) {
    return name.equals("-") ? "standard input" : name;
  }

  /// @param source the name of the script in messages
  private ExitCode playOnProcesses(String source, String text, Report report) {
    Console scripted =
        report.console().reading(new ByteArrayInputStream(text.getBytes(UTF_8)), source);
    String nodes = BuiltInScenarios.nodes(text);
    List<String> words = List.of("local-cluster", "--ephemeral", "--nodes", nodes, "--script", "-");
    return commandLine.apply(new Report(scripted, report.json()), words);
  }
}
