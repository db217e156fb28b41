package io.raftctl.server.routes;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.JsonData;
import io.raftctl.server.http.RouteRequest;
import io.raftctl.server.http.RouteResponse;
import io.raftctl.service.Caller;
import io.raftctl.service.RequestException;
import io.raftctl.service.store.StoreService;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.keyspace.PrefixSizes;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import java.util.Objects;

/// `GET /v1/usage`: the sizes by prefix of the keys that this node has applied. It needs no leader.
public final class UsageRoute {
  private static final int LIMIT_DEFAULT = 20;
  private static final int LIMIT_MAX = 1_000;
  private static final int DEPTH_MAX = 100;
  private static final int SHOWN_BYTES_MAX = 200;

  private final StoreService store;

  public UsageRoute(StoreService store) {
    this.store = store;
  }

  public RouteResponse answer(RouteRequest request, Caller caller) {
    Bytes prefix = Bytes.of(request.query().getOrDefault("prefix", ""));
    Bytes separator = Bytes.of(request.query().getOrDefault("separator", "/"));
    if (separator.length() != 1) {
      throw RequestException.invalid("the separator must be one ASCII character");
    }
    long depth = Objects.requireNonNullElse(request.number("depth", 1, DEPTH_MAX), 1L);
    long limit =
        Objects.requireNonNullElse(request.number("limit", 1, LIMIT_MAX), (long) LIMIT_DEFAULT);
    KeySpace keys = store.keysToMeasure(caller, KeyRange.prefix(prefix));
    PrefixSizes sizes =
        PrefixSizes.of(keys, prefix, separator.shared()[0], (int) depth, (int) limit);
    return RouteResponse.ok(
        JsonData.of("revision", keys.revision())
            .and("historyBytes", keys.historyBytes())
            .and("total", json(sizes.total()))
            .and("count", sizes.count())
            .and("prefixes", sizes.largest().stream().map(UsageRoute::json).toList()));
  }

  private static JsonObject json(PrefixSizes.Size size) {
    return JsonData.of("prefix", size.prefix().start(SHOWN_BYTES_MAX).text())
        .and("keys", size.keys())
        .and("bytes", size.bytes())
        .and("writes", size.writes());
  }
}
