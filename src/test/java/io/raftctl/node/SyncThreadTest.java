package io.raftctl.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.raft.DiskSpace;
import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.HardState;
import io.raftctl.raft.log.TermRuns;
import io.raftctl.storage.LogStore;
import io.raftctl.storage.WriteLimits;
import io.raftctl.testing.Await;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The node sends the messages of a turn once [SyncThread] has reported that turn.
class SyncThreadTest {
  private final SlowStore store = new SlowStore();
  private final Queue<Long> synced = new ConcurrentLinkedQueue<>();
  private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
  private final NodeCounters counters = new NodeCounters();
  private final SyncThread thread =
      new SyncThread("sync", store, synced::add, failures::add, counters);

  @AfterEach
  void stop() throws InterruptedException {
    store.ends.release(100);
    thread.close();
  }

  @Test
  void turnIsReportedAfterItsSync() {
    thread.start();
    thread.request(1);
    Await.until("the sync begins", () -> store.begun.get() == 1);
    assertThat(synced).isEmpty();
    store.ends.release();
    Await.until("the turn is reported", () -> !synced.isEmpty());
    assertThat(synced).containsExactly(1L);
  }

  @Test
  void timeOfASyncIsKnownWhileItHangsAndAfterItsEnd() {
    Duration slow = Duration.ofMillis(50);
    thread.start();
    assertThat(counters.syncRunsFor()).isZero();

    thread.request(1);
    Await.until("the sync has taken long", () -> counters.syncRunsFor().compareTo(slow) > 0);
    store.ends.release();
    Await.until("the turn is reported", () -> !synced.isEmpty());

    assertThat(counters.syncRunsFor()).isZero();
    assertThat(counters.takeSlowestSync()).isGreaterThan(slow);
    assertThat(counters.takeSlowestSync()).isZero();
  }

  /// A sync may miss writes during it, so these wait for the next one.
  @Test
  void turnsDuringASyncShareTheNextOne() {
    thread.start();
    thread.request(1);
    Await.until("the sync begins", () -> store.begun.get() == 1);
    thread.request(2);
    thread.request(3);
    store.ends.release();
    Await.until("the next sync begins", () -> store.begun.get() == 2);
    assertThat(synced).containsExactly(1L);
    store.ends.release();
    Await.until("both turns are reported", () -> synced.size() == 2);
    assertThat(synced).containsExactly(1L, 3L);
    assertThat(store.begun).hasValue(2);
  }

  @Test
  void noTurnIsSyncedAfterAFailedSync() {
    store.failure = new IllegalStateException("the disk has failed");
    thread.start();
    thread.request(1);
    store.ends.release();
    Await.until("the thread ends", () -> !Objects.requireNonNull(store.syncing).isAlive());
    store.failure = null;
    thread.request(2);
    store.ends.release(100);
    assertThat(failures).extracting(Throwable::getMessage).containsExactly("the disk has failed");
    assertThat(synced).isEmpty();
    assertThat(store.begun).hasValue(1);
  }

  /// A store whose syncs end when the test allows it.
  private static final class SlowStore implements LogStore {
    private final AtomicInteger begun = new AtomicInteger();
    private final Semaphore ends = new Semaphore(0);
    private volatile @Nullable RuntimeException failure;

    /// The thread that has called [#sync].
    private volatile @Nullable Thread syncing;

    @Override
    public void sync() {
      syncing = Thread.currentThread();
      begun.incrementAndGet();
      ends.acquireUninterruptibly();
      RuntimeException now = failure;
      if (now != null) {
        throw now;
      }
    }

    @Override
    public HardState hardState() {
      return HardState.INITIAL;
    }

    @Override
    public TermRuns terms() {
      return new TermRuns();
    }

    @Override
    public List<Entry> read(long from, long to, long bytesMax) {
      return List.of();
    }

    @Override
    public void write(@Nullable HardState hardState, List<Entry> entries) {}

    @Override
    public void repair(List<Entry> entries) {}

    @Override
    public DiskSpace reserve(WriteLimits demand) {
      return DiskSpace.AMPLE;
    }

    @Override
    public boolean canStartNewLog() {
      return true;
    }

    @Override
    public void makeRoom() {}

    @Override
    public boolean removeSpares() {
      return false;
    }

    @Override
    public void startAfter(EntryId last) {}

    @Override
    public void compact(long last) {}

    @Override
    public void close() {}
  }
}
