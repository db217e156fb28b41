package io.raftctl.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.statemachine.Reply;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyValue;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LongRepliesTest {
  /// A turn may answer thousands of reads between two heartbeats.
  @Test
  void onlyALongValueIsDecodedLater() {
    KeyValueStore store = new KeyValueStore();
    String value = "v".repeat(100_000);
    for (String put : List.of("put long " + value, "put short v")) {
      assertThat(store.apply(1, put.getBytes(UTF_8)).ok()).isTrue();
    }
    Reply reply = store.query("get long".getBytes(UTF_8));
    assertThat(reply.isMadeLater()).isTrue();
    assertThat(reply).isEqualTo(Reply.ok(value));
    assertThat(store.query("get short".getBytes(UTF_8)).isMadeLater()).isFalse();
  }

  /// Some of the bytes are no valid UTF-8.
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void piecesAreTheTextOfTheValue(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    byte[] bytes = "a\u00e9\u20ac\ud83d\ude00".repeat(10_000 + random.nextInt(10)).getBytes(UTF_8);
    for (int i = 0; i < bytes.length / 50; i++) {
      bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(256);
    }
    bytes[bytes.length - 1] = (byte) 0xe2; // The last character is incomplete.
    Iterable<String> reply =
        LongReplies.value(KeyValue.put(null, Bytes.of("k"), Bytes.wrap(bytes), 1, 0));
    assertThat(String.join("", reply)).isEqualTo(Bytes.wrap(bytes).text());
    assertThat(reply)
        .hasSizeGreaterThan(2)
        .allMatch(piece -> piece.length() <= 16 << 10)
        .noneMatch(piece -> Character.isHighSurrogate(piece.charAt(piece.length() - 1)));
  }
}
