package io.raftctl.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.ErrorCode;
import io.raftctl.api.EtcdError;
import io.raftctl.service.ClientApi;
import io.raftctl.service.RequestException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class GrpcProblemsTest {
  /// A node passes on the answer of another node.
  @ParameterizedTest
  @EnumSource
  void answerIsTheSameAfterACallBetweenNodes(ErrorCode code) {
    RequestException sent = new RequestException(code, "no; never", "wait; try later");
    RequestException received =
        (RequestException) GrpcProblems.decode(GrpcProblems.encode(sent, ClientApi.RAFTCTL));
    assertThat(received.code()).isEqualTo(code);
    assertThat(received.message()).isEqualTo("no; never");
    assertThat(received.hint()).isEqualTo("wait; try later");
  }

  @ParameterizedTest
  @EnumSource
  void refusalIsTheSameAfterACallBetweenNodes(EtcdError refusal) {
    RequestException sent = new RequestException(refusal.problem("more"));
    RequestException received =
        (RequestException) GrpcProblems.decode(GrpcProblems.encode(sent, ClientApi.FORWARDED));
    assertThat(received.refusal()).isEqualTo(refusal);
    assertThat(received.problem()).isEqualTo(sent.problem());
  }
}
