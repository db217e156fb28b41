package io.raftctl.server.etcd.file;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.statemachine.access.TestUsers;
import io.raftctl.storage.snapshot.SnapshotDamagedException;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.keyspace.KeySpaceFormat;
import io.raftctl.store.keyspace.RandomRequests;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyChange;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.StoreException;
import io.raftctl.testing.LongRun;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The reader against the writer. `MoveEndToEndTest` checks both against etcd.
class EtcdSnapshotTest {
  private static final int PAGE_BYTES = 4096;

  @TempDir private Path folder;

  private static KeySpace random(long seed, int count) {
    RandomRequests requests = new RandomRequests(seed);
    KeySpace keys = KeySpace.EMPTY.put(Bytes.of("of release 0.1"), Bytes.of("1")).withRevisions();
    for (int i = 0; i < count; i++) {
      Request request = requests.next(keys.revision());
      try {
        keys =
            request instanceof Request.Compact && i > count / 2 ? keys : keys.apply(request).next();
      } catch (StoreException refused) {
        // The keys stay as they are.
      }
    }
    return keys;
  }

  private static byte[] written(KeySpace keys) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    EtcdSnapshot snapshot = new EtcdSnapshot(keys, TestUsers.table().users());
    bytes.write(snapshot.writeDatabase(bytes));
    assertThat(bytes.size()).isEqualTo(snapshot.databaseBytes() + EtcdSnapshot.HASH_BYTES);
    return bytes.toByteArray();
  }

  private Path file(byte[] bytes) throws IOException {
    return Files.write(folder.resolve("file"), bytes);
  }

  /// The keys as a node gets them, through its own format.
  private static KeySpace stored(EtcdSnapshot.Content content) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    content.keys().write(bytes);
    return KeySpaceFormat.read(new ByteArrayInputStream(bytes.toByteArray()));
  }

  private static List<KeyChange> events(KeySpace keys, long after) throws StoreException {
    List<KeyChange> all = new ArrayList<>();
    for (long last = after; last < keys.revision(); last = all.getLast().revision()) {
      all.addAll(keys.events(last + 1));
    }
    return all;
  }

  private void assertComesBack(KeySpace keys) throws Exception {
    EtcdSnapshot.Content content = EtcdSnapshot.read(file(written(keys)), "file");
    assertThat(content.users()).isEqualTo(TestUsers.table().withoutLogins().users());
    KeySpace read = stored(content);
    long start = keys.unbrokenSince();
    assertThat(read.revision()).isEqualTo(keys.revision());
    assertThat(read.unbrokenSince()).isEqualTo(start);
    for (long revision : List.of(start, (start + keys.revision()) / 2, keys.revision())) {
      assertThat(List.copyOf(read.at(revision, KeyRange.ALL)))
          .isEqualTo(List.copyOf(keys.at(revision, KeyRange.ALL)));
    }
    assertThat(events(read, start)).isEqualTo(events(keys, start));
    assertThat(read.leases()).isEqualTo(keys.withRenewedLeases().leases());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 30, 500, 3000})
  void keysHistoryAndLeasesComeBack(int requests) throws Exception {
    assertComesBack(random(requests, requests));
  }

  @Test
  void revisionsThatARestoreHasSkippedCountAsCompacted() throws Exception {
    KeySpace raised = random(1, 300).raisedTo(1_000_000);
    assertComesBack(raised);
    assertComesBack(raised.put(Bytes.of("k"), Bytes.of("later")));
    assertThat(raised.unbrokenSince()).isEqualTo(1_000_000);
  }

  @Test
  void treeOfThreeLevelsWithLargeValuesComesBack() throws Exception {
    KeySpace keys = KeySpace.EMPTY.withRevisions();
    for (int i = 0; i < 1000; i++) {
      keys = keys.put(Bytes.of("k" + i), Bytes.wrap(new byte[i % 100 == 0 ? 100_000 : 2500]));
    }
    assertComesBack(keys);
  }

  @Test
  void cutOrChangedSnapshotIsRefused() throws IOException {
    byte[] bytes = written(random(1, 300));
    Path withoutHash = file(Arrays.copyOf(bytes, bytes.length - EtcdSnapshot.HASH_BYTES));
    assertThatThrownBy(() -> EtcdSnapshot.read(withoutHash, "db"))
        .hasMessageContaining("it lacks its checksum");
    bytes[bytes.length / 2] ^= 1;
    assertThatThrownBy(() -> EtcdSnapshot.read(file(bytes), "db"))
        .hasMessageContaining("its checksum does not match");
  }

  @Test
  void branchThatRefersToItselfIsRefused() throws IOException {
    ByteBuffer bytes = ByteBuffer.wrap(written(random(1, 3000))).order(ByteOrder.LITTLE_ENDIAN);
    int page = 3;
    while (bytes.getShort(page * PAGE_BYTES + 8) != BoltFormat.BRANCH) {
      page++;
    }
    bytes.putLong(page * PAGE_BYTES + BoltFormat.PAGE_HEAD + 8, page);
    assertThatThrownBy(() -> EtcdSnapshot.readDatabase(file(bytes.array()), "db"))
        .hasMessageContaining("a page is used twice");
  }

  /// A restored directory has no checksum. A node must be able to start with whatever is accepted.
  @Test
  @LongRun
  void damagedDatabaseGetsOneLineOrIsUsable() throws IOException {
    byte[] intact = written(random(2, 600));
    SplittableRandom random = new SplittableRandom(1);
    int refused = 0;
    for (int round = 0; round < 1500; round++) {
      byte[] bytes =
          round % 20 == 0 ? Arrays.copyOf(intact, random.nextInt(intact.length)) : intact.clone();
      for (int left = 1 + random.nextInt(4); left > 0 && bytes.length > PAGE_BYTES; left--) {
        int within = random.nextInt(random.nextBoolean() ? 64 : PAGE_BYTES);
        bytes[random.nextInt(bytes.length / PAGE_BYTES) * PAGE_BYTES + within] =
            (byte) random.nextInt();
      }
      try {
        EtcdSnapshot.Content content = EtcdSnapshot.readDatabase(file(bytes), "db");
        assertThat(List.copyOf(stored(content).pairs(KeyRange.ALL)))
            .isEqualTo(List.copyOf(content.keys().pairs(KeyRange.ALL)));
      } catch (SnapshotDamagedException e) {
        assertThat(e.getMessage()).hasLineCount(1);
        refused++;
      }
    }
    assertThat(refused).isBetween(300, 1450);
  }

  @Test
  void keyWhoseLeaseIsGoneStaysWithoutIt() throws Exception {
    Request.Put put = new Request.Put(Bytes.of("k"), Bytes.of("v"), 0x7777, false, false, false);
    KeySpace granted =
        KeySpace.EMPTY.withRevisions().apply(new Request.LeaseGrant(put.lease(), 60)).next();
    // The record of the lease has its id, 0x7777, and then its time.
    String bytes = new String(written(granted.apply(put).next()), ISO_8859_1);
    String record = "\u0008\u00f7\u00ee\u0001\u0010";
    assertThat(bytes).containsOnlyOnce(record);
    byte[] otherLease =
        bytes.replace(record, record.replace('\u00f7', '\u00f8')).getBytes(ISO_8859_1);

    KeySpace read = stored(EtcdSnapshot.readDatabase(file(otherLease), "db"));

    assertThat(read.at(read.revision(), KeyRange.ALL))
        .singleElement()
        .satisfies(pair -> assertThat(pair.value()).isEqualTo(put.value()))
        .satisfies(pair -> assertThat(pair.lease()).isZero());
  }
}
