package io.raftctl.lab.simulation.invariants;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyValue;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The rules for locks, on histories that break them.
class LockHistoryTest {
  private static final Duration TTL = Duration.ofSeconds(2);
  private static final KeyValue OLDER = candidate("lock/1", 5, 1);
  private static final KeyValue NEWER = candidate("lock/2", 6, 2);

  private final LockHistory history = new LockHistory();

  private static KeyValue candidate(String key, long created, long lease) {
    return KeyValue.of(Bytes.of(key), Bytes.EMPTY, created, created, 1, lease);
  }

  private void win(KeyValue winner, long revision, KeyValue... keys) {
    history.won(winner.key(), winner.createRevision(), revision, List.of(keys));
  }

  @Test
  void onlyTheOldestKeyWithALeaseWins() {
    assertThatThrownBy(() -> win(NEWER, 7, OLDER, NEWER)).hasMessageStartingWith("lock:");
    assertThatThrownBy(() -> win(NEWER, 7)).hasMessageStartingWith("lock:");

    win(NEWER, 7, candidate("lock/other", 3, 0), NEWER);
  }

  @Test
  void laterHolderNeedsAHigherFence() {
    win(NEWER, 7, NEWER);

    assertThatThrownBy(() -> win(OLDER, 8, OLDER)).hasMessageStartingWith("fence:");
    assertThatThrownBy(() -> win(NEWER, 8, NEWER)).hasMessageStartingWith("fence:");
  }

  @Test
  void earlierHolderThatLearnsOfItsVictoryLateNeedsALowerFence() {
    KeyValue newest = candidate("lock/3", 7, 3);
    win(NEWER, 9, NEWER);

    assertThatThrownBy(() -> win(newest, 8, newest)).hasMessageStartingWith("fence:");
    win(OLDER, 8, OLDER);
  }

  @Test
  void holderOutlivesAForcedLossByOneRenewalAndItsLeaseAtMost() {
    Duration longest = TTL.plus(TTL.dividedBy(3));
    LockHistory.holdsWithoutKey(OLDER.key(), longest, TTL, true);

    assertThatThrownBy(
            () -> LockHistory.holdsWithoutKey(OLDER.key(), longest.plusMillis(1), TTL, true))
        .hasMessageStartingWith("holder:");
  }

  @Test
  void holderStopsBeforeItsLeaseExpires() {
    assertThatThrownBy(() -> LockHistory.holdsWithoutKey(OLDER.key(), Duration.ZERO, TTL, false))
        .hasMessageStartingWith("holder:");
  }
}
