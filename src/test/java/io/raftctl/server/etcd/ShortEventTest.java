package io.raftctl.server.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.CodedOutputStream;
import io.raftctl.server.connection.ShortMessage;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyChange;
import io.raftctl.store.request.KeyValue;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class ShortEventTest {
  private static final List<KeyValue> PAIRS =
      List.of(
          KeyValue.deleted(Bytes.of("k"), 9),
          KeyValue.of(Bytes.EMPTY, Bytes.EMPTY, 1, 1, 1, 0),
          KeyValue.of(Bytes.of("k"), Bytes.of("v".repeat(127)), 2, 128, 3, 7),
          KeyValue.of(
              Bytes.of("k".repeat(128)), Bytes.of("v".repeat(256)), 1L << 40, 1L << 60, 300, -1));

  private static void assertEncodedAsByProtobuf(ShortMessage message) throws IOException {
    byte[] bytes = new byte[message.length()];
    message.writeTo(CodedOutputStream.newInstance(bytes));
    assertThat(bytes).isEqualTo(message.toMessage().toByteArray());
  }

  @Test
  void pairsAndEventsHaveTheBytesOfTheirMessages() throws IOException {
    for (KeyValue pair : PAIRS) {
      assertEncodedAsByProtobuf(new ShortPair(pair));
      assertEncodedAsByProtobuf(new ShortEvent(new KeyChange(pair, null)));
      for (KeyValue previous : PAIRS) {
        assertEncodedAsByProtobuf(new ShortEvent(new KeyChange(pair, previous)));
      }
    }
  }
}
