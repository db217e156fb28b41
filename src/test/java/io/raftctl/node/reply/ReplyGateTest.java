package io.raftctl.node.reply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.api.RequestId;
import io.raftctl.node.CommandEnvelope;
import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import io.raftctl.statemachine.MachineLostException;
import io.raftctl.statemachine.Reply;
import io.raftctl.statemachine.session.LogPosition;
import io.raftctl.statemachine.session.SessionCommand;
import io.raftctl.statemachine.session.SessionLimits;
import io.raftctl.statemachine.session.SessionMachine;
import io.raftctl.statemachine.session.SessionTable;
import io.raftctl.store.KeyValueStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Nodes that read the same committed log, each up to its own index.
class ReplyGateTest {
  private static final long TICKS_MAX = 200;
  private static final Reply FIVE = Reply.ok("5");

  private final List<Entry> log = new ArrayList<>();
  private int machinesEnded;

  /// A node, and the index up to which it has read the log.
  private final class Node {
    private final ReplyGate watch;
    private int read;
    private long tick;

    Node() {
      this(TICKS_MAX);
    }

    Node(long ticksMax) {
      watch = new ReplyGate(ticksMax, () -> machinesEnded++);
    }

    /// Lets time pass and reads the entries committed by then.
    private void turn(long led, long ticks) {
      tick += ticks;
      watch.turn(led, tick, List.copyOf(log.subList(read, log.size())));
      read = log.size();
    }

    /// Takes a turn, and commits the mark that the leader proposes.
    private ReplyMark.@Nullable Kind mark(long led, long ticks) {
      turn(led, ticks);
      ReplyMark due = watch.due();
      if (due != null) {
        commit(led, due.command());
        turn(led, 0);
      }
      return due == null ? null : due.kind();
    }

    private Reply reply(LogPosition at) {
      return watch.reply(at, () -> FIVE);
    }

    private void assertWaits(LogPosition at) {
      assertThatThrownBy(() -> watch.reply(at, () -> FIVE))
          .isInstanceOf(ReplyGate.UnsettledException.class);
    }

    private void assertCrashes(LogPosition at) {
      assertThatThrownBy(() ->
              watch.reply(
                  at,
                  () -> {
                    throw new MachineLostException("it ended");
                  }))
          .isInstanceOf(MachineLostException.class);
    }
  }

  private LogPosition commit(long term, SessionCommand command) {
    long index = log.size() + 1L;
    log.add(
        new Entry(new EntryId(term, index), Entry.Kind.COMMAND, CommandEnvelope.encode(command)));
    return new LogPosition(term, index);
  }

  private LogPosition command(long term) {
    return commit(term, new SessionCommand.Plain(new RequestId(1, 1), new byte[] {'5'}));
  }

  @Test
  void leaderPassesRepliesOnBeforeFollowers() {
    Node leader = new Node();
    Node follower = new Node();
    assertThat(leader.mark(1, 1)).isEqualTo(ReplyMark.Kind.SETTLED);
    LogPosition at = command(1);
    leader.turn(1, 1);
    follower.turn(0, 1);
    follower.assertWaits(at);
    assertThat(leader.reply(at)).isEqualTo(FIVE);
    assertThat(leader.mark(1, 20)).isEqualTo(ReplyMark.Kind.SETTLED);
    assertThat(leader.mark(1, 1000)).as("once is enough").isNull();
    follower.turn(0, 1);
    assertThat(follower.reply(at)).isEqualTo(FIVE);
  }

  @Test
  void entryWithoutAReplyIsNamed() {
    Node leader = new Node();
    LogPosition at = command(1);
    leader.turn(1, 1);
    List<Long> unanswered = new ArrayList<>();
    leader.watch.reply(
        at,
        () -> {
          unanswered.add(leader.watch.unanswered());
          leader.turn(1, 50);
          unanswered.add(leader.watch.unanswered());
          return FIVE;
        });
    assertThat(unanswered).as("at once, and after a while").containsExactly(0L, at.index());
    assertThat(leader.watch.unanswered()).isZero();
  }

  @Test
  void allNodesSkipTwoSuccessiveFailingCommands() {
    Node leader = new Node();
    leader.mark(1, 1);
    LogPosition first = command(1);
    final LogPosition second = command(1);
    final LogPosition third = command(1);
    for (LogPosition at : List.of(first, second)) {
      leader.turn(1, 1);
      leader.assertCrashes(at);
      assertThat(leader.mark(1, 1)).isEqualTo(ReplyMark.Kind.SLOW);
      leader.assertCrashes(at);
      assertThat(leader.mark(1, 1)).isNull();
      leader.assertCrashes(at);
      assertThat(leader.mark(1, 1)).isEqualTo(ReplyMark.Kind.SKIPPED);
      assertThat(leader.reply(at).text()).contains("no reply to entry " + at.index());
    }
    assertThat(leader.reply(third)).isEqualTo(FIVE);
    leader.mark(1, 20);
    for (Node other : List.of(new Node(), new Node())) {
      other.turn(0, 1);
      assertThat(other.reply(first)).isEqualTo(leader.reply(first));
      assertThat(other.reply(second)).isEqualTo(leader.reply(second));
      assertThat(other.reply(third)).isEqualTo(FIVE);
    }
  }

  @Test
  void lateReplyCountsOnlyOnceItsMarkIsCommitted() {
    Node leader = new Node();
    leader.mark(1, 1);
    LogPosition at = command(1);
    leader.turn(1, 1);
    assertThatThrownBy(() ->
            leader.watch.reply(
                at,
                () -> {
                  assertThat(leader.mark(1, 20)).isEqualTo(ReplyMark.Kind.SLOW);
                  return FIVE;
                }))
        .isInstanceOf(ReplyGate.UnsettledException.class);
    assertThat(leader.mark(1, 1)).isEqualTo(ReplyMark.Kind.REPLIED);
    assertThat(leader.reply(at)).isEqualTo(FIVE);
  }

  @Test
  void nextLeaderSkipsASlowCommand() {
    Node first = new Node();
    first.mark(1, 1);
    LogPosition at = command(1);
    first.turn(1, 1);
    first.assertCrashes(at);
    first.mark(1, 1);
    final LogPosition behind = command(2);
    Node second = new Node();
    second.turn(2, 1);
    second.assertCrashes(at);
    assertThat(second.mark(2, 1)).isEqualTo(ReplyMark.Kind.SETTLED);
    assertThatThrownBy(() ->
            second.watch.reply(
                at,
                () -> {
                  assertThat(second.mark(2, TICKS_MAX)).isEqualTo(ReplyMark.Kind.SKIPPED);
                  throw new MachineLostException("it was ended");
                }))
        .isInstanceOf(MachineLostException.class);
    assertThat(second.reply(at).ok()).isFalse();
    assertThat(second.reply(behind)).isEqualTo(FIVE);

    // The first leader got no reply either, and skips the command too.
    first.turn(0, 1);
    assertThat(first.reply(at).ok()).isFalse();
  }

  @Test
  void timeoutOfACommandExcludesTheReplay() {
    Node leader = new Node();
    leader.mark(1, 1);
    LogPosition at = command(1);
    leader.turn(1, 1);
    leader.assertCrashes(at);
    assertThat(leader.mark(1, 1)).isEqualTo(ReplyMark.Kind.SLOW);
    assertThat(leader.mark(1, 10 * TICKS_MAX)).as("the program repeats earlier commands").isNull();
    leader.assertWaits(at);
    assertThat(leader.mark(1, 1)).isEqualTo(ReplyMark.Kind.REPLIED);
    assertThat(leader.reply(at)).isEqualTo(FIVE);
  }

  @Test
  void replyToASlowCommandCountsWithoutATimeout() {
    Node first = new Node();
    first.mark(1, 1);
    LogPosition at = command(1);
    first.turn(1, 1);
    first.assertCrashes(at);
    assertThat(first.mark(1, 1)).isEqualTo(ReplyMark.Kind.SLOW);

    Node unlimited = new Node(0);
    unlimited.turn(2, 1);
    unlimited.assertCrashes(at);
    assertThat(unlimited.mark(2, 1_000_000)).isNull();
    unlimited.assertWaits(at);
    assertThat(unlimited.mark(2, 1)).isEqualTo(ReplyMark.Kind.REPLIED);
    assertThat(unlimited.reply(at)).isEqualTo(FIVE);
    LogPosition behind = command(2);
    Node follower = new Node(0);
    follower.turn(0, 1);
    assertThat(follower.reply(behind)).as("the leader proposes no SETTLED").isEqualTo(FIVE);
  }

  /// Otherwise a slow commit would cause more and more marks.
  @Test
  void markWaitsForTheCommitOfThePreviousOne() {
    Node leader = new Node();
    leader.mark(1, 1);
    LogPosition first = command(1);
    leader.turn(1, 1);
    leader.reply(first);
    leader.turn(1, 20);
    ReplyMark due = Objects.requireNonNull(leader.watch.due());
    LogPosition second = command(1);
    commit(1, new ReplyMark(ReplyMark.Kind.SETTLED, 1, 0).command());
    leader.turn(1, 1000);
    leader.reply(second);
    assertThat(leader.watch.due()).as("only an older mark was committed").isNull();
    commit(1, due.command());
    leader.turn(1, 20);
    assertThat(leader.watch.due())
        .isEqualTo(new ReplyMark(ReplyMark.Kind.SETTLED, 1, second.index()));
  }

  /// A full disk is one reason for a refusal.
  @Test
  void refusedMarkIsProposedAgain() {
    Node leader = new Node();
    leader.turn(1, 1);
    leader.watch.ended(Objects.requireNonNull(leader.watch.due()));
    assertThat(leader.watch.due()).as("in the same tick").isNull();
    assertThat(leader.mark(1, 1)).isEqualTo(ReplyMark.Kind.SETTLED);
    LogPosition at = command(1);
    leader.turn(1, 1);
    leader.assertCrashes(at);
    assertThat(leader.mark(1, 1)).isEqualTo(ReplyMark.Kind.SLOW);
  }

  /// If the leader proposes no marks, followers must not wait for them.
  @Test
  void followersWaitForMarksAfterASnapshot() {
    for (long ticksMax : List.of(0L, TICKS_MAX)) {
      log.clear();
      command(1);
      LogPosition free = command(1);
      assertThat(behindASnapshot(ticksMax).reply(free)).isEqualTo(FIVE);
      log.clear();
      commit(1, new ReplyMark(ReplyMark.Kind.SETTLED, 1, 0).command());
      LogPosition bound = command(1);
      behindASnapshot(ticksMax).assertWaits(bound);
    }
  }

  /// A node that has the last entry from the log, and all earlier ones from a snapshot.
  private Node behindASnapshot(long ticksMax) {
    SessionMachine machine =
        new SessionMachine(new KeyValueStore(), new SessionTable(SessionLimits.DEFAULT));
    Node node = new Node(ticksMax);
    EntryId last = EntryId.NONE;
    for (; node.read < log.size() - 1; node.read++) {
      Entry entry = log.get(node.read);
      machine.apply(
          new LogPosition(entry.term(), entry.index()), CommandEnvelope.decode(entry.data()));
      last = entry.id();
    }
    node.watch.continueAfter(last, machine.state().sessions(), true);
    node.watch.restored(last.index());
    node.turn(0, 1);
    return node;
  }

  /// In the state of the snapshot, the command may have been skipped. This node never reads the
  /// marks that decided it.
  @Test
  void replyIsNotPassedOnWhileASnapshotWaits() {
    Node leader = new Node();
    leader.mark(1, 1);
    LogPosition at = command(1);
    leader.turn(1, 1);
    assertThatThrownBy(() ->
            leader.watch.reply(
                at,
                () -> {
                  leader.turn(1, 20);
                  assertThat(leader.watch.due()).isNotNull();
                  leader.watch.continueAfter(
                      new EntryId(2, 9), new SessionTable(SessionLimits.DEFAULT), true);
                  return FIVE;
                }))
        .isInstanceOf(ReplyGate.UnsettledException.class);
  }

  @Test
  void nodeThatRanASkippedCommandRestartsItsMachine() {
    Node leader = new Node();
    leader.mark(1, 1);
    LogPosition at = command(1);
    leader.turn(1, 1);
    leader.assertCrashes(at);
    leader.mark(1, 1);
    leader.assertWaits(at); // The reply waits for its mark in the log.
    commit(2, new ReplyMark(ReplyMark.Kind.SKIPPED, 2, at.index()).command());
    leader.turn(0, 1);
    assertThatThrownBy(() -> leader.reply(at)).isInstanceOf(MachineLostException.class);
    assertThat(machinesEnded).isEqualTo(1);
    assertThat(leader.reply(at).ok()).isFalse();
    assertThat(machinesEnded).isEqualTo(1);
  }

  @Test
  void commandWithAKnownReplyIsNeverMarkedAsSlow() {
    Node first = new Node();
    first.mark(1, 1);
    LogPosition at = command(1);
    first.turn(1, 1);
    assertThat(first.reply(at)).isEqualTo(FIVE);
    LogPosition behind = command(2);
    Node second = new Node();
    second.turn(2, 1);
    second.assertCrashes(at);
    second.mark(2, 1);
    assertThat(second.mark(2, 10 * TICKS_MAX)).isNull();
    commit(2, new ReplyMark(ReplyMark.Kind.SLOW, 2, at.index()).command());
    commit(2, new ReplyMark(ReplyMark.Kind.SKIPPED, 2, at.index()).command());
    second.turn(2, 1);
    assertThat(second.reply(at)).isEqualTo(FIVE);
    assertThat(second.reply(behind)).isEqualTo(FIVE);
  }

  @Test
  void followersDoNotWaitIfTheLeaderMarksNoReplies() {
    Node follower = new Node();
    LogPosition at = command(1);
    follower.turn(0, 1);
    assertThat(follower.reply(at)).isEqualTo(FIVE);
  }
}
