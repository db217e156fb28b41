package io.raftctl.client.logic;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.Address;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.Problem;
import io.raftctl.client.logic.LeaderSearch.Found;
import io.raftctl.client.logic.Retries.GiveUp;
import io.raftctl.client.logic.Retries.Kind;
import io.raftctl.client.logic.Retries.Pause;
import io.raftctl.client.logic.Retries.Search;
import io.raftctl.client.logic.Retries.Send;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RetriesTest {
  private static final Found ONE = new Found(new Address("one", 1), "c", 3);
  private static final Address TWO = new Address("two", 2);

  private static long at(long millis) {
    return millis * 1_000_000;
  }

  /// A command that was sent to [#ONE] at the time 0.
  private static Retries sent(long timeoutMillis) {
    Retries retries =
        new Retries(Kind.COMMAND, Duration.ofMillis(timeoutMillis), at(timeoutMillis), 10);
    assertThat(retries.begin(ONE, 0)).isInstanceOf(Send.class);
    return retries;
  }

  private static Failure failure(ErrorCode code, String message, String hint, boolean answered) {
    return new Failure(new Problem(code, message, hint), answered);
  }

  private static Failure notLeader(Address leader) {
    return new Failure(Problem.notLeader("", "", "2", leader), true);
  }

  /// A retry without an answer would turn a certain refusal into an unknown outcome. With a short
  /// time limit, a retry needs a quarter of the limit, and twice the duration of the last attempt.
  @ParameterizedTest
  @CsvSource({
    "5, 199, 5000, false",
    "5, 200, 5000, true",
    "150, 200, 5000, true",
    "5, 99, 400, false",
    "5, 100, 400, true",
    "90, 179, 400, false",
    "90, 180, 400, true"
  })
  void retryNeedsTimeForItsAnswer(int took, int left, int timeout, boolean repeats) {
    Retries retries = sent(timeout);
    retries.failed(failure(ErrorCode.UNAVAILABLE, "busy", "", true), at(took));

    assertThat(retries.paused(at(timeout - left)))
        .isInstanceOf(repeats ? Search.class : GiveUp.class);
  }

  @Test
  void changeOfMembersWaitsHalfOfItsTimeForTheFirstAnswer() {
    Retries retries = new Retries(Kind.MEMBER_CHANGE, Duration.ofSeconds(30), at(30_000), 0);
    assertThat(retries.begin(ONE, 0)).isEqualTo(new Send(ONE, at(15_000)));
  }

  @Test
  void secondRedirectionInARowLeadsToASearchInTheSameCluster() {
    Retries retries = sent(5000);

    assertThat(retries.failed(notLeader(TWO), at(1))).isEqualTo(new Send(ONE.at(TWO), at(2001)));
    assertThat(retries.failed(notLeader(ONE.node()), at(2))).isInstanceOf(Pause.class);
    assertThat(retries.paused(at(22))).isEqualTo(new Search("c"));
  }

  @Test
  void answerWithoutAHintExplainsAnUnknownOutcomeBetterThanSilence() {
    Retries retries = sent(5000);
    retries.failed(failure(ErrorCode.INDETERMINATE, "no majority", "", true), at(1));
    retries.searched(ONE, at(30));
    retries.failed(failure(ErrorCode.INDETERMINATE, "no answer", "", false), at(5000));

    assertThat(retries.paused(at(5000)))
        .isEqualTo(new GiveUp(new Problem(ErrorCode.INDETERMINATE, "no majority", "")));
  }

  @Test
  void answerWithoutAHintShowsThatTheEndpointsAreRight() {
    Retries retries = sent(5000);
    retries.failed(failure(ErrorCode.UNAVAILABLE, "busy", "", true), at(1));

    assertThat(((GiveUp) retries.paused(at(5000))).problem().hint())
        .isEqualTo("check the nodes with 'raftctl status'");
  }
}
