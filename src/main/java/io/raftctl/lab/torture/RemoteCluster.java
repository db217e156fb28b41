package io.raftctl.lab.torture;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.Address;
import io.raftctl.api.BlockedLinks;
import io.raftctl.api.ClusterException;
import io.raftctl.api.status.ClusterStatus;
import io.raftctl.api.status.Members;
import io.raftctl.api.status.NodeReport;
import io.raftctl.api.status.Observation;
import io.raftctl.client.AdminClient;
import io.raftctl.client.Endpoints;
import io.raftctl.client.NodeClient;
import io.raftctl.lab.cluster.MachineFaultsClient;
import io.raftctl.lab.cluster.observed.ClusterObserver;
import io.raftctl.lab.cluster.observed.NodeProbe;
import io.raftctl.lab.cluster.process.Polling;
import io.raftctl.security.ClientCredentials;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Finds the members of a remote cluster, and checks that it is healthy before the first fault.
/// These checks change nothing in the cluster.
final class RemoteCluster {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final Members members;
  private final SortedMap<String, String> addresses;
  private final NodeProbe probe;
  private final ClusterObserver observer;

  /// @param addresses the nodes' client addresses by id
  RemoteCluster(
      Members members,
      SortedMap<String, String> addresses,
      NodeProbe probe,
      ClusterObserver observer) {
    this.members = members;
    this.addresses = addresses;
    this.probe = probe;
    this.observer = observer;
  }

  SortedMap<String, String> addresses() {
    return addresses;
  }

  /// Finds all members. An address from the user replaces the address that the cluster has for the
  /// same node, since the user knows which addresses this machine can reach.
  static RemoteCluster find(Endpoints given) {
    NodeProbe probe = NodeProbe.far(given.credentials());
    AdminClient admin = new AdminClient(given, TIMEOUT);
    Members members = admin.members();
    SortedMap<String, String> addresses = new TreeMap<>();
    for (Members.Member member : members.members()) {
      if (!member.votes() && member.kind() != Members.Kind.LEARNER) {
        throw ClusterException.unavailable(
            "the members are changing: node %s is %s".formatted(member.id(), member.kind().text()),
            "try again when 'raftctl member ls' shows voters and learners only");
      }
      if (member.address() != null) {
        addresses.put(member.id(), member.address());
      }
    }
    if (!addresses.containsValue(given.all().getFirst().toString())) {
      // Members of `raftctl etcd` serve clients at other addresses.
      for (ClusterStatus.Row node : admin.status().nodes()) {
        addresses.computeIfPresent(node.id(), (_, _) -> node.endpoint());
      }
    }
    for (Address endpoint : given.all()) {
      String address = endpoint.toString();
      String cluster =
          probe.ask(address, NodeClient::members).map(Members::cluster).orElse(members.cluster());
      if (!cluster.equals(members.cluster())) {
        throw ClusterException.usage(
            "the addresses of -e belong to two clusters, %s and %s"
                .formatted(members.cluster(), cluster),
            "give the addresses of one cluster only");
      }
      Optional<String> id = probe.status(address).map(NodeReport::id);
      id.filter(it -> members.member(it).isPresent()).ifPresent(it -> addresses.put(it, address));
    }
    return new RemoteCluster(members, addresses, probe, new ClusterObserver(probe));
  }

  ClientCredentials credentials() {
    return probe.credentials();
  }

  List<String> voters() {
    return members.members().stream()
        .filter(Members.Member::votes)
        .map(Members.Member::id)
        .toList();
  }

  Observation observe() {
    return observer.look(addresses, addresses.keySet());
  }

  /// Refuses a cluster with a missing or unhealthy node or with an active fault. Otherwise the run
  /// could not tell its own faults from others.
  void requireHealthy() throws InterruptedException {
    for (Members.Member member : members.members()) {
      requireHealthy(member.id());
    }
    if (!Polling.until(TIMEOUT, () -> observe().leader().isPresent())) {
      throw ClusterException.unavailable(
          "the cluster has no leader with a majority", "see 'raftctl status'");
    }
  }

  private void requireHealthy(String id) {
    String address = addresses.get(id);
    Optional<NodeReport> answer =
        address == null ? Optional.empty() : probe.status(address).filter(it -> it.id().equals(id));
    if (address == null || answer.isEmpty()) {
      throw ClusterException.unavailable(
          "node %s does not answer%s".formatted(id, address == null ? "" : " at " + address),
          "start it, or add the address at which this machine reaches it to -e");
    }
    NodeReport report = answer.get();
    if (report.blocked() || !report.blockedLinks().isEmpty()) {
      throw ClusterException.unavailable(
          report.blocked()
              ? "node %s is already blocked".formatted(id)
              : "node %s already has blocked links: %s".formatted(id, report.blockedLinks()),
          "unblock them first with 'raftctl unblock --all'");
    }
    if (!report.details().program().isEmpty()) {
      throw ClusterException.usage(
          "node " + id + " runs a program as its state machine",
          "torture needs the built-in store");
    }
    if (!report.conditions().isEmpty()) {
      throw ClusterException.unavailable(
          "node %s is not healthy: %s".formatted(id, report.conditions().getFirst()),
          "see 'raftctl status'");
    }
  }

  /// Refuses a cluster whose nodes do not block links on request. The test is to unblock a link
  /// that is not blocked.
  void requireFaults() {
    List<String> voters = voters();
    for (int i = 0; i < voters.size() && voters.size() > 1; i++) {
      String id = voters.get(i);
      String other = voters.get((i + 1) % voters.size());
      Endpoints node =
          Endpoints.parse(Objects.requireNonNull(addresses.get(id), id), "-e").with(credentials());
      BlockedLinks _ = new AdminClient(node, TIMEOUT).setLink(id, other, false, null);
    }
  }

  /// Clients for the machine faults of all voters, by node id.
  ///
  /// @param operators the nodes' ports for operators
  SortedMap<String, MachineFaultsClient> machines(Endpoints operators) {
    SortedMap<String, MachineFaultsClient> machines = new TreeMap<>();
    for (Address endpoint : operators.all()) {
      String http = endpoint.toString();
      MachineFaultsClient machine = new MachineFaultsClient(idAt(http), http, credentials());
      String faults = machine.faultsInForce();
      if (!faults.isEmpty()) {
        throw ClusterException.unavailable(
            "the machine of node %s already has faults: %s".formatted(machine.id(), faults),
            "remove them with: curl '%1$s/disk?heal=true' '%1$s/clock?heal=true'".formatted(http));
      }
      machines.put(machine.id(), machine);
    }
    for (String voter : voters()) {
      if (!machines.containsKey(voter)) {
        throw ClusterException.usage(
            "--operators has no address of node " + voter,
            "give the --http addresses of all voters");
      }
    }
    return machines;
  }

  private String idAt(String http) {
    JsonObject status;
    try {
      status = probe.at(http).operate("/status");
    } catch (ClusterException e) {
      throw ClusterException.unavailable(
          "no operator port answers at %s: %s".formatted(http, e.problem().message()),
          "by default a node opens it for its own machine only; see --http of 'raftctl node'");
    }
    String id = status.getString("id", "");
    if (!status.getString("cluster", "").equals(members.cluster())
        || members.member(id).isEmpty()) {
      throw ClusterException.usage(
          "%s in --operators is not a node of the cluster %s".formatted(http, members.cluster()),
          "give the --http addresses of all voters");
    }
    return id;
  }
}
