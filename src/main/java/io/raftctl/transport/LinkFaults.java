package io.raftctl.transport;

import io.raftctl.raft.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;

/// The links that are cut at this node, and the delay of its messages. The core does not know about
/// them: the transport checks them before it sends a message to a peer and before it delivers one
/// from a peer. So a cut also affects open connections.
///
/// Any thread may read and change them. While no link is cut, a check costs one volatile read. The
/// cuts are kept in memory only, so a restart restores all links.
public final class LinkFaults {
  private final NodeId self;
  private volatile Cuts cuts = Cuts.NONE;
  private volatile Duration delay = Duration.ZERO;

  /// @param everything whether all links of the node are cut
  /// @param links single directions that are cut in addition, in order
  private record Cuts(boolean everything, List<Link> links) {
    static final Cuts NONE = new Cuts(false, List.of());
  }

  public LinkFaults(NodeId self) {
    this.self = self;
  }

  /// Whether every link of this node is cut, both ways.
  public boolean blocked() {
    return cuts.everything;
  }

  /// The single directions that are cut, in order.
  public List<Link> links() {
    return cuts.links;
  }

  /// Whether a message from this node to `peer` must not leave.
  public boolean cutsTo(NodeId peer) {
    Cuts now = cuts;
    return now.everything
        || (!now.links.isEmpty() && now.links.stream().anyMatch(link -> link.to().equals(peer)));
  }

  /// Whether a message from `peer` must not be delivered here.
  public boolean cutsFrom(NodeId peer) {
    Cuts now = cuts;
    return now.everything
        || (!now.links.isEmpty() && now.links.stream().anyMatch(link -> link.from().equals(peer)));
  }

  /// Cuts every link of this node, both ways.
  public synchronized void block() {
    cuts = new Cuts(true, cuts.links);
  }

  /// Restores all links of this node.
  public synchronized void unblock() {
    cuts = Cuts.NONE;
  }

  /// Ends [#block()]. Single directions stay cut.
  public synchronized void endBlock() {
    cuts = new Cuts(false, cuts.links);
  }

  /// The time for which this node holds back each message that it sends.
  public Duration delay() {
    return delay;
  }

  public void delay(Duration time) {
    delay = time;
  }

  /// Cuts one direction of one link.
  ///
  /// @throws IllegalArgumentException if the link does not begin or end at this node
  public synchronized void block(Link link) {
    cuts = new Cuts(cuts.everything, changed(link, true));
  }

  /// Restores one direction of one link. It stays cut while all links of this node are cut.
  ///
  /// @throws IllegalArgumentException if the link does not begin or end at this node
  public synchronized void unblock(Link link) {
    cuts = new Cuts(cuts.everything, changed(link, false));
  }

  private List<Link> changed(Link link, boolean cut) {
    if (!link.touches(self)) {
      throw new IllegalArgumentException("node " + self + " is not an end of the link " + link);
    }
    TreeSet<Link> links = new TreeSet<>(cuts.links);
    if (cut) {
      links.add(link);
    } else {
      links.remove(link);
    }
    return List.copyOf(links);
  }
}
