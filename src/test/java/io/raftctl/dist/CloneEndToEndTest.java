package io.raftctl.dist;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.Launcher;
import io.raftctl.testing.ProcessRun;
import io.raftctl.testing.ProcessRun.Order;
import io.raftctl.testing.Soak;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The first commands of the README, in a fresh clone of the last commit and with an empty home.
/// Maven finds the libraries of this build, so that nothing is downloaded.
@Soak
@Timeout(1500)
@EndToEnd
class CloneEndToEndTest {
  private static final Duration BUILD_MAX = Duration.ofMinutes(20);

  @TempDir private Path temp;
  private Path home;

  @BeforeEach
  void makeHome() throws IOException {
    home = Files.createDirectory(temp.resolve("home"));
  }

  private String succeed(Path folder, String script) throws Exception {
    String libraries =
        System.getProperty("localRepository", System.getProperty("user.home") + "/.m2/repository");
    ProcessRun run =
        Order.of(folder, "sh", "-c", script)
            .with("HOME", home.toString())
            .with("MAVEN_OPTS", "-Duser.home=" + home + " -Dmaven.repo.local=" + libraries)
            .with("RAFTCTL_AOT", "off")
            .with("RAFTCTL_NODE_JAVA_OPTS", Launcher.LOCAL_NODES)
            .with("XDG_STATE_HOME", "")
            .run(BUILD_MAX);
    assertThat(run.exit()).as("%s%n%s%n%s", script, run.out(), run.err()).isZero();
    return run.out();
  }

  @Test
  void cloneRunsAndInstallsItself() throws Exception {
    succeed(temp, "git clone --quiet '" + System.getProperty("raftctl.basedir") + "' raftctl");
    Path clone = temp.resolve("raftctl");
    String session = "printf 'put greeting hello\\nget greeting\\n' | ";
    assertThat(succeed(clone, session + "./dist/raftctl local-cluster")).isEqualTo("OK\nhello\n");

    assertThat(succeed(clone, "./dist/install")).contains(" is installed: " + home);
    succeed(temp, "rm -rf raftctl");
    assertThat(succeed(temp, session + "home/.local/bin/raftctl local-cluster -n 1 --ephemeral"))
        .isEqualTo("OK\nhello\n");
  }
}
