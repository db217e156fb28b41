package io.raftctl.server.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.MetadataUtils;
import io.raftctl.api.RequestId;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import org.jspecify.annotations.Nullable;

/// Reads the id that a client may give to a write. The write is then applied once, however often
/// the client sends it.
///
/// | header | |
/// |---|---|
/// | `raftctl-session` | any text that no other client uses |
/// | `raftctl-seq` | the number of the write in its session, from 1 |
final class WriteId implements ServerInterceptor {
  private static final Metadata.Key<String> SESSION =
      Metadata.Key.of("raftctl-session", Metadata.ASCII_STRING_MARSHALLER);
  private static final Metadata.Key<String> SEQUENCE =
      Metadata.Key.of("raftctl-seq", Metadata.ASCII_STRING_MARSHALLER);
  private static final Context.Key<RequestId> CURRENT = Context.key("write-id");

  /// The id of the current call, or null if its client has given none.
  static @Nullable RequestId current() {
    return CURRENT.get();
  }

  /// A stub whose calls have an id.
  static <S extends AbstractStub<S>> S attach(RequestId id, S stub) {
    Metadata headers = new Metadata();
    headers.put(SESSION, String.format("%016x", id.session()));
    headers.put(SEQUENCE, Long.toString(id.sequence()));
    return stub.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    String session = headers.get(SESSION);
    String sequence = headers.get(SEQUENCE);
    if (session == null && sequence == null) {
      return next.startCall(call, headers);
    }
    if (session == null
        || session.isEmpty()
        || sequence == null
        || !sequence.matches("0*[1-9][0-9]{0,17}")) {
      call.close(
          Status.INVALID_ARGUMENT.withDescription(
              "send both raftctl-session and raftctl-seq; raftctl-seq is a number from 1"),
          new Metadata());
      return new ServerCall.Listener<>() {};
    }
    RequestId id = new RequestId(number(session), Long.parseLong(sequence));
    return Contexts.interceptCall(Context.current().withValue(CURRENT, id), call, headers, next);
  }

  /// The number of a session: 16 hexadecimal digits are the number itself, as `raftctl outcome`
  /// takes it, and other text gives a hash.
  private static long number(String session) {
    if (session.matches("[0-9a-f]{16}")) {
      return Long.parseUnsignedLong(session, 16);
    }
    try {
      byte[] hash = MessageDigest.getInstance("SHA-256").digest(session.getBytes(UTF_8));
      return ByteBuffer.wrap(hash).getLong();
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("each JVM has SHA-256", e);
    }
  }
}
