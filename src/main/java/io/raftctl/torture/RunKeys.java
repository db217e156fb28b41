package io.raftctl.torture;

import io.raftctl.client.ClusterClient;
import io.raftctl.client.ClusterException;
import io.raftctl.client.Endpoints;
import io.raftctl.client.ReadReply;
import java.time.Duration;

/// Deletes the keys of a run from a cluster that keeps running.
final class RunKeys {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private RunKeys() {}

  /// Deletes all keys with this prefix. Failures are ignored, since leftover keys do no harm.
  static void deleteAll(Endpoints endpoints, String prefix) {
    ClusterClient client = new ClusterClient(endpoints, TIMEOUT);
    try {
      ReadReply keys = client.read("keys " + prefix);
      if (keys.ok()) {
        keys.reply().lines().forEach(key -> client.submit("del " + key));
      }
    } catch (ClusterException e) {
      // The keys stay in the cluster.
    }
  }
}
