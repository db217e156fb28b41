package io.raftctl.server.routes;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.JsonData;
import io.raftctl.raft.NodeId;
import io.raftctl.security.Tokens;
import io.raftctl.server.http.RouteRequest;
import io.raftctl.server.http.RouteResponse;
import io.raftctl.service.Caller;
import io.raftctl.service.RequestException;
import io.raftctl.service.admin.LocalMember;
import io.raftctl.service.store.StoreService;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;

/// `GET /v1/keys`: the first keys that a node has applied, however stale they are. The web UI shows
/// them beside the logs.
public final class AppliedKeys {
  private static final int KEYS_MAX = 12;
  private static final int TEXT_BYTES_MAX = 100;
  private static final Duration PEER_TIME_MAX = Duration.ofSeconds(1);

  private final LocalMember served;
  private final StoreService store;

  public AppliedKeys(LocalMember served, StoreService store) {
    this.served = served;
    this.store = store;
  }

  public RouteResponse answer(RouteRequest request, Caller caller) {
    String node = request.query().getOrDefault("node", served.id().value());
    if (!NodeId.isLegal(node)) {
      throw RequestException.noNode(node, served.members().keySet());
    }
    if (!node.equals(served.id().value())) {
      return PassedRequest.send(
          served.requireAddress(new NodeId(node)),
          served.credentials(),
          request,
          caller,
          PEER_TIME_MAX);
    }
    long appliedIndex = served.node().status().log().appliedIndex(); // The keys are not older.
    KeySpace keys = store.localKeys();
    List<JsonObject> first = new ArrayList<>();
    for (Iterator<KeyValue> all = keys.pairs(KeyRange.ALL).iterator();
        all.hasNext() && first.size() < KEYS_MAX; ) {
      first.add(json(all.next()));
    }
    return RouteResponse.ok(
        JsonData.of("appliedIndex", appliedIndex).and("count", keys.size()).and("keys", first));
  }

  /// It reads no value from the disk.
  private static JsonObject json(KeyValue pair) {
    String value = pair.isLarge() ? "(" + pair.valueLength() + " bytes)" : shortened(pair.value());
    return JsonData.of("key", shortened(pair.key()))
        .and("keyHash", HexFormat.of().formatHex(Tokens.sha256().digest(pair.key().shared()), 0, 8))
        .and("value", value)
        .and("revision", pair.modRevision());
  }

  private static String shortened(Bytes bytes) {
    return bytes.start(TEXT_BYTES_MAX).text() + (bytes.length() > TEXT_BYTES_MAX ? "…" : "");
  }
}
