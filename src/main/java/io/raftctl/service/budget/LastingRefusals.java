package io.raftctl.service.budget;

import io.raftctl.node.duties.DutyState;
import java.util.List;

/// Finds the shares of a [Budget] that keep refusing clients.
///
/// A share is refusing from a refusal until some of its memory is returned, even if no client asks
/// meanwhile. That is a problem if it was so in three of the last 30 seconds.
public final class LastingRefusals {
  private static final int WINDOW_SECONDS = 30;
  private static final int SECONDS_MIN = 3;

  private final Budget budget;

  /// Clients wait for the other shares, or need a connection first.
  private final List<History> shares =
      List.of(
          new History(Share.STREAMS, "streams, such as those of watches"),
          new History(Share.WATCHES, "watches"),
          new History(Share.REQUESTS, "requests"),
          new History(Share.QUEUE, "waiting requests"));

  private static final class History {
    final Share share;
    final String purpose;
    long refusals;

    /// The bytes in use at the last refusal, until there are fewer; then 0.
    long fullBytes;

    /// A bit for each of the last seconds in which the share was refusing.
    int seconds;

    History(Share share, String purpose) {
      this.share = share;
      this.purpose = purpose;
    }
  }

  public LastingRefusals(Budget budget) {
    this.budget = budget;
  }

  /// Must be called every second, by one thread.
  public void reportTo(DutyState duty) {
    String problem = check();
    if (problem.isEmpty()) {
      duty.succeeded();
    } else {
      duty.failed(problem);
    }
  }

  /// Counts one more second.
  ///
  /// @return the problem; empty if there is none
  String check() {
    shares.forEach(this::passSecond);
    return shares.stream()
        .filter(history -> Integer.bitCount(history.seconds) >= SECONDS_MIN)
        .map(history -> "it has no memory left for " + history.purpose)
        .findFirst()
        .orElse("");
  }

  private void passSecond(History history) {
    long refusals = budget.refusals(history.share);
    long used = budget.used(history.share);
    boolean hasRefused = refusals > history.refusals;
    history.refusals = refusals;
    if (hasRefused && used > budget.limit(history.share) / 2) {
      history.fullBytes = used;
    } else if (used < history.fullBytes) {
      history.fullBytes = 0;
    }
    int bit = hasRefused || history.fullBytes > 0 ? 1 : 0;
    history.seconds = (history.seconds << 1 | bit) & ((1 << WINDOW_SECONDS) - 1);
  }
}
