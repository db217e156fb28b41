package io.raftctl.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.lab.simulation.disk.SimulatedDisk;
import io.raftctl.raft.HardState;
import io.raftctl.testing.CpuBound;
import io.raftctl.testing.Depth;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// Crashes at every operation of the disk, with many different losses each. [Twin] checks that the
/// result has all synced data, and no data that were never written.
@CpuBound
final class CrashTest {
  private static final int SEEDS = Depth.count(4, 16);
  private static final String SEGMENT = "log-00000001";

  /// A record with five bytes of data.
  private static final int RECORD_BYTES = 53;

  /// The operations of a node, applied to a store and its twin.
  enum Workload {
    WRITES(StoreOperations::runAll),
    SNAPSHOTS(StoreOperations::runSnapshots),
    FULL(StoreOperations::runOnFullDisk);

    @SuppressWarnings("ImmutableEnumChecker") // It refers to a method without any state.
    private final Consumer<StoreOperations> steps;

    Workload(Consumer<StoreOperations> steps) {
      this.steps = steps;
    }

    void of(StoreOperations store) {
      steps.accept(store);
    }

    long operations() {
      StoreOperations store =
          new StoreOperations(new SimulatedDisk("disk", new SplittableRandom(1)), new Twin());
      of(store);
      return store.disk.operations();
    }
  }

  @ParameterizedTest
  @EnumSource
  void powerLossKeepsSyncedData(Workload workload) {
    long operations = workload.operations();
    assertThat(operations).isBetween(100L, 400L);
    for (long operation = 1; operation <= operations; operation++) {
      for (int seed = 0; seed < SEEDS; seed++) {
        powerLoss(workload, operation, seed, false);
      }
    }
  }

  /// A start overwrites a torn tail with zeros. With these seeds, a power loss interrupts that
  /// write in the middle of a header.
  @ParameterizedTest
  @CsvSource({"90, 1118", "93, 1305", "84, 1621", "90, 1632", "96, 1814"})
  void powerLossDuringATailRemovalKeepsSyncedData(long operation, int seed) {
    powerLoss(Workload.WRITES, operation, seed, true);
  }

  /// Only one range of the record's bytes reaches the disk. Every range is tried.
  @ParameterizedTest
  @CsvSource({"1, 1", "1, 2", "256, 256", "256, 257", "255, 257", "300, 513"})
  void tornRecordAffectsNoOther(long termBefore, long term) {
    StoreOperations store = twoEntries(termBefore);
    byte[] before = store.disk.contents(SEGMENT);
    store.write(null, StoreOperations.entries(3, term, 5));
    byte[] after = store.disk.contents(SEGMENT);
    int first = Arrays.mismatch(before, after);
    int end = first + RECORD_BYTES;
    for (int from = first; from < end; from++) {
      for (int to = from + 1; to <= end; to++) {
        StoreOperations torn = twoEntries(termBefore);
        torn.twin.write(null, StoreOperations.entries(3, term, 5));
        byte[] bytes = before.clone();
        System.arraycopy(after, from, bytes, from, to - from);
        torn.disk.rot(SEGMENT, bytes);
        torn.start();
      }
    }
  }

  private static StoreOperations twoEntries(long term) {
    StoreOperations store =
        new StoreOperations(new SimulatedDisk("disk", new SplittableRandom(1)), new Twin());
    store.start();
    store.write(new HardState(term, null), StoreOperations.entries(1, term, 100, 60));
    store.sync();
    return store;
  }

  @ParameterizedTest
  @EnumSource
  void powerLossDuringTheStartAfterAPowerLossKeepsSyncedData(Workload workload) {
    long operations = workload.operations();
    for (long operation = 1; operation <= operations; operation++) {
      for (int seed = 0; seed < SEEDS / 4; seed++) {
        powerLoss(workload, operation, seed, true);
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void killFollowedByAPowerLossKeepsSyncedData(Workload workload) {
    long operations = workload.operations();
    for (long operation = 1; operation <= operations; operation++) {
      StoreOperations store = runUntilCrash(workload, operation, 7);
      store.disk.kill();
      try {
        store.recoverAndContinue(new SplittableRandom(operation));
        store.disk.crash();
        store.start();
      } catch (RuntimeException | AssertionError e) {
        throw new AssertionError("kill at operation " + operation, e);
      }
    }
  }

  /// The second process may find data that exist only in the memory of the operating system.
  @ParameterizedTest
  @EnumSource
  void powerLossDuringTheStartAfterAKillKeepsSyncedData(Workload workload) {
    long operations = workload.operations();
    for (long operation = 1; operation <= operations; operation++) {
      for (int seed = 0; seed < SEEDS / 2; seed++) {
        SplittableRandom random = new SplittableRandom(operation * 10_000 + seed);
        StoreOperations store = runUntilCrash(workload, operation, seed);
        store.disk.kill();
        store.disk.crashAfter(1 + random.nextInt(12));
        try {
          StoreOperations.crashes(store::start);
          store.disk.crash();
          store.recoverAndContinue(random);
          store.stop();
          store.start();
        } catch (RuntimeException | AssertionError e) {
          throw new AssertionError("kill at operation " + operation + ", seed " + seed, e);
        }
      }
    }
  }

  /// Runs the operations up to a crash. Later processes recover and continue, and one of them ends
  /// with another power loss.
  ///
  /// @param duringRecovery whether a power loss also ends each of the first three starts
  private static void powerLoss(
      Workload workload, long operation, int seed, boolean duringRecovery) {
    SplittableRandom random = new SplittableRandom(operation * 10_000 + seed);
    StoreOperations store = runUntilCrash(workload, operation, seed);
    store.disk.crash();
    try {
      if (duringRecovery) {
        for (int crashes = 0; crashes < 3; crashes++) {
          store.disk.crashAfter(1 + random.nextInt(12));
          StoreOperations.crashes(store::start);
          store.disk.crash();
        }
      }
      store.recoverAndContinue(random);
      store.disk.crashAfter(1 + random.nextInt(20));
      StoreOperations.crashes(() -> store.recoverAndContinue(random));
      store.disk.crash();
      store.recoverAndContinue(random);
      store.stop();
      store.start();
    } catch (RuntimeException | AssertionError e) {
      throw new AssertionError("crash at operation " + operation + ", seed " + seed, e);
    }
  }

  private static StoreOperations runUntilCrash(Workload workload, long operation, int seed) {
    StoreOperations store =
        new StoreOperations(
            new SimulatedDisk("disk", new SplittableRandom(operation * 1000 + seed)), new Twin());
    store.disk.crashAfter(operation);
    assertThat(StoreOperations.crashes(() -> workload.of(store))).isTrue();
    return store;
  }
}
