package io.raftctl.lab.torture;

import io.raftctl.api.ClusterException;
import io.raftctl.api.file.AtExit;
import io.raftctl.client.ClusterClient;
import io.raftctl.client.Endpoints;
import io.raftctl.client.ReadReply;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Restores a cluster that outlives the run. The faults are healed when the run ends, or when this
/// process is shut down before. The keys of the run are deleted, unless a round did not pass or a
/// signal ends this process.
final class Cleanup {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final Runnable action;
  private final Consumer<ClusterException> unhealed;
  private final AtExit atExit = new AtExit("heal", this::healAtExit);
  private volatile boolean ending;
  private volatile boolean keysKept;

  /// @param unhealed receives the failure to heal the cluster when this process is shut down
  Cleanup(Runnable action, Consumer<ClusterException> unhealed) {
    this.action = action;
    this.unhealed = unhealed;
  }

  /// Ensures that the cluster is healed when this process is shut down.
  void prepare() {
    atExit.set();
  }

  /// Whether this process is shutting down.
  boolean ending() {
    return ending;
  }

  void keepKeys() {
    keysKept = true;
  }

  /// Heals the cluster at the end of the run, and deletes the keys with this prefix.
  void finish(Supplier<Endpoints> endpoints, String prefix) {
    if (ending) {
      return; // The shutdown hook heals the cluster, and can no longer be removed.
    }
    try {
      action.run();
    } finally {
      atExit.unset(); // After a signal during the healing, it heals again.
    }
    if (!keysKept) {
      deleteKeys(new ClusterClient(endpoints.get(), TIMEOUT).series(), prefix);
    }
  }

  private static void deleteKeys(ClusterClient client, String prefix) {
    try {
      ReadReply keys = client.read("keys " + prefix);
      if (keys.ok()) {
        keys.reply().lines().forEach(key -> client.submit("del " + key));
      }
    } catch (ClusterException e) {
      // Leftover keys do no harm.
    }
  }

  private void healAtExit() {
    ending = true;
    try {
      action.run();
    } catch (ClusterException e) {
      unhealed.accept(e);
    }
  }
}
