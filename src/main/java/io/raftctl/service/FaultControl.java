package io.raftctl.service;

import io.raftctl.api.ErrorCode;
import io.raftctl.raft.NodeId;
import io.raftctl.server.fault.MachineFaults;
import io.raftctl.server.packets.PacketFilter;
import io.raftctl.server.packets.PacketFilterException;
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
  public MachineFaults machine() throws RequestException {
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

  /// The peers whose packets still pass although this node is blocked.
  public List<NodeId> undropped() {
    return packets == null ? List.of() : packets.unfiltered();
  }

  public List<Link> links() {
    return faults.links();
  }

  /// The number of messages that were dropped since the start because their link was cut.
  public long dropped() {
    return traffic.droppedByFault.sum();
  }

  /// Refuses requests if the node was started without `--faults`.
  public void requireAllowed() throws RequestException {
    if (!allowed) {
      throw new RequestException(
          ErrorCode.DENIED,
          "node " + self + " was started without --faults",
          "restart it with this option to allow faults");
    }
  }

  /// Cuts every link of this node. May wait for the program that changes the packet filter.
  public synchronized void block() throws RequestException {
    requireAllowed();
    if (packets != null) {
      try {
        packets.block();
      } catch (PacketFilterException e) {
        throw refused(e);
      }
    }
    faults.block();
  }

  /// Heals all links of this node. May wait as [#block()] does. If it fails, the node stays
  /// blocked.
  public synchronized void unblock() throws RequestException {
    requireAllowed();
    if (packets != null) {
      try {
        packets.unblock();
      } catch (PacketFilterException e) {
        throw refused(e);
      }
    }
    faults.unblock();
  }

  public void block(Link link) throws RequestException {
    requireAllowed();
    requireOurs(link);
    faults.block(link);
  }

  public void unblock(Link link) throws RequestException {
    requireAllowed();
    requireOurs(link);
    faults.unblock(link);
  }

  private void requireOurs(Link link) throws RequestException {
    for (NodeId end : List.of(link.from(), link.to())) {
      if (!members.contains(end)) {
        throw RequestException.noNode(end.value(), members);
      }
    }
    if (!link.touches(self)) {
      throw RequestException.invalid("node " + self + " is not an end of the link " + link);
    }
  }

  private static RequestException refused(PacketFilterException e) {
    ErrorCode code = e.denied() ? ErrorCode.DENIED : ErrorCode.UNAVAILABLE;
    return new RequestException(code, String.valueOf(e.getMessage()), e.hint());
  }
}
