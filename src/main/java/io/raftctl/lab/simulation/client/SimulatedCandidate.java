package io.raftctl.lab.simulation.client;

import io.raftctl.client.store.logic.LockClaim;
import io.raftctl.lab.simulation.coverage.Mark;
import io.raftctl.lab.simulation.invariants.LockHistory;
import io.raftctl.lab.simulation.world.World;
import io.raftctl.service.ClientApi;
import io.raftctl.service.store.Candidates;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Request;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// A client that waits for a lock and holds it, as `raftctl lock` does. The production [LockClaim]
/// decides. After a random time, the client frees the lock or dies. Every third candidate lets a
/// node wait instead, as a client of etcd's `Lock` and `Campaign` does. Half of the others lose
/// their key by force, while they wait or while they hold the lock.
final class SimulatedCandidate {
  /// The longest life of a candidate, as a multiple of the time of its lease.
  private static final int LIFE_TTLS_MAX = 4;

  /// Half of the candidates end within this time, so that a lock often changes hands.
  private static final Duration SHORT_LIFE = Duration.ofSeconds(1);

  private final StoreClients clients;
  private final World world;
  private final ClientProcess process;
  private final Bytes name;
  private final LockHistory history;
  private final SimulatedHolder holder;

  /// @param name the name of the lock
  SimulatedCandidate(
      StoreClients clients, ClientProcess process, String name, LockHistory history) {
    this.clients = clients;
    this.world = clients.world();
    this.process = process;
    this.name = Bytes.of(name);
    this.history = history;
    this.holder = new SimulatedHolder(clients, process, world::isSettling);
  }

  void begin() {
    Duration life =
        within(
            process.random.nextBoolean() ? holder.ttl().multipliedBy(LIFE_TTLS_MAX) : SHORT_LIFE);
    process.after(life, holder::close);
    Request.Put put = clients.leased(LockClaim.key(name, holder.lease()), holder.lease());
    holder.grant(() -> {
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
              Candidates all = new Candidates(services.store(), caller, name);
              services.after(life, all::cancel);
              return all.enter(holder.lease(), value)
                  .thenApply(Candidates.Entry::candidate)
                  .thenCompose(own ->
                      all.victory(own, "expired").thenApply(won -> Map.entry(own.revision(), won)));
            });
    lock.to(
        process.anyNode(),
        life.plus(process.timeout),
        it -> won(it.getKey(), it.getValue()),
        _ -> holder.close());
  }

  /// Reads the keys at the revision of the victory, for the check.
  private void won(long fence, long revision) {
    world.coverage().reach(Mark.LOCK_WON_AT_NODE);
    Request.Range then = Request.Range.of(LockClaim.all(name)).at(revision);
    LockClaim claim = holder.claim(name, fence);
    holder.read(then, found -> hold(claim, revision, found.pairs()), holder::close);
  }

  private Duration within(Duration time) {
    return Duration.ofNanos(process.random.nextLong(time.toNanos() + 1));
  }

  private void entered(long fence, Duration life) {
    LockClaim claim = holder.claim(name, fence);
    holder.after(Duration.ZERO, () -> readOlderKeys(claim));
    if (process.random.nextBoolean()) {
      holder.after(
          within(process.random.nextBoolean() ? life : Duration.ZERO), () -> takeAway(claim.key()));
    }
  }

  /// Another client deletes or overwrites the key, or revokes its lease.
  private void takeAway(Bytes key) {
    holder.expectForce();
    Request request =
        switch (process.random.nextInt(3)) {
          case 0 -> new Request.DeleteRange(KeyRange.key(key), false);
          case 1 -> clients.leased(key, 0);
          default -> new Request.LeaseRevoke(holder.lease());
        };
    clients.submit(new ClientProcess(world, process.random), request, _ -> {});
  }

  private void readOlderKeys(LockClaim claim) {
    Runnable again = () -> holder.after(Duration.ZERO, () -> readOlderKeys(claim));
    holder.read(
        Request.Range.of(LockClaim.all(name)),
        found -> {
          switch (claim.standing(found.pairs(), process.nanos())) {
            case LockClaim.Won _ -> hold(claim, found.revision(), found.pairs());
            case LockClaim.Lost _ -> holder.close();
            case LockClaim.Behind(Bytes older) ->
                holder.watch(
                    older,
                    found.revision(),
                    changes -> {
                      if (changes.stream().anyMatch(KeyValue::isDeletion)) {
                        holder.closeFeed();
                        again.run();
                      }
                    },
                    again);
          }
        },
        again);
  }

  /// @param keys the keys of the lock at this revision, which agree with the log
  private void hold(LockClaim claim, long revision, List<KeyValue> keys) {
    history.won(claim.key(), claim.fence(), revision, keys);
    world.coverage().reach(Mark.LOCK_WON);
    holder.hold(claim);
  }
}
