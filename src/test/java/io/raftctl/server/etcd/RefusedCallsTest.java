package io.raftctl.server.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.BlockingClientCall;
import io.raftctl.node.Answer;
import io.raftctl.proto.etcd.DeleteRangeRequest;
import io.raftctl.proto.etcd.KVGrpc;
import io.raftctl.proto.etcd.LeaseGrpc;
import io.raftctl.proto.etcd.LeaseKeepAliveRequest;
import io.raftctl.proto.etcd.LeaseKeepAliveResponse;
import io.raftctl.proto.etcd.PutRequest;
import io.raftctl.proto.etcd.RangeRequest;
import io.raftctl.server.EchoNode;
import io.raftctl.store.KeyValueStore;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.RequestFormat;
import io.raftctl.testing.Await;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Calls to a node whose answers the test sets. Most of the calls are refused.
class RefusedCallsTest {
  private OneNode one;
  private EchoNode node;
  private KeyValueStore store;
  private ManagedChannel channel;

  @BeforeEach
  void start() throws Exception {
    one = new OneNode();
    node = one.node;
    store = one.store;
    channel = one.channel;
  }

  @AfterEach
  void stop() {
    one.close();
  }

  private void assertRefused(Status.Code code, String text) {
    PutRequest put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();
    StatusRuntimeException refusal =
        catchThrowableOfType(
            StatusRuntimeException.class, () -> KVGrpc.newBlockingStub(channel).put(put));
    assertThat(refusal.getStatus().getCode()).isEqualTo(code);
    assertThat(refusal.getStatus().getDescription()).isEqualTo(text);
  }

  @Test
  void fullDiskIsReportedAsInEtcd() {
    store.beginRevisions();
    node.answer = new Answer.Unavailable("the disk is full", true);
    assertRefused(Status.Code.RESOURCE_EXHAUSTED, "etcdserver: mvcc: database space exceeded");
  }

  @Test
  void unknownOutcomeIsATimeout() {
    store.beginRevisions();
    node.answer = new Answer.Indeterminate("no answer in time");
    assertRefused(Status.Code.UNAVAILABLE, "etcdserver: request timed out");
  }

  static List<Answer> renewalIsTriedAgain() {
    return List.of(
        new Answer.Indeterminate("this node no longer leads"),
        new Answer.Unavailable("another change of the lease is in progress"));
  }

  /// An error would end the stream, and with it the renewals of all other leases.
  @ParameterizedTest
  @MethodSource
  void renewalIsTriedAgain(Answer first) throws Exception {
    store.beginRevisions();
    node.diskFull = true; // This does not concern renewals.
    apply(new Request.LeaseGrant(7, 60));
    // After this, the next renewal goes through the log.
    apply(new Request.LeaseTimes(List.of(new Request.RemainingTime(7, 40))));
    node.hold();
    BlockingClientCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> stream =
        LeaseGrpc.newBlockingV2Stub(channel).leaseKeepAlive();
    stream.write(LeaseKeepAliveRequest.newBuilder().setID(7).build());
    Await.until("the renewal waits for its outcome", () -> node.held() == 1);
    node.release(first);
    assertThat(stream.read().getTTL()).isEqualTo(60);
  }

  private void apply(Request request) {
    assertThat(store.apply(1, RequestFormat.encode(request)).ok()).isTrue();
  }

  @Test
  void stoppedNodeSaysSo() {
    store.beginRevisions();
    node.halted = "the disk failed";
    node.answer = new Answer.Unavailable("the node has stopped");
    assertRefused(Status.Code.UNAVAILABLE, "etcdserver: server stopped");
  }

  @Test
  void readAddsNoEntryToTheLog() {
    store.beginRevisions();
    RangeRequest get = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();
    assertThat(KVGrpc.newBlockingStub(channel).range(get).getCount()).isZero();
    assertThat(one.commands()).isEmpty();
  }

  /// Each node would have to collect them between two heartbeats.
  @Test
  void deletionThatReturnsTooManyKeysIsRefused() {
    store.beginRevisions();
    for (int i = 0; i <= KeySpace.KEYS_AT_ONCE_MAX; i++) {
      assertThat(store.apply(i + 1, ("put k" + i + " v").getBytes(UTF_8)).ok()).isTrue();
    }
    ByteString zero = ByteString.copyFrom(new byte[1]);
    DeleteRangeRequest all =
        DeleteRangeRequest.newBuilder().setKey(zero).setRangeEnd(zero).setPrevKv(true).build();
    StatusRuntimeException refusal =
        catchThrowableOfType(
            StatusRuntimeException.class, () -> KVGrpc.newBlockingStub(channel).deleteRange(all));
    assertThat(refusal.getStatus().getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
    assertThat(refusal.getStatus().getDescription())
        .startsWith("etcdserver: request is too large: it affects 50001 keys");
  }
}
