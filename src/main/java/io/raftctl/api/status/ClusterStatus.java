package io.raftctl.api.status;

import com.grack.nanojson.JsonArray;
import com.grack.nanojson.JsonObject;
import io.raftctl.api.Address;
import io.raftctl.api.Json;
import io.raftctl.api.JsonData;
import io.raftctl.raft.role.NodeRole;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The status of the whole cluster, as one node has collected it from the others. Its JSON is the
/// answer to `GET /v1/cluster` (docs/reference/http.md).
///
/// @param cluster the cluster's id
/// @param leader the leader by [Observation#leader()], or null
/// @param term the term of the leader, or the highest term of any node if there is no leader
/// @param nodes all members, in the order of their ids
public record ClusterStatus(String cluster, @Nullable String leader, long term, List<Row> nodes) {
  /// @param address the address at which the cluster reaches the node; null if it is not known
  /// @param report null if the node did not answer
  /// @param lag the number of committed entries that the node has yet to apply
  public record Row(String id, @Nullable String address, @Nullable NodeReport report, long lag) {
    public boolean reachable() {
      return report != null;
    }

    /// The address at which the node serves clients; null if it is not known.
    public @Nullable String endpoint() {
      List<String> urls = report == null ? List.of() : report.details().names().clientUrls();
      return Address.ofFirstUrl(urls).map(Address::toString).orElse(address);
    }

    /// The cluster and its leader are named once for all rows.
    public JsonObject json() {
      JsonObject json = report == null ? NodeReport.jsonOfSilentNode() : report.json();
      json.remove("cluster");
      json.remove("leader");
      json.put("id", id);
      json.put("address", address);
      json.put("lag", report == null ? null : lag);
      json.put("reachable", report != null);
      return json;
    }
  }

  public ClusterStatus {
    nodes = List.copyOf(nodes);
  }

  /// @param addresses the addresses of all members, in the order of their ids
  public static ClusterStatus of(String cluster, Map<String, String> addresses, Observation seen) {
    long committed = seen.answers().stream().mapToLong(NodeReport::commitIndex).max().orElse(0);
    long termMax = seen.answers().stream().mapToLong(NodeReport::term).max().orElse(0);
    List<Row> rows = new ArrayList<>();
    addresses.forEach((id, address) -> {
      NodeReport report = seen.node(id).orElse(null);
      long lag = report == null ? 0 : Math.max(0, committed - report.appliedIndex());
      rows.add(new Row(id, address, report, lag));
    });
    return seen.leader()
        .map(leader -> new ClusterStatus(cluster, leader.id(), leader.term(), rows))
        .orElse(new ClusterStatus(cluster, null, termMax, rows));
  }

  /// Null if the JSON is not such an object.
  public static @Nullable ClusterStatus of(JsonObject json) {
    List<JsonObject> nodes = Json.objects(json, "nodes");
    if (nodes == null) {
      return null;
    }
    String leader = json.getString("leader");
    List<Row> rows = new ArrayList<>();
    for (JsonObject node : nodes) {
      node.put("leader", leader);
      NodeReport report = node.getBoolean("reachable") ? NodeReport.of(node) : null;
      rows.add(
          new Row(
              node.getString("id", "?"), node.getString("address"), report, node.getLong("lag")));
    }
    return new ClusterStatus(json.getString("cluster", ""), leader, json.getLong("term"), rows);
  }

  public JsonObject json() {
    return JsonData.of("cluster", cluster)
        .and("leader", leader)
        .and("term", term)
        .and("nodes", new JsonArray(nodes.stream().map(Row::json).toList()));
  }

  public Optional<Row> node(String id) {
    return nodes.stream().filter(node -> node.id().equals(id)).findFirst();
  }

  public List<String> ids() {
    return nodes.stream().map(Row::id).toList();
  }

  /// The reports of the nodes that answered.
  public List<NodeReport> reports() {
    return nodes.stream().flatMap(node -> Stream.ofNullable(node.report())).toList();
  }

  /// The reports, for conclusions from them. A node that did not answer counts as a voter that may
  /// be running.
  public Observation observation() {
    TreeSet<String> voters = new TreeSet<>(ids());
    TreeSet<String> silent = new TreeSet<>(ids());
    for (NodeReport report : reports()) {
      silent.remove(report.id());
      if (report.role() == NodeRole.LEARNER) {
        voters.remove(report.id());
      }
    }
    return new Observation(voters, reports(), silent);
  }

  /// Names the nodes of an earlier release, as in "node 2 runs an earlier release". Empty if there
  /// are none. The cluster uses new formats once they are upgraded.
  public String earlierReleases() {
    long newest = reports().stream().mapToLong(ClusterStatus::formats).max().orElse(0);
    Stream<NodeReport> earlier = reports().stream().filter(node -> formats(node) < newest);
    return sentence(
        earlier.map(NodeReport::id).toList(), "runs an earlier release", "run an earlier release");
  }

  /// Names the members that are down and hold back new formats, as in "node 3 is down". Empty if
  /// there are none.
  public String downWithOldFormats() {
    List<String> named =
        reports().stream()
            .flatMap(node -> node.details().formats().membersWithOldFormats().stream())
            .toList();
    Stream<String> down = nodes.stream().filter(node -> !node.reachable()).map(Row::id);
    return sentence(down.filter(named::contains).toList(), "is down", "are down");
  }

  private static String sentence(List<String> ids, String ofOne, String ofSeveral) {
    return switch (ids.size()) {
      case 0 -> "";
      case 1 -> "node " + ids.getFirst() + " " + ofOne;
      default -> "nodes " + String.join(", ", ids) + " " + ofSeveral;
    };
  }

  private static long formats(NodeReport node) {
    return node.details().formats().newest();
  }
}
