package io.raftctl.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.lab.simulation.disk.SimulatedDisk;
import io.raftctl.raft.HardState;
import io.raftctl.storage.log.Inspection;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The log has two copies of each header, and two kinds of proof that a record was synced. Each
/// must work alone.
class LogRedundancyTest {
  private static final String FIRST = "log-00000001";

  private final StoreOperations store =
      new StoreOperations(new SimulatedDisk("disk", new SplittableRandom(1)), new Twin());

  LogRedundancyTest() {
    store.start();
    store.write(new HardState(1, null), StoreOperations.entries(1, 1, 600, 600, 600));
    store.sync();
  }

  private static List<Inspection.Place> places(SimulatedDisk disk) throws IOException {
    try (Inspection log = Inspection.open(disk, DataDirectory.identity(disk))) {
      return log.places();
    }
  }

  private void erase(int from, int to) {
    byte[] bytes = store.disk.contents(FIRST);
    Arrays.fill(bytes, from, to, (byte) 0);
    store.disk.rot(FIRST, bytes);
  }

  private void eraseHeaderAt(int at) {
    erase(at, at + 48);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void markOfAStopOrAStartProvesThatALostEntryWasSynced(boolean isStopped) throws IOException {
    if (isStopped) {
      store.stop();
    } else {
      store.disk.kill();
      store.start();
    }
    store.disk.kill();
    List<Inspection.Place> places = places(store.disk);

    places.forEach(place -> eraseHeaderAt(place.copyAt()));
    Inspection.Place last = places.get(2);
    erase(last.at(), (last.end() / SimulatedDisk.SECTOR + 1) * SimulatedDisk.SECTOR);

    assertThatThrownBy(() -> StoreOperations.open(store.disk))
        .hasMessageContaining("the record after entry 2 is lost");
  }

  @Test
  void copyOfALaterHeaderProvesThatALostEntryWasSynced() throws IOException {
    store.stop();
    List<Inspection.Place> places = places(store.disk);

    erase(places.get(1).at(), places.getLast().end());
    eraseHeaderAt(places.get(1).copyAt());

    assertThatThrownBy(() -> StoreOperations.open(store.disk))
        .hasMessageContaining("the record after entry 1 is lost");
  }

  /// After a failed sync, the next start finds the repaired bytes in the cache, but not on the
  /// disk.
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void startRestoresALostHeaderForGoodEvenAfterAnError(boolean isCopy) throws IOException {
    for (long index = 4; index <= 6; index++) {
      store.write(null, StoreOperations.entries(index, 1, 2000));
      store.sync();
    }
    store.stop();
    Inspection.Place lost = places(store.disk).get(1);
    eraseHeaderAt(isCopy ? lost.copyAt() : lost.at());

    for (int run = 0; run < 300; run++) {
      SimulatedDisk disk = store.disk.copy(new SplittableRandom(run));
      disk.failAfter(1 + run % 30);
      if (Assertions.catchThrowableOfType(StorageException.class, () -> StoreOperations.open(disk))
          != null) {
        disk.kill();
        var _ = StoreOperations.open(disk);
      }
      disk.crash();

      assertThat(places(disk)).as("run %d", run).allMatch(Inspection.Place::twice);
    }
  }
}
