package io.raftctl.service.admin;

import io.raftctl.api.BlockedLinks;
import io.raftctl.api.ErrorCode;
import io.raftctl.raft.NodeId;
import io.raftctl.service.RequestException;
import io.raftctl.service.fault.MachineFaults;
import io.raftctl.service.packets.PacketFilter;
import io.raftctl.service.packets.PacketFilterException;
import io.raftctl.transport.Link;
import io.raftctl.transport.LinkFaults;
import io.raftctl.transport.MessageCounts;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Injects faults into this node on request. Links are cut inside the process, and also by dropping
/// network packets if the node was started with `--packets`.
///
/// A block of packets cuts the links inside the process, too. A peer may appear, move, or get
/// another address later, and nothing may reach it before its packets are dropped.
///
/// Single directions are cut only inside the process. A connection needs packets both ways, so
/// dropping the packets of one direction would cut the other one, too.
public final class FaultControl {
  private final NodeId self;
  private final Set<NodeId> members;
  private final boolean allowed;
  private final LinkFaults faults;
  private final @Nullable PacketFilter packets;
  private final @Nullable MachineFaults machine;
  private final MessageCounts traffic;

  /// @param allowed whether the node was started with `--faults`
  /// @param packets drops network packets, or null
  /// @param machine the faults of the disk and the clock; null if they cannot be injected
  /// @param traffic counts the messages that cut links have dropped
  public FaultControl(
      NodeId self,
      Set<NodeId> members,
      boolean allowed,
      LinkFaults faults,
      @Nullable PacketFilter packets,
      @Nullable MachineFaults machine,
      MessageCounts traffic) {
    this.self = self;
    this.members = members;
    this.allowed = allowed;
    this.faults = faults;
    this.packets = packets;
    this.machine = machine;
    this.traffic = traffic;
  }

  /// The faults of this node's disk and clock.
  public MachineFaults machine() {
    requireAllowed();
    if (machine == null) {
      throw new RequestException(
          ErrorCode.DENIED,
          "node " + self + " cannot inject faults into its disk and its clock",
          "cut its links instead");
    }
    return machine;
  }

  public boolean blocked() {
    return faults.blocked();
  }

  /// Whether nothing from this node may reach `peer`, because the link is cut.
  public boolean cutsTo(NodeId peer) {
    return faults.cutsTo(peer);
  }

  /// Whether the network packets between this node and its peers are dropped.
  public boolean dropsPackets() {
    return packets != null && faults.blocked();
  }

  public BlockedLinks blockedLinks() {
    return new BlockedLinks(
        faults.blocked(),
        faults.links().stream().map(Link::toString).toList(),
        packets == null ? List.of() : ServedNode.texts(packets.unfiltered()));
  }

  /// The number of messages that were dropped since the start because their link was cut.
  public long dropped() {
    return traffic.droppedByFault.sum();
  }

  /// Refuses requests if the node was started without `--faults`.
  public void requireAllowed() {
    if (!allowed) {
      throw new RequestException(
          ErrorCode.DENIED,
          "node " + self + " was started without --faults",
          "restart it with this option to allow faults");
    }
  }

  /// Cuts or heals links. It may wait for the program that changes the packet filter. If that
  /// program fails, the links stay as they are.
  ///
  /// @param link one direction, or null for all links of this node
  public synchronized BlockedLinks change(@Nullable Link link, boolean cuts) {
    requireAllowed();
    if (link != null) {
      requireOurs(link);
      if (cuts) {
        faults.block(link);
      } else {
        faults.unblock(link);
      }
    } else if (cuts) {
      filterPackets(true);
      faults.block();
    } else {
      filterPackets(false);
      faults.unblock();
    }
    return blockedLinks();
  }

  private void filterPackets(boolean drops) {
    try {
      if (packets != null && drops) {
        packets.block();
      } else if (packets != null) {
        packets.unblock();
      }
    } catch (PacketFilterException e) {
      ErrorCode code = e.denied() ? ErrorCode.DENIED : ErrorCode.UNAVAILABLE;
      throw new RequestException(code, String.valueOf(e.getMessage()), e.hint());
    }
  }

  private void requireOurs(Link link) {
    for (NodeId end : List.of(link.from(), link.to())) {
      if (!members.contains(end)) {
        throw RequestException.noNode(end.value(), members);
      }
    }
    if (!link.touches(self)) {
      throw RequestException.invalid("node " + self + " is not an end of the link " + link);
    }
  }
}
