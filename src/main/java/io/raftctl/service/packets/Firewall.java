package io.raftctl.service.packets;

import java.net.InetAddress;
import java.util.List;

/// A way to drop packets.
sealed interface Firewall permits NftFirewall, IptablesFirewall {
  /// Drops all packets to and from these peers and no others. Packets of this node's TCP port
  /// `adminPort` still pass. A peer that stays blocked is never reachable during a change. If the
  /// change fails, the old rules remain, except that iptables may have changed those for IPv4.
  ///
  /// @param name the table or chain for the rules, which contains nothing else
  void block(String name, List<InetAddress> peers, int adminPort);

  /// Removes exactly the rules that [#block] added, if there are any. If this fails, some of them
  /// may be gone.
  void release(String name);
}
