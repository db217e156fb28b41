package io.raftctl.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.Address;
import io.raftctl.api.BlockedLinks;
import io.raftctl.api.ClusterException;
import io.raftctl.api.Deadline;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.Json;
import io.raftctl.api.JsonData;
import io.raftctl.api.Problem;
import io.raftctl.api.TokenList;
import io.raftctl.api.status.ClusterStatus;
import io.raftctl.api.status.Members;
import io.raftctl.api.status.NodeReport;
import io.raftctl.client.logic.Retries;
import io.raftctl.client.logic.Retries.Kind;
import io.raftctl.health.ClusterHealth;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The requests of operators: status, members, leadership, tokens, links, snapshots and logs. A
/// call that fails may send another request, to find the reason. Any thread may call.
public final class AdminClient {
  /// The time limit of the endpoints' answers in a search for one node. A new connection and an
  /// answer take two round trips, of up to 400 ms each. A search usually reaches this limit only if
  /// a host is down.
  private static final Duration LOCATE_MAX = Duration.ofMillis(1500);

  private static final Duration TRANSFER_POLL = Duration.ofMillis(50);
  private static final Duration RETRY_PAUSE = Duration.ofMillis(100);

  private final ClusterClient cluster;

  public AdminClient(ClusterClient cluster) {
    this.cluster = cluster;
  }

  public AdminClient(Endpoints endpoints, Duration timeout) {
    this(new ClusterClient(endpoints, timeout));
  }

  public Endpoints endpoints() {
    return cluster.endpoints();
  }

  /// The first conclusive status of the cluster, or else the best one.
  public ClusterStatus status() {
    return Survey.status(endpoints(), cluster.deadline());
  }

  public ClusterHealth health() {
    return Survey.health(endpoints(), cluster.deadline());
  }

  /// Requests a transfer of the leadership, and waits until a node leads a later term, or until the
  /// target leads.
  ///
  /// @param target the id of the node that is to lead, or null for any node
  /// @return the cluster with its new leader, which may be another node than the target
  /// @throws ClusterException with [ErrorCode#INDETERMINATE] if the leader may have got the
  ///   request, and no new leader is known in time
  public ClusterStatus transfer(@Nullable String target) {
    Deadline deadline = cluster.deadline();
    long before = Survey.status(endpoints(), deadline).term();
    var _ = cluster.callLeader(Kind.READ, deadline, node -> requestTransfer(node, target));
    String still = null;
    do {
      try {
        ClusterStatus now = Survey.status(endpoints(), deadline);
        still = now.leader();
        if (still != null && (now.term() > before || still.equals(target))) {
          return now;
        }
      } catch (ClusterException e) {
        // The nodes may answer again before the time is over.
      }
    } while (ClusterClient.pause(TRANSFER_POLL) && !deadline.isOver());
    throw ClusterException.indeterminate(
        still == null
            ? "the leader was asked to hand over, and no new leader is known"
            : "the leader was asked to hand over, and node %s still leads after %s"
                .formatted(still, Retries.text(cluster.timeout())),
        "'raftctl status' shows the leader");
  }

  /// A missing or unexpected answer counts as an acceptance, because the status of the cluster
  /// shows whether another node leads.
  private static String requestTransfer(NodeClient node, @Nullable String target) {
    JsonObject request = new JsonObject(target == null ? Map.of() : Map.of("target", target));
    request.put("timeoutMillis", Math.max(1, node.deadline().remaining().toMillis()));
    try {
      return node.change("/v1/leader/transfer", request, json -> json.getString("target"));
    } catch (AttemptException e) {
      if (e.failure().isInDoubt()) {
        return "";
      }
      throw e;
    }
  }

  /// The members of the cluster, according to its leader's log.
  public Members members() {
    return cluster.callLeader(Kind.READ, cluster.deadline(), NodeClient::members);
  }

  /// Changes the members, and waits until that is committed. A change that has to wait, for another
  /// one or for a learner to catch up, is repeated until the time is over. A change that is already
  /// done is no error.
  ///
  /// @throws ClusterException with [ErrorCode#INDETERMINATE] if an attempt may have been accepted,
  ///   and none was done
  public Members changeMembers(Members.Change change) {
    Map<String, String> fields =
        Map.of(
            "add", String.join(",", change.add()),
            "promote", String.join(",", change.promote()),
            "remove", String.join(",", change.remove()));
    try {
      return change(Kind.MEMBER_CHANGE, "/v1/members", fields, Members::of);
    } catch (ClusterException e) {
      throw e.ifUnknown(
          "whether the members change",
          "check with 'raftctl member ls', or run it again, which is safe");
    }
  }

  private <T> T change(Kind kind, String path, Map<String, ?> fields, NodeClient.Parser<T> parser) {
    return cluster.callLeader(
        kind,
        cluster.deadline(),
        node -> node.change(path, NodeClient.timed(node.deadline(), fields), parser));
  }

  public TokenList tokens() {
    return cluster.callLeader(
        Kind.READ, cluster.deadline(), node -> node.get("/v1/tokens", TokenList::of));
  }

  /// Adds an access token. The cluster gets its hash instead of its text.
  ///
  /// @param token its name, roles and prefix
  public TokenList createToken(String hash, TokenList.Token token, @Nullable Duration lifetime) {
    String roles = String.join(",", token.roles());
    Map<String, Object> fields =
        new TreeMap<>(
            Map.of("hash", hash, "name", token.name(), "roles", roles, "prefix", token.prefix()));
    if (lifetime != null) {
      fields.put("forMillis", lifetime.toMillis());
    }
    return changeTokens("/v1/tokens", fields);
  }

  public TokenList revokeToken(String id) {
    return changeTokens("/v1/tokens/revoke", Map.of("id", id));
  }

  private TokenList changeTokens(String path, Map<String, ?> fields) {
    Map<String, Object> request = new TreeMap<>(fields);
    request.put("requestId", new ClientSession().next().toString());
    try {
      return change(Kind.TOKEN_CHANGE, path, request, TokenList::of);
    } catch (ClusterException e) {
      throw e.ifUnknown("whether the tokens have changed", "check with 'raftctl token ls'");
    }
  }

  /// A snapshot that a node is sending. It contains its own checksums and its own end mark.
  public record SnapshotStream(Address endpoint, InputStream bytes) implements AutoCloseable {
    @Override
    public void close() throws IOException {
      bytes.close();
    }
  }

  /// Requests from the leader a snapshot of everything that is committed now.
  public SnapshotStream snapshot() {
    try {
      return cluster.callLeader(
          Kind.SNAPSHOT,
          cluster.deadline(),
          node -> new SnapshotStream(node.address(), node.snapshot(false)));
    } catch (ClusterException e) {
      throw e.is(ErrorCode.UNAVAILABLE) && e.problem().message().contains("knows no leader")
          ? ClusterException.unavailable(
              e.problem().message(), "see 'raftctl explain'; --stale saves without a leader")
          : e;
    }
  }

  /// Requests a snapshot from the most up-to-date node, which needs no leader.
  public SnapshotStream staleSnapshot() {
    Address node = furthest(List.of());
    return new SnapshotStream(node, endpoints().node(node, cluster.deadline()).snapshot(true));
  }

  /// The answer of the most up-to-date node to `GET /v1/usage`.
  public JsonObject usage(Map<String, String> parameters) {
    String query =
        parameters.entrySet().stream()
            .map(it ->
                it.getKey() + "=" + URLEncoder.encode(it.getValue(), UTF_8).replace("+", "%20"))
            .collect(Collectors.joining("&"));
    try {
      return readWhenCaughtUp(
          furthest(List.of()),
          node -> node.get("/v1/usage?" + query, json -> json.has("prefixes") ? json : null));
    } catch (ClusterException e) {
      throw e.is(ErrorCode.NOT_FOUND)
          ? ClusterException.unavailable("the node shows no sizes", "it needs the built-in store")
          : e;
    }
  }

  /// Retries a read until the time limit, while the node catches up after its start. Other refusals
  /// are reported at once: a retry after a repair would hide a corrupt entry.
  private <T> T readWhenCaughtUp(Address node, Function<NodeClient, T> read) {
    Deadline lastRetry = cluster.deadline();
    while (true) {
      try {
        return read.apply(endpoints().node(node, cluster.deadline()));
      } catch (AttemptException e) {
        boolean mayRetry = e.problem().message().equals(Problem.NOT_CAUGHT_UP);
        if (!mayRetry || lastRetry.isOver() || !ClusterClient.pause(RETRY_PAUSE)) {
          throw e;
        }
      }
    }
  }

  public void setLogLevel(String node, String level) {
    Deadline deadline = cluster.deadline();
    var _ =
        endpoints()
            .node(locate(node, deadline), deadline)
            .read("/v1/log-level", JsonData.of("level", level), json -> json.getString("level"));
  }

  /// Makes a node store a snapshot of everything that is committed, and returns its last index.
  public long storeSnapshot(String node) {
    Deadline deadline = cluster.deadline();
    JsonObject request = JsonData.of("timeoutMillis", Math.max(1, deadline.remaining().toMillis()));
    return endpoints()
        .node(locate(node, deadline), deadline)
        .read("/v1/snapshot", request, json -> Json.number(json, "index"));
  }

  /// A node that has answered.
  ///
  /// @param endpoint the address that reaches it from here
  public record Reached(Address endpoint, NodeReport report) {}

  /// @param selector an id, `leader` or `follower`; null for the most up-to-date node
  public Reached reach(@Nullable String selector) {
    return reachAt(selector == null ? furthest(List.of()) : locate(selector, cluster.deadline()));
  }

  public Reached reachAt(Address endpoint) {
    try {
      return new Reached(endpoint, endpoints().node(endpoint, cluster.deadline()).status());
    } catch (ClusterException e) {
      throw new ClusterException(
          endpoints().all().contains(endpoint)
              ? endpoints().helped(e.problem())
              : e.problem().orHint("check the address, and that the node runs there"));
    }
  }

  /// The node with the highest commit index among those that answer soon; otherwise any that
  /// answers. If the leader is among them, the log that is read next contains all acknowledged
  /// commands. A follower alone may not have the newest commit index yet.
  ///
  /// @param avoided nodes to choose only if no other one answers
  public Address furthest(List<Address> avoided) {
    Deadline deadline = cluster.deadline();
    List<Address> others = endpoints().all().stream().filter(it -> !avoided.contains(it)).toList();
    Address furthest =
        Survey.furthest(others, endpoints().credentials(), deadline.atMost(LOCATE_MAX));
    return furthest == null ? Survey.first(endpoints(), _ -> true, deadline) : furthest;
  }

  /// The address of a node from here: the endpoint that answers as this node, or else the address
  /// that the cluster knows.
  private Address locate(String selector, Deadline deadline) {
    String id = NodeSelector.WORDS.contains(selector) ? select(selector, deadline).id() : selector;
    try {
      return Survey.first(endpoints(), it -> it.id().equals(id), deadline.atMost(LOCATE_MAX));
    } catch (ClusterException e) {
      String address = select(id, deadline).endpoint();
      Address usable = Address.endpointOrNull(address);
      if (usable == null) {
        throw ClusterException.unavailable(
            address == null
                ? "the address of node " + id + " is not known"
                : "node " + id + " has the wrong address " + address,
            "see 'raftctl member ls'");
      }
      return usable;
    }
  }

  private ClusterStatus.Row select(String selector, Deadline deadline) {
    if (selector.equals(NodeSelector.ALL)) {
      throw ClusterException.usage(
          "'all' names several nodes, and one is needed",
          "name one by its id, or as leader or follower");
    }
    ClusterStatus status = Survey.status(endpoints(), deadline);
    return status.node(NodeSelector.of(status).selectOne(selector)).orElseThrow();
  }

  /// The ids that the words select, each once. An id selects itself, even if no node has it. The
  /// cluster is queried only if there are other words.
  public List<String> ids(List<String> words) {
    Set<String> ids = new LinkedHashSet<>();
    for (String word : words) {
      boolean selects = NodeSelector.WORDS.contains(word);
      ids.addAll(selects ? NodeSelector.of(status()).select(List.of(word)) : List.of(word));
    }
    return List.copyOf(ids);
  }

  /// Committed entries of one node from `from` on, as many as it gives at once.
  public List<LogEntry> log(Address node, long from) {
    return readWhenCaughtUp(node, it -> it.log(from, Duration.ZERO));
  }

  /// A single request for such entries. It returns none if nothing is committed there within
  /// `wait`, which is added to the time limit.
  List<LogEntry> log(Address node, long from, Duration wait) {
    return endpoints().node(node, Deadline.after(cluster.timeout().plus(wait))).log(from, wait);
  }

  /// The log from an index on. It begins at one node, and continues at any node that the selector
  /// allows.
  ///
  /// @param selector an id, `leader` or `follower`; null for any node
  public LogFeed feed(@Nullable String selector, Address first, long from) {
    return new LogFeed(this, reader(first, selector), from);
  }

  private ResumingReader reader(Address first, @Nullable String selector) {
    return new ResumingReader(
        first,
        avoided -> selector == null ? furthest(avoided) : locate(selector, cluster.deadline()),
        cluster.timeout());
  }

  /// The last events of all nodes, and then the state of each node, as JSON objects
  /// (docs/develop/events.md).
  public List<JsonObject> events() {
    ResumingReader reader = reader(furthest(List.of()), null);
    try {
      return reader.next(node -> endpoints().node(node, cluster.deadline()).events());
    } catch (ClusterException e) {
      throw new ClusterException(endpoints().helped(e.problem()));
    }
  }

  /// Cuts or heals every link of a node.
  ///
  /// @param time the time after which the node ends the cut; null for none
  public BlockedLinks setLinks(String node, boolean blocked, @Nullable Duration time) {
    return setLinks(node, blocked, Map.of("node", node), time);
  }

  /// Cuts or heals the link from one node to another, in this direction.
  public BlockedLinks setLink(String from, String to, boolean blocked, @Nullable Duration time) {
    return setLinks(from, blocked, Map.of("from", from, "to", to), time);
  }

  /// Sends the request to the node itself, since its peers may not reach it. If it cannot be found
  /// or does not answer from here, each other node is asked to pass the request on.
  private BlockedLinks setLinks(
      String node, boolean blocked, Map<String, String> links, @Nullable Duration time) {
    Deadline deadline = cluster.deadline();
    List<Address> order = new ArrayList<>(endpoints().all());
    Address direct = null;
    try {
      direct = locate(node, deadline);
      order.remove(direct);
      order.addFirst(direct);
      order.addLast(direct); // It may only be slow.
    } catch (ClusterException e) {
      // Another node may know it.
    }
    Problem last = Problem.unavailable("no node answered in time", "see 'raftctl status'");
    for (Address endpoint : order) {
      try {
        return endpoints().node(endpoint, deadline).setLinks(blocked, links, time);
      } catch (AttemptException e) {
        boolean isUnknown = e.is(ErrorCode.INDETERMINATE);
        if (!(isUnknown || e.failure().isTemporary())
            || (endpoint.equals(direct) && e.failure().answered())) {
          throw e;
        }
        last = isUnknown || last.code() != ErrorCode.INDETERMINATE ? e.problem() : last;
      }
    }
    throw new ClusterException(endpoints().helped(last))
        .ifUnknown(
            "whether node " + node + " has changed its links",
            "check with 'raftctl status', or run it again, which is safe");
  }
}
