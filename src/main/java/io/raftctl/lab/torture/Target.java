package io.raftctl.lab.torture;

import io.raftctl.api.status.Observation;
import io.raftctl.client.Endpoints;
import io.raftctl.lab.torture.nemesis.Nemesis;
import java.time.Duration;
import java.util.Random;
import java.util.SortedMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// The cluster under test. Closing it restores an existing cluster and deletes a temporary one.
public interface Target extends AutoCloseable {
  /// The nodes' client addresses by id.
  SortedMap<String, String> nodes();

  Endpoints endpoints();

  /// The prefix of all keys of this run.
  String prefix();

  /// Injects faults into the cluster, drawn from the random source.
  Nemesis nemesis(Random random);

  /// Asks every node for its state.
  Observation observe();

  /// Waits until all nodes have applied every acknowledged command of this run.
  ///
  /// @param over ends the wait early when it becomes true
  /// @return false if some node has not applied them all when the wait ends
  boolean awaitAgreement(Duration atMost, BooleanSupplier over) throws InterruptedException;

  /// Calls `listener` with a description of each node whose process ends unexpectedly, if that can
  /// be seen from here.
  void onUnexpectedEnd(Consumer<String> listener);

  /// Whether this process is shutting down. Then failures of nodes do not count.
  boolean ending();

  /// Keeps the data of the run when the cluster is closed.
  Evidence keep();

  @Override
  void close();
}
