package io.raftctl.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerTransportFilter;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.raftctl.api.Address;
import io.raftctl.proto.v1.AdminGrpc;
import io.raftctl.proto.v1.StatusReply;
import io.raftctl.proto.v1.StatusRequest;
import io.raftctl.security.CertificateAuthority;
import io.raftctl.security.CertifiedName;
import io.raftctl.security.TlsFiles;
import io.raftctl.security.TlsIdentity;
import io.raftctl.server.grpc.PeerChannels.NoAnswerException;
import io.raftctl.testing.Await;
import io.raftctl.testing.LongRun;
import io.raftctl.transport.grpc.IoThread;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PeerChannelsTest {
  private static final CertifiedName NODE = CertifiedName.ofNode("1", List.of("127.0.0.1"));

  @TempDir private Path folder;
  private final AtomicInteger opened = new AtomicInteger();
  private final AtomicInteger closed = new AtomicInteger();
  private final AtomicInteger requests = new AtomicInteger();
  private final Set<SocketAddress> callers = ConcurrentHashMap.newKeySet();
  private volatile boolean answers = true;

  private final class Callers implements ServerInterceptor {
    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
      callers.add(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
      return next.startCall(call, headers);
    }
  }

  private final class Connections extends ServerTransportFilter {
    @Override
    public Attributes transportReady(Attributes attributes) {
      opened.incrementAndGet();
      return attributes;
    }

    @Override
    public void transportTerminated(Attributes attributes) {
      if (attributes != null) { // Null for a refused connection.
        closed.incrementAndGet();
      }
    }
  }

  private final class Node extends AdminGrpc.AdminImplBase {
    @Override
    public void status(StatusRequest request, StreamObserver<StatusReply> answer) {
      requests.incrementAndGet();
      if (answers) {
        answer.onNext(StatusReply.getDefaultInstance());
        answer.onCompleted();
      }
    }
  }

  /// @param name the name of the files in [#folder], without their ending
  private TlsIdentity identity(String name, String authorities) throws IOException {
    return TlsIdentity.load(
        new TlsFiles(
            folder.resolve(name + ".crt"),
            folder.resolve(name + ".key"),
            folder.resolve(authorities)),
        _ -> {});
  }

  /// A node that requires a certificate from its clients.
  private Server start(TlsIdentity identity) throws IOException {
    return start(identity, 0);
  }

  private Server start(TlsIdentity identity, int port) throws IOException {
    return NettyServerBuilder.forPort(port)
        .sslContext(
            GrpcSslContexts.configure(
                    SslContextBuilder.forServer(identity.keys())
                        .trustManager(identity.trust())
                        .clientAuth(ClientAuth.REQUIRE),
                    SslProvider.JDK)
                .build())
        .addTransportFilter(new Connections())
        .intercept(new Callers())
        .addService(new Node())
        .build()
        .start();
  }

  private static StatusReply ask(PeerChannels channels, Server server) throws Exception {
    return send(channels, server.getPort());
  }

  private static StatusReply send(PeerChannels channels, int port) throws Exception {
    return call(channels, port).get();
  }

  private static CompletableFuture<StatusReply> call(PeerChannels channels, int port) {
    return call(channels, port, new Metadata());
  }

  private static CompletableFuture<StatusReply> call(
      PeerChannels channels, int port, Metadata headers) {
    return channels.call(
        new Address("127.0.0.1", port),
        AdminGrpc.getStatusMethod(),
        StatusRequest.getDefaultInstance(),
        headers,
        Duration.ofSeconds(10),
        false);
  }

  /// Also fails within [Await#until], which ignores exceptions.
  private static void assertAnswers(PeerChannels channels, Server server) {
    assertThatCode(() -> ask(channels, server)).doesNotThrowAnyException();
  }

  private String certificate(String authority) throws IOException {
    return Files.readString(folder.resolve(authority).resolve("ca.crt"));
  }

  /// Gives this node a certificate of this authority.
  private void certify(String authority) throws IOException {
    for (String end : List.of(".key", ".crt")) {
      Files.copy(
          folder.resolve(authority).resolve("1" + end),
          folder.resolve("own" + end),
          StandardCopyOption.REPLACE_EXISTING);
    }
  }

  @BeforeEach
  void issue() throws IOException {
    for (String authority : List.of("first", "second")) {
      CertificateAuthority.create(folder.resolve(authority)).issue("1", NODE, Duration.ofDays(1));
    }
    certify("first");
    Files.writeString(folder.resolve("trusted.crt"), certificate("first"));
  }

  /// The other node closes the old connection when it no longer trusts the old certificate. A
  /// request that is under way at that moment would have an unknown outcome. Until the other node
  /// accepts the new certificate, only the old connection works.
  @Test
  void connectionIsUsedUntilTheOtherNodeHasAcceptedTheNextOne() throws Exception {
    Server server = start(identity("first/1", "trusted.crt"));
    TlsIdentity identity = identity("own", "first/ca.crt");

    try (IoThread io = new IoThread("test");
        PeerChannels channels = new PeerChannels(io, identity)) {
      assertAnswers(channels, server);
      assertAnswers(channels, server);
      assertThat(opened).hasValue(1);

      int before = identity.version();
      certify("second");
      Await.until("the new certificate is used", () -> identity.version() > before);
      assertAnswers(channels, server);
      assertThat(opened).hasValue(1);

      String both = certificate("first") + certificate("second");
      Files.writeString(folder.resolve("trusted.crt"), both);
      Await.until(
          "the old connection is replaced",
          () -> {
            assertAnswers(channels, server);
            return closed.get() == 1;
          });
      assertThat(opened).hasValue(2);
    } finally {
      server.shutdownNow();
    }
  }

  @Test
  void idleConnectionIsReplacedToo() throws Exception {
    Files.writeString(folder.resolve("trusted.crt"), certificate("first") + certificate("second"));
    Server server = start(identity("first/1", "trusted.crt"));

    try (IoThread io = new IoThread("test");
        PeerChannels channels = new PeerChannels(io, identity("own", "first/ca.crt"))) {
      assertAnswers(channels, server);
      certify("second");

      Await.until("the old connection is closed", () -> closed.get() == 1);
      assertThat(opened).hasValue(2);
    } finally {
      server.shutdownNow();
    }
  }

  /// gRPC encodes the headers after it has chosen the connection, and before it uses it.
  @Test
  void requestSurvivesAReplacementOfItsConnectionWhileItStarts() throws Exception {
    Files.writeString(folder.resolve("trusted.crt"), certificate("first") + certificate("second"));
    Server server = start(identity("first/1", "trusted.crt"));
    TlsIdentity identity = identity("own", "first/ca.crt");
    CompletableFuture<Void> isStarting = new CompletableFuture<>();
    CompletableFuture<Void> isReplaced = new CompletableFuture<>();
    Metadata headers = headersThatWait(isStarting, isReplaced);

    try (IoThread io = new IoThread("test");
        PeerChannels channels = new PeerChannels(io, identity)) {
      assertAnswers(channels, server);
      FutureTask<StatusReply> slow =
          new FutureTask<>(() -> call(channels, server.getPort(), headers).get());
      Thread.ofPlatform().daemon().start(slow);
      isStarting.get();

      certify("second");
      Await.until(
          "requests use the new connection",
          () -> {
            assertAnswers(channels, server);
            return callers.size() == 2;
          });
      isReplaced.complete(null);

      assertThatCode(slow::get).doesNotThrowAnyException();
      Await.until("the old connection is closed", () -> closed.get() == 1);
    } finally {
      server.shutdownNow();
    }
  }

  private static Metadata headersThatWait(
      CompletableFuture<Void> isEncoding, CompletableFuture<Void> mayGoOn) {
    Metadata.BinaryStreamMarshaller<String> marshaller =
        new Metadata.BinaryStreamMarshaller<>() {
          @Override
          public InputStream toStream(String value) {
            isEncoding.complete(null);
            mayGoOn.join();
            return InputStream.nullInputStream();
          }

          @Override
          public String parseStream(InputStream stream) {
            return "";
          }
        };
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("slow-bin", marshaller), "");
    return headers;
  }

  /// A connection that has failed must be dropped: gRPC would refuse the next requests at once.
  @Test
  void requestWithoutWaitingReachesANodeThatHasReturned() throws Exception {
    TlsIdentity other = identity("first/1", "trusted.crt");
    Server server = start(other);
    int port = server.getPort();
    TlsIdentity identity = identity("own", "trusted.crt");
    try (IoThread io = new IoThread("test");
        PeerChannels channels = new PeerChannels(io, identity)) {
      server.shutdownNow().awaitTermination();
      assertThatThrownBy(() -> send(channels, port))
          .cause()
          .isInstanceOfSatisfying(
              NoAnswerException.class, failure -> assertThat(failure.sent()).isFalse());

      server = start(other, port);
      assertThat(send(channels, port)).isEqualTo(send(channels, port));
      assertThat(opened).hasValue(1);
    } finally {
      server.shutdownNow();
    }
  }

  @Test
  @LongRun
  void distrustedNodeGetsNoMoreRequests() throws Exception {
    Server server = start(identity("first/1", "trusted.crt"));
    Path trusted = Files.writeString(folder.resolve("trusted-here.crt"), certificate("first"));
    TlsIdentity identity = identity("own", "trusted-here.crt");
    try (IoThread io = new IoThread("test");
        PeerChannels channels = new PeerChannels(io, identity)) {
      ask(channels, server);
      Files.writeString(trusted, certificate("second"));
      Await.until(
          "the connection is closed", () -> closed.get() == 1 || ask(channels, server) == null);
      assertThatThrownBy(() -> ask(channels, server)).hasCauseInstanceOf(NoAnswerException.class);
      assertThat(opened).hasValue(1);
    } finally {
      server.shutdownNow();
    }
  }

  @Test
  void requestThatIsCancelledWhileItsConnectionOpensIsNeverSent() throws Exception {
    Server server = start(identity("first/1", "trusted.crt"));
    try (IoThread io = new IoThread("test");
        PeerChannels channels = new PeerChannels(io, identity("own", "trusted.crt"))) {
      CompletableFuture<Void> connect = new CompletableFuture<>();
      io.execute(connect::join);
      CompletableFuture<StatusReply> cancelled = call(channels, server.getPort());
      cancelled.cancel(false);
      connect.complete(null);

      ask(channels, server);
      ask(channels, server);
      assertThat(requests).hasValue(2);
    } finally {
      server.shutdownNow();
    }
  }

  /// No request of such a client reaches its time limit, which would show a dead connection.
  @Test
  void silentConnectionIsDroppedWhenAClientGivesUpOnIt() throws Exception {
    Server server = start(identity("first/1", "trusted.crt"));
    try (IoThread io = new IoThread("test");
        PeerChannels channels = new PeerChannels(io, identity("own", "trusted.crt"))) {
      ask(channels, server);
      answers = false;
      CompletableFuture<StatusReply> unanswered = call(channels, server.getPort());
      assertThatThrownBy(() -> unanswered.get(1100, TimeUnit.MILLISECONDS))
          .isInstanceOf(TimeoutException.class);
      unanswered.cancel(false);

      answers = true;
      ask(channels, server);
      assertThat(opened).hasValue(2);
    } finally {
      server.shutdownNow();
    }
  }
}
