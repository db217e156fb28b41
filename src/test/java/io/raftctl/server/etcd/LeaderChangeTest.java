package io.raftctl.server.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.MetadataUtils;
import io.raftctl.proto.etcd.KVGrpc;
import io.raftctl.proto.etcd.KVGrpc.KVBlockingStub;
import io.raftctl.proto.etcd.LeaseGrantRequest;
import io.raftctl.proto.etcd.LeaseGrpc;
import io.raftctl.proto.etcd.LeaseTimeToLiveRequest;
import io.raftctl.proto.etcd.PutRequest;
import io.raftctl.proto.etcd.WatchCreateRequest;
import io.raftctl.proto.etcd.WatchGrpc;
import io.raftctl.proto.etcd.WatchRequest;
import io.raftctl.proto.etcd.WatchResponse;
import io.raftctl.testing.Await;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.Slow;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Slow
class LeaderChangeTest {
  @TempDir private Path folder;

  @Test
  void callsWaitForTheNextLeader() throws Exception {
    try (ThreeNodes nodes = new ThreeNodes(folder)) {
      assertThat(put(nodes.channels().getFirst())).isEqualTo(2);
      int leader = nodes.leader();
      nodes.stop(leader);
      assertThat(put(nodes.channels().get((leader + 1) % 3))).isEqualTo(3);
      assertThat(put(nodes.channels().get((leader + 2) % 3))).isEqualTo(4);
    }
  }

  /// When half of the lease is over, the leader records the remaining time in the log. The next
  /// leader continues from there.
  @Test
  @LongRun
  void leaseDoesNotBeginAnewWithTheNextLeader() throws Exception {
    try (ThreeNodes nodes = new ThreeNodes(folder)) {
      LeaseGrantRequest grant = LeaseGrantRequest.newBuilder().setID(7).setTTL(12).build();
      assertThat(LeaseGrpc.newBlockingStub(nodes.channels().getFirst()).leaseGrant(grant).getID())
          .isEqualTo(7);
      int leader = nodes.leader();
      Await.until("most of the time is over", () -> left(nodes.channels().get(leader)) <= 4);
      nodes.stop(leader);
      assertThat(left(nodes.channels().get((leader + 1) % 3))).isLessThanOrEqualTo(6);
    }
  }

  /// The remaining seconds of the lease.
  private static long left(Channel node) {
    LeaseTimeToLiveRequest lease = LeaseTimeToLiveRequest.newBuilder().setID(7).build();
    return LeaseGrpc.newBlockingStub(node).leaseTimeToLive(lease).getTTL();
  }

  @Test
  @LongRun
  void watchGoesOnWithoutTheLeader() throws Exception {
    try (ThreeNodes nodes = new ThreeNodes(folder)) {
      List<ManagedChannel> left = new ArrayList<>(nodes.channels());
      List<BlockingClientCall<WatchRequest, WatchResponse>> watches = new ArrayList<>();
      for (ManagedChannel node : left) {
        watches.add(watch(WatchGrpc.newBlockingV2Stub(node)));
      }
      assertThat(put(left.getFirst())).isEqualTo(2);
      int leader = nodes.leader();
      left.remove(leader);
      BlockingClientCall<WatchRequest, WatchResponse> lost = watches.remove(leader);
      assertThat(lost.read().getEventsCount()).isOne();
      nodes.stop(leader);
      // Clients of etcd continue at another node only after this code.
      assertThatThrownBy(lost::read).hasMessageStartingWith("UNAVAILABLE");
      assertThat(put(left.getFirst())).isEqualTo(3);
      for (BlockingClientCall<WatchRequest, WatchResponse> watch : watches) {
        assertThat(watch.read().getEvents(0).getKv().getModRevision()).isEqualTo(2);
        assertThat(watch.read().getEvents(0).getKv().getModRevision()).isEqualTo(3);
      }

      Metadata header = new Metadata();
      header.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
      BlockingClientCall<WatchRequest, WatchResponse> strict =
          watch(
              WatchGrpc.newBlockingV2Stub(left.getLast())
                  .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(header)));
      nodes.stop(nodes.channels().indexOf(left.getFirst()));
      assertThatThrownBy(strict::read).hasMessageContaining("etcdserver: no leader");
      assertThatThrownBy(() -> watches.getLast().read(10, TimeUnit.MILLISECONDS))
          .isInstanceOf(TimeoutException.class); // The other watch waits for a leader.
    }
  }

  private static BlockingClientCall<WatchRequest, WatchResponse> watch(
      WatchGrpc.WatchBlockingV2Stub node) throws Exception {
    BlockingClientCall<WatchRequest, WatchResponse> stream = node.watch();
    WatchCreateRequest create =
        WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();
    stream.write(WatchRequest.newBuilder().setCreateRequest(create).build());
    assertThat(stream.read().getCreated()).isTrue();
    return stream;
  }

  /// Returns the revision of the write.
  private static long put(Channel node) {
    KVBlockingStub stub = KVGrpc.newBlockingStub(node);
    PutRequest put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();
    return stub.put(put).getHeader().getRevision();
  }
}
