package io.raftctl.lab.torture.workload;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FencingTokensTest {
  private final FencingTokens tokens = new FencingTokens();

  /// Answers to lock requests and writes can arrive in any order.
  @Test
  void orderOfReportsDoesNotMatter() {
    tokens.lockAcquired("a", 9, 20);
    tokens.lockAcquired("a", 5, 10);
    tokens.lockAcquired("b", 7, 15);
    tokens.writeAccepted("a", 9, 22);
    tokens.writeAccepted("a", 5, 12);
    tokens.writeAccepted("a", 5, 11);
    tokens.writeAccepted("b", 4, 21);
    assertThat(tokens.broken()).isEmpty();
  }

  @Test
  void tokenOfTwoHoldersIsReported() {
    tokens.lockAcquired("a", 5, 10);
    tokens.lockAcquired("a", 5, 20);
    assertThat(tokens.broken()).hasValue("two clients got the lock of a with the token 5");
  }

  @ParameterizedTest
  @ValueSource(longs = {20, 21})
  void holderWithALowerTokenAtTheSameTimeOrLaterIsReported(long revision) {
    tokens.lockAcquired("a", 9, 20);
    tokens.lockAcquired("a", 5, revision);
    assertThat(tokens.broken())
        .hasValue(
            "the lock of a was held with token 9 at revision 20,"
                + " but with the lower token 5 at revision "
                + revision);
  }

  @Test
  void holderBeforeALowerTokenIsReported() {
    tokens.lockAcquired("a", 5, 20);
    tokens.lockAcquired("a", 9, 19);
    assertThat(tokens.broken()).isPresent();
  }

  @Test
  void lowerTokenAfterAHigherOneIsReported() {
    tokens.writeAccepted("a", 9, 20);
    tokens.writeAccepted("a", 5, 21);
    assertThat(tokens.broken()).hasValue("a accepted the token 5 after the token 9");
  }

  @Test
  void lowerTokenThatIsReportedFirstIsReportedToo() {
    tokens.writeAccepted("a", 5, 21);
    tokens.writeAccepted("a", 9, 20);
    assertThat(tokens.broken()).hasValue("a accepted the token 5 after the token 9");
  }
}
