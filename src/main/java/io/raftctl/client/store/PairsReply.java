package io.raftctl.client.store;

import com.google.gson.stream.JsonReader;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyValue;
import java.io.IOException;
import java.io.Reader;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A reply of etcd's gateway to a range or a watch. It may have very many keys, so they are read
/// one by one, without a tree of JSON objects.
final class PairsReply {
  private final List<KeyValue> pairs = new ArrayList<>();
  private long revision;
  private long compactRevision;
  private boolean hasMore;
  private boolean isCreated;
  private boolean isCanceled;
  private String cancelReason = "the watch was refused";

  private PairsReply() {}

  /// Null if the text is an error, or no such reply.
  static @Nullable PairsReply parse(Reader text) {
    PairsReply reply = new PairsReply();
    try (JsonReader json = new JsonReader(text)) {
      return reply.read(json) ? reply : null;
    } catch (IOException | IllegalArgumentException | IllegalStateException malformed) {
      return null;
    }
  }

  /// @return whether the object has a result or a header, which an error lacks
  private boolean read(JsonReader json) throws IOException {
    boolean isReply = false;
    json.beginObject();
    while (json.hasNext()) {
      switch (json.nextName()) {
        case "result" -> {
          var _ = read(json);
          isReply = true;
        }
        case "header" -> {
          readHeader(json);
          isReply = true;
        }
        case "kvs" -> readPairs(json, PairsReply::pair);
        case "events" -> readPairs(json, PairsReply::pairOfEvent);
        case "more" -> hasMore = json.nextBoolean();
        case "created" -> isCreated = json.nextBoolean();
        case "canceled" -> isCanceled = json.nextBoolean();
        case "cancel_reason" -> cancelReason = json.nextString();
        case "compact_revision" -> compactRevision = json.nextLong();
        default -> json.skipValue();
      }
    }
    json.endObject();
    return isReply;
  }

  private void readHeader(JsonReader json) throws IOException {
    json.beginObject();
    while (json.hasNext()) {
      if (json.nextName().equals("revision")) {
        revision = json.nextLong();
      } else {
        json.skipValue();
      }
    }
    json.endObject();
  }

  private interface Element {
    KeyValue read(JsonReader json) throws IOException;
  }

  private void readPairs(JsonReader json, Element element) throws IOException {
    json.beginArray();
    while (json.hasNext()) {
      pairs.add(element.read(json));
    }
    json.endArray();
  }

  private static KeyValue pairOfEvent(JsonReader json) throws IOException {
    KeyValue pair = null;
    json.beginObject();
    while (json.hasNext()) {
      if (json.nextName().equals("kv")) {
        pair = pair(json);
      } else {
        json.skipValue();
      }
    }
    json.endObject();
    if (pair == null) {
      throw new IOException("an event has no key");
    }
    return pair;
  }

  private static KeyValue pair(JsonReader json) throws IOException {
    Bytes key = Bytes.EMPTY;
    Bytes value = Bytes.EMPTY;
    long createRevision = 0;
    long modRevision = 0;
    long version = 0;
    long lease = 0;
    json.beginObject();
    while (json.hasNext()) {
      switch (json.nextName()) {
        case "key" -> key = Gateway.bytes(json.nextString());
        case "value" -> value = Gateway.bytes(json.nextString());
        case "create_revision" -> createRevision = json.nextLong();
        case "mod_revision" -> modRevision = json.nextLong();
        case "version" -> version = json.nextLong();
        case "lease" -> lease = json.nextLong();
        default -> json.skipValue();
      }
    }
    json.endObject();
    return KeyValue.of(key, value, createRevision, modRevision, version, lease);
  }

  /// The keys of a range, or the keys after the changes of a watch.
  List<KeyValue> pairs() {
    return pairs;
  }

  /// The revision in the header.
  long revision() {
    return revision;
  }

  /// The oldest revision, if a compaction has ended the watch; otherwise 0.
  long compactRevision() {
    return compactRevision;
  }

  boolean hasMore() {
    return hasMore;
  }

  boolean isCreated() {
    return isCreated;
  }

  /// Why the node has ended the watch; null if it has not, or because of a compaction.
  @Nullable String refusal() {
    return isCanceled && compactRevision == 0 ? cancelReason : null;
  }
}
