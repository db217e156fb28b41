package io.raftctl.lab.simulation.invariants;

import io.raftctl.store.request.KeyRange;
import java.util.function.Supplier;

/// Checks where one watch begins, and why it ends. [StoreHistory#checkEvents] checks its events.
public final class WatchCheck {
  private final Supplier<StoreHistory> history;
  private final KeyRange keys;

  /// The beginning of the watch on its newest connection.
  private Start start = new Start(0);

  /// A node has compacted up to this revision while it served the watch undisturbed.
  private long reached;

  /// The revision with which a node confirms a watch. A watch without a first revision reports the
  /// changes after it.
  public static final class Start {
    private final long least;
    private long confirmed;
    private long write = Long.MAX_VALUE;

    private Start(long least) {
      this.least = least;
    }

    /// The client has sent a write to the same node right after its request for the watch.
    public void precedes(long revision) {
      write = revision;
      check();
    }

    private void check() {
      Violation.unless(
          confirmed < write,
          "watch start: it begins after revision %d, but a write that was sent after it has %d",
          confirmed,
          write);
    }
  }

  /// @param history gives the history with all entries that any node has applied
  public WatchCheck(Supplier<StoreHistory> history, KeyRange keys) {
    this.history = history;
    this.keys = keys;
  }

  /// The client asks a node for the watch.
  ///
  /// @param least the revision that the confirmation must have at least
  public Start requested(long least) {
    start = new Start(least);
    return start;
  }

  /// The node has confirmed the watch. A revision that no node has yet would hide later writes.
  public void created(long revision) {
    long newest = history.get().model().revision();
    Violation.unless(
        start.least <= revision && revision <= newest,
        "watch start: it is confirmed with revision %d, and not with one from %d to %d",
        revision,
        start.least,
        newest);
    start.confirmed = revision;
    start.check();
  }

  /// The watch was undisturbed for a while after its node had compacted up to this revision.
  public void reached(long oldest) {
    reached = Math.max(reached, oldest);
  }

  /// A compaction has ended the watch. That is right if it has lost an event, or if it was
  /// disconnected or disturbed during the compaction, and so cannot know.
  ///
  /// @param next the first revision that the watch has not reported
  /// @param oldest the first revision that the node can report
  /// @param wasServed whether the connection on which it ended was undisturbed
  public void ended(long next, long oldest, boolean wasServed) {
    Violation.unless(
        history.get().hasEvents(next, oldest - 1, keys) || (!wasServed && next >= reached),
        "watch end: it ended at revision %d, but its node served it, and no event before %d is"
            + " lost",
        next,
        oldest);
  }
}
