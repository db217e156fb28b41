package io.raftctl.api;

import com.grack.nanojson.JsonObject;
import org.jspecify.annotations.Nullable;

/// The reason why a request or a command has failed, for people and for scripts.
///
/// @param message what happened, in one line
/// @param hint what to do next, in one line; may be empty
/// @param requestId the request that may yet be applied or was asked about, or null
/// @param leader with [ErrorCode#NOT_LEADER], the id of the leader; null if none is known
/// @param leaderAddress the address of this leader; null if it is unknown
/// @param etcdError the error that clients of etcd get for this problem; null if there is none
/// @param etcdText the text of that error, perhaps with a detail after a colon; otherwise empty
public record Problem(
    ErrorCode code,
    String message,
    String hint,
    @Nullable RequestId requestId,
    @Nullable String leader,
    @Nullable Address leaderAddress,
    @Nullable EtcdError etcdError,
    String etcdText) {
  public static final String HINT_OF_INVALID =
      "docs/use/http.md lists the requests and their fields";

  /// Clients recognize this message, because other problems have the same code.
  public static final String NOT_CAUGHT_UP =
      "this node has not caught up, so it may not know all tokens and users";

  public Problem(ErrorCode code, String message, String hint) {
    this(code, message, hint, null);
  }

  public Problem(ErrorCode code, String message, String hint, @Nullable RequestId requestId) {
    this(code, message, hint, requestId, null, null, null, "");
  }

  /// @param leader null if the node knows none
  public static Problem notLeader(
      String message, String hint, @Nullable String leader, @Nullable Address address) {
    return new Problem(ErrorCode.NOT_LEADER, message, hint, null, leader, address, null, "");
  }

  /// Reads the answer of a node; null if the JSON is no problem.
  public static @Nullable Problem fromJson(JsonObject json) {
    String code = json.getString("code");
    if (code == null) {
      return null;
    }
    EtcdError etcdError = EtcdError.ofWord(json.getString("reason", ""));
    return new Problem(
        ErrorCode.of(code),
        json.getString("message", code),
        json.getString("hint", ""),
        null, // A client knows the id of its request.
        json.getString("leader"),
        Address.endpointOrNull(json.getString("leaderAddress")),
        etcdError,
        etcdError == null ? "" : etcdError.text());
  }

  /// The problem as a node sends it (docs/reference/http.md).
  public JsonObject toJson() {
    JsonObject json = JsonData.of("code", code.text()).and("message", message).and("hint", hint);
    if (etcdError != null) {
      json.put("reason", etcdError.word());
    }
    if (requestId != null) {
      json.put("requestId", requestId.toString());
    }
    if (code == ErrorCode.NOT_LEADER) {
      json.put("leader", leader);
      json.put("leaderAddress", leaderAddress == null ? null : leaderAddress.toString());
    }
    return json;
  }

  /// The message and, after a semicolon, the hint.
  public String line() {
    return hint.isEmpty() ? message : message + "; " + hint;
  }

  /// Replaces control characters, so that text from another program stays one line and moves no
  /// cursor.
  public static String oneLine(String text) {
    StringBuilder line = new StringBuilder(text);
    for (int i = 0; i < line.length(); i++) {
      if (Character.isISOControl(line.charAt(i))) {
        line.setCharAt(i, ' ');
      }
    }
    return line.toString();
  }

  /// The problem in a line that ends with its hint, after the last semicolon.
  public static Problem of(ErrorCode code, String line) {
    return received(code, line, null);
  }

  /// Reads a [#line] that a node has sent.
  ///
  /// @param hint null if the node sends it only in the line, as the relay does
  public static Problem received(ErrorCode code, String line, @Nullable String hint) {
    int end = line.lastIndexOf("; " + (hint == null ? "" : hint));
    return end < 0 || "".equals(hint)
        ? new Problem(code, line, "")
        : new Problem(code, line.substring(0, end), line.substring(end + 2));
  }

  /// The same problem with this request id.
  public Problem about(RequestId request) {
    return new Problem(code, message, hint, request, leader, leaderAddress, etcdError, etcdText);
  }

  /// The same problem as an error of etcd, unless `error` is null.
  public Problem knownAs(@Nullable EtcdError error, String text) {
    return error == null
        ? this
        : new Problem(code, message, hint, requestId, leader, leaderAddress, error, text);
  }

  /// The same problem, which raftctl's own clients get with another code and in other words.
  public Problem explainedAs(ErrorCode ownCode, String ownMessage, String ownHint) {
    return new Problem(
        ownCode, ownMessage, ownHint, requestId, leader, leaderAddress, etcdError, etcdText);
  }

  public Problem withCode(ErrorCode other) {
    return explainedAs(other, message, hint);
  }

  /// The same problem with this hint, if it has none of its own.
  public Problem orHint(String other) {
    return hint.isEmpty() ? explainedAs(code, message, other) : this;
  }

  /// The problem of a command that is larger than this limit.
  public static Problem tooLarge(int bytesMax) {
    String mebibytes = String.valueOf(Math.round(bytesMax * 10.0 / (1 << 20)) / 10.0);
    String size =
        "the command is larger than %d bytes (%s MiB)"
            .formatted(bytesMax, mebibytes.replace(".0", ""));
    return new Problem(ErrorCode.TOO_LARGE, size, "split it into smaller commands");
  }

  public static Problem unavailable(String message, String hint) {
    return new Problem(ErrorCode.UNAVAILABLE, message, hint);
  }
}
