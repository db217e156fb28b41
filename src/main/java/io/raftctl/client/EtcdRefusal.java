package io.raftctl.client;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.EtcdError;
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

  /// The reason for which a node has cancelled a watch.
  public static Problem denied(String text) {
    return of(7, text);
  }

  /// @param code the status code of gRPC
  private static Problem of(int code, String text) {
    String etcdText = text.replaceFirst("^(rpc error: code = [A-Za-z]+ desc = )?etcdserver: ", "");
    String message = etcdText.replaceFirst("^mvcc: ", "");
    EtcdError refusal = EtcdError.find(etcdText);
    Problem problem =
        switch (refusal) {
          case USER_EMPTY, WRONG_PASSWORD ->
              new Problem(ErrorCode.DENIED, message, "check --user and --password-file");
          // The message of etcd does not say which permission is missing.
          case PERMISSION_DENIED ->
              new Problem(
                  ErrorCode.DENIED,
                  "this certificate, token or user does not allow the request",
                  "use another one, or keys that it is allowed to use");
          // A leader of 0.7.0 has no revisions while a member holds back their format.
          case NOT_CAPABLE -> new Problem(ErrorCode.NOT_FOUND, message, "");
          case COMPACTED ->
              new Problem(
                  ErrorCode.NEGATIVE, "the revision was compacted", "read a newer revision");
          case null, default -> byStatus(code, message);
        };
    return problem.knownAs(refusal, etcdText);
  }

  private static Problem byStatus(int code, String message) {
    return switch (code) {
      case 3 -> new Problem(ErrorCode.INVALID, message, "docs/use/etcd.md describes the requests");
      case 4, 14 -> Problem.unavailable(message, "");
      case 5, 9 -> new Problem(ErrorCode.NEGATIVE, message, "");
      case 7, 16 -> new Problem(ErrorCode.DENIED, message, "see 'raftctl token --help'");
      case 8 -> new Problem(ErrorCode.TOO_LARGE, message, "");
      case 11 ->
          new Problem(
              ErrorCode.NEGATIVE,
              "the revision does not exist yet",
              "use --revision 0 for the newest");
      default -> new Problem(ErrorCode.FAILED, message, "check the node with 'raftctl status'");
    };
  }
}
