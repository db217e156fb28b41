package io.raftctl.lab.testraft.grpc;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Unary calls whose messages stay bytes.
final class RawCalls {
  /// A node that blocks a call for longer may have run out of threads.
  private static final int DEADLINE_SECONDS = 10;

  private static final MethodDescriptor.Marshaller<byte[]> BYTES =
      new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(byte[] message) {
          return new ByteArrayInputStream(message);
        }

        @Override
        public byte[] parse(InputStream message) {
          try {
            return message.readAllBytes();
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        }
      };

  /// @param message empty unless the status is OK
  record Reply(Status status, byte[] message) {}

  private RawCalls() {}

  static MethodDescriptor<byte[], byte[]> method(String wireName) {
    return MethodDescriptor.newBuilder(BYTES, BYTES)
        .setType(MethodDescriptor.MethodType.UNARY)
        .setFullMethodName(wireName)
        .build();
  }

  /// @param onReply runs on a thread of gRPC
  static void call(
      Channel channel, String wireName, Metadata headers, byte[] request, Consumer<Reply> onReply) {
    CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS);
    ClientCall<byte[], byte[]> call = channel.newCall(method(wireName), options);
    Metadata copy = new Metadata(); // A call owns its headers, and a request may be repeated.
    copy.merge(headers);
    call.start(
        new ClientCall.Listener<>() {
          private byte[] received = new byte[0];

          @Override
          public void onMessage(byte[] message) {
            received = message;
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            onReply.accept(new Reply(status, received));
          }
        },
        copy);
    call.request(1);
    call.sendMessage(request);
    call.halfClose();
  }
}
