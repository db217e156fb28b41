package io.raftctl.client;

import io.raftctl.api.Address;
import io.raftctl.api.ClusterException;
import io.raftctl.api.Problem;
import io.raftctl.client.logic.Failover;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Reads the parts of a stream from one node, and from another one after a failure. The caller
/// keeps the position, so that no part is missing or repeated. One thread uses it.
public final class ResumingReader {

  private final Function<List<Address>, Address> finder;
  private final Failover failover;
  private @Nullable Address node;

  /// @param first the node to begin with; null to find one
  /// @param finder finds a node, and chooses one of the given ones only if no other one answers
  /// @param timeout the time limit of an outage
  public ResumingReader(
      @Nullable Address first, Function<List<Address>, Address> finder, Duration timeout) {
    this.node = first;
    this.finder = finder;
    this.failover = new Failover(timeout);
  }

  /// @throws ClusterException if no node continues in time, or if this thread is interrupted
  public <T> T next(Function<Address, T> read) {
    while (true) {
      Problem end;
      try {
        Address at = node != null ? node : finder.apply(failover.avoided());
        end = node != null ? null : failover.chose(at);
        node = at;
        if (end == null) {
          T part = read.apply(at);
          failover.succeeded();
          return part;
        }
      } catch (ClusterException e) {
        end = failover.failed(node, e.problem(), System.nanoTime());
        end = end != null || ClusterClient.pause(Failover.PAUSE) ? end : e.problem();
      }
      node = null;
      if (end != null) {
        throw new ClusterException(end);
      }
    }
  }

  /// Whether the last attempt has failed.
  boolean isInOutage() {
    return failover.isInOutage();
  }

  /// Makes the next read choose its node anew.
  public void leave() {
    node = null;
  }
}
