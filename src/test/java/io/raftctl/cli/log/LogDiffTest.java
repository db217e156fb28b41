package io.raftctl.cli.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.ExitCode;
import io.raftctl.cli.Shell;
import io.raftctl.cli.Shell.Run;
import io.raftctl.client.Endpoints;
import io.raftctl.client.ScriptedNode;
import io.raftctl.client.ScriptedNode.Reply;
import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.HardState;
import io.raftctl.raft.NodeId;
import io.raftctl.storage.DataDirectory;
import io.raftctl.storage.FileDisk;
import io.raftctl.storage.LogOptions;
import io.raftctl.storage.LogStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Compares the log of a stopped node with that of a running one.
class LogDiffTest {
  private static final String COMMITTED =
      """
      {"index":1,"term":1,"kind":"no-op"}
      {"index":2,"term":2,"kind":"no-op"}
      {"index":3,"term":2,"kind":"no-op"}
      """;

  @TempDir private Path folder;

  private Run diff(EntryId last) throws IOException {
    Path data = folder.resolve("stopped");
    try (FileDisk disk = FileDisk.open(data);
        LogStore log =
            DataDirectory.open(
                disk, "c", new NodeId("1"), 7, new LogOptions(1 << 16, Runnable::run))) {
      log.write(new HardState(last.term(), null), List.of(noOp(new EntryId(1, 1)), noOp(last)));
      log.sync();
    }
    try (ScriptedNode node = ScriptedNode.leader(request -> new Reply.Json(200, COMMITTED))) {
      String endpoint = node.endpoint().toString();
      return new Shell(Map.of(Endpoints.VARIABLE, endpoint))
          .run("log", "diff", data.toString(), endpoint);
    }
  }

  private static Entry noOp(EntryId id) {
    return new Entry(id, Entry.Kind.NO_OP, new byte[0]);
  }

  /// The stopped node has an entry of a former leader. The other nodes have committed another one.
  @Test
  void uncommittedEntryMayDiffer() throws IOException {
    Run run = diff(new EntryId(1, 2));
    assertThat(run.out()).contains("entry 2 differs; uncommitted entries may differ");
    assertThat(run.code()).isEqualTo(ExitCode.DONE);
  }

  @Test
  void equalEntriesDoNotDiffer() throws IOException {
    Run run = diff(new EntryId(2, 2));
    assertThat(run.out()).startsWith("the same from entry 1 to 2").doesNotContain("differs");
    assertThat(run.code()).isEqualTo(ExitCode.DONE);
  }
}
