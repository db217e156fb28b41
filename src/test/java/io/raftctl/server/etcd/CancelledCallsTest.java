package io.raftctl.server.etcd;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.raftctl.api.Address;
import io.raftctl.proto.etcd.AuthGrpc;
import io.raftctl.proto.etcd.AuthRoleAddRequest;
import io.raftctl.proto.etcd.AuthRoleListRequest;
import io.raftctl.proto.etcd.CampaignRequest;
import io.raftctl.proto.etcd.ClusterGrpc;
import io.raftctl.proto.etcd.DeleteRangeRequest;
import io.raftctl.proto.etcd.ElectionGrpc;
import io.raftctl.proto.etcd.KVGrpc;
import io.raftctl.proto.etcd.LeaseGrantRequest;
import io.raftctl.proto.etcd.LeaseGrpc;
import io.raftctl.proto.etcd.LeaseKeepAliveRequest;
import io.raftctl.proto.etcd.LeaseLeasesRequest;
import io.raftctl.proto.etcd.LeaseRevokeRequest;
import io.raftctl.proto.etcd.LeaseStatus;
import io.raftctl.proto.etcd.LockGrpc;
import io.raftctl.proto.etcd.LockRequest;
import io.raftctl.proto.etcd.MemberAddRequest;
import io.raftctl.proto.etcd.MemberListRequest;
import io.raftctl.proto.etcd.PutRequest;
import io.raftctl.proto.etcd.RequestOp;
import io.raftctl.proto.etcd.TxnRequest;
import io.raftctl.server.Requests;
import io.raftctl.service.admin.MemberAttributes;
import io.raftctl.testing.Await;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.RawHttp2;
import io.raftctl.testing.Slow;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Clients that give up while their node has no leader. Their calls must have no effect after the
/// election.
@Slow
@LongRun
class CancelledCallsTest {
  private static final ByteString KEY = ByteString.copyFromUtf8("k");
  private static final ByteString KEPT = ByteString.copyFromUtf8("kept");
  private static final PutRequest PUT = PutRequest.newBuilder().setKey(KEY).build();
  private static final long LEASE = 7;

  private ThreeNodes nodes;
  private Channel node;

  /// The revision before the cluster lost its quorum.
  private long revision;

  @BeforeEach
  void loseTheQuorum(@TempDir Path folder) throws Exception {
    EtcdSettings usual = EtcdSettings.DEFAULT;
    // Only a node with a name has the metrics of etcd.
    EtcdSettings named =
        new EtcdSettings(
            List.of(new Listener(new Address("127.0.0.1", 0), null, false)),
            List.of(),
            List.of(),
            new MemberAttributes("name", List.of("http://127.0.0.1:0")),
            usual.operationsMax(),
            usual.requestBytesMax(),
            usual.quotaBytes(),
            usual.historyBytes(),
            usual.retention(),
            usual.progressInterval(),
            usual.loginLifetime(),
            true,
            1,
            usual.api());
    nodes = new ThreeNodes(folder, named, Duration.ofMillis(600));
    node = nodes.channels().getFirst();
    var _ = LeaseGrpc.newBlockingStub(node).leaseGrant(lease(LEASE));
    revision = putKept();
    nodes.stop(1);
    nodes.stop(2);
    Await.until("the node has no leader", () -> metric("etcd_server_has_leader") == 0);
  }

  @AfterEach
  void stop() {
    nodes.close();
  }

  private static LeaseGrantRequest lease(long id) {
    return LeaseGrantRequest.newBuilder().setID(id).setTTL(600).build();
  }

  private long putKept() {
    return KVGrpc.newBlockingStub(node)
        .put(PutRequest.newBuilder().setKey(KEPT).build())
        .getHeader()
        .getRevision();
  }

  /// The sum of the samples whose lines begin with this text.
  private long metric(String start) throws Exception {
    return Requests.get(nodes.address(0), "/metrics")
        .body()
        .lines()
        .filter(line -> line.startsWith(start))
        .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' '))))
        .sum();
  }

  /// One call of each kind that changes something.
  private static List<Future<?>> changeEverything(Channel to) {
    var keys = KVGrpc.newFutureStub(to);
    var leases = LeaseGrpc.newFutureStub(to);
    return List.of(
        keys.put(PUT),
        keys.deleteRange(DeleteRangeRequest.newBuilder().setKey(KEPT).build()),
        keys.txn(
            TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestPut(PUT)).build()),
        leases.leaseGrant(lease(LEASE + 1)),
        leases.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(LEASE).build()),
        LockGrpc.newFutureStub(to)
            .lock(LockRequest.newBuilder().setName(KEY).setLease(LEASE).build()),
        ElectionGrpc.newFutureStub(to).campaign(CampaignRequest.newBuilder().setName(KEY).build()),
        AuthGrpc.newFutureStub(to).roleAdd(AuthRoleAddRequest.newBuilder().setName("app").build()),
        ClusterGrpc.newFutureStub(to)
            .memberAdd(
                MemberAddRequest.newBuilder()
                    .addPeerURLs("http://127.0.0.1:1")
                    .setIsLearner(true)
                    .build()));
  }

  private List<Future<?>> beginCalls(Channel to) throws Exception {
    long before = metric("grpc_server_started_total");
    List<Future<?>> calls = changeEverything(to);
    Await.until(
        "all calls wait", () -> metric("grpc_server_started_total") == before + calls.size());
    return calls;
  }

  private void awaitEndOfCalls() {
    Await.until(
        "all calls have ended",
        () -> metric("grpc_server_handled_total") == metric("grpc_server_started_total"));
  }

  /// A call that was still retried would be sent within 20 ms of the election, so before the last
  /// of these puts.
  private void assertNothingChangesAfterTheElection() {
    nodes.restart(1);
    Await.until("the node has a leader", () -> metric("etcd_server_has_leader") == 1);
    long end = System.nanoTime() + Duration.ofMillis(200).toNanos();
    do {
      assertThat(putKept()).as("no other write has made a revision").isEqualTo(++revision);
    } while (System.nanoTime() < end);

    assertThat(
            LeaseGrpc.newBlockingStub(node)
                .leaseLeases(LeaseLeasesRequest.getDefaultInstance())
                .getLeasesList())
        .extracting(LeaseStatus::getID)
        .containsExactly(LEASE);
    assertThat(
            AuthGrpc.newBlockingStub(node)
                .roleList(AuthRoleListRequest.getDefaultInstance())
                .getRolesList())
        .isEmpty();
    assertThat(
            ClusterGrpc.newBlockingStub(node)
                .memberList(MemberListRequest.getDefaultInstance())
                .getMembersList())
        .hasSize(3);
  }

  @Test
  void callsOfGrpcAreDroppedAfterACancellationOrAClosedConnection() throws Exception {
    ManagedChannel closing = nodes.connect(nodes.address(0));
    beginCalls(node).forEach(call -> call.cancel(true));
    var _ = beginCalls(closing);
    closing.shutdownNow();
    awaitEndOfCalls();

    assertNothingChangesAfterTheElection();
  }

  /// The client never cancels these calls, so the node has to keep their deadline by itself.
  @Test
  void deadlineComesBackAsADeadline() throws Exception {
    try (RawHttp2 client = new RawHttp2(nodes.address(0).port())) {
      long start = System.nanoTime();
      client.call("etcdserverpb.KV/Put", PUT, "grpc-timeout", "200m");
      client.call(
          "v3lockpb.Lock/Lock",
          LockRequest.newBuilder().setName(KEY).build(),
          "grpc-timeout",
          "200m");
      int stream = client.begin("etcdserverpb.Lease/LeaseKeepAlive", "grpc-timeout", "200m");
      client.sendData(
          stream, RawHttp2.framed(LeaseKeepAliveRequest.newBuilder().setID(LEASE).build()), false);

      for (int call = 0; call < 3; call++) {
        assertThat(client.readStatus()).isEqualTo(Status.Code.DEADLINE_EXCEEDED);
        assertThat(Duration.ofNanos(System.nanoTime() - start))
            .isGreaterThanOrEqualTo(Duration.ofMillis(200));
      }
    }
    try (Socket gateway = send("POST /v3/kv/put", "Grpc-Timeout: 100m\r\n", "{\"key\":\"aw==\"}")) {
      assertThat(new String(gateway.getInputStream().readNBytes(12), US_ASCII))
          .isEqualTo("HTTP/1.1 504");
    }

    assertNothingChangesAfterTheElection();
  }

  private Socket send(String route, String headers, String body) throws IOException {
    Socket socket = new Socket("127.0.0.1", nodes.address(0).port());
    socket.setSoTimeout(30_000);
    String request =
        "%s HTTP/1.1\r\n%sContent-Length: %d\r\n\r\n%s"
            .formatted(route, headers, body.length(), body);
    socket.getOutputStream().write(request.getBytes(US_ASCII));
    return socket;
  }

  @Test
  void requestsOfHttpAreDroppedOnceTheirConnectionIsClosed() throws Exception {
    long before = metric("grpc_server_started_total");
    try (Socket _ = send("PUT /kv/k", "", "v");
        Socket _ = send("DELETE /kv/kept", "", "");
        Socket _ = send("POST /v3/kv/put", "", "{\"key\":\"aw==\"}");
        RawHttp2 client = new RawHttp2(nodes.address(0).port())) {
      client.sendData(client.beginHttp("PUT", "/kv/k"), new byte[1], true);
      client.sendData(
          client.beginHttp("POST", "/v3/kv/put"), "{\"key\":\"aw==\"}".getBytes(US_ASCII), true);
      Await.until("the requests wait", () -> metric("grpc_server_started_total") == before + 2);
    }
    awaitEndOfCalls();

    assertNothingChangesAfterTheElection();
    try (Socket halfClosed = send("PUT /kv/k", "", "v")) {
      halfClosed.shutdownOutput();
      assertThat(new String(halfClosed.getInputStream().readAllBytes(), US_ASCII))
          .as("a client such as nc still gets its answer")
          .startsWith("HTTP/1.1 200");
    }
  }
}
