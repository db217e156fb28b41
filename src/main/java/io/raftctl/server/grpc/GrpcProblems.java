package io.raftctl.server.grpc;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.EtcdError;
import io.raftctl.api.Problem;
import io.raftctl.service.ClientApi;
import io.raftctl.service.RequestException;
import io.raftctl.transport.grpc.NodeRefusal;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Converts problems to statuses of gRPC, and the statuses of other nodes back.
public final class GrpcProblems {
  /// The code in [NodeRefusal] of an error of etcd.
  private static final String ETCD = "etcd";

  private static final String ETCD_PREFIX = "etcdserver: ";

  private GrpcProblems() {}

  /// @param failure a problem, or a status that an API has made itself
  public static StatusRuntimeException encode(Throwable failure, ClientApi api) {
    return encode(failure, api, false);
  }

  /// @param isRecent whether the client is one of etcd 3.5 or later. It asks another node only if a
  ///   learner's refusal has the code of its release
  static StatusRuntimeException encode(Throwable failure, ClientApi api, boolean isRecent) {
    if (RequestException.unwrap(failure) instanceof StatusRuntimeException made) {
      return made;
    }
    RequestException problem = RequestException.of(failure);
    EtcdError refusal = problem.refusal();
    if (refusal != null && api != ClientApi.RAFTCTL) {
      boolean hasNewCode = isRecent && refusal == EtcdError.NOT_FOR_LEARNERS;
      Status.Code code = hasNewCode ? Status.Code.FAILED_PRECONDITION : code(refusal.status());
      return NodeRefusal.refusal(
          code.toStatus().withDescription(ETCD_PREFIX + problem.problem().etcdText()), ETCD);
    }
    Status status =
        code(problem.code().grpcStatus()).toStatus().withDescription(problem.problem().line());
    return NodeRefusal.refusal(status, problem.code().text(), problem.hint(), problem.kind());
  }

  /// The code as the metrics of etcd name it, such as `NotFound`.
  public static String label(Status.Code code) {
    return switch (code) {
      case OK -> "OK";
      case CANCELLED -> "Canceled";
      default ->
          Stream.of(code.name().split("_"))
              .map(word -> word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT))
              .collect(Collectors.joining());
    };
  }

  /// A refusal as etcd writes it into the reply that cancels a watch.
  public static String cancelReason(EtcdError refusal) {
    return "rpc error: code = %s desc = %s%s"
        .formatted(label(code(refusal.status())), ETCD_PREFIX, refusal.text());
  }

  /// Reads the refusal of another node ([NodeRefusal#is]).
  ///
  /// @return a [RequestException], or the same status if it is an error of etcd without a
  ///   [EtcdError]
  public static RuntimeException decode(StatusRuntimeException error) {
    String line = String.valueOf(error.getStatus().getDescription());
    String code = NodeRefusal.code(error);
    if (code.equals(ETCD)) {
      String reason = line.substring(line.startsWith(ETCD_PREFIX) ? ETCD_PREFIX.length() : 0);
      EtcdError refusal = EtcdError.find(reason);
      if (refusal == null) {
        return error;
      }
      Problem usual = refusal.problem();
      return new RequestException(
          usual.explainedAs(usual.code(), reason, usual.hint()).knownAs(refusal, reason));
    }
    Problem problem = NodeRefusal.problem(error, ErrorCode.of(code), line);
    EtcdError refusal = EtcdError.find(problem.message());
    return new RequestException(
        refusal == null ? problem : problem.knownAs(refusal, refusal.text()),
        NodeRefusal.kind(error));
  }

  private static Status.Code code(EtcdError.Status status) {
    return Status.Code.valueOf(status.name());
  }
}
