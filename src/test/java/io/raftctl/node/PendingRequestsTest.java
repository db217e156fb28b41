package io.raftctl.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.RequestId;
import io.raftctl.raft.Effects;
import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.Input;
import io.raftctl.raft.Input.Consistency;
import io.raftctl.raft.NodeId;
import io.raftctl.statemachine.Reply;
import io.raftctl.statemachine.session.SessionCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PendingRequestsTest {
  private static final long TIMEOUT_TICKS = 50;

  private final PendingRequests pending = new PendingRequests();
  private final Map<Long, List<Answer>> outcomes = new TreeMap<>();

  private long propose() {
    return propose(TIMEOUT_TICKS);
  }

  private long propose(long ticks) {
    List<Answer> received = new ArrayList<>();
    byte[] command = "put k v".getBytes(UTF_8);
    long ticket =
        pending
            .open(
                new NodeRequest.Submit(new SessionCommand.Plain(new RequestId(7, 1), command)),
                ticks,
                received::add)
            .ticket();
    outcomes.put(ticket, received);
    return ticket;
  }

  private long read() {
    List<Answer> received = new ArrayList<>();
    long ticket =
        pending
            .open(
                new NodeRequest.Read("get k".getBytes(UTF_8), Consistency.LINEARIZABLE, () -> {}),
                TIMEOUT_TICKS,
                received::add)
            .ticket();
    outcomes.put(ticket, received);
    return ticket;
  }

  private void accept(long ticket, EntryId id) {
    pending.accepted(new Effects.Accepted(ticket, id));
  }

  private void apply(EntryId id) {
    pending.applied(
        new Entry(id, Entry.Kind.COMMAND, new byte[0]), new Answer.Done(id, Reply.ok("done")));
  }

  private void tick(long ticks) {
    for (long tick = 0; tick < ticks; tick++) {
      pending.tick();
    }
  }

  private Answer only(long ticket) {
    assertThat(outcomes.get(ticket)).hasSize(1);
    return outcomes.get(ticket).getFirst();
  }

  private static EntryId at(long index, long term) {
    return new EntryId(term, index);
  }

  @Test
  void proposalIsDoneWhenItsEntryIsApplied() {
    long ticket = propose();
    accept(ticket, at(3, 1));
    assertThat(outcomes.get(ticket)).isEmpty();
    apply(at(3, 1));
    assertThat(only(ticket)).isEqualTo(new Answer.Done(at(3, 1), Reply.ok("done")));
    assertThat(pending.size()).isZero();
  }

  @Test
  void unansweredEntryIsNamedInTimeouts() {
    long command = propose();
    long read = read();
    pending.waitFor(3);
    tick(TIMEOUT_TICKS + 10);
    assertThat(only(command))
        .isInstanceOfSatisfying(
            Answer.Indeterminate.class,
            late -> assertThat(late.reason()).contains("the program has not replied to entry 3"));
    assertThat(only(read))
        .isInstanceOfSatisfying(
            Answer.Unavailable.class,
            late -> assertThat(late.reason()).contains("the program has not replied to entry 3"));
  }

  @Test
  void replacedProposalIsReportedAsNotApplied() {
    long ticket = propose();
    accept(ticket, at(3, 1));
    apply(at(3, 2));
    assertThat(only(ticket)).isInstanceOf(Answer.Unavailable.class);
  }

  @Test
  void laterProposalAtAnIndexMayBeCommitted() {
    long first = propose();
    long second = propose();
    accept(first, at(3, 1));
    accept(second, at(3, 4));
    apply(at(3, 4));
    assertThat(only(first)).isInstanceOf(Answer.Unavailable.class);
    assertThat(only(second)).isInstanceOf(Answer.Done.class);
  }

  @Test
  void earlierProposalAtAnIndexMayBeCommitted() {
    long first = propose();
    long second = propose();
    accept(first, at(3, 1));
    accept(second, at(3, 4));
    apply(at(3, 1));
    assertThat(only(first)).isInstanceOf(Answer.Done.class);
    assertThat(only(second)).isInstanceOf(Answer.Unavailable.class);
  }

  @Test
  void earlierProposalSurvivesALaterTimeout() {
    long first = propose(1000);
    long second = propose();
    accept(first, at(3, 1));
    accept(second, at(3, 4));
    tick(2 * TIMEOUT_TICKS);
    assertThat(only(second)).isInstanceOf(Answer.Indeterminate.class);
    apply(at(3, 1));
    assertThat(only(first)).isInstanceOf(Answer.Done.class);
  }

  @Test
  void refusalNamesTheLeaderOnlyIfAnotherNodeLeads() {
    long first = propose();
    long second = propose();
    NodeId leader = new NodeId("2");
    pending.refused(new Effects.Refused(first, Effects.Reason.NOT_LEADER, leader));
    pending.refused(new Effects.Refused(second, Effects.Reason.BUSY, new NodeId("1")));
    assertThat(only(first)).isEqualTo(new Answer.NotLeader(leader));
    assertThat(only(second)).isInstanceOf(Answer.Unavailable.class);
  }

  @Test
  void timedOutProposalIsIndeterminateButAReadIsNot() {
    long proposal = propose();
    long read = read();
    tick(TIMEOUT_TICKS - 1);
    assertThat(outcomes.get(proposal)).isEmpty();
    tick(10);
    assertThat(only(proposal)).isInstanceOf(Answer.Indeterminate.class);
    assertThat(only(read)).isInstanceOf(Answer.Unavailable.class);
  }

  @Test
  void commitAfterTheTimeoutIsNotAnsweredAgain() {
    long ticket = propose();
    accept(ticket, at(3, 1));
    tick(2 * TIMEOUT_TICKS);
    apply(at(3, 1));
    assertThat(only(ticket)).isInstanceOf(Answer.Indeterminate.class);
  }

  /// The loop has to send heartbeats in between.
  @Test
  void manyTimeoutsAreAnsweredOverSeveralTicks() {
    int waiting = 3 * PendingRequests.PER_TICK;
    for (int i = 0; i < waiting; i++) {
      read();
    }
    tick(TIMEOUT_TICKS - 1);
    assertThat(pending.size()).isEqualTo(waiting);
    for (int left = waiting; left > 0; left -= PendingRequests.PER_TICK) {
      assertThat(pending.size()).isEqualTo(left);
      tick(1);
    }
    assertThat(pending.size()).isZero();
  }

  @Test
  void deposedLeaderAnswersManyProposalsOverSeveralTicks() {
    int waiting = 2 * PendingRequests.PER_TICK + 1;
    for (int i = 1; i <= waiting; i++) {
      accept(propose(), at(i, 1));
    }
    pending.steppedDown();
    assertThat(pending.size()).isEqualTo(PendingRequests.PER_TICK + 1);
    tick(1);
    assertThat(pending.size()).isOne();
    tick(1);
    assertThat(pending.size()).isZero();
  }

  @Test
  void allRequestsAreAnsweredWhenTheNodeStops() {
    long proposal = propose();
    long read = read();
    pending.close();
    assertThat(only(proposal))
        .isEqualTo(
            new Answer.Indeterminate(
                "the node stopped while the request was in progress; it may still take effect"));
    assertThat(only(read))
        .isEqualTo(new Answer.Unavailable("the node stopped before it answered the read"));
  }

  /// A log in which terms change and entries are replaced. Each request gets one outcome, which
  /// must agree with the applied entries.
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8})
  void everyRequestGetsOneCorrectOutcome(int seed) {
    SplittableRandom random = new SplittableRandom(seed);
    Map<Long, EntryId> placed = new TreeMap<>();
    List<EntryId> log = new ArrayList<>();
    long term = 1;
    int applied = 0;
    for (int step = 0; step < 3000; step++) {
      switch (random.nextInt(6)) {
        case 0, 1 -> {
          long ticket = random.nextInt(5) == 0 ? read() : propose();
          EntryId id = at(log.size() + 1L, term);
          if (pending.query(ticket) == null && random.nextInt(8) > 0) {
            log.add(id);
            placed.put(ticket, id);
            accept(ticket, id);
          } else if (random.nextBoolean()) {
            pending.refused(new Effects.Refused(ticket, Effects.Reason.NOT_LEADER, null));
          }
        }
        case 2 -> {
          if (applied < log.size()) {
            apply(log.get(applied++));
          }
        }
        case 3 -> {
          term++;
          log.subList(random.nextInt(applied, log.size() + 1), log.size()).clear();
          log.add(at(log.size() + 1L, term++)); // An entry of another leader.
        }
        default -> tick(random.nextInt(3));
      }
    }
    pending.close();
    List<EntryId> committed = log.subList(0, applied);
    outcomes
        .keySet()
        .forEach(ticket -> requireCorrect(only(ticket), placed.get(ticket), committed));
    assertThat(pending.size()).isZero();
  }

  private static void requireCorrect(Answer outcome, EntryId id, List<EntryId> committed) {
    switch (outcome) {
      case Answer.Done done -> assertThat(committed).contains(done.id()).contains(id);
      case Answer.NotLeader _ -> assertThat(id).isNull();
      case Answer.Unavailable _, Answer.Denied _ ->
          assertThat(id == null || !committed.contains(id)).isTrue();
      case Answer.Indeterminate _ -> {}
      case Answer.Known known -> throw new AssertionError("nobody asked: " + known);
    }
  }

  @Test
  void requestThatIsCancelledBeforeItsTurnIsDropped() {
    PendingRequests requests = new PendingRequests();
    List<Answer> outcomes = new ArrayList<>();
    Cancellation client = new Cancellation();
    Input dropped = requests.open(new NodeRequest.Transfer(null), 100, client, outcomes::add);
    Input kept = requests.open(new NodeRequest.Transfer(null), 100, outcomes::add);

    client.cancel();

    assertThat(requests.withoutCancelled(List.of(dropped, kept))).containsExactly(kept);
    assertThat(outcomes).singleElement().isInstanceOf(Answer.NotApplied.class);
  }
}
