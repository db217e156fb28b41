package io.raftctl.client;

import com.grack.nanojson.JsonArray;
import com.grack.nanojson.JsonObject;
import io.raftctl.api.Json;
import io.raftctl.client.wire.Endpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The status of one node. A node that did not answer has an id, perhaps an address, and null
/// elsewhere.
///
/// @param json all fields of the status (docs/use/http.md), also those that have no method here
public record NodeView(JsonObject json) {
  public String id() {
    return json.getString("id", "?");
  }

  public @Nullable String address() {
    return json.getString("address");
  }

  /// `leader`, `follower`, `candidate`, `pre-candidate` or `learner`.
  public @Nullable String role() {
    return json.getString("role");
  }

  public @Nullable Long commitIndex() {
    return Json.number(json, "commitIndex");
  }

  /// The first entry of its log; earlier ones are in a snapshot.
  public @Nullable Long firstIndex() {
    return Json.number(json, "firstIndex");
  }

  /// Whether all links of the node are cut on request.
  boolean blocked() {
    return json.getBoolean("blocked", false);
  }

  /// The entries that its disk has lost, in a line; null if there are none.
  public @Nullable String damage() {
    return json.getString("damage");
  }

  public boolean reachable() {
    return json.getBoolean("reachable", false);
  }

  /// The round-trip time to each peer, by the peer's id.
  public SortedMap<String, Long> roundTripMicros() {
    TreeMap<String, Long> micros = new TreeMap<>();
    JsonObject peers = json.getObject("roundTripMicros", new JsonObject());
    peers.forEach(
        (peer, value) -> {
          if (value instanceof Number time) {
            micros.put(peer, time.longValue());
          }
        });
    return micros;
  }

  /// The newest version of the formats that it understands; null if the node does not answer, or if
  /// this status comes from a node of release 0.1.0.
  @Nullable Long formats() {
    return Json.number(json, "formats");
  }

  /// The members of an older release, if this node leads.
  List<String> membersWithOldFormats() {
    return json.getArray("membersWithOldFormats", new JsonArray()).stream()
        .map(String::valueOf)
        .toList();
  }

  /// The program that is the state machine, and its health; null if the state machine is built in.
  public @Nullable String program() {
    return json.getString("program");
  }

  /// The unusual conditions of this node, in a line each. If the state machine is a program, its
  /// state is always among them.
  public List<String> conditions() {
    List<String> lines = new ArrayList<>();
    if (damage() != null) {
      lines.add("disk of " + id() + ": " + damage());
    }
    if (json.getBoolean("diskFull", false)) {
      lines.add("disk of " + id() + ": it is full; the node takes no commands");
    }
    if (json.getBoolean("memoryFull", false)) {
      lines.add(
          "memory of "
              + id()
              + ": it is full or at its quota; the node takes at most commands that free some, such"
              + " as deletions");
    }
    if (json.has("awaitedTerms")) {
      lines.add(
          "node %s has lost its term and vote; it does not vote or commit until %s"
              .formatted(
                  id(),
                  json.getArray("awaitedTerms", new JsonArray()).isEmpty()
                      ? "it gets a snapshot in place of its lost one"
                      : nodes("awaitedTerms") + " answer"));
    }
    if (!blocked() && !listed("blockedLinks").isEmpty()) {
      lines.add("links of %s: cut on request: %s".formatted(id(), listed("blockedLinks")));
    }
    if (json.has("undropped")) {
      lines.add(
          "node %s does not drop the packets of %s yet; their links are cut inside the process"
              .formatted(id(), nodes("undropped")));
    }
    if (program() != null) {
      lines.add("program of " + id() + ": " + program());
    }
    return lines;
  }

  private String nodes(String field) {
    return "nodes " + listed(field);
  }

  private String listed(String field) {
    return json.getArray(field, new JsonArray()).stream()
        .map(String::valueOf)
        .collect(Collectors.joining(", "));
  }

  /// The address at which the cluster reaches it.
  Endpoint endpoint() throws ClusterException {
    String address = address();
    if (address == null) {
      throw ClusterException.unavailable(
          "the address of node " + id() + " is not known", "see 'raftctl status'");
    }
    try {
      return Endpoint.parse(address);
    } catch (IllegalArgumentException e) {
      throw ClusterException.unavailable(
          "node " + id() + " has a wrong address: " + e.getMessage(), "see 'raftctl member ls'");
    }
  }

  boolean hasRole(String name) {
    return name.equals(role());
  }
}
