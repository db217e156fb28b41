package io.raftctl.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.raftctl.api.Address;
import io.raftctl.proto.v1.Arrived;
import io.raftctl.proto.v1.PeerBatch;
import io.raftctl.proto.v1.PeerGrpc;
import io.raftctl.raft.Message;
import io.raftctl.raft.NodeId;
import io.raftctl.security.CertificateAuthority;
import io.raftctl.security.CertifiedName;
import io.raftctl.security.TlsFiles;
import io.raftctl.security.TlsIdentity;
import io.raftctl.security.TlsProtocols;
import io.raftctl.security.TlsVersion;
import io.raftctl.server.connection.Connections;
import io.raftctl.server.connection.GrpcMethods;
import io.raftctl.server.http.PortSniffer;
import io.raftctl.server.http.PortTls;
import io.raftctl.server.http.RouteRequest;
import io.raftctl.server.http.RouteResponse;
import io.raftctl.server.http.Routes;
import io.raftctl.service.RequestException;
import io.raftctl.service.budget.Budget;
import io.raftctl.testing.Await;
import io.raftctl.transport.Greetings;
import io.raftctl.transport.LinkFaults;
import io.raftctl.transport.MessageCounts;
import io.raftctl.transport.PeerProof;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node gets a certificate of another authority, or trusts another one, while it is connected to
/// a peer.
class RenewedCertificateTest {
  private static final NodeId ONE = new NodeId("1");
  private static final NodeId TWO = new NodeId("2");

  @TempDir private Path folder;

  /// Such as `7 on 1`: the heartbeat of round 7 came on the first stream.
  private final Queue<String> received = new ConcurrentLinkedQueue<>();

  private final AtomicInteger streams = new AtomicInteger();

  /// The number of streams that node 1 has cut.
  private final AtomicInteger broken = new AtomicInteger();

  /// The lines of the peer.
  private final Queue<String> log = new ConcurrentLinkedQueue<>();

  /// The lines of node 1.
  private final Queue<String> ownLog = new ConcurrentLinkedQueue<>();

  private final class Peer extends PeerGrpc.PeerImplBase {
    @Override
    public StreamObserver<PeerBatch> deliver(StreamObserver<Arrived> answers) {
      int stream = streams.incrementAndGet();
      return new StreamObserver<>() {
        @Override
        public void onNext(PeerBatch batch) {
          batch
              .getMessagesList()
              .forEach(it -> received.add(it.getHeartbeat().getRound() + " on " + stream));
          answers.onNext(Arrived.newBuilder().setAsk(batch.getAsk()).build());
        }

        @Override
        public void onError(Throwable error) {
          broken.incrementAndGet();
        }

        @Override
        public void onCompleted() {
          answers.onCompleted();
        }
      };
    }
  }

  private static final class NoRoutes implements Routes {
    @Override
    public void handle(RouteRequest request, Consumer<RouteResponse> done) {
      done.accept(refusal(RequestException.invalid("not a request")));
    }
  }

  @AutoClose private final IoThread peerIo = new IoThread("peer");

  @BeforeEach
  void issue() throws IOException {
    for (String authority : List.of("first", "second")) {
      CertificateAuthority issuer = CertificateAuthority.create(folder.resolve(authority));
      for (String node : List.of("1", "2")) {
        issuer.issue(node, CertifiedName.ofNode(node, List.of("127.0.0.1")), Duration.ofDays(1));
      }
    }
    certify("first");
    Files.writeString(folder.resolve("trusted.crt"), certificate("first"));
  }

  private String certificate(String authority) throws IOException {
    return Files.readString(folder.resolve(authority).resolve("ca.crt"));
  }

  /// Gives node 1 a certificate of this authority.
  private void certify(String authority) throws IOException {
    for (String end : List.of(".key", ".crt")) {
      Files.copy(
          folder.resolve(authority).resolve("1" + end),
          folder.resolve("own" + end),
          StandardCopyOption.REPLACE_EXISTING);
    }
  }

  private TlsIdentity identity(String name, String authorities) throws IOException {
    return TlsIdentity.load(
        new TlsFiles(
            folder.resolve(name + ".crt"),
            folder.resolve(name + ".key"),
            folder.resolve(authorities)),
        _ -> {});
  }

  private Server startPeer() throws IOException {
    PortTls tls =
        PortTls.of(
            identity("first/2", "trusted.crt"),
            true,
            TlsProtocols.from(TlsVersion.TLS_1_2),
            false,
            log::add);
    return new PortSniffer(
            new NoRoutes(),
            tls,
            new Connections(new Budget(1 << 30), 10, peerIo.group().next(), _ -> {}),
            GrpcMethods.of(List.of()),
            Duration.ofSeconds(10),
            PortSniffer.AT_ONCE)
        .install(NettyServerBuilder.forPort(0))
        .bossEventLoopGroup(peerIo.group())
        .workerEventLoopGroup(peerIo.group())
        .channelType(NioServerSocketChannel.class)
        .addService(new Peer())
        .build()
        .start();
  }

  private GrpcTransport connect(IoThread io, Server peer, TlsIdentity own) {
    GrpcTransport transport =
        new GrpcTransport(
            new GrpcTransport.Sender(
                () -> Greetings.of(ONE, new Address("127.0.0.1", 1)), _ -> PeerProof.NONE, own),
            io,
            new LinkFaults(ONE),
            new MessageCounts(),
            _ -> {},
            ownLog::add,
            (_, _) -> {});
    transport.follow(Map.of(TWO, new Address("127.0.0.1", peer.getPort())));
    return transport;
  }

  /// The peer has a certificate of an authority that this node no longer trusts.
  @Test
  void distrustedPeerGetsNoMoreMessages() throws Exception {
    Path trusted = folder.resolve("trusted-by-1.crt");
    Files.writeString(trusted, certificate("first"));
    Server server = startPeer();
    TlsIdentity own = identity("own", "trusted-by-1.crt");
    try (IoThread io = new IoThread("io");
        GrpcTransport transport = connect(io, server, own)) {
      assertArrives(1, 1, transport);

      Files.writeString(trusted, certificate("second"));
      Await.until("the connection is closed", () -> broken.get() == 1);
      transport.send(List.of(new Message.Heartbeat(ONE, TWO, 1, 2, 0)));
      Await.until(
          "this node refuses the peer",
          () ->
              ownLog.stream()
                  .anyMatch(
                      it -> it.contains("is not trusted: the certificate of node 2 is from")));
      assertThat(received).containsExactly("1 on 1");
    } finally {
      server.shutdownNow();
    }
  }

  /// Otherwise the heartbeats of a leader could be too late.
  @Test
  void connectionIsUsedUntilThePeerHasAcceptedTheNextOne() throws Exception {
    Server server = startPeer();
    TlsIdentity own = identity("own", "first/ca.crt");
    try (IoThread io = new IoThread("io");
        GrpcTransport transport = connect(io, server, own)) {
      assertArrives(1, 1, transport);

      certify("second");
      Await.until(
          "the peer refuses the new certificate",
          () -> log.stream().anyMatch(it -> it.contains("the certificate of node 1 is from")));
      assertArrives(2, 1, transport);

      String both = certificate("first") + certificate("second");
      Files.writeString(folder.resolve("trusted.crt"), both);
      Await.until("the peer accepts it", () -> streams.get() == 2);
      assertArrives(3, 2, transport);
    } finally {
      server.shutdownNow();
    }
  }

  private void assertArrives(long round, int stream, GrpcTransport transport) {
    transport.send(List.of(new Message.Heartbeat(ONE, TWO, 1, round, 0)));
    Await.until("heartbeat " + round + " arrives", () -> received.size() == round);
    assertThat(received).last().isEqualTo(round + " on " + stream);
  }
}
