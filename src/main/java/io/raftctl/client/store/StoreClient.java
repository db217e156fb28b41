package io.raftctl.client.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.ClusterException;
import io.raftctl.api.Deadline;
import io.raftctl.api.ErrorCode;
import io.raftctl.client.ClusterClient;
import io.raftctl.client.NodeClient;
import io.raftctl.client.Outcome.Done;
import io.raftctl.client.SpooledInput;
import io.raftctl.client.logic.Retries;
import io.raftctl.statemachine.Reply;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.RequestFormat;
import io.raftctl.store.request.Result;
import io.raftctl.store.request.ResultFormat;
import io.raftctl.store.request.StoreException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The store of a cluster, with its revisions.
public final class StoreClient {
  private static final String RANGE = "/v3/kv/range";

  /// The number of keys that [#keys] reads at once.
  private static final int PART_KEYS = 1000;

  private final ClusterClient cluster;

  /// Whether a reply has shown that the store has revisions.
  private boolean hasRevisions;

  public StoreClient(ClusterClient cluster) {
    this.cluster = cluster;
  }

  /// See [ClusterClient#series].
  StoreClient series() {
    return new StoreClient(cluster.series());
  }

  /// A write that was applied once.
  public record Written(Done done, Result result) {}

  /// Writes exactly once.
  ///
  /// @throws ClusterException also if the store refuses the request
  public Written write(Request request) {
    ClusterClient series = cluster.series();
    requireStore(series, false);
    Done done = series.submit(RequestFormat.encode(request)).orThrow();
    try {
      return new Written(done, ResultFormat.decode(new Reply(done.ok(), done.reply())));
    } catch (StoreException refusal) {
      throw refused(refusal, request);
    }
  }

  /// For a caller that sends requests in another way than by [#write].
  public void requireStore() {
    requireStore(cluster, false);
  }

  /// Whether the cluster has the built-in store, and not a program (`--exec`).
  public boolean exists() {
    try {
      requireStore();
      return true;
    } catch (ClusterException e) {
      if (e.is(ErrorCode.NOT_FOUND)) {
        return false;
      }
      throw e;
    }
  }

  /// Fails if the cluster has no store with revisions. Without this check before a write, the
  /// program of `--exec` would get the bytes of the request.
  private void requireStore(ClusterClient client, boolean stale) {
    if (hasRevisions) {
      return;
    }
    if (Gateway.revision(new Reads(client, stale).read("/v3/maintenance/status", new JsonObject()))
        == 0) {
      var _ = revision(); // Waits until the leader has revisions, or fails.
    }
  }

  /// Reads keys in their order.
  ///
  /// @param stale whether the first node that answers may use its own keys, however old they are
  public List<KeyValue> range(Request.Range range, boolean stale) {
    return read(range, stale).pairs();
  }

  /// The result of a read.
  ///
  /// @param revision the newest revision of the node at the beginning of the read
  /// @param more whether the limit has left out keys
  public record Pairs(long revision, List<KeyValue> pairs, boolean more) {}

  /// Like [#range], but also returns the newest revision.
  public Pairs read(Request.Range range, boolean stale) {
    Reads reads = new Reads(cluster.series(), stale);
    return new LongRead(range, reads::range).run();
  }

  /// The exact value of a key; null if it does not exist, or if the cluster has no store.
  public @Nullable Bytes value(Bytes key, boolean stale) {
    List<KeyValue> pairs = pairsOfStore(Request.Range.of(KeyRange.key(key)), stale);
    return pairs == null || pairs.isEmpty() ? null : pairs.getFirst().value();
  }

  /// The exact keys of a range; null if the cluster has no store.
  ///
  /// They are read in parts, so that a long list does not delay the node. Each part shows the keys
  /// at its own moment, because an old revision could be compacted before the last part is read.
  public @Nullable List<Bytes> keys(KeyRange range, boolean stale) {
    List<Bytes> keys = new ArrayList<>();
    KeyRange rest = range;
    while (true) {
      List<KeyValue> part = pairsOfStore(Request.Range.ofKeys(rest, PART_KEYS), stale);
      if (part == null) {
        return null;
      }
      part.forEach(pair -> keys.add(pair.key()));
      if (part.size() < PART_KEYS) {
        return keys;
      }
      rest = new KeyRange(keys.getLast().with(0), range.end());
    }
  }

  /// Null if the cluster has no store.
  private @Nullable List<KeyValue> pairsOfStore(Request.Range range, boolean stale) {
    try {
      return new Reads(cluster, stale).range(range).pairs();
    } catch (ClusterException e) {
      if (e.is(ErrorCode.NOT_FOUND)) {
        return null;
      }
      throw e;
    }
  }

  /// All keys with a prefix, of one revision, as JSON lines (docs/use/http.md). The stream fails if
  /// the node does, but not if its reader is slow. The caller closes it.
  public InputStream lines(String prefix) {
    ClusterClient series = cluster.series();
    requireStore(series, false);
    String path =
        "/kv/" + HexFormat.of().withPrefix("%").formatHex(prefix.getBytes(UTF_8)) + "?prefix";
    return SpooledInput.of(
        series.callLeader(
            Retries.Kind.READ,
            series.deadline(),
            node ->
                cluster.endpoints().node(node.address(), cluster.deadline()).stream(path, null)));
  }

  /// The size of the largest request that the leader takes.
  public int requestBytesMax() {
    return cluster
        .callLeader(Retries.Kind.READ, cluster.deadline(), NodeClient::status)
        .details()
        .commandBytesMax();
  }

  /// The changes of keys from a revision on.
  ///
  /// @param from the first revision; 0 to begin with the next change
  /// @param skipsCompacted whether to continue with the oldest revision that is left if the next
  ///   one was compacted; otherwise the feed fails
  public WatchFeed watch(KeyRange keys, long from, boolean skipsCompacted) {
    requireStore(cluster, true);
    return new WatchFeed(cluster, keys, from, skipsCompacted);
  }

  /// The newest revision, from the reply to a query for a lease. Tokens with a prefix may send this
  /// query, but may not read every key.
  public long revision() {
    return Gateway.revision(read("/v3/lease/timetolive", new JsonObject(Map.of("ID", "1"))));
  }

  /// Sends a request that may safely arrive twice.
  JsonObject read(String route, JsonObject request) {
    return new Reads(cluster, false).read(route, request);
  }

  /// Requests to etcd's gateway that may safely arrive twice. They have one time limit together.
  private final class Reads {
    private final ClusterClient client;
    private final Deadline deadline;
    private final boolean stale;

    /// @param stale whether to ask the first node that answers, also if no leader is known. The
    ///   requests themselves say whether the node may answer alone
    Reads(ClusterClient client, boolean stale) {
      this.client = client;
      this.deadline = client.deadline();
      this.stale = stale;
    }

    JsonObject read(String route, JsonObject request) {
      // A failure after the first blank of a slow answer has the status 200.
      JsonObject reply =
          send(node -> node.read(route, request, json -> json.has("code") ? null : json));
      hasRevisions |= Gateway.revision(reply) > 0;
      return reply;
    }

    Pairs range(Request.Range range) {
      PairsReply reply =
          send(node -> node.readText(RANGE, Gateway.json(range, stale), PairsReply::parse));
      hasRevisions |= reply.revision() > 0;
      return new Pairs(reply.revision(), reply.pairs(), reply.hasMore());
    }

    /// @throws ClusterException with [ErrorCode#NOT_FOUND] if the cluster has no store
    private <T> T send(Function<NodeClient, T> request) {
      Function<NodeClient, T> call = asked -> send(asked, request);
      return stale
          ? client.callAnyNode(deadline, call)
          : client.callLeader(Retries.Kind.READ, deadline, call);
    }

    private static <T> T send(NodeClient node, Function<NodeClient, T> request) {
      try {
        return request.apply(node);
      } catch (ClusterException e) {
        throw !e.is(ErrorCode.NOT_FOUND)
            ? e
            : new ClusterException(
                ErrorCode.NOT_FOUND,
                node.address() + " has no store with revisions",
                "it runs a program (--exec), or an upgrade is not finished");
      }
    }
  }

  /// The error for a request that the store refuses.
  public static ClusterException refused(StoreException refusal, Request request) {
    String revision =
        request instanceof Request.Compact compact
            ? "revision " + compact.revision()
            : "the revision";
    String lease =
        switch (request) {
          case Request.LeaseRevoke revoke -> "lease " + HexFormat.of().toHexDigits(revoke.id());
          case Request.Put put -> "lease " + HexFormat.of().toHexDigits(put.lease());
          default -> "such lease";
        };
    return switch (refusal.code()) {
      case EMPTY_KEY -> ClusterException.usage("the key is empty", "name a key");
      case VALUE_PROVIDED ->
          ClusterException.usage(
              "a put cannot both set a value and keep the old one", "choose one");
      case LEASE_PROVIDED ->
          ClusterException.usage(
              "a put cannot both set a lease and keep the old one", "choose one");
      case TOO_MANY_OPERATIONS ->
          ClusterException.usage("the transaction has too many operations", "split it");
      case DUPLICATE_KEY ->
          ClusterException.usage("the transaction changes a key twice", "change each key once");
      case KEY_NOT_FOUND -> ClusterException.negative("there is no such key", "");
      case COMPACTED ->
          ClusterException.negative(
              revision + " was compacted",
              request instanceof Request.Compact
                  ? "there is nothing left to do"
                  : "choose a newer one");
      case FUTURE_REVISION ->
          ClusterException.negative(revision + " does not exist yet", "choose an earlier one");
      case LEASE_NOT_FOUND ->
          ClusterException.negative(
              "there is no " + lease, "it may have ended; 'raftctl lease ls' lists all");
      case LEASE_EXISTS ->
          ClusterException.negative("the lease exists already", "choose another id");
      case LEASE_TTL_TOO_LARGE -> ClusterException.usage("the lease is too long", "shorten it");
      case RESULT_TOO_LARGE ->
          ClusterException.usage("the transaction reads too much", "read fewer keys");
    };
  }
}
