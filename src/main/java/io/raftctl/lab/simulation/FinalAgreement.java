package io.raftctl.lab.simulation;

import io.raftctl.lab.simulation.config.LinkConfig;
import io.raftctl.lab.simulation.coverage.Mark;
import io.raftctl.lab.simulation.invariants.Violation;
import io.raftctl.lab.simulation.observers.ClientHistory;
import io.raftctl.lab.simulation.world.SimulatedNode;
import io.raftctl.lab.simulation.world.World;
import io.raftctl.node.Answer;
import io.raftctl.raft.Input.Consistency;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.Raft;
import io.raftctl.raft.RaftConfig.Features;
import io.raftctl.raft.members.Configuration;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Checks the state that a cluster must reach after the last fault.
///
/// A write must be accepted. Then all members must have the same log, fully applied, under one
/// leader, with their current addresses in it. A node that lost its disk is excluded, unless it may
/// rejoin. A node that was joining must be a voter, or removed because it could not catch up.
final class FinalAgreement {
  /// The time in which a cluster must agree after the last fault; it is longer if elections are
  /// slow.
  private static final long CONVERGE_MICROS = 60_000_000;

  private static final int CONVERGE_ELECTIONS = 200;

  /// An upper bound for the size of a usual entry.
  private static final int ENTRY_BYTES_MAX = 200;

  /// Longer than an election timeout in most worlds. At the pace of production, a timeout takes up
  /// to about six seconds.
  private static final long HOLD_MICROS = 5_000_000;

  /// The client of the writes that test whether the cluster works again. The clients of the
  /// workload are numbered from 1.
  private static final long PROBER = 0;

  private final World world;

  private final List<SimulatedNode> stopped = new ArrayList<>();
  private boolean probePending;
  private boolean probeDone;

  FinalAgreement(World world) {
    this.world = world;
  }

  /// Waits until all nodes agree. If they do not agree in time, this is allowed only if too few
  /// nodes are intact to elect a leader. The others have lost their disks or their terms, or have
  /// an entry without an intact copy. Its copies were damaged, or a power loss tore them within a
  /// sector, which a start cannot tell from damage.
  ///
  /// @return whether all nodes agree
  boolean await() {
    long elections = CONVERGE_ELECTIONS * world.config().core().electionMicros();
    long micros =
        Math.max(CONVERGE_MICROS, elections) + (world.hasFailedJoiner() ? dismissalMicros() : 0);
    micros += snapshotMicros() + logMicros();
    long deadline = world.nowMicros() + micros;
    while (!reached()) {
      boolean late = world.nowMicros() >= deadline;
      if (late && running().noneMatch(this::canBeElected) && hasLastingLoss()) {
        return false;
      }
      Violation.unless(
          !late,
          "convergence: no agreement %d s after the last fault: %s",
          micros / 1_000_000,
          world.machines());
      stopRemovedNodes();
      probe();
      world.pass(100_000);
    }
    return true;
  }

  private boolean hasLastingLoss() {
    if (world.safety().hasLostEntry()) {
      world.note("an entry is lost for good");
      world.coverage().reach(Mark.ENTRY_LOST);
      return true;
    }
    return world.machines().stream().anyMatch(it -> it.lostDisk() || staysWithoutTerm(it))
        || running().anyMatch(it -> world.safety().cannotRepair(it.id(), it.members()));
  }

  /// Whether the node waits for the term of one that cannot report it. A node that has missed a
  /// change of the members may need a leader first: it refuses a new directory, and its report does
  /// not count while it records a removed node.
  private boolean staysWithoutTerm(SimulatedNode node) {
    Raft raft = node.raft();
    SortedSet<NodeId> awaited = raft == null ? null : raft.awaitedTerms();
    return awaited != null
        && awaited.stream()
            .map(world::node)
            .anyMatch(it ->
                !it.running()
                    || !it.remembers()
                    || it.lostDisk()
                    || !it.members().incarnations().equals(node.members().incarnations()));
  }

  /// Two nodes that have lost their terms wait for each other, so neither is promoted.
  private boolean awaitsAnotherLostTerm(SimulatedNode node) {
    Raft raft = node.raft();
    SortedSet<NodeId> awaited = raft == null ? null : raft.awaitedTerms();
    return awaited != null && awaited.stream().anyMatch(it -> !world.node(it).remembers());
  }

  /// Checks a cluster whose nodes are far apart: the leader must keep its role, and each member
  /// must answer a linearizable read.
  void requireStable() {
    Raft leader = Objects.requireNonNull(leader(), "all agree on a leader");
    long term = leader.term();
    List<NodeId> answered = new ArrayList<>();
    List<NodeId> members =
        leader.members().members().stream()
            .filter(it -> !world.node(it).directory().isExcluded())
            // A late request may have added a node that never comes up.
            .filter(it -> !leader.members().joining().contains(it))
            .toList();
    for (NodeId member : members) {
      world
          .node(member)
          .read(
              "get k0".getBytes(StandardCharsets.UTF_8),
              Consistency.LINEARIZABLE,
              // It may wait for the ReadIndex of an earlier read, and then needs its own.
              Duration.ofNanos(1_000 * HOLD_MICROS),
              outcome -> {
                if (outcome instanceof Answer.Done) {
                  answered.add(member);
                }
              });
    }
    world.pass(HOLD_MICROS);
    Violation.unless(
        answered.size() == members.size(),
        "distance: only %s of %s answered a read: %s",
        answered,
        members,
        world.machines());
    Violation.unless(
        leader.leads() && leader.term() == term, "distance: no leader lasts: %s", world.machines());
  }

  /// The additional time for a snapshot between distant nodes. If its parts overtake each other, or
  /// only one may be in flight, each takes a round trip, and a world may have parts of 60 bytes. A
  /// power loss may have damaged the first parts, which shows only at the end, so there is time for
  /// two transfers.
  private long snapshotMicros() {
    LinkConfig links = world.config().links();
    long parts =
        world.safety().snapshotBytesMax() / world.config().core().limits().messageBytesMax();
    return links.reorders() || hasOneMessageInFlight() ? 2 * parts * 2 * links.distanceMicros() : 0;
  }

  /// The additional time for the log, if only one entry at a time may be in flight to a peer.
  private long logMicros() {
    long entries = running().mapToLong(raft -> raft.last().index()).max().orElse(0);
    return hasOneMessageInFlight() ? entries * 2 * world.config().links().distanceMicros() : 0;
  }

  private boolean hasOneMessageInFlight() {
    return world.config().core().limits().inflightBytesMax() <= ENTRY_BYTES_MAX;
  }

  /// The additional time for a joining node that never catches up: the leader removes it after 200
  /// election timeouts by the leader's clock.
  private long dismissalMicros() {
    return 220 * world.config().core().electionMicros();
  }

  /// Stops nodes that were removed, as their operators do. With PreVote or CheckQuorum this is
  /// unnecessary. Without them, a node that does not know of its removal deposes one leader after
  /// another, with the vote of a slow node that does not know of it either (§6).
  private void stopRemovedNodes() {
    Features features = world.config().core().features();
    if (!features.preVote() && !features.checkQuorum()) {
      Configuration members = world.safety().members();
      members.removed().stream()
          .map(world::node)
          .filter(SimulatedNode::running)
          .forEach(this::stop);
      // A change that adds such a node again may have been in progress.
      stopped.stream().filter(node -> members.contains(node.id())).forEach(SimulatedNode::start);
      stopped.removeIf(SimulatedNode::running);
    }
  }

  private void stop(SimulatedNode removed) {
    removed.crash();
    stopped.add(removed);
  }

  private void probe() {
    for (SimulatedNode node : world.machines()) {
      if (node.leads() && !probePending && !probeDone) {
        probePending = true;
        ClientHistory.Call call =
            world.history().call(PROBER, "put", "k0", "probe", world.nowMicros());
        byte[] command = "put k0 probe".getBytes(StandardCharsets.UTF_8);
        node.submit(null, command, outcome -> onProbed(call, outcome));
      }
    }
  }

  private void onProbed(ClientHistory.Call call, Answer outcome) {
    probePending = false;
    switch (outcome) {
      case Answer.Done _ -> {
        probeDone = true;
        call.done("OK", world.nowMicros());
      }
      case Answer.NotApplied _ -> call.nothing(world.nowMicros());
      case Answer.Known _, Answer.Indeterminate _ -> {}
    }
  }

  private boolean reached() {
    Raft leader = leader();
    if (!probeDone
        || leader == null
        || leader.members().joint()
        || !leader.members().joining().stream()
            .map(world::node)
            .allMatch(it -> it.directory().isExcluded() || awaitsAnotherLostTerm(it))) {
      return false;
    }
    for (NodeId member : leader.members().members()) {
      SimulatedNode node = world.node(member);
      if (node.directory().isExcluded()) {
        continue;
      }
      Raft raft = node.raft();
      boolean agrees =
          raft != null
              && !node.diskHangs() // A hang outlasts the other faults.
              && raft.term() == leader.term()
              && leader.id().equals(raft.leader())
              && raft.last().equals(leader.last())
              && !raft.damage().any()
              && raft.commitIndex() == raft.last().index()
              && node.appliedIndex() == raft.commitIndex()
              && hasAddress(node, leader.members().addresses().get(member));
      if (!agrees) {
        return false;
      }
    }
    return true;
  }

  /// @param recorded the address in the log, or null if there is none
  private static boolean hasAddress(SimulatedNode node, @Nullable String recorded) {
    return recorded == null || recorded.equals(node.address().toString());
  }

  private boolean canBeElected(Raft candidate) {
    List<NodeId> notAhead =
        running()
            .filter(it -> it.last().compareTo(candidate.last()) <= 0)
            .map(Raft::id)
            .filter(it -> !staysWithoutTerm(world.node(it)))
            .toList();
    return candidate.members().votes(candidate.id())
        && notAhead.contains(candidate.id())
        && world.safety().canBeElected(candidate.id(), candidate.members(), notAhead::contains);
  }

  /// The leader of the latest term that has one, or null.
  private @Nullable Raft leader() {
    return running().filter(Raft::leads).max(Comparator.comparingLong(Raft::term)).orElse(null);
  }

  private Stream<Raft> running() {
    return world.machines().stream().map(SimulatedNode::raft).filter(Objects::nonNull);
  }
}
