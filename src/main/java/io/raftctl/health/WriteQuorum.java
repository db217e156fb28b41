package io.raftctl.health;

import io.raftctl.api.Amounts;
import io.raftctl.api.status.NodeReport;
import io.raftctl.health.Duty.Consequence;
import io.raftctl.raft.quorum.Voters;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decides by the progress of the nodes whether writes commit, and how many more nodes can fail.
public final class WriteQuorum {
  private final ClusterHealth cluster;
  private final Voters<String> voters;

  /// The leader of the latest term that has one, as far as a node that reaches it knows.
  private final @Nullable String leader;

  WriteQuorum(ClusterHealth cluster) {
    this.cluster = cluster;
    Optional<Measurements> newest =
        cluster.nodes().stream()
            .filter(node -> !node.measurements().voters().isEmpty())
            .max(Comparator.comparing(NodeHealth::status, NodeReport.NEWEST_LOG_LAST))
            .map(NodeHealth::measurements);
    List<String> current =
        newest.map(Measurements::voters).orElse(List.copyOf(cluster.members().keySet()));
    List<String> oldVoters = newest.map(Measurements::oldVoters).orElse(List.of());
    this.voters = new Voters<>(current, oldVoters);
    this.leader =
        cluster.nodes().stream()
            .filter(this::knowsLeader)
            .map(NodeHealth::status)
            .max(Comparator.comparingLong(NodeReport::term))
            .map(NodeReport::leader)
            .orElse(null);
  }

  private boolean knowsLeader(NodeHealth node) {
    String named = node.status().leader();
    return named != null
        && cluster.node(named).map(it -> it.status().leads()).orElse(node.failureTo(named) == null);
  }

  public @Nullable String leader() {
    return leader;
  }

  /// Whether a write that adds data would be committed and applied now.
  public boolean writesWork() {
    return obstacle().isEmpty();
  }

  private String obstacle() {
    if (leader == null) {
      return "there is no leader";
    }
    NodeHealth leading = cluster.node(leader).orElse(null);
    if (leading != null && (leading.measurements().alarm() || !canLead(leading))) {
      return "the leader, node %s, cannot accept them".formatted(leader);
    }
    if (!voters.hasQuorum(this::storesEntries)) {
      return voters.isJoint()
          ? "they need a majority of the old voters and one of the new, and do not reach both"
          : "they reach %d of %d voters, and need %d"
              .formatted(
                  working().size(), voters.current().size(), Voters.majorityOf(voters.current()));
    }
    long stalledMillis =
        leading == null
            ? 0
            : leading.measurements().report(Duty.COMMIT).map(DutyReport::millis).orElse(0L);
    return stalledMillis > 0
        ? "no entry has been committed for " + Amounts.millis(stalledMillis)
        : "";
  }

  private static boolean canLead(NodeHealth node) {
    NodeReport.Details details = node.status().details();
    return !details.storage().diskFull()
        && !details.storage().memoryFull()
        && !node.measurements().has(Consequence.ANSWERS_NOTHING);
  }

  private List<String> working() {
    return Stream.concat(voters.current().stream(), voters.outgoing().stream())
        .distinct()
        .filter(this::storesEntries)
        .toList();
  }

  private boolean storesEntries(String voter) {
    Optional<NodeHealth> own = cluster.node(voter);
    if (leader == null
        || !cluster.areLinked(leader, voter)
        || own.filter(it -> !canStore(it)).isPresent()) {
      return false;
    }
    return cluster
        .node(leader)
        .flatMap(node -> node.peer(voter))
        .map(peer -> !peer.replication().silent() && !PeerFindings.lags(peer.replication()))
        .orElse(leader.equals(own.map(node -> node.status().leader()).orElse(voter)));
  }

  /// A follower accepts entries until nine tenths of its heap are in use.
  static boolean canStore(NodeHealth node) {
    Measurements.Space space = node.measurements().space();
    return !node.status().details().storage().diskFull()
        && node.status().details().storage().awaitedTerms() == null
        && !node.measurements().has(Consequence.STORES_NOTHING)
        && 10 * space.heapUsedBytes() <= 9 * space.heapBytes();
  }

  /// How many more nodes can fail, whichever they are; 0 if writes do not work.
  public int failureTolerance() {
    if (leader == null || !writesWork()) {
      return 0;
    }
    List<String> prompt = working().stream().filter(this::isPrompt).toList();
    if (!prompt.stream().allMatch(id -> cluster.node(id).map(WriteQuorum::canLead).orElse(true))) {
      return 0; // Such a follower may win the next election.
    }
    return failureTolerance(voters, prompt, leader, cluster::areLinked);
  }

  /// Whether commits would go on at their usual speed if they depended on this voter. One that
  /// gives no report may be stopping.
  private boolean isPrompt(String voter) {
    boolean runs =
        cluster.node(voter).stream()
            .anyMatch(it ->
                !it.measurements().has(Consequence.DELAYS_COMMITS)
                    && !cluster.needsSnapshot(it)
                    && !it.status().details().state().equals("stopping"));
    return runs
        && cluster.node(Objects.requireNonNull(leader)).stream()
            .noneMatch(node ->
                node.peer(voter).filter(it -> PeerFindings.losesPackets(node, it)).isPresent());
  }

  /// The number of failures that leave a quorum, and a successor of the leader that reaches it. If
  /// several links are cut, the true number can be higher, but never lower.
  ///
  /// @param working the nodes that store the leader's entries
  public static <T> int failureTolerance(
      Voters<T> voters, List<T> working, T leader, BiPredicate<T, T> areLinked) {
    List<T> successors =
        working.stream().filter(id -> voters.contains(id) && !id.equals(leader)).toList();
    List<Integer> spares =
        successors.stream()
            .map(id -> voters.spare(it -> successors.contains(it) && areLinked.test(id, it)))
            .toList();
    for (int failures = voters.spare(working::contains); failures > 0; failures--) {
      // A leader that has removed itself steps down without a failure.
      int besidesLeader = voters.contains(leader) ? failures - 1 : failures;
      if (spares.stream().filter(spare -> spare >= besidesLeader).count() > besidesLeader) {
        return failures;
      }
    }
    return 0;
  }

  /// The result in one sentence.
  public String summary() {
    if (!writesWork()) {
      return "Writes do not work: " + obstacle() + ".";
    }
    int spare = failureTolerance();
    return "Node %s leads: writes work, %s can fail."
        .formatted(
            leader,
            spare == 0
                ? "but no more nodes"
                : spare == 1 ? "and 1 more node" : "and " + spare + " more nodes");
  }
}
