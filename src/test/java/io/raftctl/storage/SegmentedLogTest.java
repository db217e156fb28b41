package io.raftctl.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.lab.simulation.disk.SimulatedDisk;
import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.HardState;
import io.raftctl.raft.log.TermRuns;
import io.raftctl.storage.log.SegmentedLog;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/// The normal operation of a log, and its treatment of torn tails.
final class SegmentedLogTest {
  private static final String FIRST = "log-00000001";

  private final StoreOperations store =
      new StoreOperations(new SimulatedDisk("disk", new SplittableRandom(1)), new Twin());

  @Test
  void logBehavesLikeAList() {
    for (int seed = 1; seed <= 40; seed++) {
      try {
        runRandomSteps(new SplittableRandom(seed));
      } catch (RuntimeException | AssertionError e) {
        throw new AssertionError("seed " + seed, e);
      }
    }
  }

  private static void runRandomSteps(SplittableRandom random) {
    StoreOperations store =
        new StoreOperations(new SimulatedDisk("disk", random.split()), new Twin());
    store.start();
    for (int step = 0; step < 60; step++) {
      store.randomStep(random);
      store.twin.requireSame(store.log());
      if (random.nextInt(20) == 0) {
        store.stop();
        store.start();
      }
    }
  }

  @Test
  void emptyLogStaysEmpty() {
    for (int start = 0; start < 3; start++) {
      store.start();
      assertThat(store.log().terms().lastIndex()).isZero();
      assertThat(store.log().hardState()).isEqualTo(HardState.INITIAL);
      store.stop();
    }
  }

  @Test
  void readReturnsAtLeastOneEntryAndALimitedSize() {
    store.start();
    store.write(null, StoreOperations.entries(1, 1, 100, 100, 100, 5000));
    long size = 100 + Entry.OVERHEAD_BYTES;
    assertThat(store.log().read(1, 4, 2 * size)).hasSize(2);
    assertThat(store.log().read(1, 4, 2 * size - 1)).hasSize(1);
    assertThat(store.log().read(1, 4, 0)).hasSize(1);
    assertThat(store.log().read(4, 4, 1)).hasSize(1);
    assertThatThrownBy(() -> store.log().read(4, 5, 1))
        .isInstanceOf(IndexOutOfBoundsException.class);
  }

  @Test
  void entriesWithAGapOrADecreasingTermAreRefused() {
    store.start();
    store.write(null, StoreOperations.entries(1, 3, 1, 1));
    for (List<Entry> wrong :
        List.of(
            StoreOperations.entries(4, 3, 1),
            StoreOperations.entries(3, 2, 1),
            StoreOperations.entries(0, 3, 1),
            List.of(
                StoreOperations.entries(3, 3, 1).getFirst(),
                StoreOperations.entries(5, 3, 1).getFirst()))) {
      assertThatThrownBy(() -> store.log().write(null, wrong))
          .isInstanceOf(IllegalArgumentException.class);
    }
    store.twin.requireSame(store.log());
  }

  @Test
  void changeOfReturnedTermsDoesNotAffectTheLog() {
    store.start();
    store.write(null, StoreOperations.entries(1, 1, 1, 1));
    TermRuns terms = store.log().terms();
    terms.truncateFrom(1);
    assertThat(store.log().terms().last()).isEqualTo(new EntryId(1, 2));
  }

  @Test
  void tornTailIsRemovedTwice() {
    store.start();
    store.write(null, StoreOperations.entries(1, 1, 100));
    store.sync();
    for (int term = 1; term <= 2; term++) {
      long next = store.twin.lastIndex() + 1;
      int before = used(store.disk.contents(FIRST));
      store.write(null, StoreOperations.entries(next, term, 700, 100));
      // The first sector of the batch is lost. The later sectors, with a whole record, were
      // written.
      byte[] torn = store.disk.contents(FIRST);
      Arrays.fill(torn, before, (before / 512 + 1) * 512, (byte) 0);
      store.disk.kill();
      store.disk.rot(FIRST, torn);
      store.start();
      assertThat(store.twin.lastIndex()).isEqualTo(next - 1);
      assertThat(used(store.disk.contents(FIRST))).isLessThan(before + 1100);
      store.write(null, StoreOperations.entries(next, term, 50));
      store.sync();
    }
    store.disk.crash();
    store.start();
    assertThat(store.twin.lastIndex()).isEqualTo(3);
  }

  @Test
  void recordOfAReplacedHistoryIsIgnored() {
    byte[] other =
        afterWriting(StoreOperations.entries(1, 1, 400), StoreOperations.entries(2, 2, 400, 400));
    byte[] ours =
        afterWriting(StoreOperations.entries(1, 1, 400), StoreOperations.entries(2, 3, 400));
    int end = 512 + 2 * 448;
    assertThat(used(ours)).isEqualTo(end);
    System.arraycopy(other, end, ours, end, other.length - end);
    store.start();
    store.disk.kill();
    store.disk.rot(FIRST, ours);
    SegmentedLog log = StoreOperations.open(store.disk);
    assertThat(log.terms().last()).isEqualTo(new EntryId(3, 2));
  }

  @Test
  void startsWithoutWritesDoNotEnlargeTheLog() {
    store.start();
    store.write(null, StoreOperations.entries(1, 1, 100));
    store.sync();
    store.start();
    byte[] once = store.disk.contents(FIRST);
    for (int i = 0; i < 5; i++) {
      store.start();
    }
    assertThat(store.disk.contents(FIRST)).isEqualTo(once);
  }

  @Test
  void termOfTheLogReplacesAnOlderStoredTerm() {
    store.start();
    store.log().write(null, StoreOperations.entries(1, 7, 10));
    store.log().sync();
    store.disk.crash();
    SegmentedLog log = StoreOperations.open(store.disk);
    assertThat(log.hardState()).isEqualTo(new HardState(7, null));
  }

  @Test
  void newSegmentSizeAppliesToNewSegments() {
    store.start();
    store.write(null, StoreOperations.entries(1, 1, 3000));
    store.stop();
    LogOptions larger = new LogOptions(16_384, Runnable::run);
    SegmentedLog log = DataDirectory.open(store.disk, "test", StoreOperations.NODE, 7, larger);
    log.write(null, StoreOperations.entries(2, 1, 3000, 3000, 9000));
    log.close();
    assertThat(store.disk.contents(FIRST)).hasSize(5120);
    assertThat(store.disk.contents("log-00000003")).hasSize(16_384);
  }

  /// Writes without a sync between, so that the durable marks of two histories are the same.
  private static byte[] afterWriting(List<Entry> first, List<Entry> second) {
    SimulatedDisk disk = new SimulatedDisk("disk", new SplittableRandom(1));
    SegmentedLog log = StoreOperations.open(disk);
    log.write(null, first);
    log.write(null, second);
    return disk.contents(FIRST);
  }

  /// The end of the records. Zeros follow them, then a copy of the segment's header and at most one
  /// sector with copies of the records' headers.
  private static int used(byte[] segment) {
    int used = segment.length - 1024;
    while (segment[used - 1] == 0) {
      used--;
    }
    return used;
  }

  @Test
  void configurationsAreFoundAlsoAfterARestartUnlessTheyWereReplaced() {
    Entry first = new Entry(new EntryId(1, 1), Entry.Kind.CONFIGURATION, new byte[1]);
    Entry last = new Entry(new EntryId(2, 3), Entry.Kind.CONFIGURATION, new byte[1]);
    store.start();
    store.write(null, List.of(first, new Entry(new EntryId(1, 2), first.kind(), new byte[1])));
    store.write(null, List.of(new Entry(new EntryId(2, 2), Entry.Kind.COMMAND, new byte[1]), last));
    assertThat(store.log().configurations()).containsExactly(first, last);

    store.stop();
    store.start();

    assertThat(store.log().configurations()).containsExactly(first, last);
  }
}
