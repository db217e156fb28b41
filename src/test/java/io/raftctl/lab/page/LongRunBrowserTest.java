package io.raftctl.lab.page;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.testing.Browser;
import io.raftctl.testing.LongRun;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A page that is open for hours.
class LongRunBrowserTest {
  /// Adds three hours of events, with times as in a real cluster. Each minute, another node leads.
  /// Returns the minutes in which the page shows a wrong leader or, near the end, a wrong last
  /// entry. Also returns how many events and minutes the page keeps.
  private static final String THREE_HOURS =
      """
      const run = new Run(), start = 1.7e15, minute = 6e7, wrong = [];
      const lastAt = [];
      let last = 0;
      for (let m = 0; m < 180; m++) {
        const now = {voters: ['1', '2'], leader: String(1 + m % 2), term: m + 1};
        run.add({at: start + m * minute, node: '1', now});
        for (let i = 1; i < 1500; i++)
          run.add({at: start + m * minute + i * 4e4, node: '1', now: {last: ++last}});
        lastAt.push(last);
      }
      for (let m = 0; m < 180; m++) {
        const time = (m + 0.9999) * minute;
        if (time < run.begin) continue;
        const node = run.worldAt(time).nodes['1'];
        if (node.leader !== String(1 + m % 2)) wrong.push(`leader in minute ${m}: ${node.leader}`);
        if (m > 175 && node.last !== lastAt[m]) wrong.push(`last in minute ${m}: ${node.last}`);
      }
      return {wrong, events: run.events.length, minutes: (run.end - run.begin) / minute};
      """;

  @Test
  @LongRun
  void pageForgetsWhatIsOlderThanAnHour(@TempDir Path folder) throws Exception {
    Path page = Files.writeString(folder.resolve("page.html"), new ClusterPage().html("a test"));
    try (Browser browser = Browser.start()) {
      browser.open(page.toUri().toString());

      Map<?, ?> result = (Map<?, ?>) browser.run(THREE_HOURS);

      assertThat(result.get("wrong")).isEqualTo(List.of());
      assertThat((double) (long) result.get("events")).isBetween(80_000.0, 260_000.0);
      assertThat(((Number) result.get("minutes")).doubleValue()).isBetween(55.0, 70.0);
      assertThat(browser.consoleWarnings()).isEmpty();
    }
  }
}
