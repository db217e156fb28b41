package io.raftctl.store.keyspace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.statemachine.LargeValue;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyChange;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.StoreException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A store that packs its history, compared with one that gets the same requests and does not.
class HistoryPackingTest {
  private static final HistoryPacking.Limits LIMITS = new HistoryPacking.Limits(0, 1, 2);

  private KeySpace plain = KeySpace.EMPTY.put(Bytes.of("old"), Bytes.of("1")).withRevisions();
  private KeySpace packed = plain;

  private record Stored(Bytes content) implements LargeValue {
    @Override
    public int length() {
      return content.length();
    }

    @Override
    public byte[] read() {
      return content.shared();
    }
  }

  /// Takes every second value out of the heap.
  private static HistoryPacking.StoredValues store(List<KeyChange> events) {
    return row -> {
      KeyValue old = events.get(row).previous();
      return old == null || row % 2 == 0 ? null : new Stored(old.value());
    };
  }

  private HistoryPacking pack() throws IOException {
    return HistoryPacking.run(packed, LIMITS, HistoryPackingTest::store);
  }

  private void packAll() throws IOException {
    while (HistoryPacking.isDue(packed, LIMITS)) {
      packed = pack().applyTo(packed);
    }
  }

  private void apply(Request request) throws StoreException {
    KeySpace.Applied expected;
    try {
      expected = plain.apply(request);
    } catch (StoreException refusal) {
      assertThatThrownBy(() -> packed.apply(request)).hasMessage(refusal.getMessage());
      return;
    }
    KeySpace.Applied actual = packed.apply(request);
    assertThat(actual.result()).as("%s", request).isEqualTo(expected.result());
    plain = expected.next();
    packed = actual.next();
  }

  private void put(int count, int keys) throws StoreException {
    for (int i = 0; i < count; i++) {
      apply(Request.Put.of(Bytes.of("k" + i % keys), Bytes.of("v" + plain.revision())));
    }
  }

  private static byte[] written(KeySpace space) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    space.write(bytes);
    return bytes.toByteArray();
  }

  private static List<KeyChange> events(KeySpace space, KeyRange keys) throws StoreException {
    List<KeyChange> all = new ArrayList<>();
    for (long next = space.watchableRevision(2); next <= space.revision(); ) {
      all.addAll(space.events(next, keys));
      next = space.watchableRevision(all.getLast().revision() + 1);
    }
    all.removeIf(event -> !keys.contains(event.pair().key()));
    return all;
  }

  private void assertSameContent(KeyRange watched) throws Exception {
    assertThat(written(packed)).isEqualTo(written(plain));
    assertThat(events(packed, watched)).isEqualTo(events(plain, watched));
    assertThat(packed.bytes()).isEqualTo(plain.bytes());
    assertThat(packed.heapBytes()).isEqualTo(plain.heapBytes());
    List<LargeValue> stored = new ArrayList<>();
    packed.forEachLargeValue(stored::add);
    assertThat(packed.largeBytes()).isEqualTo(stored.stream().mapToLong(LargeValue::length).sum());
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void randomRequestsGetTheSameResults(long seed) throws Exception {
    SplittableRandom random = new SplittableRandom(seed);
    RandomRequests requests = new RandomRequests(seed);
    apply(new Request.Settings(seed % 2 == 0 ? 400_000 : Long.MAX_VALUE, false));
    for (int round = 0; round < 40; round++) {
      HistoryPacking running = HistoryPacking.isDue(packed, LIMITS) ? pack() : null;
      for (int i = 0; i < 100; i++) {
        Request request = requests.next(plain.revision());
        apply(
            request instanceof Request.Compact
                ? new Request.Compact(plain.revision() - 900)
                : request);
        apply(requests.range(plain.revision()).at(plain.revision() - random.nextLong(900)));
      }
      packed = running == null ? packed : running.applyTo(packed);
      if (round % 15 == 14) {
        plain = plain.raisedTo(plain.revision() + 50);
        packed = packed.raisedTo(plain.revision());
      }
      assertSameContent(requests.keys());
    }
    assertThat(packed.history().packed().blocks()).hasSizeGreaterThan(2);
  }

  @Test
  void transactionsMayChangeAKeyTwice() throws Exception {
    Request.Operation delete = new Request.DeleteRange(KeyRange.from(Bytes.of("k")), false);
    for (int i = 0; i < 300; i++) {
      Request.Operation put = Request.Put.of(Bytes.of("k"), Bytes.of("v" + i));
      apply(
          new Request.Txn(
              List.of(), i % 4 < 2 ? List.of(delete, put) : List.of(put, delete), List.of()));
      packAll();
    }
    assertSameContent(KeyRange.ALL);
    for (long revision = 2; revision < plain.revision(); revision++) {
      apply(Request.Range.of(KeyRange.prefix(Bytes.of("k"))).at(revision));
      apply(Request.Range.of(KeyRange.key(Bytes.of("k"))).at(revision));
    }
  }

  @Test
  void numbersMayNeedAllBits() throws Exception {
    List<Long> leases = List.of(Long.MIN_VALUE, -1L, Long.MAX_VALUE);
    for (int i = 0; i < 300; i++) {
      long lease = leases.get(i % leases.size());
      apply(new Request.LeaseGrant(lease, 60));
      apply(new Request.Put(Bytes.of("k"), Bytes.EMPTY, lease, false, false, false));
    }
    plain = plain.raisedTo(1L << 60);
    packed = packed.raisedTo(1L << 60);
    apply(Request.Put.of(Bytes.of("k"), Bytes.EMPTY));
    put(300, 7);
    packAll();
    assertSameContent(KeyRange.ALL);
  }

  @Test
  void packedEventsKeepNoCheckpoints() throws Exception {
    put(2 * KeyHistory.CHECKPOINT_EVENTS + 500, 3_000);
    packAll();
    assertThat(plain.history().checkpoints()).hasSize(2);
    assertThat(packed.history().checkpoints()).isEmpty();
    assertThat(packed.history().packed().blocks()).hasSize(3);
    assertSameContent(KeyRange.ALL);

    apply(new Request.Compact(KeyHistory.CHECKPOINT_EVENTS + 100));
    assertThat(packed.history().packed().blocks()).hasSize(2);
    assertSameContent(KeyRange.ALL);
  }

  @Test
  void earlierStateIsNotAffectedByLaterPacking() throws Exception {
    put(500, 300);
    packAll();
    KeySpace earlier = packed;
    byte[] expected = written(plain);
    put(500, 300);
    packAll();
    assertThat(written(earlier)).isEqualTo(expected);
  }

  @Test
  void resultIsDroppedAfterASnapshotOrACompaction() throws Exception {
    put(500, 7);
    HistoryPacking result = pack();
    KeySpace loaded = KeySpaceFormat.read(new ByteArrayInputStream(written(packed)));
    assertThat(result.applyTo(loaded)).isSameAs(loaded);
    apply(new Request.Compact(packed.revision()));
    assertThat(result.applyTo(packed)).isSameAs(packed);
  }
}
