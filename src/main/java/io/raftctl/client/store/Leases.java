package io.raftctl.client.store;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.ClusterException;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.Json;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.Request;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/// The leases of a cluster.
public final class Leases {

  private final StoreClient store;

  public Leases(StoreClient store) {
    this.store = store;
  }

  /// A request for a lease, with a new id.
  ///
  /// @param time rounded up to seconds
  public static Request.LeaseGrant request(Duration time) {
    return new Request.LeaseGrant(
        ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE), seconds(time));
  }

  /// A time to live, rounded up.
  public static long seconds(Duration time) {
    return time.plusNanos(999_999_999).toSeconds();
  }

  /// Creates a lease for a write that is sent later. So a failure is never indeterminate: nothing
  /// was written, and a lease without keys ends by itself.
  ///
  /// @return its id
  public long grant(Duration time) {
    Request.LeaseGrant lease = request(time);
    try {
      var _ = store.write(lease);
      return lease.id();
    } catch (ClusterException e) {
      throw e.is(ErrorCode.INDETERMINATE)
          ? ClusterException.unavailable(
              "nothing was written: no lease was granted in time",
              "check the nodes with 'raftctl status'")
          : e;
    }
  }

  /// Ends a lease that is of no use. If this fails, the lease ends by itself.
  public void revokeUnused(long lease) {
    try {
      // Unlike a command of the log, this call is open to tokens with a prefix.
      var _ = store.read("/v3/lease/revoke", id(lease));
    } catch (ClusterException e) {
      // It ends by itself.
    }
  }

  /// Renews a lease, so that its whole time is left again.
  ///
  /// @return this time in seconds; 0 if the lease has ended
  public long renew(long lease) {
    JsonObject reply = store.read("/v3/lease/keepalive", id(lease));
    return Gateway.number(reply.getObject("result", new JsonObject()), "TTL");
  }

  /// The ids of all leases.
  public List<Long> all() {
    JsonObject reply = store.read("/v3/lease/leases", new JsonObject());
    return Gateway.objects(reply, "leases").map(lease -> Gateway.number(lease, "ID")).toList();
  }

  /// A lease with its remaining and its whole time in seconds.
  public record TimedLease(long left, long ttl, List<Bytes> keys) {}

  /// Null if the lease has ended.
  ///
  /// @param withKeys otherwise the list of keys is empty
  public @Nullable TimedLease find(long id, boolean withKeys) {
    JsonObject request = id(id);
    request.put("keys", withKeys);
    JsonObject reply = store.read("/v3/lease/timetolive", request);
    if (Gateway.number(reply, "TTL") < 0) {
      return null;
    }
    List<Bytes> keys = Json.texts(reply, "keys").stream().map(Gateway::bytes).toList();
    return new TimedLease(Gateway.number(reply, "TTL"), Gateway.number(reply, "grantedTTL"), keys);
  }

  private static JsonObject id(long lease) {
    return new JsonObject(Map.of("ID", String.valueOf(lease)));
  }
}
