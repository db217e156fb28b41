package io.raftctl.storage.snapshot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.lab.simulation.disk.SimulatedDisk;
import io.raftctl.lab.simulation.disk.SimulatedDisk.SimulatedCrash;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.Snapshot;
import io.raftctl.storage.Disk;
import io.raftctl.storage.PassingDisk;
import io.raftctl.storage.StorageException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Snapshots on a disk that crashes, gets damaged and fills up.
final class SnapshotStoreTest {
  private static final String CLUSTER = "test";

  private final SimulatedDisk disk = new SimulatedDisk("disk", new SplittableRandom(1));

  private static EntryId at(long index) {
    return new EntryId(1, index);
  }

  /// A state that contains its index and needs more than one chunk.
  private static byte[] state(long index) {
    byte[] state = new byte[SnapshotFormat.CHUNK_BYTES_MAX + 1000];
    Arrays.fill(state, (byte) index);
    return state;
  }

  private static Snapshot save(SnapshotStore store, long index) throws IOException {
    return store.save(at(index), new byte[0], writer -> write(writer, state(index)));
  }

  private static void write(SnapshotWriter writer, byte[] state) throws IOException {
    try (OutputStream section = writer.section(SnapshotFormat.STATE)) {
      section.write(state);
    }
  }

  private static byte[] finish(SnapshotStore store) throws IOException {
    SnapshotReceiver receiver = store.receiver();
    receiver.sync();
    byte[] state = receiver.finish(() -> receiver.newReader().load(SnapshotStoreTest::load));
    receiver.publish();
    return state;
  }

  private static byte[] load(SnapshotReader reader) throws IOException {
    ByteArrayOutputStream state = new ByteArrayOutputStream();
    reader.sections((number, data) -> data.transferTo(state));
    return state.toByteArray();
  }

  /// The index of the snapshot that a start loads; 0 for none.
  private static long start(SimulatedDisk disk, long base) {
    SnapshotStore store = SnapshotStore.open(disk, CLUSTER);
    var loaded = store.load(base == 0 ? EntryId.NONE : at(base), SnapshotStoreTest::load);
    if (loaded == null) {
      return 0;
    }
    long index = loaded.snapshot().last().index();
    assertThat(loaded.value()).isEqualTo(state(index));
    return index;
  }

  private void rot(String file) {
    byte[] bytes = disk.contents(file);
    bytes[bytes.length / 2] ^= 1;
    disk.rot(file, bytes);
  }

  @Test
  void crashLeavesTheNewOrThePreviousSnapshot() throws IOException {
    SimulatedDisk whole = new SimulatedDisk("disk", new SplittableRandom(1));
    SnapshotStore first = SnapshotStore.open(whole, CLUSTER);
    save(first, 10);
    long before = whole.operations();
    save(first, 20);
    save(first, 30);
    first.removeOld();
    long operations = whole.operations() - before;
    assertThat(operations).isGreaterThan(10);
    for (long operation = 1; operation <= operations; operation++) {
      for (int seed = 0; seed < 8; seed++) {
        SimulatedDisk crashing =
            new SimulatedDisk("disk", new SplittableRandom(operation * 100 + seed));
        SnapshotStore store = SnapshotStore.open(crashing, CLUSTER);
        save(store, 10);
        long safe = 10;
        crashing.crashAfter(operation);
        try {
          save(store, 20);
          safe = 20;
          save(store, 30);
          safe = 30;
          store.removeOld();
        } catch (SimulatedCrash e) {
          // The planned crash.
        }
        crashing.crash();
        assertThat(start(crashing, 0))
            .as("operation %d, seed %d", operation, seed)
            .isIn(safe, safe + 10);
      }
    }
  }

  @Test
  void previousSnapshotReplacesADamagedOne() throws IOException {
    SnapshotStore store = SnapshotStore.open(disk, CLUSTER);
    save(store, 10);
    save(store, 20);
    rot(SnapshotNames.name(at(20)));
    assertThat(start(disk, 10)).isEqualTo(10);
    assertThat(disk.contents()).contains("snapshot-0000000000000020.damaged");
    rot(SnapshotNames.name(at(10)));
    assertThat(start(disk, 0)).isZero();
  }

  /// A start reads only the header and the end of an older snapshot.
  @Test
  void unreadableEndOfAnOlderSnapshotIsDamage() throws IOException {
    SnapshotStore store = SnapshotStore.open(disk, CLUSTER);
    save(store, 10);
    save(store, 20);
    Disk unreadable =
        new PassingDisk(disk) {
          @Override
          public File open(String name) throws IOException {
            return new PassingFile(super.open(name)) {
              @Override
              public int read(ByteBuffer target, long position) throws IOException {
                boolean end = position + target.remaining() == size();
                if (end && name.equals(SnapshotNames.name(at(10)))) {
                  throw new IOException("Input/output error");
                }
                return super.read(target, position);
              }
            };
          }
        };
    SnapshotStore again = SnapshotStore.open(unreadable, CLUSTER);
    assertThat(again.load(at(10), SnapshotStoreTest::load)).isNotNull();
    assertThat(again.snapshots()).extracting(Snapshot::last).containsExactly(at(20));
    assertThat(again.skippedDamaged()).containsExactly("snapshot-0000000000000010");
  }

  @Test
  void skippedDamagedSnapshotsAreReported() throws IOException {
    SnapshotStore store = SnapshotStore.open(disk, CLUSTER);
    save(store, 10);
    save(store, 20);
    rot(SnapshotNames.name(at(20)));
    SnapshotStore again = SnapshotStore.open(disk, CLUSTER);
    assertThat(again.load(at(10), SnapshotStoreTest::load)).isNotNull();
    assertThat(again.skippedDamaged()).containsExactly("snapshot-0000000000000020");
  }

  @Test
  void damagedSnapshotIsKeptUntilItIsReplaced() throws IOException {
    SnapshotStore before = SnapshotStore.open(disk, CLUSTER);
    save(before, 10);
    save(before, 20);
    rot(SnapshotNames.name(at(20)));
    SimulatedDisk found = disk.copy(new SplittableRandom(2));
    SnapshotStore store = SnapshotStore.open(disk, CLUSTER);
    assertThat(store.load(at(15), SnapshotStoreTest::load)).isNull();
    assertThat(store.snapshots()).extracting(Snapshot::last).containsExactly(at(10));
    store.removeOld();
    assertThat(disk.contents()).isEqualTo(found.contents());
    assertThat(disk.contents("snapshot-0000000000000020"))
        .isEqualTo(found.contents("snapshot-0000000000000020"));

    receive(store, 20);
    assertThat(disk.contents())
        .containsExactly(
            "snapshot-0000000000000010",
            "snapshot-0000000000000020",
            "snapshot-0000000000000020.damaged");
    assertThat(start(disk.copy(new SplittableRandom(2)), 15)).isEqualTo(20);
    store.removeOld();
    assertThat(disk.contents())
        .containsExactly("snapshot-0000000000000010", "snapshot-0000000000000020");
  }

  /// Receives a snapshot from a peer.
  private static void receive(SnapshotStore store, long index) throws IOException {
    SimulatedDisk peer = new SimulatedDisk("peer", new SplittableRandom(3));
    Snapshot snapshot = save(SnapshotStore.open(peer, CLUSTER), index);
    store
        .receiver()
        .receive(1, snapshot, 0, ByteBuffer.wrap(peer.contents(SnapshotNames.name(at(index)))));
    finish(store);
  }

  @Test
  void crashDuringAReplacementLeavesTheNewSnapshotOrNone() throws IOException {
    SimulatedDisk lost = new SimulatedDisk("disk", new SplittableRandom(1));
    save(SnapshotStore.open(lost, CLUSTER), 20);
    byte[] rotten = lost.contents(SnapshotNames.name(at(20)));
    rotten[rotten.length / 2] ^= 1;
    lost.rot(SnapshotNames.name(at(20)), rotten);
    for (long index = 20; index <= 21; index++) {
      boolean crashed = true;
      for (long operation = 1; crashed; operation++) {
        SimulatedDisk crashing = lost.copy(new SplittableRandom(operation));
        SnapshotStore store = SnapshotStore.open(crashing, CLUSTER);
        assertThat(store.load(at(20), SnapshotStoreTest::load)).isNull();
        crashing.crashAfter(operation);
        crashed = false;
        try {
          receive(store, index);
          store.removeOld();
        } catch (SimulatedCrash e) {
          crashed = true;
        }
        crashing.crash();
        assertThat(start(crashing, 20))
            .as("snapshot %d, operation %d", index, operation)
            .isIn(crashed ? 0L : index, index);
      }
    }
  }

  @Test
  void anyChangedOrMissingByteIsDetected() throws IOException {
    SnapshotStore store = SnapshotStore.open(disk, CLUSTER);
    Snapshot snapshot = store.save(at(5), new byte[] {1}, w -> write(w, "state".getBytes(UTF_8)));
    byte[] bytes = disk.contents(SnapshotNames.name(at(5)));
    for (int at = 0; at < bytes.length; at++) {
      byte[] flipped = bytes.clone();
      flipped[at] ^= 4;
      disk.rot(SnapshotNames.name(at(5)), flipped);
      assertThatThrownBy(() -> store.verify(snapshot))
          .as("byte %d", at)
          .isInstanceOf(SnapshotDamagedException.class);
      disk.rot(SnapshotNames.name(at(5)), Arrays.copyOf(bytes, at));
      assertThatThrownBy(() -> store.verify(snapshot)).isInstanceOf(SnapshotDamagedException.class);
    }
    disk.rot(SnapshotNames.name(at(5)), Arrays.copyOf(bytes, bytes.length + 1));
    assertThatThrownBy(() -> store.verify(snapshot)).hasMessageContaining("after its end");
  }

  @Test
  void foreignSnapshotsAreRefusedAndKept() throws IOException {
    save(SnapshotStore.open(disk, CLUSTER), 10);
    String name = SnapshotNames.name(at(10));
    assertThatThrownBy(
            () -> SnapshotStore.open(disk, "other").load(EntryId.NONE, SnapshotStoreTest::load))
        .isInstanceOf(StorageException.class)
        .hasMessageContaining("to cluster 'test', not to 'other'");
    ByteBuffer newer = ByteBuffer.wrap(disk.contents(name));
    newer.putInt(SnapshotFormat.VERSION_AT, 4);
    int checksumAt = newer.getInt(SnapshotFormat.LENGTH_AT) - 4;
    CRC32C crc = new CRC32C();
    crc.update(newer.array(), 0, checksumAt);
    newer.putInt(checksumAt, (int) crc.getValue());
    disk.rot(name, newer.array());
    assertThatThrownBy(() -> start(disk, 0))
        .isInstanceOf(StorageException.class)
        .hasMessageContaining("format version 4");
    assertThat(disk.contents()).containsExactly(name);
  }

  @Test
  void fullDiskChangesNothing() throws IOException {
    SnapshotStore store = SnapshotStore.open(disk, CLUSTER);
    save(store, 10);
    disk.limit(state(10).length + 10_000);
    assertThatThrownBy(() -> save(store, 20)).hasMessageContaining("No space left");
    assertThat(disk.contents()).containsExactly(SnapshotNames.name(at(10)));
    disk.limit(Long.MAX_VALUE);
    save(store, 20);
    assertThat(start(disk, 0)).isEqualTo(20);
  }

  @Test
  void newestTwoAreKept() throws IOException {
    SnapshotStore store = SnapshotStore.open(disk, CLUSTER);
    for (long index = 10; index <= 50; index += 10) {
      save(store, index);
      store.removeOld();
    }
    assertThat(disk.contents())
        .containsExactly(SnapshotNames.name(at(40)), SnapshotNames.name(at(50)));
  }

  @Test
  void transferContinuesAfterARestart() throws IOException {
    SimulatedDisk leader = new SimulatedDisk("leader", new SplittableRandom(3));
    SnapshotStore source = SnapshotStore.open(leader, CLUSTER);
    Snapshot snapshot = save(source, 10);
    byte[] bytes = leader.contents(SnapshotNames.name(at(10)));
    int half = bytes.length / 2;

    SnapshotStore store = SnapshotStore.open(disk, CLUSTER);
    assertThat(
            store.receiver().receive(2, snapshot, 0, ByteBuffer.wrap(Arrays.copyOf(bytes, half))))
        .isEqualTo(half);
    assertThat(
            store.receiver().receive(1, new Snapshot(at(5), 9, 9), 0, ByteBuffer.wrap(new byte[9])))
        .isEqualTo(-1);
    disk.kill();
    SnapshotStore again = SnapshotStore.open(disk, CLUSTER);
    byte[] rest = Arrays.copyOfRange(bytes, half - 7, bytes.length); // Some bytes are repeated.
    assertThat(again.receiver().receive(3, snapshot, half - 7, ByteBuffer.wrap(rest)))
        .isEqualTo(bytes.length);
    assertThat(finish(again)).isEqualTo(state(10));
    assertThat(start(disk, 0)).isEqualTo(10);
  }

  /// Only chunks that continue the stored ones are written, so a reordered or repeated chunk does
  /// no harm.
  @Test
  void chunkAfterAGapIsNotStored() throws IOException {
    SimulatedDisk leader = new SimulatedDisk("leader", new SplittableRandom(3));
    Snapshot snapshot = save(SnapshotStore.open(leader, CLUSTER), 10);
    byte[] bytes = leader.contents(SnapshotNames.name(at(10)));
    int half = bytes.length / 2;
    byte[] rest = Arrays.copyOfRange(bytes, half, bytes.length);
    SnapshotStore store = SnapshotStore.open(disk, CLUSTER);
    assertThat(store.receiver().receive(2, snapshot, half, ByteBuffer.wrap(rest))).isZero();
    assertThat(
            store.receiver().receive(2, snapshot, 0, ByteBuffer.wrap(Arrays.copyOf(bytes, half))))
        .isEqualTo(half);
    assertThat(store.receiver().receive(2, snapshot, half, ByteBuffer.wrap(rest)))
        .isEqualTo(bytes.length);
    assertThat(finish(store)).isEqualTo(state(10));
  }

  /// Otherwise two transfers whose chunks arrive alternately would restart each other for ever.
  @Test
  void onlyANewerSnapshotOrLeaderReplacesATransfer() throws IOException {
    Snapshot older = new Snapshot(at(10), 9, 1);
    Snapshot newer = new Snapshot(at(20), 9, 2);
    SnapshotStore store = SnapshotStore.open(disk, CLUSTER);
    assertThat(store.receiver().receive(2, older, 0, ByteBuffer.wrap(new byte[5]))).isEqualTo(5);
    assertThat(store.receiver().receive(2, newer, 0, ByteBuffer.wrap(new byte[4]))).isEqualTo(4);
    assertThat(store.receiver().receive(2, older, 5, ByteBuffer.wrap(new byte[4]))).isEqualTo(-1);
    assertThat(store.receiver().receive(2, newer, 4, ByteBuffer.wrap(new byte[1]))).isEqualTo(5);
    assertThat(store.receiver().receive(3, older, 0, ByteBuffer.wrap(new byte[3]))).isEqualTo(3);
    assertThat(store.receiver().receive(2, newer, 5, ByteBuffer.wrap(new byte[4]))).isEqualTo(-1);
    assertThat(store.receiver().receive(3, older, 3, ByteBuffer.wrap(new byte[1]))).isEqualTo(4);
  }

  @Test
  void damagedTransferStartsAgain() throws IOException {
    SimulatedDisk leader = new SimulatedDisk("leader", new SplittableRandom(3));
    Snapshot snapshot = save(SnapshotStore.open(leader, CLUSTER), 10);
    byte[] bytes = leader.contents(SnapshotNames.name(at(10)));
    byte[] damaged = bytes.clone();
    damaged[100] ^= 1;
    SnapshotStore store = SnapshotStore.open(disk, CLUSTER);
    store.receiver().receive(2, snapshot, 0, ByteBuffer.wrap(damaged));
    assertThatThrownBy(() -> finish(store)).isInstanceOf(SnapshotDamagedException.class);
    assertThat(disk.contents()).isEmpty();
    store.receiver().receive(2, snapshot, 0, ByteBuffer.wrap(bytes));
    finish(store);
    assertThat(start(disk, 0)).isEqualTo(10);
  }

  /// After a failed sync, the operating system may treat the data in memory as written. So a later
  /// sync of the same bytes proves nothing, even in the next process.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void dataOfAFailedSyncAreWrittenAgain(boolean restarts) throws IOException {
    SimulatedDisk leader = new SimulatedDisk("leader", new SplittableRandom(3));
    Snapshot snapshot = save(SnapshotStore.open(leader, CLUSTER), 10);
    byte[] bytes = leader.contents(SnapshotNames.name(at(10)));
    for (int seed = 1; seed <= 50; seed++) {
      SimulatedDisk failing = new SimulatedDisk("disk", new SplittableRandom(seed));
      SnapshotStore store = SnapshotStore.open(failing, CLUSTER);
      store.receiver().receive(2, snapshot, 0, ByteBuffer.wrap(bytes));
      failing.failAfter(1);
      assertThatThrownBy(() -> finish(store)).hasMessageContaining("Input/output error (sync");
      SnapshotStore later = restarts ? SnapshotStore.open(failing, CLUSTER) : store;
      assertThat(later.receiver().receive(2, snapshot, 0, ByteBuffer.wrap(bytes)))
          .isEqualTo(bytes.length);
      finish(later);
      failing.crash();
      assertThat(start(failing, 0)).as("seed %d", seed).isEqualTo(10);
    }
  }

  /// The disk fails once: when the received file is removed or renamed.
  @Test
  void leftoverFileDoesNotBlockATransfer() throws IOException {
    SimulatedDisk leader = new SimulatedDisk("leader", new SplittableRandom(3));
    Snapshot snapshot = save(SnapshotStore.open(leader, CLUSTER), 10);
    byte[] bytes = leader.contents(SnapshotNames.name(at(10)));
    byte[] damaged = bytes.clone();
    damaged[100] ^= 1;
    for (byte[] sent : new byte[][] {damaged, bytes}) {
      SimulatedDisk failing = new SimulatedDisk("disk", new SplittableRandom(1));
      SnapshotStore store = SnapshotStore.open(failing, CLUSTER);
      store.receiver().receive(2, snapshot, 0, ByteBuffer.wrap(sent));
      failing.failAfter(2); // After the sync.
      assertThatThrownBy(() -> finish(store)).hasMessageContaining("Input/output error");
      assertThat(failing.contents()).singleElement().matches(SnapshotNames::isReceived);
      assertThat(store.receiver().receive(2, snapshot, 0, ByteBuffer.wrap(bytes)))
          .isEqualTo(bytes.length);
      finish(store);
      assertThat(failing.contents()).containsExactly(SnapshotNames.name(at(10)));
    }
  }

  /// Every snapshot that a peer may announce has a file name that a restart can parse.
  @Test
  void fileNameHasRoomForTheLargestNumbers() throws IOException {
    long largest = 1L << 59;
    Snapshot snapshot = new Snapshot(new EntryId(largest, largest), largest, -1);
    SnapshotStore.open(disk, CLUSTER)
        .receiver()
        .receive(largest, snapshot, 0, ByteBuffer.wrap(new byte[] {1}));
    assertThat(disk.contents()).singleElement().matches(SnapshotNames::isReceived);
    assertThat(
            SnapshotStore.open(disk, CLUSTER)
                .receiver()
                .receive(largest, snapshot, 0, ByteBuffer.wrap(new byte[0])))
        .isEqualTo(1);
  }

  @Test
  void fileNameWithTooManyDigitsIsIgnored() throws IOException {
    save(SnapshotStore.open(disk, CLUSTER), 5);
    disk.create("snapshot-99999999999999999999").close();
    assertThat(start(disk, 0)).isEqualTo(5);
  }

  @Test
  void exchangedSnapshotIsReportedWithItsDirectory() throws IOException {
    SnapshotStore store = SnapshotStore.open(disk, CLUSTER);
    save(store, 5);
    save(store, 6);
    String later = SnapshotNames.name(at(6));
    disk.rot(later, disk.contents(SnapshotNames.name(at(5))));
    assertThatThrownBy(() -> SnapshotStore.inspect(disk, CLUSTER, later, SnapshotStoreTest::load))
        .hasMessage("disk/" + later + ", byte 0: another snapshot is in its place");
  }

  /// Otherwise the state machine would start with the older snapshot and need the entries after it.
  /// If these are damaged, they are not requested from peers, because the newer snapshot covers
  /// them.
  @Test
  void renamedOldSnapshotHidesNoNewerOne() throws IOException {
    SnapshotStore store = SnapshotStore.open(disk, CLUSTER);
    save(store, 5);
    save(store, 6);
    disk.create("snapshot-0000000000000099").close();
    disk.rot("snapshot-0000000000000099", disk.contents(SnapshotNames.name(at(5))));
    assertThat(start(disk, 0)).isEqualTo(6);
    assertThat(disk.contents())
        .containsExactly(
            "snapshot-0000000000000005",
            "snapshot-0000000000000006",
            "snapshot-0000000000000099.damaged");
  }

  /// The checksum is correct, so only a check of the values can detect these headers.
  @Test
  void impossibleHeaderIsDamaged() throws IOException {
    save(SnapshotStore.open(disk, CLUSTER), 5);
    String name = disk.contents().getFirst();
    byte[] intact = disk.contents(name);
    long[][] fields = {{16, -1}, {24, -1}, {32, -1L << 32}, {32, 0x7fff_ffffL << 32}, {36, -1}};
    for (long[] field : fields) {
      ByteBuffer header = ByteBuffer.wrap(intact.clone());
      header.putLong((int) field[0], field[1]);
      int end = header.getInt(SnapshotFormat.LENGTH_AT) - 4;
      CRC32C crc = new CRC32C();
      crc.update(header.array(), 0, end);
      header.putInt(end, (int) crc.getValue());
      disk.rot(name, header.array());
      assertThatThrownBy(() -> SnapshotStore.inspect(disk, CLUSTER, name, SnapshotStoreTest::load))
          .as("%d at %d", field[1], field[0])
          .isInstanceOf(SnapshotDamagedException.class)
          .hasMessage("disk/" + name + ", byte 0: the header has impossible values");
    }
  }

  @Test
  void otherFileIsDistinguishedFromADamagedSnapshot() {
    InputStream text = new ByteArrayInputStream(new byte[3]);
    assertThatThrownBy(() -> new SnapshotReader(text, "x"))
        .hasMessage("x, byte 3: the file ends too early");
    byte[] other = "a text of more than sixteen bytes".getBytes(UTF_8);
    assertThatThrownBy(() -> new SnapshotReader(new ByteArrayInputStream(other), "x"))
        .hasMessage("x, byte 0: this is not a raftctl snapshot");
  }

  @Test
  void readerCancelsItselfWhenTheTransferStalls() throws IOException {
    SnapshotStore store = SnapshotStore.open(disk, CLUSTER);
    Snapshot snapshot = save(store, 5);
    String name = disk.list().getFirst();
    try (Disk.File file = disk.open(name)) {
      IncomingReader reader = new IncomingReader(file, name, snapshot, store, Duration.ofMillis(1));
      reader.stored(snapshot.bytes() / 2);

      assertThatThrownBy(() -> reader.load(SnapshotStoreTest::load))
          .hasMessageContaining("the transfer has stopped");
      assertThat(reader.isCancelled()).isTrue();
    }
  }

  /// The node's own snapshot may be finished after a newer one has arrived.
  @Test
  void newestSnapshotIsKeptEvenIfAnOlderOneIsSavedLater() throws IOException {
    SnapshotStore store = SnapshotStore.open(disk, CLUSTER);
    Snapshot newer = save(store, 9);
    var _ = save(store, 5);

    store.removeAllBut(1);

    assertThat(store.snapshots()).containsExactly(newer);
  }

  /// Otherwise a cleaning could cut off the values of a checkpoint that the next start finds.
  @Test
  void snapshotThatADiskErrorHasLeftIsRemovedLater() throws IOException {
    for (int operation = 1; operation <= 12; operation++) {
      SimulatedDisk faulty = new SimulatedDisk("disk", new SplittableRandom(operation));
      SnapshotStore store = SnapshotStore.open(faulty, CLUSTER);
      save(store, 1);
      faulty.failAfter(operation);
      try {
        save(store, 2);
        store.removeAllBut(1);
      } catch (SimulatedDisk.InjectedError e) {
        // The node tries again.
      }
      faulty.failAfter(SimulatedDisk.NEVER);

      save(store, 3);
      store.removeAllBut(1);

      faulty.crash();
      assertThat(SnapshotNames.names(faulty))
          .as("after an error in operation %d", operation)
          .map(SnapshotNames::index)
          .containsExactly(3L);
    }
  }
}
