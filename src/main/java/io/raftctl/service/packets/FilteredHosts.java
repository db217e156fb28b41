package io.raftctl.service.packets;

import io.raftctl.raft.NodeId;
import io.raftctl.service.packets.PacketFilter.Peer;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// The hosts whose packets are to be dropped, after their names were resolved.
///
/// @param remote the addresses on other machines, whose packets are dropped, by their text
/// @param local peers at addresses of this machine, with these addresses; an address that only the
///   peer itself has reported does not count
/// @param unknown peers whose names cannot be resolved, with these names
record FilteredHosts(
    SortedMap<String, PeerHost> remote,
    SortedMap<NodeId, String> local,
    SortedMap<NodeId, String> unknown) {
  /// An address, and the peer at that address.
  record PeerHost(InetAddress address, NodeId peer) {}

  static FilteredHosts of(Collection<Peer> peers, HostAddresses names) {
    FilteredHosts targets = new FilteredHosts(new TreeMap<>(), new TreeMap<>(), new TreeMap<>());
    for (Peer peer : peers) {
      String host = peer.address().host();
      List<InetAddress> found = names.of(host);
      if (found.isEmpty()) {
        targets.unknown.put(peer.id(), host);
      }
      for (InetAddress address : found) {
        String text = address.getHostAddress();
        if (!isLocal(address)) {
          targets.remote.put(text, new PeerHost(address, peer.id()));
        } else if (peer.certain()) {
          targets.local.put(peer.id(), text);
        }
      }
    }
    return targets;
  }

  List<InetAddress> addresses() {
    return remote.values().stream().map(PeerHost::address).toList();
  }

  /// The peers whose packets still pass, with the reason.
  ///
  /// @param dropped the addresses whose packets are dropped
  SortedMap<NodeId, String> open(Collection<InetAddress> dropped) {
    TreeMap<NodeId, String> open = new TreeMap<>();
    remote.forEach((text, target) -> {
      if (!dropped.contains(target.address())) {
        open.put(target.peer(), text + " cannot be blocked");
      }
    });
    local.forEach((peer, text) -> open.put(peer, text + " is an address of this machine"));
    unknown.forEach((peer, host) -> open.put(peer, "the name " + host + " cannot be resolved"));
    return open;
  }

  private static boolean isLocal(InetAddress address) {
    try {
      return address.isLoopbackAddress()
          || address.isAnyLocalAddress()
          || NetworkInterface.getByInetAddress(address) != null;
    } catch (SocketException e) {
      return false;
    }
  }
}
