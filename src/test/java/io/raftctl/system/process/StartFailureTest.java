package io.raftctl.system.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.testing.ProcessRun;
import io.raftctl.testing.ProcessRun.Order;
import io.raftctl.testing.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Slow
@EnabledOnOs(OS.LINUX)
class StartFailureTest {
  @TempDir private Path folder;

  /// Runs in its own process, because Java cannot change its `PATH`.
  static final class Starter {
    public static void main(String[] arguments) throws IOException {
      for (String name : List.of("missing", "not-executable", "script", "unreadable/program")) {
        try {
          new UserProgram(List.of(name), Map.of(), Path.of("")).startWithPipes();
        } catch (StartFailure e) {
          System.out.println(e.isMissing() + ": " + e.getMessage());
        }
      }
      System.out.println(
          StartFailure.correctShellError("sh: 1: not-executable: Permission denied", Path.of("")));
    }
  }

  @Test
  void unreadableFolderInPathDoesNotChangeTheReason() throws Exception {
    Path unreadable = Files.createDirectory(folder.resolve("unreadable"));
    Files.createFile(unreadable.resolve("program"));
    Files.setPosixFilePermissions(unreadable, Set.of());
    Files.createFile(folder.resolve("not-executable"));
    Path script = Files.writeString(folder.resolve("script"), "#!/no/such/shell -e\n");
    Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();

    ProcessRun run =
        Order.of(
                folder, java, "-cp", System.getProperty("java.class.path"), Starter.class.getName())
            .with("PATH", unreadable + ":" + folder)
            .with("LC_ALL", "C.UTF-8")
            .run();

    run.assertExit(0);
    assertThat(run.out().lines())
        .containsExactly(
            "true: there is no such program",
            "false: Permission denied",
            "true: the interpreter in its #! line does not exist: /no/such/shell -e",
            "false: Permission denied",
            "sh: 1: not-executable: Permission denied");
  }
}
