package io.raftctl.api;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ProblemTest {
  @Test
  void reasonSurvivesOtherWordsInTheMessage() {
    Problem sent =
        EtcdError.INVALID_LOGIN.problem().explainedAs(ErrorCode.DENIED, "other words", "");

    assertThat(sent.toJson().getString("reason")).isEqualTo("invalid-login");
    assertThat(Problem.fromJson(sent.toJson()).etcdError()).isEqualTo(EtcdError.INVALID_LOGIN);
  }
}
