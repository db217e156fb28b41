package io.raftctl.lab.page;

import static org.assertj.core.api.Assertions.assertThat;

import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonParser;
import io.raftctl.testing.Browser;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.Slow;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The times below the timeline.
@Slow
@LongRun
class TimelineBrowserTest {
  /// Draws the timeline in several sizes. Returns the times that are shown twice, and those that
  /// overlap or are cut off.
  private static final String UNREADABLE_TIMES =
      """
      const context = byId('line').getContext('2d'), found = [];
      let times = [];
      context.fillText = function (says, x) {
        const half = this.measureText(says).width / 2;
        if (this.textAlign === 'center') times.push({says, from: x - half, to: x + half});
      };
      for (const follows of [true, false])
        for (const width of [360, 800, 1600])
          for (const span of [2e6, 6e6, 30e6]) {
            Object.assign(player, {follows, rate: 1, time: run.end});
            Object.assign(view, {span, key: ''});
            sizes.width = width;
            times = [];
            drawLine(joinedOnly(run.worldAt(run.end)), run.end);
            times.forEach(({says, from, to}, i) => {
              const next = times[i + 1];
              if (from < 0 || to > width || next?.from < to || next?.says === says)
                found.push(`${says} at ${from} of ${width}, then ${next?.says}`);
            });
            if (!times.length) found.push(`no time in ${width} pixels`);
          }
      return found;
      """;

  @Test
  void timesOfARealClusterDoNotOverlapOrRepeat(@TempDir Path folder) throws Exception {
    ClusterPage page = new ClusterPage();
    for (long seconds = 0; seconds <= 30; seconds++) {
      JsonObject event =
          JsonParser.object()
              .from("{\"node\":\"1\",\"now\":{\"voters\":[\"1\"],\"role\":\"leader\"}}");
      event.put("at", 1_700_000_000_300_000L + seconds * 1_000_000);
      page.add(event);
    }
    Path file = Files.writeString(folder.resolve("page.html"), page.html("a test"));
    try (Browser browser = Browser.start()) {
      browser.open(file.toUri().toString());
      assertThat(browser.run(UNREADABLE_TIMES)).isEqualTo(List.of());
      assertThat(browser.consoleWarnings()).isEmpty();
    }
  }
}
