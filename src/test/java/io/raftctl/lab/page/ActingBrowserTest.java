package io.raftctl.lab.page;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.testing.Await;
import io.raftctl.testing.Browser;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The requests by which a page cuts and heals links of a running cluster.
@Slow
@LongRun
class ActingBrowserTest {
  /// Makes the page note its requests instead of sending them. `answers` has the answers that are
  /// not empty, by the node or the link of the request. `add` adds a state of a node.
  private static final String NOTE_REQUESTS =
      """
      data.faults = true;
      window.sent = [];
      window.answers = {};
      post = async (path, {node, from, to}) => {
        const target = node ?? from + '>' + to;
        sent.push(path.slice('v1/'.length) + ' ' + target);
        return answers[target] ?? {};
      };
      window.add = (node, now) =>
        run.add({at: 1, node, now: {up: true, last: 1, voters: ['1', '2', '3'], ...now}});
      """;

  private static Browser browser;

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

  @BeforeEach
  void openPage(@TempDir Path folder) throws IOException {
    Path page = Files.writeString(folder.resolve("page.html"), new ClusterPage().html("a test"));
    browser.open(page.toUri().toString());
    browser.run(NOTE_REQUESTS);
  }

  /// `partition 1 | 2 3` cuts each direction of a link at its sender.
  @Test
  void reconnectingANodeAlsoHealsTheLinksThatOthersHaveCut() {
    browser.run("add('1', {cut: ['2', '3']}); add('2', {cut: ['1']}); add('3', {cut: ['1']})");
    browser.run("chosen = 'n1'; act('cut')");
    assertThat(browser.run("return sent.splice(0).join()"))
        .isEqualTo("unblock 1,unblock 2>1,unblock 3>1");

    browser.run("add('2', {cut: ['1'], paused: true}); act('cut')");
    assertThat(browser.run("return sent.join()"))
        .as("a paused node does not answer")
        .isEqualTo("unblock 1,unblock 3>1");
  }

  @Test
  void nodeIsReconnectedAfterAnotherOneWasRemoved() {
    browser.run("add('1', {voters: ['2', '3'], up: false})");
    browser.run("add('2', {voters: ['2', '3'], cut: ['3']})");
    browser.run("add('3', {voters: ['2', '3'], cut: ['2']})");
    assertThat(browser.run("return subject().id")).as("a member").isEqualTo("2");

    browser.run("act('cut')");
    assertThat(browser.run("return sent.join()")).isEqualTo("unblock 2,unblock 3>2");
  }

  @Test
  void nodeIsReconnectedWhileAnotherOneJoins() {
    browser.run("add('1', {cut: ['2', '3']}); add('2', {}); add('3', {})");
    browser.run("add('4', {voters: [], role: 'learner'})");
    browser.run("chosen = 'n1'; act('cut')");
    assertThat(browser.run("return sent.join()")).isEqualTo("unblock 1");
  }

  @Test
  void onlyNodeIsNotCutOffFromTheStart() {
    browser.run("add('1', {voters: ['1']}); act('cut')");
    assertThat(browser.run("return sent.join()")).isEqualTo("block 1");
  }

  /// Only after X does a letter name a node.
  @Test
  void nodeThatIsNamedByALetterLeavesTheKeyItsMeaning() {
    browser.run("for (const id of ['a', 'b', 'c']) add(id, {voters: ['a', 'b', 'c']})");
    browser.press("b");
    assertThat(browser.run("return sent.splice(0).join()")).isEqualTo("block a");
    browser.press("xb");
    Await.until(
        "both directions are cut",
        () -> browser.run("return sent.join()").equals("block a>b,block b>a"));
  }

  @Test
  void allOtherLinksAreHealedIfANodeDoesNotAnswer() {
    browser.run("add('1', {cut: ['2'], paused: true}); add('2', {cut: ['1', '3']})");
    browser.run("add('3', {cut: ['2']})");
    browser.run("answers[2] = {failed: true, message: 'no answer', hint: 'try again'}");
    browser.run("act('heal')");
    assertThat(browser.run("return sent.join()")).isEqualTo("unblock 2,unblock 3,unblock 1");
    assertThat(browser.run("return byId('answer').textContent")).isEqualTo("No answer; try again.");
  }

  @Test
  void pageSaysWhyALinkOfABlockedNodeStaysCut() {
    browser.run("add('1', {cut: ['2', '3']}); add('2', {cut: ['1']}); add('3', {cut: ['1']})");
    browser.run("answers['1>2'] = {blocked: true, blockedLinks: []}; toggleLink('2', '1')");
    assertThat(browser.run("return sent.join()")).isEqualTo("unblock 2>1,unblock 1>2");
    assertThat(browser.run("return byId('answer').textContent"))
        .isEqualTo("All links of node 1 are cut; choose it and press B to reconnect it.");
  }
}
