package io.raftctl.security;

import com.google.protobuf.ByteString;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.grpc.stub.StreamObserver;
import io.raftctl.proto.v1.AdminGrpc;
import io.raftctl.proto.v1.Arrived;
import io.raftctl.proto.v1.BlockRequest;
import io.raftctl.proto.v1.ChangeMembersRequest;
import io.raftctl.proto.v1.ClientGrpc;
import io.raftctl.proto.v1.CommandBatch;
import io.raftctl.proto.v1.CommandRequest;
import io.raftctl.proto.v1.OutcomeBatch;
import io.raftctl.proto.v1.PeerBatch;
import io.raftctl.proto.v1.PeerGrpc;
import io.raftctl.proto.v1.StatusRequest;
import io.raftctl.raft.members.FormatVersion;
import java.io.File;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// A gRPC client that uses only the `proto/` files of raftctl. It prints the result of each call in
/// one line.
final class PlainGrpcClient {
  private final String address;
  private final String node;

  private PlainGrpcClient(String address, String node) {
    this.address = address;
    this.node = node;
  }

  /// @param arguments the address of the leader, and its id
  public static void main(String[] arguments) throws IOException {
    PlainGrpcClient client = new PlainGrpcClient(arguments[0], arguments[1]);
    client.call("status", certified("certs/read"), PlainGrpcClient::status);
    client.call("submit as reader", certified("certs/read"), PlainGrpcClient::submit);
    client.call("submit as writer", certified("certs/write"), PlainGrpcClient::submit);
    client.call("remove as writer", certified("certs/write"), PlainGrpcClient::remove);
    client.call("block as operator", certified("certs/operate"), PlainGrpcClient::block);
    client.call("speak as node 3", certified("certs/operate"), client::speakAsNode3);
    client.call("speak as node 3 with 2", certified("certs/2"), client::speakAsNode3);
    client.call("foreign", certified("others/client"), PlainGrpcClient::status);
    client.call("expired", certified("certs/expired-client"), PlainGrpcClient::status);
    client.call("anonymous", trusting().build(), PlainGrpcClient::status);
    client.call("plain text", InsecureChannelCredentials.create(), PlainGrpcClient::status);
  }

  private static TlsChannelCredentials.Builder trusting() throws IOException {
    return TlsChannelCredentials.newBuilder().trustManager(new File("certs/ca.crt"));
  }

  private static ChannelCredentials certified(String certificate) throws IOException {
    return trusting()
        .keyManager(new File(certificate + ".crt"), new File(certificate + ".key"))
        .build();
  }

  private void call(
      String name, ChannelCredentials credentials, Function<ManagedChannel, String> call) {
    ManagedChannel channel = Grpc.newChannelBuilder(address, credentials).build();
    String result;
    try {
      result = call.apply(channel);
    } catch (StatusRuntimeException e) {
      Status status = e.getStatus();
      Throwable cause = status.getCause();
      result =
          "%s %s%s"
              .formatted(
                  status.getCode(), status.getDescription(), cause == null ? "" : " " + cause);
    }
    System.out.println(name + ": " + result.replace('\n', ' '));
    channel.shutdownNow();
  }

  private static AdminGrpc.AdminBlockingStub admin(ManagedChannel channel) {
    return AdminGrpc.newBlockingStub(channel).withDeadlineAfter(30, TimeUnit.SECONDS);
  }

  private static String status(ManagedChannel channel) {
    return admin(channel).status(StatusRequest.getDefaultInstance()).getRole();
  }

  private static String remove(ManagedChannel channel) {
    return admin(channel)
        .changeMembers(
            ChangeMembersRequest.newBuilder().setCluster("raftctl").addRemove("3").build())
        .toString();
  }

  private static String block(ManagedChannel channel) {
    return admin(channel).block(BlockRequest.getDefaultInstance()).toString();
  }

  private static String submit(ManagedChannel channel) {
    CommandRequest.Builder command =
        CommandRequest.newBuilder()
            .setSession(77)
            .setSequence(1)
            .setCommand(ByteString.copyFromUtf8("put stranger welcome"));
    First<OutcomeBatch> answer = new First<>();
    ClientGrpc.newStub(channel)
        .submit(answer)
        .onNext(CommandBatch.newBuilder().addRequests(command).build());
    return answer.await().getOutcomes(0).getKindCase().name();
  }

  private String speakAsNode3(ManagedChannel channel) {
    First<Arrived> answer = new First<>();
    PeerGrpc.newStub(channel)
        .deliver(answer)
        .onNext(
            PeerBatch.newBuilder()
                .setCluster("raftctl")
                .setFrom("3")
                .setTo(node)
                .setAsk(1)
                .setIncarnation(1)
                .setFormats(FormatVersion.NEWEST)
                .build());
    return answer.await().toString();
  }

  /// Keeps the first answer or the error of a stream. A node's greeting is no answer.
  private static final class First<T> implements StreamObserver<T> {
    private final CompletableFuture<T> first = new CompletableFuture<>();

    T await() {
      try {
        return first.orTimeout(30, TimeUnit.SECONDS).join();
      } catch (CompletionException e) {
        throw Status.fromThrowable(e).asRuntimeException();
      }
    }

    @Override
    public void onNext(T answer) {
      if (!(answer instanceof Arrived arrived && arrived.hasReceiver())) {
        first.complete(answer);
      }
    }

    @Override
    public void onError(Throwable error) {
      first.completeExceptionally(error);
    }

    @Override
    public void onCompleted() {
      first.completeExceptionally(Status.CANCELLED.asRuntimeException());
    }
  }
}
