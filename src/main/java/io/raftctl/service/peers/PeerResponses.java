package io.raftctl.service.peers;

import io.raftctl.api.Address;
import io.raftctl.node.Node;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.NodeIdentity;
import io.raftctl.transport.Greeting;
import io.raftctl.transport.PeerConnections.Response;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The latest answer at each peer's address. Any thread may call.
final class PeerResponses {
  /// A second process is a copy once the member has answered so often since the first message of
  /// that process. The first answer may have been on its way while the member was moved.
  private static final int PROVING_ANSWERS = 2;

  private static final int RIVALS_MAX = 16;

  /// Whether a sender is the only process with its id.
  enum Uniqueness {
    UNIQUE,
    UNDECIDED,
    DUPLICATE
  }

  private final String cluster;
  private final Node local;

  /// Without the peers that cannot be reached.
  private final SortedMap<NodeId, Response> latest = new TreeMap<>();

  /// The peers that have answered or failed since the start.
  private final SortedSet<NodeId> tried = new TreeSet<>();

  /// The processes that have used a member's id while another one answered, the oldest first. A
  /// copy stays refused while its original is down.
  private final SequencedMap<Long, Rival> rivals = new LinkedHashMap<>();

  /// @param answers the number of the member's answers since this process appeared
  private record Rival(Greeting greeting, int answers) {
    Rival afterAnswer() {
      return new Rival(greeting, Math.min(answers + 1, PROVING_ANSWERS));
    }
  }

  PeerResponses(String cluster, Node local) {
    this.cluster = cluster;
    this.local = local;
  }

  /// @param response null if the peer cannot be reached
  synchronized void put(NodeId peer, @Nullable Response response) {
    tried.add(peer);
    if (response == null) {
      latest.remove(peer);
      return;
    }
    latest.put(peer, response);
    for (Rival rival : List.copyOf(rivals.values())) {
      Greeting original = rival.greeting.id().equals(peer) ? original(rival.greeting) : null;
      if (original != null && original.process() == rival.greeting.process()) {
        rivals.remove(original.process());
      } else if (original != null) {
        rivals.put(rival.greeting.process(), rival.afterAnswer());
      }
    }
  }

  /// Forgets the nodes to which there is no connection any more.
  synchronized void retain(Collection<NodeId> peers) {
    latest.keySet().retainAll(peers);
    tried.retainAll(peers);
  }

  /// @return the peers that had refused this node
  synchronized List<NodeId> forgetRefusals() {
    List<NodeId> refusing =
        latest.entrySet().stream()
            .filter(it -> it.getValue().refusal() != null)
            .map(Map.Entry::getKey)
            .toList();
    latest.replaceAll((_, it) -> new Response(it.address(), it.greeting(), null));
    return refusing;
  }

  synchronized SortedMap<NodeId, Response> all() {
    return new TreeMap<>(latest);
  }

  /// The greeting of the member, if it answers with its own data directory; otherwise null.
  synchronized @Nullable Greeting answering(NodeId member) {
    Greeting greeting = answeringWithAnyDirectory(member);
    NodeIdentity identity = greeting == null ? null : greeting.identity();
    return identity == null || identity.contradicts(local.status().members()) ? null : greeting;
  }

  /// The greeting of the process that the sender may be a copy of; null if none answers. A member
  /// that rejoins has a directory that this node's log does not record yet.
  private @Nullable Greeting original(Greeting sender) {
    Greeting greeting = answeringWithAnyDirectory(sender.id());
    boolean hasSameDirectory = greeting != null && greeting.incarnation() == sender.incarnation();
    return hasSameDirectory ? greeting : answering(sender.id());
  }

  /// The greeting of the process that answers under this id; null if there is none of this cluster.
  synchronized @Nullable Greeting answeringWithAnyDirectory(NodeId member) {
    Response response = latest.get(member);
    Greeting greeting = response == null ? null : response.greeting();
    NodeIdentity own = local.identity();
    if (greeting == null || greeting.identity() == null || own == null) {
      return null;
    }
    boolean isMember =
        greeting.cluster().equals(cluster)
            && greeting.id().equals(member)
            && !greeting.identity().cluster().conflictsWith(own.cluster());
    return isMember ? greeting : null;
  }

  /// A copy of a node has the same identity. Only the answers of the original give it away.
  ///
  /// @param isElsewhere whether the sender reports another address than the known one
  synchronized Uniqueness uniqueness(Greeting sender, boolean isElsewhere) {
    Rival rival = rivals.get(sender.process());
    if (rival != null && rival.answers == PROVING_ANSWERS) {
      return Uniqueness.DUPLICATE;
    }
    Greeting member = original(sender);
    if (member == null) {
      return isElsewhere && !tried.contains(sender.id()) ? Uniqueness.UNDECIDED : Uniqueness.UNIQUE;
    }
    if (member.process() == sender.process()) {
      return Uniqueness.UNIQUE;
    }
    if (rival == null) {
      rivals.put(sender.process(), new Rival(sender, 0));
      if (rivals.size() > RIVALS_MAX) {
        rivals.pollFirstEntry();
      }
    }
    return Uniqueness.UNDECIDED;
  }

  /// Whether a member may get this address: it is known not to answer, or it reports the address
  /// itself.
  synchronized boolean mayMove(NodeId member, Address address) {
    Greeting greeting = answering(member);
    return greeting == null ? tried.contains(member) : address.equals(greeting.address());
  }
}
