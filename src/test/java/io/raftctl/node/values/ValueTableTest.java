package io.raftctl.node.values;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.storage.FileDisk;
import io.raftctl.storage.snapshot.SnapshotStore;
import io.raftctl.store.keyspace.HistoryPacking;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyChange;
import io.raftctl.store.request.KeyValue;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ValueTableTest {
  private static final int VALUE_BYTES = 100;

  /// An event that replaces the value of an earlier revision.
  private static KeyChange replacing(long written, long revision) {
    Bytes key = Bytes.wrap(new byte[] {(byte) written});
    byte[] value = new byte[VALUE_BYTES];
    value[0] = (byte) written;
    KeyValue old = KeyValue.put(null, key, Bytes.wrap(value), written, 0);
    return new KeyChange(KeyValue.put(old, key, Bytes.EMPTY, revision, 0), old);
  }

  @Test
  void valuesAreStoredInTheOrderInWhichAWatchReadsThem(@TempDir Path folder) throws IOException {
    try (FileDisk disk = FileDisk.open(folder)) {
      HistoryPacking.StoredValues table =
          TestValues.of(SnapshotStore.open(disk, "test"))
              .pack(List.of(replacing(4, 5), replacing(2, 6), replacing(3, 7)));

      List<DiskValue> oldestFirst =
          Stream.of(1, 2, 0).map(row -> (DiskValue) table.get(row)).toList();
      assertThat(oldestFirst).map(value -> (int) value.read()[0]).containsExactly(2, 3, 4);
      assertThat(oldestFirst).map(DiskValue::position).isSorted();
    }
  }
}
