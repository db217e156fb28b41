package io.raftctl.lab.simulation.client;

import io.raftctl.client.store.logic.AttemptNote;
import io.raftctl.client.store.logic.ClaimChain;
import io.raftctl.client.store.logic.JobAttempt;
import io.raftctl.client.store.logic.JobClaim;
import io.raftctl.client.store.logic.JobSearch;
import io.raftctl.client.store.logic.RetryPolicy;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.Result;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.random.RandomGenerator;

/// A shell loop around `raftctl get --take -- CMD`, with a new process for each job. The production
/// [JobSearch], [ClaimChain], [JobAttempt] and [RetryPolicy] decide.
final class SimulatedWorker {
  static final RetryPolicy RETRIES =
      new RetryPolicy(Duration.ofSeconds(2), 1, 2, Bytes.of("failed/"));

  /// It outlasts each run.
  static final Request.LeaseGrant NOTE_LEASE = AttemptNote.lease(SimulatedQueue.KEYS, 0);

  private static final String HOST = "worker";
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
      read(new JobSearch(SimulatedQueue.KEYS, 1));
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
      List<JobClaim> jobs = search.jobs();
      if (holder.isOver() || (next == null && jobs.isEmpty())) {
        holder.close(false);
      } else if (next != null) {
        holder.read(
            next,
            page -> {
              search.add(page.pairs(), page.more());
              read(search);
            },
            () -> holder.close(false));
      } else {
        holder.grant(() -> claim(new ClaimChain(jobs, holder.lease(), HOST)));
      }
    }

    private void claim(ClaimChain chain) {
      submit(
          chain.request(),
          result -> {
            JobAttempt attempt = chain.attempt((Result.Txn) result);
            if (attempt == null) {
              holder.close(true);
            } else if (RETRIES.isLast(attempt.last().attempts())) {
              setAside(attempt, attempt.last());
            } else if (!holder.isOver()) {
              run(attempt);
            }
          });
    }

    private void run(JobAttempt attempt) {
      Bytes job = attempt.claim().key();
      queue.started(job, holder, attempt);
      holder.hold(holder.claim(job, attempt.claim().revision()));
      withNoteLease(lease -> clients.submit(process, attempt.started(lease), _ -> {}));
      holder.after(
          within(jobTimeMax()),
          () -> {
            if (isReliable || random.nextInt(3) > 0) {
              queue.succeeded(job);
              end(attempt.succeeded());
            } else if (RETRIES.isLast(attempt.number())) {
              setAside(attempt, attempt.note(1L));
            } else {
              retry(attempt);
            }
          });
    }

    private void retry(JobAttempt attempt) {
      long seconds = RETRIES.waitAfter(attempt.number()).toSeconds();
      var wait = new Request.LeaseGrant(clients.world().nextSession(), seconds);
      submit(wait, _ -> withNoteLease(lease -> end(attempt.failed(1, wait.id(), lease))));
    }

    /// The value of each job is its key.
    private void setAside(JobAttempt attempt, AttemptNote reason) {
      queue.exhausted(attempt.claim().key(), reason);
      end(attempt.setAside(attempt.claim().key(), reason, RETRIES.deadLetter()));
    }

    /// The grant fails if the lease exists.
    private void withNoteLease(LongConsumer next) {
      Runnable granted = () -> next.accept(NOTE_LEASE.id());
      clients.submit(process, NOTE_LEASE, _ -> granted.run(), granted);
    }

    private void end(Request.Txn request) {
      holder.close(false); // It no longer relies on its lock.
      clients.submit(process, request, _ -> holder.close(true));
    }

    private void submit(Request request, Consumer<Result> done) {
      clients.submit(process, request, done, () -> holder.close(false));
    }
  }
}
