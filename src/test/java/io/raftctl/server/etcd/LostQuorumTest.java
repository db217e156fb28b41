package io.raftctl.server.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.raftctl.proto.etcd.ClusterGrpc;
import io.raftctl.proto.etcd.KVGrpc;
import io.raftctl.proto.etcd.MaintenanceGrpc;
import io.raftctl.proto.etcd.MemberListRequest;
import io.raftctl.proto.etcd.PutRequest;
import io.raftctl.proto.etcd.SnapshotRequest;
import io.raftctl.server.etcd.file.EtcdSnapshot;
import io.raftctl.testing.Await;
import io.raftctl.testing.Slow;
import java.io.OutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The probes and calls of etcd at a node whose cluster loses its quorum.
@Slow
class LostQuorumTest {
  /// The status and the body of the answer of the first node.
  private static String ask(ThreeNodes nodes, String method, String path) throws Exception {
    try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      URI url = URI.create("http://" + nodes.endpoints().split(",", -1)[0] + path);
      var request = HttpRequest.newBuilder(url).method(method, HttpRequest.BodyPublishers.noBody());
      HttpResponse<String> answer =
          http.send(request.build(), HttpResponse.BodyHandlers.ofString());
      return answer.statusCode() + " " + answer.body();
    }
  }

  @Test
  void survivorIsAliveAndCanBeSavedButIsNotReady(@TempDir Path folder) throws Exception {
    try (ThreeNodes nodes = new ThreeNodes(folder)) {
      Channel node = nodes.channels().getFirst();
      ByteString value = ByteString.copyFrom(new byte[1 << 20]);
      var _ =
          KVGrpc.newBlockingStub(node)
              .put(
                  PutRequest.newBuilder()
                      .setKey(ByteString.copyFromUtf8("k"))
                      .setValue(value)
                      .build());
      String ready =
          """
          200 [+]data_corruption ok
          [+]serializable_read ok
          [+]linearizable_read ok
          [+]non_learner ok
          ok
          """;
      Await.until("the node is ready", () -> ask(nodes, "GET", "/readyz?verbose").equals(ready));
      assertThat(ask(nodes, "GET", "/readyz/non_learner")).isEqualTo("200 ok\n");
      assertThat(ask(nodes, "GET", "/livez/non_learner")).startsWith("404");
      assertThat(ask(nodes, "POST", "/livez")).startsWith("405");
      MemberListRequest current = MemberListRequest.newBuilder().setLinearizable(true).build();
      assertThat(ClusterGrpc.newBlockingStub(node).memberList(current).getMembersCount())
          .isEqualTo(3);

      nodes.stop(1);
      nodes.stop(2);
      Await.until(
          "the node has no leader", () -> ask(nodes, "GET", "/health").contains("RAFT NO LEADER"));
      assertThat(ask(nodes, "GET", "/livez")).isEqualTo("200 ok\n");
      Await.until(
          "the node is healthy by itself",
          () ->
              ask(nodes, "GET", "/health?serializable=true")
                  .startsWith("200 {\"health\":\"true\",\"reason\":\"\"}"));
      assertThat(ask(nodes, "GET", "/readyz"))
          .startsWith("503 [+]data_corruption ok\n")
          .contains("[-]linearizable_read failed: etcdserver: no leader\n");
      assertThat(ask(nodes, "GET", "/readyz?exclude=non_learner&exclude=linearizable_read"))
          .isEqualTo("200 ok\n");
      var members = ClusterGrpc.newBlockingStub(node);
      assertThat(members.memberList(MemberListRequest.getDefaultInstance()).getMembersCount())
          .isEqualTo(3);
      assertThatThrownBy(() -> members.withDeadlineAfter(Duration.ofSeconds(1)).memberList(current))
          .hasMessageStartingWith("DEADLINE_EXCEEDED");

      Path file = folder.resolve("backup.db");
      try (OutputStream out = Files.newOutputStream(file)) {
        var pieces =
            MaintenanceGrpc.newBlockingStub(node).snapshot(SnapshotRequest.getDefaultInstance());
        ByteString first = pieces.next().getBlob();
        assertThat(first.size()).isEqualTo(512 << 10);
        first.writeTo(out);
        while (pieces.hasNext()) {
          pieces.next().getBlob().writeTo(out);
        }
      }
      assertThat(EtcdSnapshot.read(file, "backup").keys().size()).isOne();
    }
  }
}
