package io.raftctl.health;

import com.grack.nanojson.JsonArray;
import com.grack.nanojson.JsonObject;
import io.raftctl.api.Amounts;
import io.raftctl.api.Json;
import io.raftctl.api.JsonData;
import io.raftctl.health.HealthFinding.Kind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The reports of a cluster's nodes, and the conclusions from them. Its JSON is the answer to `GET
/// /v1/health`.
///
/// @param members the addresses of all members, by id
/// @param nodes those that have answered
/// @param clientFailures the reasons why the asking client cannot connect to its endpoints: by the
///   id of the member, or by the endpoint if no member is known to have it
public record ClusterHealth(
    SortedMap<String, String> members,
    List<NodeHealth> nodes,
    SortedMap<String, String> clientFailures,
    Controls controls) {
  /// A failover takes the longest election timeout of the nodes that it needs.
  private static final int TIMEOUT_RATIO_MAX = 2;

  public ClusterHealth(SortedMap<String, String> members, List<NodeHealth> nodes) {
    this(members, nodes, Collections.emptySortedMap(), Controls.HOSTS);
  }

  public ClusterHealth {
    nodes = nodes.stream().sorted(Comparator.comparing(NodeHealth::id)).toList();
  }

  /// The same health, whose remedies name these controls.
  public ClusterHealth with(Controls others) {
    return new ClusterHealth(members, nodes, clientFailures, others);
  }

  public Optional<NodeHealth> node(String id) {
    return nodes.stream().filter(node -> node.id().equals(id)).findFirst();
  }

  /// Adds the members that only another node has reached, unless they belong to another cluster.
  public ClusterHealth completedBy(ClusterHealth other) {
    Stream<NodeHealth> added =
        other.nodes.stream()
            .filter(it -> members.containsKey(it.id()) && node(it.id()).isEmpty())
            .filter(it -> nodes.stream().allMatch(known -> accepts(known, it)));
    return new ClusterHealth(members, Stream.concat(nodes.stream(), added).toList());
  }

  private static boolean accepts(NodeHealth known, NodeHealth other) {
    LinkFailure failure = known.failureTo(other.id());
    return known
            .status()
            .details()
            .names()
            .cluster()
            .equals(other.status().details().names().cluster())
        && (failure == null || failure.cause() != LinkFailure.Cause.IDENTITY);
  }

  /// Whether a link between two nodes is cut on request.
  boolean isCut(String one, String other) {
    return node(one).stream().anyMatch(it -> !it.status().isLinkedTo(other))
        || node(other).stream().anyMatch(it -> !it.status().isLinkedTo(one));
  }

  boolean areLinked(String one, String other) {
    return one.equals(other)
        || (!isCut(one, other)
            && node(one).stream().allMatch(it -> it.failureTo(other) == null)
            && node(other).stream().allMatch(it -> it.failureTo(one) == null));
  }

  public WriteQuorum quorum() {
    return new WriteQuorum(this);
  }

  /// All problems, the likely causes first.
  public List<HealthFinding> findings() {
    List<HealthFinding> all = new ArrayList<>(LinkFindings.of(this));
    for (NodeHealth node : nodes) {
      for (HealthFinding finding : NodeFindings.of(node)) {
        if (all.stream().noneMatch(it -> repeats(finding, it)) && !hasKnownCause(node, finding)) {
          all.add(finding);
        }
      }
    }
    for (NodeHealth node : nodes) {
      if (node.measurements().voters().contains(node.id())
          && needsSnapshot(node)
          && all.stream().noneMatch(it -> node.id().equals(it.node()))) {
        all.add(awaitedSnapshot(node));
      }
    }
    if (nodes.stream().map(node -> node.measurements().version()).distinct().count() > 1) {
      all.add(mixedVersions());
    }
    mixedTimeouts().ifPresent(all::add);
    all.sort(Comparator.comparing(HealthFinding::kind));
    return all;
  }

  /// Whether the leader's log no longer has the node's next entry.
  boolean needsSnapshot(NodeHealth node) {
    String leader = node.status().leader();
    long next = node.status().lastIndex() + 1;
    return leader != null
        && node(leader).stream()
            .anyMatch(it -> next < it.status().details().storage().firstIndex());
  }

  private static HealthFinding awaitedSnapshot(NodeHealth node) {
    return new HealthFinding(
        Kind.LAGGING_FOLLOWER,
        node.id(),
        "Node %s is so far behind that it needs a snapshot.".formatted(node.id()),
        "Wait until it has received the snapshot.");
  }

  /// Several nodes may report the same problem of the cluster, or of one peer.
  private static boolean repeats(HealthFinding finding, HealthFinding earlier) {
    boolean isShared =
        finding.node() == null
            || finding.kind() == Kind.FREQUENT_RESTARTS
            || finding.kind() == Kind.PACKET_LOSS;
    return isShared
        && finding.kind() == earlier.kind()
        && (finding.node() == null || finding.node().equals(earlier.node()));
  }

  /// A node only sees that a peer is late. The peer may know why.
  private boolean hasKnownCause(NodeHealth reporter, HealthFinding finding) {
    String id = finding.node();
    Measurements own = id == null ? null : node(id).map(NodeHealth::measurements).orElse(null);
    if (id == null || own == null || id.equals(reporter.id())) {
      return false;
    }
    return switch (finding.kind()) {
      case STALLED_FOLLOWER, LAGGING_FOLLOWER ->
          !WriteQuorum.canStore(node(id).orElseThrow())
              || own.progress().slowSyncMillis() > 0
              || own.reports(Duty.RUN);
      case SLOW_LINK, PACKET_LOSS ->
          own.reports(Duty.RUN) || reporter.measurements().reports(Duty.RUN);
      default -> false;
    };
  }

  private HealthFinding mixedVersions() {
    String versions =
        nodes.stream()
            .map(node -> "node %s runs %s".formatted(node.id(), node.measurements().version()))
            .collect(Collectors.joining(", "));
    return new HealthFinding(
        Kind.MIXED_VERSIONS,
        null,
        "The releases differ: " + versions + ".",
        "Finish the upgrade. A rolling upgrade cannot skip a release (docs/operate/upgrades.md).");
  }

  private Optional<HealthFinding> mixedTimeouts() {
    List<NodeHealth> sorted =
        nodes.stream()
            .filter(node -> timeoutMillis(node) > 0) // A node that is loading reports none.
            .sorted(Comparator.comparingLong(ClusterHealth::timeoutMillis))
            .toList();
    if (sorted.isEmpty()
        || timeoutMillis(sorted.getLast())
            <= TIMEOUT_RATIO_MAX * timeoutMillis(sorted.getFirst())) {
      return Optional.empty();
    }
    return Optional.of(
        new HealthFinding(
            Kind.MIXED_TIMEOUTS,
            sorted.getLast().id(),
            ("The election timeout of node %s is %s, and that of node %s is %s. A failover can take"
                    + " the longer one.")
                .formatted(
                    sorted.getLast().id(),
                    Amounts.millis(timeoutMillis(sorted.getLast())),
                    sorted.getFirst().id(),
                    Amounts.millis(timeoutMillis(sorted.getFirst()))),
            "Start all nodes with the same --election-timeout."));
  }

  private static long timeoutMillis(NodeHealth node) {
    return node.measurements().progress().electionTimeoutMillis();
  }

  public JsonObject json() {
    WriteQuorum quorum = quorum();
    return JsonData.of("summary", quorum.summary())
        .and("writesWork", quorum.writesWork())
        .and("failureTolerance", quorum.failureTolerance())
        .and("leader", quorum.leader())
        .and("findings", new JsonArray(findings().stream().map(HealthFinding::json).toList()))
        .and("members", new JsonObject(members))
        .and("nodes", new JsonArray(nodes.stream().map(NodeHealth::json).toList()));
  }

  /// Null if the JSON is not such an object.
  public static @Nullable ClusterHealth of(JsonObject json) {
    List<JsonObject> nodes = Json.objects(json, "nodes");
    if (nodes == null || !nodes.stream().allMatch(NodeHealth::isHealth)) {
      return null;
    }
    SortedMap<String, String> members = new TreeMap<>();
    json.getObject("members", new JsonObject())
        .forEach((id, address) -> members.put(id, String.valueOf(address)));
    return new ClusterHealth(members, nodes.stream().map(NodeHealth::of).toList());
  }
}
