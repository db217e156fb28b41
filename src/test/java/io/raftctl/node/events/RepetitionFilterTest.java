package io.raftctl.node.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.node.events.MessageSummary.Kind;
import io.raftctl.raft.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RepetitionFilterTest {
  private static final int ROUNDS = 20_000;
  private static final NodeId LEADER = new NodeId("1");
  private static final List<NodeId> FOLLOWERS = List.of(new NodeId("2"), new NodeId("3"));

  private final List<Event> passed = new ArrayList<>();
  private final RepetitionFilter events = new RepetitionFilter(passed::add);

  private static MessageSummary message(Kind kind, long id) {
    return new MessageSummary(kind, id, 1, null);
  }

  private void sends(long at, NodeId from, NodeId to, MessageSummary message) {
    events.accept(new Event(at, from, new Event.Sends(to, message), null));
  }

  private void receives(long at, NodeId from, NodeId to, MessageSummary message) {
    events.accept(new Event(at, to, new Event.Receives(from, message), null));
  }

  private long count(Class<? extends Event.Occurrence> what) {
    return passed.stream().filter(event -> what.isInstance(event.what())).count();
  }

  @Test
  void shortRunKeepsAllMessages() {
    for (int round = 1; round <= 50; round++) {
      for (NodeId follower : FOLLOWERS) {
        sends(10L * round, LEADER, follower, message(Kind.HEARTBEAT, round));
        receives(10L * round + 5, LEADER, follower, message(Kind.HEARTBEAT, round));
      }
    }
    assertThat(passed).hasSize(50 * 2 * 2);
  }

  @Test
  void longRunKeepsWholeExchangesOfSomeRounds() {
    for (int round = 1; round <= ROUNDS; round++) {
      long at = 100L * round;
      for (NodeId follower : FOLLOWERS) {
        sends(at, LEADER, follower, message(Kind.ENTRIES, round));
      }
      for (NodeId follower : FOLLOWERS) {
        receives(at + 10, LEADER, follower, message(Kind.ENTRIES, round));
        sends(at + 20, follower, LEADER, message(Kind.ACCEPTED, round));
        receives(at + 30, follower, LEADER, message(Kind.ACCEPTED, round));
      }
    }

    // Both followers, the request and the answer, both ends.
    assertThat(passed).hasSizeBetween(1000, ROUNDS / 4);
    assertThat(passed.size() % 8).isZero();
    for (int first = 0; first < passed.size(); first += 8) {
      long at = passed.get(first).atMicros();
      assertThat(passed.subList(first, first + 8))
          .allMatch(event -> event.atMicros() - at <= 30, "belongs to the round at " + at);
    }
    assertThat(passed.getLast().atMicros()).isGreaterThan(100L * ROUNDS * 9 / 10);
  }

  @Test
  void lossIsKeptIfTheSendingIsKept() {
    for (int round = 1; round <= ROUNDS; round++) {
      MessageSummary heartbeat = message(Kind.HEARTBEAT, round);
      sends(round, LEADER, FOLLOWERS.getFirst(), heartbeat);
      events.accept(
          new Event(round, LEADER, new Event.Loses(FOLLOWERS.getFirst(), heartbeat), null));
    }
    assertThat(count(Event.Loses.class)).isEqualTo(count(Event.Sends.class)).isLessThan(2000);
  }

  @Test
  void transferAndFirstPartOfASnapshotAreAlwaysKept() {
    for (int i = 1; i <= ROUNDS; i++) {
      sends(i, LEADER, FOLLOWERS.getFirst(), message(Kind.SNAPSHOT, i));
    }
    passed.clear();

    sends(ROUNDS + 1, LEADER, FOLLOWERS.getFirst(), message(Kind.SNAPSHOT, 0));
    sends(ROUNDS + 2, LEADER, FOLLOWERS.getFirst(), message(Kind.TRANSFER, 1));

    assertThat(passed).hasSize(2);
  }
}
