package io.raftctl.lab.repl;

import io.raftctl.api.Observation;
import io.raftctl.lab.script.Cluster;
import java.util.List;

/// Observes the cluster a few times a second, on a thread of its own, and reports changes.
final class Monitor implements AutoCloseable {
  /// Receives the changes, on the monitor's thread or on the thread that saw a process end.
  interface Listener {
    /// Called when the text about the leader changes, and for new notices.
    ///
    /// @param leader the text about the leader in the prompt
    void onChange(String leader, List<String> notices);
  }

  // An idle cluster should use little CPU time. A cluster without a leader is observed more often.
  private static final long CALM_MILLIS = 500;
  private static final long LEADERLESS_MILLIS = 150;

  private final Cluster cluster;
  private final Listener listener;
  private final Notices notices = new Notices();
  private final Thread thread;
  private volatile Observation latest;
  private volatile String leader;

  Monitor(Cluster cluster, Listener listener) {
    this.cluster = cluster;
    this.listener = listener;
    this.latest = cluster.observe();
    notices.next(latest);
    this.leader = notices.leaderInWords();
    this.thread = Thread.ofPlatform().daemon().name("monitor").unstarted(this::watch);
    cluster.onUnexpectedEnd(notice -> listener.onChange(leader, List.of(notice)));
  }

  void start() {
    thread.start();
  }

  /// The last observation.
  Observation latest() {
    return latest;
  }

  String leaderInWords() {
    return leader;
  }

  @Override
  public void close() {
    cluster.onUnexpectedEnd(_ -> {});
    thread.interrupt();
  }

  private void watch() {
    try {
      while (true) {
        Thread.sleep(latest.leader().isPresent() ? CALM_MILLIS : LEADERLESS_MILLIS);
        latest = cluster.observe();
        List<String> news = notices.next(latest);
        String now = notices.leaderInWords();
        if (!news.isEmpty() || !now.equals(leader)) {
          leader = now;
          listener.onChange(now, news);
        }
      }
    } catch (InterruptedException e) {
      // The session has ended.
    }
  }
}
