package io.raftctl.server.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.raftctl.api.Address;
import io.raftctl.proto.etcd.CampaignRequest;
import io.raftctl.proto.etcd.ElectionGrpc;
import io.raftctl.proto.etcd.KVGrpc;
import io.raftctl.proto.etcd.LeaderKey;
import io.raftctl.proto.etcd.LeaderRequest;
import io.raftctl.proto.etcd.LeaderResponse;
import io.raftctl.proto.etcd.LeaseGrantRequest;
import io.raftctl.proto.etcd.LeaseGrpc;
import io.raftctl.proto.etcd.LeaseRevokeRequest;
import io.raftctl.proto.etcd.LockGrpc;
import io.raftctl.proto.etcd.LockRequest;
import io.raftctl.proto.etcd.ProclaimRequest;
import io.raftctl.proto.etcd.RangeRequest;
import io.raftctl.proto.etcd.ResignRequest;
import io.raftctl.proto.etcd.UnlockRequest;
import io.raftctl.testing.Await;
import io.raftctl.testing.Etcd;
import io.raftctl.testing.LongRun;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Clients that want the same lock or leadership. The same steps run with an etcd, and all replies
/// must be the same.
@LongRun
class CompetingClientsTest {
  private static final ByteString NAME = ByteString.copyFromUtf8("name");

  @TempDir private Path folder;

  /// The replies and errors of one server, in order.
  private final List<String> replies = new ArrayList<>();

  private void record(Supplier<? extends Message> call) {
    try {
      replies.add(EtcdComparisonTest.comparable(call.get()));
    } catch (StatusRuntimeException e) {
      replies.add(e.getStatus().toString());
    }
  }

  /// @param nodes the nodes of one cluster
  private List<String> run(List<? extends Channel> nodes) throws Exception {
    replies.clear();
    for (long lease : List.of(101L, 102L, 103L)) {
      LeaseGrantRequest grant = LeaseGrantRequest.newBuilder().setID(lease).setTTL(600).build();
      record(() -> LeaseGrpc.newBlockingStub(nodes.getFirst()).leaseGrant(grant));
    }
    lock(nodes.getFirst(), nodes.getLast());
    elect(nodes.getFirst(), nodes.getLast());
    return List.copyOf(replies);
  }

  private static LockRequest lock(long lease) {
    return LockRequest.newBuilder().setName(NAME).setLease(lease).build();
  }

  private void lock(Channel one, Channel other) throws Exception {
    LockGrpc.LockBlockingStub locks = LockGrpc.newBlockingStub(one);
    record(() -> locks.lock(lock(999)));
    record(() -> locks.lock(lock(101)));
    record(() -> locks.lock(lock(101)));

    CompletableFuture<Message> second =
        CompletableFuture.supplyAsync(() -> LockGrpc.newBlockingStub(other).lock(lock(102)));
    awaitKeys(one, 2);
    Future<?> third = LockGrpc.newFutureStub(one).lock(lock(103));
    awaitKeys(one, 3);
    third.cancel(true);
    awaitKeys(one, 2);
    assertThat(second).isNotDone();
    record(() -> locks.unlock(UnlockRequest.newBuilder().setKey(key("name/65")).build()));
    Message granted = second.get(30, TimeUnit.SECONDS);
    record(() -> granted);
    record(() -> locks.unlock(UnlockRequest.newBuilder().setKey(key("name/66")).build()));
    record(() -> locks.unlock(UnlockRequest.newBuilder().setKey(key("name/66")).build()));
  }

  private static ByteString key(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private static void awaitKeys(Channel node, int count) {
    RangeRequest all =
        RangeRequest.newBuilder().setKey(key("name/")).setRangeEnd(key("name0")).build();
    Await.until(
        count + " clients wait or win",
        () -> KVGrpc.newBlockingStub(node).range(all).getCount() == count);
  }

  private static CampaignRequest campaign(long lease, String value) {
    return CampaignRequest.newBuilder().setName(NAME).setLease(lease).setValue(key(value)).build();
  }

  private void elect(Channel one, Channel other) throws Exception {
    ElectionGrpc.ElectionBlockingStub elections = ElectionGrpc.newBlockingStub(one);
    LeaderRequest who = LeaderRequest.newBuilder().setName(NAME).build();
    record(() -> elections.leader(who));
    Iterator<LeaderResponse> observed = ElectionGrpc.newBlockingStub(other).observe(who);
    record(() -> elections.campaign(campaign(101, "first")));
    record(observed::next);
    record(() -> elections.campaign(campaign(101, "changed")));
    record(observed::next);
    record(() -> elections.leader(who));

    CompletableFuture<Message> second =
        CompletableFuture.supplyAsync(
            () -> ElectionGrpc.newBlockingStub(other).campaign(campaign(102, "second")));
    awaitKeys(one, 2);
    LeaderKey leader =
        LeaderKey.newBuilder()
            .setName(NAME)
            .setKey(key("name/65"))
            .setRev(elections.leader(who).getKv().getCreateRevision())
            .setLease(101)
            .build();
    ProclaimRequest proclaim =
        ProclaimRequest.newBuilder().setLeader(leader).setValue(key("new")).build();
    record(() -> elections.proclaim(proclaim));
    record(observed::next);
    record(() -> elections.resign(ResignRequest.newBuilder().setLeader(leader).build()));
    Message elected = second.get(30, TimeUnit.SECONDS);
    record(() -> elected);
    record(observed::next);
    record(() -> elections.proclaim(proclaim));
    record(() -> elections.proclaim(ProclaimRequest.getDefaultInstance()));
    record(() -> elections.resign(ResignRequest.newBuilder().setLeader(leader).build()));
    record(() -> elections.resign(ResignRequest.getDefaultInstance()));
  }

  /// etcd 3.4.23 tells such a candidate that it has won.
  @Test
  void clientWhoseKeyIsGoneWinsNothing() throws Exception {
    try (ThreeNodes nodes = new ThreeNodes(folder)) {
      Channel node = nodes.channels().getFirst();
      LeaseGrpc.LeaseBlockingStub leases = LeaseGrpc.newBlockingStub(node);
      for (long lease : List.of(1L, 2L, 3L)) {
        var _ = leases.leaseGrant(LeaseGrantRequest.newBuilder().setID(lease).setTTL(600).build());
      }
      ElectionGrpc.ElectionBlockingStub elections = ElectionGrpc.newBlockingStub(node);
      LeaderKey first = elections.campaign(campaign(1, "first")).getLeader();
      Future<?> expired = ElectionGrpc.newFutureStub(node).campaign(campaign(2, "second"));
      Future<?> unlocked = LockGrpc.newFutureStub(node).lock(lock(3));
      awaitKeys(node, 3);

      var _ = leases.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(2).build());
      UnlockRequest unlock = UnlockRequest.newBuilder().setKey(key("name/3")).build();
      var _ = LockGrpc.newBlockingStub(node).unlock(unlock);
      Future<?> again = LockGrpc.newFutureStub(node).lock(lock(3)); // Its key has the same name.
      awaitKeys(node, 2);
      var _ = elections.resign(ResignRequest.newBuilder().setLeader(first).build());

      Duration wait = Duration.ofSeconds(30);
      assertThat(again).succeedsWithin(wait);
      assertThat(expired).failsWithin(wait).withThrowableThat().withMessageContaining("not leader");
      assertThat(unlocked).failsWithin(wait).withThrowableThat().withMessageContaining("expired");
      for (LeaderKey gone : List.of(first, first.toBuilder().clearRev().build())) {
        ProclaimRequest proclaim = ProclaimRequest.newBuilder().setLeader(gone).build();
        assertThatThrownBy(() -> elections.proclaim(proclaim)).hasMessageContaining("not leader");
      }
    }
  }

  @Test
  void repliesAreThoseOfEtcd() throws Exception {
    try (Etcd etcd = Etcd.start(folder);
        ThreeNodes nodes = new ThreeNodes(folder)) {
      ManagedChannel toEtcd = nodes.connect(Address.parse(etcd.endpoint()));
      List<String> wanted = run(List.of(toEtcd));
      assertThat(run(nodes.channels())).containsExactlyElementsOf(wanted);
      toEtcd.shutdownNow();
    }
  }
}
