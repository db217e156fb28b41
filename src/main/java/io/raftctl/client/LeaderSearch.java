package io.raftctl.client;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.Json;
import io.raftctl.api.Problem;
import io.raftctl.client.wire.Deadline;
import io.raftctl.client.wire.Endpoint;
import io.raftctl.client.wire.Exchange;
import io.raftctl.client.wire.Poll;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Asks all endpoints for their status at once, and picks the one to send a command to.
///
/// This has three advantages. A node that accepts connections and never answers usually does not
/// get the command, whose outcome would stay unknown. An isolated leader does not get it if another
/// node has already reported a newer term. And the command mostly goes to the leader at once.
///
/// All endpoints should belong to one cluster. If the cluster is known, nodes of another one are
/// ignored. Otherwise the client cannot choose between two clusters, and the search fails.
public final class LeaderSearch {
  /// @param endpoint the node to send to, or null if no leader is known
  /// @param reason why no leader is known, as a part of a message
  /// @param commitIndex the highest one that a node reported, or -1 if none did
  /// @param refusal the problem if a node does not allow such requests, if no TLS trust exists with
  ///   most nodes, or if the endpoints belong to two clusters; otherwise null
  public record Found(
      @Nullable Endpoint endpoint, String reason, long commitIndex, @Nullable Problem refusal) {}

  /// The time to wait for the leader itself, once a follower has named it.
  private static final Duration LEADER_WAIT = Duration.ofMillis(300);

  /// The time to wait for other nodes, once one has answered that it knows no leader. They may be
  /// far away: a new connection and an answer take two round trips, of up to 400 ms each.
  private static final Duration OTHERS_WAIT = Duration.ofMillis(900);

  /// The time limit of the search. A node that takes longer to report its status would take longer
  /// still with a command.
  private static final Duration SEARCH_MAX = Duration.ofMillis(1500);

  private final List<String> reasons = new ArrayList<>();

  /// The highest term that was seen; a leader of an earlier one is deposed.
  private long termMax;

  private long commitIndex = -1;

  /// The leader's address, as a node reported it.
  private @Nullable Endpoint leaderAddress;

  /// A node that knows the id of the leader. It answers a command with the leader's address.
  private @Nullable Endpoint follower;

  /// Set if a node does not allow such requests, or if no TLS trust exists with most nodes.
  private @Nullable Problem refusal;

  /// The number of nodes whose certificate is not trusted here, or that do not trust ours. Other
  /// nodes may still answer, now or later.
  private int distrusting;

  private final Endpoints endpoints;
  private final int asked;

  /// The id of the cluster; null until a node has named it.
  private @Nullable String cluster;

  /// The node that has named the cluster; null if the cluster was known before.
  private @Nullable Endpoint namedBy;

  /// Set if the endpoints belong to two clusters, and neither was known before.
  private @Nullable Problem mixed;

  /// @param cluster the id of the cluster, or null if it is not known
  LeaderSearch(Endpoints endpoints, @Nullable String cluster) {
    this.endpoints = endpoints;
    this.asked = endpoints.all().size();
    this.cluster = cluster;
  }

  /// The id of the cluster; null if no node has named it.
  @Nullable String cluster() {
    return cluster;
  }

  Found find(Deadline timeout) {
    boolean answered = false;
    try (Poll poll = new Poll("/v1/status", timeout.atMost(SEARCH_MAX))) {
      endpoints.all().forEach(poll::ask);
      while (poll.pending() > 0) {
        boolean known = leaderAddress != null || follower != null;
        Poll.Reply reply = poll.next(known ? LEADER_WAIT : answered ? OTHERS_WAIT : SEARCH_MAX);
        if (reply == null) {
          break;
        }
        JsonObject node = status(reply);
        if (mixed != null) {
          return new Found(null, "", -1, endpoints.helped(mixed));
        }
        if (node != null && leads(node)) {
          return new Found(reply.endpoint(), "", commitIndex, null);
        }
        answered |= node != null;
      }
      if (poll.pending() > 0) {
        reasons.add(
            asked == 1
                ? endpoints.all().getFirst() + " did not answer"
                : poll.pending() + " of " + asked + " nodes did not answer");
      }
    }
    return new Found(
        leaderAddress != null ? leaderAddress : follower,
        String.join(", ", reasons),
        commitIndex,
        refusal);
  }

  /// The status in a reply, or null if the request has failed or the node is in another cluster.
  private @Nullable JsonObject status(Poll.Reply reply) {
    try {
      JsonObject node =
          new HttpNodeClient(reply.endpoint()).object(reply.result(), LeaderSearch::node);
      if (!isOfTheCluster(reply.endpoint(), node.getString("cluster"))) {
        return null;
      }
      consider(reply.endpoint(), node);
      return node;
    } catch (ClusterException e) {
      reasons.add(e.problem().message());
      boolean distrust = reply.result() instanceof Exchange.Result.Distrusted;
      distrusting += distrust ? 1 : 0;
      if (distrust ? 2 * distrusting > asked : e.problem().code() == ErrorCode.DENIED) {
        refusal = e.problem();
      }
      return null;
    }
  }

  /// @param named the node's cluster; null if the node does not name it
  private boolean isOfTheCluster(Endpoint endpoint, @Nullable String named) {
    if (named == null || named.equals(cluster)) {
      return true;
    }
    if (cluster == null) {
      cluster = named;
      namedBy = endpoint;
      return true;
    }
    String message = "%s belongs to cluster '%s'".formatted(endpoint, named);
    reasons.add(message);
    if (namedBy != null) {
      String other = "%s belongs to cluster '%s'".formatted(namedBy, cluster);
      mixed = new Problem(ErrorCode.USAGE, other + ", and " + message, "");
    }
    return false;
  }

  private void consider(Endpoint endpoint, JsonObject node) {
    Long committed = Json.number(node, "commitIndex");
    commitIndex = Math.max(commitIndex, committed == null ? 0 : committed);
    long term = node.getLong("term");
    if (term > termMax) {
      termMax = term;
      leaderAddress = null;
      follower = null;
    }
    if (term == termMax && node.getString("leader") != null) {
      follower = endpoint;
      Endpoint named = Endpoint.ofLeader(node.getString("leaderAddress"));
      leaderAddress = named == null ? leaderAddress : named;
    }
    if (node.getString("leader") == null) {
      reasons.add(endpoint + " knows no leader");
    }
  }

  private boolean leads(JsonObject node) {
    return "leader".equals(node.getString("role")) && node.getLong("term") == termMax;
  }

  private static @Nullable JsonObject node(@Nullable JsonObject json) {
    return HttpNodeClient.nodeOf(json) == null ? null : json;
  }
}
