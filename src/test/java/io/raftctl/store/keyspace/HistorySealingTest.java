package io.raftctl.store.keyspace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.statemachine.LargeValue;
import io.raftctl.store.history.BlockOptions;
import io.raftctl.store.history.HistoryBlock;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyChange;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.StoreException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A store that seals its history, compared with one that gets the same requests and does not.
class HistorySealingTest {
  private static final BlockOptions OPTIONS =
      new BlockOptions(0, 1, 2, new BlockOptions.Layout(7, 300, 2, 5));

  private KeySpace plain = KeySpace.EMPTY.put(Bytes.of("old"), Bytes.of("1")).withRevisions();
  private KeySpace sealed = plain;

  private final HeapBlocks storage = new HeapBlocks(OPTIONS);

  private UnaryOperator<KeySpace> seal() throws IOException {
    return HistorySealing.seal(sealed, storage);
  }

  private void sealAll() throws IOException {
    while (HistorySealing.isDue(sealed, OPTIONS)) {
      sealed = seal().apply(sealed);
    }
  }

  private void apply(Request request) throws StoreException {
    KeySpace.Applied expected;
    try {
      expected = plain.apply(request);
    } catch (StoreException refusal) {
      assertThatThrownBy(() -> sealed.apply(request)).hasMessage(refusal.getMessage());
      return;
    }
    KeySpace.Applied actual = sealed.apply(request, storage);
    assertThat(actual.result()).as("%s", request).isEqualTo(expected.result());
    plain = expected.next();
    sealed = actual.next();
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

  /// Adds up the heap size of all parts, to check the running total of a history.
  private static long heapBytesOfParts(KeyHistory history) {
    return history.open().heapBytes()
        + history.unsealed().values().stream().mapToLong(KeyHistory.Chunk::heapBytes).sum()
        + history.sealed().blocks().stream().mapToLong(HistoryBlock::residentBytes).sum();
  }

  private void assertSameContent(KeyRange watched) throws Exception {
    assertThat(written(sealed)).isEqualTo(written(plain));
    assertThat(events(sealed, watched)).isEqualTo(events(plain, watched));
    assertThat(sealed.bytes()).isEqualTo(plain.bytes());
    assertThat(sealed.historyHeapBytes()).isEqualTo(heapBytesOfParts(sealed.history()));
    Set<LargeValue> kept = new HashSet<>();
    sealed.forEachLargeValue(kept::add);
    assertThat(events(sealed, KeyRange.ALL))
        .map(event -> event.pair().largeValue())
        .filteredOn(Objects::nonNull)
        .allMatch(kept::contains);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void randomRequestsGetTheSameResults(long seed) throws Exception {
    SplittableRandom random = new SplittableRandom(seed);
    RandomRequests requests = new RandomRequests(seed);
    apply(new Request.Settings(seed % 2 == 0 ? 400_000 : Long.MAX_VALUE, false));
    for (int round = 0; round < 40; round++) {
      UnaryOperator<KeySpace> running = HistorySealing.isDue(sealed, OPTIONS) ? seal() : null;
      for (int i = 0; i < 100; i++) {
        Request request = requests.next(plain.revision());
        apply(
            request instanceof Request.Compact
                ? new Request.Compact(plain.revision() - 900)
                : request);
        apply(requests.range(plain.revision()).at(plain.revision() - random.nextLong(900)));
      }
      sealed = running == null ? sealed : running.apply(sealed);
      if (round % 15 == 14) {
        plain = plain.raisedTo(plain.revision() + 50);
        sealed = sealed.raisedTo(plain.revision());
      }
      assertSameContent(requests.keys());
    }
    assertThat(sealed.history().sealed().blocks()).hasSizeGreaterThan(2);
  }

  @Test
  void transactionsMayChangeAKeyTwice() throws Exception {
    Request.Operation delete = new Request.DeleteRange(KeyRange.from(Bytes.of("k")), false);
    for (int i = 0; i < 300; i++) {
      Request.Operation put = Request.Put.of(Bytes.of("k"), Bytes.of("v" + i));
      apply(
          new Request.Txn(
              List.of(), i % 4 < 2 ? List.of(delete, put) : List.of(put, delete), List.of()));
      sealAll();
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
    sealed = sealed.raisedTo(1L << 60);
    apply(Request.Put.of(Bytes.of("k"), Bytes.EMPTY));
    put(300, 7);
    sealAll();
    assertSameContent(KeyRange.ALL);
  }

  @Test
  void sealedEventsKeepNoTrees() throws Exception {
    put(2 * KeyHistory.TREE_EVENTS + 500, 3_000);
    sealAll();
    assertThat(plain.history().trees()).hasSize(2);
    assertThat(sealed.history().trees()).isEmpty();
    assertThat(sealed.history().sealed().blocks()).hasSize(3);
    assertSameContent(KeyRange.ALL);

    apply(new Request.Compact(KeyHistory.TREE_EVENTS + 100));
    assertThat(sealed.history().sealed().blocks()).hasSize(2);
    assertSameContent(KeyRange.ALL);
  }

  @Test
  void sealedEventsCountOnlyWhatStaysInTheHeap() throws Exception {
    put(9_000, 1_000);
    BlockOptions options = new BlockOptions(0, 1, 2, new BlockOptions.Layout(64, 1 << 20, 8, 64));
    while (HistorySealing.isDue(sealed, options)) {
      sealed = HistorySealing.seal(sealed, new HeapBlocks(options)).apply(sealed);
    }

    assertThat(sealed.historyHeapBytes()).isLessThan(plain.historyHeapBytes() / 10);
  }

  @Test
  void fewLargeTransactionsAreSealedToo() throws Exception {
    List<Request.Operation> puts = new ArrayList<>();
    for (int key = 0; key < 5_000; key++) {
      puts.add(Request.Put.of(Bytes.of("k" + key), Bytes.of("v")));
    }
    apply(new Request.Txn(List.of(), puts, List.of()));
    put(1, 1);

    assertThat(plain.history().full()).hasSize(1);
    sealAll();
    assertThat(sealed.history().unsealed()).isEmpty();
    assertSameContent(KeyRange.ALL);
  }

  @Test
  void watchPassesOverChunksWithoutItsKeys() throws Exception {
    put(1_000, 1_000);
    KeyRange key = KeyRange.key(Bytes.of("k777"));
    int read = 0;
    for (long next = 2; next <= plain.revision(); ) {
      List<KeyChange> events = plain.events(next, key);
      read += events.size();
      next = events.getLast().revision() + 1;
    }

    assertThat(read)
        .as("the chunk of the key, the open one, and one event of each other")
        .isLessThan(150);
    assertThat(events(plain, key)).map(KeyChange::revision).containsExactly(779L);
  }

  @Test
  void earlierStateIsNotAffectedByLaterSealing() throws Exception {
    put(500, 300);
    sealAll();
    KeySpace earlier = sealed;
    byte[] expected = written(plain);
    put(500, 300);
    sealAll();
    assertThat(written(earlier)).isEqualTo(expected);
  }

  @Test
  void resultIsDroppedAfterASnapshotOrACompaction() throws Exception {
    put(500, 7);
    UnaryOperator<KeySpace> result = seal();
    KeySpace loaded = KeySpaceFormat.read(new ByteArrayInputStream(written(sealed)));
    assertThat(result.apply(loaded)).isSameAs(loaded);
    apply(new Request.Compact(sealed.revision()));
    assertThat(result.apply(sealed)).isSameAs(sealed);
  }

  @Test
  void compactionReadsNoBlock() throws Exception {
    put(1_000, 30);
    sealAll();
    int reads = storage.reads();

    apply(new Request.Compact(300));

    assertThat(storage.reads()).isEqualTo(reads);
    assertSameContent(KeyRange.ALL);
  }

  @Test
  void watchOfOneKeyReadsOnlyItsPages() throws Exception {
    put(1_000, 500);
    sealAll();
    KeyRange key = KeyRange.key(Bytes.of("k7"));
    int before = storage.reads();

    List<KeyChange> found = events(sealed, key);

    assertThat(storage.reads() - before).isLessThan(10);
    assertThat(found).hasSize(2).isEqualTo(events(plain, key));
  }

  @Test
  void readOfSealedKeysReservesTheirObjects() throws Exception {
    put(2_000, 1_000);
    apply(new Request.DeleteRange(KeyRange.prefix(Bytes.of("k")), false));
    put(500, 1);
    sealAll();
    Request.Range all = Request.Range.of(KeyRange.prefix(Bytes.of("k"))).at(1_001);
    Request.Txn inTxn = new Request.Txn(List.of(), List.of(all), List.of());

    assertThat(ReadMemory.of(sealed, all)).isBetween(1_000 * 104L, 1_000 * 150L);
    assertThat(ReadMemory.of(sealed, inTxn)).isGreaterThan(1_000 * 104L);
    assertThat(ReadMemory.of(sealed, all.at(0))).isLessThan(100);
  }
}
