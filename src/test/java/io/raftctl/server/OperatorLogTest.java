package io.raftctl.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.StatusRuntimeException;
import io.raftctl.api.Address;
import io.raftctl.api.SingleRequest;
import io.raftctl.proto.v1.AdminGrpc;
import io.raftctl.proto.v1.BlockRequest;
import io.raftctl.proto.v1.ChangeMembersRequest;
import io.raftctl.proto.v1.StatusRequest;
import io.raftctl.proto.v1.UnblockRequest;
import io.raftctl.security.CertificateAuthority;
import io.raftctl.security.CertifiedName;
import io.raftctl.security.ClientCredentials;
import io.raftctl.security.ClientRole;
import io.raftctl.security.TlsFiles;
import io.raftctl.security.TlsIdentity;
import io.raftctl.testing.LongRun;
import java.io.IOException;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The log of a node with TLS names each act of an operator.
class OperatorLogTest {
  private static final Duration YEAR = Duration.ofDays(365);

  @TempDir private Path folder;

  private TlsIdentity client;

  @BeforeEach
  void issue() throws IOException {
    CertificateAuthority authority = CertificateAuthority.create(folder);
    authority.issue("1", CertifiedName.ofNode("1", List.of("127.0.0.1")), YEAR);
    authority.issue(
        "ann", CertifiedName.ofClient("ann", Set.of(ClientRole.OPERATE, ClientRole.BREAK)), YEAR);
    authority.issue("bob", CertifiedName.ofClient("bob", Set.of(ClientRole.WRITE)), YEAR);
  }

  private TlsIdentity identity(String name) throws IOException {
    return TlsIdentity.load(
        new TlsFiles(
            folder.resolve(name + ".crt"), folder.resolve(name + ".key"), folder.resolve("ca.crt")),
        _ -> {});
  }

  /// A server that this process uses as the given client.
  private TestServer serverFor(String client) throws Exception {
    this.client = identity(client);
    return new TestServer(
        TestSettings.withTls(
            TestServer.settings("1", Map.of()), new NodeTls(identity("1"), NodeTls.Mode.REQUIRE)),
        this.client);
  }

  private int post(Address server, String path, String json) throws IOException {
    byte[] body = json.getBytes(UTF_8);
    HttpURLConnection open =
        SingleRequest.openPost(server.toString(), ClientCredentials.of(client), path, body.length);
    try (OutputStream out = open.getOutputStream()) {
      out.write(body);
    }
    return open.getResponseCode();
  }

  @Test
  void actsAreLoggedOverHttpAndGrpc() throws Exception {
    try (TestServer server = serverFor("ann")) {
      assertThat(post(server.address(), "/v1/block", "{\"node\":\"1\"}")).isEqualTo(200);
      AdminGrpc.AdminBlockingStub admin = AdminGrpc.newBlockingStub(server.channel());
      assertThat(admin.status(StatusRequest.getDefaultInstance()).getId()).isEqualTo("1");
      assertThat(admin.unblock(UnblockRequest.getDefaultInstance())).isNotNull();
      UnblockRequest wrong = UnblockRequest.newBuilder().setFrom("1").setTo("2\nnode 1: x").build();
      assertThatThrownBy(() -> admin.unblock(wrong)).isInstanceOf(StatusRuntimeException.class);
      assertThat(server.log)
          .containsExactly(
              "client ann requests POST /v1/block {\"node\":\"1\"}",
              "client ann requests raftctl.v1.Admin/Unblock",
              "client ann requests raftctl.v1.Admin/Unblock from: \"1\" to: \"2\\nnode 1: x\"");
    }
  }

  @Test
  @LongRun
  void actsThroughTheJsonOfEtcdAreLogged() throws Exception {
    client = identity("ann");
    NodeSettings settings =
        TestSettings.withTls(
            TestServer.alone(folder.resolve("data")),
            new NodeTls(identity("1"), NodeTls.Mode.REQUIRE));
    Queue<String> log = new ConcurrentLinkedQueue<>();
    try (NodeServer server = TestNodes.start(settings, log::add)) {
      assertThat(post(server.address(), "/v3/cluster/member/remove", "{\"ID\":\"5\"}"))
          .isNotEqualTo(200);
      assertThat(log).contains("client ann requests etcdserverpb.Cluster/MemberRemove ID: 5");
    }
  }

  /// A joining node asks several times a second.
  @Test
  void requestOfANodeIsNoAct() throws Exception {
    try (TestServer server = serverFor("1")) {
      assertThatThrownBy(() ->
              AdminGrpc.newBlockingStub(server.channel())
                  .changeMembers(ChangeMembersRequest.getDefaultInstance()))
          .hasMessageContaining("node 1 belongs to cluster 'test'");
      assertThat(server.log).singleElement().asString().startsWith("denied ");
    }
  }

  @Test
  void refusedRequestIsNoAct() throws Exception {
    try (TestServer server = serverFor("bob")) {
      assertThat(post(server.address(), "/v1/block", "{}")).isEqualTo(403);
      AdminGrpc.AdminBlockingStub admin = AdminGrpc.newBlockingStub(server.channel());
      assertThatThrownBy(() -> admin.block(BlockRequest.getDefaultInstance()))
          .hasMessageContaining("this needs the role 'break'");
      assertThat(server.log)
          .hasSize(2)
          .allMatch(line -> line.matches("denied .* client bob does not have"));
    }
  }
}
