package io.raftctl.cluster.observed;

import io.raftctl.api.Members;
import io.raftctl.api.NodeReport;
import io.raftctl.api.Observation;
import io.raftctl.client.NodeClient;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/// Observes the nodes of a cluster, and learns its members from them.
///
/// The members are defined by the cluster's log, so the node with the best log is asked for them.
/// Members that this machine did not start are observed, too, because their votes count. Any thread
/// may call.
public final class ClusterWatch {
  private final NodeProbe probe;
  private volatile @Nullable Members members;

  /// @param address the address at which the node was asked
  private record AddressedReport(String address, NodeReport report) {}

  /// @param probe asks the nodes that [#look] gets; [NodeProbe#FAR] asks all other members
  public ClusterWatch(NodeProbe probe) {
    this.probe = probe;
  }

  /// Asks all running nodes, and the known members on other machines, at the same time.
  ///
  /// @param running the addresses of the running nodes, by id
  /// @param all the ids of all nodes, which count as the members until a node has reported them
  public Observation look(SortedMap<String, String> running, Collection<String> all) {
    Map<String, NodeProbe> probes = new LinkedHashMap<>(); // By address.
    running.values().forEach(address -> probes.put(address, probe));
    elsewhere(all).forEach(address -> probes.putIfAbsent(address, NodeProbe.FAR));
    List<Callable<Optional<AddressedReport>>> questions = new ArrayList<>();
    probes.forEach(
        (address, asks) ->
            questions.add(
                () -> asks.status(address).map(report -> new AddressedReport(address, report))));
    List<AddressedReport> answers =
        Parallel.run(questions).stream().flatMap(Optional::stream).toList();
    answers.stream()
        .max(Comparator.comparing(AddressedReport::report, NodeReport.NEWEST_LOG_LAST))
        .map(AddressedReport::address)
        .flatMap(address -> probes.getOrDefault(address, probe).ask(address, NodeClient::members))
        .filter(latest -> latest.members().stream().anyMatch(Members.Member::votes))
        .ifPresent(latest -> members = latest);
    List<String> removed = removed();
    List<NodeReport> reports =
        answers.stream()
            .map(AddressedReport::report)
            .filter(it -> !removed.contains(it.id()))
            .toList();
    return new Observation(voters(all), reports);
  }

  /// The members by the last observation; null if no node has ever answered.
  public @Nullable Members members() {
    return members;
  }

  private List<String> removed() {
    Members known = members;
    return known == null ? List.of() : known.removed();
  }

  /// The addresses of members that are not among `ours`.
  private List<String> elsewhere(Collection<String> ours) {
    Members known = members;
    List<String> addresses = new ArrayList<>();
    for (Members.Member member : known == null ? List.<Members.Member>of() : known.members()) {
      if (member.address() != null && !ours.contains(member.id())) {
        addresses.add(member.address());
      }
    }
    return addresses;
  }

  private SortedSet<String> voters(Collection<String> all) {
    Members known = members;
    if (known == null) {
      return new TreeSet<>(all);
    }
    SortedSet<String> voters = new TreeSet<>();
    known.members().stream().filter(Members.Member::votes).forEach(it -> voters.add(it.id()));
    return voters;
  }
}
