package io.raftctl.cli.testraft;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.Json;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.Launcher;
import io.raftctl.testing.ProcessRun;
import io.raftctl.testing.ProcessRun.Order;
import io.raftctl.testing.Soak;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The two most used Raft libraries pass `test-raft`, with their own field names. They come from
/// Debian's packages, which `.ci/soak` installs.
@EndToEnd
@Soak
@Timeout(900)
class LibrariesEndToEndTest {
  private static final Path SOURCES =
      Path.of(System.getProperty("raftctl.basedir"), "src/test/resources/io/raftctl/cli/testraft");
  private static final Duration STEP_MAX = Duration.ofMinutes(6);

  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"etcd.go", "hashicorp.go"})
  void libraryPasses(String program) throws Exception {
    String node = folder.resolve("node").toString();
    go("vet", "maelstrom.go", program);
    go("build", "-o", node, "maelstrom.go", program);

    ProcessRun run =
        Order.of(folder, Launcher.PATH, "test-raft", "--data", ".", "-o", "json", "--", node)
            .with(Launcher.environment())
            .run(STEP_MAX);

    run.assertExit(0);
    assertThat(Json.texts(Json.object(run.out()), "unchecked")).isEmpty();
  }

  private static void go(String... arguments) throws Exception {
    String[] command = Stream.concat(Stream.of("go"), Stream.of(arguments)).toArray(String[]::new);
    Order.of(SOURCES, command)
        .with("GO111MODULE", "off")
        .with("GOPATH", "/usr/share/gocode")
        .run(STEP_MAX)
        .assertExit(0);
  }
}
