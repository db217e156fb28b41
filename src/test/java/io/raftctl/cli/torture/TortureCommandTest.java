package io.raftctl.cli.torture;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.ExitCode;
import io.raftctl.cli.Shell;
import io.raftctl.cli.Shell.Run;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs of `torture` that are refused before the first fault.
class TortureCommandTest {
  @TempDir private Path folder;

  private Run torture(String... options) {
    Map<String, String> env = Map.of("XDG_STATE_HOME", folder.resolve("state").toString());
    String[] words = new String[options.length + 1];
    words[0] = "torture";
    System.arraycopy(options, 0, words, 1, options.length);
    return new Shell(InputStream.nullInputStream(), env, folder).run(words);
  }

  @Test
  void refusedClusterLeavesNoDirectory() {
    Run run = torture("--nodes", "99");
    assertThat(run.code()).isEqualTo(ExitCode.USAGE);
    assertThat(run.err()).isEqualTo("raftctl: a local cluster has 1 to 9 nodes, not 99\n");
    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void unwritablePageLeavesNoDirectory() {
    Run run = torture("--report", "no/such/page.html");
    assertThat(run.code()).isEqualTo(ExitCode.FAILED);
    assertThat(run.err()).hasLineCount(1).contains("no/such/page.html");
    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void refusedRunKeepsTheOldPage() throws Exception {
    assertThat(torture("--cluster", "none", "--report", "new.html").code())
        .isEqualTo(ExitCode.USAGE);
    assertThat(folder.resolve("new.html")).doesNotExist();
    Files.writeString(folder.resolve("old.html"), "an earlier run");
    torture("--cluster", "none", "--report", "old.html");
    assertThat(folder.resolve("old.html")).hasContent("an earlier run");
  }

  @Test
  void runMayTakeADay() {
    assertThat(torture("--time", "24h", "--cluster", "none").err())
        .startsWith("raftctl: there is no detached cluster none");
    assertThat(torture("--time", "25h", "--cluster", "none").err())
        .contains("'25h' is not a duration from 1ms to 24h");
  }
}
