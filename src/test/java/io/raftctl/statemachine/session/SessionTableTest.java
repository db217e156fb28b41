package io.raftctl.statemachine.session;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.raftctl.api.RequestId;
import io.raftctl.statemachine.Reply;
import io.raftctl.statemachine.StateMachine;
import io.raftctl.statemachine.access.AccessChange;
import io.raftctl.statemachine.access.AccessToken;
import io.raftctl.statemachine.session.RequestState.Applied;
import io.raftctl.statemachine.session.RequestState.Cancelled;
import io.raftctl.statemachine.session.RequestState.Forgotten;
import io.raftctl.statemachine.session.RequestState.NotYetApplied;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/// Each request runs at most once, in spite of retries and forgotten sessions.
class SessionTableTest {
  private static final SessionLimits TWO_SESSIONS = new SessionLimits(2, 10_000, 20_000);

  /// The commands that ran, each with its index before it. They are also the replies.
  private final List<String> ran = new ArrayList<>();

  private final StateMachine machine =
      new StatelessMachine() {
        @Override
        public Reply apply(long index, byte[] command) {
          ran.add(index + " " + new String(command, UTF_8));
          return Reply.ok(ran.getLast());
        }

        @Override
        public Reply query(byte[] command) {
          return Reply.ok("");
        }
      };

  private SessionTable table = new SessionTable(SessionLimits.DEFAULT);
  private SessionMachine sessions = new SessionMachine(machine, table);
  private long index;

  private void limit(SessionLimits limits) {
    table = new SessionTable(limits);
    sessions = new SessionMachine(machine, table);
  }

  private LogPosition next() {
    index++;
    return new LogPosition(1, index);
  }

  private static RequestId id(long session, long sequence) {
    return new RequestId(session, sequence);
  }

  private RequestState submit(RequestId id, long since) {
    return submit(new RequestHeader(id, since, 1, 0));
  }

  private RequestState submit(RequestHeader header) {
    return sessions.apply(
        next(), new SessionCommand.Once(header, header.id().toString().getBytes(UTF_8)));
  }

  @Test
  void revokedTokenDoesNotComeBackWhileEntriesAreAppliedAgain() {
    AccessToken token = new AccessToken("ab".repeat(32), "", List.of("read"), "", 0);
    SessionCommand create =
        new SessionCommand.ChangeAccess(
            RequestHeader.first(id(8, 1), 0), new AccessChange.CreateToken(token));
    SessionCommand revoke =
        new SessionCommand.ChangeAccess(
            RequestHeader.first(id(9, 1), 0), new AccessChange.RevokeToken(token.id()));
    LogPosition first = next();
    LogPosition second = next();
    sessions.apply(first, create);
    assertThat(sessions.access().all()).containsExactly(token);
    sessions.apply(second, revoke);
    assertThat(sessions.access().all()).isEmpty();

    sessions.restart();
    sessions.apply(first, create);
    assertThat(sessions.access().all()).isEmpty();
    assertThat(sessions.state().access().all()).containsExactly(token);
    sessions.apply(second, revoke);
    assertThat(sessions.apply(next(), create)).as("a late repetition").isInstanceOf(Applied.class);
    assertThat(sessions.access().all()).isEmpty();
  }

  private RequestState cancel(RequestId id, long since) {
    return sessions.apply(next(), new SessionCommand.Cancel(id, since));
  }

  private Applied applied(long at, RequestId id) {
    return new Applied(new LogPosition(1, at), Reply.ok(at + " " + id));
  }

  /// Opens `count` new sessions with one request each.
  private void others(int count) {
    for (int i = 0; i < count; i++) {
      submit(id(1000 + index, 1), index);
    }
  }

  @Test
  void requestRunsOnceAndKeepsItsReply() {
    RequestId id = id(7, 1);
    assertThat(submit(id, 0)).isEqualTo(applied(1, id));
    assertThat(submit(id, 0)).isEqualTo(applied(1, id));
    assertThat(table.requestState(id, 0)).isEqualTo(applied(1, id));
    assertThat(ran).hasSize(1);
  }

  /// The state before the restore belongs to another history, and would give wrong answers for this
  /// one.
  @Test
  void restoreReplacesTheWholeState() {
    final SessionMachine.State empty = sessions.state();
    RequestId id = id(7, 1);
    submit(id, 0);
    SessionMachine.State full = sessions.state();
    sessions.restore(empty);
    assertThat(sessions.requestState(id, 0)).isEqualTo(new NotYetApplied());
    submit(id(8, 1), 0);
    sessions.restore(full);
    assertThat(sessions.requestState(id, 0)).isInstanceOf(Applied.class);
    assertThat(sessions.requestState(id(8, 1), 0)).isEqualTo(new NotYetApplied());
  }

  @Test
  void sequencesMayComeInAnyOrderAndWithGaps() {
    for (long sequence : new long[] {5, 2, 9, 5, 1, 2, 9, 1}) {
      submit(id(7, sequence), 0);
    }
    assertThat(ran)
        .containsExactly("1 " + id(7, 5), "2 " + id(7, 2), "3 " + id(7, 9), "5 " + id(7, 1));
    assertThat(table.requestState(id(7, 3), 0)).isEqualTo(new NotYetApplied());
  }

  @Test
  void sessionsWithTheSameSequencesAreIndependent() {
    assertThat(submit(id(7, 1), 0)).isInstanceOf(Applied.class);
    assertThat(submit(id(8, 1), 0)).isInstanceOf(Applied.class);
    assertThat(ran).hasSize(2);
  }

  @Test
  void plainCommandsMayRunTwice() {
    SessionCommand plain = new SessionCommand.Plain(id(7, 1), new byte[0]);
    sessions.apply(next(), plain);
    sessions.apply(next(), plain);
    assertThat(ran).hasSize(2);
    assertThat(table.size()).isZero();
  }

  @Test
  void settledRequestsAreForgottenAndNeverRun() {
    submit(id(7, 1), 0);
    submit(id(7, 3), 0);
    final long before = table.bytes();
    submit(new RequestHeader(id(7, 4), 0, 4, 0));
    assertThat(table.bytes()).isLessThan(before);
    assertThat(submit(id(7, 1), 0)).isEqualTo(new Forgotten());
    assertThat(submit(id(7, 2), 0)).isEqualTo(new Forgotten());
    assertThat(submit(id(7, 4), 0)).isInstanceOf(Applied.class);
    assertThat(ran).hasSize(3);
  }

  @Test
  void lateRequestDoesNotLowerTheSettledSequence() {
    submit(new RequestHeader(id(7, 4), 0, 4, 0));
    submit(new RequestHeader(id(7, 5), 0, 2, 0));
    assertThat(submit(id(7, 3), 0)).isEqualTo(new Forgotten());
  }

  @Nested
  class InOrder {
    @Test
    void requestNeedsItsPredecessor() {
      assertThat(submit(new RequestHeader(id(7, 2), 0, 1, 1))).isEqualTo(new NotYetApplied());
      assertThat(submit(new RequestHeader(id(7, 1), 0, 1, 0))).isInstanceOf(Applied.class);
      assertThat(submit(new RequestHeader(id(7, 2), 0, 1, 1))).isInstanceOf(Applied.class);
      assertThat(ran).containsExactly("2 " + id(7, 1), "3 " + id(7, 2));
    }

    @Test
    void cancelledAndSettledRequestsCountAsHandled() {
      cancel(id(7, 1), 0);
      assertThat(submit(new RequestHeader(id(7, 2), 0, 1, 1))).isInstanceOf(Applied.class);
      assertThat(submit(new RequestHeader(id(7, 4), 0, 4, 3))).isInstanceOf(Applied.class);
    }

    @Test
    void retryIsAnsweredWithoutItsPredecessor() {
      submit(id(7, 2), 0);
      assertThat(submit(new RequestHeader(id(7, 2), 0, 1, 1))).isEqualTo(applied(1, id(7, 2)));
    }
  }

  @Nested
  class Expired {
    @Test
    void leastRecentlyUsedSessionExpiresFirst() {
      limit(TWO_SESSIONS);
      submit(id(1, 1), 0);
      submit(id(2, 1), 0);
      submit(id(1, 2), 0);
      submit(id(3, 1), 0);
      assertThat(table.size()).isEqualTo(2);
      assertThat(table.horizon()).isEqualTo(2);
      assertThat(table.requestState(id(1, 1), 0)).isInstanceOf(Applied.class);
      assertThat(table.requestState(id(2, 1), 0)).isEqualTo(new Forgotten());
    }

    /// The hard case: the first request of a session is repeated after the session has expired.
    @Test
    void firstRequestOfAnExpiredSessionNeverRunsAgain() {
      limit(TWO_SESSIONS);
      others(1);
      RequestId id = id(7, 1);
      long since = index;
      submit(id, since);
      others(2);
      assertThat(table.requestState(id, since)).isEqualTo(new Forgotten());
      assertThat(submit(id, since)).isEqualTo(new Forgotten());
      others(5);
      assertThat(submit(id, since)).isEqualTo(new Forgotten());
      assertThat(ran.stream().filter(line -> line.endsWith(id.toString()))).hasSize(1);
    }

    @Test
    void refusedRequestOpensNoSession() {
      limit(TWO_SESSIONS);
      others(3);
      long horizon = table.horizon();
      submit(id(7, 1), 0);
      assertThat(table.horizon()).isEqualTo(horizon);
      assertThat(submit(id(7, 1), 0)).isEqualTo(new Forgotten());
    }

    @Test
    void sessionAfterTheHorizonIsNew() {
      limit(TWO_SESSIONS);
      others(5);
      assertThat(submit(id(7, 1), table.horizon())).isInstanceOf(Applied.class);
      assertThat(submit(id(8, 1), table.horizon() - 1)).isEqualTo(new Forgotten());
    }

    @Test
    void everySessionIsNewBeforeTheFirstExpiry() {
      others(100);
      assertThat(table.requestState(id(7, 1), 0)).isEqualTo(new NotYetApplied());
      assertThat(submit(id(7, 1), 0)).isInstanceOf(Applied.class);
    }

    @Test
    void sinceMustPrecedeTheOwnEntry() {
      assertThat(submit(id(7, 1), 1)).isEqualTo(new Forgotten());
      assertThat(submit(id(7, 1), Long.MAX_VALUE)).isEqualTo(new Forgotten());
      assertThat(ran).isEmpty();
    }
  }

  @Nested
  class Bounds {
    @Test
    void largeSessionForgetsItsLowestSequences() {
      limit(new SessionLimits(10, Session.BYTES + 1000, 100_000));
      for (long sequence = 1; sequence <= 50; sequence++) {
        submit(id(7, sequence), 0);
        assertThat(table.bytes()).isLessThanOrEqualTo(Session.BYTES + 1000);
      }
      assertThat(submit(id(7, 1), 0)).isEqualTo(new Forgotten());
      assertThat(submit(id(7, 50), 0)).isEqualTo(applied(50, id(7, 50)));
      assertThat(ran).hasSize(50);
    }

    @Test
    void memoryOfAllSessionsIsLimited() {
      limit(new SessionLimits(1000, 5_000, 8_000));
      for (int i = 0; i < 500; i++) {
        submit(id(i % 37, 1 + i / 37), 0);
        assertThat(table.bytes()).isLessThanOrEqualTo(8_000);
      }
      assertThat(table.size()).isPositive();
      assertThat(table.horizon()).isPositive();
    }

    @Test
    void limitMustAllowOneSession() {
      assertThatThrownBy(() -> new SessionLimits(0, 1000, 1000))
          .isInstanceOf(IllegalArgumentException.class);
      assertThatThrownBy(() -> new SessionLimits(1, 10, 1000))
          .isInstanceOf(IllegalArgumentException.class);
      assertThatThrownBy(() -> new SessionLimits(1, 2000, 1000))
          .isInstanceOf(IllegalArgumentException.class);
    }
  }

  @Nested
  class Cancel {
    @Test
    void cancellationInANewSessionHolds() {
      assertThat(cancel(id(7, 1), 0)).isEqualTo(new Cancelled(new LogPosition(1, 1)));
      assertThat(submit(id(7, 1), 0)).isEqualTo(new Cancelled(new LogPosition(1, 1)));
      assertThat(submit(id(7, 2), 0)).isInstanceOf(Applied.class);
      assertThat(ran).hasSize(1);
    }

    @Test
    void appliedRequestCannotBeCancelled() {
      submit(id(7, 1), 0);
      assertThat(cancel(id(7, 1), 0)).isEqualTo(applied(1, id(7, 1)));
    }

    @Test
    void cancellationCanBeRepeated() {
      RequestState first = cancel(id(7, 1), 0);
      assertThat(cancel(id(7, 1), 0)).isEqualTo(first);
      assertThat(table.requestState(id(7, 1), 0)).isEqualTo(first);
    }

    @Test
    void expiredCancellationStillHolds() {
      limit(TWO_SESSIONS);
      others(1);
      long since = index;
      cancel(id(7, 1), since);
      others(3);
      assertThat(submit(id(7, 1), since)).isEqualTo(new Forgotten());
    }

    /// The request may have run before its session expired, but can no longer run.
    @Test
    void expiredRequestIsUnknownAndNeverRunsAgain() {
      limit(TWO_SESSIONS);
      submit(id(7, 1), 0);
      others(2);
      assertThat(cancel(id(7, 1), 0)).isEqualTo(new Forgotten());
      assertThat(submit(id(7, 1), 0)).isEqualTo(new Forgotten());
      assertThat(submit(id(7, 2), 0)).isEqualTo(new Forgotten());
      assertThat(ran.stream().filter(line -> line.endsWith(id(7, 1).toString()))).hasSize(1);
    }

    /// The cancellation opens the session again. Old requests of the session must still be refused.
    @Test
    void cancellationDoesNotMakeOldRequestsNew() {
      limit(TWO_SESSIONS);
      submit(id(7, 1), 0);
      others(2);
      cancel(id(7, 9), 0);
      assertThat(submit(id(7, 1), 0)).isEqualTo(new Forgotten());
    }

    @Test
    void sessionOpenedByACancellationWorks() {
      limit(TWO_SESSIONS);
      others(4);
      long since = index;
      cancel(id(7, 1), 0);
      assertThat(submit(id(7, 2), since)).isInstanceOf(Applied.class);
    }

    @Test
    void settledRequestNeedsNoCancellation() {
      submit(new RequestHeader(id(7, 4), 0, 4, 0));
      assertThat(cancel(id(7, 2), 0)).isEqualTo(new Forgotten());
    }
  }

  /// Requests below the floor of a session are forgotten. The floor cannot rise above the largest
  /// sequence, so a loop that only raises it until the rest fits would never end.
  @Test
  void tooLargeReplyOfTheLastSequenceIsForgotten() {
    limit(new SessionLimits(2, Session.BYTES + 170, 20_000));
    RequestId last = id(7, Long.MAX_VALUE);
    RequestState requestState =
        assertTimeoutPreemptively(Duration.ofSeconds(20), () -> submit(last, 0));
    assertThat(requestState).isEqualTo(applied(1, last));
    assertThat(table.requestState(last, 0)).isEqualTo(new Forgotten());
    assertThat(table.bytes()).isLessThanOrEqualTo(Session.BYTES + 170);
    assertThat(submit(last, 0)).isEqualTo(new Forgotten());
    assertThat(ran).hasSize(1);
  }

  @Test
  void impossibleHeaderIsRefused() {
    assertThatThrownBy(() -> new RequestHeader(id(7, 1), -1, 1, 0))
        .hasMessageContaining("cannot have");
    assertThatThrownBy(() -> new RequestHeader(id(7, 1), 0, 0, 0))
        .hasMessageContaining("cannot have");
    assertThatThrownBy(() -> new RequestHeader(id(7, 1), 0, 1, 1))
        .hasMessageContaining("cannot have");
    assertThatThrownBy(() -> new RequestHeader(id(7, 0), 0, 1, 0))
        .hasMessageContaining("cannot have");
  }
}
