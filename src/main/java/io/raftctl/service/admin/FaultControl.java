package io.raftctl.service.admin;

import io.raftctl.api.BlockedLinks;
import io.raftctl.api.Deadline;
import io.raftctl.api.ErrorCode;
import io.raftctl.raft.NodeId;
import io.raftctl.service.Blocking;
import io.raftctl.service.RequestException;
import io.raftctl.service.fault.MachineFaults;
import io.raftctl.service.packets.PacketFilter;
import io.raftctl.transport.Link;
import io.raftctl.transport.LinkFaults;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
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
///
/// A fault with a time ends by a timer of this node, so it ends even if nobody reaches the node.
/// The timer ends only its own fault: a link stays cut while any cut of it lasts.
public final class FaultControl {
  private final NodeId self;
  private final Set<NodeId> members;
  private final boolean allowed;
  private final LinkFaults faults;
  private final @Nullable PacketFilter packets;
  private final @Nullable MachineFaults machine;

  // The faults in force, oldest first. Guarded by this.
  private final Set<Cut> cutsInForce = new LinkedHashSet<>();
  private final List<Delay> delays = new ArrayList<>();

  /// @param link null for all links
  /// @param end null if the cut lasts until it is healed
  private record Cut(@Nullable Link link, @Nullable Deadline end) {}

  private record Delay(Duration by, @Nullable Deadline end) {}

  /// @param allowed whether the node was started with `--faults`
  /// @param packets drops network packets, or null
  /// @param machine the faults of the disk and the clock; null if they cannot be injected
  public FaultControl(
      NodeId self,
      Set<NodeId> members,
      boolean allowed,
      LinkFaults faults,
      @Nullable PacketFilter packets,
      @Nullable MachineFaults machine) {
    this.self = self;
    this.members = members;
    this.allowed = allowed;
    this.faults = faults;
    this.packets = packets;
    this.machine = machine;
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
        packets == null ? List.of() : LocalMember.texts(packets.unfiltered()));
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
    if (cuts) {
      cutsInForce.add(new Cut(link, null));
    } else {
      cutsInForce.removeIf(cut -> link == null || link.equals(cut.link));
    }
    return blockedLinks();
  }

  /// Cuts links as [#change] does, for this time.
  public synchronized BlockedLinks cutFor(@Nullable Link link, Duration time) {
    Cut lasting = new Cut(link, null);
    boolean wasCut = cutsInForce.contains(lasting);
    BlockedLinks now = change(link, true);
    if (!wasCut) {
      cutsInForce.remove(lasting);
    }
    Cut timed = new Cut(link, Deadline.after(time));
    cutsInForce.add(timed);
    after(time, () -> end(timed));
    return now;
  }

  private synchronized void end(Cut cut) {
    if (!cutsInForce.remove(cut)
        || cutsInForce.stream().anyMatch(it -> Objects.equals(it.link, cut.link))) {
      return;
    }
    if (cut.link != null) {
      faults.unblock(cut.link);
    } else {
      filterPackets(false);
      faults.endBlock();
    }
  }

  /// Delays the messages that this node sends. The newest delay in force counts.
  ///
  /// @param time null to replace all earlier delays for good
  public synchronized void delay(Duration by, @Nullable Duration time) {
    requireAllowed();
    Delay delay = new Delay(by, time == null ? null : Deadline.after(time));
    if (time == null) {
      delays.clear();
    } else {
      after(time, () -> end(delay));
    }
    delays.add(delay);
    faults.delay(by);
  }

  private synchronized void end(Delay delay) {
    delays.remove(delay);
    faults.delay(delays.isEmpty() ? Duration.ZERO : delays.getLast().by);
  }

  private static void after(Duration time, Runnable end) {
    var _ =
        Blocking.start(() -> {
          Thread.sleep(time);
          end.run();
          return true;
        });
  }

  private void filterPackets(boolean drops) {
    if (packets != null && drops) {
      packets.block();
    } else if (packets != null) {
      packets.unblock();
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
