package io.raftctl.lab.benchmark;

import static com.google.protobuf.UnsafeByteOperations.unsafeWrap;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.raftctl.api.Address;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.Problem;
import io.raftctl.api.RequestId;
import io.raftctl.client.Outcome;
import io.raftctl.client.stream.NodeChannels;
import io.raftctl.proto.etcd.KVGrpc;
import io.raftctl.proto.etcd.MaintenanceGrpc;
import io.raftctl.proto.etcd.PutRequest;
import io.raftctl.proto.etcd.RangeRequest;
import io.raftctl.proto.etcd.StatusRequest;
import io.raftctl.proto.etcd.StatusResponse;
import io.raftctl.security.ClientCredentials;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Sends the commands of a load to one node, as puts and ranges of etcd's protocol. Each one is a
/// call of its own with a deadline, as etcd's clients make them. No call is repeated.
final class EtcdConnection implements Connection, AutoCloseable {
  private static final Outcome DONE = new Outcome.Done(RequestId.NONE, 0, 0, true, "");

  /// Without this pause, the clients of a dead node would use up a processor.
  private static final long PAUSE_AFTER_ERROR_MILLIS = 10;

  private final Address node;
  private final Load load;
  private final Duration timeout;
  private final EventLoop loop;
  private final ManagedChannel open;
  private final Channel channel;

  EtcdConnection(Address node, ClientCredentials credentials, Load load, Duration timeout) {
    this.node = node;
    this.load = load;
    this.timeout = timeout;
    var threads = new DefaultThreadFactory("etcd client", true);
    this.loop = new MultiThreadIoEventLoopGroup(1, threads, NioIoHandler.newFactory()).next();
    this.open =
        NodeChannels.open(new InetSocketAddress(node.host(), node.port()), credentials, loop);
    this.channel = ClientInterceptors.intercept(open, NodeChannels.token(node.host(), credentials));
  }

  Channel channel() {
    return channel;
  }

  /// @throws StatusRuntimeException if the node does not answer
  StatusResponse status() {
    return MaintenanceGrpc.newBlockingStub(channel)
        .withDeadlineAfter(timeout)
        .status(StatusRequest.getDefaultInstance());
  }

  /// With watchers, the value begins with the time of the put, by `System.nanoTime`.
  @Override
  public void write(byte[] command, Consumer<? super Outcome> done) {
    int value = command.length - load.valueBytes();
    if (load.watchers() > 0) {
      ByteBuffer.wrap(command).putLong(value, System.nanoTime());
    }
    PutRequest put =
        PutRequest.newBuilder()
            .setKey(key(command))
            .setValue(unsafeWrap(command, value, load.valueBytes()))
            .build();
    KVGrpc.newStub(channel).withDeadlineAfter(timeout).put(put, new Reply<>(done, true));
  }

  @Override
  public void read(byte[] command, Consumer<? super Outcome> done) {
    RangeRequest.Builder range = RangeRequest.newBuilder().setKey(key(command));
    if (load.rangeKeys() > 1) {
      range.setRangeEnd(Watchers.END).setLimit(load.rangeKeys());
    }
    KVGrpc.newStub(channel)
        .withDeadlineAfter(timeout)
        .range(range.build(), new Reply<>(done, false));
  }

  private ByteString key(byte[] command) {
    return unsafeWrap(command, Commands.KEY_START, load.keyBytes());
  }

  /// The problem of a call to this node.
  Problem problem(Status status) {
    String reason =
        status.getCause() == null ? status.getDescription() : status.getCause().getMessage();
    String message = "a call to %s ended with %s: %s".formatted(node, status.getCode(), reason);
    return switch (status.getCode()) {
      case PERMISSION_DENIED, UNAUTHENTICATED ->
          new Problem(ErrorCode.DENIED, message, "use a certificate or a token that may write");
      case RESOURCE_EXHAUSTED -> Problem.unavailable(message, "make room, or use a smaller load");
      default -> Problem.unavailable(message, "name the client ports of a running cluster");
    };
  }

  private final class Reply<A> implements StreamObserver<A> {
    private final Consumer<? super Outcome> done;
    private final boolean writes;

    Reply(Consumer<? super Outcome> done, boolean writes) {
      this.done = done;
      this.writes = writes;
    }

    @Override
    public void onNext(A reply) {}

    @Override
    public void onCompleted() {
      done.accept(DONE);
    }

    @Override
    public void onError(Throwable error) {
      Status status = Status.fromThrowable(error);
      Problem problem = problem(status);
      boolean isUnknown =
          switch (status.getCode()) {
            case UNAVAILABLE, DEADLINE_EXCEEDED, CANCELLED, UNKNOWN, INTERNAL ->
                writes && !(status.getCause() instanceof ConnectException);
            default -> false;
          };
      Outcome outcome =
          isUnknown
              ? new Outcome.Indeterminate(RequestId.NONE, 0, problem.message())
              : new Outcome.NotApplied(RequestId.NONE, problem);
      if (!loop.isShuttingDown()) {
        var _ =
            loop.schedule(
                () -> done.accept(outcome), PAUSE_AFTER_ERROR_MILLIS, TimeUnit.MILLISECONDS);
      }
    }
  }

  /// Returns once no callback runs any more.
  @Override
  public void close() {
    open.shutdownNow();
    loop.parent().shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
  }
}
