package io.raftctl.testing;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// A gRPC call whose message can be any bytes.
public final class RawCall {
  private RawCall() {}

  /// Sends one message and the end of the requests, and returns the status of the call.
  public static Status make(ManagedChannel channel, MethodDescriptor<?, ?> method, byte[] message)
      throws Exception {
    return make(channel, method, message, "identity");
  }

  /// The same with a compression that gRPC knows, such as `gzip`.
  public static Status make(
      ManagedChannel channel, MethodDescriptor<?, ?> method, byte[] message, String compression)
      throws Exception {
    MethodDescriptor<byte[], byte[]> raw =
        MethodDescriptor.newBuilder(new Bytes(), new Bytes())
            .setFullMethodName(method.getFullMethodName())
            .setType(method.getType())
            .build();
    CompletableFuture<Status> ended = new CompletableFuture<>();
    ClientCall<byte[], byte[]> call =
        channel.newCall(
            raw,
            CallOptions.DEFAULT
                .withDeadlineAfter(20, TimeUnit.SECONDS)
                .withCompression(compression));
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(byte[] answer) {
            call.request(1);
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            ended.complete(status);
          }
        },
        new Metadata());
    call.request(2);
    call.sendMessage(message);
    call.halfClose();
    return ended.get(30, TimeUnit.SECONDS);
  }

  /// Leaves messages as they are.
  public static final class Bytes implements MethodDescriptor.Marshaller<byte[]> {
    @Override
    public InputStream stream(byte[] bytes) {
      return new ByteArrayInputStream(bytes);
    }

    @Override
    public byte[] parse(InputStream stream) {
      try {
        return stream.readAllBytes();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
