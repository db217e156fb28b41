package io.raftctl.service.admin;

import io.raftctl.api.Address;
import io.raftctl.api.ErrorCode;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.MembershipChange;
import io.raftctl.service.RequestException;
import io.raftctl.transport.MemberAddresses;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A requested change of the members. Parts that are already done change nothing, so a request may
/// be repeated if its outcome is unknown.
///
/// @param add new learners, or members with a new address, and their addresses
/// @param promote learners that are to vote
/// @param remove members that are to leave
/// @param vote whether the new nodes of `add` are to vote as soon as they have caught up
/// @param present whether the nodes of `add` send this request themselves, from the address on
///   which they listen
public record MemberRequest(
    SortedMap<NodeId, Address> add,
    SortedSet<NodeId> promote,
    SortedSet<NodeId> remove,
    boolean vote,
    boolean present) {
  /// @throws RequestException if an id or an address is invalid
  public static MemberRequest of(
      Map<String, String> add, Iterable<String> promote, Iterable<String> remove, boolean vote) {
    try {
      TreeMap<NodeId, Address> added = new TreeMap<>();
      add.forEach((id, address) -> added.put(new NodeId(id), Address.parseNew(address)));
      for (NodeId id : added.keySet()) {
        if (ReservedIds.contain(id)) {
          throw RequestException.invalid(ReservedIds.refusal(id).line());
        }
      }
      return new MemberRequest(added, nodes(promote), nodes(remove), vote, false);
    } catch (IllegalArgumentException e) {
      throw RequestException.invalid(String.valueOf(e.getMessage()));
    }
  }

  /// The same request, sent by the nodes themselves.
  public MemberRequest sentByTheNodes() {
    return new MemberRequest(add, promote, remove, vote, true);
  }

  private static TreeSet<NodeId> nodes(Iterable<String> ids) {
    TreeSet<NodeId> nodes = new TreeSet<>();
    ids.forEach(id -> nodes.add(new NodeId(id)));
    return nodes;
  }

  /// The change that fulfils the request.
  ///
  /// @param known the addresses of the members as far as this node knows them; the first change
  ///   puts them into the configuration, so that new nodes find all members
  /// @return null if everything is done already
  /// @throws RequestException if the request makes no sense
  @Nullable MembershipChange from(Configuration before, Map<NodeId, Address> known) {
    requirePossible(before);
    requireReachable(before, known);
    if (!present) {
      requireFreeAddresses(before, known);
    }
    TreeSet<NodeId> voters = new TreeSet<>(before.voters());
    TreeSet<NodeId> learners = new TreeSet<>(before.learners());
    TreeSet<NodeId> joining = new TreeSet<>(before.joining());
    TreeMap<NodeId, String> addresses = new TreeMap<>();
    for (NodeId node : add.keySet()) {
      if (!voters.contains(node) && learners.add(node) && vote) {
        joining.add(node);
      }
    }
    voters.addAll(promote);
    voters.removeAll(remove);
    learners.removeAll(voters);
    learners.removeAll(remove);
    joining.retainAll(learners);
    for (NodeId node : before.members()) {
      Address address = known.get(node);
      if (address != null && !address.isAnyHost() && !before.addresses().containsKey(node)) {
        addresses.put(node, address.toString());
      }
    }
    boolean moved = false;
    for (Map.Entry<NodeId, Address> member : add.entrySet()) {
      if (member.getValue().isAnyHost()) {
        continue; // The log has the address already.
      }
      String address = member.getValue().toString();
      // It is no change if the request repeats the known address of a member.
      String logged = before.addresses().get(member.getKey());
      Address current = before.contains(member.getKey()) ? known.get(member.getKey()) : null;
      moved |= !address.equals(logged == null && current != null ? current.toString() : logged);
      addresses.put(member.getKey(), address);
    }
    boolean same = voters.equals(before.voters()) && learners.equals(before.learners()) && !moved;
    return same ? null : new MembershipChange(voters, learners, joining, addresses);
  }

  private void requirePossible(Configuration before) {
    for (NodeId node : add.keySet()) {
      // Only an operator undoes a removal.
      if (present) {
        requireNotRemoved(node, before);
      }
    }
    for (NodeId node : promote) {
      requireNotRemoved(node, before);
      if (!before.contains(node) && !add.containsKey(node)) {
        throw unknown(node, before, "add it first: raftctl member add " + node + "=HOST:PORT");
      }
    }
    for (NodeId node : remove) {
      if (!before.contains(node) && !before.removed().contains(node)) {
        throw unknown(node, before, "name one of them");
      }
      if (add.containsKey(node) || promote.contains(node)) {
        throw RequestException.invalid(
            "node " + node + " is to stay and to be removed; name it once");
      }
    }
    if (remove.containsAll(before.voters()) && promote.isEmpty()) {
      throw new RequestException(
          ErrorCode.DENIED,
          "the change would leave no voter",
          "promote another node first, or stop the cluster");
    }
  }

  private static void requireNotRemoved(NodeId node, Configuration before) {
    if (before.removed().contains(node)) {
      throw RequestException.excluded(
          MembershipChange.refusalOfRemoved(node),
          "add it again first: raftctl member add " + node + "=HOST:PORT");
    }
  }

  /// A new node has no settings with the addresses of the others, so the log must have them all.
  private void requireReachable(Configuration before, Map<NodeId, Address> known) {
    for (Map.Entry<NodeId, Address> added : add.entrySet()) {
      boolean recorded = present && before.addresses().containsKey(added.getKey());
      if (added.getValue().isAnyHost() && !recorded) {
        throw invalid(
            "other nodes cannot reach node %s at %s".formatted(added.getKey(), added.getValue()),
            present
                ? "start it with --peers %s=HOST:PORT, or with another --listen"
                    .formatted(added.getKey())
                : "name an address of its host");
      }
    }
    if (before.members().containsAll(add.keySet())) {
      return;
    }
    for (NodeId member : before.members()) {
      Address address = known.get(member);
      boolean unknown = address != null && address.isAnyHost();
      if (unknown && !before.addresses().containsKey(member) && !remove.contains(member)) {
        throw new RequestException(
            ErrorCode.UNAVAILABLE,
            "new nodes cannot reach node %1$s at %2$s; restart node %1$s with an address of its"
                    .formatted(member, address)
                + " host in --peers",
            "then try again");
      }
    }
  }

  /// Refuses an address that another member has, because the operator has probably mistyped it.
  /// Requests by the nodes themselves are not checked: a node that listens at an address proves
  /// that no other member uses it any more.
  private void requireFreeAddresses(Configuration before, Map<NodeId, Address> known) {
    TreeMap<NodeId, Address> after = new TreeMap<>(MemberAddresses.of(before, known));
    after.putAll(add);
    after.keySet().removeAll(remove);
    for (Map.Entry<NodeId, Address> added : add.entrySet()) {
      Address address = added.getValue();
      if (address.port() == 0) {
        throw invalid(
            "node %s cannot have port 0".formatted(added.getKey()),
            "name the port on which it listens");
      }
      for (Map.Entry<NodeId, Address> other : after.entrySet()) {
        if (!other.getKey().equals(added.getKey()) && other.getValue().isSameAs(address)) {
          throw invalid(
              "nodes %s and %s cannot both have the address %s"
                  .formatted(other.getKey(), added.getKey(), address),
              "'raftctl member ls' lists the addresses");
        }
      }
    }
  }

  private static RequestException invalid(String message, String hint) {
    return new RequestException(ErrorCode.INVALID, message, hint);
  }

  private static RequestException unknown(NodeId node, Configuration before, String hint) {
    return new RequestException(
        ErrorCode.NOT_FOUND,
        "node "
            + node
            + " is not a member; the members are "
            + RequestException.list(before.members()),
        hint);
  }
}
