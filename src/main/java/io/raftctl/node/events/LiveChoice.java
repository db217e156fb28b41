package io.raftctl.node.events;

import io.raftctl.node.events.NodeState.Timeout;
import io.raftctl.raft.Message;
import io.raftctl.raft.NodeId;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/// Chooses the events of a real node: all votes, and as many other ones as a person can follow.
///
/// On a quiet node a viewer gets everything. A busy node reports a few messages, entries and states
/// a second, and so costs little. A recording gets few heartbeats, which are most events of an idle
/// node. Without readers nothing is chosen.
final class LiveChoice implements EventChoice {
  private static final int MESSAGES_MAX = 20;

  /// The limit for heartbeats if the node is busy, or if the events are only recorded.
  private static final int HEARTBEATS_FEW = 4;

  private static final long BUSY_MICROS = 1_000_000;

  private final BooleanSupplier hasReaders;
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

  LiveChoice(BooleanSupplier hasReaders) {
    this.hasReaders = hasReaders;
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
    RateLimit limit = nowMicros < busyUntilMicros ? fewStates : states;
    return hasReaders.getAsBoolean() && limit.allows(nowMicros);
  }

  @Override
  public boolean takesTimeout(long nowMicros, Timeout reported) {
    return hasReaders.getAsBoolean()
        && (reportsFew(nowMicros) ? isEnding(reported, nowMicros) : states.allows(nowMicros));
  }

  /// Whether a reader would soon see the last reported timeout expire, although it was restarted.
  private static boolean isEnding(Timeout reported, long nowMicros) {
    return reported.dueMicros() > 0
        && reported.dueMicros() - nowMicros < reported.wholeMicros() / 3;
  }

  @Override
  public boolean takesEntry(long nowMicros, long index) {
    return hasReaders.getAsBoolean() && takes(entries, nowMicros, index);
  }

  /// Whether to report that a message is sent, or has arrived.
  ///
  /// @param peer the other node
  boolean takesMessage(long nowMicros, Message message, NodeId peer) {
    MessageSummary summary = hasReaders.getAsBoolean() ? MessageSummary.of(message, null) : null;
    if (summary == null) {
      return false;
    }
    LinkSamples link = links.computeIfAbsent(peer, _ -> new LinkSamples());
    int heartbeatsMax = reportsFew(nowMicros) ? HEARTBEATS_FEW : MESSAGES_MAX;
    return switch (summary.kind()) {
      case HEARTBEAT -> link.heartbeats.takes(nowMicros, summary.id(), heartbeatsMax);
      case ENTRIES -> takes(link.entries, nowMicros, summary.id());
      case ACCEPTED -> takes(link.accepted, nowMicros, summary.id());
      case REJECTED, SNAPSHOT, REPAIR -> takes(link.others, nowMicros, summary.id());
      case PRE_VOTE_REQUEST, PRE_VOTE, VOTE_REQUEST, VOTE, TRANSFER -> true;
    };
  }

  private boolean takes(Sample sample, long nowMicros, long id) {
    boolean isChosen = sample.takes(nowMicros, id, MESSAGES_MAX);
    if (sample.isAbove(MESSAGES_MAX)) {
      busyUntilMicros = nowMicros + BUSY_MICROS;
    }
    return isChosen;
  }
}
