package io.raftctl.server.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.raftctl.api.CommandSize;
import io.raftctl.proto.etcd.AlarmMember;
import io.raftctl.proto.etcd.AlarmRequest;
import io.raftctl.proto.etcd.AlarmRequest.AlarmAction;
import io.raftctl.proto.etcd.AlarmType;
import io.raftctl.proto.etcd.CompactionRequest;
import io.raftctl.proto.etcd.DeleteRangeRequest;
import io.raftctl.proto.etcd.KVGrpc;
import io.raftctl.proto.etcd.KVGrpc.KVBlockingStub;
import io.raftctl.proto.etcd.MaintenanceGrpc;
import io.raftctl.proto.etcd.MaintenanceGrpc.MaintenanceBlockingStub;
import io.raftctl.proto.etcd.PutRequest;
import io.raftctl.proto.etcd.StatusRequest;
import io.raftctl.service.admin.MemberAttributes;
import io.raftctl.service.store.Retention;
import io.raftctl.testing.Await;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The alarm of a cluster that has reached its quota, and the alarms of an operator.
class QuotaAlarmTest {
  private static final EtcdSettings SMALL_QUOTA =
      new EtcdSettings(
          List.of(),
          List.of(),
          List.of(),
          MemberAttributes.NONE,
          128,
          CommandSize.DEFAULT_BYTES_MAX,
          100_000,
          0,
          new Retention.Unlimited(),
          Duration.ofMinutes(10),
          EtcdSettings.DEFAULT.loginLifetime(),
          true,
          1,
          ClientApiOptions.DEFAULT);

  private static final ByteString KEY = ByteString.copyFromUtf8("k");

  /// It takes more than nine tenths of the quota.
  private static final PutRequest PUT =
      PutRequest.newBuilder().setKey(KEY).setValue(ByteString.copyFrom(new byte[95_000])).build();

  private static void awaitHealth(ThreeNodes nodes, String query, int status) {
    Await.until(
        "the health of all nodes is " + status,
        () -> {
          List<Integer> found = new ArrayList<>();
          try (HttpClient http =
              HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            for (String node : nodes.endpoints().split(",", -1)) {
              URI url = URI.create("http://" + node + "/health" + query);
              HttpRequest request = HttpRequest.newBuilder(url).build();
              found.add(http.send(request, BodyHandlers.discarding()).statusCode());
            }
          }
          return found.equals(List.of(status, status, status));
        });
  }

  private static List<Long> alarm(Channel node, AlarmAction action, long member) {
    var request =
        AlarmRequest.newBuilder().setAction(action).setAlarm(AlarmType.NOSPACE).setMemberID(member);
    return MaintenanceGrpc.newBlockingStub(node).alarm(request.build()).getAlarmsList().stream()
        .map(AlarmMember::getMemberID)
        .toList();
  }

  @Test
  void alarmsOfAnOperatorRefusePutsUntilTheLastIsDisarmed(@TempDir Path folder) throws Exception {
    try (ThreeNodes nodes = new ThreeNodes(folder)) {
      List<? extends Channel> all = nodes.channels();
      KVBlockingStub kv = KVGrpc.newBlockingStub(all.getFirst());
      var _ = kv.put(PUT);
      for (int i = 0; i < 3; i++) {
        assertThat(alarm(all.get(i), AlarmAction.ACTIVATE, i)).containsExactly((long) i);
      }
      assertThat(alarm(all.getLast(), AlarmAction.GET, 0)).containsExactly(0L, 1L, 2L);
      MaintenanceBlockingStub last = MaintenanceGrpc.newBlockingStub(all.getLast());
      assertThat(last.status(StatusRequest.getDefaultInstance()).getErrorsList())
          .contains("memberID:1 alarm:NOSPACE ");
      awaitHealth(nodes, "", 503);
      DeleteRangeRequest delete = DeleteRangeRequest.newBuilder().setKey(KEY).build();
      assertThat(kv.deleteRange(delete).getDeleted()).isOne();

      for (int i = 0; i < 3; i++) {
        assertThatThrownBy(() -> kv.put(PUT)).hasMessageContaining("database space exceeded");
        assertThat(alarm(all.get(2 - i), AlarmAction.DEACTIVATE, i)).containsExactly((long) i);
        assertThat(alarm(all.get(i), AlarmAction.DEACTIVATE, i)).isEmpty();
      }
      assertThat(kv.put(PUT).getHeader().getRevision()).isEqualTo(4);
      awaitHealth(nodes, "", 200);
    }
  }

  @Test
  void allNodesAreUnhealthyUntilKeysAreDeletedAndCompacted(@TempDir Path folder) throws Exception {
    try (ThreeNodes nodes = new ThreeNodes(folder, SMALL_QUOTA)) {
      Channel node = nodes.channels().getFirst();
      KVBlockingStub kv = KVGrpc.newBlockingStub(node);
      assertThat(kv.put(PUT).getHeader().getRevision()).isEqualTo(2);
      assertThatThrownBy(() -> kv.put(PUT)).hasMessageContaining("database space exceeded");
      try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
        URI url = URI.create("http://" + nodes.endpoints().split(",", -1)[0] + "/kv/k");
        HttpRequest put = HttpRequest.newBuilder(url).PUT(BodyPublishers.ofString("v")).build();
        assertThat(http.send(put, BodyHandlers.ofString()).body())
            .contains("compact the history, or add space");
      }
      awaitHealth(nodes, "", 503);
      awaitHealth(nodes, "?exclude=NOSPACE", 200);

      MaintenanceBlockingStub alarms = MaintenanceGrpc.newBlockingStub(node);
      AlarmRequest disarm =
          AlarmRequest.newBuilder()
              .setAction(AlarmAction.DEACTIVATE)
              .setAlarm(AlarmType.NOSPACE)
              .setMemberID(
                  alarms.alarm(AlarmRequest.getDefaultInstance()).getAlarms(0).getMemberID())
              .build();
      assertThatThrownBy(() -> alarms.alarm(disarm))
          .hasMessageStartingWith("FAILED_PRECONDITION: the node is still full")
          .hasMessageContaining("compact the history, or add space");

      DeleteRangeRequest delete = DeleteRangeRequest.newBuilder().setKey(KEY).build();
      long revision = kv.deleteRange(delete).getHeader().getRevision();
      var _ = kv.compact(CompactionRequest.newBuilder().setRevision(revision).build());
      awaitHealth(nodes, "", 200);
      assertThat(alarms.alarm(disarm).getAlarmsList()).isEmpty();
      assertThat(kv.put(PUT).getHeader().getRevision()).isEqualTo(revision + 1);
    }
  }
}
