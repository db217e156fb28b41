package io.raftctl.lab.torture.count;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.RequestId;
import io.raftctl.client.Outcome;
import io.raftctl.client.Outcome.RequestStatus;
import org.junit.jupiter.api.Test;

/// Checks counters with known errors.
class CounterVerdictTest {
  private final CounterVerdict verdict = new CounterVerdict("k");
  private long sequence;

  private Outcome.Done counted(long number) {
    return done(true, Long.toString(number));
  }

  private Outcome.Done done(boolean ok, String reply) {
    sequence++;
    return new Outcome.Done(new RequestId(1, sequence), sequence, 1, ok, reply);
  }

  @Test
  void acknowledgedCommandsAppliedOncePass() {
    verdict.acknowledged(counted(1));
    verdict.acknowledged(counted(2));
    verdict.held("1", 2);
    verdict.held("2", 2);
    assertThat(verdict.broken()).isEmpty();
  }

  @Test
  void counterWithoutCommandsIsZero() {
    verdict.held("1", 0);
    assertThat(verdict.broken()).isEmpty();
  }

  @Test
  void unknownCommandMayBeAppliedLate() {
    verdict.acknowledged(counted(1));
    verdict.applied(counted(3));
    verdict.acknowledged(counted(2));
    verdict.held("1", 3);
    assertThat(verdict.broken()).isEmpty();
  }

  @Test
  void forgottenCommandMayHaveBeenApplied() {
    verdict.acknowledged(counted(1));
    verdict.resolved(new RequestStatus.Forgotten(9));
    verdict.resolved(new RequestStatus.Forgotten(9));
    verdict.acknowledged(counted(3));
    verdict.held("1", 3);
    verdict.held("2", 3);
    assertThat(verdict.broken()).isEmpty();
  }

  @Test
  void forgottenCommandWasAppliedOnAllNodesOrOnNone() {
    verdict.acknowledged(counted(1));
    verdict.resolved(new RequestStatus.Forgotten(9));
    verdict.held("1", 2);
    verdict.held("2", 1);
    assertThat(verdict.broken())
        .hasValueSatisfying(it -> assertThat(it).contains("node 2", "2 requests", "lost"));
  }

  @Test
  void forgottenCommandExplainsOneSurplusCommand() {
    verdict.resolved(new RequestStatus.Forgotten(9));
    verdict.held("1", 2);
    assertThat(verdict.broken())
        .hasValueSatisfying(it -> assertThat(it).contains("0 to 1 requests", "more than once"));
  }

  @Test
  void cancelledCommandMustNotBeApplied() {
    verdict.resolved(new RequestStatus.Cancelled(9, 1));
    verdict.held("1", 1);
    assertThat(verdict.broken()).isPresent();
  }

  @Test
  void missingCommandIsLost() {
    verdict.acknowledged(counted(1));
    verdict.acknowledged(counted(2));
    verdict.held("1", 2);
    verdict.held("2", 1);
    assertThat(verdict.broken())
        .hasValueSatisfying(it -> assertThat(it).contains("node 2", "lost"));
  }

  @Test
  void surplusCommandWasAppliedTwice() {
    verdict.acknowledged(counted(1));
    verdict.held("1", 2);
    assertThat(verdict.broken())
        .hasValueSatisfying(it -> assertThat(it).contains("node 1", "more than once"));
  }

  @Test
  void commandAppliedTwiceIsFound() {
    verdict.acknowledged(counted(1));
    verdict.acknowledged(counted(3));
    verdict.held("1", 3);
    assertThat(verdict.broken()).isPresent();
  }

  @Test
  void lostAndRepeatedCommandDoNotCancelOut() {
    verdict.acknowledged(counted(1));
    verdict.acknowledged(counted(1));
    verdict.held("1", 2);
    assertThat(verdict.broken())
        .hasValueSatisfying(it -> assertThat(it).contains("0000000000000001-2", "two requests"));
  }

  @Test
  void reorderedCommandIsFound() {
    verdict.acknowledged(counted(2));
    verdict.acknowledged(counted(1));
    verdict.held("1", 2);
    assertThat(verdict.broken())
        .hasValueSatisfying(it -> assertThat(it).contains("an earlier request"));
  }

  @Test
  void replyMustBeANumber() {
    verdict.acknowledged(done(false, "not a number"));
    assertThat(verdict.broken())
        .hasValueSatisfying(it -> assertThat(it).contains("'not a number'"));
  }
}
