package io.raftctl.transport;

import io.raftctl.api.Latencies;
import io.raftctl.health.LinkFailure;
import io.raftctl.raft.NodeId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// Counts the messages between this node and its peers since the start. Any thread may count and
/// read.
public final class MessageCounts {
  /// The counts for one peer.
  ///
  /// @param failures connections that broke, or could not be opened
  public record OfPeer(
      LongAdder sentBytes,
      LongAdder receivedBytes,
      LongAdder failures,
      Latencies roundTrips,
      PeerHistory history) {}

  private final Map<NodeId, OfPeer> peers = new ConcurrentHashMap<>();

  /// Sent messages.
  private final LongAdder sent = new LongAdder();

  /// Messages that were delivered to this node.
  private final LongAdder received = new LongAdder();

  /// Messages that were dropped because the link was cut on purpose.
  private final LongAdder droppedByFault = new LongAdder();

  /// Messages that were dropped because the peer was unreachable or too slow.
  private final LongAdder droppedByQueue = new LongAdder();

  /// The round trip times to the peers.
  private final RoundTrips roundTrips = new RoundTrips();

  private final PeerClocks clocks = new PeerClocks();

  /// The reason why each peer has not answered the last attempt to reach it.
  private final Map<NodeId, LinkFailure> linkFailures = new ConcurrentHashMap<>();

  /// Streams that this node refused, such as from another cluster, from a removed node, to a wrong
  /// address, or with a malformed message.
  private final LongAdder refused = new LongAdder();

  private final CorruptMessages corruptMessages = new CorruptMessages();

  public CorruptMessages corruptMessages() {
    return corruptMessages;
  }

  public LongAdder sent() {
    return sent;
  }

  public LongAdder received() {
    return received;
  }

  public LongAdder droppedByFault() {
    return droppedByFault;
  }

  public LongAdder droppedByQueue() {
    return droppedByQueue;
  }

  public RoundTrips roundTrips() {
    return roundTrips;
  }

  public PeerClocks clocks() {
    return clocks;
  }

  public void linkFailed(NodeId peer, LinkFailure failure) {
    linkFailures.put(peer, failure);
    clocks.forget(peer);
  }

  public void linkWorks(NodeId peer) {
    linkFailures.remove(peer);
  }

  public @Nullable LinkFailure linkFailure(NodeId peer) {
    return linkFailures.get(peer);
  }

  public LongAdder refused() {
    return refused;
  }

  public OfPeer of(NodeId peer) {
    return peers.computeIfAbsent(
        peer,
        _ ->
            new OfPeer(
                new LongAdder(),
                new LongAdder(),
                new LongAdder(),
                new Latencies(),
                new PeerHistory()));
  }
}
