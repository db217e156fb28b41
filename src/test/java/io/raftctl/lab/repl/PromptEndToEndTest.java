package io.raftctl.lab.repl;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.lab.cluster.directory.ClusterDescription;
import io.raftctl.lab.cluster.directory.NodeDescription;
import io.raftctl.testing.Browser;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.Etcd;
import io.raftctl.testing.LongRun;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/// Types at a prompt on a real pseudo-terminal.
@EndToEnd
class PromptEndToEndTest {
  private static final String CTRL_C = "\u0003";
  private static final String CTRL_D = "\u0004";

  // After a change of the leader, JLine draws only the characters that differ. So the test cannot
  // expect more of a prompt.
  private static final String PROMPT_END = "> ";

  @TempDir private Path folder;
  private RaftctlProcess raftctl;

  @BeforeEach
  void install() {
    raftctl = new RaftctlProcess(folder);
  }

  @Test
  void promptCompletesPrintsNoticesAndKeepsItsHistory() throws Exception {
    try (InteractiveProcess person =
        InteractiveProcess.onTerminal(raftctl, "local-cluster", "--name", "demo")) {
      person.expect("cluster demo, 3 nodes");
      person.expect("raftctl demo ");
      person.expect("leader ");
      person.expect(PROMPT_END);
      person.type("put greeting hello\r");
      person.expect(PROMPT_END);
      person.type("get gre\t\r");
      person.expect("get greeting");
      person.expect("\nhello");
      person.expect(PROMPT_END);
      person.type("put 'two words' there\r");
      person.expect(PROMPT_END);
      person.type("get two\t\r");
      person.expect("\nthere");
      person.expect(PROMPT_END);
      person.type("get \"two w\t\r");
      person.expect("\nthere");
      person.expect(PROMPT_END);
      person.type("half a line");
      person.expect("half a line");
      person.type(CTRL_C);
      person.expect(PROMPT_END);
      person.type("kill lea\t\r");
      person.expect("killed ");
      person.expect("new leader: node ");
      person.expect(PROMPT_END);

      ClusterDescription running = raftctl.description("demo");
      killSilently(running);
      person.expect(" ended unexpectedly (exit code 137)");
      person.expect("quorum lost");
      person.expect("raftctl demo no leader> ");
      person.type("start all\r");
      person.expect("a majority is connected again");
      person.expect(PROMPT_END);
      person.type(CTRL_D);
      assertThat(person.awaitEnd()).isZero();
      RaftctlProcess.awaitNoProcess(running);
      assertThat(person.screen()).doesNotContain("WARNING", "Exception");
    }
    Path history = folder.resolve("state/raftctl/history");
    assertThat(Files.readAllLines(history)).contains("put greeting hello", "get greeting");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(history)))
        .isEqualTo("rw-------");
  }

  @Test
  @LongRun
  void interruptEndsTheCommandOnly() throws Exception {
    try (InteractiveProcess person =
        InteractiveProcess.onTerminal(raftctl, "local-cluster", "-n", "1", "--ephemeral")) {
      person.expect(PROMPT_END);
      person.type("stop 1\r");
      person.expect("stopped 1");
      person.expect(PROMPT_END);
      person.type("wait leader 10m\r");
      person.expect("wait leader 10m\r"); // The prompt has accepted the line.
      person.type(CTRL_C);
      person.expect("interrupted");
      person.type("start 1\r");
      person.expect("started 1");
      person.type("put k v --timeout 1m\r");
      person.expect("OK");
      person.type("watch k --initial\r");
      person.expect(" put v");
      person.type(CTRL_C);
      person.expect(PROMPT_END);
      assertThat(person.screen()).doesNotContain("try again");
      person.type("exit\r");
      assertThat(person.awaitEnd()).isZero();
    }
    assertThat(folder.resolve("raftctl-data")).doesNotExist();
  }

  /// Terminals mark pasted text, so that a program can tell it from what was typed.
  @Test
  @LongRun
  void eachPastedLineIsACommandOfItsOwn() throws Exception {
    try (InteractiveProcess person =
        InteractiveProcess.onTerminal(raftctl, "local-cluster", "-n", "1", "--ephemeral")) {
      person.expect(PROMPT_END);
      person.type("\u001b[200~submit put a 1\rput b 2\r\rget b\rput c un\u001b[201~");
      person.expect("\nOK");
      person.expect("\nOK");
      person.expect("get b");
      person.expect("\n2");
      person.expect("put c un");
      person.type("finished\rget a\rget c\r");
      person.expect("get a");
      person.expect("\n1");
      person.expect("get c");
      person.expect("\nunfinished");
      person.type("exit\r");
      assertThat(person.awaitEnd()).isZero();
    }
  }

  @Test
  @LongRun
  void reportsAddedAndRemovedMembers() throws Exception {
    try (InteractiveProcess person =
        InteractiveProcess.onTerminal(raftctl, "local-cluster", "--ephemeral")) {
      person.expect(PROMPT_END);
      person.type("add-n\t\r");
      person.expect("added 4 at ");
      person.expect(PROMPT_END);
      person.type("kill 3 4\r");
      person.expect("quorum lost: no majority of the 4 nodes is running and connected");
      person.type("start all\r");
      person.expect("a majority is connected again");
      person.expect(PROMPT_END);
      person.type("member remove 4\r");
      person.expect("voter");
      person.expect(PROMPT_END);
      person.type("kill 4\r");
      person.expect("there is no node '4'; the nodes are 1, 2, 3");
      person.type("exit\r");
      assertThat(person.awaitEnd()).isZero();
      assertThat(person.screen()).doesNotContain("unexpectedly", "Exception");
    }
  }

  @Test
  @LongRun
  void pageShowsTheClusterAndKillsItsNodes() throws Exception {
    try (InteractiveProcess person =
            InteractiveProcess.onTerminal(raftctl, "local-cluster", "--ephemeral");
        Browser browser = Browser.start()) {
      person.expect("live page: http://");
      person.expect(PROMPT_END);
      browser.open(pageAddress(person));
      browser.awaitText("#sentence", "All 3 nodes are connected: writes work");
      browser.press("k");
      browser.awaitText("#sentence", "2 of 3 nodes are connected: writes work");
      person.expect("new leader: node ");
      browser.press("k");
      browser.awaitText("#sentence", "All 3 nodes are connected: writes work");
      // The page may ask a node for its keys before it learns of the kill.
      assertThat(browser.consoleWarnings()).allMatch(it -> it.matches(".*/v1/keys\\?.* 503 .*"));

      person.type("save run.html last 5m\r");
      person.expect("wrote the last ");
      browser.open("about:blank");
      person.type("exit\r");
      assertThat(person.awaitEnd()).isZero();
      assertThat(person.screen()).doesNotContain("WARNING", "Exception");

      browser.open(folder.resolve("run.html").toUri().toString());
      browser.press(Keys.HOME); // Only one node has started then.
      browser.awaitText("#sentence", "No two nodes are connected");
      browser.press(Keys.END);
      browser.awaitText("#sentence", "All 3 nodes are connected: writes work");
      assertThat(browser.consoleWarnings()).isEmpty();
    }
  }

  @Test
  @LongRun
  void withAuthOnlyThePageAndTheFaultsNeedNoUser() throws Exception {
    Files.writeString(folder.resolve("password"), "secret\n");
    try (InteractiveProcess person =
        InteractiveProcess.onTerminal(raftctl, "local-cluster", "-n", "1")) {
      person.expect(PROMPT_END);
      person.type("put k value --if-absent\r");
      person.expect("\nOK");
      String node = raftctl.description("local").nodes().getFirst().address();
      for (String change : List.of("user add root:secret", "auth enable")) {
        Etcd.ctl(folder, node, change.split(" ")).run().assertExit(0);
      }

      person.type("restart 1\r");
      person.expect("started 1");
      person.type("get k\r");
      person.expect("--user");
      person.type("get k --user root --password-file password\r");
      person.expect("\nvalue");
      try (Browser browser = Browser.start()) {
        browser.open(pageAddress(person));
        browser.awaitText("body", "serves only its owner");
        person.type("open\r");
        person.expect("on this machine");
        Matcher address = Pattern.compile("open (http:\\S+)").matcher(person.screen());
        assertThat(address.find()).isTrue();
        browser.open(address.group(1));
        browser.awaitText("#sentence", "writes work");
      }
      person.type("exit\r");
      assertThat(person.awaitEnd()).isZero();
    }
  }

  private static String pageAddress(InteractiveProcess person) {
    Matcher found = Pattern.compile("live page: (\\S+)").matcher(person.screen());
    assertThat(found.find()).isTrue();
    return found.group(1);
  }

  private static void killSilently(ClusterDescription cluster) {
    NodeDescription victim =
        cluster.nodes().stream().filter(NodeDescription::running).findFirst().orElseThrow();
    assertThat(victim.process()).isNotNull();
    victim.process().running().ifPresent(ProcessHandle::destroyForcibly);
  }
}
