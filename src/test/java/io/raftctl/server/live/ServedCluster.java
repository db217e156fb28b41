package io.raftctl.server.live;

import io.raftctl.api.Address;
import io.raftctl.raft.NodeId;
import io.raftctl.server.NodeServer;
import io.raftctl.server.NodeSettings;
import io.raftctl.server.Requests;
import io.raftctl.server.TestNodes;
import io.raftctl.server.TestSettings;
import io.raftctl.testing.FreePorts;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Three real nodes in this process, with faults allowed.
final class ServedCluster implements AutoCloseable {
  private final Path folder;
  private final Duration electionTimeout;
  private final boolean isPaper;
  private final SortedMap<NodeId, Address> members = new TreeMap<>();
  private final SortedMap<String, Address> operatorPorts = new TreeMap<>();
  private final SortedMap<String, NodeServer> nodes = new TreeMap<>();

  ServedCluster(Path folder, Duration electionTimeout) throws IOException {
    this(folder, electionTimeout, false);
  }

  /// @param isPaper whether the nodes run without PreVote and CheckQuorum
  ServedCluster(Path folder, Duration electionTimeout, boolean isPaper) throws IOException {
    this.isPaper = isPaper;
    this.folder = folder;
    this.electionTimeout = electionTimeout;
    for (String id : List.of("1", "2", "3")) {
      members.put(new NodeId(id), new Address("127.0.0.1", FreePorts.choose()));
      operatorPorts.put(id, new Address("127.0.0.1", FreePorts.choose()));
    }
    for (NodeId id : members.keySet()) {
      start(id.value());
    }
  }

  void start(String id) {
    NodeId node = new NodeId(id);
    NodeSettings settings =
        TestSettings.plain(
            "test",
            node,
            members.get(node),
            operatorPorts.get(id),
            members,
            List.of(),
            folder.resolve(id),
            electionTimeout,
            Duration.ofMillis(50),
            true,
            false,
            64 << 20,
            null);
    nodes.put(id, TestNodes.start(TestSettings.withPaper(settings, isPaper), _ -> {}));
  }

  void stop(String id) {
    nodes.remove(id).close();
  }

  SortedMap<NodeId, Address> members() {
    return members;
  }

  Address address(String id) {
    return members.get(new NodeId(id));
  }

  /// The port for operators. It stays the same when the node starts again.
  Address http(String id) {
    return operatorPorts.get(id);
  }

  HttpResponse<String> get(String id, String path) throws IOException, InterruptedException {
    return Requests.get(address(id), path);
  }

  HttpResponse<String> post(String id, String path, String body)
      throws IOException, InterruptedException {
    return Requests.post(address(id), path, body);
  }

  @Override
  public void close() {
    nodes.values().forEach(NodeServer::close);
  }
}
