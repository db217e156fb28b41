package io.raftctl.server.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Channel;
import io.grpc.stub.ClientCalls;
import io.raftctl.proto.etcd.LeaseGrantRequest;
import io.raftctl.proto.etcd.LeaseGrpc;
import io.raftctl.proto.etcd.LeaseKeepAliveRequest;
import io.raftctl.proto.etcd.LeaseKeepAliveResponse;
import io.raftctl.testing.LongRun;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Many renewals at once, which a follower passes on to its leader.
class RenewalBatchesTest {
  private static final int LEASES = Batches.REQUESTS_MAX + 1;

  /// Every seventh lease does not exist, and each of the others has its own time to live.
  private static long seconds(long lease) {
    return lease % 7 == 0 ? 0 : 1000 + lease;
  }

  private static Future<LeaseKeepAliveResponse> renew(Channel node, long lease) {
    return ClientCalls.futureUnaryCall(
        node.newCall(LeaseGrpc.getLeaseKeepAliveMethod(), LeaseGrpc.newStub(node).getCallOptions()),
        LeaseKeepAliveRequest.newBuilder().setID(lease).build());
  }

  @Test
  @LongRun
  void eachRenewalGetsItsOwnReply(@TempDir Path folder) throws Exception {
    try (ThreeNodes nodes = new ThreeNodes(folder)) {
      Channel follower = nodes.channels().get((nodes.leader() + 1) % 3);
      for (long lease = 1; lease <= LEASES; lease++) {
        if (seconds(lease) > 0) {
          var grant = LeaseGrantRequest.newBuilder().setID(lease).setTTL(seconds(lease));
          var _ = LeaseGrpc.newBlockingStub(follower).leaseGrant(grant.build());
        }
      }

      List<Future<LeaseKeepAliveResponse>> replies = new ArrayList<>();
      for (long lease = 1; lease <= LEASES; lease++) {
        replies.add(renew(follower, lease));
      }

      for (int lease = 1; lease <= LEASES; lease++) {
        assertThat(replies.get(lease - 1).get())
            .returns((long) lease, LeaseKeepAliveResponse::getID)
            .returns(seconds(lease), LeaseKeepAliveResponse::getTTL);
      }
    }
  }
}
