package io.raftctl.lab.page;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.testing.Browser;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.Slow;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The places of the nodes and of the logs in windows of any size.
@Slow
@LongRun
class StageBrowserTest {
  /// Draws clusters of 1 to 7 nodes, and returns the pairs of nodes of which one covers the other.
  /// The nodes follow a leader, or all ask for votes, which gives the longest labels, or they are
  /// parted.
  private static final String COVERED =
      """
      const covers = (a, b) =>
        Math.min(a.right, b.right) - Math.max(a.left, b.left) > 0.5 &&
        Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top) > 0.5;
      const parts = node => [...node.querySelectorAll('.track, text')]
        .filter(part => part.matches('.track') || part.textContent)
        .map(part => part.getBoundingClientRect());
      const found = [];
      for (let count = 1; count <= 7; count++)
        for (const kind of ['led', 'asking', 'parted']) {
          run = new Run();
          const voters = Array.from({length: count}, (_, i) => String(i + 1));
          for (const node of voters) {
            const now = {up: true, term: 12, voters, last: 1, log: [[1, 12]]};
            if (kind === 'asking') Object.assign(now, {role: 'pre-candidate', votes: [node]});
            else Object.assign(now, {role: node === '1' ? 'leader' : 'follower', leader: '1'});
            if (kind === 'parted') now.cut = voters.filter(to => (to < 3) !== (node < 3));
            run.add({at: 1, node, now});
          }
          Object.assign(player, {time: run.end, playing: false});
          // The first time gives the drawing its least height.
          for (let i = 0; i < 2; i++) {
            measure();
            draw(1e6);
          }
          const nodes = [...document.querySelectorAll('#bodies > g')];
          nodes.forEach((a, i) => nodes.slice(i + 1).forEach(b => {
            if (parts(a).some(one => parts(b).some(other => covers(one, other))))
              found.push([count, kind, a.dataset.on, b.dataset.on].join(' '));
          }));
        }
      return found;
      """;

  /// Draws long logs. The newest entry gets its text last, as those of the past do. Returns the
  /// text of its cell, and by how much the table is wider than its place.
  private static final String LOGS =
      """
      run = new Run();
      const voters = ['1', '2', '3'];
      for (const node of voters) {
        const now = {up: true, term: 2, voters, last: 200, commit: 190, log: [[1, 2]], leader: '1'};
        run.add({at: 1, node, now: {...now, role: node === '1' ? 'leader' : 'follower'}});
      }
      Object.assign(player, {time: run.end, playing: false});
      measure();
      draw(1e6);
      run.names.set('2.200', 'put a 1');
      draw(1e6);
      const table = byId('logs'), place = table.parentNode.getBoundingClientRect();
      return [
        table.rows[1].lastChild.firstChild.textContent,
        Math.max(0, Math.round(table.getBoundingClientRect().right - place.right)),
      ];
      """;

  private static Browser browser;

  @BeforeAll
  static void openEmptyPage(@TempDir Path folder) throws Exception {
    Path page = Files.writeString(folder.resolve("empty.html"), new ClusterPage().html("empty"));
    browser = Browser.start();
    browser.open(page.toUri().toString());
  }

  @AfterAll
  static void endBrowser() {
    if (browser != null) {
      browser.close();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "360, 740",
    "390, 844",
    "667, 375",
    "844, 390",
    "932, 430",
    "1024, 600",
    "1366, 625",
    "1280, 900",
    "1920, 1080"
  })
  void noNodeOrLabelCoversAnotherNode(int width, int height) {
    resize(width, height);
    assertThat(browser.run(COVERED)).isEqualTo(List.of());
  }

  @ParameterizedTest
  @ValueSource(ints = {320, 360, 390, 821, 844, 900, 1280})
  void newestEntryIsVisible(int width) {
    resize(width, 600);
    assertThat(browser.run(LOGS)).isEqualTo(List.of("a=1", 0L));
  }

  @Test
  void foldedEntriesShowThatASnapshotHasReplacedSome() {
    resize(1280, 600);
    browser.run(LOGS);
    String first =
        "const cell = byId('logs').rows[1].cells[1];"
            + " return [cell.matches('.snapshot'), +cell.firstChild.textContent.slice(1)]";
    List<?> whole = (List<?>) browser.run(first);
    assertThat(whole.getFirst()).isEqualTo(false);

    browser.run("run.add({at: 1, node: '1', now: {snapshot: 150, log: [[101, 2]]}}); draw(1e6)");

    assertThat(browser.run(first)).isEqualTo(List.of(true, (Long) whole.getLast() - 100));
  }

  @Test
  void nodeThatIsDownKnowsNoEntryToBeCommitted() {
    resize(1280, 600);
    browser.run(LOGS);
    String filled = "return byId('logs').rows[2].querySelectorAll('.committed, .mark').length";
    assertThat((Long) browser.run(filled)).isPositive();

    browser.run("run.add({at: 1, node: '2', now: {up: false}}); draw(1e6)");

    assertThat(browser.run(filled)).isEqualTo(0L);
  }

  private static void resize(int width, int height) {
    Map<String, Object> window =
        Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false);
    browser.driver().executeCdpCommand("Emulation.setDeviceMetricsOverride", window);
  }
}
