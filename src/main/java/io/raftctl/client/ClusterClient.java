package io.raftctl.client;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.BlockedLinks;
import io.raftctl.api.CommandSize;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.Members;
import io.raftctl.api.Problem;
import io.raftctl.api.RequestId;
import io.raftctl.api.TokenList;
import io.raftctl.client.Outcome.Done;
import io.raftctl.client.Outcome.RequestStatus;
import io.raftctl.client.wire.Deadline;
import io.raftctl.client.wire.Endpoint;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A client of the whole cluster: finds the leader, sends requests to it, and repeats them.
///
/// A command is repeated under the same request id until its outcome is known or the time is over.
/// The cluster applies it once, and gives each attempt the first reply. The outcome is
/// [Outcome.NotApplied] only if no attempt can have been accepted, or if the cluster reports that
/// the command can never be applied. Otherwise it is [Outcome.Indeterminate]. All other calls throw
/// a [ClusterException] if they fail. The timeout limits each request with its repetitions. A call
/// that fails may send another request, to find the reason, and [#log] adds its own wait. Any
/// thread may call.
public final class ClusterClient {
  /// The time limit of the endpoints' answers in a search for one node. A new connection and an
  /// answer take two round trips, of up to 400 ms each. A search usually reaches this limit only if
  /// a host is down.
  private static final Duration LOCATE_MAX = Duration.ofMillis(1500);

  /// The number of times that an expired session is renewed for one command. If all of the new
  /// sessions have expired as well, another one would not help.
  private static final int RENEWALS_MAX = 3;

  private final Endpoints endpoints;
  private final Duration timeout;
  private volatile ClientSession session;

  public ClusterClient(Endpoints endpoints, Duration timeout, ClientSession session) {
    this.endpoints = endpoints;
    this.timeout = timeout;
    this.session = session;
  }

  /// Submits a command and waits until it is committed and applied.
  public Outcome submit(String command) {
    return submit(
        command.getBytes(StandardCharsets.UTF_8).length,
        new JsonObject(Map.of("command", command)));
  }

  /// Submits a command that is not text.
  public Outcome submit(byte[] command) {
    return submit(
        command.length,
        new JsonObject(Map.of("commandBase64", Base64.getEncoder().encodeToString(command))));
  }

  /// @param command the field that holds the command
  private Outcome submit(int bytes, JsonObject command) {
    if (bytes > CommandSize.BYTES_MAX) {
      return new Outcome.NotApplied(RequestId.NONE, Problem.tooLarge());
    }
    Retries retries = new Retries(endpoints, timeout, bytes);
    for (int renewals = 0; ; renewals++) {
      ClientSession mine = session;
      RequestId id = mine.next();
      try {
        Done done =
            retries.change(
                (node, commitIndex, deadline) -> {
                  mine.learn(commitIndex);
                  return node.submit(id, mine, command, deadline);
                },
                code -> code == ErrorCode.CANCELLED);
        mine.settle(id);
        return done;
      } catch (ClusterException e) {
        Problem problem = e.problem();
        if (problem.code() == ErrorCode.INDETERMINATE) {
          return new Outcome.Indeterminate(id, mine.since(), problem.message());
        }
        mine.settle(id);
        if (problem.code() != ErrorCode.EXPIRED || renewals == RENEWALS_MAX || retries.isOver()) {
          return new Outcome.NotApplied(id, problem);
        }
        session = new ClientSession(); // Nothing of the old session can be applied any more.
      }
    }
  }

  /// Reads linearizably.
  public Done read(String command) throws ClusterException {
    return read(command, "linearizable");
  }

  /// Reads with the given consistency.
  ///
  /// @param consistency `linearizable` or `lease`
  public Done read(String command, String consistency) throws ClusterException {
    return retries().read((node, _, deadline) -> node.read(command, consistency, deadline));
  }

  /// Reads the state of the first node that answers, however old it is.
  public StaleReply readStale(String command) throws ClusterException {
    return askAnyNode((node, _, deadline) -> node.readStale(command, deadline));
  }

  private <T> T askAnyNode(Retries.Call<T> call) throws ClusterException {
    Deadline deadline = Deadline.after(timeout);
    return ask(anyNode(deadline), call, deadline);
  }

  private <T> T ask(Endpoint node, Retries.Call<T> call, Deadline deadline)
      throws ClusterException {
    try {
      return call.to(new HttpNodeClient(node), -1, deadline);
    } catch (RetryableException e) {
      throw new ClusterException(endpoints.helped(e.problem()));
    }
  }

  /// Calls routes of etcd's JSON gateway whose requests may safely arrive twice (docs/use/etcd.md).
  public interface EtcdReads {
    JsonObject read(String route, JsonObject request) throws ClusterException;
  }

  /// Reads that have one time limit together, which begins now.
  ///
  /// @param stale whether to ask the first node that answers, also if no leader is known. The
  ///   requests themselves say whether the node may answer alone
  public EtcdReads etcdReads(boolean stale) throws ClusterException {
    Retries retries = retries();
    Endpoint node = stale ? anyNode(retries.deadline()) : null;
    return (route, request) -> {
      Retries.Call<JsonObject> call =
          (asked, _, deadline) -> asked.readEtcd(route, request, deadline);
      return node == null ? retries.read(call) : ask(node, call, retries.deadline());
    };
  }

  /// The changes of keys from a revision on; see [WatchFeed].
  public WatchFeed watch(JsonObject keys, long from, boolean skipsCompacted) {
    return new WatchFeed(this, keys, from, skipsCompacted, timeout);
  }

  /// Requests a transfer of the leadership, and waits until a node leads a later term, or until the
  /// target leads.
  ///
  /// @param target the id of the node that is to lead, or null for any node
  /// @return the cluster with its new leader, which may be another node than the target
  /// @throws ClusterException with [ErrorCode#INDETERMINATE] if the leader may have got the
  ///   request, and no new leader is known in time
  public ClusterView transfer(@Nullable String target) throws ClusterException {
    Retries retries = retries();
    long before = status(retries.deadline()).term();
    retries.read(
        (node, _, deadline) -> {
          node.transfer(target, deadline);
          return true;
        });
    String still = null;
    while (!retries.isOver()) {
      try {
        ClusterView view = status(retries.deadline());
        still = view.leader();
        if (still != null && (view.term() > before || still.equals(target))) {
          return view;
        }
      } catch (ClusterException e) {
        // The nodes may answer again before the time is over.
      }
      retries.pause();
    }
    throw ClusterException.indeterminate(
        still == null
            ? "the leader was asked to hand over, and no new leader is known"
            : "the leader was asked to hand over, and node %s still leads after %s"
                .formatted(still, retries.time()),
        "'raftctl status' shows the leader");
  }

  /// The members of the cluster, according to its leader's log.
  public Members members() throws ClusterException {
    return retries().read((node, _, deadline) -> node.members(deadline));
  }

  /// Changes the members, and waits until that is committed. A change that has to wait, for another
  /// one or for a learner to catch up, is repeated until the time is over.
  ///
  /// A refusal proves nothing about earlier attempts: they may have changed the members, or the
  /// client may have lost its permission since.
  ///
  /// @throws ClusterException with [ErrorCode#INDETERMINATE] if an attempt may have been accepted,
  ///   and none was done
  public Members changeMembers(Members.Change change) throws ClusterException {
    try {
      return retries()
          .change((node, _, deadline) -> node.changeMembers(change, deadline), _ -> false);
    } catch (ClusterException e) {
      throw inDoubt(
          e,
          "whether the members change is unknown: ",
          "check with 'raftctl member ls', or run it again, which is safe");
    }
  }

  /// The access tokens of the cluster.
  public TokenList tokens() throws ClusterException {
    try {
      return retries().read((node, _, deadline) -> node.tokens(deadline));
    } catch (ClusterException e) {
      throw lacking("does not know tokens", e);
    }
  }

  /// Adds an access token.
  ///
  /// @param hash the hash of the token
  /// @param token its name, roles and prefix
  public TokenList createToken(String hash, TokenList.Token token) throws ClusterException {
    RequestId id = new ClientSession().next();
    return changeTokens((node, _, deadline) -> node.createToken(id, hash, token, deadline));
  }

  /// Removes an access token.
  public TokenList revokeToken(String token) throws ClusterException {
    RequestId id = new ClientSession().next();
    return changeTokens((node, _, deadline) -> node.revokeToken(id, token, deadline));
  }

  /// All attempts have the same request id. So a negative reply of the state machine holds for all
  /// of them. Other refusals do not: a client that revokes its own token is denied afterwards.
  private TokenList changeTokens(Retries.Call<TokenList> change) throws ClusterException {
    try {
      return retries()
          .change(change, code -> code == ErrorCode.NEGATIVE || code == ErrorCode.CANCELLED);
    } catch (ClusterException e) {
      throw inDoubt(
          lacking("does not know tokens", e),
          "whether the tokens have changed is unknown: ",
          "check with 'raftctl token ls'");
    }
  }

  /// Finds out linearizably whether a request was applied.
  ///
  /// @param since the index in [Outcome.Indeterminate], or 0 if it is not known: the answer may be
  ///   [RequestStatus.Forgotten] then, although the request never was in a log
  /// @param cancel whether to ensure that the request can no longer be applied, unless it was
  ///   applied before
  public RequestStatus outcome(RequestId id, long since, boolean cancel) throws ClusterException {
    Retries.Call<RequestStatus> call =
        (node, _, deadline) -> node.outcome(id, since, cancel, deadline);
    try {
      return cancel ? retries().change(call, _ -> false) : retries().read(call);
    } catch (ClusterException e) {
      ClusterException unknown =
          inDoubt(
              e, "whether the request is cancelled is unknown: ", "run it again, which is safe");
      throw new ClusterException(unknown.problem().about(id));
    }
  }

  private ClusterException lacking(String lacks, ClusterException e) {
    return e.problem().code() == ErrorCode.NOT_FOUND
        ? upgradeNeeded(lacks, tooOld("a node runs an earlier release", lacks))
        : e;
  }

  /// The error if a node does not know a route. It names all nodes of an earlier release, because
  /// each of them needs the upgrade.
  ///
  /// @param lacks what that release does not do, such as "does not know tokens"
  /// @param unnamed the error if no such node is known
  public ClusterException upgradeNeeded(String lacks, ClusterException unnamed) {
    try {
      String nodes = status().earlierReleases();
      return nodes.isEmpty() ? unnamed : tooOld(nodes, lacks);
    } catch (ClusterException e) {
      return unnamed;
    }
  }

  private static ClusterException tooOld(String nodes, String lacks) {
    return ClusterException.unavailable(nodes + ", which " + lacks, "upgrade the nodes");
  }

  private Retries retries() {
    return new Retries(endpoints, timeout, 0);
  }

  /// Adds to a failure that the change may have been made, if that is possible.
  private static ClusterException inDoubt(ClusterException e, String unknown, String hint) {
    return e.problem().code() == ErrorCode.INDETERMINATE
        ? ClusterException.indeterminate(unknown + e.problem().message(), hint)
        : e;
  }

  /// Requests from the leader a snapshot of everything that is committed now. The caller closes it.
  public SnapshotStream snapshot() throws ClusterException {
    return retries().readUnlessFailed((node, _, deadline) -> node.snapshot(deadline));
  }

  /// The first conclusive view of the cluster, or else the best one.
  public ClusterView status() throws ClusterException {
    return status(Deadline.after(timeout));
  }

  private ClusterView status(Deadline deadline) throws ClusterException {
    return new Survey(endpoints, deadline).view();
  }

  /// A node that has answered.
  ///
  /// @param endpoint the address that reaches it from here
  /// @param view its own status
  public record Reached(Endpoint endpoint, NodeView view) {}

  /// The node with the highest commit index among those that answer soon; otherwise any that
  /// answers. If the leader is among them, the log that is read next contains all acknowledged
  /// commands. A follower alone may not have the newest commit index yet.
  public Reached reachAny() throws ClusterException {
    return reachAnyBut(Set.of());
  }

  /// The same, but prefers nodes that have not failed.
  Reached reachAnyBut(Set<Endpoint> failed) throws ClusterException {
    Deadline deadline = Deadline.after(timeout);
    Endpoint furthest = new Survey(endpoints, deadline.atMost(LOCATE_MAX)).furthest(failed);
    return reach(furthest == null ? anyNode(deadline) : furthest, deadline);
  }

  /// @param selector an id, `leader` or `follower`
  public Reached reach(String selector) throws ClusterException {
    Deadline deadline = Deadline.after(timeout);
    return reach(locate(selector, deadline), deadline);
  }

  public Reached reach(Endpoint endpoint) throws ClusterException {
    return reach(endpoint, Deadline.after(timeout));
  }

  private Reached reach(Endpoint endpoint, Deadline deadline) throws ClusterException {
    try {
      return new Reached(endpoint, new HttpNodeClient(endpoint).status(deadline));
    } catch (ClusterException e) {
      throw new ClusterException(
          endpoints.all().contains(endpoint)
              ? endpoints.helped(e.problem())
              : Endpoints.helped(e.problem(), "check the address, and that the node runs there"));
    }
  }

  private Endpoint anyNode(Deadline deadline) throws ClusterException {
    return new Survey(endpoints, deadline).find(_ -> true);
  }

  /// The address of a node from here: the endpoint that answers as this node, or else the address
  /// that the cluster knows.
  private Endpoint locate(String selector, Deadline deadline) throws ClusterException {
    String id = NodeSelector.WORDS.contains(selector) ? select(selector, deadline).id() : selector;
    try {
      return new Survey(endpoints, deadline.atMost(LOCATE_MAX)).find(it -> it.id().equals(id));
    } catch (ClusterException e) {
      return select(id, deadline).endpoint();
    }
  }

  private NodeView select(String selector, Deadline deadline) throws ClusterException {
    if (selector.equals(NodeSelector.ALL)) {
      throw ClusterException.usage(
          "'all' names several nodes, and one is needed",
          "name one by its id, or as leader or follower");
    }
    ClusterView view = status(deadline);
    return view.node(view.select(List.of(selector)).getFirst()).orElseThrow();
  }

  /// The ids that the words select, each once. An id selects itself, even if no node has it. The
  /// cluster is queried only if there are other words.
  public List<String> ids(List<String> words) throws ClusterException {
    Set<String> ids = new LinkedHashSet<>();
    for (String word : words) {
      boolean selects = NodeSelector.WORDS.contains(word);
      ids.addAll(selects ? status().select(List.of(word)) : List.of(word));
    }
    return List.copyOf(ids);
  }

  /// Committed entries from `from` on, as many as the node gives at once; none if nothing is
  /// committed there within `wait`.
  public List<LogEntry> log(Endpoint node, long from, Duration wait) throws ClusterException {
    return new HttpNodeClient(node).log(from, wait, Deadline.after(timeout.plus(wait)));
  }

  /// The last events of all nodes, and then the state of each node, as JSON objects
  /// (docs/test/page.md).
  public List<JsonObject> events() throws ClusterException {
    Deadline deadline = Deadline.after(timeout);
    Set<Endpoint> failed = new HashSet<>();
    while (true) {
      Endpoint node = reachAnyBut(failed).endpoint();
      try {
        return new HttpNodeClient(node).events(deadline);
      } catch (ClusterException e) {
        if (failed.add(node) && !deadline.isOver()) {
          continue; // Another node may answer, or have a later release.
        }
        throw e.problem().code() == ErrorCode.NOT_FOUND
            ? lacking("does not send events", e)
            : new ClusterException(endpoints.helped(e.problem()));
      }
    }
  }

  /// The log from an index on, beginning at this node.
  ///
  /// @param selector the node whose log is read: an id, `leader` or `follower`; null for any node
  public LogFeed feed(@Nullable String selector, Endpoint node, long from) {
    return new LogFeed(this, selector, node, from, timeout);
  }

  /// Cuts every link of a node.
  public BlockedLinks block(String node) throws ClusterException {
    return faults("/v1/block", node, JsonObject.builder().value("node", node).done());
  }

  /// Heals every link of a node.
  public BlockedLinks unblock(String node) throws ClusterException {
    return faults("/v1/unblock", node, JsonObject.builder().value("node", node).done());
  }

  /// Cuts the link from one node to another, in this direction.
  public BlockedLinks blockLink(String from, String to) throws ClusterException {
    return faults(
        "/v1/block", from, JsonObject.builder().value("from", from).value("to", to).done());
  }

  /// Heals the link from one node to another, in this direction.
  public BlockedLinks unblockLink(String from, String to) throws ClusterException {
    return faults(
        "/v1/unblock", from, JsonObject.builder().value("from", from).value("to", to).done());
  }

  /// Sends the request to the node itself, since its peers may not reach it. If it cannot be found
  /// or does not answer from here, each other node is asked to pass the request on.
  private BlockedLinks faults(String path, String node, JsonObject request)
      throws ClusterException {
    Deadline deadline = Deadline.after(timeout);
    List<Endpoint> order = new ArrayList<>(endpoints.all());
    Endpoint direct = null;
    try {
      direct = locate(node, deadline);
      order.remove(direct);
      order.addFirst(direct);
      order.addLast(direct); // It may only be slow.
    } catch (ClusterException e) {
      // Another node may know it.
    }
    Problem doubt = null;
    Problem last = Problem.unavailable("no node answered in time", "see 'raftctl status'");
    for (Endpoint endpoint : order) {
      try {
        return new HttpNodeClient(endpoint).faults(path, request, deadline);
      } catch (ClusterException e) {
        last = e.problem();
        boolean open =
            last.code() == ErrorCode.UNAVAILABLE || last.code() == ErrorCode.INDETERMINATE;
        // An answer of the node itself is final. It has a hint; a missing answer has none.
        if (!open || (endpoint.equals(direct) && !last.hint().isEmpty())) {
          throw e;
        }
        doubt = last.code() == ErrorCode.INDETERMINATE ? last : doubt;
      }
    }
    throw doubt == null
        ? new ClusterException(endpoints.helped(last))
        : ClusterException.indeterminate(
            "whether node " + node + " has changed its links is unknown: " + doubt.message(),
            "check with 'raftctl status', or run it again, which is safe");
  }
}
