package io.raftctl.server.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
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
          KeyValue.of(Bytes.of("~~~???"), Bytes.of("ab"), 1, 1, 1, 0),
          KeyValue.of(Bytes.EMPTY, Bytes.EMPTY, 1, 1, 1, 0),
          KeyValue.of(Bytes.of("k"), Bytes.of("v".repeat(127)), 2, 128, 3, 7),
          KeyValue.of(
              Bytes.of("k".repeat(128)), Bytes.of("v".repeat(256)), 1L << 40, 1L << 60, 300, -1));

  private static void assertSameAs(Message expected, ShortMessage message) throws IOException {
    byte[] bytes = new byte[message.length()];
    message.writeTo(CodedOutputStream.newInstance(bytes));
    StringBuilder json = new StringBuilder();
    message.printJson(json);

    assertThat(bytes).isEqualTo(expected.toByteArray());
    assertThat(json)
        .hasToString(
            JsonFormat.printer()
                .preservingProtoFieldNames()
                .omittingInsignificantWhitespace()
                .print(expected));
  }

  private static void assertSameAsItsMessage(KeyChange event) throws IOException {
    assertSameAs(StoreReplies.event(event), new ShortEvent(event));
  }

  @Test
  void pairsAndEventsHaveTheBytesAndTheJsonOfTheirMessages() throws IOException {
    for (KeyValue pair : PAIRS) {
      assertSameAs(StoreReplies.keyValue(pair), new ShortPair(pair));
      assertSameAsItsMessage(new KeyChange(pair, null));
      for (KeyValue previous : PAIRS) {
        assertSameAsItsMessage(new KeyChange(pair, previous));
      }
    }
  }
}
