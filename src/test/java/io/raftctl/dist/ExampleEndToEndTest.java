package io.raftctl.dist;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.Launcher;
import io.raftctl.testing.ProcessRun;
import io.raftctl.testing.ProcessRun.Order;
import io.raftctl.testing.Soak;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Installs what this build has made into an empty Maven repository, and runs the tests of the
/// example project with it. Maven downloads all libraries, and runs the tests on its own Java.
@Soak
@Timeout(600)
@EndToEnd
class ExampleEndToEndTest {
  private static final Duration BUILD_MAX = Duration.ofMinutes(8);
  private static final Path BASE = Path.of(System.getProperty("raftctl.basedir", "."));

  @TempDir private Path folder;

  private void maven(Path project, String... arguments) throws Exception {
    List<String> command =
        Stream.concat(
                Stream.of("mvn", "-B", "-q", "-Dmaven.repo.local=" + folder.resolve("repository")),
                Stream.of(arguments))
            .toList();
    ProcessRun run =
        Order.of(project, command.toArray(String[]::new))
            .with(Launcher.environment())
            .with("RAFTCTL_AOT", "off") // The training would outlast the tests.
            .with("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1")
            .run(BUILD_MAX);
    run.assertExit(0);
  }

  @Test
  void testsOfTheExamplePass() throws Exception {
    // All that `mvn install` does, except for building the jar that other tests use.
    maven(
        BASE, "install:install-file@program", "install:install-file@hash", "antrun:run@extension");
    assertThat(folder.resolve("repository/io/raftctl/raftctl"))
        .as("without the hash, the nodes get no start-up cache")
        .isDirectoryRecursivelyContaining("glob:**/raftctl-*.jar.sha256");
    Path example = Files.createDirectory(folder.resolve("example"));
    for (String file : List.of("pom.xml", "src/test/java/example/ClientTest.java")) {
      Files.createDirectories(example.resolve(file).getParent());
      Files.copy(BASE.resolve("docs/examples/jetcd").resolve(file), example.resolve(file));
    }

    maven(example, "test");

    assertThat(example.resolve("target/surefire-reports/TEST-example.ClientTest.xml"))
        .content()
        .contains("tests=\"6\"", "skipped=\"0\"");
  }
}
