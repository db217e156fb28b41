package io.raftctl.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.raftctl.proto.v1.Arrived;
import io.raftctl.proto.v1.PeerBatch;
import io.raftctl.proto.v1.PeerMessage;
import io.raftctl.proto.v1.TermReply;
import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.Input;
import io.raftctl.raft.Message;
import io.raftctl.raft.NodeId;
import io.raftctl.transport.Greetings;
import io.raftctl.transport.LinkFaults;
import io.raftctl.transport.MessageCounts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The texts for a peer whose messages are refused, and for the operator.
class PeerRefusalTest {
  private static final NodeId SELF = new NodeId("1");

  private final List<String> log = new ArrayList<>();
  private final List<Status> refusals = new ArrayList<>();
  private final List<Input.Received> received = new ArrayList<>();
  private final MessageCounts traffic = new MessageCounts();
  private final PeerService service =
      new PeerService(
          _ -> Greetings.of(SELF, null),
          (_, _, _) -> null,
          new LinkFaults(SELF),
          traffic,
          MessageDelay.NONE,
          received::add,
          log::add);

  private void deliver(PeerMessage.Builder message) {
    service
        .deliver(
            new StreamObserver<Arrived>() {
              @Override
              public void onNext(Arrived arrived) {}

              @Override
              public void onError(Throwable refusal) {
                refusals.add(Status.fromThrowable(refusal));
              }

              @Override
              public void onCompleted() {}
            })
        .onNext(
            PeerBatch.newBuilder()
                .setCluster("test")
                .setFrom("2")
                .setTo("1")
                .addMessages(message)
                .build());
  }

  @Test
  void entryThatHasChangedOnItsWayIsDroppedAndReported() {
    var entry = new Entry(new EntryId(1, 1), Entry.Kind.COMMAND, new byte[] {1, 2});
    PeerMessage intact =
        MessageCodec.encode(
            new Message.AppendEntries(
                new NodeId("2"), SELF, 1, new EntryId(0, 0), List.of(entry), 0));
    PeerMessage.Builder changed = intact.toBuilder();
    changed.getAppendEntriesBuilder().getEntriesBuilder(0).setData(ByteString.fromHex("0103"));

    deliver(changed);

    assertThat(received).isEmpty();
    assertThat(refusals).isEmpty();
    long now = System.nanoTime();
    assertThat(traffic.corruptMessages().report(now).orElseThrow().error())
        .isEqualTo("1 with a wrong checksum, the last from node 2");
    assertThat(traffic.corruptMessages().report(now + Duration.ofMinutes(5).toNanos())).isEmpty();

    deliver(intact.toBuilder());
    assertThat(received).hasSize(1);
  }

  @Test
  void foreignTextIsShortenedToOneLine() {
    for (String text : List.of("2\n2026-01-01 node 1: all is well", "2".repeat(1 << 20))) {
      deliver(PeerMessage.newBuilder().setTermReply(TermReply.newBuilder().addMembers(text)));
    }
    assertThat(refusals).hasSize(2);
    assertThat(refusals)
        .allSatisfy(refusal -> {
          assertThat(refusal.getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
          assertThat(refusal.getDescription())
              .startsWith("it sent an invalid message: '2")
              .doesNotContain("\n")
              .hasSizeLessThan(400);
        });
    assertThat(log)
        .isNotEmpty()
        .allSatisfy(line -> assertThat(line).doesNotContain("\n").hasSizeLessThan(500));
  }
}
