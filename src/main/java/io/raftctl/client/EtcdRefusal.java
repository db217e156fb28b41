package io.raftctl.client;

import io.raftctl.api.ErrorCode;
import io.raftctl.api.Problem;

/// Translates the errors of etcd's JSON gateway (docs/use/etcd.md).
final class EtcdRefusal {
  private EtcdRefusal() {}

  /// The error of a request that may safely arrive twice.
  ///
  /// @param code the status code of gRPC
  static ClusterException of(int code, String text) {
    String message =
        text.replaceFirst("^(rpc error: code = [A-Za-z]+ desc = )?etcdserver: (mvcc: )?", "");
    return switch (code) {
      case 3 ->
          new ClusterException(
              new Problem(ErrorCode.INVALID, message, "docs/use/etcd.md describes the requests"));
      case 4, 14 ->
          message.startsWith("not capable") // A member of an earlier release prevents it.
              ? new ClusterException(new Problem(ErrorCode.NOT_FOUND, message, ""))
              : new RetryableException(message, "", null);
      case 5, 9 -> ClusterException.negative(message, "");
      case 8 -> new ClusterException(new Problem(ErrorCode.TOO_LARGE, message, ""));
      case 11 ->
          message.contains("compacted")
              ? ClusterException.negative("the revision was compacted", "read a newer revision")
              : ClusterException.negative(
                  "the revision does not exist yet", "use --revision 0 for the newest");
      case 7, 16 -> denied(message);
      default -> ClusterException.local(message, "check the node with 'raftctl status'");
    };
  }

  /// Adds a hint, because etcd's message does not say which permission is missing.
  private static ClusterException denied(String message) {
    return message.equals("permission denied")
        ? ClusterException.denied(
            "this certificate or token does not allow the request",
            "use another one, or keys that begin with its prefix")
        : ClusterException.denied(message, "see 'raftctl token --help'");
  }
}
