package io.raftctl.lab.simulation.recovery;

import io.raftctl.client.store.logic.JobClaim;
import io.raftctl.lab.simulation.invariants.Violation;
import io.raftctl.lab.simulation.world.World;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.Result;
import java.util.Objects;
import java.util.random.RandomGenerator;

/// Two workers read the same job. The slower one claims it after a failover, when the queue has a
/// new job of that name, and must get neither of them.
public final class CompetingWorkers {
  private static final Bytes JOB = CheckedStore.key(0);

  private final CheckedStore store;

  public CompetingWorkers(World world, RandomGenerator random) {
    this.store = new CheckedStore(world, random);
  }

  public void check() {
    var _ = store.put(0);
    JobClaim claim = JobClaim.of(Objects.requireNonNull(store.get(JOB)));
    var _ = store.execute(claim.delete());
    Violation.unless(store.get(JOB) == null, "queue: a claimed job is still there");

    var _ = store.put(0);
    store.failOver();
    Violation.unless(
        !((Result.Txn) store.execute(claim.delete())).succeeded(),
        "queue: two workers get one job");
    store.requireAgreement();
  }
}
