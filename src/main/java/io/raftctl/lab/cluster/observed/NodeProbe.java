package io.raftctl.lab.cluster.observed;

import io.raftctl.api.BlockedLinks;
import io.raftctl.api.ClusterException;
import io.raftctl.api.NodeReport;
import io.raftctl.client.NodeClient;
import io.raftctl.security.ClientCredentials;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Sends each request to exactly one node, with a short timeout.
///
/// User commands go through `ClusterClient` instead, which finds the leader and retries.
///
/// @param timeout the limit for the whole exchange
public record NodeProbe(Duration timeout, ClientCredentials credentials) {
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

  /// Cuts one direction of one link at the node.
  ///
  /// @param time the time after which the node ends the cut; null for none
  public void block(String address, String from, String to, @Nullable Duration time) {
    var _ = at(address).setLinks(true, Map.of("from", from, "to", to), time);
  }

  /// Heals every link at the node.
  public void unblock(String address) {
    var _ = at(address).setLinks(false, Map.of(), null);
  }

  /// Heals one direction of one link at the node. It stays cut while all links of the node are cut,
  /// as the answer says.
  public BlockedLinks unblock(String address, String from, String to) {
    return at(address).setLinks(false, Map.of("from", from, "to", to), null);
  }

  /// The number of messages that the node has dropped because their link was cut; nothing if it
  /// does not answer.
  public OptionalLong droppedByFault(String address) {
    return status(address).stream().mapToLong(it -> it.details().droppedByFault()).findAny();
  }
}
