package io.raftctl.health;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.status.NodeReport;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Everything that one node reports about its health.
public record NodeHealth(NodeReport status, Measurements measurements) {
  public String id() {
    return status.id();
  }

  /// Whether the node's release reports measurements.
  public boolean isMeasured() {
    return !measurements.version().isEmpty();
  }

  Optional<Measurements.Peer> peer(String id) {
    return measurements.peers().stream().filter(peer -> peer.id().equals(id)).findFirst();
  }

  @Nullable LinkFailure failureTo(String peer) {
    return peer(peer).map(it -> it.link().failure()).orElse(null);
  }

  /// The state of a program is left out, because it may quote replies.
  JsonObject json() {
    JsonObject json = status.json();
    json.remove("program");
    json.put("measurements", isMeasured() ? measurements.json() : null);
    return json;
  }

  static NodeHealth of(JsonObject json) {
    return new NodeHealth(
        NodeReport.of(json), Measurements.of(json.getObject("measurements", new JsonObject())));
  }
}
