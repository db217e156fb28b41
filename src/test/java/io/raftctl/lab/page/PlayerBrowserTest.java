package io.raftctl.lab.page;

import static org.assertj.core.api.Assertions.assertThat;

import com.grack.nanojson.JsonParser;
import io.raftctl.testing.Await;
import io.raftctl.testing.Browser;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.Slow;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;

/// The moment that a page shows.
@Slow
@LongRun
class PlayerBrowserTest {
  private static final Duration DRAWING_MAX = Duration.ofSeconds(20);

  private static Browser browser;

  private String page;

  @BeforeAll
  static void startBrowser() {
    browser = Browser.start();
  }

  @AfterAll
  static void endBrowser() {
    if (browser != null) {
      browser.close();
    }
  }

  /// The only node becomes the leader after 1.000001 s.
  @BeforeEach
  void writePage(@TempDir Path folder) throws Exception {
    ClusterPage run = new ClusterPage();
    for (String event :
        List.of(
            "{'at':0,'node':'1','now':{'up':true,'term':1,'voters':['1']}}",
            "{'at':1000001,'node':'1','now':{'role':'leader','leader':'1','term':2}}")) {
      run.add(JsonParser.object().from(event.replace('\'', '"')));
    }
    page = Files.writeString(folder.resolve("page.html"), run.html("a test")).toUri().toString();
  }

  /// The page of a running cluster forgets events after an hour.
  @Test
  void forgottenMomentIsReplacedByTheOldestOne() {
    browser.open(page);
    browser.run(
        """
        run = new Run();
        for (let minute = 0; minute < 120; minute++) {
          const now = {up: true, role: 'leader', leader: '1', term: 1 + minute, voters: ['1']};
          run.add({at: 1.7e15 + minute * 6e7, node: '1', now});
        }
        Object.assign(player, {time: 6e7, playing: false, dirty: true});
        """);
    Await.until(
        "the page shows the oldest moment",
        DRAWING_MAX,
        () -> browser.run("return run.begin > 6e7 && player.time === run.begin").equals(true));
    browser.awaitText("#sentence", "There is one node: writes work");
  }

  /// There are no new events while the connection is lost.
  @Test
  void pauseStaysAtTheEndOfALiveRun() {
    browser.open(page);
    browser.run(
        "source.live = true;"
            + " Object.assign(player, {time: run.end, playing: true, follows: true})");
    String press = "keys[' '](); return [player.playing, player.time]";
    assertThat(browser.run(press)).isEqualTo(List.of(false, 1_000_001L));
    assertThat(browser.run(press)).isEqualTo(List.of(true, 1_000_001L));
  }

  /// 1.000001 * 1e6 is less than 1000001 in floating-point numbers.
  @Test
  void linkToTheMomentOfAnEventShowsTheStateAfterIt() {
    browser.open(page + "#t=1.000001");
    assertThat(browser.run("return player.time")).isEqualTo(1_000_001L);
    browser.awaitText("#bodies", "term 2");
  }

  @Test
  void screenReaderGetsTheChosenNodeOnceWhileThePagePlays() {
    playAndChooseTheNode();
    String spoken = "return document.querySelector('#spoken[role=status]').textContent";
    Object first = browser.run(spoken);
    assertThat(first).asString().startsWith("Node 1: leader in term 2. ");
    awaitCountdown();
    assertThat(browser.run(spoken)).isEqualTo(first);
  }

  @Test
  void eventOnTheCardKeepsTheFocusWhileATimeoutRuns() {
    playAndChooseTheNode();
    browser.run("document.querySelector('#card button').focus()");
    awaitCountdown();
    assertThat(browser.run("return document.activeElement.tagName")).isEqualTo("BUTTON");
  }

  @Test
  void focusedTimelineKeepsItsValueWhileThePagePlays() {
    playAndChooseTheNode();
    String value = "return byId('line').getAttribute('aria-valuetext')";
    Object first = browser.run("byId('line').focus();" + value);
    awaitCountdown();
    assertThat(browser.run(value)).isEqualTo(first);
  }

  @Test
  void screenReaderGetsAnEntryApartFromItsTerm() {
    playWithATimeout();
    browser.awaitText("#logs td", "x=1");
    assertThat(browser.driver().findElement(By.cssSelector("#logs td")).getAccessibleName())
        .containsPattern("x=1 ?, term 2");
  }

  @Test
  void fingerThatScrollsThePageDoesNotMoveTheMoment() {
    browser.open(page + "#t=1.000001");
    String touch =
        """
        const line = byId('line'), clientX = line.getBoundingClientRect().left + view.left;
        const finger = {pointerType: 'touch', clientX, buttons: 1};
        finger.currentTarget = {setPointerCapture() {}};
        arguments[0].forEach(name => line['onpointer' + name](finger));
        return player.time;
        """;

    assertThat(browser.run(touch, List.of("down", "move"))).isEqualTo(1_000_001L);
    assertThat(browser.run(touch, List.of("down", "up"))).isNotEqualTo(1_000_001L);
  }

  /// The leader has one entry, and its timeout ends after 100 s.
  private void playWithATimeout() {
    browser.open(page);
    browser.run(
        """
        const now = {due: 1e8, wait: 1e8, log: [[1, 2]], last: 1};
        run.add({at: 2e6, node: '1', what: 'appends', index: 1, term: 2, command: 'put x 1', now});
        run.add({at: 9e7, node: '1', now: {commit: 1}});
        Object.assign(player, {time: 2e6, rate: 1, playing: true});
        """);
  }

  private void playAndChooseTheNode() {
    playWithATimeout();
    browser.press("1");
    browser.awaitText("#card", "Node 1: leader in term 2");
  }

  private static void awaitCountdown() {
    String main = "return document.querySelector('#card .main').textContent";
    Object before = browser.run(main);
    Await.until("the timeout runs", DRAWING_MAX, () -> !browser.run(main).equals(before));
  }

  /// Mail programs take the sign after a link for a part of it.
  @Test
  void linkWithADamagedTimeShowsItsNumberOrTheStart() {
    for (String sign : List.of(".", ")", ",")) {
      browser.open("about:blank"); // Otherwise the browser would not load the page again.
      browser.open(page + "#t=1.000001" + sign);
      assertThat(browser.run("return player.time")).as(sign).isEqualTo(1_000_001L);
    }
    browser.open("about:blank");
    browser.open(page + "#t=1.000001&on=n1.");
    browser.awaitText("#card", "Node 1: leader in term 2");
    browser.open("about:blank");
    browser.open(page + "#t=x");
    assertThat(browser.run("return player.time")).isEqualTo(0L);
    browser.awaitText("#bodies", "term 1");
  }
}
