package io.raftctl.lab.testraft.network;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.Json;
import io.raftctl.lab.testraft.judge.Finding;
import io.raftctl.lab.testraft.wire.Packet;
import java.util.Collection;

/// A line on the standard output of a node.
///
/// @param number counts from 1, since the start of the node
public record Output(String node, long number, String line) {
  private static final int DEPTH_MAX = 64;

  /// @throws Finding if the line is not a message of Maelstrom's protocol
  JsonObject message() {
    JsonObject json = Json.object(line);
    if (json == null) {
      String advice =
          line.startsWith("{")
              ? "print each message as one line of JSON, from one thread at a time"
              : "print other text on standard error";
      throw refusal("is not a JSON object", advice);
    }
    if (!isFlat(json, DEPTH_MAX)) {
      throw refusal("has more than " + DEPTH_MAX + " levels", "nest less");
    }
    if (!json.isString("src") || !json.isString("dest") || json.getObject("body") == null) {
      throw refusal("is not a message", "give it the fields src, dest and body");
    }
    return json;
  }

  private static boolean isFlat(Object value, int levels) {
    Object inner = value instanceof JsonObject object ? object.values() : value;
    return !(inner instanceof Collection<?> parts)
        || (levels > 0 && parts.stream().allMatch(part -> isFlat(part, levels - 1)));
  }

  Finding refusal(String fault, String advice) {
    String act = "printed line %d, which %s: '%s'".formatted(number, fault, Packet.excerpt(line));
    return Finding.ofProtocol(node, act, advice);
  }
}
