package io.raftctl.lab.simulation.client;

import io.raftctl.client.logic.Retries;
import io.raftctl.client.store.logic.LeaseTimer;
import io.raftctl.client.store.logic.LockClaim;
import io.raftctl.lab.simulation.config.FaultConfig;
import io.raftctl.lab.simulation.coverage.Mark;
import io.raftctl.lab.simulation.invariants.LockHistory;
import io.raftctl.lab.simulation.world.World;
import io.raftctl.service.ClientApi;
import io.raftctl.service.store.Candidates;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.Result;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// A client that waits for a lock and holds it, as `raftctl lock` does. The production [LockClaim]
/// and [LeaseTimer] decide. After a random time, the client frees the lock or dies. Every third
/// candidate lets a node wait instead, as a client of etcd's `Lock` and `Campaign` does. Half of
/// the others lose their key by force, while they wait or while they hold the lock.
final class SimulatedCandidate {
  /// The interval at which a holder is compared with the log.
  private static final Duration CHECK = Duration.ofMillis(100);

  private static final Duration WATCH_PAUSE = Duration.ofMillis(100);

  /// The longest life of a candidate, as a multiple of the time of its lease.
  private static final int LIFE_TTLS_MAX = 4;

  /// Half of the candidates end within this time, so that a lock often changes hands.
  private static final Duration SHORT_LIFE = Duration.ofSeconds(1);

  private final StoreClients clients;
  private final World world;
  private final ClientProcess process;
  private final String name;
  private final LockHistory history;
  private final long lease;
  private final Duration ttl;
  private final LeaseTimer timer;

  private @Nullable SimulatedFeed feed;
  private boolean isForced;
  private boolean closed;

  /// @param name the name of the lock
  SimulatedCandidate(
      StoreClients clients, ClientProcess process, String name, LockHistory history) {
    this.clients = clients;
    this.world = clients.world();
    this.process = process;
    this.name = name;
    this.history = history;
    this.lease = world.nextSession();
    this.ttl = SimulatedLease.ttl(process.random);
    this.timer = new LeaseTimer(ttl, process.nanos());
  }

  void begin() {
    Duration life =
        within(process.random.nextBoolean() ? ttl.multipliedBy(LIFE_TTLS_MAX) : SHORT_LIFE);
    process.after(life, this::close);
    Request.Put put = clients.leased(LockClaim.key(name, lease), lease);
    clients.submit(
        process,
        new Request.LeaseGrant(lease, ttl.toSeconds()),
        _ -> {
          renewLater();
          if (process.random.nextInt(3) == 0) {
            askNode(put.value(), life);
          } else {
            clients.submit(process, put, created -> entered(created.revision(), life));
          }
        });
  }

  private void askNode(Bytes value, Duration life) {
    ClientProcess.Call<Map.Entry<Long, Long>> lock =
        process.request(
            ClientApi.ETCD,
            (services, caller) -> {
              Candidates all = new Candidates(services.store(), caller, Bytes.of(name));
              services.after(life, all::cancel);
              return all.enter(lease, value)
                  .thenApply(Candidates.Entry::candidate)
                  .thenCompose(
                      own ->
                          all.victory(own, "expired")
                              .thenApply(won -> Map.entry(own.revision(), won)));
            });
    lock.to(
        process.anyNode(),
        life.plus(process.timeout),
        it -> won(it.getKey(), it.getValue()),
        _ -> close());
  }

  /// Reads the keys at the revision of the victory, for the check.
  private void won(long fence, long revision) {
    world.coverage().reach(Mark.LOCK_WON_AT_NODE);
    Request.Range then = Request.Range.of(LockClaim.all(name)).at(revision);
    LockClaim claim = new LockClaim(name, lease, fence, timer);
    read(then, found -> hold(claim, revision, found.pairs()), this::close);
  }

  private Duration within(Duration time) {
    return Duration.ofNanos(process.random.nextLong(time.toNanos() + 1));
  }

  private boolean isOver() {
    return closed || world.isSettling() || timer.isLost(process.nanos());
  }

  /// Plans an action, which is dropped if the candidate has ended by then.
  private void after(Duration delay, Runnable action) {
    process.after(
        delay,
        () -> {
          if (isOver()) {
            close();
          } else {
            action.run();
          }
        });
  }

  private void renewLater() {
    after(Duration.ofNanos(timer.renewAtNanos() - process.nanos()), this::renew);
  }

  private void renew() {
    long sent = process.nanos();
    process.callLeader(
        Retries.Kind.READ,
        StoreClients.renewal(process, lease),
        state -> {
          timer.answered(sent, state.ttlSeconds() > 0, process.nanos());
          renewLater();
        },
        _ -> {
          timer.failed(process.nanos());
          renewLater();
        });
  }

  private void entered(long fence, Duration life) {
    LockClaim claim = new LockClaim(name, lease, fence, timer);
    after(Duration.ZERO, () -> readOlderKeys(claim));
    if (process.random.nextBoolean()) {
      after(
          within(process.random.nextBoolean() ? life : Duration.ZERO), () -> takeAway(claim.key()));
    }
  }

  /// Another client deletes or overwrites the key, or revokes its lease.
  private void takeAway(Bytes key) {
    isForced = true;
    Request request =
        switch (process.random.nextInt(3)) {
          case 0 -> new Request.DeleteRange(KeyRange.key(key), false);
          case 1 -> clients.leased(key, 0);
          default -> new Request.LeaseRevoke(lease);
        };
    clients.submit(new ClientProcess(world, process.random), request, _ -> {});
  }

  private void read(Request.Range range, Consumer<Result.Range> done, Runnable failed) {
    process.callLeader(
        Retries.Kind.READ, clients.read(process, range, false), done, _ -> failed.run());
  }

  private void readOlderKeys(LockClaim claim) {
    Runnable again = () -> after(Duration.ZERO, () -> readOlderKeys(claim));
    read(
        Request.Range.of(LockClaim.all(name)),
        found -> {
          switch (claim.standing(found.pairs(), process.nanos())) {
            case LockClaim.Won _ -> hold(claim, found.revision(), found.pairs());
            case LockClaim.Lost _ -> close();
            case LockClaim.Behind(Bytes older) ->
                watch(
                    older,
                    found.revision(),
                    changes -> {
                      if (changes.stream().anyMatch(KeyValue::isDeletion)) {
                        closeFeed();
                        again.run();
                      }
                    },
                    again);
          }
        },
        again);
  }

  private void watch(Bytes key, long known, Consumer<List<KeyValue>> changed, Runnable ended) {
    if (!isOver()) {
      feed = new SimulatedFeed(clients, process, KeyRange.key(key), known + 1, changed, ended);
      feed.connect();
    }
  }

  /// @param keys the keys of the lock at this revision, which agree with the log
  private void hold(LockClaim claim, long revision, List<KeyValue> keys) {
    history.won(claim.key(), claim.fence(), revision, keys);
    world.coverage().reach(Mark.LOCK_WON);
    watchKey(claim);
    readKeyLater(claim);
    after(Duration.ZERO, () -> checkHeld(claim, process.nanos()));
  }

  private void watchKey(LockClaim claim) {
    Runnable again = () -> after(WATCH_PAUSE, () -> watchKey(claim));
    readKey(claim, revision -> watch(claim.key(), revision, claim::keyChanged, again), again);
  }

  private void readKeyLater(LockClaim claim) {
    Runnable again = () -> readKeyLater(claim);
    after(timer.interval(), () -> readKey(claim, _ -> again.run(), again));
  }

  private void readKey(LockClaim claim, LongConsumer done, Runnable failed) {
    read(
        Request.Range.of(KeyRange.key(claim.key())),
        found -> {
          claim.keyRead(found.pairs());
          done.accept(found.revision());
        },
        failed);
  }

  /// Runs as long as the holder counts the lock as its own.
  ///
  /// @param heldNanos the key has existed until this time at most
  private void checkHeld(LockClaim claim, long heldNanos) {
    KeyValue pair = clients.history().model().get(claim.key());
    boolean isHeld = pair != null && pair.lease() == lease;
    if (!isHeld) {
      world.coverage().reach(Mark.LOCK_TAKEN_AWAY);
      LockHistory.holdsWithoutKey(
          claim.key(),
          Duration.ofNanos(process.nanos() - heldNanos),
          ttl,
          isForced || world.config().has(FaultConfig.JUMPS));
    }
    after(CHECK, () -> checkHeld(claim, isHeld ? process.nanos() : heldNanos));
  }

  private void closeFeed() {
    if (feed != null) {
      feed.close();
    }
  }

  /// Frees the lock, or leaves that to the end of the lease.
  private void close() {
    closeFeed();
    if (!closed && process.random.nextBoolean()) {
      clients.submit(process, new Request.LeaseRevoke(lease), _ -> {});
    }
    closed = true;
  }
}
