package io.raftctl.transport.grpc;

import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import org.jspecify.annotations.Nullable;

/// Marks refusals that come from a node.
///
/// If a proxy or a web server answers in place of a node, gRPC converts the HTTP status to one of
/// its own codes. Without the mark, HTTP status 403 would look like the refusal of a removed node.
public final class NodeRefusal {
  public static final Metadata.Key<String> CODE =
      Metadata.Key.of("raftctl-code", Metadata.ASCII_STRING_MARSHALLER);

  private NodeRefusal() {}

  /// A marked refusal.
  ///
  /// @param code the machine-readable code
  public static StatusRuntimeException refusal(Status status, String code) {
    Metadata trailers = new Metadata();
    trailers.put(CODE, code);
    return status.asRuntimeException(trailers);
  }

  /// Whether a node has sent this failure.
  public static boolean is(Throwable failure) {
    return !code(failure).isEmpty();
  }

  /// The machine-readable code of a refusal; empty if no node has sent it.
  public static String code(Throwable failure) {
    @Nullable Metadata trailers = Status.trailersFromThrowable(failure);
    @Nullable String code = trailers == null ? null : trailers.get(CODE);
    return code == null ? "" : code;
  }

  /// The reason for the end of a call, in one line. A server that is not a node may have sent a
  /// whole page.
  public static String reason(Status status) {
    @Nullable Throwable cause = status.getCause();
    @Nullable String description =
        cause != null && "io exception".equals(status.getDescription())
            ? cause.getMessage() // Such as "Connection refused", which gRPC omits.
            : status.getDescription();
    return description == null
        ? status.getCode().name()
        : description.lines().findFirst().orElse("").replaceAll("\\p{Cntrl}", "?");
  }
}
