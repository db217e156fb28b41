package io.raftctl.server.etcd;

import io.raftctl.api.Address;
import io.raftctl.api.NewNodeId;
import io.raftctl.api.NodeReport;
import io.raftctl.raft.NodeId;
import io.raftctl.service.admin.MemberAttributes;
import io.raftctl.service.admin.Peers;
import io.raftctl.service.admin.ServedNode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/// The names and client URLs of the members. Each member reports its own, and a member that does
/// not answer keeps those of its last answer. Any thread may call.
public final class KnownAttributes {
  private final ServedNode served;
  private final Peers peers;
  private final String scheme;
  private final ConcurrentMap<NodeId, MemberAttributes> reported = new ConcurrentHashMap<>();
  private final ConcurrentMap<NodeId, CompletableFuture<Void>> questions =
      new ConcurrentHashMap<>();

  /// @param scheme the scheme of the nodes' addresses, `http` or `https`
  public KnownAttributes(ServedNode served, Peers peers, String scheme) {
    this.served = served;
    this.peers = peers;
    this.scheme = scheme;
  }

  /// Asks all members again. Unless [#hasOneAddress] is true, waits for members that have never
  /// answered, because clients need their URLs. The others may take longer than this call.
  void refresh() {
    List<CompletableFuture<Void>> awaited = new ArrayList<>();
    for (NodeId node : served.members().keySet()) {
      if (!node.equals(served.id())) {
        CompletableFuture<Void> question = questions.computeIfAbsent(node, this::ask);
        if (!reported.containsKey(node) && !hasOneAddress()) {
          awaited.add(question);
        }
      }
    }
    awaited.forEach(CompletableFuture::join);
  }

  private CompletableFuture<Void> ask(NodeId node) {
    return CompletableFuture.runAsync(
        () -> {
          NodeReport answer = peers.status(node).report();
          if (answer != null) {
            reported.put(
                node, new MemberAttributes(answer.details().name(), answer.details().clientUrls()));
          }
          questions.remove(node);
        },
        task -> Thread.ofVirtual().name("attributes").start(task));
  }

  /// Whether this node has one address for clients and nodes. If so, the same is assumed of members
  /// that have not answered.
  private boolean hasOneAddress() {
    return served.attributes().get().equals(MemberAttributes.NONE);
  }

  /// The attributes of a member. As in etcd, an added member has no name until it has started.
  MemberAttributes of(NodeId node) {
    MemberAttributes last =
        node.equals(served.id()) ? served.attributes().get() : reported.get(node);
    if (last == null && !hasOneAddress()) {
      boolean wasAdded = NewNodeId.isPossible(node.value());
      return new MemberAttributes(wasAdded ? "" : node.value(), List.of());
    }
    if (last != null && !last.equals(MemberAttributes.NONE)) {
      return last;
    }
    Address address = served.addressOf(node);
    return new MemberAttributes(
        node.value(), address == null ? List.of() : List.of(scheme + "://" + address));
  }
}
