package io.raftctl.lab.repl;

import io.raftctl.api.status.Observation;
import io.raftctl.client.ClusterClient;
import io.raftctl.lab.script.Cluster;
import java.time.Duration;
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
  private static final Duration CALM = Duration.ofMillis(500);
  private static final Duration LEADERLESS = Duration.ofMillis(150);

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
    while (ClusterClient.pause(latest.leader().isPresent() ? CALM : LEADERLESS)) {
      latest = cluster.observe();
      List<String> news = notices.next(latest);
      String now = notices.leaderInWords();
      if (!news.isEmpty() || !now.equals(leader)) {
        leader = now;
        listener.onChange(now, news);
      }
    }
  }
}
