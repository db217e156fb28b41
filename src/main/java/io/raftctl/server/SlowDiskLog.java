package io.raftctl.server;

import io.raftctl.node.NodeCounters;
import io.raftctl.transport.grpc.IoThread;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;

/// Logs the syncs of the log that take long, also while they last. It runs on the thread that
/// serves the sockets, which never waits for the disk.
final class SlowDiskLog {
  private static final Duration INTERVAL = Duration.ofMillis(500);

  /// As in etcd.
  private static final Duration SLOW = Duration.ofSeconds(1);

  /// Each of the two lines appears at most once in ten seconds.
  private static final int CHECKS_BETWEEN_LINES = 20;

  private final NodeCounters counters;
  private final Path directory;
  private final Duration slow;
  private final Consumer<String> log;
  private long checksSinceEnded = CHECKS_BETWEEN_LINES;
  private long checksSinceRunning = CHECKS_BETWEEN_LINES;

  /// @param electionTimeout a leader whose sync takes longer transfers its leadership
  SlowDiskLog(
      NodeCounters counters, Path directory, Duration electionTimeout, Consumer<String> log) {
    this.counters = counters;
    this.directory = directory.toAbsolutePath().normalize();
    this.slow = electionTimeout.compareTo(SLOW) < 0 ? electionTimeout : SLOW;
    this.log = log;
  }

  void start(IoThread io) {
    check();
    io.schedule(INTERVAL, () -> start(io));
  }

  private void check() {
    Duration running = counters.syncRunsFor();
    if (++checksSinceRunning > CHECKS_BETWEEN_LINES && running.compareTo(SLOW) >= 0) {
      checksSinceRunning = 0;
      report("has not ended after", running);
    }
    if (++checksSinceEnded > CHECKS_BETWEEN_LINES) {
      Duration slowest = counters.takeSlowestSync();
      if (slowest.compareTo(slow) >= 0) {
        checksSinceEnded = 0;
        report("took", slowest);
      }
    }
  }

  private void report(String verb, Duration time) {
    log.accept(
        "slow disk: a sync of the log %s %d ms; check the disk of %s"
            .formatted(verb, time.toMillis(), directory));
  }
}
