package io.raftctl.lab.simulation.client;

import io.raftctl.client.store.logic.AttemptNote;
import io.raftctl.client.store.logic.JobAttempt;
import io.raftctl.lab.simulation.config.FaultConfig;
import io.raftctl.lab.simulation.coverage.Mark;
import io.raftctl.lab.simulation.invariants.Violation;
import io.raftctl.lab.simulation.world.World;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.Request;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/// A queue of jobs with [SimulatedWorker]s. It checks that each job succeeds at least once or is
/// set aside, that only real attempts count, and that no two workers run a job at the same time.
final class SimulatedQueue {
  static final String PREFIX = "jobs/";
  static final KeyRange KEYS = KeyRange.prefix(Bytes.of(PREFIX));

  /// The key of a job lies between the key and the lock of the job before it.
  private static final List<String> SUFFIXES = List.of("", "-b");

  private static final int WORKERS = 3;

  /// A long run would otherwise spend most of its steps on the queue.
  private static final int BATCHES_MAX = 3;

  private record Run(SimulatedHolder holder, long fence, int count) {}

  private final StoreClients clients;
  private final World world;
  private final RandomGenerator random;
  private final SortedSet<Bytes> added = new TreeSet<>();
  private final SortedSet<Bytes> acknowledged = new TreeSet<>();
  private final SortedSet<Bytes> succeeded = new TreeSet<>();
  private final SortedMap<Bytes, Run> lastRuns = new TreeMap<>();
  private int batches;

  SimulatedQueue(StoreClients clients, RandomGenerator random) {
    this.clients = clients;
    this.world = clients.world();
    this.random = random;
  }

  /// Adds some jobs, and starts workers that may fail or die.
  void addBatch(ClientProcess producer) {
    if (++batches > BATCHES_MAX) {
      return;
    }
    for (String suffix : SUFFIXES) {
      Bytes key = Bytes.of(PREFIX + batches + suffix);
      added.add(key);
      clients.write(producer, Request.Put.of(key, key), _ -> acknowledged.add(key));
    }
    for (int i = 0; i < WORKERS; i++) {
      SimulatedWorker.unreliable(this, clients, random).begin();
    }
  }

  /// A worker starts the command of a job.
  void started(Bytes job, SimulatedHolder holder, JobAttempt attempt) {
    Run before = lastRuns.get(job);
    long fence = attempt.claim().revision();
    int count = before == null ? 1 : before.count + 1;
    Violation.unless(
        attempt.number() <= count,
        "queue: run %d of %s is its attempt %d",
        count,
        job,
        attempt.number());
    if (before != null) {
      world.coverage().reach(Mark.JOB_RETRIED);
      // A lease may end early if a clock jumps. Fencing tokens protect a service then.
      Violation.unless(
          (before.holder.isOver() && before.fence < fence) || world.config().has(FaultConfig.JUMPS),
          "queue: two workers run %s, with the fences %d and %d",
          job,
          before.fence,
          fence);
    }
    lastRuns.put(job, new Run(holder, fence, count));
  }

  /// A worker is about to set the job aside.
  void exhausted(Bytes job, AttemptNote reason) {
    Run last = lastRuns.get(job);
    Violation.unless(
        last != null && SimulatedWorker.RETRIES.isLast(last.count),
        "queue: %s is set aside too early, with %s",
        job,
        reason);
  }

  void succeeded(Bytes job) {
    world.coverage().reach(Mark.JOB_SUCCEEDED);
    succeeded.add(job);
  }

  /// Starts a worker that succeeds with each job, and goes on until the queue is empty.
  void drain() {
    if (!added.isEmpty()) {
      SimulatedWorker.reliable(this, clients, random).begin();
    }
  }

  /// The jobs that are still in the store.
  List<Bytes> waiting() {
    var model = clients.history().model();
    return added.stream().filter(job -> model.get(job) != null).toList();
  }

  /// Call this once no job is waiting.
  void checkAllSucceeded() {
    var model = clients.history().model();
    List<Bytes> lost =
        acknowledged.stream()
            .filter(job -> !succeeded.contains(job))
            .filter(job -> model.get(SimulatedWorker.RETRIES.deadLetter().with(job)) == null)
            .toList();
    Violation.unless(lost.isEmpty(), "queue: %s never succeeded, but are gone", lost);
  }
}
