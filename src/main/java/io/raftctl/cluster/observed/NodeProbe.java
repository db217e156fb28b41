package io.raftctl.cluster.observed;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.BlockedLinks;
import io.raftctl.api.Members;
import io.raftctl.api.NodeReport;
import io.raftctl.client.ClusterException;
import io.raftctl.client.HttpNodeClient;
import io.raftctl.client.NodeView;
import io.raftctl.client.Outcome;
import io.raftctl.client.wire.Deadline;
import io.raftctl.client.wire.Endpoint;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/// Sends each request to exactly one node, with a short timeout.
///
/// User commands go through `ClusterClient` instead, which finds the leader and retries.
///
/// @param timeout the limit for the whole exchange
public record NodeProbe(Duration timeout) {
  /// For nodes on other machines. A connection and an answer take two round trips, and a lost
  /// packet costs one to three seconds.
  public static final NodeProbe FAR = new NodeProbe(Duration.ofSeconds(5));

  /// A request to one node.
  private interface Call<T> {
    T to(HttpNodeClient node, Deadline deadline) throws ClusterException;
  }

  private <T> T call(String address, Call<T> call) throws ClusterException {
    return call.to(new HttpNodeClient(endpoint(address)), Deadline.after(timeout));
  }

  /// A member can have an address that no client can use, as one that release 0.1.0 has accepted.
  private static Endpoint endpoint(String address) throws ClusterException {
    try {
      return Endpoint.parse(address);
    } catch (IllegalArgumentException e) {
      throw ClusterException.unavailable(
          "a node has the unusable address " + address, String.valueOf(e.getMessage()));
    }
  }

  /// The answer, or nothing if there is none.
  private <T> Optional<T> ask(String address, Call<T> call) {
    try {
      return Optional.of(call(address, call));
    } catch (ClusterException e) {
      return Optional.empty();
    }
  }

  /// The node's own state.
  public Optional<NodeReport> status(String address) {
    return ask(address, HttpNodeClient::status).map(node -> NodeReport.of(node.json()));
  }

  /// The members of the cluster by the node's own log.
  public Optional<Members> members(String address) {
    return ask(address, HttpNodeClient::members);
  }

  /// Cuts one direction of one link at the node.
  public void block(String address, String from, String to) throws ClusterException {
    faults(address, "/v1/block", link(from, to));
  }

  /// Heals every link at the node.
  public void unblock(String address) throws ClusterException {
    faults(address, "/v1/unblock", new JsonObject());
  }

  /// Heals one direction of one link at the node. It stays cut while all links of the node are cut,
  /// as the answer says.
  public BlockedLinks unblock(String address, String from, String to) throws ClusterException {
    return faults(address, "/v1/unblock", link(from, to));
  }

  private BlockedLinks faults(String address, String path, JsonObject request)
      throws ClusterException {
    return call(address, (node, deadline) -> node.faults(path, request, deadline));
  }

  private static JsonObject link(String from, String to) {
    return JsonObject.builder().value("from", from).value("to", to).done();
  }

  /// The number of messages that the node has dropped because their link was cut; nothing if it
  /// does not answer.
  public OptionalLong droppedByFault(String address) {
    JsonObject status =
        ask(address, HttpNodeClient::status).map(NodeView::json).orElseGet(JsonObject::new);
    return status.isNumber("droppedByFault")
        ? OptionalLong.of(status.getLong("droppedByFault"))
        : OptionalLong.empty();
  }

  /// Reads or changes the faults of the node's disk or clock.
  ///
  /// @param http its port for operators
  /// @param route the path with its query (docs/use/http.md)
  public JsonObject machine(String http, String route) throws ClusterException {
    return call(http, (node, deadline) -> node.operate(route, deadline));
  }

  /// The entries that the node's disk has lost, in one line. The line is empty if there are none;
  /// the `Optional` is empty if the node does not answer.
  public Optional<String> damage(String address) {
    return ask(address, HttpNodeClient::status)
        .map(node -> node.damage() == null ? "" : String.valueOf(node.damage()));
  }

  /// The state machine's positive reply to a read.
  public Optional<String> read(String address, String command) {
    return ask(address, (node, deadline) -> node.read(command, "linearizable", deadline))
        .filter(Outcome.Done::ok)
        .map(Outcome.Done::reply);
  }
}
