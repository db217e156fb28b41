package io.raftctl.lab.simulation.client;

import io.raftctl.client.logic.Retries;
import io.raftctl.client.store.logic.LeaseTimer;
import io.raftctl.client.store.logic.LockClaim;
import io.raftctl.lab.simulation.config.FaultConfig;
import io.raftctl.lab.simulation.coverage.Mark;
import io.raftctl.lab.simulation.invariants.LockHistory;
import io.raftctl.lab.simulation.world.World;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.Result;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// A client with a lease, which it renews, and then with a lock, whose key it guards. The
/// production [LockClaim] and [LeaseTimer] decide when the lock is lost, and that is compared with
/// the log.
final class SimulatedHolder {
  /// The interval at which a holder is compared with the log.
  private static final Duration CHECK = Duration.ofMillis(100);

  private static final Duration WATCH_PAUSE = Duration.ofMillis(100);

  private final StoreClients clients;
  private final World world;
  private final ClientProcess process;
  private final BooleanSupplier stops;
  private final long lease;
  private final Duration ttl;
  private final LeaseTimer timer;

  private @Nullable SimulatedFeed feed;
  private boolean isForced;
  private boolean closed;

  /// @param stops whether the client has to end now
  SimulatedHolder(StoreClients clients, ClientProcess process, BooleanSupplier stops) {
    this.clients = clients;
    this.world = clients.world();
    this.process = process;
    this.stops = stops;
    this.lease = world.nextSession();
    this.ttl = SimulatedLease.ttl(process.random);
    this.timer = new LeaseTimer(ttl, process.nanos());
  }

  long lease() {
    return lease;
  }

  Duration ttl() {
    return ttl;
  }

  /// @param granted not called if the grant fails
  void grant(Runnable granted) {
    clients.submit(
        process,
        new Request.LeaseGrant(lease, ttl.toSeconds()),
        _ -> {
          renewLater();
          granted.run();
        });
  }

  LockClaim claim(Bytes name, long fence) {
    return new LockClaim(name, lease, fence, timer);
  }

  /// Another client is about to delete or overwrite the key, or to revoke the lease.
  void expectForce() {
    isForced = true;
  }

  boolean isOver() {
    return closed || stops.getAsBoolean() || timer.isLost(process.nanos());
  }

  /// Plans an action, which is dropped if the client has ended by then.
  void after(Duration delay, Runnable action) {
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

  void read(Request.Range range, Consumer<Result.Range> done, Runnable failed) {
    process.callLeader(
        Retries.Kind.READ, clients.read(process, range, false), done, _ -> failed.run());
  }

  void watch(Bytes key, long known, Consumer<List<KeyValue>> changed, Runnable ended) {
    if (!isOver()) {
      feed = new SimulatedFeed(clients, process, KeyRange.key(key), known + 1, changed, ended);
      feed.connect();
    }
  }

  /// Guards the key of a lock that the client has won.
  void hold(LockClaim claim) {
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

  void closeFeed() {
    if (feed != null) {
      feed.close();
    }
  }

  /// Frees the lock, or leaves that to the end of the lease.
  void close() {
    close(!closed && process.random.nextBoolean());
  }

  void close(boolean revokes) {
    closeFeed();
    if (revokes) {
      clients.submit(process, new Request.LeaseRevoke(lease), _ -> {});
    }
    closed = true;
  }
}
