package io.raftctl.cli.torture;

import static org.assertj.core.api.Assertions.assertThat;

import com.grack.nanojson.JsonParser;
import com.grack.nanojson.JsonParserException;
import io.raftctl.lab.linearizability.History;
import io.raftctl.lab.page.ClusterPage;
import io.raftctl.lab.torture.Evidence;
import io.raftctl.lab.torture.Round;
import io.raftctl.lab.torture.TorturePlan;
import io.raftctl.lab.torture.TortureResult;
import io.raftctl.lab.torture.chart.ResponseTimeline;
import io.raftctl.lab.torture.chart.Span;
import io.raftctl.lab.torture.count.Tally;
import io.raftctl.lab.torture.nemesis.Fault;
import io.raftctl.lab.torture.workload.Workload;
import io.raftctl.testing.Browser;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;

/// The report of `torture` in a real browser.
@Slow
@LongRun
class TorturePageBrowserTest {
  private static final long SECOND = 1_000_000_000;
  private static final String MARKUP = "</script><b>lost</b>";
  private static final TorturePlan PLAN =
      new TorturePlan(OptionalInt.of(2), null, List.of(Fault.KILL), Workload.REGISTER, 7, 500);

  @TempDir Path folder;

  /// The clients run from 10 to 18 s in the first round, and from 20 to 28 s in the second one.
  private static Round round(int number, String action) {
    long begin = 10 * SECOND * number;
    return new Round(
        number,
        Fault.KILL,
        action,
        1,
        new Span(begin, begin + 8 * SECOND),
        new Span(begin + SECOND, begin + 4 * SECOND),
        new Span(begin + SECOND, begin + (2 + number) * SECOND),
        new Tally(100, 2, 3),
        40,
        1,
        Duration.ofSeconds(9));
  }

  private static History.FaultPeriod fault(Round round) {
    return new History.FaultPeriod(round.action(), round.broken().begin(), round.broken().end());
  }

  /// Node 1 leads. Node 2 is down from 11 to 14 s, in the first round. In the second round, the
  /// events from 25 to 26 s are missing.
  private static ClusterPage nodes() throws JsonParserException {
    ClusterPage page = new ClusterPage();
    for (String event :
        List.of(
            "{'at':0,'node':'1','now':{'role':'leader','term':1,'leader':'1','voters':['1','2']}}",
            "{'at':0,'node':'2','now':{'term':1,'leader':'1','voters':['1','2']}}",
            "{'at':9000000,'node':'1','what':'appends','index':1,'term':1,'command':'put x "
                + MARKUP
                + "'}",
            "{'at':11000000,'node':'2','what':'crashes','now':{'up':false}}",
            "{'at':14000000,'node':'2','what':'starts','now':{'up':true}}",
            "{'at':25000000,'what':'gap','count':9}",
            "{'at':26000000,'node':'1','now':{'last':3}}")) {
      page.add(JsonParser.object().from(event.replace('\'', '"')));
    }
    return page;
  }

  private void open(Browser browser, List<Round> rounds, TortureResult result, ClusterPage nodes)
      throws IOException {
    ResponseTimeline timeline = new ResponseTimeline();
    for (int i = 0; i < 160; i++) {
      long at = 10 * SECOND + i * SECOND / 10;
      timeline.acknowledged(at, at + SECOND / 100, 1 + i / 80);
    }
    List<History.FaultPeriod> faults = rounds.stream().map(TorturePageBrowserTest::fault).toList();
    Path page = folder.resolve("torture.html");
    Files.writeString(
        page, new TorturePage(PLAN, rounds, faults, timeline, result, 30 * SECOND).html(nodes));
    browser.open(page.toUri().toString());
  }

  private static void click(Browser browser, String selector) {
    browser.driver().findElement(By.cssSelector(selector)).click();
  }

  @Test
  void readerGoesFromTheResultsToTheNodes() throws Exception {
    try (Browser browser = Browser.start()) {
      open(
          browser,
          List.of(round(1, "killed 2"), round(2, "slowed syncs of 1 by 300 ms")),
          new TortureResult.Passed(),
          nodes());
      browser.awaitText("#verdict", "No acknowledged write was lost, and none was applied twice.");
      browser.awaitText("#clock", "30.000 s of 30.000 s");
      assertThat(browser.run("return document.querySelector('h1').id")).isEqualTo("verdict");
      browser.awaitText("#sentence", "Both nodes are connected");

      browser.press("n");
      browser.awaitText("#clock", "11.000 s");
      browser.press(Keys.END);
      browser.awaitText("#clock", "30.000 s of");
      click(browser, "#rounds [aria-label='Show the fault of round 1']");
      browser.awaitText("#clock", "11.000 s");
      browser.awaitText("#sentence", "writes wait");
      browser.press("n");
      browser.awaitText("#clock", "21.000 s");
      browser.press("N");
      browser.awaitText("#clock", "11.000 s");
      click(browser, "#marks button:last-child");
      browser.awaitText("#clock", "21.000 s");
      browser.awaitText("#answers", "answers per second");
      browser.run(
          """
          const finger = {pointerType: 'touch', clientX: 0};
          finger.currentTarget = {setPointerCapture() {}};
          byId('answers').onpointerdown(finger);
          byId('answers').onpointerup(finger);
          """);
      assertThat(browser.run("return player.time < 21e6")).as("a tap on the chart").isEqualTo(true);

      assertThat(browser.run("return run.faults.map(({at, end, text}) => [at, end, text].join())"))
          .isEqualTo(
              List.of(
                  "11000000,14000000,2 down",
                  "21000000,24000000,slowed syncs of 1 by 300 ms",
                  "25000000,26000000,not recorded"));
      assertThat(browser.consoleWarnings()).isEmpty();
    }
  }

  @Test
  void clickOnALinkExplainsIt() throws Exception {
    ClusterPage page = new ClusterPage();
    for (String id : List.of("raftctl-0", "raftctl-1")) {
      String voters = "['raftctl-0','raftctl-1']";
      String event = "{'at':0,'node':'%s','now':{'term':1,'voters':%s}}".formatted(id, voters);
      page.add(JsonParser.object().from(event.replace('\'', '"')));
    }
    try (Browser browser = Browser.start()) {
      open(browser, List.of(round(1, "killed 2")), new TortureResult.Passed(), page);
      browser.awaitText("#verdict", "No acknowledged write was lost");
      browser.run(
          "document.querySelector('#links .hit')"
              + ".dispatchEvent(new MouseEvent('click', {bubbles: true}))");
      browser.awaitText("#card", "Link between node raftctl-0 and node raftctl-1");
      assertThat(browser.run("return byId('cut').hidden")).isEqualTo(true);
      assertThat(browser.consoleWarnings()).isEmpty();
    }
  }

  @Test
  void failureIsShownAtOnceAndTextsStayText() throws Exception {
    try (Browser browser = Browser.start()) {
      open(
          browser,
          List.of(),
          new TortureResult.Failed(1, MARKUP, new Evidence(folder, "kept")),
          nodes());
      browser.awaitText("#verdict.broken", "Round 1 failed: " + MARKUP);
      browser.awaitText("#marks", "Failure");
      browser.awaitText("#clock", "30.000 s of 30.000 s");
      browser.awaitText("#card .main", "The recording has nothing from here up to the next event.");
      browser.awaitText("#card ol", "x=" + MARKUP);
      browser.press("n");
      assertThat(browser.consoleWarnings()).isEmpty();
    }
  }

  @Test
  void faultWithoutAnEffectHasAWarning() throws Exception {
    Span span = new Span(10 * SECOND, 18 * SECOND);
    Round idle =
        new Round(
            1,
            Fault.KILL,
            "killed 2",
            0,
            span,
            span,
            span,
            new Tally(100, 0, 0),
            40,
            1,
            Duration.ofSeconds(9));
    try (Browser browser = Browser.start()) {
      open(browser, List.of(idle), new TortureResult.Passed(), nodes());
      browser.awaitText(
          "#result .failure", "Kill never had an effect, so its rounds prove nothing.");
    }
  }

  @Test
  void reportWithoutEventsSaysSo() throws Exception {
    try (Browser browser = Browser.start()) {
      open(
          browser,
          List.of(round(1, "killed 1"), round(2, "killed 2")),
          new TortureResult.Passed(),
          new ClusterPage());
      browser.awaitText("#sentence", "The nodes have sent no events.");
      browser.awaitText("#verdict", "No acknowledged write was lost");
      browser.awaitText("#answers", "term 1");
      browser.awaitText("#rounds", "killed 2");
      assertThat(browser.run("return run.faults.map(fault => fault.text)"))
          .isEqualTo(List.of("killed 1", "killed 2"));
      assertThat(browser.consoleWarnings()).isEmpty();
    }
  }
}
