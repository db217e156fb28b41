package io.raftctl.lab.simulation.client;

import io.raftctl.client.store.logic.JobClaim;
import io.raftctl.client.store.logic.JobSearch;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.Result;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/// A shell loop around `raftctl get --take -- CMD`, with a new process for each job. The production
/// [JobSearch] and [JobClaim] decide.
final class SimulatedWorker {
  private static final int PROCESSES_MAX = 4;
  private static final Duration PAUSE = Duration.ofMillis(300);

  /// A process notices the end of its lease within this time.
  private static final Duration CHECK = Duration.ofMillis(200);

  /// Some jobs take longer than a lease lasts without a renewal.
  private static final Duration JOB_TIME_MAX = Duration.ofSeconds(4);

  private static final Duration SHORT_JOB_TIME_MAX = Duration.ofMillis(100);

  private final SimulatedQueue queue;
  private final StoreClients clients;
  private final RandomGenerator random;
  private final boolean isReliable;
  private final BooleanSupplier stops;
  private int processes;

  private SimulatedWorker(
      SimulatedQueue queue, StoreClients clients, RandomGenerator random, boolean isReliable) {
    this.queue = queue;
    this.clients = clients;
    this.random = random;
    this.isReliable = isReliable;
    this.stops = () -> !isReliable && clients.world().isSettling();
  }

  /// Its commands may fail, and its processes may die at any step. It ends with the faults.
  static SimulatedWorker unreliable(
      SimulatedQueue queue, StoreClients clients, RandomGenerator random) {
    return new SimulatedWorker(queue, clients, random, false);
  }

  /// It succeeds with each job, and ends when the queue is empty.
  static SimulatedWorker reliable(
      SimulatedQueue queue, StoreClients clients, RandomGenerator random) {
    return new SimulatedWorker(queue, clients, random, true);
  }

  void begin() {
    boolean ends =
        isReliable
            ? queue.waiting().isEmpty()
            : stops.getAsBoolean() || ++processes > PROCESSES_MAX;
    if (!ends) {
      new Attempt().begin();
    }
  }

  private Duration within(Duration time) {
    return Duration.ofNanos(random.nextLong(time.toNanos()));
  }

  /// One process, which runs at most one job.
  private final class Attempt {
    private final ClientProcess process = new ClientProcess(clients.world(), random);
    private final SimulatedHolder holder = new SimulatedHolder(clients, process, stops);

    void begin() {
      if (!isReliable && random.nextInt(3) == 0) {
        process.after(within(jobTimeMax()), () -> holder.close(false)); // It is killed.
      }
      awaitEnd();
      // Pages of one key show a job without its lock.
      read(new JobSearch(SimulatedQueue.KEYS, JobSearch.Order.RETRIES_IN_TURN, 1));
    }

    private Duration jobTimeMax() {
      return isReliable || random.nextBoolean() ? SHORT_JOB_TIME_MAX : JOB_TIME_MAX;
    }

    private void awaitEnd() {
      if (holder.isOver()) {
        holder.close(false);
        process.after(PAUSE, SimulatedWorker.this::begin);
      } else {
        process.after(CHECK, this::awaitEnd);
      }
    }

    private void read(JobSearch search) {
      Request.Range next = search.nextPage();
      KeyValue job = search.job();
      if (holder.isOver() || (next == null && job == null)) {
        holder.close(false);
      } else if (next != null) {
        holder.read(
            next,
            page -> {
              search.add(page.pairs(), page.more());
              read(search);
            },
            () -> holder.close(false));
      } else if (job != null) {
        holder.grant(() -> claim(job));
      }
    }

    private void claim(KeyValue job) {
      clients.submit(
          process,
          JobClaim.of(job).hold(holder.lease()),
          result -> {
            if (!((Result.Txn) result).succeeded()) {
              holder.close(true);
            } else if (!holder.isOver()) {
              run(job.key(), result.revision());
            }
          },
          () -> holder.close(false));
    }

    private void run(Bytes job, long fence) {
      queue.started(job, holder, fence);
      holder.hold(holder.claim(job, fence));
      holder.after(
          within(jobTimeMax()),
          () -> {
            if (!isReliable && random.nextInt(3) == 0) {
              holder.close(false); // The command has failed.
            } else {
              queue.succeeded(job);
              Runnable end = () -> holder.close(true);
              clients.submit(process, new JobClaim(job, fence).delete(), _ -> end.run(), end);
            }
          });
    }
  }
}
