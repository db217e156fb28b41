package io.raftctl.lab.cluster.observed;

import io.raftctl.api.ClusterException;
import io.raftctl.api.status.NodeReport;
import io.raftctl.client.NodeClient;
import io.raftctl.security.ClientCredentials;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/// Sends each request to exactly one node, with a short timeout.
///
/// User commands go through `ClusterClient` instead, which finds the leader and retries.
public final class NodeProbe {
  private final Duration timeout;
  private final ClientCredentials credentials;

  /// @param timeout the limit for the whole exchange
  public NodeProbe(Duration timeout, ClientCredentials credentials) {
    this.timeout = timeout;
    this.credentials = credentials;
  }

  public ClientCredentials credentials() {
    return credentials;
  }

  /// For nodes on other machines. A connection and an answer take two round trips, and a lost
  /// packet costs one to three seconds.
  public static NodeProbe far(ClientCredentials credentials) {
    return new NodeProbe(Duration.ofSeconds(5), credentials);
  }

  /// @throws ClusterException if no client can use the address
  public NodeClient at(String address) {
    return NodeClient.at(address, credentials, timeout);
  }

  /// The answer, or nothing if there is none.
  public <T> Optional<T> ask(String address, Function<NodeClient, T> call) {
    try {
      return Optional.of(call.apply(at(address)));
    } catch (ClusterException e) {
      return Optional.empty();
    }
  }

  /// The node's own state.
  public Optional<NodeReport> status(String address) {
    return ask(address, NodeClient::status);
  }
}
