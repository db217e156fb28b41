package io.raftctl.server.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftctl.proto.etcd.WatchResponse;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyChange;
import io.raftctl.store.request.KeyValue;
import java.util.List;
import org.junit.jupiter.api.Test;

class EncodedEventsTest {
  private final EncodedEvents encoded = new EncodedEvents();

  @Test
  void eachWatchGetsThePreviousValueOnlyIfItsEventHasOne() throws Exception {
    KeyValue pair = pair("a", "new", 3);
    KeyChange withPrevious = new KeyChange(pair, pair("a", "old", 2));
    assertClientReads(withPrevious);
    assertClientReads(new KeyChange(pair, null));
    assertClientReads(withPrevious);
  }

  @Test
  void eventsOfOneRevisionKeepTheirKeysAndTheirOrder() throws Exception {
    KeyChange first = new KeyChange(pair("a", "1", 7), null);
    KeyChange second = new KeyChange(pair("b", "2", 7), null);
    assertClientReads(first, second);
    assertClientReads(second);
    assertClientReads(first, second, new KeyChange(pair("a", "3", 7 + 256), null));
  }

  @Test
  void previousValuesCountForTheLengthOfAReply() {
    KeyValue large = pair("a", "v".repeat(10_000), 2);
    assertThat(EncodedEvents.takes(List.of(new KeyChange(large, null)))).isTrue();
    assertThat(EncodedEvents.takes(List.of(new KeyChange(large, large)))).isFalse();
  }

  private void assertClientReads(KeyChange... changes) throws InvalidProtocolBufferException {
    List<KeyChange> events = List.of(changes);
    byte[] sent =
        WatchResponse.newBuilder().setUnknownFields(encoded.field(events)).build().toByteArray();
    assertThat(WatchResponse.parseFrom(sent).getEventsList())
        .isEqualTo(events.stream().map(StoreReplies::event).toList());
  }

  private static KeyValue pair(String key, String value, long revision) {
    return KeyValue.of(Bytes.of(key), Bytes.of(value), 2, revision, 1, 0);
  }
}
