package io.raftctl.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.raftctl.lab.simulation.disk.SimulatedDisk;
import io.raftctl.raft.Entry;
import io.raftctl.raft.HardState;
import io.raftctl.raft.log.DamagedEntryException;
import io.raftctl.storage.log.SegmentedLog;
import io.raftctl.testing.CpuBound;
import io.raftctl.testing.Depth;
import io.raftctl.testing.LongRun;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Errors of the operating system. A failed write or sync is final for the process, and the next
/// process finds all synced data. A failed read is repeated.
@CpuBound
final class FailureTest {
  private static final int SEEDS = Depth.count(4, 12);

  @ParameterizedTest
  @EnumSource
  @LongRun
  void anyErrorKeepsSyncedData(CrashTest.Workload workload) {
    long operations = workload.operations();
    for (long operation = 1; operation <= operations; operation++) {
      for (int seed = 0; seed < SEEDS; seed++) {
        try {
          failure(workload, operation, seed);
        } catch (RuntimeException | AssertionError e) {
          throw new AssertionError("error at operation " + operation + ", seed " + seed, e);
        }
      }
    }
  }

  @Test
  void everyCallFailsAfterAnError() {
    StoreOperations store = started();
    store.write(null, StoreOperations.entries(1, 1, 10, 10));
    store.disk.failAfter(1);
    StorageException first = catchThrowableOfType(StorageException.class, () -> store.log().sync());
    assertThat(first)
        .hasMessage(
            "disk: Input/output error (sync log-00000001); check the disk, then start the node"
                + " again");
    List<Consumer<SegmentedLog>> calls =
        List.of(
            log -> log.sync(),
            log -> log.write(null, StoreOperations.entries(3, 1, 1)),
            log -> log.write(new HardState(9, null), List.of()),
            log -> log.read(1, 1, 100));
    for (Consumer<SegmentedLog> call : calls) {
      assertThatThrownBy(() -> call.accept(store.log())).isSameAs(first);
    }
    store.log().close();
  }

  @Test
  void errorOfAFullDiskSaysWhatToDo() {
    StoreOperations store = started();
    store.disk.limit(10_000);
    assertThatThrownBy(
            () -> {
              while (true) {
                store.write(null, StoreOperations.entries(store.twin.lastIndex() + 1, 1, 900));
              }
            })
        .isInstanceOf(StorageException.class)
        .hasMessageContaining("No space left on device; make room");
    store.disk.kill();
    store.disk.limit(Long.MAX_VALUE);
    store.start();
  }

  @Test
  void damageFoundByAReadAffectsOneEntry() {
    StoreOperations store = started();
    List<Entry> entries = StoreOperations.entries(1, 1, 200, 200, 200);
    store.write(null, entries);
    store.sync();
    byte[] bytes = store.disk.contents("log-00000001");
    bytes[512 + 248 + 48 + 100] ^= 1;
    store.disk.rot("log-00000001", bytes);
    assertThat(store.log().read(1, 3, 1000)).containsExactly(entries.getFirst());
    DamagedEntryException damage =
        catchThrowableOfType(DamagedEntryException.class, () -> store.log().read(2, 3, 1000));
    assertThat(damage.entry().matches(entries.get(1))).isTrue();
    assertThat(store.log().read(3, 3, 1000)).containsExactly(entries.get(2));
    store.log().repair(StoreOperations.entries(2, 1, 199));
    assertThatThrownBy(() -> store.log().read(2, 2, 1)).isInstanceOf(DamagedEntryException.class);
    store.log().repair(entries);
    store.sync();
    store.disk.crash();
    store.start();
  }

  @Test
  void failedReadIsRepeated() {
    StoreOperations store = started();
    store.write(null, StoreOperations.entries(1, 1, 200, 200));
    store.disk.failReadAfter(1);
    store.twin.requireSame(store.log());
  }

  /// Runs the operations up to an error. Two further processes each run up to a power loss, and a
  /// last one starts. With every third seed, an error may also end a start before them.
  private static void failure(CrashTest.Workload workload, long operation, int seed) {
    SplittableRandom random = new SplittableRandom(operation * 1000 + seed);
    StoreOperations store =
        new StoreOperations(new SimulatedDisk("disk", random.split()), new Twin());
    store.disk.failAfter(operation);
    try {
      workload.of(store);
    } catch (StorageException e) {
      assertThat(e.getMessage()).containsAnyOf("Input/output error", "No space left on device");
    }
    store.disk.kill();
    if (seed % 3 == 0) {
      store.disk.failAfter(1 + random.nextInt(8));
      try {
        store.start();
      } catch (StorageException e) {
        store.disk.kill();
      }
    }
    store.recoverAndContinue(random);
    store.disk.crash();
    store.recoverAndContinue(random);
    store.disk.crash();
    store.start();
  }

  private static StoreOperations started() {
    StoreOperations store =
        new StoreOperations(new SimulatedDisk("disk", new SplittableRandom(1)), new Twin());
    store.start();
    return store;
  }
}
