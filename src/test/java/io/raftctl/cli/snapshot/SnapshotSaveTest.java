package io.raftctl.cli.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.ExitCode;
import io.raftctl.cli.Shell;
import io.raftctl.cli.Shell.Run;
import io.raftctl.cli.store.OneNodeStore;
import io.raftctl.client.Endpoints;
import io.raftctl.client.ScriptedNode;
import io.raftctl.client.ScriptedNode.Reply;
import io.raftctl.testing.Await;
import io.raftctl.testing.ProcessRun.Order;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotSaveTest {
  @Test
  void snapshotOnStandardOutputIsComplete(@TempDir Path folder) throws Exception {
    try (OneNodeStore store = new OneNodeStore(folder)) {
      Files.write(folder.resolve("saved"), store.shell().printed("snapshot", "save", "-"));

      assertThat(store.shell().run("snapshot", "verify", "saved").code()).isEqualTo(ExitCode.DONE);
    }
  }

  /// The reader has only a part of the snapshot.
  @Test
  void outputThatIsClosedEarlyIsAFailure(@TempDir Path folder) throws Exception {
    try (OneNodeStore store = new OneNodeStore(folder)) {
      Run run = store.shell().runWithClosedOutput("snapshot", "save", "-");

      assertThat(run.code()).isEqualTo(ExitCode.FAILED);
      assertThat(run.err()).startsWith("raftctl: the snapshot was not saved: ").hasLineCount(1);
    }
  }

  @Test
  void linkToABackupStaysALink(@TempDir Path folder) throws Exception {
    Path link = Files.createSymbolicLink(folder.resolve("newest"), Path.of("backup"));
    try (OneNodeStore store = new OneNodeStore(folder)) {
      assertThat(store.shell().run("snapshot", "save", "newest").code()).isEqualTo(ExitCode.DONE);

      assertThat(link).isSymbolicLink();
      assertThat(store.shell().run("snapshot", "verify", "backup").code()).isEqualTo(ExitCode.DONE);
    }
  }

  private static void awaitBeginning(Path folder) {
    Await.until(
        "the beginning of the snapshot is there",
        () -> {
          try (Stream<Path> files = Files.list(folder)) {
            return Files.size(files.findFirst().orElseThrow()) > 0;
          }
        });
  }

  /// As after Ctrl-C, which the launcher passes on as this signal.
  @Test
  void signalLeavesNoTemporaryFile(@TempDir Path folder, @TempDir Path logs) throws Exception {
    try (ScriptedNode node = ScriptedNode.leader(_ -> new Reply.Frozen())) {
      String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
      List<String> command = new ArrayList<>(List.of(java, "-cp"));
      command.addAll(List.of(System.getProperty("java.class.path"), "io.raftctl.Launch"));
      command.addAll(List.of("snapshot", "save", "s", "--timeout", "10m"));
      Order order =
          Order.of(folder, command.toArray(String[]::new))
              .with(Endpoints.VARIABLE, node.endpoint().toString());
      Process save = order.start(logs.resolve("out"), logs.resolve("err"));
      try {
        awaitBeginning(folder);
      } finally {
        save.destroy();
      }
      assertThat(save.waitFor(20, TimeUnit.SECONDS)).isTrue();
      assertThat(folder).isEmptyDirectory();
    }
  }

  /// The node sends the beginning of the snapshot only.
  @Test
  void interruptEndsTheWaitForTheRest(@TempDir Path folder) throws Exception {
    try (ScriptedNode node = ScriptedNode.leader(_ -> new Reply.Frozen())) {
      Map<String, String> environment = Map.of(Endpoints.VARIABLE, node.endpoint().toString());
      Shell shell = new Shell(InputStream.nullInputStream(), environment, folder);
      FutureTask<Run> save =
          new FutureTask<>(() -> shell.run("snapshot", "save", "s", "--timeout", "10m"));
      Thread user = Thread.ofPlatform().daemon().start(save);
      awaitBeginning(folder);
      user.interrupt();

      Run run = save.get(20, TimeUnit.SECONDS);
      assertThat(run.code()).isEqualTo(ExitCode.FAILED);
      assertThat(run.err()).contains(" broke off: interrupted; no complete snapshot was saved");
      assertThat(folder).isEmptyDirectory();
    }
  }
}
