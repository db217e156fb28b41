package io.raftctl.client.logic;

import io.raftctl.api.Address;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.Problem;
import io.raftctl.api.status.NodeReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Picks the node that gets a request for the leader. The caller asks all endpoints for their
/// status at once, and passes on each result until the search [is over][#isOver], or until none has
/// come for [#waitMax].
///
/// This has three advantages. A node that accepts connections and never answers usually does not
/// get the command, whose outcome would stay unknown. An isolated leader does not get it if another
/// node has already reported a newer term. And the command mostly goes to the leader at once.
///
/// An address may belong to another cluster by now, which would apply a repeated command again. So
/// if the cluster is known, nodes of another one are ignored. Otherwise the client cannot choose
/// between two clusters, and the search fails.
public final class LeaderSearch {
  /// The time limit of the search. A node that takes longer to report its status would take longer
  /// still with a command.
  public static final Duration TIME_MAX = Duration.ofMillis(1500);

  /// The time to wait for the leader itself, once a follower has named it.
  private static final Duration LEADER_WAIT = Duration.ofMillis(300);

  /// The time to wait for other nodes, once one has answered that it knows no leader. They may be
  /// far away: a new connection and an answer take two round trips, of up to 400 ms each.
  private static final Duration OTHERS_WAIT = Duration.ofMillis(900);

  /// The end of a search.
  public sealed interface Result {}

  /// @param node the leader, or a follower that will answer with the leader's address
  /// @param cluster the id of its cluster; empty if no node has named it
  /// @param commitIndex the highest one that a node reported; negative if it is not known
  public record Found(Address node, String cluster, long commitIndex) implements Result {
    /// The leader that a node of this cluster has named.
    public Found at(Address leader) {
      return new Found(leader, cluster, commitIndex);
    }
  }

  /// @param problem UNAVAILABLE, unless a node does not allow such requests, no TLS trust exists
  ///   with most nodes, or the endpoints belong to two clusters
  public record NotFound(Problem problem) implements Result {}

  private final List<Address> asked;
  private final List<String> reasons = new ArrayList<>();
  private int pending;
  private String cluster;

  /// The node that has named the cluster; null if the cluster was known before.
  private @Nullable Address namedBy;

  /// The highest term that was seen, or -1; a leader of an earlier one is deposed.
  private long termMax = -1;

  private long commitIndex;

  /// The last node that knows the leader of `termMax`.
  private @Nullable Address best;

  private @Nullable Problem refusal;

  /// The number of nodes whose certificate is not trusted here, or that do not trust ours. Other
  /// nodes may still answer, now or later.
  private int distrusting;

  /// The number of nodes that know no leader, and whose links are cut on purpose.
  private int cutOff;

  /// The first conflict of a node that knows no leader, which is probably the cause; or empty.
  private String conflict = "";

  private boolean decided;

  /// @param cluster the id of the cluster; empty if it is not known
  public LeaderSearch(List<Address> asked, String cluster) {
    this.asked = asked;
    this.pending = asked.size();
    this.cluster = cluster;
  }

  public boolean isOver() {
    return decided || pending == 0;
  }

  /// Whether injected faults keep all endpoints from the leader.
  public boolean areAllCutOff() {
    return cutOff == asked.size();
  }

  /// The longest wait for the next result.
  public Duration waitMax() {
    return best != null ? LEADER_WAIT : termMax >= 0 ? OTHERS_WAIT : TIME_MAX;
  }

  public void answered(Address node, NodeReport report) {
    pending--;
    if (!isOfTheCluster(node, report.details().names().cluster())) {
      return;
    }
    commitIndex = Math.max(commitIndex, report.commitIndex());
    if (report.term() > termMax) {
      termMax = report.term();
      best = null;
    }
    if (report.leader() == null && !report.leads()) {
      reasons.add(node + " knows no leader");
      if (conflict.isEmpty() && !report.details().conflicts().isEmpty()) {
        conflict = "node %s: %s".formatted(report.id(), report.details().conflicts().getFirst());
      }
      cutOff += report.blocked() || !report.blockedLinks().isEmpty() ? 1 : 0;
    } else if (report.term() == termMax) {
      best = node;
      decided = report.leads();
    }
  }

  public void failed(Failure failure) {
    pending--;
    reasons.add(failure.problem().message());
    if (failure.code() == ErrorCode.DENIED
        && (failure.answered() || 2 * ++distrusting > asked.size())) {
      refusal = failure.problem();
    }
  }

  private boolean isOfTheCluster(Address node, String named) {
    if (named.isEmpty() || named.equals(cluster)) {
      return true;
    }
    if (cluster.isEmpty()) {
      cluster = named;
      namedBy = node;
      return true;
    }
    String message = "%s belongs to cluster '%s'".formatted(node, named);
    reasons.add(message);
    if (namedBy != null) {
      String both = "%s belongs to cluster '%s', and %s".formatted(namedBy, cluster, message);
      refusal = new Problem(ErrorCode.USAGE, both, "");
      best = null;
      decided = true;
    }
    return false;
  }

  public Result result() {
    if (best != null) {
      return new Found(best, cluster, commitIndex);
    }
    List<String> all = new ArrayList<>(reasons);
    if (pending > 0) {
      String silent =
          asked.size() == 1 ? "" + asked.getFirst() : pending + " of " + asked.size() + " nodes";
      all.add(silent + " did not answer");
    }
    return new NotFound(
        refusal != null ? refusal : Problem.unavailable(String.join(", ", all), conflict));
  }
}
