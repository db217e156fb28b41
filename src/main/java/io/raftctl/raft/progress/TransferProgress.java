package io.raftctl.raft.progress;

/// The progress of sending a snapshot to a peer.
///
/// The peer accepts parts only in order, and answers each with the length that it has. If answers
/// stop, the parts after the last answered one are sent again, the first of them alone until the
/// peer answers. A peer that has lost stored parts reports a shorter length, and gets them again in
/// the same way.
public final class TransferProgress {
  /// The largest number of doublings of the timeout.
  private static final int DOUBLINGS_MAX = 4;

  private final long bytes;

  /// The length that the peer is known to have.
  private long stored;

  /// The length that the peer has last reported. It is less than `stored` if answers have overtaken
  /// each other, or if the peer has lost a part.
  private long reported;

  /// The greatest length that the peer has ever reported; not counting those before it first lost
  /// all parts.
  private long reportedMax;

  /// Whether the peer has lost all parts before, as when it finds the snapshot damaged.
  private boolean restarted;

  /// The next byte to send.
  private long next;

  /// Whether to send only one part at a time until the peer answers.
  private boolean probing = true;

  private int quietTicks;
  private int doublings;

  /// @param bytes the length of the snapshot
  public TransferProgress(long bytes) {
    this.bytes = bytes;
  }

  /// The beginning of the next part. At the end of the snapshot the part is empty, and asks whether
  /// the peer has installed the snapshot.
  public long next() {
    return next;
  }

  /// Whether a part may be sent now.
  ///
  /// @param inflightBytesMax the most bytes that may be sent and not yet answered
  public boolean maySend(long inflightBytesMax) {
    return next < bytes && (next == stored || (!probing && next - stored < inflightBytesMax));
  }

  /// Whether to ask the peer if it has installed the snapshot: it has the whole snapshot, and has
  /// not answered for a while.
  public boolean mayAsk() {
    return stored == bytes && probing && quietTicks == 0;
  }

  /// Notes that a part was sent.
  public void sent(long length) {
    next += length;
    quietTicks = Math.max(1, quietTicks);
  }

  /// Notes the length that the peer reports.
  ///
  /// @return whether the peer has more than ever before. If it has lost all parts, they are
  ///   progress a second time, but not a third time: it may lose them each time
  public boolean stored(long position) {
    reported = Math.min(position, bytes);
    if (reported > stored) {
      stored = reported;
      next = Math.max(next, stored);
      probing = false;
      quietTicks = 1;
      doublings = 0;
    }
    if (reported == 0 && reportedMax > 0 && !restarted) {
      restarted = true;
      reportedMax = 0;
    }
    boolean isProgress = reported > reportedMax;
    reportedMax = Math.max(reportedMax, reported);
    return isProgress;
  }

  /// Called once a tick.
  ///
  /// @param timeoutTicks the ticks to wait for an answer
  public void tick(int timeoutTicks) {
    quietTicks++;
    if (quietTicks > timeoutTicks << doublings) {
      doublings = Math.min(doublings + 1, DOUBLINGS_MAX);
      probeAgain();
    }
  }

  /// Called when a silent peer answers again. It may have been down for all parts so far.
  void peerHasReturned() {
    doublings = 0;
    probeAgain();
  }

  private void probeAgain() {
    quietTicks = 0;
    probing = true;
    stored = reported;
    next = stored;
  }
}
