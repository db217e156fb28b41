package io.raftctl.cli.bulk;

import io.raftctl.api.ClusterException;
import io.raftctl.client.ClusterClient;
import io.raftctl.client.Outcome;
import io.raftctl.client.stream.StreamClient;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.RequestFormat;
import io.raftctl.store.request.RequestRules;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// Writes keys in pipelined transactions, in order and exactly once, also across a failover.
final class BatchedPuts {
  private static final int BATCH_BYTES_MAX = 256 << 10;

  // The time limit of a batch begins when it is submitted, so it must not wait long behind others.
  private static final int INFLIGHT_BATCHES_MAX = 32;
  private static final int INFLIGHT_BYTES_MAX = 4 << 20;

  private record Sent(int keys, int bytes, CompletableFuture<Outcome> outcome) {}

  private final StreamClient stream;
  private final long total;
  private final Consumer<String> progress;
  private final Deque<Sent> inflight = new ArrayDeque<>();

  /// The last put of each key, because a transaction cannot change a key twice.
  private final Map<Bytes, Request.Operation> batch = new LinkedHashMap<>();

  private int batchKeys;
  private int batchBytes;
  private int inflightBytes;
  private long written;

  private BatchedPuts(StreamClient stream, long total, Consumer<String> progress) {
    this.stream = stream;
    this.total = total;
    this.progress = progress;
  }

  static void write(CheckedKeys keys, ClusterClient cluster, Consumer<String> progress)
      throws IOException {
    try (StreamClient stream =
        StreamClient.stoppingAtFirstFailure(cluster.endpoints(), cluster.timeout())) {
      BatchedPuts puts = new BatchedPuts(stream, keys.count(), progress);
      keys.forEach(puts::add);
      puts.send();
      while (!puts.inflight.isEmpty()) {
        puts.awaitOldest();
      }
    }
  }

  private void add(Request.Put put) {
    int bytes = put.key().length() + put.value().length();
    if (batchKeys == RequestRules.OPERATIONS_MAX || batchBytes + bytes > BATCH_BYTES_MAX) {
      send();
    }
    batch.put(put.key(), put);
    batchKeys++;
    batchBytes += bytes;
  }

  private void send() {
    if (batch.isEmpty()) {
      return;
    }
    while (inflight.size() == INFLIGHT_BATCHES_MAX || inflightBytes > INFLIGHT_BYTES_MAX) {
      awaitOldest();
    }
    Sent sent = new Sent(batchKeys, batchBytes, new CompletableFuture<>());
    inflight.add(sent);
    inflightBytes += sent.bytes;
    Request txn = new Request.Txn(List.of(), List.copyOf(batch.values()), List.of());
    stream.submit(RequestFormat.encode(txn), sent.outcome::complete);
    batch.clear();
    batchKeys = 0;
    batchBytes = 0;
  }

  private void awaitOldest() {
    Sent oldest = inflight.remove();
    try {
      Outcome.Done done = oldest.outcome.join().orThrow();
      if (!done.ok()) {
        throw ClusterException.negative(done.reply(), "");
      }
    } catch (ClusterException e) {
      throw e.after(
          "the import stopped after %d of %d keys, and can be run again: "
              .formatted(written, total));
    }
    inflightBytes -= oldest.bytes;
    long percent = 100 * written / total;
    written += oldest.keys;
    if (100 * written / total > percent) {
      progress.accept("wrote " + written + " of " + total + " keys");
    }
  }
}
