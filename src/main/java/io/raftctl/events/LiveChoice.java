package io.raftctl.events;

import io.raftctl.events.NodeState.Timeout;
import io.raftctl.raft.Message;
import io.raftctl.raft.NodeId;
import java.util.TreeMap;

/// Chooses the events of a real node: all votes, and as many other ones as a person can follow.
///
/// On a quiet node a viewer gets everything. A busy node reports a few messages, entries and states
/// a second, and so costs little. A recording gets few heartbeats, which are most events of an idle
/// node.
final class LiveChoice implements EventChoice {
  private static final int MESSAGES_MAX = 20;

  /// The limit for heartbeats if the node is busy, or if the events are only recorded.
  private static final int HEARTBEATS_FEW = 4;

  private static final long BUSY_MICROS = 1_000_000;

  private final RateLimit states = new RateLimit(25, 12);
  private final RateLimit fewStates = new RateLimit(3, 1);
  private final Sample entries = new Sample();
  private final TreeMap<NodeId, LinkSamples> links = new TreeMap<>();
  private boolean isViewed;
  private long busyUntilMicros;

  /// The messages between this node and a peer, in both directions.
  private static final class LinkSamples {
    final Sample heartbeats = new Sample();
    final Sample entries = new Sample();
    final Sample accepted = new Sample();
    final Sample others = new Sample();
  }

  /// @param isViewed whether people follow the events now; if not, the events are only recorded
  void setViewed(boolean isViewed) {
    this.isViewed = isViewed;
  }

  private boolean reportsFew(long nowMicros) {
    return !isViewed || nowMicros < busyUntilMicros;
  }

  @Override
  public boolean takesIndexes(long nowMicros) {
    return (nowMicros < busyUntilMicros ? fewStates : states).allows(nowMicros);
  }

  @Override
  public boolean takesTimeout(long nowMicros, Timeout reported) {
    return reportsFew(nowMicros) ? isEnding(reported, nowMicros) : states.allows(nowMicros);
  }

  /// Whether a reader would soon see the last reported timeout expire, although it was restarted.
  private static boolean isEnding(Timeout reported, long nowMicros) {
    return reported.dueMicros() > 0
        && reported.dueMicros() - nowMicros < reported.wholeMicros() / 3;
  }

  @Override
  public boolean takesEntry(long nowMicros, long index) {
    return takes(entries, nowMicros, index);
  }

  /// Whether to report that a message is sent, or has arrived.
  ///
  /// @param peer the other node
  boolean takesMessage(long nowMicros, Message message, NodeId peer) {
    return switch (message) {
      case Message.Heartbeat it ->
          link(peer)
              .heartbeats
              .takes(nowMicros, it.round(), reportsFew(nowMicros) ? HEARTBEATS_FEW : MESSAGES_MAX);
      case Message.AppendEntries it -> takes(link(peer).entries, nowMicros, it.lastMatch());
      case Message.AppendAccepted it -> takes(link(peer).accepted, nowMicros, it.heldIndex());
      case Message.AppendRejected it -> takes(link(peer).others, nowMicros, it.previous().index());
      case Message.WithChunk it -> takes(link(peer).others, nowMicros, it.chunk().position());
      case Message.EntriesReply it ->
          !it.entries().isEmpty()
              && takes(link(peer).others, nowMicros, it.entries().getLast().index());
      case Message.FromCandidate _,
          Message.VoteReply _,
          Message.PreVoteReply _,
          Message.TimeoutNow _ ->
          true;
      default -> false; // Summaries leave these out.
    };
  }

  private LinkSamples link(NodeId peer) {
    LinkSamples known = links.get(peer);
    if (known == null) {
      known = new LinkSamples();
      links.put(peer, known);
    }
    return known;
  }

  private boolean takes(Sample sample, long nowMicros, long id) {
    boolean isChosen = sample.takes(nowMicros, id, MESSAGES_MAX);
    if (sample.isAbove(MESSAGES_MAX)) {
      busyUntilMicros = nowMicros + BUSY_MICROS;
    }
    return isChosen;
  }
}
