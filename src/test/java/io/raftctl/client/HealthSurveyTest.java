package io.raftctl.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.Address;
import io.raftctl.api.Deadline;
import io.raftctl.client.ScriptedNode.Reply;
import io.raftctl.health.HealthFinding;
import io.raftctl.testing.FreePorts;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Node 1 has a report of node 2, to which the client cannot connect.
class HealthSurveyTest {
  private final Address closed = Address.parse(FreePorts.addresses(1).getFirst());

  HealthSurveyTest() throws IOException {}

  private List<HealthFinding> findings(String state, boolean isEndpoint) throws IOException {
    String health =
        """
        {"findings":[],"members":{"2":"%s"},
         "nodes":[{"id":"2","role":"leader","leader":"2","state":"%s",
                   "measurements":{"duties":[]}}]}
        """
            .formatted(closed, state);
    try (ScriptedNode one = ScriptedNode.start(_ -> new Reply.Json(200, health))) {
      List<Address> all = isEndpoint ? List.of(one.endpoint(), closed) : List.of(one.endpoint());
      return Survey.health(new Endpoints(all, "test"), Deadline.after(Duration.ofMinutes(1)))
          .findings();
    }
  }

  @Test
  void endpointThatOnlyItsPeersReachIsAFinding() throws IOException {
    assertThat(findings("serving", true))
        .singleElement()
        .extracting(HealthFinding::evidence)
        .asString()
        .startsWith("This host cannot connect to node 2");
  }

  @Test
  void stoppingNodeMayRefuseConnections() throws IOException {
    assertThat(findings("stopping", true)).isEmpty();
  }

  @Test
  void memberThatIsNoEndpointNeedNotBeReachable() throws IOException {
    assertThat(findings("serving", false)).isEmpty();
  }
}
