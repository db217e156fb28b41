package io.raftctl.transport.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.Problem;
import io.raftctl.transport.RefusalKind;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Marks refusals that come from a node.
///
/// If a proxy or a web server answers in place of a node, gRPC converts the HTTP status to one of
/// its own codes. Without the mark, HTTP status 403 would look like the refusal of a removed node.
public final class NodeRefusal {
  public static final Metadata.Key<String> CODE =
      Metadata.Key.of("raftctl-code", Metadata.ASCII_STRING_MARSHALLER);

  private static final Metadata.Key<String> KIND =
      Metadata.Key.of("raftctl-kind", Metadata.ASCII_STRING_MARSHALLER);
  private static final Metadata.Key<byte[]> HINT =
      Metadata.Key.of("raftctl-hint-bin", Metadata.BINARY_BYTE_MARSHALLER);

  private NodeRefusal() {}

  /// A marked refusal.
  ///
  /// @param code the machine-readable code
  public static StatusRuntimeException refusal(Status status, String code) {
    Metadata trailers = new Metadata();
    trailers.put(CODE, code);
    return status.asRuntimeException(trailers);
  }

  /// @param hint the end of the description; may be empty
  public static StatusRuntimeException refusal(
      Status status, String code, String hint, RefusalKind kind) {
    StatusRuntimeException refusal = refusal(status, code);
    trailers(refusal).put(HINT, hint.getBytes(UTF_8));
    if (kind != RefusalKind.OTHER) {
      trailers(refusal).put(KIND, kind.name());
    }
    return refusal;
  }

  /// Whether a node has sent this failure.
  public static boolean is(Throwable failure) {
    return !code(failure).isEmpty();
  }

  /// The machine-readable code of a refusal; empty if no node has sent it.
  public static String code(Throwable failure) {
    return Objects.toString(trailers(failure).get(CODE), "");
  }

  /// The kind of a refusal. One that only a later release knows is [RefusalKind#OTHER].
  public static RefusalKind kind(Throwable failure) {
    String sent = trailers(failure).get(KIND);
    return Stream.of(RefusalKind.values())
        .filter(kind -> kind.name().equals(sent))
        .findFirst()
        .orElse(RefusalKind.OTHER);
  }

  /// Separates the hint of a refusal from its message.
  ///
  /// @param line the description of the refusal
  public static Problem problem(Throwable failure, ErrorCode code, String line) {
    byte[] hint = trailers(failure).get(HINT);
    return Problem.received(code, line, hint == null ? null : new String(hint, UTF_8));
  }

  private static Metadata trailers(Throwable failure) {
    return Objects.requireNonNullElseGet(Status.trailersFromThrowable(failure), Metadata::new);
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
