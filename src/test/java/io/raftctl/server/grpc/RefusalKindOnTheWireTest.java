package io.raftctl.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.service.ClientApi;
import io.raftctl.service.RequestException;
import io.raftctl.transport.RefusalKind;
import org.junit.jupiter.api.Test;

class RefusalKindOnTheWireTest {
  @Test
  void kindAndHintSurviveAFollowerThatPassesTheRefusalOn() {
    RequestException sent = RequestException.excluded("in; other words", "use; a new id");
    RequestException received = overTheWire(overTheWire(sent));
    assertThat(received.kind()).isEqualTo(RefusalKind.EXCLUDED);
    assertThat(received.problem()).isEqualTo(sent.problem());
  }

  private static RequestException overTheWire(RequestException refusal) {
    return (RequestException) GrpcProblems.decode(GrpcProblems.encode(refusal, ClientApi.RAFTCTL));
  }
}
