package io.raftctl.lab.simulation.client;

import io.raftctl.lab.simulation.config.FaultConfig;
import io.raftctl.lab.simulation.coverage.Mark;
import io.raftctl.lab.simulation.invariants.Violation;
import io.raftctl.lab.simulation.world.World;
import io.raftctl.service.store.lease.LeaseService;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.Lease;
import io.raftctl.store.request.Request;
import java.time.Duration;
import java.util.random.RandomGenerator;

/// A client of etcd that holds a lease. It renews the lease up to five times at any node, and then
/// revokes it or lets it expire.
///
/// For the client, the time of the lease starts when the client sends a renewal that succeeds. The
/// lease must not end before this time is over.
final class SimulatedLease {
  private static final int TTL_SECONDS_MAX = 3;

  /// On the fastest clock of a node, a lease ends when this percentage of its time has passed for
  /// the client.
  private static final int PERCENT_ON_FAST_CLOCK = 95;

  /// A lease that nobody renews ends within this time, if there is a leader: the time of the
  /// longest one on a slow clock, the interval in which leaders look for such leases, and a commit.
  static final long SILENT_MICROS_MAX = 1_060_000L * TTL_SECONDS_MAX + 2_000_000;

  private final StoreClients clients;
  private final World world;
  private final ClientProcess process;
  private final RandomGenerator random;
  private final Bytes key;
  private final long id;
  private final long ttlMicros;
  private int renewals;
  private boolean revoked;

  /// @param name identifies the lease
  SimulatedLease(StoreClients clients, ClientProcess process, String name) {
    this.clients = clients;
    this.world = clients.world();
    this.process = process;
    this.random = process.random;
    this.key = Bytes.of("lease " + name);
    this.id = 1 + random.nextLong(Long.MAX_VALUE);
    this.ttlMicros = 1_000 * ttl(random).toMillis();
    this.renewals = random.nextInt(6);
  }

  /// Draws the time to live of a lease.
  static Duration ttl(RandomGenerator random) {
    return Duration.ofSeconds(random.nextLong(Lease.TTL_SECONDS_MIN, TTL_SECONDS_MAX + 1));
  }

  /// Creates the lease, and a key that is attached to it.
  void begin() {
    long sent = world.nowMicros();
    clients.write(process, new Request.LeaseGrant(id, ttlMicros / 1_000_000), _ -> granted(sent));
  }

  private void granted(long sent) {
    holdsSince(sent);
    clients.write(process, clients.leased(key, id), _ -> {});
    renewLater();
  }

  /// Plans a check at the end of the lease's time: the lease must still exist then.
  private void holdsSince(long sent) {
    long end = sent + ttlMicros * PERCENT_ON_FAST_CLOCK / 100;
    boolean clocksJump = world.config().has(FaultConfig.JUMPS);
    if (end > world.nowMicros() && !clocksJump) {
      world.after(end - world.nowMicros(), () -> checkHeld(sent));
    }
  }

  private void checkHeld(long sent) {
    Violation.unless(
        revoked || clients.history().model().leases().contains(id),
        "lease: %d of %d s has ended, although it was renewed %d ms ago",
        id,
        ttlMicros / 1_000_000,
        (world.nowMicros() - sent) / 1_000);
  }

  /// Real clients renew a lease each third of its time. This client waits longer, and sometimes too
  /// long.
  private void renewLater() {
    world.after(ttlMicros / 3 + random.nextLong(ttlMicros), this::renew);
  }

  private void renew() {
    if (world.isSettling()) {
      return;
    }
    if (renewals-- == 0) {
      if (random.nextBoolean()) {
        revoked = true;
        clients.write(process, new Request.LeaseRevoke(id), _ -> {});
      }
      return;
    }
    long sent = world.nowMicros();
    StoreClients.renewal(process, id)
        .to(
            process.anyNode(),
            process.timeout,
            state -> renewed(state, sent),
            _ -> world.after(ttlMicros / 10, this::renew));
  }

  private void renewed(LeaseService.State state, long sent) {
    if (state.ttlSeconds() > 0) {
      world.coverage().reach(Mark.LEASE_RENEWED);
      holdsSince(sent);
      renewLater();
    } else {
      world.coverage().reach(Mark.LEASE_ENDED);
    }
  }
}
