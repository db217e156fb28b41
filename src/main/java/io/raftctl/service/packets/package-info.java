/// Drops network packets to cut a node off, if the process has the right to do so (NET_ADMIN in
/// containers).
///
/// ```
///   HostAddresses --> FilteredHosts --> PacketFilter --+--> NftFirewall -------+--> FilterCommand
///                                                      +--> IptablesFirewall --+
/// ```
///
/// Read [PacketFilter] first. Each change is one transaction of nft or iptables, so neither a
/// failure nor a change of the peers opens a blocked link.
@NullMarked
package io.raftctl.service.packets;

import org.jspecify.annotations.NullMarked;
