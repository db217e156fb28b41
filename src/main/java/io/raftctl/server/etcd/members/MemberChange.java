package io.raftctl.server.etcd.members;

import io.raftctl.api.Address;
import io.raftctl.api.EtcdError;
import io.raftctl.api.NewNodeId;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.Configuration;
import io.raftctl.server.etcd.EtcdIds;
import io.raftctl.service.RequestException;
import io.raftctl.service.admin.LocalMember;
import io.raftctl.service.admin.MemberRequest;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.stream.Stream;

/// Converts the changes of members in etcd's protocol. All methods throw [RequestException] if etcd
/// would refuse the change.
final class MemberChange {
  private final Configuration members;
  private final SortedMap<NodeId, Address> addresses;

  MemberChange(LocalMember served) {
    this.members = served.node().status().members();
    this.addresses = served.members();
  }

  /// As in etcd, the number of learners is limited. New voters do not count, although they are
  /// learners until they have the log.
  MemberRequest add(NodeId node, List<String> urls, boolean learner, int learnersMax) {
    if (learner
        && members.learners().stream().filter(members::staysLearner).count() >= learnersMax) {
      throw new RequestException(EtcdError.TOO_MANY_LEARNERS);
    }
    return MemberRequest.of(
        Map.of(node.value(), freeAddress(urls).toString()), List.of(), List.of(), !learner);
  }

  /// The id of the next new member. In etcd's protocol, new members have no names yet.
  NodeId nextId() {
    return new NodeId(
        NewNodeId.next(
            Stream.concat(members.members().stream(), members.removed().stream())
                .map(NodeId::value)));
  }

  MemberRequest move(long id, List<String> urls) {
    NodeId node = member(id);
    Address address = address(urls);
    Address known = addresses.get(node);
    boolean same = known != null && known.isSameAs(address);
    return MemberRequest.of(
        Map.of(node.value(), (same ? address : freeAddress(urls)).toString()),
        List.of(),
        List.of(),
        false);
  }

  MemberRequest promote(long id) {
    NodeId node = member(id);
    if (!members.learners().contains(node)) {
      throw new RequestException(EtcdError.NOT_A_LEARNER);
    }
    return MemberRequest.of(Map.of(), List.of(node.value()), List.of(), false);
  }

  MemberRequest remove(long id) {
    return MemberRequest.of(Map.of(), List.of(), List.of(member(id).value()), false);
  }

  private NodeId member(long id) {
    return members.members().stream()
        .filter(node -> EtcdIds.ofMember(node) == id)
        .findFirst()
        .orElseThrow(() -> new RequestException(EtcdError.MEMBER_NOT_FOUND));
  }

  private Address freeAddress(List<String> urls) {
    Address address = address(urls);
    if (addresses.values().stream().anyMatch(address::isSameAs)) {
      throw new RequestException(EtcdError.MEMBER_URLS_EXIST);
    }
    return address;
  }

  /// The other nodes know one address of a node, so only the first URL counts.
  private static Address address(List<String> urls) {
    try {
      URI url = URI.create(urls.isEmpty() ? "" : urls.getFirst());
      if (List.of("http", "https").contains(String.valueOf(url.getScheme()))) {
        return Address.parseNew(String.valueOf(url.getAuthority()));
      }
    } catch (IllegalArgumentException e) {
      // The error is the same as for a wrong scheme.
    }
    throw new RequestException(EtcdError.MEMBER_URLS_INVALID);
  }
}
