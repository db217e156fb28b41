package io.raftctl.lab.cluster;

import io.raftctl.api.ClusterException;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.NewNodeId;
import io.raftctl.api.status.Members;
import io.raftctl.lab.cluster.directory.ClusterDescription;
import io.raftctl.lab.cluster.directory.ClusterDirectory;
import io.raftctl.lab.cluster.directory.NodeDescription;
import io.raftctl.lab.cluster.directory.Ports;
import io.raftctl.lab.cluster.process.Polling;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Changes the members of a local cluster, and keeps `cluster.json` in line with them.
///
/// The members are defined by the cluster's log. `cluster.json` lists the processes that a later
/// start creates. A node is therefore listed before its process starts, and as long as it may be a
/// member. Ids are never used again, because the log remembers removed members. Any thread may
/// call; changes are made one after the other.
public final class ClusterMembers {
  private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(60);
  private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration OBSERVE_TIMEOUT = Duration.ofSeconds(2);
  private static final String NEXT_ID_HINT = "run add-node without an id, which takes the next one";

  private final LocalCluster cluster;
  private final ListedNodes listed;
  private final ClusterDirectory directory;
  private final ReentrantLock lock = new ReentrantLock(); // Held during a change.

  ClusterMembers(LocalCluster cluster) {
    this.cluster = cluster;
    this.listed = cluster.listed();
    this.directory = cluster.directory();
  }

  /// Adds a node, and returns once it votes. After a failure the cluster is as before. If it is
  /// unknown whether the node has become a member, the node stays in `cluster.json`, and the error
  /// says so.
  ///
  /// @param wanted its id, or null for the next free one
  public NodeProcess add(@Nullable String wanted) {
    awaitTurn();
    try {
      requirePossible(wanted);
      String founders = cluster.description().founders();
      NodeProcess newNode = reservePlace(wanted);
      try {
        cluster.start(newNode);
        awaitVote(newNode);
        return newNode;
      } catch (ClusterException e) {
        throw undoAddition(newNode, founders, e);
      }
    } finally {
      lock.unlock();
    }
  }

  /// Waits for the end of another change, and takes the lock.
  private void awaitTurn() {
    try {
      lock.lockInterruptibly();
    } catch (InterruptedException e) {
      throw ClusterException.interrupted(ErrorCode.UNAVAILABLE);
    }
  }

  private NodeProcess reservePlace(@Nullable String wanted) {
    Members members = requireMembers();
    String id = wanted == null ? nextId(members) : requireFree(wanted, members);
    return listed.enlist(clusters -> {
      ClusterDescription now = cluster.description();
      Ports block = new Ports(now.basePort().orElseThrow(), Ports.BLOCK);
      IntPredicate isTaken =
          port -> Ports.reserved(port, clusters, now.directory()) || isOfMember(port, members);
      int place = block.freePlace(Integer.parseInt(id) - 1, now.nodes(), isTaken);
      return NodeDescription.in(directory, id, block, place);
    });
  }

  private void requirePossible(@Nullable String id) {
    if (id != null && !id.matches("[1-9][0-9]{0,8}")) {
      throw ClusterException.usage("'" + id + "' is not the id of a local node", "use a number");
    }
    if (id != null && cluster.node(id).isPresent()) {
      throw ClusterException.negative(
          "node " + id + " already exists", "choose another id, or leave it out");
    }
    int count = cluster.nodes().size();
    if (count >= ClusterPlan.NODES_MAX) {
      throw ClusterException.usage(
          "a local cluster has 1 to " + ClusterPlan.NODES_MAX + " nodes, not " + (count + 1),
          "remove one first: remove-node NODE");
    }
  }

  /// Waits for a leader, and returns the members; null if there is no leader in time.
  private @Nullable Members awaitMembers(Duration usual) {
    Duration timeout = cluster.description().stretched(usual);
    return cluster.await(it -> it.leader().isPresent(), timeout).leader().isPresent()
        ? cluster.known()
        : null;
  }

  private Members requireMembers() {
    Members members = awaitMembers(OBSERVE_TIMEOUT);
    if (members == null) {
      throw ClusterException.unavailable(
          "there is no leader, which a change of the members needs", "try: wait leader");
    }
    return members;
  }

  /// The next free id, by the last observation of the cluster.
  public String nextId() {
    Members members = cluster.known();
    return nextId(members == null ? new Members("", List.of(), List.of()) : members);
  }

  private String nextId(Members members) {
    List<String> current = members.members().stream().map(Members.Member::id).toList();
    return NewNodeId.next(
        Stream.of(cluster.ids(), current, members.removed(), directory.ids())
            .flatMap(List::stream));
  }

  private String requireFree(String id, Members members) {
    if (members.member(id).isPresent()) {
      throw ClusterException.negative(
          "node " + id + " is already a member, started outside of this local cluster",
          NEXT_ID_HINT);
    }
    if (members.removed().contains(id)) {
      throw ClusterException.denied(
          "node " + id + " was removed, and its id cannot be used again", NEXT_ID_HINT);
    }
    if (Files.exists(directory.data(id))) {
      throw ClusterException.local(
          directory.data(id) + " already exists, and a new node needs a new directory",
          NEXT_ID_HINT);
    }
    return id;
  }

  private static boolean isOfMember(int port, Members members) {
    return members.members().stream()
        .anyMatch(member -> String.valueOf(member.address()).endsWith(":" + port));
  }

  /// Waits until the node votes. The node asks to join by itself, and gets its vote once it has
  /// caught up. The request at the end returns once the promotion is committed.
  private void awaitVote(NodeProcess newNode) {
    Duration timeout = cluster.description().stretched(JOIN_TIMEOUT);
    if (!Polling.untilOrFail(timeout, () -> votes(newNode))) {
      throw ClusterException.unavailable(
          "node %s did not become a voter within %ds".formatted(newNode.id(), timeout.toSeconds()),
          "status shows the nodes that are down; its log is " + newNode.log());
    }
    changeMembers(new Members.Change(List.of(), List.of(newNode.id()), List.of()));
  }

  private boolean votes(NodeProcess node) {
    node.requireRunning();
    Members members = awaitMembers(Duration.ZERO);
    return members != null && members.member(node.id()).filter(Members.Member::votes).isPresent();
  }

  /// Removes a node whose addition failed.
  ///
  /// @param founders the founders in `cluster.json` before the addition
  /// @return the error for the user
  private ClusterException undoAddition(
      NodeProcess newNode, String founders, ClusterException failure) {
    boolean interrupted = Thread.interrupted(); // The removal must not be interrupted.
    try {
      cluster.kill(newNode);
      if (removeIfMember(newNode.id())) {
        listed.change(
            description -> description.without(List.of(newNode.id())).withFounders(founders));
        directory.forget(newNode.id());
        dropRemovedLocked(Duration.ZERO); // It may have been a member for a moment.
        return failure.is(ErrorCode.INDETERMINATE)
            ? ClusterException.unavailable(
                failure.problem().message(), "the addition was undone; try again")
            : failure;
      }
      return ClusterException.indeterminate(
          "node %s is down and may have become a member: %s"
              .formatted(newNode.id(), failure.problem().message()),
          "run 'start %1$s' to keep it, or 'remove-node %1$s' to remove it"
              .formatted(newNode.id()));
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /// Removes the node if it is a member. Returns false if the result is unknown.
  private boolean removeIfMember(String id) {
    try {
      changeMembers(new Members.Change(List.of(), List.of(), List.of(id)));
      return true;
    } catch (ClusterException e) {
      return e.is(ErrorCode.NOT_FOUND);
    }
  }

  /// Removes nodes from the cluster for good, in one change, and ends their processes. Their data
  /// stay.
  public void remove(List<NodeProcess> leaving) {
    awaitTurn();
    try {
      leave(leaving);
    } finally {
      lock.unlock();
    }
  }

  private void leave(List<NodeProcess> leaving) {
    List<String> ids = leaving.stream().map(NodeProcess::id).toList();
    Members members = requireMembers();
    List<String> known =
        ids.stream()
            .filter(id -> members.member(id).isPresent() || members.removed().contains(id))
            .toList();
    leaving.forEach(NodeProcess::expectEnd);
    try {
      if (!known.isEmpty()) {
        changeMembers(new Members.Change(List.of(), List.of(), known));
      }
    } catch (ClusterException e) {
      leaving.forEach(NodeProcess::reportEnd);
      throw e;
    }
    stopAndUnlist(leaving);
  }

  /// Ends nodes that were removed by another process, for example by `raftctl member remove`, and
  /// takes them out of `cluster.json`. Does nothing if there is no leader, or if another change
  /// takes longer than `timeout`.
  ///
  /// @param timeout the time to wait for another change, and then for a leader; in a slow cluster,
  ///   the wait for a leader is longer
  public void dropRemoved(Duration timeout) {
    try {
      if (lock.tryLock(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
        try {
          dropRemovedLocked(timeout);
        } finally {
          lock.unlock();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void dropRemovedLocked(Duration timeout) {
    Members members = awaitMembers(timeout);
    Members seen = cluster.known();
    if (members == null && seen != null && !removedNodes(seen).isEmpty()) {
      members = awaitMembers(OBSERVE_TIMEOUT); // An election follows the removal of a leader.
    }
    if (members == null) {
      return;
    }
    Set<String> ids = Set.copyOf(members.members().stream().map(Members.Member::id).toList());
    boolean unchanged = members.removed().isEmpty() && ids.equals(Set.copyOf(cluster.ids()));
    if (!unchanged && !cluster.description().changed()) {
      listed.change(ClusterDescription::withFounders);
    }
    List<NodeProcess> removed = removedNodes(members);
    if (!removed.isEmpty() && isCommitted(removed)) {
      stopAndUnlist(removed);
    }
  }

  private List<NodeProcess> removedNodes(Members members) {
    return cluster.nodes().stream().filter(node -> members.removed().contains(node.id())).toList();
  }

  /// An uncommitted removal may still be undone. Repeating the removal changes nothing, and returns
  /// once the removal is committed.
  private boolean isCommitted(List<NodeProcess> removed) {
    List<String> ids = removed.stream().map(NodeProcess::id).toList();
    try {
      cluster.client(OBSERVE_TIMEOUT).changeMembers(new Members.Change(List.of(), List.of(), ids));
      return true;
    } catch (ClusterException e) {
      return false;
    }
  }

  private void stopAndUnlist(List<NodeProcess> leaving) {
    leaving.forEach(NodeProcess::stop);
    List<String> ids = leaving.stream().map(NodeProcess::id).toList();
    listed.change(description -> description.withFounders().without(ids));
  }

  /// Replaces a removed member by a new node with the same ports. Returns once the new node serves;
  /// it may not vote yet.
  ///
  /// @param id the id of the new node, from [#nextId()]
  public NodeProcess replace(NodeProcess removed, String id) {
    awaitTurn();
    try {
      stopAndUnlist(List.of(removed));
      NodeDescription seen = removed.description();
      NodeDescription place =
          new NodeDescription(
              id, seen.address(), seen.http(), null, directory.data(id), directory.log(id));
      NodeProcess newNode = listed.enlist(_ -> place);
      cluster.start(newNode);
      return newNode;
    } finally {
      lock.unlock();
    }
  }

  private void changeMembers(Members.Change change) {
    cluster.client(CHANGE_TIMEOUT).changeMembers(change);
  }
}
