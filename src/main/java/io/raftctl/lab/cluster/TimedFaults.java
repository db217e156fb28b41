package io.raftctl.lab.cluster;

import io.raftctl.api.file.FileErrors;
import io.raftctl.lab.cluster.NodeProcess.State;
import io.raftctl.lab.cluster.directory.ClusterDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Kills and pauses that end by themselves. Any thread may call.
///
/// The end of a node's fault is in the file `faults/ID.until`, in milliseconds since 1970, and the
/// [FaultKeeper] of the cluster ends the fault then. Each start, resumption and end of the node
/// deletes the file, in any session. So the time of one fault never ends a later one.
public final class TimedFaults {
  static final String ENDING = ".until";

  private final LocalCluster cluster;
  private final ClusterDirectory directory;

  TimedFaults(LocalCluster cluster) {
    this.cluster = cluster;
    this.directory = cluster.directory();
  }

  /// Runs the action, which returns false if the node was in the wrong state. If the node is in
  /// this state for a time already, it stays there until the later of the two ends.
  ///
  /// @param time the length of the fault; null if it lasts until a command ends it
  public synchronized boolean begin(
      NodeProcess node, State state, @Nullable Duration time, BooleanSupplier action) {
    if (time != null) {
      var _ = FaultKeeper.require(cluster.description());
    }
    Long earlier = node.state() == state ? end(node.id()) : null;
    if (earlier == null && !action.getAsBoolean()) {
      return false;
    }
    if (time == null) {
      forget(directory, node.id());
      return true;
    }
    long end =
        Math.max(earlier == null ? 0 : earlier, System.currentTimeMillis() + time.toMillis());
    try {
      FaultRequests.publish(file(directory, node.id()), Long.toString(end));
      return true;
    } catch (IOException e) {
      throw FileErrors.failed("the fault of node " + node.id() + " will not end by itself", e);
    }
  }

  /// Starts or resumes the node if the time of its fault is over.
  synchronized void endIfDue(String id) {
    Long end = end(id);
    if (end == null || end > System.currentTimeMillis()) {
      return;
    }
    forget(directory, id);
    cluster.catchUp();
    NodeProcess node = cluster.node(id).orElse(null);
    if (node != null && !cluster.launch(node)) {
      var _ = node.resume();
    }
  }

  private @Nullable Long end(String id) {
    try {
      return Long.valueOf(Files.readString(file(directory, id)));
    } catch (IOException | NumberFormatException e) {
      return null;
    }
  }

  /// Makes the fault of a node last until a command ends it.
  static void forget(ClusterDirectory directory, String id) {
    boolean _ = file(directory, id).toFile().delete();
  }

  private static Path file(ClusterDirectory directory, String id) {
    return directory.faults().resolve(id + ENDING);
  }
}
