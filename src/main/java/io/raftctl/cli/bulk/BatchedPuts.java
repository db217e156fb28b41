package io.raftctl.cli.bulk;

import io.raftctl.api.ClusterException;
import io.raftctl.api.Deadline;
import io.raftctl.client.ClusterClient;
import io.raftctl.client.Outcome;
import io.raftctl.client.store.Leases;
import io.raftctl.client.stream.StreamClient;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.RequestFormat;
import io.raftctl.store.request.RequestRules;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// Writes keys in pipelined transactions, in order and exactly once, also across a failover.
final class BatchedPuts {
  private static final int BATCH_BYTES_MAX = 256 << 10;

  // The time limit of a batch begins when it is submitted, so it must not wait long behind others.
  private static final int INFLIGHT_REQUESTS_MAX = 1024;
  private static final int INFLIGHT_KEYS_MAX = 4096;
  private static final int INFLIGHT_BYTES_MAX = 4 << 20;

  private record Sent(int keys, int bytes, CompletableFuture<Outcome> outcome) {}

  /// A lease gets keys of later batches only while it has this much time left. Otherwise it could
  /// end before they are written.
  private static final Duration LEASE_RESERVE = Duration.ofSeconds(30);

  /// @param batch the number of the batch before which it was granted
  private record Granted(long id, Deadline reusable, long batch) {}

  private final StreamClient stream;
  private final long total;
  private final Consumer<String> progress;
  private final Deque<Sent> inflight = new ArrayDeque<>();

  /// The last put of each key, because a transaction cannot change a key twice.
  private final Map<Bytes, Request.Operation> batch = new LinkedHashMap<>();

  /// The new lease for each lease of the input.
  private final Map<Long, Granted> leases = new HashMap<>();

  private long batches;
  private int batchKeys;
  private int batchBytes;
  private int inflightKeys;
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

  private void add(CheckedKeys.Key key) {
    int bytes = key.name().length() + key.value().length();
    if (batchKeys == RequestRules.OPERATIONS_MAX || batchBytes + bytes > BATCH_BYTES_MAX) {
      send();
    }
    long lease = key.seconds() == 0 ? 0 : leaseFor(key);
    batch.put(key.name(), new Request.Put(key.name(), key.value(), lease, false, false, false));
    batchKeys++;
    batchBytes += bytes;
  }

  private long leaseFor(CheckedKeys.Key key) {
    Granted known = leases.get(key.lease());
    if (known != null && key.lease() != 0 && (known.batch == batches || !known.reusable.isOver())) {
      return known.id;
    }
    Request.LeaseGrant grant = Leases.request(Duration.ofSeconds(key.seconds()));
    submit(grant, 0, 0);
    leases.put(
        key.lease(),
        new Granted(
            grant.id(),
            Deadline.after(
                Duration.ofSeconds(Math.min(key.seconds(), Integer.MAX_VALUE))
                    .minus(LEASE_RESERVE)),
            batches));
    return grant.id();
  }

  private void send() {
    if (batch.isEmpty()) {
      return;
    }
    submit(
        new Request.Txn(List.of(), List.copyOf(batch.values()), List.of()), batchKeys, batchBytes);
    batch.clear();
    batches++;
    batchKeys = 0;
    batchBytes = 0;
  }

  private void submit(Request request, int keys, int bytes) {
    while (inflight.size() == INFLIGHT_REQUESTS_MAX
        || inflightKeys > INFLIGHT_KEYS_MAX
        || inflightBytes > INFLIGHT_BYTES_MAX) {
      awaitOldest();
    }
    Sent sent = new Sent(keys, bytes, new CompletableFuture<>());
    inflight.add(sent);
    inflightKeys += keys;
    inflightBytes += bytes;
    stream.submit(RequestFormat.encode(request), sent.outcome::complete);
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
    inflightKeys -= oldest.keys;
    inflightBytes -= oldest.bytes;
    long percent = 100 * written / total;
    written += oldest.keys;
    if (100 * written / total > percent) {
      progress.accept("wrote " + written + " of " + total + " keys");
    }
  }
}
