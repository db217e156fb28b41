package io.raftctl.node;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Whether the client of a request has given up: it has cancelled the call, closed its connection,
/// or passed its deadline. Any thread may call.
///
/// Such a client may already have written a newer value. So each place at which a request waits
/// checks this before the request leaves the node, whether for the leader or for the log.
public final class Cancellation {
  /// For the requests of the node itself.
  public static final Cancellation NEVER = new Cancellation();

  /// Limits the effect of [#expireIfTooClose] on clients with long deadlines.
  private static final long MARGIN_NANOS_MAX = Duration.ofMillis(500).toNanos();

  /// Null if the client has set no deadline.
  private final @Nullable LongSupplier clock;

  private final long deadlineNanos;
  private volatile long connectingNanos;
  private volatile boolean hasExpiredEarly;
  private volatile boolean isCancelled;
  private volatile boolean forbidsRetries;
  private volatile Runnable readConnection = () -> {};

  /// The work that is cancelled with the request; null while there is none. Guarded by this object.
  private @Nullable Set<CompletableFuture<?>> attached;

  /// For a client without a deadline.
  public Cancellation() {
    this.clock = null;
    this.deadlineNanos = 0;
  }

  /// For a client whose deadline is `timeout` from now.
  public Cancellation(LongSupplier clockNanos, Duration timeout) {
    this.clock = clockNanos;
    this.deadlineNanos = clockNanos.getAsLong() + timeout.toNanos();
  }

  /// Repeating it is safe.
  public void cancel() {
    Set<CompletableFuture<?>> ended;
    synchronized (this) {
      isCancelled = !equals(NEVER);
      ended = attached;
      attached = null;
    }
    if (ended != null) {
      ended.forEach(work -> work.cancel(true));
    }
  }

  /// @param read processes what has arrived on the client's connection
  public void refreshBy(Runnable read) {
    readConnection = read;
  }

  /// Looks for a cancellation that has arrived but is still unread. A node that is overloaded, or
  /// has just started, may read a socket only a few times a second. Only a task of the thread that
  /// serves the sockets may call this.
  public void refresh() {
    readConnection.run();
  }

  public boolean isCancelled() {
    return isCancelled || isPastDeadline();
  }

  public boolean isPastDeadline() {
    return hasExpiredEarly || (clock != null && clock.getAsLong() - deadlineNanos >= 0);
  }

  /// Notes that the request has waited for its connection. A proxy does not subtract that time from
  /// the timeout that it forwards.
  public void waitedForConnection(long nanos) {
    connectingNanos = nanos;
  }

  /// Treats the deadline as passed if it may pass before a write that is forwarded now reaches the
  /// leader. Such a write could overwrite the client's next one.
  ///
  /// An overloaded node sees only a part of a request's delay. The request has also waited in a
  /// queue of the system or the proxy, and waits again on its way out. So the margin is twice the
  /// delay that the node has seen.
  ///
  /// @param queuedNanos how long the write has waited to be sent
  public void expireIfTooClose(long queuedNanos) {
    long marginNanos = Math.min(2 * (connectingNanos + queuedNanos), MARGIN_NANOS_MAX);
    if (clock != null && deadlineNanos - clock.getAsLong() < marginNanos) {
      hasExpiredEarly = true;
    }
  }

  /// The shorter of `limit` and the time until the deadline.
  public Duration atMost(Duration limit) {
    return clock == null
        ? limit
        : Duration.ofNanos(Math.clamp(deadlineNanos - clock.getAsLong(), 0, limit.toNanos()));
  }

  /// Lets only the first attempt go on, for a client that may or may not be gone.
  public void forbidRetries() {
    forbidsRetries = true;
  }

  /// Whether the request may be sent after it has waited.
  public boolean allowsRetry() {
    return !forbidsRetries && !isCancelled();
  }

  /// Cancels `work` when [#cancel] is called, or at once if it has been.
  public void attach(CompletableFuture<?> work) {
    if (equals(NEVER)) {
      return;
    }
    if (add(work)) {
      var _ = work.whenComplete((_, _) -> remove(work));
    } else {
      work.cancel(true);
    }
  }

  @SuppressWarnings("UndefinedEquals") // Futures are equal only to themselves.
  private synchronized boolean add(CompletableFuture<?> work) {
    if (isCancelled) {
      return false;
    }
    attached = attached == null ? new LinkedHashSet<>() : attached;
    return attached.add(work);
  }

  @SuppressWarnings("UndefinedEquals")
  private synchronized void remove(CompletableFuture<?> work) {
    if (attached != null) {
      attached.remove(work);
    }
  }
}
