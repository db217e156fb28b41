package io.raftctl.server.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.raftctl.api.Deadline;
import io.raftctl.proto.etcd.DeleteRangeRequest;
import io.raftctl.proto.etcd.KVGrpc;
import io.raftctl.proto.etcd.MaintenanceGrpc;
import io.raftctl.proto.etcd.PutRequest;
import io.raftctl.proto.etcd.StatusRequest;
import io.raftctl.proto.etcd.StatusResponse;
import io.raftctl.testing.Await;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.RawHttp2;
import io.raftctl.testing.Slow;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A proxy forwards the whole timeout of a call, even if the call has waited for its connection.
@Slow
@LongRun
class SlowHandshakeTest {
  private static final ByteString KEY = ByteString.copyFromUtf8("k");
  private static final PutRequest PUT = PutRequest.newBuilder().setKey(KEY).build();
  private static final Duration HANDSHAKE = Duration.ofSeconds(1);

  @Test
  void followerDropsWritesWhoseTimeWasSpentOnTheHandshake(@TempDir Path folder) throws Exception {
    try (ThreeNodes nodes = new ThreeNodes(folder)) {
      StatusResponse first =
          MaintenanceGrpc.newBlockingStub(nodes.channels().getFirst())
              .status(StatusRequest.getDefaultInstance());
      int follower = first.getLeader() == first.getHeader().getMemberId() ? 1 : 0;
      var keys = KVGrpc.newBlockingStub(nodes.channels().get(follower));
      long revision = keys.put(PUT).getHeader().getRevision();

      Socket socket = new Socket("127.0.0.1", nodes.address(follower).port());
      Deadline handshake = Deadline.after(HANDSHAKE);
      Await.until("the connection is older than the timeout of its calls", handshake::isOver);
      try (RawHttp2 proxy = new RawHttp2(socket)) {
        // The put travels in a batch, and the deletion alone.
        proxy.call("etcdserverpb.KV/Put", PUT, "grpc-timeout", "400m");
        proxy.call(
            "etcdserverpb.KV/DeleteRange",
            DeleteRangeRequest.newBuilder().setKey(KEY).build(),
            "grpc-timeout",
            "400m");

        assertThat(proxy.readStatus()).isEqualTo(Status.Code.DEADLINE_EXCEEDED);
        assertThat(proxy.readStatus()).isEqualTo(Status.Code.DEADLINE_EXCEEDED);
      }

      assertThat(keys.put(PUT).getHeader().getRevision()).isEqualTo(revision + 1);
    }
  }
}
