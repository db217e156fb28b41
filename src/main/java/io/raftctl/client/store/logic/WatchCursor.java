package io.raftctl.client.store.logic;

import java.time.Duration;

/// The position of a watch that moves from one connection to the next. It reports each change once
/// and in order. None is missing, except compacted ones if the caller allows that.
///
/// Each connection asks for the changes from [#next] on, for regular progress reports, and for one
/// report at once. Nodes also send a report after each compaction that comes near the next
/// revision, so a watch of quiet keys can continue too.
///
/// A connection is replaced after a time without news. A host that is down does not close its
/// connections, and a node that is cut off has no news. The old connection stays open until the new
/// one has replied, because the next revision may be compacted meanwhile.
public final class WatchCursor {
  /// The next thing to do.
  public enum Step {
    /// Read the next reply of the current connection.
    READ,
    /// Report the reply, and close the old connection.
    REPORT,
    /// The same, and then [#REPLACE].
    REPORT_AND_REPLACE,
    /// Close the old connection. The current one becomes the old one, and a new one is opened.
    REPLACE,
    /// Close the current connection, and read the old one again.
    RETURN,
    /// Close both connections, and open a new one.
    RESTART,
    /// Close the current connection, and count its node as failed.
    FAIL,
    /// End the watch, because changes are missing.
    LOST
  }

  private static final long SILENCE_MILLIS_MIN = 1000;
  private static final long SILENCE_MILLIS_MAX = 10_000;

  private final boolean skipsCompacted;
  private final Duration silenceMax;
  private long next;

  /// Whether the current connection has shown that its node serves the watch.
  private boolean served;

  private boolean hasOldConnection;

  /// The value of `next` when the watch last returned to an old connection, or 0.
  private long returnedAt;

  /// The time at which the connection is replaced, unless it has news before.
  private long replaceAtNanos;

  /// @param from the first revision to report; 0 to begin with the next change
  /// @param skipsCompacted whether to continue with the oldest revision that is left if the next
  ///   one was compacted
  /// @param timeout the client's time limit of a request
  public WatchCursor(long from, boolean skipsCompacted, Duration timeout) {
    this.next = from;
    this.skipsCompacted = skipsCompacted;
    this.silenceMax =
        Duration.ofMillis(Math.clamp(timeout.toMillis(), SILENCE_MILLIS_MIN, SILENCE_MILLIS_MAX));
  }

  /// The next revision to report; 0 until a node has named the newest one.
  public long next() {
    return next;
  }

  /// The time without a reply after which [#silent] is due.
  public Duration silenceMax() {
    return silenceMax;
  }

  /// A new connection has become the current one.
  public void opened(long nowNanos) {
    served = false;
    replaceAtNanos = nowNanos + silenceMax.toNanos();
  }

  /// The node confirms the watch, and has this revision.
  public Step created(long revision, long nowNanos) {
    if (next == 0) {
      return progressed(revision, nowNanos);
    }
    // Changes up to this revision may still follow. But a node reports nothing more until its store
    // has reached the next revision.
    served = next > revision + 1;
    return Step.READ;
  }

  /// The node has sent all changes up to this revision, with or without events.
  public Step progressed(long revision, long nowNanos) {
    served = true;
    if (revision >= next) {
      next = revision + 1;
      replaceAtNanos = nowNanos + silenceMax.toNanos();
    }
    hasOldConnection = replaceAtNanos - nowNanos <= 0;
    return hasOldConnection ? Step.REPORT_AND_REPLACE : Step.REPORT;
  }

  /// The node has ended the watch, because its history begins with this revision.
  public Step compacted(long oldest) {
    boolean returns = hasOldConnection && next != returnedAt;
    hasOldConnection = false;
    if (returns) {
      // The old watch was open during the compaction, so its node is about to report its progress.
      returnedAt = next;
      served = false;
      return Step.RETURN;
    }
    if (!skipsCompacted) {
      return Step.LOST;
    }
    next = oldest;
    return Step.RESTART;
  }

  /// The current connection has sent nothing for [#silenceMax].
  public Step silent() {
    hasOldConnection |= served;
    return served ? Step.REPLACE : Step.FAIL;
  }
}
