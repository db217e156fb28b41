package io.raftctl.node.events;

/// The purpose for which a reader follows events. It decides how many events are sent, and how
/// soon.
public enum Purpose {
  /// A person looks at the cluster now.
  VIEW(200),

  /// The events are kept. This costs an idle cluster little: there are few heartbeats, and events
  /// may come late.
  RECORD(1000);

  private final long pauseMillis;

  Purpose(long pauseMillis) {
    this.pauseMillis = pauseMillis;
  }

  /// The time between two deliveries of new events.
  public long pauseMillis() {
    return pauseMillis;
  }
}
