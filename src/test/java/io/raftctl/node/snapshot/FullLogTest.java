package io.raftctl.node.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.storage.ReserveFile;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Other programs have taken all space, and the log cannot take the deletion that would free some.
class FullLogTest {
  private final ValueNode node = ValueNode.fresh();

  @BeforeEach
  void fillDisk() {
    IntStream.range(0, 50).forEach(number -> node.put("k" + number, number));
    node.snapshot();
    node.pass();
    node.disk.limit(node.disk.used());
    IntStream.range(0, 3).forEach(_ -> node.pass());
    node.disk.limit(node.disk.used());
    node.isLogFull = true;
  }

  @Test
  void logGetsAPartOfTheReserve() {
    node.pass();
    assertThat(node.disk.freeBytes()).isEqualTo(ValueNode.OPTIONS.fileBytes());
    assertThat(node.files(ReserveFile.NAME)).isNotEmpty();
  }

  /// The next entry may be the compaction that makes the snapshot smaller.
  @Test
  void logGetsAPartOfTheReserveIfTheSnapshotDoesNotFit() {
    node.isLogFull = false;
    node.compact();
    node.disk.limitAt("snapshot.tmp"::equals, 0);
    assertThat(node.defragment()).isCompletedExceptionally();
    node.disk.limit(Long.MAX_VALUE);
    node.pass();
    node.disk.limit(node.disk.used());
    node.isLogFull = true;

    node.pass();

    assertThat(node.disk.freeBytes()).isEqualTo(ValueNode.OPTIONS.fileBytes());
  }

  @Test
  void reserveStaysWhileASnapshotCanShortenTheLog() {
    node.applied(1);
    node.pass();
    assertThat(node.disk.freeBytes()).isZero();
  }
}
