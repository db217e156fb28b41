package io.raftctl.health;

import static java.util.stream.Collectors.joining;

import io.raftctl.api.status.NodeReport;
import io.raftctl.health.HealthFinding.Kind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/// The problems between nodes. A broken link is reported once, for the end that fewer nodes reach.
final class LinkFindings {
  private static final String IDENTITY_REMEDY =
      "Keep all data directories, and check the --data-dir, --cluster and address of these nodes"
          + " (docs/operate/identity.md).";

  private final ClusterHealth cluster;
  private final List<HealthFinding> found = new ArrayList<>();

  private LinkFindings(ClusterHealth cluster) {
    this.cluster = cluster;
  }

  static List<HealthFinding> of(ClusterHealth cluster) {
    LinkFindings checks = new LinkFindings(cluster);
    checks.checkCuts();
    cluster.nodes().forEach(checks::checkCertificate);
    checks.checkLinks();
    checks.checkConflicts();
    cluster.clientFailures().forEach(checks::checkClientFailure);
    return checks.found;
  }

  /// A partition cuts links at all nodes, so they have one finding together.
  private void checkCuts() {
    List<NodeReport> cutting = new ArrayList<>();
    for (NodeHealth node : cluster.nodes()) {
      if (node.status().blocked()) {
        addBlocked(List.of(node.id()), "Node %s is blocked on request.".formatted(node.id()));
      } else if (!node.status().blockedLinks().isEmpty()) {
        cutting.add(node.status());
      }
    }
    if (!cutting.isEmpty()) {
      String links =
          cutting.stream()
              .flatMap(it -> it.blockedLinks().stream())
              .distinct()
              .sorted()
              .collect(joining(", "));
      addBlocked(
          cutting.stream().map(NodeReport::id).toList(),
          "These links are cut on request: %s.".formatted(links));
    }
  }

  private void addBlocked(List<String> nodes, String evidence) {
    found.add(
        new HealthFinding(
            Kind.BLOCKED, nodes.getFirst(), evidence, cluster.controls().ifBlocked(nodes)));
  }

  /// Peers keep their connections, so they do not notice if a node gets no new ones.
  private void checkClientFailure(String id, String reason) {
    if (!cluster.members().containsKey(id)) {
      found.add(
          new HealthFinding(
              Kind.UNREACHABLE,
              null,
              "This host cannot connect to the endpoint %s: %s.".formatted(id, reason),
              "All members are serving. Check the address, and the firewalls on the way to it."));
    } else if (found.stream().noneMatch(it -> id.equals(it.node()))) {
      found.add(
          new HealthFinding(
              Kind.UNREACHABLE,
              id,
              "This host cannot connect to node %s, although its peers reach it: %s."
                  .formatted(id, reason),
              "Check the firewalls, the routes and the connection tracking between the two hosts."
                  + " Its peers may be unable to connect again too."));
    }
  }

  /// The refused node is at fault here, not the one that it cannot reach.
  private void checkCertificate(NodeHealth node) {
    for (Measurements.Peer peer : node.measurements().peers()) {
      LinkFailure failure = peer.link().failure();
      if (failure != null && failure.cause() == LinkFailure.Cause.CERTIFICATE) {
        found.add(
            new HealthFinding(
                Kind.WRONG_CERTIFICATE,
                node.id(),
                "Node %s refuses node %s: %s.".formatted(peer.id(), node.id(), failure.detail()),
                remedy(node.id(), failure)));
        return;
      }
    }
  }

  /// A refused node may have ended, so that no link shows the reason any more.
  private void checkConflicts() {
    if (found.stream().noneMatch(it -> it.kind() == Kind.WRONG_IDENTITY)) {
      cluster.nodes().stream()
          .flatMap(node ->
              node.status().details().conflicts().stream()
                  .map(conflict -> "Node %s reports: %s.".formatted(node.id(), conflict)))
          .findFirst()
          .ifPresent(evidence ->
              found.add(
                  new HealthFinding(
                      Kind.WRONG_IDENTITY, null, evidence, identityRemedy(evidence))));
    }
  }

  private void checkLinks() {
    List<String> targets = new ArrayList<>(cluster.members().keySet());
    targets.sort(Comparator.comparingInt(id -> -failuresTo(id).size()));
    Set<String> reported = new TreeSet<>();
    for (String target : targets) {
      SortedMap<String, LinkFailure> failures = failuresTo(target);
      failures
          .keySet()
          .removeIf(source -> reported.contains(source) && failuresTo(source).containsKey(target));
      if (!failures.isEmpty()) {
        report(target, failures);
        reported.add(target);
      } else if (cluster.node(target).isEmpty()) {
        found.add(
            new HealthFinding(
                Kind.UNREACHABLE,
                target,
                "Node %s at %s does not answer.".formatted(target, cluster.members().get(target)),
                remedy(target, LinkFailure.NO_ANSWER)));
      }
    }
  }

  /// By the id of the sender, without links that are cut on request, or whose sender has a wrong
  /// certificate.
  private SortedMap<String, LinkFailure> failuresTo(String target) {
    SortedMap<String, LinkFailure> failures = new TreeMap<>();
    for (NodeHealth source : cluster.nodes()) {
      LinkFailure failure = source.failureTo(target);
      if (failure != null
          && failure.cause() != LinkFailure.Cause.CERTIFICATE
          && !cluster.isCut(source.id(), target)) {
        failures.put(source.id(), failure);
      }
    }
    return failures;
  }

  private void report(String target, SortedMap<String, LinkFailure> failures) {
    LinkFailure failure =
        Collections.min(failures.values(), Comparator.comparing(LinkFailure::cause));
    String evidence =
        "%s %s cannot reach node %s at %s: %s."
            .formatted(
                failures.size() == 1 ? "Node" : "Nodes",
                String.join(", ", failures.keySet()),
                target,
                cluster.members().get(target),
                failure.detail());
    NodeHealth running = cluster.node(target).orElse(null);
    boolean isOfNetwork = failure.cause().compareTo(LinkFailure.Cause.REFUSED) >= 0;
    if (running == null || !isOfNetwork) {
      Kind kind =
          failure.cause() == LinkFailure.Cause.IDENTITY ? Kind.WRONG_IDENTITY : Kind.UNREACHABLE;
      found.add(new HealthFinding(kind, target, evidence, remedy(target, failure)));
      return;
    }
    boolean isOneWay = running.failureTo(failures.firstKey()) == null;
    found.add(
        new HealthFinding(
            isOneWay ? Kind.ONE_WAY_LINK : Kind.UNREACHABLE,
            target,
            evidence
                + " Node %s runs, and the other direction %s."
                    .formatted(target, isOneWay ? "works" : "fails too"),
            ("Unless it has just started, check the firewalls and routes between these hosts, as"
                    + " with 'nft list ruleset', and the --listen of node %s.")
                .formatted(target)));
  }

  private String remedy(String target, LinkFailure failure) {
    return switch (failure.cause()) {
      case IDENTITY -> identityRemedy(failure.detail());
      case CERTIFICATE ->
          "Give node %s its own certificate and key. It reloads replaced files.".formatted(target);
      case TLS ->
          "Compare the certificates, the CA and --tls-mode of these nodes, as with 'openssl verify"
              + " -CAfile ca.crt FILE'. Nodes reload replaced files.";
      case DNS ->
          "Correct the DNS record or /etc/hosts, and check it with 'getent hosts %s'."
              .formatted(
                  String.valueOf(cluster.members().get(target)).replaceFirst(":[0-9]+$", ""));
      case OTHER_SERVER ->
          "Find the program on that port with 'ss -ltnp', stop it, and start the node.";
      case REFUSED ->
          "Its process has probably ended. " + cluster.controls().ifEnded(target) + ifGone(target);
      case TIMEOUT, BROKEN -> cluster.controls().ifSilent(target) + ifGone(target);
    };
  }

  /// Only a node that its peers know to have lost its data gets the advice to rejoin.
  private static String identityRemedy(String refusal) {
    if (refusal.contains("have diverged")) {
      return "Compare the directories with 'raftctl log diff'. To keep the majority's writes, start"
          + " the other node with --rejoin. To keep that node's writes, make a new cluster of its"
          + " directory with 'raftctl recover' (docs/operate/identity.md).";
    }
    return refusal.contains("has lost its data directory") || refusal.contains("was rolled back")
        ? IDENTITY_REMEDY + " If the data of that node are gone, start it with --rejoin."
        : IDENTITY_REMEDY;
  }

  private String ifGone(String target) {
    if (cluster.controls() != Controls.HOSTS) {
      return "";
    }
    return cluster.quorum().writesWork()
        ? " If it is gone for good, run 'raftctl member remove %s'.".formatted(target)
        : " If a majority is gone for good, use 'raftctl recover' (docs/operate/recovery.md).";
  }
}
