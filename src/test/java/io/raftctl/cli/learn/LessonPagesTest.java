package io.raftctl.cli.learn;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.ExitCode;
import io.raftctl.cli.Shell;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// The commands that write and open the pages of lessons and of runs without a rule.
class LessonPagesTest {
  @TempDir Path folder;

  /// The browser only notes the address that it gets.
  @BeforeEach
  void writeBrowserAndLesson() throws IOException {
    Path browser = folder.resolve("browser");
    Files.writeString(browser, "#!/bin/sh\nprintf %s \"$1\" >'" + folder.resolve("seen") + "'\n");
    Files.setPosixFilePermissions(browser, PosixFilePermissions.fromString("rwx------"));
    Files.writeString(folder.resolve("my lesson.raft"), "# Mine\nput x 1\n");
  }

  private Shell.Run run(String... words) {
    Map<String, String> env =
        Map.of("HOME", folder.toString(), "BROWSER", folder.resolve("browser").toString());
    return new Shell(InputStream.nullInputStream(), env, folder).run(words);
  }

  private Path opened() throws IOException {
    return Path.of(URI.create(Files.readString(folder.resolve("seen"))));
  }

  @Test
  void lessonOfATeacherIsOnePage() throws IOException {
    Shell.Run run = run("learn", "my lesson.raft", "--pages", "new/pages", "--open");

    assertThat(run.code()).isEqualTo(ExitCode.DONE);
    assertThat(run.out()).startsWith("wrote new/pages/my lesson.html: Mine\n");
    assertThat(folder.resolve("new/pages").toFile().list()).containsExactly("my lesson.html");
    assertThat(opened()).isEqualTo(folder.resolve("new/pages/my lesson.html"));
  }

  @Test
  void runWithoutARuleIsOpenedAndExplained() throws IOException {
    Shell.Run run = run("scenario", "run", "split-votes", "--without", "stored-vote", "--open");

    assertThat(run.code()).isEqualTo(ExitCode.NEGATIVE);
    assertThat(run.err()).isEmpty();
    assertThat(opened()).hasParent(folder.resolve("raftctl-pages"));
    // With the rule, node 2 loses this election.
    assertThat(run("explain", "node", "2", "--from", opened().toString()).out())
        .startsWith("Node 2: leader");
  }

  @Test
  @DisabledOnOs(OS.MAC) // The default browser would open.
  void fileIsNamedWithoutABrowser() throws IOException {
    Files.delete(folder.resolve("browser"));

    Shell.Run run = run("scenario", "run", "my lesson.raft", "--open", "--report", "run.html");

    assertThat(run.code()).isEqualTo(ExitCode.FAILED);
    assertThat(run.err()).contains("open " + folder.resolve("run.html") + " in a browser");
    assertThat(folder.resolve("run.html")).isNotEmptyFile();
  }

  @Test
  void wrongUsageWritesNoPage() throws IOException {
    Files.writeString(folder.resolve("bad.raft"), "# Bad\nput x 1\nreveal\n");

    assertThat(run("learn", "bad.raft", "--pages", "out").err()).contains("bad.raft, line 3: ");
    assertThat(run("learn", "ls", "--pages", "out").code()).isEqualTo(ExitCode.USAGE);
    assertThat(run("learn", "reads", "--task", "--pages", "out").code()).isEqualTo(ExitCode.USAGE);
    assertThat(run("scenario", "run", "split-vote", "--processes", "--open").code())
        .isEqualTo(ExitCode.USAGE);
    assertThat(folder.resolve("out")).doesNotExist();
  }
}
