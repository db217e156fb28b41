package io.raftctl.lab.page;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.ExitCode;
import io.raftctl.cli.Shell;
import io.raftctl.testing.Browser;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.Slow;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;

/// Figure 2 of the paper on a page, in a run in which a leader repairs the log of a follower.
@Slow
@LongRun
class PaperBrowserTest {
  /// Node 1 ends up with entries 2 and 3 of term 1. Node 3 has those of term 2, and leads term 3.
  private static final String REPAIR =
      """
      nodes 3
      bookkeeping off
      features paper
      timeout 1
      wait converged
      partition 1 | 2 3
      send 1 put x minority
      send 1 put y lost
      timeout 2
      wait leads 2
      at 2 put x majority
      kill 1
      timeout 3
      wait leads 3
      sleep 50ms
      heal
      start 1
      wait log 1 4
      sleep 100ms
      """;

  private static final String CONFLICT =
      "Node 1 finds a conflict: its entry 3 is of term 1, but the leader’s is of term 2.";

  @TempDir private static Path folder;
  private static Browser browser;

  private static Shell shell() {
    return new Shell(InputStream.nullInputStream(), Map.of(), folder);
  }

  @BeforeAll
  static void record() throws IOException {
    Files.writeString(folder.resolve("repair.raft"), REPAIR);
    assertThat(shell().run("scenario", "run", "repair.raft", "--report", "page.html").code())
        .isEqualTo(ExitCode.DONE);
    browser = Browser.start();
  }

  @AfterAll
  static void endBrowser() {
    if (browser != null) {
      browser.close();
    }
  }

  @BeforeEach
  void openAtTheConflict() {
    browser.open(folder.resolve("page.html").toUri().toString());
    browser.run("jump(run.moments.find(it => it.text.includes('conflict')).at)");
  }

  @AfterEach
  void consoleIsEmpty() {
    assertThat(browser.consoleWarnings()).isEmpty();
  }

  private static String card(String part) {
    browser.awaitText("#lines", part);
    return browser.driver().findElement(By.id("lines")).getText();
  }

  @Test
  void rejectionHasTheSameSentenceInExplain() {
    card(CONFLICT);
    assertThat(shell().run("explain", "node", "1", "--from", "page.html").out()).contains(CONFLICT);
  }

  @Test
  void messagesShowTheirFieldsAndTheDecidingStep() {
    browser.press("M");
    assertThat(card("AppendEntries from node 3 to node 1"))
        .contains(
            "term = 3, leaderId = 3, prevLogIndex = 3, prevLogTerm = 2,",
            "entries = [entry 4 of term 3 (no-op)], leaderCommit = 4",
            "Reply: term = 3, success = false",
            CONFLICT,
            "AppendEntries step 2",
            "A no-op is an entry without a command");

    browser.press("m");
    assertThat(card("prevLogIndex = 1"))
        .contains("success = true", "its own entries 2 and 3", "steps 3 and 4", "becomes 2");
    browser.press("m");
    assertThat(card("prevLogIndex = 2")).contains("up to 4 on disk", "AppendEntries step 4");
  }

  @Test
  void nextMessageAtTheEndIsTheLastOne() {
    browser.press(Keys.END, "m");
    card("prevLogIndex = 2");
  }

  @Test
  void clickOnAVoteShowsItsRequest() {
    browser.run(
        "const vote = run.posts.findLast(it => it.granted); jump((vote.at + vote.end) / 2);"
            + " draw(1e6)");
    browser.driver().findElement(By.cssSelector("#post [data-on*=' vote ']")).click();

    assertThat(card("RequestVote from node 3 to node 2"))
        .contains(
            "term = 3, candidateId = 3, lastLogIndex = 3, lastLogTerm = 2",
            "voteGranted = true",
            "RequestVote step 2");
  }

  @Test
  void chosenLeaderMarksItsIndexesOnTheLogs() {
    browser.press("3");

    card("For node 1, nextIndex is 4 and matchIndex is 0.");
    assertThat(
            browser.run(
                """
                return [...document.querySelectorAll('#logs [data-marks*=Index]')]
                  .map(it => [it.parentNode.rowIndex, it.cellIndex, it.dataset.marks].join(' '))
                """))
        .isEqualTo(List.of("1 0 matchIndex 0", "1 4 nextIndex", "2 4 matchIndex", "2 5 nextIndex"));
  }

  @Test
  void replacedEntriesKeepTheirWholeLabels() {
    String old =
        "draw(0); return [...byId('logs').querySelectorAll('del:not(:empty)')]"
            + ".map(it => it.parentNode.firstChild.textContent + ' was ' + it.textContent)";
    assertThat(browser.run(old)).isEqualTo(List.of());

    browser.run("jump(run.end)");
    assertThat(browser.run(old))
        .isEqualTo(List.of("no-op was x=minority", "x=majority was y=lost"));
  }

  /// Plays the run in steps of 10 ms. The run ends with its last caption.
  @Test
  void eachCaptionStaysLongEnoughToBeReadUnlessItKeepsRepeating() {
    String tooShort =
        """
        jump(run.begin, {shown: run.moments[0]});
        const stays = new Map();
        while (player.time < run.end) {
          stays.set(player.shown, (stays.get(player.shown) ?? 0) + 10);
          advance(1e4);
        }
        return run.moments.filter(it => !(stays.get(it) >= 299 * it.text.split(' ').length))
          .map(it => it.text);
        """;
    assertThat(browser.run(tooShort))
        .as("only the third vote in a short time")
        .isEqualTo(List.of("Node 3 votes for node 2 in term 2."));
  }

  @Test
  void captionOutlastsNewerEventsAtAConstantSpeed() {
    String captions =
        """
        renewCaption(0);
        player.time = run.losses[0].at;
        return [5e6, 5e6].map(micros => (renewCaption(micros), player.shown.text.slice(0, 15)));
        """;
    assertThat(browser.run(captions)).isEqualTo(List.of("Node 1 finds a ", "Node 1 replaces"));
  }
}
