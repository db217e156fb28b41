package io.raftctl.server.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.raftctl.proto.etcd.AlarmMember;
import io.raftctl.proto.etcd.AlarmRequest;
import io.raftctl.proto.etcd.KVGrpc;
import io.raftctl.proto.etcd.MaintenanceGrpc;
import io.raftctl.proto.etcd.PutRequest;
import io.raftctl.proto.etcd.StatusRequest;
import io.raftctl.testing.Await;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Puts to a cluster whose store is nearly as large as its quota.
class QuotaTest {
  private static final int QUOTA_BYTES = 100_000;

  @TempDir private Path folder;
  private ThreeNodes nodes;

  @BeforeEach
  void start() throws Exception {
    EtcdSettings standard = EtcdSettings.DEFAULT;
    nodes =
        new ThreeNodes(
            folder,
            new EtcdSettings(
                standard.clients(),
                standard.members(),
                standard.monitoring(),
                standard.attributes(),
                standard.operationsMax(),
                standard.requestBytesMax(),
                QUOTA_BYTES,
                0,
                standard.retention(),
                standard.progressInterval(),
                EtcdSettings.DEFAULT.loginLifetime(),
                true,
                1,
                ClientApiOptions.DEFAULT));
  }

  @AfterEach
  void stop() {
    nodes.close();
  }

  private static PutRequest put(String key, int bytes) {
    return PutRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(key))
        .setValue(ByteString.copyFrom(new byte[bytes]))
        .build();
  }

  private List<Long> alarms() {
    return MaintenanceGrpc.newBlockingStub(nodes.channels().getFirst())
        .alarm(AlarmRequest.getDefaultInstance())
        .getAlarmsList()
        .stream()
        .map(AlarmMember::getMemberID)
        .toList();
  }

  /// The member id of the leader.
  private long leader() {
    return MaintenanceGrpc.newBlockingStub(nodes.channels().getFirst())
        .status(StatusRequest.getDefaultInstance())
        .getLeader();
  }

  @Test
  void leaderRaisesTheAlarmWhicheverNodeIsAsked() {
    long revision =
        KVGrpc.newBlockingStub(nodes.channels().getFirst())
            .put(put("a", 94_000))
            .getHeader()
            .getRevision();
    assertThat(revision).isPositive();
    assertThat(alarms()).isEmpty();
    for (Channel node : nodes.channels()) {
      assertThatThrownBy(() -> KVGrpc.newBlockingStub(node).put(put("b", 20_000)))
          .hasMessage("RESOURCE_EXHAUSTED: etcdserver: mvcc: database space exceeded");
    }
    Await.until("only the leader has an alarm", () -> alarms().equals(List.of(leader())));
  }

  /// The client may not have got the first reply.
  @Test
  void repeatedPutGetsItsFirstReplyAlthoughThereIsNoRoomForAnotherOne() {
    long first = putOnce(nodes.channels().getFirst());
    for (Channel node : nodes.channels()) {
      assertThat(putOnce(node)).isEqualTo(first);
    }
    assertThat(alarms()).isEmpty();

    assertThatThrownBy(
            () -> KVGrpc.newBlockingStub(nodes.channels().getFirst()).put(put("b", 20_000)))
        .hasMessageContaining("database space exceeded");
    Await.until("the leader has an alarm", () -> alarms().equals(List.of(leader())));
    assertThat(putOnce(nodes.channels().getFirst())).isEqualTo(first);
  }

  /// Sends the same write each time, and returns its revision.
  private static long putOnce(Channel node) {
    return WriteIdTest.with("client", "1", KVGrpc.newBlockingStub(node))
        .put(put("a", 94_000))
        .getHeader()
        .getRevision();
  }
}
