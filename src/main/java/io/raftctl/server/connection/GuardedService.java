package io.raftctl.server.connection;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.KnownLength;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.raftctl.transport.grpc.bypass.Bypass;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Connects a service of gRPC to the [GrpcCalls] of its clients, and protects it.
/// - It gets each call of a client as a [GuardedCall].
/// - A request that is not a message, or has too many parts ([MessageParts]), gets a clear error.
///   gRPC itself would report a failure of the application to the client and log an error here.
///
/// The service must accept the early end of a call, because a refused call is cancelled for it.
public final class GuardedService {
  /// A message of this size cannot have too many parts.
  private static final int SMALL_BYTES = 200_000;

  /// More parts than any batch of commands or any message of a peer has.
  private static final int PARTS_MAX = 100_000;

  private GuardedService() {}

  /// The same service for a server that runs its calls on the thread of their connection.
  public static ServerServiceDefinition of(ServerServiceDefinition given) {
    ServiceDescriptor known = given.getServiceDescriptor();
    List<ServerMethodDefinition<Object, ?>> methods = new ArrayList<>();
    given.getMethods().forEach(method -> methods.add(guarded(method)));
    ServiceDescriptor.Builder described =
        ServiceDescriptor.newBuilder(known.getName())
            .setSchemaDescriptor(known.getSchemaDescriptor());
    methods.forEach(method -> described.addMethod(method.getMethodDescriptor()));
    ServerServiceDefinition.Builder guarded = ServerServiceDefinition.builder(described.build());
    methods.forEach(guarded::addMethod);
    return guarded.build();
  }

  /// Takes the place of a message that cannot be read.
  private record Unreadable(String why) {}

  static <Q, A> ServerMethodDefinition<Object, A> guarded(ServerMethodDefinition<Q, A> method) {
    MethodDescriptor<Q, A> known = method.getMethodDescriptor();
    // gRPC holds back the headers of a call with one reply until it has that reply, and it never
    // gets a long one. On the wire, the two types are the same.
    MethodType type =
        known.getType() == MethodType.UNARY ? MethodType.SERVER_STREAMING : known.getType();
    MethodDescriptor<Object, A> lenient =
        known.toBuilder(
                new Lenient<>(known.getRequestMarshaller()),
                new Lazy<>(known.getResponseMarshaller()))
            .setType(type)
            .build();
    return ServerMethodDefinition.create(
        lenient, (call, headers) -> new Served<>(call, headers, method));
  }

  /// Reads a message, or returns the reason why it cannot be read.
  private record Lenient<Q>(MethodDescriptor.Marshaller<Q> known)
      implements MethodDescriptor.Marshaller<Object> {
    @Override
    public InputStream stream(Object request) {
      throw new AssertionError("a server sends no requests");
    }

    @Override
    public Object parse(InputStream bytes) {
      try {
        // The length of a compressed message is known only once it is read.
        boolean isSmall = bytes instanceof KnownLength && bytes.available() <= SMALL_BYTES;
        return isSmall ? known.parse(bytes) : counted(all(bytes));
      } catch (StatusRuntimeException e) {
        return new Unreadable(String.valueOf(e.getStatus().getDescription()));
      } catch (IOException e) {
        return new Unreadable(String.valueOf(e.getMessage()));
      }
    }

    private static byte[] all(InputStream bytes) throws IOException {
      if (!(bytes instanceof KnownLength)) {
        return bytes.readAllBytes();
      }
      byte[] all = new byte[bytes.available()];
      new DataInputStream(bytes).readFully(all);
      return all;
    }

    private Object counted(byte[] bytes) throws IOException {
      if (!(known instanceof MethodDescriptor.PrototypeMarshaller<?> typed
          && typed.getMessagePrototype() instanceof Message prototype)) {
        return known.parse(new ByteArrayInputStream(bytes));
      }
      if (MessageParts.exceed(PARTS_MAX, bytes, prototype.getDescriptorForType())) {
        return new Unreadable("it has more than " + PARTS_MAX + " parts");
      }
      // The fields refer to the array. gRPC's parser would copy each of them twice.
      CodedInputStream input = UnsafeByteOperations.unsafeWrap(bytes).newCodedInput();
      input.enableAliasing(true);
      return prototype.getParserForType().parseFrom(input);
    }
  }

  /// Lets gRPC write a [LazyMessage], which it does only if the [Bypass] is off.
  private record Lazy<A>(MethodDescriptor.Marshaller<A> known)
      implements MethodDescriptor.Marshaller<A> {
    @Override
    public InputStream stream(A reply) {
      return reply instanceof LazyMessage lazy ? lazy.stream() : known.stream(reply);
    }

    @Override
    public A parse(InputStream bytes) {
      throw new AssertionError("a server reads no replies");
    }
  }

  /// Passes the messages of a call on until one cannot be read.
  private static final class Served<Q, A> extends ServerCall.Listener<Object> {
    private final @Nullable GrpcCall counted;

    private final ServerCall<Q, A> call;
    private final ServerCall.Listener<Q> served;
    private boolean refused;

    @SuppressWarnings("unchecked") // Only the marshaller depends on the requests' type.
    Served(ServerCall<Object, A> lenient, Metadata headers, ServerMethodDefinition<Q, A> method) {
      ServerCall<Q, A> grpc = (ServerCall<Q, A>) (ServerCall<?, A>) lenient;
      this.counted = Objects.requireNonNull(grpc.getAttributes().get(GrpcCalls.KEY)).starting();
      MethodDescriptor<Q, A> known = method.getMethodDescriptor();
      CallReplies<Q, A> replies = null;
      if (counted != null && Bypass.IS_ON) {
        replies = new CallReplies<>(grpc, !known.getType().serverSendsOneMessage(), counted);
        counted.setReplies(replies);
      }
      this.call =
          counted == null
              ? grpc
              : new GuardedCall<>(replies == null ? grpc : replies, known, counted);
      this.served = method.getServerCallHandler().startCall(call, headers);
      if (replies != null) {
        replies.onReady(served::onReady);
      }
    }

    @Override
    @SuppressWarnings("unchecked") // All other objects were read as requests of this method.
    public void onMessage(Object message) {
      if (counted != null && !counted.delivered(message) && !refused) {
        refused = true;
        served.onCancel();
      }
      if (refused) {
        return;
      }
      if (message instanceof Unreadable(String why)) {
        refused = true;
        served.onCancel();
        String method = call.getMethodDescriptor().getFullMethodName();
        call.close(
            Status.INVALID_ARGUMENT.withDescription(
                "cannot read this request of " + method + ": " + why),
            new Metadata());
      } else {
        if (call instanceof GuardedCall<?, ?> guarded) {
          guarded.received(message);
        }
        served.onMessage((Q) message);
      }
    }

    @Override
    public void onHalfClose() {
      if (!refused) {
        served.onHalfClose();
      }
    }

    @Override
    public void onCancel() {
      if (!refused) {
        served.onCancel();
      }
    }

    @Override
    public void onComplete() {
      if (!refused) {
        served.onComplete();
      }
    }

    @Override
    public void onReady() {
      if (!refused) {
        served.onReady();
      }
    }
  }
}
