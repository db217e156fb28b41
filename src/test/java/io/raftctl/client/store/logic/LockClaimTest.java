package io.raftctl.client.store.logic;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyValue;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LockClaimTest {
  private static KeyValue pair(String key, long created, long lease) {
    return KeyValue.of(Bytes.of(key), Bytes.EMPTY, created, created, 1, lease);
  }

  @Test
  void oldestKeyThatIsNamedAfterItsLeaseWins() {
    KeyValue winner = pair("a/1f", 5, 0x1f);
    List<KeyValue> keys =
        List.of(
            pair("a/0", 1, 0),
            pair("a/2f", 2, 0),
            pair("a/b/3f", 3, 0x3f),
            pair("a/last", 4, 0x4f),
            pair("a/5f", 6, 0x5f),
            winner);
    assertThat(LockClaim.winner(Bytes.of("a"), keys)).isEqualTo(winner);
    assertThat(LockClaim.winner(Bytes.of("a"), keys.subList(0, 4))).isNull();
  }

  /// Clients of etcd write the first form.
  @ParameterizedTest
  @ValueSource(strings = {"a/-2", "a/fffffffffffffffe"})
  void negativeLeaseIsKnownInBothForms(String key) {
    KeyValue winner = pair(key, 1, -2);
    assertThat(LockClaim.winner(Bytes.of("a"), List.of(winner))).isEqualTo(winner);
  }
}
