package io.raftctl.client;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.Json;
import io.raftctl.api.Problem;
import org.jspecify.annotations.Nullable;

/// Translates the errors of etcd's JSON gateway (docs/use/etcd.md).
public final class EtcdRefusal {
  private EtcdRefusal() {}

  /// The error of a request that may safely arrive twice; null if the JSON is no such error.
  public static @Nullable Problem of(JsonObject json) {
    JsonObject ofStream = json.getObject("error"); // The error of a stream has another form.
    JsonObject error = ofStream == null ? json : ofStream;
    Long code = Json.number(error, ofStream == null ? "code" : "grpc_code");
    return code == null ? null : of(code.intValue(), error.getString("message", ""));
  }

  /// @param code the status code of gRPC
  private static Problem of(int code, String text) {
    String message = withoutPrefix(text);
    return switch (code) {
      case 3 ->
          message.equals("user name is empty") || message.startsWith("authentication failed")
              ? new Problem(ErrorCode.DENIED, message, "check --user and --password-file")
              : new Problem(ErrorCode.INVALID, message, "docs/use/etcd.md describes the requests");
      case 4, 14 ->
          message.startsWith("not capable") // A member of an earlier release prevents it.
              ? new Problem(ErrorCode.NOT_FOUND, message, "")
              : Problem.unavailable(message, "");
      case 5, 9 -> new Problem(ErrorCode.NEGATIVE, message, "");
      case 8 -> new Problem(ErrorCode.TOO_LARGE, message, "");
      case 11 ->
          message.contains("compacted")
              ? new Problem(
                  ErrorCode.NEGATIVE, "the revision was compacted", "read a newer revision")
              : new Problem(
                  ErrorCode.NEGATIVE,
                  "the revision does not exist yet",
                  "use --revision 0 for the newest");
      case 7, 16 -> denied(text);
      default -> new Problem(ErrorCode.FAILED, message, "check the node with 'raftctl status'");
    };
  }

  /// Adds a hint, because etcd's message does not say which permission is missing.
  public static Problem denied(String text) {
    String message = withoutPrefix(text);
    if (message.equals("user name is empty")) {
      return of(3, text);
    }
    return message.equals("permission denied")
        ? new Problem(
            ErrorCode.DENIED,
            "this certificate, token or user does not allow the request",
            "use another one, or keys that begin with its prefix")
        : new Problem(ErrorCode.DENIED, message, "see 'raftctl token --help'");
  }

  private static String withoutPrefix(String text) {
    return text.replaceFirst("^(rpc error: code = [A-Za-z]+ desc = )?etcdserver: (mvcc: )?", "");
  }
}
