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
    json.put("measurements", measurements.json());
    return json;
  }

  /// Whether the JSON is the health of a node.
  static boolean isHealth(JsonObject json) {
    return json.getObject("measurements", new JsonObject()).has("duties");
  }

  static NodeHealth of(JsonObject json) {
    return new NodeHealth(
        NodeReport.of(json), Measurements.of(json.getObject("measurements", new JsonObject())));
  }
}
