package io.raftctl.health;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.JsonData;
import java.util.Locale;
import java.util.stream.Stream;

/// The reason why a node cannot reach a peer.
///
/// @param detail a clause about the peer, such as "it refuses connections"
public record LinkFailure(Cause cause, String detail) {
  public static final LinkFailure NO_ANSWER = new LinkFailure(Cause.TIMEOUT, "it does not answer");

  /// The most specific cause comes first.
  public enum Cause {
    /// One of the nodes has the wrong cluster, id or data directory.
    IDENTITY,
    /// The peer refuses this node, whose certificate belongs to somebody else.
    CERTIFICATE,
    TLS,
    DNS,
    OTHER_SERVER,
    REFUSED,
    TIMEOUT,
    BROKEN;

    String word() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  JsonObject json() {
    return JsonData.of("cause", cause.word()).and("detail", detail);
  }

  static LinkFailure of(JsonObject json) {
    Cause cause =
        Stream.of(Cause.values())
            .filter(it -> it.word().equals(json.getString("cause")))
            .findFirst()
            .orElse(Cause.BROKEN);
    return new LinkFailure(cause, json.getString("detail", ""));
  }
}
