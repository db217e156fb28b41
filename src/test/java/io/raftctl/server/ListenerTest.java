package io.raftctl.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.raftctl.api.Address;
import io.raftctl.api.SingleRequest;
import io.raftctl.proto.v1.Arrived;
import io.raftctl.proto.v1.PeerBatch;
import io.raftctl.proto.v1.PeerGrpc;
import io.raftctl.security.CertificateAuthority;
import io.raftctl.security.CertifiedName;
import io.raftctl.security.ClientCredentials;
import io.raftctl.security.TlsFiles;
import io.raftctl.security.TlsIdentity;
import io.raftctl.server.etcd.ClientApiOptions;
import io.raftctl.server.etcd.EtcdSettings;
import io.raftctl.server.etcd.Listener;
import io.raftctl.service.admin.MemberAttributes;
import io.raftctl.testing.Await;
import io.raftctl.testing.FreePorts;
import io.raftctl.transport.grpc.Channels;
import io.raftctl.transport.grpc.IoThread;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The further ports of a node, for clients of etcd and for monitoring.
class ListenerTest {
  @TempDir private Path folder;
  private TlsIdentity identity;

  @BeforeEach
  void issue() throws IOException {
    CertificateAuthority.create(folder)
        .issue("1", CertifiedName.ofNode("1", List.of("127.0.0.1")), Duration.ofDays(1));
    identity =
        TlsIdentity.load(
            new TlsFiles(
                folder.resolve("1.crt"), folder.resolve("1.key"), folder.resolve("ca.crt")),
            _ -> {});
  }

  private static EtcdSettings settings(List<Listener> clients, List<Listener> monitoring) {
    EtcdSettings standard = EtcdSettings.DEFAULT;
    return new EtcdSettings(
        clients,
        List.of(),
        monitoring,
        new MemberAttributes("name", List.of("http://127.0.0.1:0")),
        standard.operationsMax(),
        standard.requestBytesMax(),
        standard.quotaBytes(),
        0,
        standard.retention(),
        standard.progressInterval(),
        EtcdSettings.DEFAULT.loginLifetime(),
        true,
        1,
        ClientApiOptions.DEFAULT);
  }

  private NodeServer start(EtcdSettings settings) {
    return TestNodes.start(
        TestSettings.withEtcd(TestServer.alone(folder.resolve("data")), settings), _ -> {});
  }

  private static int status(Address port, String path) throws IOException {
    return status(port, null, path);
  }

  private static int status(Address port, TlsIdentity client, String path) throws IOException {
    return SingleRequest.open(port.toString(), ClientCredentials.of(client), path)
        .getResponseCode();
  }

  @Test
  void urlWithPortZeroGetsTheRealPort() throws Exception {
    Listener port = new Listener(new Address("127.0.0.1", 0), null, false);
    try (NodeServer server = start(settings(List.of(port), List.of()))) {
      String url = server.attributes().clientUrls().getFirst();
      assertThat(url).doesNotEndWith(":0");
      assertThat(status(Address.parse(url.substring("http://".length())), "/version"))
          .isEqualTo(200);
    }
  }

  @Test
  void onePortServesPlainTextAndTls() throws Exception {
    Address address = new Address("127.0.0.1", FreePorts.choose());
    Listener http = new Listener(address, null, false);
    Listener https = new Listener(address, identity, true);
    Address metrics = new Address("127.0.0.1", FreePorts.choose());
    List<Listener> monitoring =
        List.of(new Listener(metrics, null, false), new Listener(metrics, null, false));
    try (NodeServer server = start(settings(List.of(http, https, http), monitoring))) {
      server.ready().join();
      assertThat(status(metrics, "/health")).isEqualTo(200);
      assertThat(status(address, "/version")).isEqualTo(200);
      TlsIdentity anonymous =
          TlsIdentity.load(new TlsFiles(null, null, folder.resolve("ca.crt")), _ -> {});
      assertThat(status(address, anonymous, "/version")).isEqualTo(200);
    }
  }

  @Test
  void portForMonitoringHasNoOtherRoutes() throws Exception {
    Listener port = new Listener(new Address("127.0.0.1", FreePorts.choose()), null, false);
    try (NodeServer server = start(settings(List.of(), List.of(port)))) {
      server.ready().join();
      assertThat(status(port.address(), "/health")).isEqualTo(200);
      assertThat(status(port.address(), "/metrics")).isEqualTo(200);
      assertThat(status(port.address(), "/v1/status")).isEqualTo(404);
    }
  }

  /// Otherwise anybody could send them where clients need no certificate, and nodes need one.
  @Test
  void portForClientsTakesNoMessagesOfNodes() throws Exception {
    Listener port = new Listener(new Address("127.0.0.1", FreePorts.choose()), null, false);
    try (NodeServer server = start(settings(List.of(port), List.of()))) {
      assertThat(answerToAnotherCluster(server.listening()))
          .isEqualTo(Status.Code.FAILED_PRECONDITION);
      assertThat(answerToAnotherCluster(port.address())).isEqualTo(Status.Code.UNIMPLEMENTED);
    }
  }

  private static Status.Code answerToAnotherCluster(Address port) {
    try (IoThread io = new IoThread("test-client")) {
      ManagedChannel channel =
          Channels.open(io, new InetSocketAddress(port.host(), port.port()), null);
      BlockingClientCall<PeerBatch, Arrived> stream = PeerGrpc.newBlockingV2Stub(channel).deliver();
      StatusException refusal =
          catchThrowableOfType(
              StatusException.class,
              () -> {
                stream.write(PeerBatch.newBuilder().setCluster("other").build());
                var _ = stream.read();
              });
      channel.shutdownNow();
      return refusal.getStatus().getCode();
    }
  }

  /// The node writes `member-urls` in the background. Here that fails, and the warning is held up.
  @Test
  void closeWaitsForAWriteInTheBackground() throws Exception {
    Path data = folder.resolve("data");
    NodeSettings settings =
        TestSettings.withEtcd(TestServer.alone(data), settings(List.of(), List.of()));
    TestNodes.start(settings, _ -> {}).close();
    Files.deleteIfExists(data.resolve("member-urls"));
    Files.createDirectories(data.resolve("member-urls/in-the-way"));
    CompletableFuture<Void> writing = new CompletableFuture<>();
    CompletableFuture<Void> released = new CompletableFuture<>();
    NodeServer server =
        TestNodes.start(
            settings,
            line -> {
              if (line.contains("member-urls")) {
                writing.complete(null);
                released.join();
              }
            });
    writing.join();

    Thread closing = Thread.ofPlatform().start(server::close);
    try {
      Await.until("the close has ended or waits", () -> !closing.isAlive() || waits(closing));
      assertThat(closing.isAlive()).isTrue();
    } finally {
      released.complete(null);
      closing.join();
    }
  }

  private static boolean waits(Thread closing) {
    return closing.getState() != Thread.State.RUNNABLE
        && Stream.of(closing.getStackTrace())
            .anyMatch(frame -> frame.getClassName().equals(VirtualThreads.class.getName()));
  }

  @Test
  void eachPortDecidesWhetherClientsNeedACertificate() throws Exception {
    Listener open = new Listener(new Address("127.0.0.1", FreePorts.choose()), identity, false);
    Listener closed = new Listener(new Address("127.0.0.1", FreePorts.choose()), identity, true);
    try (NodeServer server = start(settings(List.of(open, closed), List.of()))) {
      server.ready().join();
      TlsIdentity anonymous =
          TlsIdentity.load(new TlsFiles(null, null, folder.resolve("ca.crt")), _ -> {});
      assertThat(status(open.address(), anonymous, "/v1/status")).isEqualTo(200);
      assertThat(status(closed.address(), anonymous, "/v1/status")).isEqualTo(403);
      assertThat(status(closed.address(), identity, "/v1/status")).isEqualTo(200);
    }
  }
}
