package io.raftctl.cli.scenario;

import io.raftctl.api.ExitCode;
import io.raftctl.api.JsonData;
import io.raftctl.cli.page.PageFile;
import io.raftctl.cli.terminal.Report;
import io.raftctl.lab.scenario.BuiltInScenarios;
import io.raftctl.lab.scenario.BuiltInScenarios.Story;
import io.raftctl.lab.simulation.observers.RunObservers;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;

/// Runs the scenarios that come with raftctl, and writes a page of each.
final class StoryPages {
  private StoryPages() {}

  /// Prints a line for each page that is written.
  ///
  /// @param name the directory as the user wrote it; made if it is missing
  static ExitCode write(String name, Report report) throws IOException {
    Path directory = PageFile.folder(report.console().directory(), name);
    for (Story story : BuiltInScenarios.all()) {
      PageFile page = PageFile.at(directory.resolve(story.name() + ".html"));
      ExitCode code = play(story, page, report);
      if (code != ExitCode.DONE) {
        return code;
      }
      page.publish(story.title());
      Path written = Path.of(name, story.name() + ".html");
      report.print(
          "wrote %s: %s".formatted(written, story.title()),
          JsonData.of("name", story.name())
              .and("title", story.title())
              .and("page", written.toString()));
    }
    return ExitCode.DONE;
  }

  /// Runs a scenario without its output.
  private static ExitCode play(Story story, PageFile page, Report report) throws IOException {
    PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream());
    Report quiet =
        new Report(report.console().writing(nowhere, report.console().err()), report.json());
    return new SimulatedScript(story.name(), story.text())
        .run(quiet, RunObservers.of(null, PageFile.events(page)))
        .code();
  }
}
