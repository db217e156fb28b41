package io.raftctl.server.etcd;

import com.google.protobuf.CodedOutputStream;
import io.raftctl.proto.etcd.Event;
import io.raftctl.server.connection.ShortMessage;
import io.raftctl.store.request.KeyChange;
import io.raftctl.store.request.KeyValue;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// The same bytes as [StoreReplies#event], for an event whose pairs are short.
final class ShortEvent implements ShortMessage {
  private static final int DELETE = Event.EventType.DELETE_VALUE;

  private final KeyChange event;
  private final ShortPair pair;
  private final @Nullable ShortPair previous;

  ShortEvent(KeyChange event) {
    KeyValue old = event.previous();
    this.event = event;
    this.pair = new ShortPair(event.pair());
    this.previous = old == null ? null : new ShortPair(old);
  }

  @Override
  public int length() {
    return (event.pair().isDeletion()
            ? CodedOutputStream.computeEnumSize(Event.TYPE_FIELD_NUMBER, DELETE)
            : 0)
        + pair.lengthAsField()
        + (previous == null ? 0 : previous.lengthAsField());
  }

  @Override
  public boolean readsDisk() {
    return event.hasLargeValue();
  }

  @Override
  public void writeTo(CodedOutputStream out) throws IOException {
    if (event.pair().isDeletion()) {
      out.writeEnum(Event.TYPE_FIELD_NUMBER, DELETE);
    }
    pair.writeAsField(Event.KV_FIELD_NUMBER, out);
    if (previous != null) {
      previous.writeAsField(Event.PREV_KV_FIELD_NUMBER, out);
    }
  }

  @Override
  public void printJson(StringBuilder json) {
    pair.printJson(
        json.append(event.pair().isDeletion() ? "{\"type\":\"DELETE\",\"kv\":" : "{\"kv\":"));
    if (previous != null) {
      previous.printJson(json.append(",\"prev_kv\":"));
    }
    json.append('}');
  }
}
