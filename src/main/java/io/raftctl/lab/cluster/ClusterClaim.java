package io.raftctl.lab.cluster;

import io.raftctl.api.ClusterException;
import io.raftctl.lab.cluster.directory.ClusterDescription;
import io.raftctl.lab.cluster.directory.ClusterDescription.State;
import io.raftctl.lab.cluster.directory.ClusterDirectory;
import io.raftctl.lab.cluster.directory.ClusterRegistry;
import io.raftctl.lab.cluster.directory.NodeDescription;
import io.raftctl.lab.cluster.directory.NodeTimes;
import io.raftctl.lab.cluster.directory.Ports;
import io.raftctl.lab.cluster.directory.RunningCluster;
import io.raftctl.lab.cluster.process.Polling;
import io.raftctl.system.process.ProcessIdentity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ThreadLocalRandom;

/// Reserves a name, a directory and ports for a cluster that this process is about to start.
///
/// This happens under the lock of the registry, so two clusters that start at the same time cannot
/// get the same name, directory or ports. The result is written to `cluster.json`, with this
/// process as the supervisor.
final class ClusterClaim {
  private static final Duration LEFTOVER_TIMEOUT = Duration.ofSeconds(10);

  private final ClusterPlan plan;
  private final ClusterRegistry registry;

  // The state of the directory before the first attempt.
  private Optional<ClusterDescription> replaced = Optional.empty();
  private List<String> nodesWithData = List.of();

  ClusterClaim(ClusterPlan plan, ClusterRegistry registry) {
    this.plan = plan;
    this.registry = registry;
  }

  /// @param portsFrom the first port to try if the plan names none; negative to prefer the old
  ///   ports
  ClusterDescription take(int portsFrom) {
    return registry.locked(() -> {
      List<ClusterDescription> others = registry.list();
      Optional<ClusterDescription> before = plan.directory().read();
      List<ClusterDescription> inDirectory = new ArrayList<>(RunningCluster.in(plan.directory()));
      before.ifPresent(inDirectory::add);
      // A second attempt must not be refused because of the first one.
      if (portsFrom < 0) {
        refuseIfRunning(inDirectory, others);
        replaced = before;
        nodesWithData = plan.directory().ids();
      }
      awaitEndOfLeftovers(inDirectory);
      ClusterDescription description = describe(before, places(before, others, portsFrom));
      plan.directory().write(description);
      registry.add(description.name(), description.directory());
      return description;
    });
  }

  /// Undoes the changes of a refused start, so that the corrected command starts anew.
  ///
  /// @param earlier the choices before this start
  /// @param made whether this start created the directory
  void undo(ClusterDirectory.Choices earlier, boolean made) {
    ClusterDirectory directory = plan.directory();
    if (replaced.isPresent()) {
      directory.restore(earlier);
      for (String node : directory.ids()) {
        if (!nodesWithData.contains(node)) {
          directory.forget(node); // As after `--restore`.
        }
      }
      directory.write(replaced.get()); // This comes last, because it ends the claim.
      return;
    }
    if (made || plan.ephemeral()) {
      directory.delete();
    } else {
      directory.clear();
    }
    registry.remove(plan.name(), directory.path());
  }

  private void refuseIfRunning(
      List<ClusterDescription> inDirectory, List<ClusterDescription> others) {
    List<ClusterDescription> same = new ArrayList<>(others);
    same.removeIf(other -> !other.name().equals(plan.name()));
    same.addAll(inDirectory);
    for (ClusterDescription existing : same) {
      State state = existing.state();
      if (state == State.DETACHED) {
        throw ClusterException.usage(
            "the cluster %s is already running, detached, in %s"
                .formatted(existing.name(), existing.directory()),
            "use it with: raftctl local-cluster attach %s; or start another with --name"
                .formatted(existing.name()));
      }
      if (state == State.SUPERVISED) {
        throw ClusterException.usage(
            "the cluster " + existing.name() + " is already running in " + existing.directory(),
            "start another with --name");
      }
    }
  }

  /// Waits for nodes whose parent was killed a moment ago. They end by themselves, but use their
  /// data until then.
  private static void awaitEndOfLeftovers(List<ClusterDescription> inDirectory) {
    for (ClusterDescription cluster : inDirectory) {
      for (NodeDescription node : cluster.nodes()) {
        if (!Polling.untilOrFail(LEFTOVER_TIMEOUT, () -> !node.running())) {
          throw ClusterException.unavailable(
              "node " + node.id() + " of an earlier run is still running",
              "end it with: raftctl local-cluster stop " + cluster.directory());
        }
      }
    }
  }

  /// The nodes with their ports. The first attempt uses the old ports if they are free and the plan
  /// names no others. A cluster whose log contains its ports must keep them.
  private List<NodeDescription> places(
      Optional<ClusterDescription> before, List<ClusterDescription> others, int portsFrom) {
    List<NodeDescription> known = before.map(ClusterDescription::nodes).orElse(List.of());
    int count = count(known);
    boolean fixed = before.filter(ClusterDescription::changed).isPresent();
    OptionalInt used = before.map(ClusterDescription::basePort).orElse(OptionalInt.empty());
    boolean samePorts = plan.basePort().isEmpty() || plan.basePort().equals(used);
    if (fixed && !samePorts) {
      throw ClusterException.usage(
          "the cluster " + plan.name() + " cannot change its ports, because its log contains them",
          "leave out --base-port");
    }
    if (used.isPresent() && samePorts && (fixed || portsFrom < 0)) {
      int taken = Ports.firstTaken(known, port -> isReserved(port, others));
      if (taken == 0) {
        return known.stream().map(node -> node.withProcess(null)).toList();
      }
      if (fixed) {
        throw ClusterException.local(
            "port %s is in use, and the cluster %s cannot use another port"
                .formatted(taken, plan.name()),
            "stop the program that uses it");
      }
    }
    return nodes(known, choosePorts(count, others, portsFrom));
  }

  private Ports choosePorts(int count, List<ClusterDescription> others, int portsFrom) {
    if (plan.basePort().isEmpty()) {
      int first = plan.searchFrom().orElseGet(Ports::defaultBase);
      int from = portsFrom >= 0 ? portsFrom : first;
      return Ports.firstFree(from, count, port -> isReserved(port, others));
    }
    Ports ports = new Ports(plan.basePort().getAsInt(), count);
    int taken = ports.firstTaken(port -> isReserved(port, others));
    if (taken != 0) {
      throw ClusterException.local(
          "port " + taken + " is in use", "choose others with --base-port");
    }
    return ports;
  }

  private List<NodeDescription> nodes(List<NodeDescription> known, Ports ports) {
    List<NodeDescription> nodes = new ArrayList<>();
    for (int i = 0; i < ports.nodes(); i++) {
      String id = known.isEmpty() ? Integer.toString(i + 1) : known.get(i).id();
      nodes.add(NodeDescription.in(plan.directory(), id, ports, i));
    }
    return nodes;
  }

  /// A cluster that is just starting may not listen yet.
  private boolean isReserved(int port, List<ClusterDescription> others) {
    return Ports.reserved(port, others, plan.directory().path());
  }

  private int count(List<NodeDescription> known) {
    int existing = known.size();
    if (existing > 0 && plan.nodes().isPresent() && plan.nodes().getAsInt() != existing) {
      throw ClusterException.usage(
          "the cluster in %s has %s nodes, not %s"
              .formatted(plan.directory().path(), existing, plan.nodes().getAsInt()),
          "start another with --name, or remove it: raftctl local-cluster rm " + plan.name());
    }
    return existing > 0 ? existing : plan.nodes().orElse(ClusterPlan.NODES_DEFAULT);
  }

  private ClusterDescription describe(
      Optional<ClusterDescription> before, List<NodeDescription> nodes) {
    return new ClusterDescription(
        plan.name(),
        before.map(ClusterDescription::cluster).orElseGet(() -> newClusterId(plan.name())),
        plan.directory().path(),
        ProcessIdentity.of(ProcessHandle.current()),
        null,
        plan.detached(),
        plan.ephemeral(),
        plan.slow(),
        plan.paper(),
        plan.slow() == 1 ? NodeTimes.of(System.getenv()) : NodeTimes.UNKNOWN,
        before.map(ClusterDescription::founders).orElse(""),
        nodes);
  }

  private static String newClusterId(String name) {
    return name + "-" + String.format("%016x", ThreadLocalRandom.current().nextLong());
  }
}
