package io.raftctl.api;

import com.grack.nanojson.JsonArray;
import com.grack.nanojson.JsonObject;
import java.util.Comparator;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The state of one node, as the node reports it.
///
/// @param role `leader`, `candidate`, `follower` or another role of the node's status
/// @param leader the leader of `term` as far as the node knows, or null; a leader names itself
/// @param lastTerm the term of the last entry; 0 for an empty log
/// @param blocked whether all links of the node are cut
/// @param blockedLinks the single directions that are cut at this node, each as `FROM>TO`
public record NodeReport(
    String id,
    String role,
    long term,
    @Nullable String leader,
    long commitIndex,
    long appliedIndex,
    long lastIndex,
    long lastTerm,
    boolean blocked,
    Set<String> blockedLinks) {
  /// Sorts the node with the newest log last, which would win an election (§5.4.1). Its list of
  /// members counts for the cluster.
  public static final Comparator<NodeReport> NEWEST_LOG_LAST =
      Comparator.comparingLong(NodeReport::lastTerm).thenComparingLong(NodeReport::lastIndex);

  /// @param status a node's answer to `GET /v1/status` (docs/use/http.md)
  public static NodeReport of(JsonObject status) {
    TreeSet<String> links = new TreeSet<>();
    for (Object link : status.getArray("blockedLinks", new JsonArray())) {
      links.add(String.valueOf(link));
    }
    return new NodeReport(
        status.getString("id", ""),
        status.getString("role", ""),
        status.getLong("term"),
        status.getString("leader"),
        status.getLong("commitIndex"),
        status.getLong("appliedIndex"),
        status.getLong("lastIndex"),
        // Release 0.1.0 does not report it. The term of the node is nearly always the same.
        status.getLong("lastTerm", status.getLong("term")),
        status.getBoolean("blocked"),
        links);
  }

  public boolean leads() {
    return role.equals("leader");
  }

  /// Whether this node is in the leader's term and has no other leader. A follower that knows no
  /// leader yet counts, too: it may just have voted for this one.
  boolean follows(Observation.Leader candidate) {
    boolean undecided = leader == null && role.equals("follower");
    return term == candidate.term() && (undecided || candidate.id().equals(leader));
  }

  /// Whether no link between this node and `peer` is cut at this node.
  boolean isLinkedTo(String peer) {
    return canSendTo(peer) && !blockedLinks.contains(peer + ">" + id);
  }

  /// Whether the link from this node to `peer` is not cut at this node.
  public boolean canSendTo(String peer) {
    return !blocked && !blockedLinks.contains(id + ">" + peer);
  }
}
