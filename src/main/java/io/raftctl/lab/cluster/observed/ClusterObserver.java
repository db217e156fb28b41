package io.raftctl.lab.cluster.observed;

import io.raftctl.api.status.Members;
import io.raftctl.api.status.NodeReport;
import io.raftctl.api.status.Observation;
import io.raftctl.client.NodeClient;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Observes the nodes of a cluster, and learns its members from them.
///
/// The members are defined by the cluster's log, so the node with the best log is asked for them.
/// Members that this machine did not start are observed, too, because their votes count. Any thread
/// may call.
public final class ClusterObserver {
  /// The members until a node has reported them. A report counts only if it has a voter.
  private static final Members UNKNOWN = new Members("", List.of(), List.of());

  private final NodeProbe probe;
  private volatile Members members = UNKNOWN;

  /// @param address the address at which the node was asked
  private record AddressedReport(String address, NodeReport report) {}

  /// @param probe asks the nodes that [#look] gets; [NodeProbe#far] asks all other members
  public ClusterObserver(NodeProbe probe) {
    this.probe = probe;
  }

  /// Asks all running nodes, and the known members on other machines, at the same time.
  ///
  /// @param running the addresses of the running nodes, by id
  /// @param all the ids of all nodes, which count as the members until a node has reported them
  public Observation look(SortedMap<String, String> running, Collection<String> all) {
    Map<String, NodeProbe> probes = new LinkedHashMap<>(); // By address.
    running.values().forEach(address -> probes.put(address, probe));
    for (Members.Member member : members.members()) {
      if (member.address() != null && !all.contains(member.id())) {
        probes.putIfAbsent(member.address(), NodeProbe.far(probe.credentials()));
      }
    }
    List<AddressedReport> answers =
        Parallel.map(probes.entrySet(), it -> ask(it.getKey(), it.getValue())).stream()
            .flatMap(Optional::stream)
            .toList();
    answers.stream()
        .max(Comparator.comparing(AddressedReport::report, NodeReport.NEWEST_LOG_LAST))
        .map(AddressedReport::address)
        .flatMap(address -> probes.getOrDefault(address, probe).ask(address, NodeClient::members))
        .filter(latest -> latest.members().stream().anyMatch(Members.Member::votes))
        .ifPresent(latest -> members = latest);
    Members known = members;
    List<NodeReport> reports =
        answers.stream()
            .map(AddressedReport::report)
            .filter(it -> !known.removed().contains(it.id()))
            .toList();
    List<String> voters =
        known.members().stream().filter(Members.Member::votes).map(Members.Member::id).toList();
    return new Observation(new TreeSet<>(voters.isEmpty() ? all : voters), reports);
  }

  private static Optional<AddressedReport> ask(String address, NodeProbe probe) {
    return probe.status(address).map(report -> new AddressedReport(address, report));
  }

  /// The members by the last observation; null if no node has ever answered.
  public @Nullable Members members() {
    Members known = members;
    return known.equals(UNKNOWN) ? null : known;
  }
}
