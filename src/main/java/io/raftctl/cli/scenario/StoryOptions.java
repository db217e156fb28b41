package io.raftctl.cli.scenario;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.ExitCode;
import io.raftctl.api.JsonData;
import io.raftctl.cli.command.Syntax;
import io.raftctl.cli.page.PageFile;
import io.raftctl.cli.terminal.Report;
import io.raftctl.cli.terminal.WarningCode;
import io.raftctl.lab.Named;
import io.raftctl.lab.learn.Lesson;
import io.raftctl.lab.learn.Story;
import io.raftctl.lab.page.StoryPage;
import io.raftctl.lab.simulation.fault.Harm;
import io.raftctl.lab.simulation.fault.Rule;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.OptionSpec;

/// Runs a scenario as a story: prints its comments and commands, and the harm of a missing rule.
///
/// @param trace the file for each event of the simulation, or null
/// @param page the page of the run, or null
public record StoryOptions(@Nullable Path trace, @Nullable PageFile page) {
  /// Declares `--without`, whose value is a [Rule].
  public static OptionSpec without(Syntax syntax, String description) {
    return syntax.parsed("--without", "RULE", Named.words(Rule.values()), description, Rule::of);
  }

  /// @param without the rule that the nodes lack, or null
  /// @param json further fields for the JSON object of a run without a rule
  public ExitCode tell(Report report, Lesson lesson, @Nullable Rule without, JsonObject json)
      throws IOException {
    Story story = play(lesson, without);
    Harm harm = story.harm();
    StoryText text = new StoryText(report.console().out());
    if (!report.json()) {
      text.heading(story.title());
      story.steps().forEach(text::step);
      text.endCommands();
    }
    if (page != null && harm != null) {
      page.writeHtml(comparison(lesson, story, harm));
    } else if (page != null && !story.events().isEmpty()) {
      story.events().forEach(page.listener());
      page.write(story.title(), story.failure() == null ? null : story.failure().text());
    }
    if (harm != null) {
      json.putAll(StoryText.json(harm));
      if (report.json()) {
        report.line(json);
      } else {
        text.harm(harm);
      }
      return ExitCode.NEGATIVE;
    }
    if (story.failure() != null) {
      report.warn(WarningCode.SCRIPT, story.failure().text());
      return ExitCode.of(story.failure().exitCode());
    }
    if (without != null) {
      report.print(
          ("No harm: this story does not need %s."
                  + " 'raftctl simulate --without %1$s' finds one that does.")
              .formatted(without.word()),
          JsonData.of("rule", without.word()));
    }
    return ExitCode.DONE;
  }

  /// The page with both runs. The story runs again, with its rule.
  private static String comparison(Lesson lesson, Story broken, Harm harm) {
    Story kept = Story.play(lesson, null, true, null);
    return StoryPage.comparison(
        JsonData.of("title", broken.title())
            .and("harm", StoryText.forPage(harm))
            .and("events", StoryPage.events(broken.events()))
            .and("withRule", StoryPage.events(kept.events())));
  }

  private Story play(Lesson lesson, @Nullable Rule without) throws IOException {
    try (PrintStream lines = openTrace()) {
      return Story.play(lesson, without, page != null, lines == null ? null : lines::println);
    }
  }

  /// Null if there is no trace.
  @Nullable PrintStream openTrace() throws IOException {
    return trace == null ? null : new PrintStream(Files.newOutputStream(trace), false, UTF_8);
  }
}
