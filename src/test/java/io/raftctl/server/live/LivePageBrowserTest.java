package io.raftctl.server.live;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.testing.Await;
import io.raftctl.testing.Browser;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.Slow;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/// The page of a running cluster, used with the keyboard only.
@Slow
@LongRun
class LivePageBrowserTest {
  /// Long enough that a leader stays on a busy machine.
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(4);

  /// Without CheckQuorum, the leader takes the write however long after the cut it arrives.
  @Test
  void entryOfALeaderThatWasCutOffIsReplaced(@TempDir Path folder) throws Exception {
    try (ServedCluster cluster = new ServedCluster(folder, ELECTION_TIMEOUT, true);
        Browser browser = Browser.start()) {
      browser.open("http://" + cluster.http("1") + "/");
      browser.awaitText("#sentence", "All 3 nodes are connected: writes work");
      submit(browser, "put x 1");
      browser.awaitText("#answer", "OK");

      String leader = (String) browser.run("return subject().id");
      browser.press("b");
      browser.awaitText("#sentence", "2 of 3 nodes are connected");
      submit(browser, "put x 2");
      browser.awaitText("#logs", "x=2");
      browser.awaitText("#fates", "“put x 2” became entry");
      browser.awaitText("#sentence", "2 of 3 nodes are connected: writes work");
      String next = (String) browser.run("return summaryOf(joinedOnly(run.head)).leader.id");
      browser.press(next);
      submit(browser, "put x 3");
      browser.awaitText("#answer", "Node " + next + " answers “put x 3”: OK");
      browser.awaitText(
          "#fates", "on node " + leader + ". Another entry was committed in its place");
      browser.awaitText("#card", "For node " + leader + ", nextIndex is");
      browser.awaitText("#stored .stale", "1");
      browser.awaitText("#stored td:not(.stale)", "3");
      browser.press(Keys.ESCAPE);

      browser.press("h");
      browser.awaitText("#sentence", "All 3 nodes are connected: writes work");
      browser.awaitText("#card", "Node " + leader + " replaces entry");
      browser.awaitText("#logs del:not(:empty)", "x=2");
      browser.awaitText("#fates", "It was replaced, so the write has no effect.");
      browser.press(Keys.ARROW_LEFT);
      browser.awaitText("#live[aria-pressed=false]", "Live");
      browser.press("l");
      browser.awaitText("#live[aria-pressed=true]", "Live");
      // The browser reports the write whose outcome was unknown.
      assertThat(browser.consoleWarnings())
          .allMatch(it -> it.contains("/v1/submit?node=" + leader));
    }
  }

  @Test
  void pageContinuesAfterItsNodeWasDown(@TempDir Path folder) throws Exception {
    try (ServedCluster cluster = new ServedCluster(folder, Duration.ofMillis(500));
        Browser browser = Browser.start()) {
      browser.open("http://" + cluster.http("1") + "/");
      browser.awaitText("#sentence", "All 3 nodes are connected: writes work");

      cluster.stop("1");
      browser.awaitText("#sentence", "The connection to the node is lost");
      browser.press(Keys.ARROW_LEFT); // Shows an earlier time.
      browser.awaitText("#sentence", "nodes are connected");
      browser.press("l");
      browser.awaitText("#sentence", "The connection to the node is lost");
      Await.until("another node leads", () -> isWritten(cluster));
      long outageMicros = System.currentTimeMillis() * 1000;

      cluster.start("1");
      browser.awaitText("#sentence", "All 3 nodes are connected: writes work");
      browser.awaitText("#logs", "x=9"); // This entry is from the time without a connection.

      browser.run("jump(arguments[0] - run.origin, {})", outageMicros);
      browser.press("1");
      browser.awaitText("#card h2", "Node 1: unknown");
      browser.awaitText("#sentence", "There are no events of node 1 for this moment");
      assertThat(browser.run("return document.querySelectorAll('#bodies .leader').length < 2"))
          .isEqualTo(true);
    }
  }

  /// The last health report is still that of the election when the new leader appears.
  @Test
  void headlineGoesFromTheElectionToWorkingWrites(@TempDir Path folder) throws Exception {
    try (ServedCluster cluster = new ServedCluster(folder, ELECTION_TIMEOUT);
        Browser browser = Browser.start()) {
      browser.open("http://" + cluster.http("1") + "/");
      browser.awaitText("#sentence", "All 3 nodes are connected: writes work");
      submit(browser, "put x 1");
      browser.awaitText("#answer", "OK");

      browser.press("b");
      browser.awaitText("#sentence", "writes wait for an election");
      record(browser, "#sentence");
      browser.awaitText("#card .main", "is the leader of term");
      browser.awaitText("#findings", "blocked on request");
      browser.awaitText("#sentence", "2 of 3 nodes are connected: writes work");

      assertThat(recorded(browser)).isNotEmpty().noneMatch(it -> it.contains("Writes do not work"));
    }
  }

  @Test
  void healthyClusterHasNoStaleValues(@TempDir Path folder) throws Exception {
    try (ServedCluster cluster = new ServedCluster(folder, ELECTION_TIMEOUT);
        Browser browser = Browser.start()) {
      browser.open("http://" + cluster.http("1") + "/");
      browser.awaitText("#sentence", "All 3 nodes are connected: writes work");
      record(browser, "#stored .stale");

      for (int value = 100; value < 106; value++) {
        submit(browser, "put x " + value);
        browser.awaitText("#stored tr:last-child", "" + value);
      }

      assertThat(recorded(browser)).isEmpty();
    }
  }

  @Test
  void pageOfAnotherClusterAtTheSameAddressIsReplaced(@TempDir Path folder) throws Exception {
    try (ServedCluster cluster = new ServedCluster(folder, Duration.ofMillis(500));
        Browser browser = Browser.start()) {
      browser.open("http://" + cluster.http("1") + "/");
      browser.awaitText("#sentence", "All 3 nodes are connected: writes work");
      browser.run(
          "byId('data').textContent = '{\"title\": \"cluster of yesterday\"}'; window.isOld ="
              + " true");

      cluster.stop("1");
      browser.awaitText("#sentence", "The connection to the node is lost");
      cluster.start("1");
      Await.until(
          "the page is loaded again", () -> browser.run("return 'isOld' in window").equals(false));
      browser.awaitText("#sentence", "All 3 nodes are connected: writes work");
    }
  }

  @Test
  void linkIsCutAndHealedByKeys(@TempDir Path folder) throws Exception {
    try (ServedCluster cluster = new ServedCluster(folder, Duration.ofMillis(500));
        Browser browser = Browser.start()) {
      browser.open("http://" + cluster.http("1") + "/");
      browser.awaitText("#sentence", "All 3 nodes are connected: writes work");
      for (boolean cut : new boolean[] {true, false}) {
        List.of("1", "x", "2").forEach(browser::press);
        Await.until(
            "the link is " + (cut ? "cut" : "healed"),
            () -> browser.run("return linked(run.head.nodes[1], run.head.nodes[2])").equals(!cut));
      }
      assertThat(browser.consoleWarnings()).isEmpty();
    }
  }

  @Test
  void typedCommandReplacesTheOneBefore(@TempDir Path folder) throws Exception {
    try (ServedCluster cluster = new ServedCluster(folder, Duration.ofMillis(500));
        Browser browser = Browser.start()) {
      browser.open("http://" + cluster.http("1") + "/");
      browser.awaitText("#sentence", "All 3 nodes are connected: writes work");
      submit(browser, "put a 1");
      browser.awaitText("#answer", "OK");
      submit(browser, "get a");
      browser.awaitText("#answer", "“get a”: 1");
      assertThat(browser.run("return byId('command').value")).isEqualTo("get a");
    }
  }

  /// Collects all texts that the elements of a selector have from now on.
  private static void record(Browser browser, String selector) {
    browser.run(
        """
        window.texts = new Set();
        const note = () =>
          document.querySelectorAll(arguments[0]).forEach(it => texts.add(it.textContent));
        new MutationObserver(note).observe(document.body, {subtree: true, childList: true});
        """,
        selector);
  }

  private static List<String> recorded(Browser browser) {
    return ((List<?>) browser.run("return [...texts]")).stream().map(String::valueOf).toList();
  }

  private static boolean isWritten(ServedCluster cluster) throws Exception {
    String command = "{\"command\": \"put x 9\"}";
    return cluster.post("2", "/v1/submit", command).statusCode() == 200
        || cluster.post("3", "/v1/submit", command).statusCode() == 200;
  }

  private static void submit(Browser browser, String command) {
    browser.press("w");
    browser.press(command, Keys.ENTER);
  }
}
