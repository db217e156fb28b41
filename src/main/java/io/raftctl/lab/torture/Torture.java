package io.raftctl.lab.torture;

import io.raftctl.api.ClusterException;
import io.raftctl.api.Deadline;
import io.raftctl.api.Observation;
import io.raftctl.client.Endpoints;
import io.raftctl.lab.linearizability.Checker;
import io.raftctl.lab.linearizability.History;
import io.raftctl.lab.linearizability.Operation;
import io.raftctl.lab.linearizability.Verdict;
import io.raftctl.lab.linearizability.model.Models;
import io.raftctl.lab.torture.chart.ResponseTimeline;
import io.raftctl.lab.torture.chart.RunClock;
import io.raftctl.lab.torture.chart.Span;
import io.raftctl.lab.torture.count.Counter;
import io.raftctl.lab.torture.count.CounterChecker;
import io.raftctl.lab.torture.count.CounterLoad;
import io.raftctl.lab.torture.nemesis.Fault;
import io.raftctl.lab.torture.nemesis.Injection;
import io.raftctl.lab.torture.nemesis.Nemesis;
import io.raftctl.lab.torture.workload.Recorder;
import io.raftctl.lab.torture.workload.Workers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Injects faults into a cluster of real processes, round after round, while clients use it.
///
/// A round has these steps:
/// 1. Some clients count keys up; others run the workload.
/// 2. A fault is injected and healed.
/// 3. The cluster must accept commands again within a deadline.
/// 4. The clients stop, and the nodes must agree within a deadline.
/// 5. The counters on every node must match the acknowledged commands, and the workload's history
///    must be linearizable.
///
/// A node that ends by itself or does not come back breaks a promise too.
public final class Torture {
  /// The deadline for the cluster to accept commands again, and for its nodes to agree.
  private static final Duration RECOVERY_TIME_MAX = Duration.ofSeconds(30);

  /// The cluster serves again after this many acknowledgements. The first ones may belong to
  /// commands from before the fault.
  private static final int ACKNOWLEDGED_MIN = 20;

  /// One command in this many comes from the workload; the others come from the counters.
  private static final int WORKLOAD_SHARE = 4;

  /// The time limit of the check of a round's history, which usually takes milliseconds.
  private static final Duration CHECK_TIME_MAX = Duration.ofMinutes(2);

  private final RunClock clock;
  private final TorturePlan plan;
  private final ResponseTimeline timeline;
  private final RoundListener listener;
  private final Recorder recorder;
  private final Target target;
  private final Endpoints endpoints;
  private final Nemesis nemesis;
  private final Random order;
  private final Random work;

  /// The faults that have to be injected before any is repeated.
  private final List<Fault> ahead = new ArrayList<>();

  private final AtomicReference<@Nullable String> unexpectedEnd = new AtomicReference<>();

  private Torture(
      TorturePlan plan,
      Target target,
      RunClock clock,
      ResponseTimeline timeline,
      RoundListener listener) {
    this.clock = clock;
    this.plan = plan;
    this.target = target;
    this.timeline = timeline;
    this.listener = listener;
    this.recorder = new Recorder(clock);
    this.endpoints = target.endpoints();
    Random seeded = new Random(plan.seed());
    this.order = new Random(seeded.nextLong());
    this.nemesis = target.nemesis(new Random(seeded.nextLong()));
    this.work = new Random(seeded.nextLong());
    target.onUnexpectedEnd(unexpectedEnd::set);
  }

  /// Runs all rounds, or stops after the first one that does not pass.
  ///
  /// @param clock the clock of the run, which was created just before this call
  /// @param timeline records every answer
  /// @throws ClusterException if the cluster is not healthy before the first fault, unless a node
  ///   has ended by itself
  public static TortureResult run(
      Target target,
      TorturePlan plan,
      RunClock clock,
      ResponseTimeline timeline,
      RoundListener listener)
      throws InterruptedException {
    Torture torture = new Torture(plan, target, clock, timeline, listener);
    if (!torture.nodesAgree()) {
      torture.requireNotEnding();
      String death = torture.unexpectedEnd.get();
      if (death != null) {
        return torture.broken(1, death);
      }
      throw ClusterException.unavailable(
          torture.disagreement(), "check that all nodes run, and repeat the run");
    }
    return torture.rounds();
  }

  private TortureResult rounds() throws InterruptedException {
    for (int number = 1; isRoundDue(number, Duration.ofNanos(clock.now())); number++) {
      Optional<TortureResult> found;
      try {
        found = round(number);
      } catch (ClusterException e) {
        found = Optional.of(broken(number, e.problem().message()));
      }
      listener.history(recorder.drain()); // Empty if the round has reported its history.
      requireNotEnding();
      String death = unexpectedEnd.get();
      if (death != null) { // It is the cause of any other failure.
        return broken(number, death);
      }
      if (found.isPresent()) {
        return found.get();
      }
    }
    return new TortureResult.Passed();
  }

  private void requireNotEnding() throws InterruptedException {
    if (target.ending()) {
      throw new InterruptedException("shutting down");
    }
  }

  private TortureResult broken(int number, String what) {
    return new TortureResult.Failed(number, what, target.keep());
  }

  private boolean isRoundDue(int number, Duration elapsed) {
    return (plan.rounds().isEmpty() || number <= plan.rounds().getAsInt())
        && (plan.time() == null || elapsed.compareTo(plan.time()) < 0);
  }

  private Optional<TortureResult> round(int number) throws InterruptedException {
    long start = clock.now();
    Fault fault = next();
    String prefix = target.prefix() + number + "-";
    int workloadRate = plan.rate() / WORKLOAD_SHARE;
    try (CounterLoad load =
            new CounterLoad(endpoints, prefix, plan.rate() - workloadRate, clock, timeline);
        Workers workers = workers(prefix, workloadRate)) {
      workers.start();
      requireServed(load);
      long begin = clock.now();
      Injection action = nemesis.inject(fault);
      long end = clock.now();
      recorder.fault(action.words(), begin, end);
      requireServed(load);
      workers.finish();
      List<Counter> counters = load.finish();
      Span underLoad = new Span(start, clock.now());
      requireAgreement();
      workers.readBack();
      History history = recorder.drain();
      listener.history(history);

      CounterChecker checker = new CounterChecker(target.nodes(), endpoints);
      Optional<String> broken = broken(checker, counters, workers);
      if (broken.isPresent()) {
        return Optional.of(broken(number, broken.get()));
      }
      Optional<TortureResult> verdict = check(number, history);
      if (verdict.isPresent()) {
        return verdict;
      }
      listener.round(
          new Round(
              number,
              fault,
              action.words(),
              action.effects(),
              underLoad,
              new Span(begin, end),
              load.longestGap(),
              checker.tally(),
              history.operations().size(),
              unknown(history),
              Duration.ofNanos(clock.now() - start)));
    }
    return Optional.empty();
  }

  private Workers workers(String prefix, int rate) {
    Random random = new Random(work.nextLong());
    return new Workers(plan.workload(), prefix, rate, endpoints, recorder, timeline, random);
  }

  private Optional<String> broken(CounterChecker checker, List<Counter> counters, Workers workers)
      throws InterruptedException {
    for (Counter counter : counters) {
      checker.resolve(counter);
    }
    requireAgreement();
    Optional<String> broken = checker.violation().or(workers::broken);
    if (broken.isEmpty() && checker.difference(workers.keys()).isPresent()) {
      // A command that timed out at its client may have been applied just now. A difference that
      // remains once the nodes agree again is permanent.
      requireAgreement();
      broken = checker.difference(workers.keys());
    }
    return broken;
  }

  private Optional<TortureResult> check(int number, History history) throws InterruptedException {
    Runtime machine = Runtime.getRuntime();
    Checker checker = new Checker(machine.availableProcessors(), machine.maxMemory() / 4);
    Deadline deadline = Deadline.after(CHECK_TIME_MAX);
    Models model = plan.workload().model();
    return switch (checker.check(model.model(), history.operations(), deadline::isOver)) {
      case Verdict.Linearizable _ -> Optional.empty();
      case Verdict.Illegal illegal ->
          Optional.of(new TortureResult.NotLinearizable(number, history, illegal, target.keep()));
      case Verdict.Unknown unknown ->
          Optional.of(new TortureResult.Undecided(number, unknown, target.keep()));
    };
  }

  private static int unknown(History history) {
    return (int)
        history.operations().stream().filter(it -> it.result() == Operation.Result.UNKNOWN).count();
  }

  private Fault next() {
    if (ahead.isEmpty()) {
      ahead.addAll(plan.faults());
      Collections.shuffle(ahead, order);
    }
    return ahead.removeLast();
  }

  private void requireServed(CounterLoad load) throws InterruptedException {
    if (!load.awaitAcknowledged(ACKNOWLEDGED_MIN, RECOVERY_TIME_MAX)) {
      throw ClusterException.negative(
          "the cluster did not accept commands within "
              + RECOVERY_TIME_MAX.toSeconds()
              + "s: "
              + view(),
          "");
    }
  }

  private void requireAgreement() throws InterruptedException {
    if (!nodesAgree()) {
      throw ClusterException.negative(disagreement(), "");
    }
  }

  private boolean nodesAgree() throws InterruptedException {
    return target.awaitAgreement(RECOVERY_TIME_MAX, () -> unexpectedEnd.get() != null);
  }

  private String disagreement() {
    return "the nodes did not agree within " + RECOVERY_TIME_MAX.toSeconds() + "s: " + view();
  }

  /// The states of all nodes, in one line.
  private String view() {
    Observation view = target.observe();
    long silent = target.nodes().keySet().stream().filter(id -> view.node(id).isEmpty()).count();
    Stream<String> states =
        view.answers().stream()
            .map(
                node ->
                    "node %s is %s in term %d and has applied %d of %d entries"
                        .formatted(
                            node.id(),
                            node.role(),
                            node.term(),
                            node.appliedIndex(),
                            node.lastIndex()));
    return Stream.concat(states, Stream.of(silent + " of the nodes do not answer"))
        .collect(Collectors.joining(", "));
  }
}
