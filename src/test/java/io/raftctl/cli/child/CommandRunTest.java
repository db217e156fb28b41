package io.raftctl.cli.child;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.cli.terminal.Console;
import io.raftctl.system.process.GroupSignal;
import io.raftctl.testing.Await;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CommandRunTest {
  @TempDir private Path folder;
  @AutoClose private final GroupSignal groupSignal = new GroupSignal();
  private final CommandRun run = new CommandRun(CommandRun.GRACE, groupSignal);

  /// The signal ends the shell at once, but the program that it runs cleans up first.
  @Test
  void endIncludesTheProcessesOfTheCommand() throws Exception {
    String program =
        "exec 2>/dev/null; trap 'sleep 0.5; touch clean; exit' TERM; touch ready;"
            + " while :; do sleep 0.05; done";
    run.start(
        List.of("sh", "-c", "sh -c \"$PROGRAM\"; true"), Map.of("PROGRAM", program), console());
    Await.until("the program runs", () -> Files.exists(folder.resolve("ready")));

    CompletableFuture<Void> end = CompletableFuture.runAsync(run::end);
    assertThat(run.awaitEnd()).isEqualTo(143);

    assertThat(folder.resolve("clean")).exists();
    end.get();
  }

  /// A signal may free the lock just before the command would start.
  @Test
  void commandDoesNotStartAfterTheEnd() {
    run.end();
    assertThatThrownBy(() -> run.start(List.of("true"), Map.of(), console()))
        .hasMessageContaining("the command was not run");
  }

  @Test
  void scriptWithoutAnInterpreterLineRunsInTheShell() throws Exception {
    Path script = Files.writeString(folder.resolve("job"), "exit $1\n");
    Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
    run.start(List.of("./job", "7"), Map.of(), console());
    assertThat(run.awaitEnd()).isEqualTo(7);
  }

  private Console console() {
    return new Console(InputStream.nullInputStream(), System.out, System.err, Map.of(), folder);
  }
}
