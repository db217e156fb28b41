package io.raftctl.server.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.MetadataUtils;
import io.raftctl.proto.etcd.KVGrpc;
import io.raftctl.proto.etcd.LeaseGrantRequest;
import io.raftctl.proto.etcd.LeaseGrpc;
import io.raftctl.proto.etcd.LeaseKeepAliveRequest;
import io.raftctl.proto.etcd.LeaseKeepAliveResponse;
import io.raftctl.proto.etcd.LockGrpc;
import io.raftctl.proto.etcd.LockRequest;
import io.raftctl.proto.etcd.LockResponse;
import io.raftctl.proto.etcd.RangeRequest;
import io.raftctl.proto.etcd.UnlockRequest;
import io.raftctl.security.Tokens;
import io.raftctl.server.NodeServer;
import io.raftctl.server.Requests;
import io.raftctl.server.TestNodes;
import io.raftctl.server.TestServer;
import io.raftctl.statemachine.access.AccessToken;
import io.raftctl.testing.Await;
import io.raftctl.transport.grpc.Channels;
import io.raftctl.transport.grpc.IoThread;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Calls that are open while the token of their client is revoked.
class RevokedTokenTest {
  private static final String REFUSAL = "the token is unknown or revoked";

  @TempDir private Path folder;
  private final String token = Tokens.create();
  private final IoThread io = new IoThread("test-client");
  private NodeServer server;
  private ManagedChannel channel;

  @BeforeEach
  void start() throws Exception {
    server = TestNodes.start(TestServer.alone(folder), _ -> {});
    channel = Channels.open(io, new InetSocketAddress("127.0.0.1", server.address().port()), null);
    String create = "{\"hash\": \"%s\", \"roles\": \"write\"}".formatted(Tokens.hash(token));
    Await.until("there is a token", () -> post("/v1/tokens", create) == 200);
  }

  @AfterEach
  void stop() {
    channel.shutdownNow();
    server.close();
    io.close();
  }

  private int post(String path, String body) throws Exception {
    return Requests.post(server.address(), path, body).statusCode();
  }

  private void revoke() throws Exception {
    String id = AccessToken.idOf(Tokens.hash(token));
    assertThat(post("/v1/tokens/revoke", "{\"id\": \"" + id + "\"}")).isEqualTo(200);
  }

  private <S extends AbstractStub<S>> S withToken(S stub) {
    Metadata headers = new Metadata();
    headers.put(
        Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + token);
    return stub.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  @Test
  void leaseIsRenewedNoMore() throws Exception {
    LeaseGrantRequest grant = LeaseGrantRequest.newBuilder().setID(7).setTTL(60).build();
    assertThat(LeaseGrpc.newBlockingStub(channel).leaseGrant(grant).getID()).isEqualTo(7);
    LeaseKeepAliveRequest renewal = LeaseKeepAliveRequest.newBuilder().setID(7).build();
    BlockingClientCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> stream =
        withToken(LeaseGrpc.newBlockingV2Stub(channel)).leaseKeepAlive();
    stream.write(renewal);
    assertThat(stream.read().getTTL()).isEqualTo(60);

    revoke();

    stream.write(renewal);
    assertThatThrownBy(stream::read).hasMessageContaining(REFUSAL);
  }

  @Test
  void waitingClientDoesNotGetTheLock() throws Exception {
    LockRequest lock = LockRequest.newBuilder().setName(ByteString.copyFromUtf8("name")).build();
    LockGrpc.LockBlockingStub holder = LockGrpc.newBlockingStub(channel);
    ByteString held = holder.lock(lock).getKey();
    Future<LockResponse> waiting = withToken(LockGrpc.newFutureStub(channel)).lock(lock);
    awaitClients(2);

    revoke();

    assertThat(holder.unlock(UnlockRequest.newBuilder().setKey(held).build()).hasHeader()).isTrue();
    assertThat(waiting)
        .failsWithin(Duration.ofSeconds(30))
        .withThrowableThat()
        .withMessageContaining(REFUSAL);
    awaitClients(0);
  }

  private void awaitClients(int count) {
    RangeRequest all =
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("name/"))
            .setRangeEnd(ByteString.copyFromUtf8("name0"))
            .build();
    Await.until(
        count + " clients hold or want the lock",
        () -> KVGrpc.newBlockingStub(channel).range(all).getCount() == count);
  }
}
