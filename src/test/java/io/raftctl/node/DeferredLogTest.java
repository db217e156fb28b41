package io.raftctl.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.lab.simulation.disk.SimulatedDisk;
import io.raftctl.node.time.NodeClock;
import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.HardState;
import io.raftctl.raft.NodeId;
import io.raftctl.storage.DataDirectory;
import io.raftctl.storage.LogOptions;
import io.raftctl.storage.LogStore;
import io.raftctl.storage.WriteLimits;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DeferredLogTest {
  private static final NodeId SELF = new NodeId("1");
  private static final WriteLimits SMALL = WriteLimits.NOTHING.andData(100);

  private final SimulatedDisk disk = new SimulatedDisk("disk", new SplittableRandom(1));
  private LogStore stored;
  private DeferredLog log;

  @BeforeEach
  void open() throws IOException {
    stored = openStored();
    log = new DeferredLog(stored, NodeSetup.DEFERRED_BYTES, NodeClock.SYSTEM);
  }

  private LogStore openStored() throws IOException {
    return DataDirectory.open(disk, "test", SELF, 7, new LogOptions(4 << 20, Runnable::run));
  }

  private static Entry entry(long term, long index, int bytes) {
    return new Entry(new EntryId(term, index), Entry.Kind.COMMAND, new byte[bytes]);
  }

  private void write(long term, long index) {
    assertThat(log.reserve(SMALL).isShort()).isFalse();
    log.write(new HardState(term, SELF), List.of(entry(term, index, 1)));
  }

  @Test
  void syncWritesAllEntriesInTheirOrder() throws IOException {
    write(1, 1);
    write(1, 2);
    write(1, 3);
    write(2, 2); // A new leader replaces two entries.
    write(2, 3);
    assertThat(stored.last()).isEqualTo(EntryId.NONE);

    log.sync();

    assertThat(stored.read(1, 3, 1 << 20))
        .extracting(it -> it.id().term())
        .containsExactly(1L, 2L, 2L);
    assertThat(stored.hardState().term()).isEqualTo(2);
  }

  @Test
  void readSeesEntriesThatStillWait() {
    write(1, 1);
    log.sync();
    write(2, 1);

    assertThat(log.read(1, 1, 1 << 20)).extracting(Entry::id).containsExactly(new EntryId(2, 1));
  }

  @Test
  void atMostTheReservedSpaceWaits() {
    WriteLimits large = WriteLimits.NOTHING.andData(400_000);
    for (long index = 1; index <= 2; index++) {
      var _ = log.reserve(large);
      log.write(new HardState(1, SELF), List.of(entry(1, index, 400_000)));
    }
    assertThat(stored.last()).isEqualTo(EntryId.NONE);
    assertThat(log.takesAtOnce(100)).isTrue();
    assertThat(log.takesAtOnce(large.bytes())).isFalse();

    var _ = log.reserve(large);

    assertThat(stored.last().index()).isEqualTo(2);
  }

  @Test
  void voteWithoutAnEntryIsWritten() {
    log.write(new HardState(2, SELF), List.of());
    log.write(null, List.of());

    log.sync();

    assertThat(stored.hardState()).isEqualTo(new HardState(2, SELF));
  }

  @Test
  void termsAndVoteIncludeWritesThatStillWait() {
    write(1, 1);
    assertThat(log.hasUnwritten()).isTrue();
    assertThat(log.terms().last()).isEqualTo(new EntryId(1, 1));
    assertThat(log.hasUnwritten()).isFalse();
    write(2, 2);
    assertThat(log.hardState().term()).isEqualTo(2);
  }

  @Test
  void snapshotReplacesWaitingEntriesButKeepsTheirVote() {
    write(2, 1);

    log.startAfter(new EntryId(2, 9));

    assertThat(log.takesAtOnce(1)).as("before the new log has reserved space").isFalse();
    log.sync();
    assertThat(stored.last()).isEqualTo(new EntryId(2, 9));
    assertThat(stored.hardState()).isEqualTo(new HardState(2, SELF));
  }

  @Test
  void syncSurvivesAPowerLoss() throws IOException {
    for (long index = 1; index <= 8; index++) {
      write(1, index);
      log.sync();
      disk.crash();
      open();
      assertThat(stored.last().index()).isEqualTo(index);
    }
  }

  @Test
  void fullDiskIsReportedBeforeAWaitingEntryLacksSpace() {
    disk.limit(disk.used());
    long last = 0;
    while (log.reserve(WriteLimits.NOTHING.andData(100_000)).takes(entry(1, last + 1, 100_000))) {
      log.write(new HardState(1, SELF), List.of(entry(1, ++last, 100_000)));
    }

    log.sync();

    assertThat(stored.last().index()).isEqualTo(last).isPositive();
  }

  @Test
  void closeLosesNoEntry() throws IOException {
    write(1, 1);

    log.close();

    assertThat(openStored().last()).isEqualTo(new EntryId(1, 1));
  }
}
