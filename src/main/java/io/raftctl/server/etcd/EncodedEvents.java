package io.raftctl.server.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.raftctl.proto.etcd.WatchResponse;
import io.raftctl.service.budget.Budget;
import io.raftctl.service.store.watch.KeyWatch;
import io.raftctl.store.request.KeyChange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The encoded events of the last revisions, so that many watches of a key encode its event once.
///
/// Any thread may call. A thread that misses the entry of another one encodes the event again.
final class EncodedEvents {
  /// Only short events are kept, because the budget does not count their memory.
  private static final int KEPT_BYTES_MAX = 2 << 10;

  private record Encoded(KeyChange event, ByteString bytes) {}

  private final @Nullable Encoded[] byRevision = new Encoded[256];

  /// Whether the reply is short. The node counts the memory of a longer one piece by piece.
  static boolean takes(List<KeyChange> events) {
    return events.stream().mapToLong(it -> KeyWatch.bytes(it, true)).sum() <= Budget.SMALL_BYTES;
  }

  /// The field `events` of a reply. Protobuf copies the bytes of an unknown field as they are.
  UnknownFieldSet field(List<KeyChange> events) {
    UnknownFieldSet.Field.Builder field = UnknownFieldSet.Field.newBuilder();
    events.forEach(event -> field.addLengthDelimited(bytes(event)));
    return UnknownFieldSet.newBuilder()
        .addField(WatchResponse.EVENTS_FIELD_NUMBER, field.build())
        .build();
  }

  @SuppressWarnings("ReferenceEquality") // All watches get the same objects from the history.
  private ByteString bytes(KeyChange event) {
    int slot = (int) (event.revision() % byRevision.length);
    Encoded known = byRevision[slot];
    if (known == null
        || known.event.pair() != event.pair()
        || known.event.previous() != event.previous()) {
      known = new Encoded(event, StoreReplies.event(event).toByteString());
      byRevision[slot] = known.bytes.size() <= KEPT_BYTES_MAX ? known : null;
    }
    return known.bytes;
  }
}
