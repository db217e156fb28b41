package io.raftctl.lab.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.client.ClientSession;
import io.raftctl.client.ClusterClient;
import io.raftctl.client.Endpoints;
import io.raftctl.client.Outcome;
import io.raftctl.client.Outcome.RequestStatus;
import java.time.Duration;
import java.util.Optional;

/// Checks a cluster after its clients have stopped.
final class Settled {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private Settled() {}

  /// The result of a command with an unknown outcome; empty if it was not applied. Then it is
  /// cancelled, and can no longer be applied.
  static Optional<Outcome.Done> of(Outcome.Indeterminate doubt, ClusterClient client) {
    RequestStatus status = client.outcome(doubt.requestId(), doubt.since(), true);
    assertThat(status).isInstanceOfAny(RequestStatus.Applied.class, RequestStatus.Cancelled.class);
    return status instanceof RequestStatus.Applied(Outcome.Done first)
        ? Optional.of(first)
        : Optional.empty();
  }

  /// The value of a key in the state of this node.
  static String valueOn(NodeProcess node, String key) {
    Endpoints alone = Endpoints.parse(node.address(), "the test");
    return new ClusterClient(alone, TIMEOUT, new ClientSession())
        .read("get " + key, "stale")
        .reply();
  }
}
