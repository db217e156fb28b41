package io.raftctl.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.Input;
import io.raftctl.raft.Message;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.FormatVersion;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The inputs that wait for the next turn, and those that are refused.
final class InboxTest {
  private static final NodeId PEER = new NodeId("2");
  private static final NodeId SELF = new NodeId("1");

  private final Inbox inbox = new Inbox(10_000, () -> {});

  private static Input received(Message message) {
    return new Input.Received(message, 7, FormatVersion.NEWEST, null);
  }

  private static Input entries(int bytes) {
    Entry entry = new Entry(new EntryId(1, 1), Entry.Kind.COMMAND, new byte[bytes]);
    return received(new Message.AppendEntries(PEER, SELF, 1, EntryId.NONE, List.of(entry), 0));
  }

  private static Input heartbeat(long round) {
    return received(new Message.Heartbeat(PEER, SELF, 1, round, 0));
  }

  /// Heartbeats and votes.
  private static List<Input> urgent() {
    EntryId last = new EntryId(1, 1);
    return List.of(
        heartbeat(1),
        received(new Message.HeartbeatReply(PEER, SELF, 1, 1, false, false)),
        received(new Message.RequestPreVote(PEER, SELF, 2, last)),
        received(new Message.PreVoteReply(PEER, SELF, 1, 2, true)),
        received(new Message.RequestVote(PEER, SELF, 2, last, false, 1)),
        received(new Message.VoteReply(PEER, SELF, 2, true)),
        received(new Message.TimeoutNow(PEER, SELF, 1)));
  }

  private List<Input> drain(int limit) {
    List<Input> drained = new ArrayList<>();
    inbox.drainTo(drained, limit);
    return drained;
  }

  private int fillUp(Input input) {
    int count = 0;
    while (inbox.offer(input)) {
      count++;
    }
    return count;
  }

  /// Fills the inbox until it refuses even the smallest input.
  private int fillUp() {
    return fillUp(entries(1000)) + fillUp(new Input.Propose(1, new byte[0]));
  }

  @Test
  void fullInboxRefusesInput() {
    fillUp();
    assertThat(inbox.offer(new Input.Propose(1, new byte[0]))).isFalse();
    assertThat(drain(1)).hasSize(1);
    assertThat(inbox.offer(new Input.Propose(1, new byte[1000]))).isTrue();
  }

  @Test
  void emptyInboxAcceptsInputOfAnySize() {
    assertThat(inbox.offer(entries(100_000))).isTrue();
    assertThat(inbox.offer(entries(1))).isFalse();
    assertThat(drain(10)).hasSize(1);
  }

  @Test
  void heartbeatsAndVotesHaveTheirOwnQueue() {
    final int entries = fillUp();
    for (Input each : urgent()) {
      assertThat(inbox.offer(each)).as("%s", each).isTrue();
    }
    assertThat(drain(1000)).hasSize(entries + urgent().size());
  }

  @Test
  void heartbeatsPrecedeEntries() {
    fillUp();
    inbox.put(new Input.Synced(3));
    urgent().forEach(inbox::offer);
    assertThat(drain(urgent().size() + 1)).startsWith(urgent().toArray(Input[]::new));
  }

  @Test
  void urgentQueueHasItsOwnLimit() {
    int heartbeats = fillUp(heartbeat(1));
    assertThat(heartbeats).isBetween(500, 4000); // One turn can process all of them.
    assertThat(fillUp(entries(1000))).isBetween(8, 10);
    assertThat(drain(1)).containsExactly(heartbeat(1));
    assertThat(inbox.offer(heartbeat(2))).isTrue();
    assertThat(inbox.offer(heartbeat(3))).isFalse();
  }

  @Test
  void inputsOfTheNodeItselfAreAlwaysAccepted() {
    fillUp();
    inbox.put(new Input.Synced(1));
    inbox.put(new Input.Synced(2));
    assertThat(drain(100)).endsWith(new Input.Synced(1), new Input.Synced(2));
  }

  @Test
  void inputsOfTheNodeItselfDoNotChangeTheLimit() {
    int room = fillUp(entries(1000));
    drain(1000);
    for (int i = 0; i < 100; i++) {
      inbox.put(new Input.Propose(1, new byte[1000]));
    }
    drain(1000);
    assertThat(fillUp(entries(1000))).isEqualTo(room);
  }

  @Test
  void drainingReportsWhetherInputsAreLeft() {
    inbox.put(new Input.Synced(1));
    assertThat(inbox.offer(heartbeat(1))).isTrue();
    List<Input> turn = new ArrayList<>();
    assertThat(inbox.drainTo(turn, 1)).isTrue();
    assertThat(inbox.drainTo(turn, 1)).isFalse();
    assertThat(turn).hasSize(2);
  }

  @Test
  void shortTurnStopsBeforeAnInputThatMayNeedTheDisk() {
    Inbox waiting = new Inbox(1 << 20, () -> {});
    Input routine = new Input.Synced(1);
    waiting.put(routine);
    waiting.put(new Input.SnapshotsHeld(List.of()));
    waiting.put(routine);
    List<Input> taken = new ArrayList<>();

    assertThat(waiting.drainShortTo(taken)).isTrue();

    assertThat(taken).containsExactly(routine);
  }
}
