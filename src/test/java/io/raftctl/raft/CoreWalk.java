package io.raftctl.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.raft.Input.Consistency;
import io.raftctl.raft.kit.CoreCluster;
import io.raftctl.raft.kit.CoreNode;
import io.raftctl.raft.kit.MemoryDisk;
import io.raftctl.raft.kit.Shorthand;
import io.raftctl.raft.members.Configuration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// One walk of [CoreWalkTest]. Each kind of fault occurs in about half of the walks, whatever other
/// kinds they have.
final class CoreWalk {
  private static final int STEPS = 2000;
  private static final Consistency[] CONSISTENCIES = Consistency.values();
  private static final RaftConfig.Limits SMALL = new RaftConfig.Limits(400, 1000, 4000, 600);

  private record Copy(MemoryDisk disk, Configuration members) {}

  private final SplittableRandom random;
  private final RaftConfig.Features features;
  private final CoreCluster cluster;
  private final int founders;

  /// The nodes after the founders wait to be added.
  private final int nodes;

  private final boolean changes;
  private final boolean fills;
  private final boolean rots;
  private final boolean forgets;
  private final boolean losesDisks;
  private final Map<Integer, Copy> copies = new TreeMap<>();
  private boolean hasLostDisk;

  CoreWalk(int founders, SplittableRandom random) {
    this.random = random;
    this.founders = founders;
    nodes = founders + random.nextInt(3);
    changes = random.nextBoolean();
    fills = random.nextInt(3) == 0;
    rots = random.nextBoolean();
    forgets = random.nextBoolean();
    losesDisks = random.nextBoolean();
    features = new RaftConfig.Features(random.nextBoolean(), random.nextBoolean());
    cluster = CoreCluster.withIncarnations(features, SMALL, founders, nodes);
    IntStream.rangeClosed(1, nodes).forEach(cluster::upgrade);
  }

  void takeSteps() {
    for (int step = 0; step < STEPS; step++) {
      int node = 1 + random.nextInt(nodes);
      if (cluster.node(node).up()) {
        step(node, "c" + step);
      } else if (random.nextInt(10) == 0) {
        cluster.restart(node);
      }
      if (random.nextInt(200) == 0) {
        letTimePass(Shorthand.ELECTION_TICKS); // Otherwise few walks would have a leader for long.
      }
    }
  }

  private void step(int node, String command) {
    CoreNode chosen = cluster.node(node);
    switch (random.nextInt(21)) {
      case 0, 1, 2 -> cluster.propose(node, command);
      case 3 -> cluster.read(node, CONSISTENCIES[random.nextInt(CONSISTENCIES.length)]);
      case 4, 5, 6, 7 -> cluster.tick(node, 1 + random.nextInt(4));
      case 8 -> {
        if (random.nextInt(4) == 0) {
          cluster.transfer(node, random.nextInt(nodes + 1));
        } else if (changes && chosen.raft().leads()) {
          change(node);
        } else {
          cluster.slowDisk(node);
        }
      }
      case 9 -> {
        cluster.fastDisk(node);
        if (fills && random.nextBoolean()) {
          cluster.fill(node, random.nextLong(4_000));
        } else {
          cluster.makeRoom(node);
        }
      }
      case 10 -> cluster.sync(node, random.nextLong(chosen.writtenTurn() + 1));
      case 11 -> {
        if (random.nextInt(3) == 0) {
          crash(node);
        }
      }
      case 12 -> cluster.drop(_ -> random.nextInt(4) == 0);
      case 13 -> cluster.duplicate(_ -> random.nextInt(8) == 0);
      case 14 -> cluster.reverse(_ -> random.nextInt(3) == 0);
      case 15 -> {
        if (random.nextInt(3) == 0) {
          copy(node);
        } else if (chosen.applied.size() > chosen.raft().snapshotIndex()) {
          cluster.snapshot(node);
        }
      }
      default -> cluster.deliver(_ -> random.nextInt(2) == 0);
    }
  }

  /// Removes some members, adds some learners, and promotes some learners.
  private void change(int leader) {
    Configuration members = cluster.raft(leader).members();
    List<String> voters = new ArrayList<>();
    List<String> learners = new ArrayList<>();
    for (int other = 1; other <= nodes; other++) {
      NodeId id = Shorthand.id(other);
      boolean votes = members.votes(id) && random.nextInt(6) > 0;
      boolean promoted = members.learners().contains(id) && random.nextBoolean();
      if (votes || promoted) {
        voters.add(id.value());
      } else if (!members.votes(id) && random.nextBoolean()) {
        learners.add(id.value());
      }
    }
    cluster.requestChange(leader, String.join(",", voters), String.join(",", learners));
  }

  private void crash(int node) {
    cluster.crash(node);
    switch (random.nextInt(12)) {
      case 0, 1, 2, 3 -> rot(cluster.node(node));
      case 4 -> {
        if (forgets) {
          cluster.restartWithoutHardState(node);
        }
      }
      case 5 -> wipe(node);
      case 6, 7 -> rollBack(node);
      default -> {}
    }
  }

  /// Damages some entries of a node that is down, if another node has them intact.
  private void rot(CoreNode node) {
    for (Entry entry : node.disk.syncedEntries()) {
      boolean elsewhere =
          cluster.nodes().stream().anyMatch(it -> it != node && it.disk.hasIntact(entry));
      if (rots && elsewhere && random.nextInt(4) == 0) {
        node.disk.damage(entry.index());
      }
    }
  }

  /// Nodes without entries would found a second cluster if they were a majority.
  private void wipe(int node) {
    boolean isFounded =
        IntStream.rangeClosed(1, founders)
            .allMatch(it -> cluster.node(it).disk.copy().terms().lastIndex() > 0);
    if (losesDisks && founders > 1 && isFounded) {
      cluster.wipe(node, true);
      copies.remove(node);
      hasLostDisk = true;
    }
  }

  private void copy(int node) {
    CoreNode original = cluster.node(node);
    if (losesDisks && !original.raft().isDamaged() && original.disk.isSynced()) {
      copies.put(node, new Copy(original.disk.copy(), original.raft().members()));
    }
  }

  /// Only such rollbacks are safe even if nobody notices them: the node forgets no vote and no
  /// change of the members, and a majority without it has the entries that it forgets.
  private void rollBack(int node) {
    Copy copy = copies.remove(node);
    CoreNode now = cluster.node(node);
    if (copy != null
        && !copy.members.incarnations().isEmpty()
        && copy.members.equals(now.raft().members())
        && copy.members.hasQuorum(voter -> !voter.equals(now.id))
        && copy.disk.hardState().equals(now.disk.hardState())
        && copy.members.members().stream()
            .allMatch(
                it -> cluster.node(it).disk.copy().terms().contains(now.disk.terms().last()))) {
      cluster.rollBack(node, copy.disk);
      hasLostDisk = true;
    }
  }

  /// Starts all nodes and ends all disk faults; no message is lost any more. Within a bounded time,
  /// one node must lead, commit a command and answer a read, and all members must have its log.
  void requireRecovery() {
    for (int node = 1; node <= nodes; node++) {
      if (!cluster.node(node).up()) {
        cluster.restart(node);
      }
      cluster.fastDisk(node);
      cluster.makeRoom(node);
    }
    for (int round = 0; round < 6; round++) {
      letTimePass(5 * Shorthand.ELECTION_TICKS);
      stopRemovedNodes();
    }
    letTimePass(10 * Shorthand.ELECTION_TICKS);
    if (cluster.nodes().stream().noneMatch(this::canBeElected)) {
      assertThat(cluster.nodes()).as("a node with a lasting loss").anyMatch(this::isImpaired);
      return;
    }
    List<CoreNode> leaders =
        cluster.nodes().stream().filter(it -> it.up() && it.raft().leads()).toList();
    assertThat(leaders).hasSize(1);
    CoreNode leader = leaders.getFirst();
    int number = Integer.parseInt(leader.id.value());
    long proposal = cluster.propose(number, "last");
    long read = cluster.read(number);
    letTimePass(15 * Shorthand.ELECTION_TICKS);
    assertThat(leader.accepted).containsKey(proposal);
    assertThat(leader.readable).containsKey(read);
    assertThat(leader.applied).anyMatch(entry -> Shorthand.box(entry).endsWith(":last"));
    assertThat(leader.raft().members().joint()).isFalse();
    for (NodeId member : leader.raft().members().members()) {
      CoreNode node = cluster.node(member);
      if (!node.raft().identity().isRolledBack()) {
        assertThat(node.applied).as("the entries of node " + member).isEqualTo(leader.applied);
      }
    }
  }

  /// Without PreVote, nodes that do not know of their removal depose one leader after another (§6).
  /// A real node refuses their connections.
  private void stopRemovedNodes() {
    Raft newest =
        cluster.nodes().stream()
            .map(CoreNode::raft)
            .max(Comparator.comparing(Raft::last))
            .orElseThrow();
    if (!features.preVote() && newest.commitIndex() == newest.last().index()) {
      newest.members().removed().forEach(id -> cluster.crash(Integer.parseInt(id.value())));
    }
  }

  private boolean canBeElected(CoreNode candidate) {
    Configuration members = candidate.raft().members();
    return members.votes(candidate.id)
        && counts(candidate, candidate)
        && members.hasQuorum(voter -> counts(cluster.node(voter), candidate));
  }

  private boolean counts(CoreNode voter, CoreNode candidate) {
    Raft raft = voter.raft();
    return voter.up()
        && !isImpaired(voter)
        && candidate.raft().members().trusts(voter.id, raft.identity().incarnation())
        && raft.last().compareTo(candidate.raft().last()) <= 0;
  }

  /// Whether the node has a loss that the others need not be able to mend.
  private boolean isImpaired(CoreNode node) {
    Raft raft = node.raft();
    SortedSet<NodeId> awaited = raft.awaitedTerms();
    return hasWrongDisk(node)
        || (raft.isDamaged() && (hasLostDisk || changes))
        || (awaited != null
            && awaited.stream()
                .map(cluster::node)
                .anyMatch(it -> hasLostDisk || !it.up() || it.raft().awaitedTerms() != null));
  }

  private boolean hasWrongDisk(CoreNode node) {
    long incarnation = node.raft().identity().incarnation();
    return node.raft().identity().isRolledBack()
        || cluster.nodes().stream()
            .anyMatch(it -> it.raft().members().hasOtherIncarnation(node.id, incarnation));
  }

  private void letTimePass(int ticks) {
    for (int tick = 0; tick < ticks; tick++) {
      for (int node = 1; node <= nodes; node++) {
        if (cluster.node(node).up()) {
          cluster.tick(node, 1);
          cluster.deliverAll();
        }
      }
    }
  }
}
