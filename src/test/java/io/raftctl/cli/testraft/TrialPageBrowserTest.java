package io.raftctl.cli.testraft;

import static org.assertj.core.api.Assertions.assertThat;

import com.grack.nanojson.JsonObject;
import io.raftctl.lab.page.RecordedPage;
import io.raftctl.lab.testraft.Trial;
import io.raftctl.lab.testraft.judge.Finding;
import io.raftctl.lab.testraft.sample.Bug;
import io.raftctl.lab.testraft.sample.SimulatedPrograms;
import io.raftctl.lab.testraft.wire.Step;
import io.raftctl.testing.Browser;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.Slow;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Slow
@LongRun
class TrialPageBrowserTest {
  @Test
  void pageStopsAtTheFindingAndKeepsTheProgramsTextAsText(@TempDir Path folder) throws Exception {
    Trial trial = SimulatedPrograms.trial(Set.of(Bug.COMMITS_OLD_TERM), 5, 300, 1);
    Finding found = trial.finding();
    String text = "</script><img src=x>";
    found.with(List.of(new Step.Note(1, text, new JsonObject())));
    String html = new TrialReport(null, trial, folder).html();

    try (Browser browser = Browser.start()) {
      browser.open(Files.writeString(folder.resolve("run.html"), html).toUri().toString());

      browser.awaitText(".verdict", found.getMessage());
      browser.awaitText(".verdict", text);
      browser.awaitText(".verdict", "raftctl learn figure-8");
      assertThat(browser.run("return [player.time, player.playing, document.images.length]"))
          .isEqualTo(List.of(trial.findingMicros(), false, 0L));
      assertThat(
              browser.run("return run.worldAt(player.time).nodes[arguments[0]].role", found.node()))
          .isEqualTo("leader");
      browser.awaitText(".verdict dd.broken:not(:first-of-type)", "AppendEntries");
      assertThat(browser.run("return document.querySelector('.node.guilty').ariaLabel"))
          .asString()
          .startsWith("Node " + found.node())
          .endsWith("has broken the rule");
      assertThat(browser.run("return getComputedStyle(document.querySelector('.guilty')).outline"))
          .asString()
          .contains("rgb(179, 38, 30)", "solid");
      assertThat(browser.consoleWarnings()).isEmpty();
    }
    assertThat(html).contains("This step breaks the rule own-term-commit: ");
    assertThat(RecordedPage.of(html).events()).as("explain --from reads it").isNotEmpty();
  }
}
