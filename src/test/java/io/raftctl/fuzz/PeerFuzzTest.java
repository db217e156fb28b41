package io.raftctl.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.raftctl.proto.v1.Arrived;
import io.raftctl.proto.v1.PeerBatch;
import io.raftctl.raft.Effects;
import io.raftctl.raft.Entry;
import io.raftctl.raft.HardState;
import io.raftctl.raft.Input;
import io.raftctl.raft.Message;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.Raft;
import io.raftctl.raft.RaftConfig;
import io.raftctl.raft.kit.MemoryDisk;
import io.raftctl.raft.kit.Shorthand;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.service.peers.PeeredNode;
import io.raftctl.testing.LongRun;
import io.raftctl.transport.LinkFaults;
import io.raftctl.transport.MessageCounts;
import io.raftctl.transport.grpc.MessageDelay;
import io.raftctl.transport.grpc.PeerService;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Passes random bytes in place of a peer's messages to the service and the core. Each message is
/// accepted, or refused with a reason. Only contradictions end the node.
///
/// **Contradictions stop the core.** Raft relies on its members. A valid message that contradicts a
/// committed entry, or a second leader in a term, proves that a node has violated the protocol.
/// Then the core stops with one of the [#CONTRADICTIONS]. It stops for no other reason.
@Timeout(86_400)
@LongRun
class PeerFuzzTest {
  private static final String CLUSTER = "test";

  /// The beginnings of the core's messages about such contradictions.
  private static final List<String> CONTRADICTIONS =
      List.of(
          "two leaders in term ",
          "the leader lacks our committed ",
          "a committed entry never changes, ");

  @Test
  void randomBytesFromAPeerDoNotEndTheNode() throws Exception {
    new Inputs(getClass(), 0.4, 20_000, 16 << 20).each(PeerFuzzTest::attempt);
  }

  private static void attempt(RandomGenerator random) {
    Core core = new Core(random);
    PeerMessages peer = new PeerMessages(random);
    for (int i = random.nextInt(4); i >= 0; i--) {
      String from = random.nextInt(10) == 0 ? "99" : random.nextBoolean() ? "2" : "3";
      byte[] bytes = peer.batch(CLUSTER, from, "1").toByteArray();
      for (int mutations = random.nextInt(3); mutations > 0; mutations--) {
        bytes = Mutation.of(bytes, random);
      }
      if (random.nextInt(50) == 0) {
        bytes = Mutation.random(200, random);
      }
      if (!core.takes(bytes)) {
        return;
      }
    }
    core.letTimePass();
  }

  /// The core of node 1 of three, with the service that receives the messages of its peers.
  private static final class Core implements StreamObserver<Arrived> {
    private final MemoryDisk disk;
    private final Raft raft;
    private final List<String> log = new ArrayList<>();
    private final PeerService service;
    private final StreamObserver<PeerBatch> stream;
    private Status refused;

    Core(RandomGenerator random) {
      List<Entry> entries = Shorthand.log("1 1:a 2 3:b 3:c");
      disk = new MemoryDisk(new HardState(3, null), entries);
      if (random.nextInt(4) == 0) {
        disk.damage(1 + random.nextInt(entries.size()));
      }
      RaftConfig config =
          Shorthand.config(1, 3, new RaftConfig.Features(true, true), RaftConfig.Limits.DEFAULT);
      raft =
          new Raft(
              config,
              disk.hardState(),
              disk,
              List.of(),
              null,
              new SplittableRandom(random.nextLong()));
      PeeredNode peered = new PeeredNode(CLUSTER, "1", List.of("2", "3"));
      peered.peering.begin(1);
      service =
          new PeerService(
              peered.peering::answerTo,
              peered.peering.admission(),
              new LinkFaults(new NodeId("1")),
              new MessageCounts(),
              MessageDelay.NONE,
              received -> step(received),
              log::add);
      stream = service.deliver(this);
      play(random.nextInt(4));
    }

    /// Makes the node a follower without or with a known leader, a pre-candidate, or a leader.
    private void play(int role) {
      switch (role) {
        case 0 -> {}
        case 1 -> step(received(Shorthand.heartbeat(2, 1, 3, 1, 4)));
        case 2 -> tick(2 * Shorthand.ELECTION_TICKS);
        default -> {
          tick(2 * Shorthand.ELECTION_TICKS);
          long term = raft.term();
          step(
              received(
                  new Message.PreVoteReply(Shorthand.id(2), Shorthand.id(1), term, term, true)));
          step(received(Shorthand.vote(2, 1, raft.term(), true)));
        }
      }
    }

    private static Input.Received received(Message message) {
      return new Input.Received(message, 0, FormatVersion.FIRST, null);
    }

    private void tick(int ticks) {
      for (int i = 0; i < ticks; i++) {
        step(new Input.Tick());
      }
    }

    /// Runs turns until no work is left. The disk syncs at once.
    private void step(Input input) {
      Effects effects = raft.step(List.of(input));
      while (carriedOut(effects) || effects.more()) {
        effects = raft.step(List.of(new Input.Synced(effects.turn())));
      }
    }

    /// @return whether anything was written
    private boolean carriedOut(Effects effects) {
      if (effects.hardState() == null && effects.append().isEmpty() && effects.repair().isEmpty()) {
        return false;
      }
      disk.repair(effects.turn(), effects.repair());
      disk.write(effects.turn(), effects.hardState(), effects.append());
      return disk.sync(effects.turn());
    }

    /// @return whether the node accepts more messages
    boolean takes(byte[] bytes) {
      PeerBatch batch;
      try {
        batch = PeerBatch.parseFrom(bytes);
      } catch (InvalidProtocolBufferException e) {
        return true; // gRPC refuses it.
      }
      try {
        stream.onNext(batch);
      } catch (AssertionError e) {
        assertThat(CONTRADICTIONS).as("%s", e).anyMatch(String.valueOf(e.getMessage())::startsWith);
        return false;
      }
      if (refused != null) {
        assertThat(refused.getDescription()).isNotBlank().doesNotContain("\n", "Exception");
        assertThat(refused.getCode())
            .isIn(Status.Code.INVALID_ARGUMENT, Status.Code.FAILED_PRECONDITION);
        return false;
      }
      return true;
    }

    void letTimePass() {
      tick(5 * Shorthand.ELECTION_TICKS);
    }

    @Override
    public void onNext(Arrived arrived) {}

    @Override
    public void onError(Throwable refusal) {
      refused =
          refusal instanceof StatusRuntimeException runtime
              ? runtime.getStatus()
              : ((StatusException) refusal).getStatus();
    }

    @Override
    public void onCompleted() {}
  }
}
