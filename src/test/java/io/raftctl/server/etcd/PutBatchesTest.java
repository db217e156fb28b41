package io.raftctl.server.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.stub.MetadataUtils;
import io.raftctl.node.Answer;
import io.raftctl.node.Cancellation;
import io.raftctl.proto.etcd.KVGrpc;
import io.raftctl.proto.etcd.KeyValue;
import io.raftctl.proto.etcd.PutRequest;
import io.raftctl.proto.etcd.PutResponse;
import io.raftctl.proto.etcd.RangeRequest;
import io.raftctl.proto.v1.PutBatch;
import io.raftctl.proto.v1.PutBatchReply;
import io.raftctl.proto.v1.RelayGrpc;
import io.raftctl.raft.NodeId;
import io.raftctl.server.grpc.CallHeaders;
import io.raftctl.service.Caller;
import io.raftctl.service.LeaderForwarder;
import io.raftctl.testing.Await;
import io.raftctl.testing.LongRun;
import io.raftctl.transport.grpc.IoThread;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Many puts at once, which a follower passes on to its leader.
class PutBatchesTest {
  /// More than fit into two batches.
  private static final int PUTS = 2 * Batches.REQUESTS_MAX + 1;

  private static PutRequest put(int number) {
    return PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k" + number)).build();
  }

  private static List<Future<PutResponse>> send(
      Channel node, int count, IntFunction<PutRequest> puts) {
    return IntStream.range(0, count)
        .<Future<PutResponse>>mapToObj(number -> KVGrpc.newFutureStub(node).put(puts.apply(number)))
        .toList();
  }

  /// Every seventh put names a lease that does not exist.
  @Test
  @LongRun
  void eachPutGetsItsOwnReply(@TempDir Path folder) throws Exception {
    try (ThreeNodes nodes = new ThreeNodes(folder)) {
      long version = 0;
      for (Channel node : nodes.channels()) {
        version++;
        List<Future<PutResponse>> replies =
            send(
                node,
                PUTS,
                number -> put(number).toBuilder().setLease(number % 7 == 0 ? 9 : 0).build());
        for (int number = 0; number < PUTS; number++) {
          if (number % 7 == 0) {
            assertThatThrownBy(replies.get(number)::get)
                .hasRootCauseMessage("NOT_FOUND: etcdserver: requested lease not found");
          } else {
            long revision = replies.get(number).get().getHeader().getRevision();
            RangeRequest read = RangeRequest.newBuilder().setKey(put(number).getKey()).build();
            assertThat(KVGrpc.newBlockingStub(node).range(read).getKvs(0))
                .returns(revision, KeyValue::getModRevision)
                .returns(version, KeyValue::getVersion);
          }
        }
      }
    }
  }

  @Test
  void putThatIsCancelledWhileItWaitsForItsBatchIsLeftOut() throws Exception {
    Queue<PutRequest> sent = new ConcurrentLinkedQueue<>();
    Cancellation client = new Cancellation();
    try (IoThread io = new IoThread("test")) {
      PutBatches batches =
          new PutBatches(
              (_, batch) -> {
                sent.addAll(batch.getPutsList());
                return new CompletableFuture<>();
              },
              io);
      NodeId leader = new NodeId("2");
      io.execute(() -> {
        var _ =
            batches.add(
                new LeaderForwarder.Forwarding(
                    leader, Caller.NODE.withCancellation(client), true, false),
                put(1));
        var _ =
            batches.add(new LeaderForwarder.Forwarding(leader, Caller.NODE, true, false), put(2));
        io.execute(client::cancel);
      });

      Await.until("the batch is sent", () -> !sent.isEmpty());
      assertThat(sent).containsExactly(put(2));
    }
  }

  /// The leader cannot know whether the client of a put still waits.
  @Test
  void leaderReturnsAForwardedPutAtOnceIfItCannotProposeIt() throws Exception {
    try (OneNode leader = new OneNode()) {
      leader.store.beginRevisions();
      leader.node.answer = new Answer.Unavailable("the leadership is being transferred");
      var forwarded =
          MetadataUtils.newAttachHeadersInterceptor(
              CallHeaders.passingOn(leader.node, Caller.NODE));

      PutBatchReply reply =
          RelayGrpc.newBlockingStub(leader.channel)
              .withInterceptors(forwarded)
              .puts(PutBatch.newBuilder().addPuts(put(1)).build());

      assertThat(reply.getOutcomes(0).getCode()).isEqualTo("unavailable");
      assertThat(leader.node.status().log().commitIndex()).as("the number of attempts").isOne();
    }
  }

  @Test
  void putsHaveAnUnknownOutcomeIfTheConnectionBreaks() throws Exception {
    OneNode leader = new OneNode();
    try (OneNode follower = OneNode.following(leader.address)) {
      List<Future<PutResponse>> replies;
      try (leader) {
        leader.store.beginRevisions();
        leader.node.hold();
        replies = send(follower.channel, PUTS, PutBatchesTest::put);
        Await.until("the leader has all puts", () -> leader.node.held() == PUTS);
      }
      for (Future<PutResponse> reply : replies) {
        assertThatThrownBy(reply::get)
            .hasRootCauseMessage(
                "UNAVAILABLE: etcdserver: request timed out, possibly due to connection lost");
      }
    }
  }

  /// Each retry is a call of its own. A busy machine may need longer for hundreds of them than the
  /// time limit of a put.
  @Test
  void putsAreSentAgainIfTheNodeDidNotLead() throws Exception {
    int count = 16;
    try (OneNode leader = new OneNode();
        OneNode follower = OneNode.following(leader.address)) {
      leader.store.beginRevisions();
      leader.node.hold();
      List<Future<PutResponse>> replies = send(follower.channel, count, PutBatchesTest::put);
      Await.until("the leader has all puts", () -> leader.node.held() == count);

      leader.node.answer = new Answer.Unavailable("the disk is full", true);
      leader.node.release(new Answer.NotLeader(null));

      for (Future<PutResponse> reply : replies) {
        assertThatThrownBy(reply::get).hasMessageContaining("database space exceeded");
      }
    }
  }

  @Test
  void leaderRefusesABatchThatCouldTakeMuchTimeOrMemory() throws Exception {
    List<List<PutRequest>> batches =
        List.of(
            List.of(),
            Collections.nCopies(Batches.REQUESTS_MAX + 1, put(1)),
            List.of(put(1).toBuilder().setPrevKv(true).build()));
    try (OneNode leader = new OneNode()) {
      for (List<PutRequest> puts : batches) {
        PutBatch batch = PutBatch.newBuilder().addAllPuts(puts).build();
        assertThatThrownBy(() -> RelayGrpc.newBlockingStub(leader.channel).puts(batch))
            .hasMessageStartingWith("INVALID_ARGUMENT: a batch has 1 to 256 puts");
      }
    }
  }

  @Test
  void batchIsCancelledOnceAllItsClientsHaveGivenUp() throws Exception {
    CompletableFuture<Cancellation> ofBatch = new CompletableFuture<>();
    List<Cancellation> clients = List.of(new Cancellation(), new Cancellation());
    try (IoThread io = new IoThread("test")) {
      PutBatches batches =
          new PutBatches(
              (to, _) -> {
                ofBatch.complete(to.caller().cancellation());
                return new CompletableFuture<>();
              },
              io);
      io.execute(() -> {
        for (Cancellation client : clients) {
          Caller caller = Caller.NODE.withCancellation(client);
          var _ =
              batches.add(
                  new LeaderForwarder.Forwarding(new NodeId("2"), caller, true, false), put(1));
        }
      });
      Cancellation batch = ofBatch.get();

      clients.getLast().cancel();
      assertThat(io.group().submit(batch::isCancelled).get()).isFalse();

      clients.getFirst().cancel();
      Await.until("the batch is cancelled", batch::isCancelled);
    }
  }
}
