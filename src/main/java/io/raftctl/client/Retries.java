package io.raftctl.client;

import io.raftctl.api.CommandSize;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.Problem;
import io.raftctl.client.wire.Deadline;
import io.raftctl.client.wire.Endpoint;
import java.time.Duration;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Finds the leader and calls it, and repeats this until the call is answered or its time is over.
final class Retries {
  /// One attempt. It throws a [RetryableException] if another attempt may succeed, and a problem
  /// with the code [ErrorCode#INDETERMINATE] or [ErrorCode#FAILED] if the node may have accepted
  /// the request. Any other problem is final.
  interface Call<T> {
    /// @param commitIndex the highest one that a node reported; negative if none did
    T to(HttpNodeClient node, long commitIndex, Deadline deadline) throws ClusterException;
  }

  private static final Duration PAUSE_MIN = Duration.ofMillis(20);
  private static final Duration PAUSE_MAX = Duration.ofMillis(320);

  /// The time limit of the first try. It is short, so that another node can be asked if this one
  /// hangs. The limit doubles after each try that has reached it, because a large request may need
  /// longer on a slow link. It also doubles after each try of a change whose outcome is unknown, so
  /// that a slow cluster is not flooded with requests.
  private static final Duration TRY_MIN = Duration.ofSeconds(2);

  /// If no more time than this is left, one attempt gets all of it.
  private static final Duration LAST_TRY = Duration.ofMillis(500);

  /// The time that an answer may take on a busy machine. If less is left, and no attempt can have
  /// been accepted, the client gives up, because a late answer would make the outcome unknown. The
  /// exception is a short time limit: the client tries again if at least a quarter of the limit is
  /// left, and at least twice the duration of the last attempt.
  private static final Duration SPARE = Duration.ofMillis(200);

  private final Endpoints endpoints;
  private final LeaderFinder leaders;
  private final Duration timeout;
  private final Deadline deadline;
  private final int commandBytes;
  private Duration pause = PAUSE_MIN;
  private Duration tryMax = TRY_MIN;

  /// @param commandBytes the size of the command that the call sends; 0 if it sends none
  Retries(Endpoints endpoints, Duration timeout, int commandBytes) {
    this.commandBytes = commandBytes;
    this.endpoints = endpoints;
    this.leaders = new LeaderFinder(endpoints);
    this.timeout = timeout;
    this.deadline = Deadline.after(timeout);
  }

  Deadline deadline() {
    return deadline;
  }

  boolean isOver() {
    return deadline.isOver() || Thread.currentThread().isInterrupted();
  }

  /// Repeats a call that may safely run twice. A failure never counts as an unknown outcome.
  <T> T read(Call<T> call) throws ClusterException {
    return run(call, false, Set.of(ErrorCode.INDETERMINATE, ErrorCode.FAILED), _ -> true);
  }

  /// The same, but an answer that the node has failed is final.
  <T> T readUnlessFailed(Call<T> call) throws ClusterException {
    return run(call, false, Set.of(ErrorCode.INDETERMINATE), _ -> true);
  }

  /// Repeats a call that changes something, and that may safely be repeated.
  ///
  /// @param settles whether a refusal with this code also holds for earlier tries whose outcome is
  ///   unknown
  /// @throws ClusterException with [ErrorCode#INDETERMINATE] if some try may have been accepted,
  ///   and no refusal settles its outcome
  <T> T change(Call<T> call, Predicate<ErrorCode> settles) throws ClusterException {
    return run(call, true, Set.of(ErrorCode.INDETERMINATE, ErrorCode.FAILED), settles);
  }

  private <T> T run(
      Call<T> call, boolean changes, Set<ErrorCode> open, Predicate<ErrorCode> settles)
      throws ClusterException {
    Problem doubt = null;
    boolean hinted = false;
    Duration beforeSearch = deadline.remaining();
    LeaderSearch.Found found = leaders.find(null, deadline);
    Duration slowStart =
        CommandSize.slowStart(commandBytes, beforeSearch.minus(deadline.remaining()));
    while (true) {
      Duration before = deadline.remaining();
      Deadline end = deadline.atMost(share().plus(slowStart));
      Problem last;
      Endpoint leader = null;
      boolean isUnknown = false;
      try {
        return attempt(call, found, end);
      } catch (RetryableException e) {
        last = e.problem();
        leader = e.leader();
      } catch (ClusterException e) {
        last = e.problem();
        if (!open.contains(last.code())) {
          throw doubt == null || settles.test(last.code()) ? e : new ClusterException(doubt);
        }
        if (changes) {
          doubt = explanation(doubt, last);
          isUnknown = true;
        }
      }
      boolean isSlow = end.remaining().compareTo(SPARE) < 0; // A node answers before the limit.
      if ((isUnknown || isSlow) && tryMax.compareTo(timeout) < 0) {
        tryMax = tryMax.multipliedBy(2);
      }
      Duration took = before.minus(deadline.remaining());
      // Two nodes may each name the other one as the leader, so two hints in a row are not
      // followed.
      hinted = leader != null && !hinted;
      if (!hinted) {
        pause();
      }
      if (isOver() || (doubt == null && isTooLate(took, deadline.remaining(), timeout))) {
        throw new ClusterException(doubt == null ? notDone(last) : doubt);
      }
      found =
          hinted
              ? new LeaderSearch.Found(leader, "", found.commitIndex(), null)
              : leaders.find(null, deadline);
    }
  }

  /// The problem that explains an unknown outcome best. The answer of a node, which has a hint,
  /// explains more than a missing answer, which has none.
  private static Problem explanation(@Nullable Problem doubt, Problem last) {
    return doubt != null && !doubt.hint().isEmpty() && last.hint().isEmpty()
        ? doubt
        : new Problem(ErrorCode.INDETERMINATE, last.message(), last.hint());
  }

  /// @param last the problem of the last attempt. If it has a hint, a node has answered, so the
  ///   addresses are right
  private Problem notDone(Problem last) {
    if (Thread.currentThread().isInterrupted()) {
      return Problem.unavailable("interrupted: " + last.message(), "");
    }
    return endpoints.helped(
        Problem.unavailable(
            "the cluster did not accept the request within " + time() + ": " + last.message(),
            last.hint().isEmpty() ? "" : "check the nodes with 'raftctl status'"));
  }

  /// The time limit of the whole call, for messages.
  String time() {
    long millis = timeout.toMillis();
    return millis % 1000 == 0 ? millis / 1000 + "s" : millis + "ms";
  }

  /// Whether the answer to another try may come after the deadline.
  ///
  /// @param took how long the last try took
  /// @param timeout the time limit of the whole call
  static boolean isTooLate(Duration took, Duration left, Duration timeout) {
    return left.compareTo(SPARE) < 0
        && (left.compareTo(took.multipliedBy(2)) < 0 || left.compareTo(timeout.dividedBy(4)) < 0);
  }

  private <T> T attempt(Call<T> call, LeaderSearch.Found found, Deadline end)
      throws ClusterException {
    Endpoint endpoint = found.endpoint();
    Problem refusal = found.refusal();
    if (endpoint == null && refusal != null) {
      throw new ClusterException(refusal);
    }
    if (endpoint == null) {
      throw new RetryableException(found.reason(), "", null);
    }
    return call.to(new HttpNodeClient(endpoint, deadline), found.commitIndex(), end);
  }

  /// The time limit of the next try: at most half of the time that is left, unless that is little.
  private Duration share() {
    Duration left = deadline.remaining();
    Duration share = left.compareTo(LAST_TRY) <= 0 ? left : left.dividedBy(2);
    return share.compareTo(tryMax) < 0 ? share : tryMax;
  }

  /// Waits a little. The pause doubles each time, up to a limit.
  void pause() {
    try {
      Thread.sleep(deadline.atMost(pause).remaining());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    pause = pause.compareTo(PAUSE_MAX) < 0 ? pause.multipliedBy(2) : pause;
  }
}
