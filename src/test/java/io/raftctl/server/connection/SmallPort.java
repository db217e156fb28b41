package io.raftctl.server.connection;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.raftctl.api.ErrorCode;
import io.raftctl.proto.etcd.KVGrpc;
import io.raftctl.proto.etcd.KeyValue;
import io.raftctl.proto.etcd.PutRequest;
import io.raftctl.proto.etcd.PutResponse;
import io.raftctl.proto.etcd.RangeRequest;
import io.raftctl.proto.etcd.RangeResponse;
import io.raftctl.proto.etcd.WatchGrpc;
import io.raftctl.proto.etcd.WatchRequest;
import io.raftctl.proto.etcd.WatchResponse;
import io.raftctl.proto.v1.Arrived;
import io.raftctl.proto.v1.PeerBatch;
import io.raftctl.proto.v1.PeerGrpc;
import io.raftctl.server.http.PortSniffer;
import io.raftctl.server.http.PortTls;
import io.raftctl.server.http.RouteRequest;
import io.raftctl.server.http.RouteResponse;
import io.raftctl.server.http.Routes;
import io.raftctl.service.RequestException;
import io.raftctl.service.budget.Budget;
import io.raftctl.service.budget.Share;
import io.raftctl.testing.Await;
import io.raftctl.transport.grpc.IoThread;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.logging.Level;
import java.util.logging.Logger;

/// A port with a small budget, with services that only make replies of the wanted size, and the
/// clients of a test.
final class SmallPort implements AutoCloseable {
  static final ByteString MEGABYTE = ByteString.copyFrom(new byte[1 << 20]);

  /// The description and the trailer with which a put of the key `refuse` ends.
  static final String REASON = "100% of\n\u00e4";

  static final Metadata.Key<byte[]> HINT =
      Metadata.Key.of("hint-bin", Metadata.BINARY_BYTE_MARSHALLER);

  /// gRPC warns of each stream that ends within a reply. The field keeps the level alive.
  private static final Logger GRPC = Logger.getLogger("io.grpc.netty.NettyServerHandler");

  /// Requests and replies have 1 MiB each.
  final Budget budget = new Budget(16 << 20);

  final Queue<String> log = new ConcurrentLinkedQueue<>();

  /// The puts that have arrived. Those with the key `wait` get no answer.
  final Queue<PutRequest> puts = new ConcurrentLinkedQueue<>();

  final IoThread io = new IoThread("small-port");
  final Connections connections;
  private final List<ManagedChannel> channels = new ArrayList<>();
  private final List<Socket> sockets = new ArrayList<>();
  private final Server server;

  SmallPort(int clientsMax) throws IOException {
    this(clientsMax, null);
  }

  /// @param offered null for the services of this class
  SmallPort(int clientsMax, List<ServerServiceDefinition> offered) throws IOException {
    GRPC.setLevel(Level.SEVERE);
    connections = new Connections(budget, clientsMax, io.group().next(), log::add);
    List<ServerServiceDefinition> services =
        offered != null
            ? offered
            : List.of(
                new Keys().bindService(),
                new Watches().bindService(),
                new Peers().bindService(),
                new HealthStatusManager().getHealthService().bindService());
    server =
        new PortSniffer(
                new Pages(),
                PortTls.none(_ -> {}),
                connections,
                GrpcMethods.of(services),
                Duration.ofSeconds(10),
                PortSniffer.AT_ONCE)
            .install(NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0)))
            .bossEventLoopGroup(io.group())
            .workerEventLoopGroup(io.group())
            .channelType(NioServerSocketChannel.class)
            .directExecutor()
            .addServices(services.stream().map(GuardedService::of).toList())
            .build()
            .start();
  }

  int number() {
    return server.getPort();
  }

  ManagedChannel channel() {
    return channel(64 << 10);
  }

  ManagedChannel channel(int windowBytes) {
    ManagedChannel channel =
        NettyChannelBuilder.forAddress("127.0.0.1", server.getPort())
            .usePlaintext()
            .flowControlWindow(windowBytes)
            .maxInboundMessageSize(1 << 30)
            .build();
    channels.add(channel);
    return channel;
  }

  /// Opens a connection, and sends this text.
  Socket send(String text) throws IOException {
    Socket socket = new Socket("127.0.0.1", server.getPort());
    socket.setSoTimeout(30_000);
    sockets.add(socket);
    socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
    return socket;
  }

  static int status(Socket socket) throws IOException {
    String start = new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII);
    assertThat(start).startsWith("HTTP/1.1 ");
    return Integer.parseInt(start.substring(9));
  }

  /// Closes the clients, and checks that all memory comes back.
  @Override
  public void close() throws IOException {
    try {
      channels.forEach(ManagedChannel::shutdownNow);
      for (Socket socket : sockets) {
        socket.close();
      }
      for (Share share : Share.values()) {
        Await.until(share + " is free", () -> budget.used(share) + budget.waiting(share) == 0);
      }
    } finally {
      server.shutdownNow();
      io.close();
    }
  }

  /// The reply to a read of this many keys.
  static RangeResponse range(long keys) {
    KeyValue pair = KeyValue.newBuilder().setVersion(7).setValue(MEGABYTE).build();
    return RangeResponse.newBuilder()
        .addAllKvs(Collections.nCopies((int) keys, pair))
        .setCount(keys)
        .build();
  }

  private final class Keys extends KVGrpc.KVImplBase {
    @Override
    public void range(RangeRequest request, StreamObserver<RangeResponse> client) {
      client.onNext(SmallPort.range(request.getLimit()));
      client.onCompleted();
    }

    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> client) {
      puts.add(request);
      String key = request.getKey().toStringUtf8();
      if (key.equals("refuse")) {
        Metadata trailers = new Metadata();
        trailers.put(HINT, new byte[] {0, -1});
        client.onError(Status.NOT_FOUND.withDescription(REASON).asException(trailers));
      } else if (!key.equals("wait")) {
        PutResponse.Builder reply = PutResponse.newBuilder();
        if (request.getPrevKv()) {
          reply.getPrevKvBuilder().setValue(request.getValue());
        }
        client.onNext(reply.build());
        client.onCompleted();
      }
    }
  }

  /// Answers each request with a reply that has its id, and a reason of that many characters.
  private static final class Watches extends WatchGrpc.WatchImplBase {
    @Override
    public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> client) {
      return answering(
          client,
          request -> {
            long id = request.getCancelRequest().getWatchId();
            String reason = "x".repeat((int) id);
            return WatchResponse.newBuilder().setWatchId(id).setCancelReason(reason).build();
          });
    }
  }

  private static final class Peers extends PeerGrpc.PeerImplBase {
    @Override
    public StreamObserver<PeerBatch> deliver(StreamObserver<Arrived> peer) {
      return answering(peer, _ -> Arrived.getDefaultInstance());
    }
  }

  private static <Q, A> StreamObserver<Q> answering(
      StreamObserver<A> client, Function<Q, A> reply) {
    ((ServerCallStreamObserver<A>) client).setOnCancelHandler(() -> {});
    return new StreamObserver<>() {
      @Override
      public void onNext(Q request) {
        client.onNext(reply.apply(request));
      }

      @Override
      public void onError(Throwable cancelled) {}

      @Override
      public void onCompleted() {
        client.onCompleted();
      }
    };
  }

  private static final class Pages implements Routes {
    private static final byte[] LONG = new byte[32 << 20];

    @Override
    public void handle(RouteRequest request, Consumer<RouteResponse> done) {
      switch (request.path()) {
        case "/long" -> done.accept(new RouteResponse(200, "text/plain", LONG));
        case "/pieces" ->
            done.accept(RouteResponse.inPieces("text/plain", 0, body -> body.write(LONG)));
        case "/endless" ->
            done.accept(
                RouteResponse.streamed(
                    200,
                    "text/plain",
                    body -> {
                      while (true) {
                        body.write(LONG);
                      }
                    }));
        case "/length" -> done.accept(RouteResponse.json(200, "" + request.body().length));
        case "/wait" -> request.onDisconnect().watch(() -> {}, false);
        default -> done.accept(RouteResponse.json(200, "{}"));
      }
    }

    @Override
    public RouteResponse refuseHead(RouteRequest head) {
      return head.path().equals("/denied") ? RouteResponse.json(403, "{}") : null;
    }

    @Override
    public RouteResponse refusal(RequestException refusal) {
      return RouteResponse.json(refusal.code() == ErrorCode.UNAVAILABLE ? 503 : 400, "{}");
    }
  }
}
