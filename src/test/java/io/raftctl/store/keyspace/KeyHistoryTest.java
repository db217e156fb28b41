package io.raftctl.store.keyspace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.statemachine.Values;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyChange;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.Result;
import io.raftctl.store.request.StoreException;
import io.raftctl.store.request.StoreException.Code;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Old revisions, events and snapshots, compared with copies of all keys at each revision.
class KeyHistoryTest {
  private static final KeyRange ALL = KeyRange.from(Bytes.wrap(new byte[1]));

  private static List<KeyValue> at(KeySpace space, long revision) throws StoreException {
    return read(space, Request.Range.of(ALL).at(revision));
  }

  private static List<KeyValue> read(KeySpace space, Request.Range range) throws StoreException {
    return ((Result.Range) space.apply(range).result()).pairs();
  }

  private static byte[] written(KeySpace space) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    KeySpaceFormat.write(space, new DataOutputStream(bytes));
    return bytes.toByteArray();
  }

  private static KeySpace read(byte[] written) throws IOException {
    DataInputStream in = new DataInputStream(new ByteArrayInputStream(written));

    return KeySpaceFormat.read(in);
  }

  private static KeySpace after(KeySpace space, Request request) {
    try {
      return space.apply(request).next();
    } catch (StoreException refused) {
      return space;
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void oldRevisionsAndEventsAgreeWithCopiesOfAllKeys(long seed) throws Exception {
    SplittableRandom random = new SplittableRandom(seed);
    RandomRequests requests = new RandomRequests(seed);
    KeySpace space = KeySpace.EMPTY.put(Bytes.of("old"), Bytes.of("1")).withRevisions();
    KeySpace restored = space;
    TreeMap<Long, List<KeyValue>> copies = new TreeMap<>(Map.of(1L, at(space, 0)));
    for (int i = 0; i < 4000; i++) {
      Request request = requests.next(space.revision());
      if (request instanceof Request.Compact) {
        request = new Request.Compact(space.revision() - 900); // Several chunks remain.
      }
      space = after(space, request);
      restored = after(restored, request);
      copies.put(space.revision(), at(space, 0));
      if (i % 400 == 0) {
        assertThat(written(restored)).isEqualTo(written(space));
        restored = read(written(space));
      }
      long old = Math.max(1, space.revision() - random.nextLong(1000));
      if (old >= space.compactedRevision()) {
        assertThat(at(space, old)).as("revision %d", old).isEqualTo(copies.get(old));
        assertThat(at(restored, old)).isEqualTo(copies.get(old));
      }
    }
    assertThat(space.history().chunks()).hasSizeGreaterThan(1);
    assertEventsLeadThrough(copies, space);
  }

  @Test
  void restoredEventsHaveTheKeyBeforeTheirRevision() throws Exception {
    Bytes key = Bytes.of("k");
    Request.Operation put = Request.Put.of(key, Bytes.of("new"));
    // As in etcd, only a range without an end may contain a key that is put too.
    Request.Operation delete = new Request.DeleteRange(KeyRange.from(key), false);
    KeySpace space = KeySpace.EMPTY.put(key, Bytes.of("old")).withRevisions();
    for (var changes : List.of(List.of(delete, put), List.of(put, delete), List.of(put, delete))) {
      space = space.apply(new Request.Txn(List.of(), changes, List.of())).next();
    }
    List<KeyChange> events = space.history().open().events();

    assertThat(events).hasSize(6);
    assertThat(read(written(space)).history().open().events()).isEqualTo(events);
  }

  /// The reads begin at checkpoints before and after a restore, a compaction and a snapshot.
  @Test
  void oldRevisionsAreRightAcrossCheckpoints() throws Exception {
    SplittableRandom random = new SplittableRandom(1);
    KeySpace space = KeySpace.EMPTY.withRevisions();
    TreeMap<Long, List<KeyValue>> copies = new TreeMap<>();
    for (int i = 0; i < 4 * KeyHistory.TREE_EVENTS; i++) {
      Bytes key = Bytes.of("k" + random.nextInt(300));
      boolean deletes = random.nextInt(200) == 0;
      Request.Operation put = Request.Put.of(key, Bytes.of("v" + i));
      space = after(space, deletes ? new Request.DeleteRange(KeyRange.prefix(key), false) : put);
      space = i == 20_000 ? space.raisedTo(100_000) : space;
      space = i == 25_000 ? after(space, new Request.Compact(9_000)) : space;
      if (i % 500 == 0) {
        copies.put(space.revision(), at(space, 0));
      }
    }
    assertThat(space.history().trees()).hasSizeBetween(2, 5);
    KeyRange some = KeyRange.prefix(Bytes.of("k1"));
    for (KeySpace keys : List.of(space, read(written(space)))) {
      for (Map.Entry<Long, List<KeyValue>> copy : copies.tailMap(9_000L).entrySet()) {
        assertThat(at(keys, copy.getKey())).isEqualTo(copy.getValue());
        assertThat(read(keys, Request.Range.of(some).at(copy.getKey())))
            .isEqualTo(copy.getValue().stream().filter(it -> some.contains(it.key())).toList());
      }
    }
    KeySpace compacted = after(space, new Request.Compact(space.revision()));
    assertThat(compacted.history().trees()).isEmpty();
  }

  /// Every node undoes these events between two heartbeats, so servers limit their number.
  @Test
  void readAtAnOldRevisionCountsInTheWorkOfATransaction() {
    KeySpace space = KeySpace.EMPTY.withRevisions();
    for (int i = 0; i < 1000; i++) {
      space = space.put(Bytes.of("k"), Bytes.EMPTY);
    }
    Request.Txn txn = new Request.Txn(List.of(), List.of(Request.Range.of(ALL).at(1)), List.of());
    assertThat(space.keysAtOnce(txn)).isEqualTo(1001);
  }

  /// Applies all events to the oldest keys, and compares the keys with the copy of each revision.
  private static void assertEventsLeadThrough(Map<Long, List<KeyValue>> copies, KeySpace space)
      throws StoreException {
    long revision = Math.max(1, space.compactedRevision());
    TreeMap<Bytes, KeyValue> keys = new TreeMap<>();
    copies.get(revision).forEach(pair -> keys.put(pair.key(), pair));
    for (List<KeyChange> some = space.events(revision + 1); !some.isEmpty(); ) {
      for (KeyChange event : some) {
        if (event.revision() > revision) {
          assertThat(keys.values()).containsExactlyElementsOf(copies.get(revision));
          assertThat(event.revision()).isEqualTo(++revision);
        }
        KeyValue pair = event.pair();
        var _ = pair.isDeletion() ? keys.remove(pair.key()) : keys.put(pair.key(), pair);
        assertThat(event.previous())
            .isEqualTo(
                copies.get(revision - 1).stream()
                    .filter(before -> before.key().equals(pair.key()))
                    .findFirst()
                    .orElse(null));
      }
      some = space.events(revision + 1);
    }
    assertThat(revision).isEqualTo(space.revision());
    assertThat(keys.values()).containsExactlyElementsOf(copies.get(revision));
  }

  @Test
  void compactedRevisionItselfCanStillBeRead() throws StoreException {
    KeySpace space = KeySpace.EMPTY.withRevisions();
    for (int i = 2; i <= 10; i++) {
      space = after(space, Request.Put.of(Bytes.of("k"), Bytes.of("at " + i)));
    }
    KeySpace compacted = after(space, new Request.Compact(5));
    assertThat(compacted.compactedRevision()).isEqualTo(5);
    assertThat(at(compacted, 5).getFirst().value()).isEqualTo(Bytes.of("at 5"));
    assertThatThrownBy(() -> at(compacted, 4)).hasMessage(Code.COMPACTED.name());
    assertThatThrownBy(() -> at(compacted, 11)).hasMessage(Code.FUTURE_REVISION.name());
    assertThatThrownBy(() -> compacted.events(4)).hasMessage(Code.COMPACTED.name());
    assertThatThrownBy(() -> compacted.apply(new Request.Compact(5)))
        .hasMessage(Code.COMPACTED.name());
    assertThat(at(space, 2).getFirst().value()).isEqualTo(Bytes.of("at 2")); // It never changes.
  }

  /// Without them, a watch that has all earlier events would miss a change and get no error.
  @Test
  void eventsOfTheCompactedRevisionRemain() throws StoreException {
    KeySpace space = KeySpace.EMPTY.withRevisions();
    for (int i = 0; i < 3; i++) {
      space = del(space.put(Bytes.of("k"), Bytes.EMPTY), "k");
    }
    KeySpace compacted = after(space, new Request.Compact(5));
    assertThat(compacted.events(5)).isEqualTo(space.events(5)).hasSize(3);
    assertThat(compacted.events(5).getFirst().pair().isDeletion()).isTrue();
  }

  /// Clients read the next part of a long list at the revision of the first part, and Kubernetes
  /// needs the previous value of each event.
  @Test
  void compactedRevisionOfALargeWriteCanStillBeRead() throws Exception {
    Bytes key = Bytes.of("k");
    Bytes large = Bytes.wrap(new byte[40 << 10]);
    KeySpace space = KeySpace.EMPTY.withRevisions().put(key, large).put(key, Bytes.of("new"));
    KeySpace compacted = after(space, new Request.Compact(3));
    assertThat(compacted.history().bytes()).isZero();

    for (KeySpace each : List.of(compacted, read(written(compacted)))) {
      KeySpace next = each.put(key, Bytes.of("next"));
      assertThat(next.compactedRevision()).isEqualTo(3);
      assertThat(at(next, 3)).isEqualTo(at(space, 0)).hasSize(1);
      assertThatThrownBy(() -> next.events(3)).hasMessage(Code.COMPACTED.name());
      assertThat(next.events(4))
          .singleElement()
          .satisfies(event -> assertThat(event.previous()).isEqualTo(space.get(key)));
    }
  }

  @Test
  void revisionOfALargeWriteCanStillBeReadAfterTheStoreHasDroppedIt() throws StoreException {
    Bytes key = Bytes.of("k");
    KeySpace space = KeySpace.EMPTY.withRevisions();
    space = space.put(key, Bytes.wrap(new byte[(int) KeyHistory.SHORT_BYTES_MAX]));
    KeySpace before = space.put(key, Bytes.of("new"));
    KeySpace next = before.put(key, Bytes.of("next"));

    assertThat(next.watchableRevision()).isEqualTo(next.revision());
    assertThat(next.compactedRevision()).isEqualTo(before.revision());
    assertThat(at(next, before.revision())).isEqualTo(at(before, 0));
  }

  /// Earlier builds wrote it after the compaction of a large write.
  @Test
  void snapshotMayNameTheRevisionAfterTheNewestOne() throws IOException {
    KeySpace space = KeySpace.EMPTY.withRevisions().put(Bytes.of("k"), Bytes.of("v"));
    space = after(space, new Request.Compact(2));
    byte[] expected = written(space);
    byte[] earlier = expected.clone();
    assertThat(earlier[8]).isEqualTo((byte) 2); // The last byte of the compacted revision.
    earlier[8] = 3;
    assertThat(written(read(earlier))).isEqualTo(expected);
  }

  /// Otherwise a full store could stay full: no key is left whose deletion makes a new revision.
  @Test
  void eachOfSeveralLargeDeletionsCanBeCompacted() throws StoreException {
    Bytes value = Bytes.wrap(new byte[1 << 16]);
    KeySpace space = KeySpace.EMPTY.withRevisions().put(Bytes.of("a"), value);
    space = space.put(Bytes.of("b"), value);
    for (String key : List.of("a", "b")) {
      space = del(space, key);
      KeySpace.Applied compacted = space.apply(new Request.Compact(space.revision()));
      assertThat(compacted.result()).isEqualTo(new Result.Compact(space.revision()));
      space = compacted.next();
      assertThat(space.history().bytes()).isZero();
    }
    KeySpace empty = space;
    assertThatThrownBy(() -> empty.apply(new Request.Compact(empty.revision())))
        .hasMessage(Code.COMPACTED.name());
  }

  @Test
  void largeDeletionCanBeCompactedAfterTheStoreHasDroppedAllOthers() throws StoreException {
    Bytes value = Bytes.wrap(new byte[(int) KeyHistory.SHORT_BYTES_MAX * 2 / 3]);
    KeySpace space = KeySpace.EMPTY.withRevisions().put(Bytes.of("a"), value);
    space = del(del(space.put(Bytes.of("b"), value), "a"), "b");
    assertThat(space.watchableRevision()).isEqualTo(space.revision());
    KeySpace compacted = space.apply(new Request.Compact(space.revision())).next();
    assertThat(compacted.bytes()).isZero();
  }

  /// The revision with these keys is compacted from the beginning.
  @Test
  void largeDeletionOfKeysFromBeforeRevisionsCanBeCompacted() throws StoreException {
    KeySpace space = KeySpace.EMPTY.put(Bytes.of("k"), Bytes.wrap(new byte[1 << 16]));
    space = del(space.withRevisions(), "k");
    assertThat(space.compactedRevision()).isEqualTo(space.revision());
    KeySpace compacted = space.apply(new Request.Compact(space.revision())).next();
    assertThat(compacted.bytes()).isZero();
  }

  /// Otherwise a full store would stay full, and the events of millions of keys would need much
  /// memory. A lease may have as many keys.
  @Test
  void veryLargeDeletionIsCompactedAtOnce() throws Exception {
    Bytes value = Bytes.wrap(new byte[1 << 20]);
    KeySpace space = after(KeySpace.EMPTY.withRevisions(), new Request.LeaseGrant(7, 60));
    for (int i = 0; i < 33; i++) {
      space = after(space, new Request.Put(Bytes.of("k" + i), value, 7, false, false, false));
    }
    long last = space.revision();
    for (Request deletion :
        List.of(
            new Request.DeleteRange(KeyRange.prefix(Bytes.of("k")), false),
            new Request.LeaseRevoke(7))) {
      KeySpace.Applied deleted = space.apply(deletion);
      assertThat(deleted.result().revision()).isEqualTo(last + 1);
      assertThat(deleted.next().revision()).isEqualTo(last + 1);
      assertThat(deleted.next().bytes()).isZero();
      for (KeySpace each : List.of(deleted.next(), read(written(deleted.next())))) {
        assertThatThrownBy(() -> each.events(last + 1)).hasMessage(Code.COMPACTED.name());
        KeySpace next = each.put(Bytes.of("k"), Bytes.of("v"));
        assertThat(next.events(last + 2)).hasSize(1);
        assertThat(at(next, last + 1)).isEmpty();
        assertThatThrownBy(() -> at(next, last)).hasMessage(Code.COMPACTED.name());
      }
    }
  }

  /// Users of the old commands never compact.
  @ParameterizedTest
  @ValueSource(longs = {KeyHistory.SHORT_BYTES_MAX, KeyHistory.LONG_BYTES_MAX})
  void largeHistoryDropsItsOldestRevisions(long max) throws Exception {
    Bytes value = Bytes.wrap(new byte[1 << 16]);
    KeySpace space = KeySpace.EMPTY.withRevisions();
    if (max == KeyHistory.LONG_BYTES_MAX) {
      space = after(space, new Request.LeaseGrant(7, 60));
    }
    int writes = 1000;
    for (int i = 0; i < writes; i++) {
      space = space.put(Bytes.of("k"), value);
    }
    assertThat(space.revision()).isEqualTo(1 + writes);
    assertThat(space.history().bytes()).isBetween(max * 3 / 4, max);
    assertThat(read(written(space)).history().bytes()).isEqualTo(space.history().bytes());
    long oldest = space.compactedRevision();
    assertThat(oldest).isBetween(writes - max / value.length(), writes - max * 3 / 4 / (1 << 16));
    assertThat(at(space, oldest)).hasSize(1);
    KeySpace now = space;
    assertThatThrownBy(() -> at(now, oldest - 1)).hasMessage(Code.COMPACTED.name());
  }

  /// A cluster that gets only text commands needs little memory.
  @Test
  void historyIsShortUntilTheFirstRequest() throws StoreException {
    KeySpace space = KeySpace.EMPTY.withRevisions().put(Bytes.of("k"), Bytes.of("v"));
    assertThat(space.history().isLong()).isFalse();
    assertThat(after(space, new Request.Compact(9)).history().isLong()).as("refused").isFalse();
    assertThat(after(space, new Request.Compact(1)).history().isLong()).isTrue();
    KeySpace used = after(space, Request.Put.of(Bytes.of("k"), Bytes.of("w")));
    assertThat(used.history().isLong()).isTrue();
    assertThat(used.put(Bytes.of("k"), Bytes.of("x")).history().isLong()).isTrue();
  }

  /// Later releases read these bytes.
  @Test
  void snapshotHasTheseBytes() throws IOException {
    KeySpace space = KeySpace.EMPTY.put(Bytes.of("k"), Bytes.of("v")).withRevisions();
    space = after(space, new Request.LeaseGrant(7, 60));
    space = after(space, new Request.Put(Bytes.of("l"), Bytes.EMPTY, 7, false, false, false));
    space = after(space, new Request.LeaseTimes(List.of(new Request.RemainingTime(7, 30))));
    space = del(space, "k");
    String hex =
        """
        02 0000000000000002 0000000000000001 0000000000000007 000000000000003c 000000000000001e
        0000000000000001 01 000000016b 0000000176 01
        01 0000000000000001 00000002 06 000000016c 00000000 0000000000000007 03 000000016b
        ffffffffffffffff
        """;
    assertThat(written(space)).isEqualTo(HexFormat.of().parseHex(hex.replaceAll("\\s", "")));
  }

  @Test
  void incompleteSnapshotIsRefused() throws IOException {
    KeySpace space = KeySpace.EMPTY.put(Bytes.of("k"), Bytes.of("v")).withRevisions();
    space = after(space, new Request.LeaseGrant(7, 60));
    space = after(space, new Request.Put(Bytes.of("l"), Bytes.EMPTY, 7, false, false, false));
    byte[] bytes = written(space);
    assertThat(read(bytes).leases()).isEqualTo(space.leases());
    for (int length = 1; length < bytes.length; length++) {
      byte[] shorter = Arrays.copyOf(bytes, length);
      assertThatThrownBy(() -> read(shorter)).isInstanceOf(IOException.class);
    }
  }

  private static KeySpace del(KeySpace space, String key) {
    return space
        .applyText(new Request.DeleteRange(KeyRange.key(Bytes.of(key)), false), Values.IN_HEAP)
        .next();
  }

  private static KeySpace put(KeySpace space, String value) {
    return space.put(Bytes.of("k"), Bytes.of(value));
  }

  /// Writes at the revisions 2, 3 and 201, and restores that end at 100 and 200.
  private static KeySpace restoredTwice() {
    return put(put(put(KeySpace.EMPTY.withRevisions(), "a"), "b").raisedTo(100).raisedTo(200), "c");
  }

  @Test
  void revisionsThatARestoreHasSkippedCountAsCompacted() throws Exception {
    KeySpace space = read(written(restoredTwice()));
    assertThat(space.revision()).isEqualTo(201);
    for (long revision : List.of(3L, 100L, 200L)) {
      assertThat(at(space, revision).getFirst().value()).isEqualTo(Bytes.of("b"));
    }
    for (long revision : List.of(4L, 99L, 101L, 199L)) {
      assertThatThrownBy(() -> at(space, revision)).hasMessage("COMPACTED");
      assertThatThrownBy(() -> space.apply(new Request.Compact(revision))).hasMessage("COMPACTED");
    }
    for (long revision : List.of(4L, 100L, 101L, 200L)) {
      assertThatThrownBy(() -> space.events(revision)).hasMessage("COMPACTED");
      assertThat(space.watchableRevision(revision)).isEqualTo(201);
    }
    assertThat(space.watchableRevision(3)).isEqualTo(3);
    assertThat(space.events(1)).extracting(KeyChange::revision).containsExactly(2L, 3L);
    assertThat(space.events(201)).extracting(KeyChange::revision).containsExactly(201L);
  }

  @ParameterizedTest
  @ValueSource(longs = {3, 100, 200, 201})
  void onlyAHistoryWithGapsNeedsTheNewFormat(long compacted) throws Exception {
    byte[] written = written(after(restoredTwice(), new Request.Compact(compacted)));
    assertThat((int) written[0])
        .isEqualTo(compacted < 200 ? KeySpaceFormat.WITH_GAPS : KeySpaceFormat.VERSION);
    KeySpace space = read(written);
    assertThat(at(space, compacted)).hasSize(1);
    assertThatThrownBy(() -> at(space, compacted - 1)).hasMessage("COMPACTED");
    assertThat(space.watchableRevision(1)).isEqualTo(compacted == 3 ? 3 : 201);
  }

  @Test
  void restoreWithAClockThatIsBehindRaisesTheRevisionToo() {
    assertThat(restoredTwice().raisedTo(50).revision())
        .isEqualTo(201 + KeySpace.SKIPPED_WITHOUT_CLOCK);
  }
}
