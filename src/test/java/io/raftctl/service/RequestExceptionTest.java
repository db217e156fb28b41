package io.raftctl.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.ErrorCode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RequestExceptionTest {
  /// A node passes on the answer of another node.
  @ParameterizedTest
  @EnumSource
  void answerIsTheSameAfterACallBetweenNodes(ErrorCode code) {
    RequestException sent = new RequestException(code, "no; never", "try later");
    RequestException received = RequestException.of(sent.toException());
    assertThat(received.code()).isEqualTo(code);
    assertThat(received.message()).isEqualTo("no; never");
    assertThat(received.hint()).isEqualTo("try later");
  }
}
