package io.raftctl.server.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.MetadataUtils;
import io.raftctl.api.Address;
import io.raftctl.proto.etcd.KVGrpc;
import io.raftctl.proto.etcd.LeaseGrpc;
import io.raftctl.proto.etcd.LeaseKeepAliveRequest;
import io.raftctl.proto.etcd.LeaseKeepAliveResponse;
import io.raftctl.proto.etcd.LeaseLeasesRequest;
import io.raftctl.proto.etcd.LeaseLeasesResponse;
import io.raftctl.proto.etcd.LeaseRevokeRequest;
import io.raftctl.proto.etcd.LeaseStatus;
import io.raftctl.proto.etcd.PutRequest;
import io.raftctl.proto.etcd.RequestOp;
import io.raftctl.proto.etcd.TxnRequest;
import io.raftctl.raft.NodeId;
import io.raftctl.security.Tokens;
import io.raftctl.statemachine.access.AccessChange;
import io.raftctl.statemachine.access.AccessTable;
import io.raftctl.statemachine.access.AccessToken;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.RequestFormat;
import io.raftctl.transport.Link;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Calls that a follower passes on to its leader. The follower has none of the leader's keys.
class PassedOnTest {
  private OneNode leader;
  private OneNode follower;

  @BeforeEach
  void start() throws Exception {
    leader = new OneNode();
    leader.store.beginRevisions();
    follower = OneNode.following(leader.address);
    follower.store.beginRevisions();
  }

  @AfterEach
  void stop() {
    follower.close();
    leader.close();
  }

  private void apply(Request request) {
    assertThat(leader.store.apply(1, RequestFormat.encode(request)).ok()).isTrue();
  }

  private void attach(String key) {
    attach(key, 7);
  }

  private void attach(String key, long lease) {
    apply(new Request.Put(Bytes.of(key), Bytes.of("v"), lease, false, false, false));
  }

  @Test
  void callDoesNotCrossACutLink() {
    LeaseLeasesRequest list = LeaseLeasesRequest.getDefaultInstance();
    LeaseGrpc.LeaseBlockingStub client = LeaseGrpc.newBlockingStub(follower.channel);
    follower.links.block(new Link(new NodeId("1"), new NodeId("2")));
    assertThatThrownBy(() -> client.withDeadlineAfter(300, TimeUnit.MILLISECONDS).leaseLeases(list))
        .isInstanceOf(StatusRuntimeException.class);

    follower.links.unblock();
    assertThat(client.leaseLeases(list).getLeasesList()).isEmpty();
  }

  @Test
  void readGoesToTheNextLeaderIfTheOldOneIsSilent() throws Exception {
    NodeId old = new NodeId("3");
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      follower.served.members().put(old, new Address("127.0.0.1", silent.getLocalPort()));
      follower.node.leader = old;
      Future<LeaseLeasesResponse> reply =
          LeaseGrpc.newFutureStub(follower.channel)
              .leaseLeases(LeaseLeasesRequest.getDefaultInstance());
      try (Socket _ = silent.accept()) {
        follower.node.leader = new NodeId("2");
        assertThat(reply.get().getHeader().getRevision()).isEqualTo(1);
      }
    }
  }

  /// A stub whose calls have a token for the keys that begin with `app/`.
  private <S extends AbstractStub<S>> S withToken(S stub) {
    String token = Tokens.create();
    AccessToken known = new AccessToken(Tokens.hash(token), "", List.of("write"), "app/", 0);
    follower.node.access = AccessTable.EMPTY.apply(1, new AccessChange.CreateToken(known)).table();
    Metadata headers = new Metadata();
    headers.put(
        Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + token);
    return stub.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  /// The follower may not know yet which keys the lease has.
  @Test
  void tokenWithAPrefixCannotEndTheLeaseOfOtherKeys() {
    apply(new Request.LeaseGrant(7, 60));
    attach("app/a");
    attach("secret/x");
    LeaseRevokeRequest revoke = LeaseRevokeRequest.newBuilder().setID(7).build();
    LeaseGrpc.LeaseBlockingStub client = withToken(LeaseGrpc.newBlockingStub(follower.channel));
    assertThatThrownBy(() -> client.leaseRevoke(revoke))
        .hasMessage("PERMISSION_DENIED: etcdserver: permission denied");
    assertThat(leader.commands()).isEmpty();
  }

  /// The clients that renew the lease could no longer do so.
  @Test
  void tokenWithAPrefixCannotAttachAKeyToTheLeaseOfOtherKeys() {
    apply(new Request.LeaseGrant(7, 60));
    attach("secret/x");
    PutRequest put =
        PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("app/a")).setLease(7).build();
    TxnRequest inner =
        TxnRequest.newBuilder().addFailure(RequestOp.newBuilder().setRequestPut(put)).build();
    TxnRequest txn =
        TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestTxn(inner)).build();
    KVGrpc.KVBlockingStub client = withToken(KVGrpc.newBlockingStub(follower.channel));
    String refusal = "PERMISSION_DENIED: etcdserver: permission denied";
    assertThatThrownBy(() -> client.put(put)).hasMessage(refusal);
    assertThatThrownBy(() -> client.txn(txn)).hasMessage(refusal);
    assertThat(leader.commands()).isEmpty();
  }

  /// Another client may be about to use the lease without keys.
  @Test
  void tokenWithAPrefixSeesOnlyLeasesOfItsKeys() {
    for (long lease = 7; lease <= 10; lease++) {
      apply(new Request.LeaseGrant(lease, 60));
    }
    attach("secret/x", 7);
    attach("app/a", 8);
    attach("app/b", 9);
    attach("secret/y", 9);
    LeaseLeasesRequest all = LeaseLeasesRequest.getDefaultInstance();
    assertThat(LeaseGrpc.newBlockingStub(follower.channel).leaseLeases(all).getLeasesList())
        .hasSize(4);
    assertThat(
            withToken(LeaseGrpc.newBlockingStub(follower.channel)).leaseLeases(all).getLeasesList())
        .extracting(LeaseStatus::getID)
        .containsExactly(8L);
  }

  @Test
  void tokenWithAPrefixRenewsOnlyLeasesOfItsKeys() throws Exception {
    apply(new Request.LeaseGrant(7, 60));
    attach("app/a");
    LeaseKeepAliveRequest renewal = LeaseKeepAliveRequest.newBuilder().setID(7).build();
    BlockingClientCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> stream =
        withToken(LeaseGrpc.newBlockingV2Stub(follower.channel)).leaseKeepAlive();
    stream.write(renewal);
    assertThat(stream.read().getTTL()).isEqualTo(60);
    attach("secret/x");
    stream.write(renewal);
    assertThatThrownBy(stream::read).hasMessage("PERMISSION_DENIED: etcdserver: permission denied");
  }
}
