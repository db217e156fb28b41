package io.raftctl.lab.torture.count;

import io.raftctl.client.Endpoints;
import io.raftctl.client.Outcome;
import io.raftctl.client.stream.StreamClient;
import io.raftctl.lab.cluster.process.Polling;
import io.raftctl.lab.torture.chart.Span;
import io.raftctl.lab.torture.workload.Recorder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

/// Counters that send commands at a steady rate. A counter with too many unanswered commands sends
/// none until some are answered or time out.
public final class CounterLoad implements AutoCloseable {
  private static final int SESSIONS = 8;
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /// The timeout of half of the counters. It is too short for the election of a leader, so that
  /// some outcomes are unknown.
  private static final Duration SHORT_TIMEOUT = Duration.ofMillis(500);

  private final List<Counter> counters = new ArrayList<>();
  private final Recorder recorder;
  private final long nanosBetween;
  private final Thread pacer = new Thread(this::pace, "load");
  private final AtomicLong acknowledged = new AtomicLong();
  private final AtomicLong acknowledgedNanos;
  private final AtomicReference<Span> longestGap;
  private volatile boolean stopped;

  /// @param prefix of the counters' keys
  public CounterLoad(Endpoints endpoints, String prefix, int rate, Recorder recorder) {
    this.recorder = recorder;
    long now = recorder.now();
    this.acknowledgedNanos = new AtomicLong(now);
    this.longestGap = new AtomicReference<>(new Span(now, now));
    this.nanosBetween = 1_000_000_000L / Math.max(1, rate);
    for (int i = 1; i <= SESSIONS; i++) {
      StreamClient client = new StreamClient(endpoints, i % 2 == 0 ? TIMEOUT : SHORT_TIMEOUT);
      counters.add(new Counter(prefix + i, client));
    }
    pacer.setDaemon(true);
    pacer.start();
  }

  /// Waits until so many more commands are acknowledged; returns false after a timeout.
  public boolean awaitAcknowledged(long more, Duration atMost) throws InterruptedException {
    long wanted = acknowledged.get() + more;
    return Polling.until(atMost, () -> acknowledged.get() >= wanted);
  }

  /// The longest time without an acknowledgement that has ended so far.
  public Span longestGap() {
    return Objects.requireNonNull(longestGap.get());
  }

  /// Stops sending, waits until every command has an outcome, and returns the outcomes by key.
  public Map<String, List<Outcome>> finish() throws InterruptedException {
    stopped = true;
    pacer.join();
    Map<String, List<Outcome>> outcomes = new TreeMap<>();
    for (Counter counter : counters) {
      outcomes.put(counter.key(), counter.finish());
    }
    return outcomes;
  }

  @Override
  public void close() {
    stopped = true;
    counters.forEach(Counter::close);
  }

  /// Late commands are not sent in a burst after a pause, since the rate must stay steady.
  private void pace() {
    for (int turn = 0; !stopped; turn = (turn + 1) % counters.size()) {
      long call = recorder.now();
      counters.get(turn).count(done -> onAcknowledged(call, done));
      LockSupport.parkNanos(nanosBetween);
    }
  }

  private void onAcknowledged(long call, Outcome.Done done) {
    acknowledged.incrementAndGet();
    long now = recorder.now();
    recorder.answered(call, done.term());
    Span gap = new Span(acknowledgedNanos.getAndSet(now), now);
    longestGap.accumulateAndGet(
        gap, (one, other) -> one.length().compareTo(other.length()) >= 0 ? one : other);
  }
}
