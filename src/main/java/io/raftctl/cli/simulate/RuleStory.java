package io.raftctl.cli.simulate;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.ExitCode;
import io.raftctl.api.JsonData;
import io.raftctl.cli.scenario.StoryOptions;
import io.raftctl.cli.terminal.Report;
import io.raftctl.lab.learn.LessonReader;
import io.raftctl.lab.simulation.RuleSearch;
import io.raftctl.lab.simulation.Simulation.Shrunk;
import io.raftctl.lab.simulation.fault.Rule;
import io.raftctl.lab.simulation.script.Action;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// `simulate --without`: finds a seed in which the missing rule does harm, and tells its shortest
/// story.
final class RuleStory {
  /// The number of seeds that are tried unless the user names another.
  static final long SEEDS = 20_000;

  private RuleStory() {}

  /// @param nodes the size of the clusters; 0 if the rule determines it
  static ExitCode find(Report report, Rule rule, int nodes, Seeds seeds, StoryOptions options)
      throws IOException, InterruptedException {
    RuleSearch search = new RuleSearch(rule, nodes);
    long start = System.nanoTime();
    long tried = 0;
    for (; seeds.goOn(tried, Duration.ofNanos(System.nanoTime() - start)); tried++) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      if (report.console().isWatched() && tried == 1) {
        report.console().err().println("Trying further seeds; this can take half a minute.");
      }
      Shrunk found = search.run(seeds.first() + tried, Thread.currentThread()::isInterrupted);
      if (found != null) {
        return tell(report, rule, found, options);
      }
    }
    report.print(
        "no harm without %s in %d seeds; try more with --seeds or --time"
            .formatted(rule.word(), tried),
        JsonData.of("rule", rule.word()).and("seeds", tried));
    return ExitCode.DONE;
  }

  private static ExitCode tell(Report report, Rule rule, Shrunk found, StoryOptions options)
      throws IOException {
    long seed = found.script().seed();
    Path directory = report.console().directory();
    String file = ShrunkScenario.freeName(directory, rule.word() + "-seed-" + seed);
    ShrunkScenario scenario = new ShrunkScenario(file, found);
    List<String> lines = new ArrayList<>();
    lines.add("# Seed %d without %s: %s".formatted(seed, rule.word(), rule.harm()));
    lines.add("");
    lines.add("# The simulator has shrunk this run to the steps that matter, and saved it. Repeat");
    lines.add("# it with 'raftctl scenario run %s --without %s'.".formatted(file, rule.word()));
    lines.add("");
    if (found.script().count(Action.Ask.class::isInstance) > 0) {
      lines.add("# In 'client 1.5 put x', client 1 sends its request 5, which sets x to 1.5.");
    }
    lines.addAll(found.script().lines());
    lines.add("show");
    ShrunkScenario.write(directory, file, lines);
    JsonObject json = JsonData.of("seed", seed).and("shrunk", scenario.json());
    return options.tell(report, LessonReader.read(file, String.join("\n", lines)), rule, json);
  }
}
