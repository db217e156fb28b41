package io.raftctl.lab.torture.nemesis;

import io.raftctl.api.ClusterException;
import io.raftctl.api.status.Members;
import io.raftctl.api.status.Observation;
import io.raftctl.client.AdminClient;
import io.raftctl.client.Endpoints;
import io.raftctl.lab.cluster.LocalCluster;
import io.raftctl.lab.cluster.NodeProcess;
import io.raftctl.lab.cluster.process.Polling;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Injects faults into a local cluster, whose processes it can kill and start. The random source
/// draws the nodes and the details.
public final class ProcessNemesis implements Nemesis {

  private final LocalCluster cluster;
  private final AdminClient client;
  private final Random random;
  private final TargetNodes targets;
  private final Gate gate;
  private final RequestNemesis requests;
  private final MachineNemesis machines;
  private final DiskNemesis disks;
  private final Duration recoveryMax;

  /// @param prefix of the keys that it may write
  /// @param recoveryMax the time in which a node must stop, serve again or become a voter
  public ProcessNemesis(
      LocalCluster cluster,
      Endpoints endpoints,
      String prefix,
      Gate gate,
      Random random,
      Duration recoveryMax) {
    this.cluster = cluster;
    this.recoveryMax = recoveryMax;
    this.client = new AdminClient(endpoints, recoveryMax);
    this.gate = gate;
    this.random = random;
    this.targets = new TargetNodes(cluster::ids, cluster::observe, random);
    this.machines =
        new MachineNemesis(id -> node(id).machine(), endpoints, prefix, targets, gate, random);
    RepeatedLinks links = new RepeatedLinks(cluster.links(), Repeater.USUAL);
    this.requests = new RequestNemesis(links, cluster::ids, machines, targets, gate);
    this.disks = new DiskNemesis(cluster, targets, gate, random);
  }

  @Override
  public Injection inject(Fault fault) throws InterruptedException {
    return switch (fault) {
      case KILL -> kill();
      case PAUSE -> halt("paused", targets.minority(), NodeProcess::pause, NodeProcess::resume);
      case DISK -> disk();
      case BIT_ROT ->
          cluster.ids().size() == 1
              ? new Injection("did not corrupt the only copy", 0)
              : disks.rot();
      case RESTART -> restart();
      case MEMBERSHIP -> replace();
      default -> requests.inject(fault);
    };
  }

  private NodeProcess node(String id) {
    return cluster.node(id).orElseThrow();
  }

  private List<NodeProcess> nodes(List<String> ids) {
    return ids.stream().map(this::node).toList();
  }

  /// Kills a minority, or sometimes all nodes, as in a power failure.
  private Injection kill() throws InterruptedException {
    List<String> those = random.nextInt(4) == 0 ? targets.shuffled() : targets.minority();
    return halt("killed", those, cluster::kill, cluster::start);
  }

  /// Halts processes for a random time.
  ///
  /// @param injector returns whether it had an effect
  private Injection halt(
      String action,
      List<String> ids,
      Predicate<NodeProcess> injector,
      Consumer<NodeProcess> healer)
      throws InterruptedException {
    int halted = 0;
    for (NodeProcess node : nodes(ids)) {
      halted += gate.count(() -> injector.test(node) ? 1 : 0);
    }
    targets.waitRandomTime();
    nodes(ids).forEach(healer);
    return new Injection(action + " " + TargetNodes.names(ids), halted);
  }

  /// Flips bits only if another node has a copy of the data.
  private Injection disk() throws InterruptedException {
    return switch (random.nextInt(cluster.ids().size() == 1 ? 3 : 4)) {
      case 0 -> machines.slow();
      case 1 -> machines.full();
      case 2 -> disks.fail();
      default -> disks.rot();
    };
  }

  private Injection restart() {
    List<String> order = targets.shuffled();
    int restarted = 0;
    for (NodeProcess node : nodes(order)) {
      restarted += gate.count(() -> cluster.stop(node, recoveryMax) ? 1 : 0);
      cluster.start(node);
      if (!serves(cluster.await(it -> serves(it, order), recoveryMax), order)) {
        throw ClusterException.negative(
            "%ds after the restart of node %s, there was no leader or not every node answered"
                .formatted(recoveryMax.toSeconds(), node.id()),
            "");
      }
    }
    return new Injection("restarted " + TargetNodes.names(order), restarted);
  }

  private static boolean serves(Observation view, List<String> nodes) {
    return view.leader().isPresent() && nodes.stream().allMatch(id -> view.node(id).isPresent());
  }

  /// Replaces a node by a new one, and waits until the new node is a voter. If the others have a
  /// majority without the old node, it is killed first with a probability of one half.
  private Injection replace() throws InterruptedException {
    int size = cluster.nodes().size();
    if (size == 1) {
      return new Injection("did not replace the only node", 0);
    }
    NodeProcess gone = node(targets.minority().getFirst());
    boolean dead = size > 2 && random.nextBoolean();
    if (dead) {
      gate.pass(() -> cluster.kill(gone));
      targets.waitRandomTime();
    }
    String id = cluster.members().nextId();
    gate.pass(() -> replace(gone, id));
    if (!Polling.until(recoveryMax, () -> votes(id))) {
      throw ClusterException.negative(
          "node " + id + " did not become a voter within " + recoveryMax.toSeconds() + "s", "");
    }
    return new Injection("replaced " + (dead ? "dead " : "") + gone.id() + " by " + id, 1);
  }

  private void replace(NodeProcess gone, String id) {
    gone.expectEnd(); // A removed node ends by itself.
    client.changeMembers(new Members.Change(List.of(), List.of(), List.of(gone.id())));
    cluster.members().replace(gone, id);
  }

  private boolean votes(String id) {
    return client.members().members().stream()
        .anyMatch(member -> member.id().equals(id) && member.votes());
  }
}
