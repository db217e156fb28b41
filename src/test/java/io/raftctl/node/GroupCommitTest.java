package io.raftctl.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.lab.simulation.disk.SimulatedDisk;
import io.raftctl.node.time.NodeClock;
import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.HardState;
import io.raftctl.raft.NodeId;
import io.raftctl.storage.DataDirectory;
import io.raftctl.storage.LogOptions;
import io.raftctl.storage.LogStore;
import io.raftctl.storage.StorageException;
import io.raftctl.testing.Await;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/// The node sends the messages of a turn once [GroupCommit] has reported that turn.
class GroupCommitTest {
  private static final NodeId SELF = new NodeId("1");

  private final SimulatedDisk disk = new SimulatedDisk("disk", new SplittableRandom(1));
  private final DeferredLog log = new DeferredLog(open(disk), 1 << 10, NodeClock.SYSTEM);
  private final Queue<Runnable> steps = new ArrayDeque<>();
  private final List<Long> synced = new ArrayList<>();
  private final NodeCounters counters = new NodeCounters(NodeClock.SYSTEM);
  private final GroupCommit commit =
      new GroupCommit(log, steps::add, steps::add, this::checkDurable, counters);

  private static LogStore open(SimulatedDisk disk) {
    return DataDirectory.open(disk, "test", SELF, 7, new LogOptions(16 << 10, Runnable::run));
  }

  /// Turn `n` votes in term `n`, and appends entry `n`.
  private void take(long turn) {
    log.write(
        new HardState(turn, SELF),
        List.of(new Entry(new EntryId(turn, turn), Entry.Kind.COMMAND, new byte[1])));
    commit.request(turn);
  }

  private void checkDurable(long turn) {
    for (int seed = 0; seed < 10; seed++) {
      SimulatedDisk crashed = disk.copy(new SplittableRandom(seed));
      crashed.crash();
      LogStore recovered = open(crashed);
      assertThat(recovered.hardState()).isEqualTo(new HardState(turn, SELF));
      assertThat(recovered.last().index()).isEqualTo(turn);
    }
    synced.add(turn);
  }

  /// A sync misses the writes that arrive during it, so these wait for the next one.
  @Test
  void turnsDuringASyncShareTheNextOne() {
    take(1);
    steps.remove().run();
    take(2);
    take(3);
    assertThat(synced).isEmpty();
    while (!steps.isEmpty()) {
      steps.remove().run();
    }
    assertThat(synced).containsExactly(1L, 3L);
  }

  @Test
  void timeOfASyncIsKnownWhileItHangsAndAfterItsEnd() {
    Duration slow = Duration.ofMillis(50);
    assertThat(counters.syncRunsFor()).isZero();
    take(1);
    steps.remove().run();
    Await.until("the sync has taken long", () -> counters.syncRunsFor().compareTo(slow) > 0);

    steps.remove().run();
    assertThat(counters.syncRunsFor()).isZero();
    assertThat(counters.takeSlowestSync()).isGreaterThan(slow);
    assertThat(counters.takeSlowestSync()).isZero();
  }

  @Test
  void noTurnIsSyncedAfterAFailedSync() {
    take(1);
    steps.remove().run();
    disk.failAfter(1);
    assertThatThrownBy(steps.remove()::run).isInstanceOf(StorageException.class);

    take(2);
    assertThat(steps).isEmpty();
    assertThat(synced).isEmpty();
  }
}
