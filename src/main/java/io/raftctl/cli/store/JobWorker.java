package io.raftctl.cli.store;

import io.raftctl.api.ClusterException;
import io.raftctl.api.ErrorCode;
import io.raftctl.cli.child.CommandRun;
import io.raftctl.cli.terminal.Report;
import io.raftctl.cli.terminal.WarningCode;
import io.raftctl.client.store.HeldJob;
import io.raftctl.client.store.Leases;
import io.raftctl.client.store.WorkQueue;
import io.raftctl.client.store.logic.AttemptNote;
import io.raftctl.client.store.logic.RetryPolicy;
import io.raftctl.store.request.KeyValue;
import io.raftctl.system.HostName;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Runs the jobs of `get --take -- CMD`, each under its lock.
final class JobWorker implements AutoCloseable {
  /// After a request that the cluster has refused or not answered.
  private static final Duration PAUSE = Duration.ofSeconds(1);

  /// The errors that end a lasting worker, because they would recur with each job.
  private static final List<ErrorCode> FATAL =
      List.of(ErrorCode.DENIED, ErrorCode.NOT_FOUND, ErrorCode.USAGE, ErrorCode.FAILED);

  private final List<String> words;
  private final WorkerOptions options;
  private final RetryPolicy retries;
  private final WorkQueue queue;
  private final Report report;
  private final CommandGuard guard;
  private final String host = HostName.ofThisMachine();

  /// The run of the current job, or of the last one. Guarded by this object.
  private @Nullable CommandRun command;

  JobWorker(List<String> words, WorkerOptions options, WorkQueue queue, Report report) {
    this.words = words;
    this.options = options;
    this.retries = options.retries();
    this.queue = queue;
    this.report = report;
    this.guard = new CommandGuard(OnLost.KILLING, options.grace());
  }

  /// Takes no more jobs, and lets the running one finish. A second call kills it.
  void stop() {
    boolean isRepeated;
    CommandRun running;
    synchronized (this) {
      isRepeated = queue.isCancelled();
      queue.cancel();
      running = command;
    }
    try {
      if (running != null && isRepeated) {
        running.abort();
      } else if (running != null) {
        running.drain();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// @return the exit code of the job; null if there was none
  @Nullable Integer runOne() throws InterruptedException {
    HeldJob job = next();
    return job == null ? null : exitCode(run(job));
  }

  /// @return 0, or the exit code for a command that cannot be run
  int runAll() throws InterruptedException {
    queue.reportOutagesTo(
        e -> report.warn(WarningCode.OUTAGE, "waiting for the cluster: " + e.problem().message()));
    if (options.endsWhenEmpty()) {
      queue.endWhenEmpty();
    }
    while (true) {
      try {
        HeldJob job = next();
        if (job == null) {
          return 0;
        }
        GuardedCommand.End end = run(job);
        if (!end.hasStarted() && !queue.isCancelled()) {
          return end.exitCode(); // All other jobs would fail too.
        }
      } catch (ClusterException e) {
        if (FATAL.stream().anyMatch(e::is)) {
          throw e;
        }
        report.warn(WarningCode.OUTAGE, e.problem().message());
        Thread.sleep(PAUSE);
      }
    }
  }

  /// Sets aside the jobs whose workers have died during the last attempt.
  private @Nullable HeldJob next() throws InterruptedException {
    HeldJob job = queue.hold(options.ttl(), host);
    while (job != null && retries.isLast(job.attempt().last().attempts())) {
      setAside(job, job.attempt().last());
      job = queue.hold(options.ttl(), host);
    }
    return job;
  }

  private static int exitCode(GuardedCommand.End end) {
    return end.lost() ? GuardedCommand.LOST : end.exitCode();
  }

  private GuardedCommand.End run(HeldJob job) throws InterruptedException {
    KeyValue pair = job.pair();
    String warning = "the lock of the job '" + pair.key() + "' was lost";
    try (GuardedCommand guarded = new GuardedCommand(job.lock(), guard)) {
      begin(guarded.command);
      GuardedCommand.End end =
          guarded.run(words, variables(job), pair.value(), job::started, warning, report);
      if (end.lost() || guarded.command.wasInterrupted()) {
        return end; // A trap may exit with 0 without the work.
      }
      guarded.detach();
      if (options.isLasting()) {
        queue.searchEarly();
      }
      if (!end.hasStarted()) {
        job.lock().abandon(); // The rest of the lease is the pause before the next attempt.
      } else if (end.exitCode() == 0) {
        job.succeeded();
      } else {
        failed(job, end.exitCode());
      }
      return end;
    }
  }

  private synchronized void begin(CommandRun next) {
    command = next;
    if (queue.isCancelled()) {
      next.end(); // The signal has come after the claim, so the command must not start.
    }
  }

  private void failed(HeldJob job, int exitCode) {
    long attempt = job.attempt().number();
    if (retries.isLast(attempt)) {
      setAside(job, job.attempt().note((long) exitCode));
      return;
    }
    Duration wait = retries.waitAfter(attempt);
    if (job.failed(exitCode, wait) && options.isLasting()) {
      report.warn(
          WarningCode.JOB_FAILED,
          "attempt %d of the job '%s' has failed with exit code %d; the next one is in %ds"
              .formatted(attempt, job.pair().key(), exitCode, Leases.seconds(wait)));
    }
  }

  private void setAside(HeldJob job, AttemptNote reason) {
    if (job.setAside(reason, retries.deadLetter())) {
      report.warn(
          WarningCode.JOB_FAILED,
          "attempt %d of the job '%s' has failed, so it was moved to '%s'"
              .formatted(
                  reason.attempts(),
                  job.pair().key(),
                  retries.deadLetter().with(job.pair().key())));
    }
  }

  private static Map<String, String> variables(HeldJob job) {
    Map<String, String> variables = new TreeMap<>();
    WatchCommand.add("RAFTCTL_JOB_KEY", job.pair().key(), variables);
    WatchCommand.add("RAFTCTL_JOB_VALUE", job.pair().value(), variables);
    variables.put("RAFTCTL_JOB_ATTEMPT", String.valueOf(job.attempt().number()));
    return variables;
  }

  @Override
  public void close() {
    guard.close();
  }
}
