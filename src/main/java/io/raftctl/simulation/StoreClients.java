package io.raftctl.simulation;

import io.raftctl.raft.NodeId;
import io.raftctl.simulation.invariants.StoreHistory;
import io.raftctl.simulation.invariants.Violation;
import io.raftctl.simulation.script.StoreRequest;
import io.raftctl.simulation.time.RandomSources;
import io.raftctl.statemachine.Reply;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.keyspace.Request;
import io.raftctl.store.keyspace.RequestFormat;
import io.raftctl.store.keyspace.Result;
import io.raftctl.store.keyspace.StoreException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Clients that use the store with revisions, and check every answer.
///
/// [StoreHistory] knows the right answer at each revision. In addition, an answer must not be older
/// than one that had arrived before the request was sent.
final class StoreClients {
  static final Duration TIMEOUT = Duration.ofSeconds(2);

  /// The time in which a watch must report the last events, once all nodes agree.
  private static final long WATCH_MICROS = 1_000_000;

  private final World world;
  private final SimulatedClients clients;
  private final long seed;
  private final StoreHistory history;
  private final List<SimulatedWatch> watches = new ArrayList<>();

  /// The highest revision in any answer so far.
  private long answered;

  StoreClients(World world, SimulatedClients clients, long seed) {
    this.world = world;
    this.clients = clients;
    this.seed = seed;
    this.history = new StoreHistory(world.safety());
  }

  /// Sends a request.
  ///
  /// @param name identifies the request
  /// @param ended called when the client may send the next one
  void send(String name, StoreRequest kind, Runnable ended) {
    RandomGenerator random = RandomSources.of(seed, "request " + name);
    SimulatedStore store = store(random);
    if (store == null || store.keySpace() == null) {
      ended.run();
      return;
    }
    RandomStoreRequests requests = new RandomStoreRequests(random, answered);
    switch (kind) {
      case PUT -> write(store, requests.put(name), ended);
      case DELETE -> write(store, requests.delete(), ended);
      case TXN -> write(store, requests.txn(name), ended);
      case COMPACT -> write(store, requests.compact(), ended);
      case READ -> read(store, requests, ended);
      case WATCH -> {
        SimulatedWatch watch = new SimulatedWatch(this, requests.keys(), 1 + answered, random);
        watches.add(watch);
        watch.begin();
        ended.run();
      }
      case LEASE -> {
        new SimulatedLease(this, name, random).begin(store);
        ended.run();
      }
    }
  }

  World world() {
    return world;
  }

  /// Whether the clients have stopped sending new requests.
  boolean stopped() {
    return clients.stopped();
  }

  /// The store of a node to which a client connects; null if it does not answer.
  @Nullable SimulatedStore store(RandomGenerator random) {
    return store(clients.target(random));
  }

  private static @Nullable SimulatedStore store(SimulatedNode node) {
    NodeRun run = node.run();
    return run == null ? null : run.clientStore;
  }

  /// The history with all entries that any node has applied.
  StoreHistory history() {
    long applied = 0;
    for (NodeId id : world.nodes()) {
      applied = Math.max(applied, world.node(id).appliedIndex());
    }
    history.advance(applied);
    return history;
  }

  private void write(SimulatedStore store, Request request, Runnable ended) {
    long floor = answered;
    store.submit(
        RequestFormat.encode(request),
        TIMEOUT,
        reply -> world.after(1, () -> answered(reply, floor, ended)),
        _ -> ended.run());
  }

  private void answered(Reply reply, long floor, Runnable ended) {
    try {
      Result result = Result.of(reply);
      sees(result.revision(), floor);
    } catch (StoreException refusal) {
      // The history checks whether it was justified.
    }
    var _ = history();
    ended.run();
  }

  private void sees(long revision, long floor) {
    Violation.unless(
        revision >= floor,
        "real time: the store answered with revision %d after an answer with %d",
        revision,
        floor);
    answered = Math.max(answered, revision);
  }

  private void read(SimulatedStore store, RandomStoreRequests requests, Runnable ended) {
    long floor = answered;
    store.read(
        TIMEOUT,
        keys -> world.after(1, () -> check(keys, requests, floor, ended)),
        _ -> ended.run());
  }

  private void check(KeySpace keys, RandomStoreRequests requests, long floor, Runnable ended) {
    sees(keys.revision(), floor);
    Request.Range range = Request.Range.of(requests.keys());
    long oldest = Math.max(1, keys.compactedRevision());
    StoreHistory known = history();
    known.checkRead(keys, range);
    known.checkRead(keys, range.at(oldest));
    known.checkRead(keys, range.at(requests.revision(keys.revision())));
    ended.run();
  }

  /// Checks a cluster that agrees under a leader: watches report everything, and leases end.
  ///
  /// @param pass lets time pass
  void checkAtEnd(SimulatedNode leader, LongConsumer pass) {
    SimulatedStore store = store(leader);
    if (store == null) {
      return;
    }
    watches.forEach(watch -> watch.connect(store));
    long newest = history().revision();
    pass.accept(WATCH_MICROS);
    watches.forEach(watch -> watch.checkComplete(newest));
    long deadline = world.nowMicros() + SimulatedLease.SILENT_MICROS_MAX;
    while (!history().leases().isEmpty()) {
      Violation.unless(
          world.nowMicros() < deadline,
          "lease: %s still exist, though no client renews them and %s leads",
          history.leases(),
          leader);
      pass.accept(100_000);
    }
  }
}
