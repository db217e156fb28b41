package io.raftctl.transport;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/// The recent answers of one peer. They show the problems that are over before anybody asks: lost
/// packets, and restarts. Any thread may call.
public final class PeerHistory {
  private static final long ANSWERS_NANOS = Duration.ofSeconds(20).toNanos();
  private static final long RESTARTS_NANOS = Duration.ofMinutes(10).toNanos();

  /// TCP takes longer than this to replace a lost packet on an idle connection.
  private static final long LATE_NANOS = Duration.ofMillis(50).toNanos();

  /// Fewer late answers may be chance.
  private static final int LATE_MIN = 4;

  private record Answer(long atNanos, long roundTripNanos) {}

  private final Deque<Answer> answers = new ArrayDeque<>();
  private final Deque<Long> restarts = new ArrayDeque<>();
  private long lastProcess;

  /// @param process as in the peer's [Greeting]; 0 if it is unknown
  public synchronized void answered(long process, Duration roundTrip, long nowNanos) {
    if (process != lastProcess && lastProcess != 0 && process != 0) {
      restarts.add(nowNanos);
      answers.clear();
    }
    lastProcess = process;
    answers.add(new Answer(nowNanos, roundTrip.toNanos()));
    forgetOld(nowNanos);
  }

  /// The share of the round trips that took much longer than the shortest one.
  public synchronized long latePercent(long nowNanos) {
    forgetOld(nowNanos);
    long shortest = answers.stream().mapToLong(Answer::roundTripNanos).min().orElse(0);
    long late = answers.stream().filter(it -> it.roundTripNanos > shortest + LATE_NANOS).count();
    return late < LATE_MIN ? 0 : 100 * late / answers.size();
  }

  public synchronized long recentRestarts(long nowNanos) {
    forgetOld(nowNanos);
    return restarts.size();
  }

  private void forgetOld(long now) {
    while (!answers.isEmpty() && now - answers.getFirst().atNanos > ANSWERS_NANOS) {
      answers.removeFirst();
    }
    while (!restarts.isEmpty() && now - restarts.getFirst() > RESTARTS_NANOS) {
      restarts.removeFirst();
    }
  }
}
