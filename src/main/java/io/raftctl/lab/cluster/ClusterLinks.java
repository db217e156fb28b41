package io.raftctl.lab.cluster;

import io.raftctl.api.BlockedLinks;
import io.raftctl.api.ClusterException;
import io.raftctl.api.Deadline;
import io.raftctl.api.ErrorCode;
import io.raftctl.lab.cluster.observed.NodeProbe;
import io.raftctl.lab.cluster.observed.Parallel;
import io.raftctl.security.ClientCredentials;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Cuts, delays and heals links of a local or a remote cluster. Any thread may call.
///
/// Each direction of a link is cut at its sender. A paused local node cuts and heals its links when
/// it is resumed. One that is down is skipped, because a start heals the links that were cut there.
public final class ClusterLinks {
  private static final String REPEAT = "repeat the command, or heal all links";

  /// @param process null for a remote node, which counts as running
  private record Node(String id, String address, @Nullable NodeProcess process) {
    NodeProcess.State state() {
      return process == null ? NodeProcess.State.RUNNING : process.state();
    }
  }

  private record Direction(Node from, String to) {
    @Override
    public String toString() {
      return from.id + ">" + to;
    }
  }

  private final Supplier<List<Node>> nodes;
  private final NodeProbe probe;

  /// The links that this object may have cut, because a request without an answer may have had an
  /// effect. Null for a local cluster, where [#heal] heals all links.
  private final @Nullable Set<Direction> ownCuts;

  /// The last known count of each node. A restarted node counts from 0 again.
  private final Map<String, Long> dropped = new ConcurrentHashMap<>();

  ClusterLinks(LocalCluster cluster) {
    nodes = () -> cluster.nodes().stream().map(it -> new Node(it.id(), it.address(), it)).toList();
    probe = new NodeProbe(Duration.ofSeconds(2), cluster.credentials());
    ownCuts = null;
  }

  /// The links of a remote cluster. Others may cut links there too, and [#heal] leaves those cut.
  ///
  /// @param addresses the client addresses of the nodes, by id
  public ClusterLinks(SortedMap<String, String> addresses, ClientCredentials credentials) {
    List<Node> remote = new ArrayList<>();
    addresses.forEach((id, address) -> remote.add(new Node(id, address, null)));
    nodes = () -> remote;
    probe = NodeProbe.far(credentials);
    ownCuts = new CopyOnWriteArraySet<>();
  }

  private Node node(String id) {
    return nodes.get().stream().filter(node -> node.id.equals(id)).findFirst().orElseThrow();
  }

  /// Cuts all links between nodes of different groups, and heals all others. A link that is cut
  /// before and afterwards stays cut meanwhile.
  ///
  /// @param groups all nodes, each in one group
  /// @param time the length of the cuts; null if they last until they are healed. With a time, no
  ///   link is healed
  public void partition(List<List<String>> groups, @Nullable Duration time) {
    Changes changes = new Changes(time);
    for (List<String> group : groups) {
      changes.cut(group, outside(group, groups));
    }
    if (time != null) {
      return;
    }
    for (List<String> group : groups) {
      for (String sender : group) {
        Node node = node(sender);
        changes.make(node, () -> healAmong(group, node, outside(group, groups)));
      }
    }
  }

  private static List<String> outside(List<String> group, List<List<String>> groups) {
    return groups.stream().filter(other -> !other.equals(group)).flatMap(List::stream).toList();
  }

  /// Heals the links from a node to the others of its group.
  ///
  /// @param others the nodes to which the links stay cut
  private void healAmong(List<String> group, Node node, List<String> others) {
    boolean blocked = false;
    for (String receiver : group) {
      if (!receiver.equals(node.id)) {
        blocked |= setLink(node, receiver, false, null).blocked();
      }
    }
    if (blocked) {
      healAll(node); // This also heals the links that are to stay cut.
      for (String receiver : others) {
        setLink(node, receiver, true, null);
      }
    }
  }

  /// Cuts or heals one direction. It stays cut while all links of the node are, as the answer says.
  private BlockedLinks setLink(Node from, String to, boolean cut, @Nullable Duration time) {
    return probe.at(from.address).setLinks(cut, Map.of("from", from.id, "to", to), time);
  }

  private void healAll(Node node) {
    var _ = probe.at(node.address).setLinks(false, Map.of(), null);
  }

  /// @param time the length of the cut; null if it lasts until it is healed
  public void cut(List<String> from, List<String> to, boolean bothWays, @Nullable Duration time) {
    Changes changes = new Changes(time);
    changes.cut(from, to);
    if (bothWays) {
      changes.cut(to, from);
    }
  }

  /// Delays the messages that a node sends. Returns false if it is down.
  ///
  /// @param time the length of the fault; null if it lasts until it is healed
  public boolean delay(String id, Duration by, @Nullable Duration time) {
    Node node = node(id);
    Changes changes = new Changes(time);
    changes.make(node, () -> probe.at(node.address).delay(by, changes.timeLeft()));
    return changes.begun;
  }

  /// Heals all links of a local cluster, or those of a remote one that this object has cut.
  public void heal() {
    if (ownCuts != null) {
      heal(ownCuts);
      return;
    }
    Changes changes = new Changes(null);
    for (Node node : nodes.get()) {
      changes.make(node, () -> healAll(node));
    }
  }

  /// Removes each healed link from the set. A node that does not answer keeps no other link cut.
  private void heal(Set<Direction> cuts) {
    String failure = null;
    for (Direction cut : List.copyOf(cuts)) {
      try {
        setLink(cut.from, cut.to, false, null);
        cuts.remove(cut);
      } catch (ClusterException e) {
        failure = "node " + cut.from.id + ": " + e.getMessage();
      }
    }
    if (failure != null) {
      throw ClusterException.unavailable(
          "these links may still be blocked: " + cuts + ": " + failure,
          "run 'raftctl unblock --all' when the nodes answer again, or restart them");
    }
  }

  /// Cuts and heals the links of paused nodes that another session has resumed.
  void catchUp() {
    for (Node node : nodes.get()) {
      try {
        if (node.process != null) {
          node.process.sendDelayed();
        }
      } catch (ClusterException e) {
        // If the node does not answer, the next change of its links reports that.
      }
    }
  }

  /// The number of messages that the nodes have dropped because of a cut link.
  public long dropped() {
    return Parallel.map(nodes.get(), this::dropped).stream().mapToLong(Long::longValue).sum();
  }

  private long dropped(Node node) {
    if (node.state() == NodeProcess.State.RUNNING) {
      probe
          .status(node.address)
          .ifPresent(it -> dropped.put(node.id, it.details().links().droppedByFault()));
    }
    return dropped.getOrDefault(node.id, 0L);
  }

  /// The changes that belong together. The first failure ends them.
  private final class Changes {
    /// Whether a node has changed its links, or will do so when it is resumed.
    private boolean begun;

    /// The end of the fault; null if it has none.
    private final @Nullable Deadline end;

    Changes(@Nullable Duration time) {
      end = time == null ? null : Deadline.after(time);
    }

    @Nullable Duration timeLeft() {
      return end == null ? null : end.remaining();
    }

    void cut(List<String> from, List<String> to) {
      for (String sender : from) {
        Node node = node(sender);
        for (String receiver : to) {
          if (ownCuts != null) {
            ownCuts.add(new Direction(node, receiver));
          }
          make(node, () -> setLink(node, receiver, true, timeLeft()));
        }
      }
    }

    void make(Node node, Runnable request) {
      try {
        if (node.process == null) {
          send(node, request);
        } else {
          node.process.request(() -> {
            if (end == null || !end.isOver()) { // A pause may outlast the fault.
              send(node, request);
            }
          });
        }
      } catch (ClusterException e) {
        throw begun
            ? ClusterException.indeterminate(
                e.getMessage() + ", and other links were changed", REPEAT)
            : e;
      }
      begun |= node.state() != NodeProcess.State.DOWN;
    }
  }

  private static void send(Node node, Runnable request) {
    try {
      request.run();
    } catch (ClusterException e) {
      throw e.is(ErrorCode.INDETERMINATE)
          ? ClusterException.indeterminate(
              "the links of node " + node.id + " may have changed: " + e.getMessage(), REPEAT)
          : e.after("cannot change the links of node " + node.id + ": ");
    }
  }
}
