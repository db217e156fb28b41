package io.raftctl.lab.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.client.ClusterClient;
import io.raftctl.client.Endpoints;
import io.raftctl.client.Outcome;
import io.raftctl.client.stream.StreamClient;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// A key whose value is overwritten all the time, with a higher number and many bytes each time, so
/// that the log soon needs new segments and snapshots.
final class BulkyKey {
  private static final String KEY = "bulky";
  private static final String BULK = "x".repeat(60_000);

  /// Guarded by this, like all following fields.
  private final List<Outcome.Indeterminate> doubts = new ArrayList<>();

  private long submitted;
  private long acknowledged;
  private boolean underWay;
  private boolean stopped;

  /// Starts the next client, which has one write in flight, until [#stop()].
  StreamClient start(Endpoints endpoints, Duration timeout) {
    synchronized (this) {
      stopped = false;
    }
    StreamClient client = new StreamClient(endpoints, timeout);
    next(client);
    return client;
  }

  /// Sends no more writes. Writes in flight still get their outcomes.
  synchronized void halt() {
    stopped = true;
  }

  /// Sends no more, and returns when the last write has its outcome.
  synchronized void stop() throws InterruptedException {
    halt();
    while (underWay) {
      wait();
    }
  }

  /// Checks the values after the client has stopped and all nodes agree.
  ///
  /// @param client resolves the unknown outcomes
  synchronized void requireAcknowledged(List<NodeProcess> nodes, ClusterClient client) {
    for (Outcome.Indeterminate doubt : doubts) {
      Settled.of(doubt, client);
    }
    doubts.clear();
    String first = Settled.valueOn(nodes.getFirst(), KEY);
    for (NodeProcess node : nodes) {
      String held = Settled.valueOn(node, KEY);
      assertThat(Long.parseLong(held.replace(BULK, "")))
          .as("node %s has, for %s, the last acknowledged write or a later one", node.id(), KEY)
          .isBetween(acknowledged, submitted);
      assertThat(held).isEqualTo(first);
    }
  }

  private void next(StreamClient client) {
    long number;
    synchronized (this) {
      if (stopped) {
        return;
      }
      underWay = true;
      number = ++submitted;
    }
    byte[] command = ("put " + KEY + " " + number + BULK).getBytes(StandardCharsets.UTF_8);
    client.submit(command, outcome -> answered(client, number, outcome));
  }

  private void answered(StreamClient client, long number, Outcome outcome) {
    synchronized (this) {
      switch (outcome) {
        case Outcome.Done _ -> acknowledged = number;
        case Outcome.NotApplied _ -> {}
        case Outcome.Indeterminate doubt -> doubts.add(doubt);
      }
      underWay = false;
      notifyAll();
    }
    next(client);
  }
}
