package io.raftctl.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

class ManPagesTest {
  private final Map<String, String> pages = new ManPages("1.2.3").all();

  @Test
  void eachCommandHasAPageWithAllItsOptions() {
    assertThat(pages).hasSize(Subcommands.names().size() + 1).containsKey("raftctl.1");
    for (CommandLine command : Help.wholeModel().subcommands().values()) {
      String page = pages.get("raftctl-" + command.getCommandName() + ".1");
      assertThat(page).contains(".SH SYNOPSIS\nraftctl " + roff(command.getCommandName()) + " ");
      for (OptionSpec option : command.getCommandSpec().options()) {
        String name = roff(option.longestName().substring(2)) + "\\fR";
        assertThat(page.contains(name)).as("%s in %s", name, page).isEqualTo(!option.hidden());
      }
    }
  }

  /// For roff, a line that starts with a dot or a quote is a request. So no line of text may start
  /// with them.
  @Test
  void textIsNeverTakenForARequest() {
    List<String> requests =
        List.of(".TH", ".SH", ".SS", ".TP", ".PP", ".BR", ".B", ".nf", ".fi", ".nh", ".ad");
    for (Map.Entry<String, String> page : pages.entrySet()) {
      assertThat(page.getValue().lines().filter(line -> line.startsWith(".")))
          .as(page.getKey())
          .allMatch(line -> requests.contains(line.split(" ", 2)[0]));
      assertThat(page.getValue().lines()).as(page.getKey()).noneMatch(line -> line.startsWith("'"));
    }
    assertThat(pages.get("raftctl-local-cluster.1"))
        .as("backslashes are text")
        .contains("printf \\(aqkill leader\\enwait leader\\enstatus\\en\\(aq | raftctl");
  }

  @Test
  void proseIsLeftToManToBreak() {
    assertThat(pages.get("raftctl-lock.1"))
        .contains(".PP\nThe exit code is that of the command", "because the lock was lost: no node")
        .contains(".SH EXAMPLES\n.PP\n.nf\n");
  }

  @Test
  void pagesConsistOfAscii() {
    assertThat(pages.values()).allSatisfy(page -> assertThat(page).isASCII());
    assertThat(pages.get("raftctl-with-cluster.1")).contains("HOST:PORT,\\[u2026]");
  }

  @Test
  void pagesAreWrittenIntoTheDirectory(@TempDir Path folder) throws IOException {
    String directory = folder.resolve("share/man1").toString();
    assertThat(new Shell(Map.of()).run("man-pages", directory).err()).isEmpty();
    assertThat(Files.readString(folder.resolve("share/man1/raftctl-get.1")))
        .startsWith(".TH raftctl\\-get 1 ")
        .contains("Print the value of a key\n");
  }

  private static String roff(String text) {
    return text.replace("-", "\\-");
  }
}
