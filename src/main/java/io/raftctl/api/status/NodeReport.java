package io.raftctl.api.status;

import com.grack.nanojson.JsonArray;
import com.grack.nanojson.JsonObject;
import io.raftctl.api.CommandSize;
import io.raftctl.api.Json;
import io.raftctl.raft.role.NodeRole;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The status of one node, as the node reports it. Its JSON is the answer to `GET /v1/status`
/// (docs/reference/http.md).
///
/// @param leader the leader of `term` as far as the node knows, or null; a leader names itself
/// @param lastTerm the term of the last entry; 0 for an empty log
/// @param blocked whether all links of the node are cut
/// @param blockedLinks the single directions that are cut at this node, each as `FROM>TO`
public record NodeReport(
    String id,
    NodeRole role,
    long term,
    @Nullable String leader,
    long commitIndex,
    long appliedIndex,
    long lastIndex,
    long lastTerm,
    boolean blocked,
    Set<String> blockedLinks,
    Details details) {
  /// Sorts the node with the newest log last, which would win an election (§5.4.1). Its list of
  /// members counts for the cluster.
  public static final Comparator<NodeReport> NEWEST_LOG_LAST =
      // The start-up cache holds this lambda, but not those in the methods of Comparator.
      (one, other) ->
          one.lastTerm != other.lastTerm
              ? Long.compare(one.lastTerm, other.lastTerm)
              : Long.compare(one.lastIndex, other.lastIndex);

  /// The parts of the status that do not decide who leads. A text is empty if it does not apply.
  ///
  /// @param state the state in the node's lifecycle
  /// @param program the state of the program that is the state machine
  /// @param commandBytesMax the size of the largest command that the node accepts
  /// @param conflicts the wrong data directories and other clusters that the node has met
  public record Details(
      Names names,
      String state,
      Storage storage,
      String program,
      Formats formats,
      Links links,
      int commandBytesMax,
      List<String> conflicts) {
    /// For a report without details, such as that of a simulated node.
    public static final Details NONE = of(new JsonObject());

    private static Details of(JsonObject json) {
      TreeMap<String, Long> roundTrips = new TreeMap<>();
      for (Map.Entry<String, Object> peer :
          json.getObject("roundTripMicros", new JsonObject()).entrySet()) {
        if (peer.getValue() instanceof Number micros) {
          roundTrips.put(peer.getKey(), micros.longValue());
        }
      }
      return new Details(
          new Names(
              json.getString("cluster", ""),
              json.getString("address", ""),
              json.getString("name", ""),
              Json.texts(json, "clientUrls")),
          json.getString("state", ""),
          new Storage(
              json.getLong("firstIndex", 1),
              json.getLong("snapshotIndex"),
              json.getString("damage", ""),
              json.getBoolean("diskFull"),
              json.getBoolean("memoryFull"),
              json.has("awaitedTerms") ? Json.texts(json, "awaitedTerms") : null),
          json.getString("program", ""),
          new Formats(json.getLong("formats"), Json.texts(json, "membersWithOldFormats")),
          new Links(Json.texts(json, "undropped"), json.getLong("droppedByFault"), roundTrips),
          json.getInt("maxRequestBytes", CommandSize.DEFAULT_BYTES_MAX),
          Json.texts(json, "conflicts"));
    }
  }

  /// @param name the name that clients of etcd see
  public record Names(String cluster, String address, String name, List<String> clientUrls) {}

  /// @param firstIndex the first entry of the log; earlier ones are in a snapshot
  /// @param damage the entries that the node's disk has lost; empty if there are none
  /// @param awaitedTerms the nodes that must report their terms before this node votes again,
  ///   because its own term and vote are lost; null if it has them
  public record Storage(
      long firstIndex,
      long snapshotIndex,
      String damage,
      boolean diskFull,
      boolean memoryFull,
      @Nullable List<String> awaitedTerms) {}

  /// @param newest the newest version of the formats that the node understands
  /// @param membersWithOldFormats the members that hold back new formats
  public record Formats(long newest, List<String> membersWithOldFormats) {}

  /// @param undropped the nodes whose packets still pass, although this node is blocked
  /// @param droppedByFault the number of messages that were dropped at a cut link
  public record Links(
      List<String> undropped, long droppedByFault, SortedMap<String, Long> roundTripMicros) {}

  /// Whether the JSON is the status of a node.
  public static boolean isStatus(JsonObject json) {
    return json.has("id") && json.has("role");
  }

  public static NodeReport of(JsonObject json) {
    return new NodeReport(
        json.getString("id", "?"),
        NodeRole.of(json.getString("role", "")),
        json.getLong("term"),
        json.getString("leader"),
        json.getLong("commitIndex"),
        json.getLong("appliedIndex"),
        json.getLong("lastIndex"),
        json.getLong("lastTerm"),
        json.getBoolean("blocked"),
        new TreeSet<>(Json.texts(json, "blockedLinks")),
        Details.of(json));
  }

  /// Fields for unusual conditions are left out while they do not apply.
  public JsonObject json() {
    JsonObject json = new JsonObject();
    json.put("cluster", details.names.cluster);
    json.put("id", id);
    json.put("address", details.names.address);
    json.put("role", role.text());
    putIf(!details.state.isEmpty(), "state", details.state, json);
    json.put("term", term);
    json.put("commitIndex", commitIndex);
    json.put("appliedIndex", appliedIndex);
    json.put("lastIndex", lastIndex);
    putIf(details.formats.newest > 0, "lastTerm", lastTerm, json); // Unknown without formats.
    json.put("firstIndex", details.storage.firstIndex);
    json.put("snapshotIndex", details.storage.snapshotIndex);
    putIf(!details.program.isEmpty(), "program", details.program, json);
    putIf(!details.storage.damage.isEmpty(), "damage", details.storage.damage, json);
    putIf(details.storage.diskFull, "diskFull", true, json);
    putIf(details.storage.memoryFull, "memoryFull", true, json);
    json.put("blocked", blocked);
    json.put("leader", leader);
    json.put("blockedLinks", new JsonArray(new TreeSet<>(blockedLinks)));
    if (details.storage.awaitedTerms != null) {
      json.put("rejoining", true);
      json.put("awaitedTerms", new JsonArray(details.storage.awaitedTerms));
    }
    putIfAny("membersWithOldFormats", details.formats.membersWithOldFormats, json);
    json.put("formats", details.formats.newest);
    putIfAny("undropped", details.links.undropped, json);
    json.put("droppedByFault", details.links.droppedByFault);
    JsonObject roundTrips = new JsonObject(details.links.roundTripMicros);
    putIf(!roundTrips.isEmpty(), "roundTripMicros", roundTrips, json);
    putIf(!details.names.name.isEmpty(), "name", details.names.name, json);
    putIfAny("clientUrls", details.names.clientUrls, json);
    int bytesMax = details.commandBytesMax;
    putIf(bytesMax != CommandSize.DEFAULT_BYTES_MAX, "maxRequestBytes", bytesMax, json);
    putIfAny("conflicts", details.conflicts, json);
    return json;
  }

  /// The fields that every status has, all null, for a node that did not answer.
  static JsonObject jsonOfSilentNode() {
    JsonObject json = of(new JsonObject(Map.of("formats", 1))).json();
    json.replaceAll((_, _) -> null);
    return json;
  }

  private static void putIf(boolean applies, String field, Object value, JsonObject json) {
    if (applies) {
      json.put(field, value);
    }
  }

  private static void putIfAny(String field, List<String> values, JsonObject json) {
    putIf(!values.isEmpty(), field, new JsonArray(values), json);
  }

  /// The unusual conditions of this node, in a line each. If the state machine is a program, its
  /// state is always among them.
  public List<String> conditions() {
    List<String> lines = new ArrayList<>();
    // The role and the indexes already show the other states.
    if (List.of("loading", "stopping", "halted").contains(details.state)) {
      lines.add("node " + id + " is " + details.state);
    }
    if (!details.storage.damage.isEmpty()) {
      lines.add("disk of " + id + ": " + details.storage.damage);
    }
    if (details.storage.diskFull) {
      lines.add("disk of " + id + ": it is full; the node takes no commands");
    }
    if (details.storage.memoryFull) {
      lines.add(
          "memory of "
              + id
              + ": it is full or at its quota; the node takes at most commands that free some, such"
              + " as deletions");
    }
    if (details.storage.awaitedTerms != null) {
      lines.add(
          "node %s has lost its term and vote; it does not vote or commit until %s"
              .formatted(
                  id,
                  details.storage.awaitedTerms.isEmpty()
                      ? "it gets a snapshot in place of its lost one"
                      : "nodes " + String.join(", ", details.storage.awaitedTerms) + " answer"));
    }
    details.conflicts.forEach(conflict -> lines.add("node " + id + ": " + conflict));
    if (!blocked && !blockedLinks.isEmpty()) {
      lines.add("links of %s: cut on request: %s".formatted(id, String.join(", ", blockedLinks)));
    }
    if (!details.links.undropped.isEmpty()) {
      lines.add(
          ("node %s does not drop the packets of nodes %s yet;"
                  + " their links are cut inside the process")
              .formatted(id, String.join(", ", details.links.undropped)));
    }
    if (!details.program.isEmpty()) {
      lines.add("program of " + id + ": " + details.program);
    }
    return lines;
  }

  public boolean leads() {
    return role == NodeRole.LEADER;
  }

  /// Whether this node is in the leader's term and has no other leader. A follower that knows no
  /// leader yet counts, too: it may just have voted for this one.
  boolean follows(Observation.Leader candidate) {
    boolean undecided = leader == null && role == NodeRole.FOLLOWER;
    return term == candidate.term() && (undecided || candidate.id().equals(leader));
  }

  /// Whether no link between this node and `peer` is cut at this node.
  public boolean isLinkedTo(String peer) {
    return !blocked
        && !blockedLinks.contains(id + ">" + peer)
        && !blockedLinks.contains(peer + ">" + id);
  }
}
