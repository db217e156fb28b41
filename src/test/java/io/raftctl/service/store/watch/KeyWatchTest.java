package io.raftctl.service.store.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.node.Answer;
import io.raftctl.node.NodeStatus;
import io.raftctl.raft.NodeId;
import io.raftctl.service.Background;
import io.raftctl.service.store.local.NodeStore;
import io.raftctl.statemachine.Reply;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyChange;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.StoreException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Watches of a node whose keys the test changes.
class KeyWatchTest {
  private static final Bytes KEY = Bytes.of("k");

  private final Keys keys = new Keys();

  private final ChangeNotifier notifier = new ChangeNotifier(keys, keys);
  private final List<KeyWatch> due = new ArrayList<>();

  private KeyWatch watch(long from) {
    return watch(KeyRange.key(KEY), from);
  }

  private KeyWatch watch(KeyRange range, long from) {
    KeyWatch watch =
        new KeyWatch(1, range, WatchOptions.EVENTS, from, keys.now.revision(), due::add);
    notifier.add(watch.keys(), watch);
    watch.changed(from);
    return watch;
  }

  private List<Long> read(KeyWatch watch) throws StoreException {
    return read(watch, notifier::keysFor);
  }

  private List<Long> read(KeyWatch watch, LongFunction<KeySpace> store) throws StoreException {
    due.remove(watch);
    return watch.read(store, KeyWatch.REPLY_BYTES_MIN).events().stream()
        .map(KeyChange::revision)
        .toList();
  }

  @Test
  void watchBeginsWithTheRevisionThatItsClientNames() throws StoreException {
    keys.write(4);
    assertThat(read(watch(3))).containsExactly(3L, 4L, 5L);
  }

  @Test
  void laterChangesMakeTheWatchDue() throws StoreException {
    KeyWatch watch = watch(2);
    assertThat(read(watch)).isEmpty();
    assertThat(due).isEmpty();
    keys.write(1);
    assertThat(due).containsExactly(watch);
    assertThat(read(watch)).containsExactly(2L);
  }

  @Test
  void notifierPausesLongerWhileNoWatchWantsTheEvents() throws StoreException {
    watch(KeyRange.key(Bytes.of("idle")), 2);
    keys.writeAtOnce(999);
    assertThat(keys.pause).isEqualTo(Duration.ofMillis(1));
    keys.write(1);
    assertThat(keys.pause).isEqualTo(Duration.ofMillis(20));

    watch(keys.now.revision() + 1);
    keys.writeAtOnce(3);
    assertThat(keys.pause).isEqualTo(Duration.ofMillis(1));
  }

  @Test
  void notifierOfAQuietStoreDoesNotPause() {
    watch(2);
    keys.writeAtOnce(2);
    assertThat(keys.pause).isZero();
    keys.writeAtOnce(3);
    assertThat(keys.pause).isEqualTo(Duration.ofMillis(1));
  }

  @Test
  void changeWhileTheWatchReadsIsNotLost() throws StoreException {
    KeyWatch watch = watch(2);
    KeySpace before = keys.now;
    List<Long> revisions =
        read(
            watch,
            _ -> {
              keys.replace(before.put(KEY, KEY));
              return before;
            });
    assertThat(revisions).isEmpty();
    assertThat(due).containsExactly(watch);
    assertThat(read(watch)).containsExactly(2L);
  }

  @Test
  void changeWhileTheWatchBeginsHidesNoEarlierOne() throws StoreException {
    keys.write(2);
    KeyWatch watch =
        new KeyWatch(1, KeyRange.key(KEY), WatchOptions.EVENTS, 2, keys.now.revision(), due::add);
    notifier.add(watch.keys(), watch);
    keys.write(1);
    watch.changed(2);
    assertThat(read(watch)).containsExactly(2L, 3L);
    assertThat(read(watch)).containsExactly(4L);
  }

  @Test
  void compactionsRightAfterWritesEndNoWatch() throws StoreException {
    KeyWatch idle = watch(KeyRange.key(Bytes.of("idle")), 2);
    KeyWatch watch = watch(2);
    assertThat(read(idle)).isEmpty();
    assertThat(read(watch)).isEmpty();
    keys.pauses = true;
    for (int round = 0; round < 2; round++) {
      keys.write(2);
      keys.replace(keys.now.put(Bytes.of("other"), KEY));
      keys.compact();
    }
    keys.write(1);

    notifier.reportAll();

    List<Long> revisions = new ArrayList<>();
    while (due.contains(watch)) {
      revisions.addAll(read(watch));
    }
    assertThat(revisions).containsExactly(2L, 3L, 5L, 6L, 8L);
    assertThat(due).isEmpty();
  }

  @Test
  void compactionEndsWatchesThatAreNewOrLate() throws StoreException {
    KeyWatch late = watch(2);
    assertThat(read(late)).isEmpty();
    keys.write(3);
    keys.compact();

    assertThatThrownBy(() -> read(watch(2))).hasMessage("COMPACTED");
    keys.delayed.forEach(Runnable::run);
    assertThatThrownBy(() -> read(late)).hasMessage("COMPACTED");
  }

  @Test
  void idleWatchSurvivesTheLoadOfASnapshot() throws StoreException {
    KeyWatch idle = watch(KeyRange.key(Bytes.of("idle")), 2);
    assertThat(read(idle)).isEmpty();
    keys.write(3);
    keys.compact();
    keys.delayed.forEach(Runnable::run);
    KeySpace snapshot = keys.now.put(KEY, KEY);

    keys.replace(KeySpace.EMPTY);
    keys.replace(snapshot);

    assertThat(due).isEmpty();
    keys.replace(snapshot.put(Bytes.of("idle"), KEY));
    assertThat(read(idle)).containsExactly(6L);
  }

  @Test
  void eventsAreReportedAfterTheLoadOfASnapshotAndBeforeAnyProgress() throws StoreException {
    KeyEventReader reader = new KeyEventReader(notifier, keys, KeyRange.key(KEY), 2);
    keys.write(1);
    KeySpace snapshot = keys.now;

    keys.replace(KeySpace.EMPTY);
    for (int attempt = 0; attempt < 2; attempt++) {
      assertThat(reader.read()).isEqualTo(new KeyWatch.Batch(1, List.of(), 0));
    }
    keys.replace(snapshot);

    assertThat(reader.due()).isDone();
    assertThat(reader.read().events()).extracting(KeyChange::revision).containsExactly(2L);
  }

  /// Each of these writes drops the one before it from the short history.
  @Test
  void largeWritesOfOtherKeysEndNoWatch() throws StoreException {
    KeyWatch watch = watch(2);
    assertThat(read(watch)).isEmpty();
    keys.pauses = true;
    for (int i = 0; i < 5; i++) {
      keys.replace(keys.now.put(Bytes.of("other"), Bytes.wrap(new byte[1 << 20])));
    }
    keys.write(1);

    notifier.reportAll();

    assertThat(read(watch)).containsExactly(7L);
  }

  @Test
  void progressIsDueBeforeTheHistoryDropsTheLastReportedRevision() throws StoreException {
    assertThat(read(watch(KeyRange.key(Bytes.of("idle")), 2))).isEmpty();
    List<Long> reports = new ArrayList<>(List.of(1L));
    notifier.onProgress(() -> reports.add(keys.now.revision()));
    for (int i = 0; i < 6000; i++) {
      keys.write(1);
      assertThat(reports.getLast() + 1).isGreaterThanOrEqualTo(keys.now.watchableRevision());
    }
    assertThat(reports).hasSizeBetween(3, 10);
    keys.compact();
    assertThat(reports).endsWith(6001L);
  }

  @Test
  void replyHasAtMostAThousandRevisions() throws StoreException {
    keys.write(1500);
    KeyWatch watch = watch(2);
    KeyWatch.Batch first = watch.read(notifier::keysFor, KeyWatch.REPLY_BYTES_MAX);
    assertThat(first.events()).hasSize(1000);
    assertThat(first.revision()).isEqualTo(1001);
    assertThat(watch.read(notifier::keysFor, KeyWatch.REPLY_BYTES_MAX).events()).hasSize(500);
  }

  @Test
  void onlyAReplyWithOneRevisionExceedsTheLimit() throws StoreException {
    for (int bytes : new int[] {30_000, 30_000, 30_000, 90_000, 10}) {
      keys.replace(keys.now.put(KEY, Bytes.wrap(new byte[bytes])));
    }
    KeyWatch watch = watch(2);
    assertThat(List.of(read(watch), read(watch), read(watch), read(watch)))
        .containsExactly(List.of(2L, 3L), List.of(4L), List.of(5L), List.of(6L));
  }

  /// The history in a leader's snapshot may lack events that the watch has not reported yet.
  @Test
  void watchLearnsThatASnapshotLacksEvents() throws StoreException {
    KeyWatch watch = watch(2);
    assertThat(read(watch)).isEmpty();
    KeySpace ahead = keys.now;
    for (int i = 0; i < 9; i++) {
      ahead = ahead.put(KEY, KEY);
    }
    keys.replace(ahead.apply(new Request.Compact(8)).next());
    assertThat(due).containsExactly(watch);
    assertThatThrownBy(() -> read(watch)).hasMessage("COMPACTED");
  }

  /// The history lacks the events of such a deletion.
  @Test
  void veryLargeDeletionEndsOnlyWatchesOfItsKeys() throws StoreException {
    Bytes value = Bytes.wrap(new byte[1 << 20]);
    for (int i = 10; i < 43; i++) {
      keys.replace(keys.now.put(Bytes.of("b" + i), value));
    }
    long deletion = keys.now.revision() + 1;
    KeyRange deleted = KeyRange.prefix(Bytes.of("b"));
    List<KeyWatch> ended =
        Stream.of(
                deleted,
                KeyRange.ALL,
                KeyRange.key(Bytes.of("b10")),
                KeyRange.from(Bytes.of("b42")))
            .map(range -> watch(range, deletion))
            .toList();
    List<KeyWatch> others =
        Stream.of(
                KeyRange.key(KEY),
                KeyRange.from(KEY),
                new KeyRange(Bytes.of("a"), Bytes.of("b10")),
                KeyRange.key(Bytes.of("a")))
            .map(range -> watch(range, deletion))
            .toList();
    for (KeyWatch other : others) {
      assertThat(read(other)).isEmpty();
    }
    keys.replace(keys.now.apply(new Request.DeleteRange(deleted, false)).next());
    for (KeyWatch watch : ended) {
      assertThatThrownBy(() -> read(watch)).hasMessage("COMPACTED");
    }
    for (KeyWatch other : others) {
      assertThat(read(other)).isEmpty();
    }
    keys.write(1);
    assertThat(read(others.getFirst())).containsExactly(deletion + 1);
  }

  /// The keys of a node that neither writes nor reads.
  private static final class Keys implements NodeStore, Background {
    private final List<Runnable> delayed = new ArrayList<>();
    private KeySpace now = KeySpace.EMPTY.withRevisions();
    private Runnable listener = () -> {};

    /// The pause that the notifier has asked for after its last run.
    private Duration pause = Duration.ZERO;

    /// Whether the notifier is in a pause, so that only `reportAll` reports changes.
    private boolean pauses;

    void write(int times) {
      for (int i = 0; i < times; i++) {
        replace(now.put(KEY, KEY));
      }
    }

    /// Writes as a node does that applies many entries in one turn.
    void writeAtOnce(int times) {
      KeySpace next = now;
      for (int i = 0; i < times; i++) {
        next = next.put(KEY, KEY);
      }
      replace(next);
    }

    void compact() throws StoreException {
      replace(now.apply(new Request.Compact(now.revision())).next());
    }

    @Override
    public long nanos() {
      return 0;
    }

    @Override
    public void after(Duration delay, Runnable action) {
      delayed.add(action);
    }

    @Override
    public void soon(Runnable action) {
      if (!pauses) {
        action.run();
      }
    }

    @Override
    public void brieflyAfter(Duration delay, Runnable action) {
      pause = delay;
      action.run();
    }

    void replace(KeySpace next) {
      now = next;
      listener.run();
    }

    @Override
    public @Nullable KeySpace keySpace() {
      return now.hasRevisions() ? now : null;
    }

    @Override
    public void onChange(Runnable listener) {
      this.listener = listener;
    }

    @Override
    public void setWatched(boolean isWatched) {}

    @Override
    public NodeStatus status() {
      return NodeStatus.starting(new NodeId("1"));
    }

    @Override
    public void submit(
        Request request,
        Duration timeout,
        Consumer<? super Reply> done,
        Consumer<? super Answer> failed) {
      throw new AssertionError("watches do not write");
    }

    @Override
    public void read(
        Duration timeout, Consumer<? super KeySpace> done, Consumer<? super Answer> failed) {
      throw new AssertionError("watches read the history of their node");
    }
  }
}
