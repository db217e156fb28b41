package io.raftctl.lab.torture.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node that survives the failed sync of a snapshot is no violation.
class DiskNemesisTest {
  @Test
  void onlySnapshotsThatFailedSinceTheLastStartExcuseAFailedSync(@TempDir Path folder)
      throws IOException {
    String start = "raftctl node 1 serves 127.0.0.1:7001";
    String failure = ": Input/output error (a requested fault)";
    List<String> lines =
        List.of(
            start,
            "node 1: cannot write the snapshot at 2: snapshot.tmp" + failure,
            start,
            "node 1: cannot write the snapshot at 7: snapshot.tmp" + failure,
            "node 1: cannot write the snapshot at 9: snapshot.tmp: No space left on device",
            "node 1: cannot store a snapshot from node 2: incoming.tmp" + failure,
            "node 1: cannot sync the log" + failure);

    assertThat(DiskNemesis.failedSnapshots(Files.write(folder.resolve("log"), lines))).isEqualTo(2);
  }
}
