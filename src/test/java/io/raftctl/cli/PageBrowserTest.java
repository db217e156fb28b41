package io.raftctl.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.ExitCode;
import io.raftctl.testing.Await;
import io.raftctl.testing.Browser;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.Slow;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/// The pages that commands write, in a real browser.
@Slow
class PageBrowserTest {
  /// Would run as a script, and end a script element, if a page took it for HTML.
  private static final String MARKUP = "<img src=x onerror=alert(1)></script><b class=made>";

  @TempDir Path folder;

  private void run(ExitCode expected, String... words) {
    Shell shell = new Shell(InputStream.nullInputStream(), Map.of(), folder);
    assertThat(shell.run(words).code()).isEqualTo(expected);
  }

  private void open(Browser browser, String page) {
    browser.open(folder.resolve(page).toUri().toString());
  }

  private static void resize(Browser browser, int width, int height) {
    browser
        .driver()
        .executeCdpCommand(
            "Emulation.setDeviceMetricsOverride",
            Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
  }

  private static void assertNoMarkup(Browser browser) {
    assertThat(browser.run("return document.querySelectorAll('img, .made').length")).isEqualTo(0L);
    assertThat(browser.consoleWarnings()).isEmpty();
  }

  @Test
  void reportOfAFailedScenarioNamesTheLine() throws IOException {
    Files.writeString(folder.resolve("wrong.raft"), "put x 1\nget x\nexpect 2\n");
    run(ExitCode.of(1), "scenario", "run", "wrong.raft", "--report", "page.html");
    try (Browser browser = Browser.start()) {
      open(browser, "page.html");
      browser.awaitText(".failure", "line 3: expect 2");
    }
  }

  @Test
  void linksLeadToEventsThatHaveTheSameTime() {
    run(ExitCode.DONE, "scenario", "run", "stale-leader", "--report", "page.html");
    try (Browser browser = Browser.start()) {
      open(browser, "page.html");
      List<?> events =
          (List<?>)
              browser.run(
                  """
                  const same = ({at}) => run.moments.filter(each => each.at === at);
                  const first = run.moments.find(each => each.at && same(each).length > 1);
                  const link = it => `#t=${it.at / 1e6}&event=${eventName(it)}`;
                  return same(first).map(it => [link(it), it.text]);
                  """);
      for (Object event : events) {
        browser.open(folder.resolve("page.html").toUri() + (String) ((List<?>) event).getFirst());
        browser.awaitText("#card .main", (String) ((List<?>) event).getLast());
      }
    }
  }

  /// Node 4 lags, and the leader has its entries only in a snapshot.
  @Test
  void entryInTheSnapshotOfTheLeaderIsNotStruckOut() {
    run(ExitCode.DONE, "scenario", "run", "stale-leader", "--report", "page.html");
    try (Browser browser = Browser.start()) {
      open(browser, "page.html");
      Object cell =
          browser.run(
              """
              const node = {...blank('4'), log: [[1, 1]], last: 5, commit: 3};
              return cellOf(node, [5, 5], {...blank('1'), log: [[8, 1]], last: 9}).name;
              """);
      assertThat(cell).isEqualTo("held");
    }
  }

  @Test
  void keysLeadThroughTheRun() {
    run(ExitCode.DONE, "scenario", "run", "stale-leader", "--report", "page.html");
    try (Browser browser = Browser.start()) {
      open(browser, "page.html");
      browser.press(Keys.HOME);
      browser.press("e");
      browser.awaitText("#card .main", "is the leader of term 1");
      browser.press(Keys.END);
      browser.awaitText("#sentence", "writes work");

      // After Enter on an earlier event, the focus is in the card, and screen readers get its text.
      browser.run("document.querySelector('#card li:last-child button').focus()");
      browser.press(Keys.ENTER);
      Await.until(
          "the focus is in the card",
          Duration.ofSeconds(20),
          () -> browser.run("return document.activeElement.id").equals("card"));
      assertThat((String) browser.run("return byId('spoken').textContent"))
          .contains((String) browser.run("return byId('card').querySelector('.main').textContent"));

      browser.run("document.querySelector('.link').focus()");
      browser.press(Keys.ENTER);
      browser.awaitText("#card h2", "Link between node 1 and node 2");
      assertThat(browser.consoleWarnings()).isEmpty();
    }
  }

  @Test
  @LongRun
  void textOfScriptsAndClientsStaysText() throws IOException {
    Files.writeString(
        folder.resolve("markup.raft"),
        "# %1$s\n\n# It says %1$s\nput k '%1$s'\nget k\n".formatted(MARKUP));
    run(ExitCode.DONE, "scenario", "run", "markup.raft", "--report", "page.html");
    try (Browser browser = Browser.start()) {
      open(browser, "page.html");
      browser.press(Keys.END);
      browser.awaitText("#about", MARKUP);
      browser.awaitText("#card blockquote", "It says " + MARKUP);
      browser.awaitText("#card .main", "The answer to “get k” is “" + MARKUP);
      assertNoMarkup(browser);
    }
  }

  @Test
  @LongRun
  void pageWithoutEventsSaysWhatToDo() throws IOException {
    Files.writeString(folder.resolve("empty.raft"), "");
    run(ExitCode.DONE, "scenario", "run", "empty.raft", "--report", "page.html");
    try (Browser browser = Browser.start()) {
      open(browser, "page.html");
      browser.awaitText("#sentence", "Nothing happened");
      browser.awaitText("#aside", "“raftctl scenario ls” lists scenarios");
    }
  }

  /// The script of a page is at its end, so it does not run.
  @Test
  @LongRun
  void incompletePageSaysSoAndHasNoButtons() throws IOException {
    run(ExitCode.DONE, "scenario", "run", "stale-leader", "--report", "page.html");
    String page = Files.readString(folder.resolve("page.html"));
    int events = page.indexOf("\"events\"");
    Files.writeString(folder.resolve("cut.html"), page.substring(0, events + 1000));
    String buttons =
        "return [...document.querySelectorAll('button')].filter(it =>"
            + " it.checkVisibility({visibilityProperty: true})).length";
    try (Browser browser = Browser.start()) {
      open(browser, "cut.html");
      browser.awaitText("#aside", "the file is incomplete");
      assertThat(browser.run(buttons)).isEqualTo(0L);

      open(browser, "page.html");
      browser.awaitText("#sentence", "writes");
      assertThat((Long) browser.run(buttons)).isPositive();
    }
  }

  @Test
  @LongRun
  void sevenNodesHaveRoomOnAPhone() {
    run(ExitCode.DONE, "simulate", "--seed", "11", "--nodes", "7", "--report", "page.html");
    try (Browser browser = Browser.start()) {
      resize(browser, 390, 844);
      open(browser, "page.html");
      browser.press(Keys.END);
      browser.awaitText("#sentence", "7 nodes are connected");
      assertThat(
              browser.run(
                  """
                  const rings = [...document.querySelectorAll('.track')]
                    .map(it => it.getBoundingClientRect());
                  return rings.flatMap((a, i) => rings.slice(i + 1).filter(b =>
                    Math.hypot(a.x - b.x, a.y - b.y) < a.width)).length
                  """))
          .isEqualTo(0L);
    }
  }

  @Test
  @LongRun
  void disconnectedNodesDoNotHideTheReasons() throws IOException {
    Files.writeString(folder.resolve("down.raft"), "wait leader\nkill 2\nkill 3\nsleep 1s\n");
    run(ExitCode.DONE, "scenario", "run", "down.raft", "--report", "page.html");
    try (Browser browser = Browser.start()) {
      open(browser, "page.html");
      browser.press(Keys.END);
      browser.awaitText("#aside", "Nodes 2 and 3 do not run.");
      Await.until(
          "the nodes are at their places",
          Duration.ofSeconds(20),
          () -> browser.run("return stage.moving").equals(false));
      assertThat(
              browser.run(
                  """
                  const {bottom} = byId('aside').getBoundingClientRect();
                  return document.elementFromPoint(stage.places[1].x + 20, bottom - 1).id
                  """))
          .isEqualTo("aside");
    }
  }

  @Test
  @LongRun
  void counterexampleIsReadByKeys() throws IOException {
    Files.writeString(
        folder.resolve("history.jsonl"),
        """
        {"client": "MARKUP", "f": "put", "key": "MARKUP", "in": 1, "call": 1, "return": 2}
        {"client": "MARKUP", "f": "put", "key": "MARKUP", "in": 2, "call": 3, "return": 4}
        {"client": 2, "f": "get", "key": "MARKUP", "out": 1, "call": 5, "return": 6}
        {"fault": "MARKUP", "begin": 2, "end": 4}
        """
            .replace("MARKUP", MARKUP));
    run(ExitCode.NEGATIVE, "check", "history.jsonl", "--report", "page.html");
    try (Browser browser = Browser.start()) {
      open(browser, "page.html");
      browser.awaitText("#sentence", "Not linearizable: no order of the operations on key <img");
      browser.awaitText("#card .main", "an order that explains the answers of 2 operations");
      browser.press(Keys.ARROW_RIGHT);
      browser.awaitText("#card", "It takes effect as number 1 of this order.");
      browser.press(Keys.ARROW_RIGHT, Keys.ARROW_RIGHT);
      browser.awaitText("#card", "No order of the operations explains this answer.");
      browser.press(Keys.ESCAPE);
      browser.awaitText("#card .main", "the answers of 2 operations");
      browser.press(Keys.ENTER);
      browser.awaitText("#card .main", "Client 2: get");
      assertNoMarkup(browser);
    }
  }

  /// With a fixed scale, a few operations would fill only a corner of a large screen.
  @Test
  @LongRun
  void smallHistoryFillsTheWidth() throws IOException {
    Files.writeString(
        folder.resolve("history.jsonl"),
        """
        {"client": 1, "f": "put", "in": 1, "call": 1, "return": 2}
        {"client": 2, "f": "get", "out": 7, "call": 3, "return": 4}
        """);
    run(ExitCode.NEGATIVE, "check", "history.jsonl", "--report", "page.html");
    try (Browser browser = Browser.start()) {
      open(browser, "page.html");
      browser.awaitText("#chart", "get -> 7");
      assertThat(
              (Boolean)
                  browser.run(
                      """
                      const chart = document.getElementById('chart'),
                        last = chart.querySelector('.operation.broken');
                      return chart.scrollWidth <= chart.clientWidth
                        && last.getBoundingClientRect().right > innerWidth * 0.8
                      """))
          .isTrue();
    }
  }
}
