package io.raftctl.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.Input;
import io.raftctl.raft.Message;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.testing.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

/// The inputs that wait for the next turn, and those that are refused.
final class InboxTest {
  private static final NodeId PEER = new NodeId("2");
  private static final NodeId SELF = new NodeId("1");

  private final Inbox inbox = new Inbox(10_000, Runnable::run);

  private static Input received(Message message) {
    return new Input.Received(message, 7, FormatVersion.NEWEST);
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
        received(new Message.HeartbeatReply(PEER, SELF, 1, 1, false)),
        received(new Message.RequestPreVote(PEER, SELF, 2, last)),
        received(new Message.PreVoteReply(PEER, SELF, 1, 2, true)),
        received(new Message.RequestVote(PEER, SELF, 2, last, false)),
        received(new Message.VoteReply(PEER, SELF, 2, true)),
        received(new Message.TimeoutNow(PEER, SELF, 1)));
  }

  private List<Input> drain(int limit) throws InterruptedException {
    List<Input> drained = new ArrayList<>();
    inbox.drainTo(drained, limit, 0);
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
  void commandsThatArriveTogetherWakeTheLoopOnce() throws Exception {
    List<Runnable> wakeUps = new ArrayList<>();
    Inbox later = new Inbox(10_000, wakeUps::add);
    List<Input> turn = new ArrayList<>();
    FutureTask<Boolean> wait = new FutureTask<>(() -> later.drainTo(turn, 10, Long.MAX_VALUE));
    Thread loop = Thread.ofPlatform().daemon().start(wait);
    Await.until("the loop waits", () -> loop.getState() == Thread.State.TIMED_WAITING);

    for (long ticket = 1; ticket <= 3; ticket++) {
      assertThat(later.offer(new Input.Propose(ticket, new byte[0]))).isTrue();
    }
    assertThat(wakeUps).hasSize(1);
    wakeUps.getFirst().run();

    assertThat(wait.get()).isFalse();
    assertThat(turn).hasSize(3);
  }

  @Test
  void fullInboxRefusesInput() throws InterruptedException {
    fillUp();
    assertThat(inbox.offer(new Input.Propose(1, new byte[0]))).isFalse();
    assertThat(drain(1)).hasSize(1);
    assertThat(inbox.offer(new Input.Propose(1, new byte[1000]))).isTrue();
  }

  @Test
  void emptyInboxAcceptsInputOfAnySize() throws InterruptedException {
    assertThat(inbox.offer(entries(100_000))).isTrue();
    assertThat(inbox.offer(entries(1))).isFalse();
    assertThat(drain(10)).hasSize(1);
  }

  @Test
  void heartbeatsAndVotesHaveTheirOwnQueue() throws InterruptedException {
    final int entries = fillUp();
    for (Input each : urgent()) {
      assertThat(inbox.offer(each)).as("%s", each).isTrue();
    }
    assertThat(drain(1000)).hasSize(entries + urgent().size());
  }

  @Test
  void heartbeatsPrecedeEntries() throws InterruptedException {
    fillUp();
    inbox.put(new Input.Synced(3));
    urgent().forEach(inbox::offer);
    assertThat(drain(urgent().size() + 1)).startsWith(urgent().toArray(Input[]::new));
  }

  @Test
  void urgentQueueHasItsOwnLimit() throws InterruptedException {
    int heartbeats = fillUp(heartbeat(1));
    assertThat(heartbeats).isBetween(500, 4000); // One turn can process all of them.
    assertThat(fillUp(entries(1000))).isBetween(8, 10);
    assertThat(drain(1)).containsExactly(heartbeat(1));
    assertThat(inbox.offer(heartbeat(2))).isTrue();
    assertThat(inbox.offer(heartbeat(3))).isFalse();
  }

  @Test
  void inputsOfTheNodeItselfAreAlwaysAccepted() throws InterruptedException {
    fillUp();
    inbox.put(new Input.Synced(1));
    inbox.put(new Input.Synced(2));
    assertThat(drain(100)).endsWith(new Input.Synced(1), new Input.Synced(2));
  }

  @Test
  void inputsOfTheNodeItselfDoNotChangeTheLimit() throws InterruptedException {
    int room = fillUp(entries(1000));
    drain(1000);
    for (int i = 0; i < 100; i++) {
      inbox.put(new Input.Propose(1, new byte[1000]));
    }
    drain(1000);
    assertThat(fillUp(entries(1000))).isEqualTo(room);
  }

  @Test
  void wakeIsReportedOnce() throws InterruptedException {
    inbox.wake();
    List<Input> none = new ArrayList<>();
    assertThat(inbox.drainTo(none, 1, Long.MAX_VALUE)).isTrue();
    assertThat(inbox.drainTo(none, 1, 0)).isFalse();
    assertThat(none).isEmpty();
  }
}
