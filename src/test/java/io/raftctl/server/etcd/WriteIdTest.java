package io.raftctl.server.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.Metadata;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.MetadataUtils;
import io.raftctl.node.Answer;
import io.raftctl.proto.etcd.DeleteRangeRequest;
import io.raftctl.proto.etcd.KVGrpc;
import io.raftctl.proto.etcd.LeaseGrantRequest;
import io.raftctl.proto.etcd.LeaseGrpc;
import io.raftctl.proto.etcd.LeaseRevokeRequest;
import io.raftctl.proto.etcd.PutRequest;
import io.raftctl.raft.EntryId;
import io.raftctl.statemachine.Reply;
import io.raftctl.store.request.Result;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WriteIdTest {
  /// A stub whose calls have an id.
  static <S extends AbstractStub<S>> S with(String session, String sequence, S stub) {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("raftctl-session", Metadata.ASCII_STRING_MARSHALLER), session);
    headers.put(Metadata.Key.of("raftctl-seq", Metadata.ASCII_STRING_MARSHALLER), sequence);
    return stub.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  private static long put(String session, String sequence, Channel node) {
    PutRequest put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build();
    return with(session, sequence, KVGrpc.newBlockingStub(node)).put(put).getHeader().getRevision();
  }

  @Test
  void repeatedWriteIsAppliedOnceAtAnyNode(@TempDir Path folder) throws Exception {
    try (ThreeNodes nodes = new ThreeNodes(folder)) {
      long first = put("client", "1", nodes.channels().get(0));
      for (Channel node : nodes.channels()) {
        assertThat(put("client", "1", node)).isEqualTo(first);
      }
      assertThat(put("client", "2", nodes.channels().get(1))).isEqualTo(first + 1);
      assertThat(put("other", "1", nodes.channels().get(2))).isEqualTo(first + 2);

      LeaseGrantRequest grant = LeaseGrantRequest.newBuilder().setTTL(60).build();
      long lease =
          with("client", "3", LeaseGrpc.newBlockingStub(nodes.channels().get(0)))
              .leaseGrant(grant)
              .getID();
      assertThat(
              with("client", "3", LeaseGrpc.newBlockingStub(nodes.channels().get(1)))
                  .leaseGrant(grant)
                  .getID())
          .isEqualTo(lease);
    }
  }

  /// The cluster then returns the reply to the first call.
  @Test
  void numberOfAnotherCallIsRefused() throws Exception {
    try (OneNode one = new OneNode()) {
      one.store.beginRevisions();
      LeaseGrpc.LeaseBlockingStub leases =
          with("client", "1", LeaseGrpc.newBlockingStub(one.channel))
              .withDeadlineAfter(30, TimeUnit.SECONDS);
      KVGrpc.KVBlockingStub keys =
          with("client", "1", KVGrpc.newBlockingStub(one.channel))
              .withDeadlineAfter(30, TimeUnit.SECONDS);
      DeleteRangeRequest delete =
          DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build();

      one.node.answer = done(new Result.Put(2, null).reply());
      assertNumberIsUsed(() -> keys.deleteRange(delete));
      assertNumberIsUsed(() -> leases.leaseGrant(LeaseGrantRequest.getDefaultInstance()));
      assertNumberIsUsed(() -> leases.leaseRevoke(LeaseRevokeRequest.getDefaultInstance()));

      one.node.answer = done(Reply.ok("OK")); // The reply to `raftctl put`.
      assertNumberIsUsed(() -> put("client", "1", one.channel));
    }
  }

  private static Answer done(Reply first) {
    return new Answer.Done(new EntryId(1, 1), first);
  }

  private static void assertNumberIsUsed(ThrowingCallable call) {
    assertThatThrownBy(call)
        .hasMessageStartingWith(
            "INVALID_ARGUMENT: etcdserver: this raftctl-seq was used for another call");
  }

  @Test
  void writeWithNumberZeroIsRefused() throws Exception {
    try (OneNode node = new OneNode()) {
      assertThatThrownBy(() -> put("client", "0", node.channel))
          .hasMessageContaining("raftctl-seq is a number from 1");
    }
  }
}
