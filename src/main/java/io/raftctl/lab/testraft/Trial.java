package io.raftctl.lab.testraft;

import io.raftctl.lab.Named;
import io.raftctl.lab.testraft.judge.Finding;
import io.raftctl.lab.testraft.judge.Requirement;
import io.raftctl.lab.testraft.network.Feature;
import io.raftctl.lab.testraft.network.Network;
import io.raftctl.lab.testraft.wire.MessageMatcher;
import io.raftctl.lab.testraft.wire.Step;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One run of `test-raft`: it starts the nodes, and runs stages until a rule is broken.
public final class Trial {
  /// In the order in which people write Raft.
  public enum Stage implements Named {
    ELECTION,
    REPLICATION,
    PARTITIONS,
    UNRELIABLE,
    RESTARTS,
    SNAPSHOTS;

    /// The first feature that this stage needs and a program lacks.
    public Optional<Feature> missing(Predicate<Feature> has) {
      List<Feature> needs =
          switch (this) {
            case ELECTION -> List.of();
            case REPLICATION, PARTITIONS, UNRELIABLE -> List.of(Feature.WRITES);
            case RESTARTS -> List.of(Feature.WRITES, Feature.RESTARTS);
            case SNAPSHOTS -> List.of(Feature.SNAPSHOTS);
          };
      return needs.stream().filter(has.negate()).findFirst();
    }
  }

  /// The verdict on a stage or a run. The worst one is the last.
  public enum Result implements Named {
    SKIPPED,
    PASS,
    UNDECIDED,
    FAIL
  }

  /// @param reached the titles of the situations that were built
  /// @param missed the reason for each other situation that was tried, by its title
  /// @param omitted the situations that need more nodes
  public record Outcome(
      Stage stage,
      Result result,
      long micros,
      List<String> reached,
      Map<String, String> missed,
      List<String> omitted) {}

  /// A finding with the place at which it was made.
  ///
  /// @param situation null if it was made before the first situation of the stage
  /// @param isWarning whether the run went on, and may pass
  public record Found(
      Finding finding, Stage stage, @Nullable String situation, boolean isWarning) {}

  /// Follows a run.
  public interface Listener {
    default void recognized() {}

    default void begins(Stage stage, String situation) {}

    default void ended(Outcome stage) {}
  }

  /// After a missed situation, a run cannot pass. It looks for a broken rule with fewer attempts,
  /// and ends after this time or this many election timeouts, whichever is longer.
  private static final int ATTEMPTS_AFTER_MISS = 3;

  private static final long MICROS_AFTER_MISS = 140 * TestedCluster.SECOND;
  private static final int TIMEOUTS_AFTER_MISS = 100;

  private static final List<Requirement> RELYING_ON_REFUSALS =
      List.of(
          Requirement.MAJORITY_COMMIT,
          Requirement.OWN_TERM_COMMIT,
          Requirement.TRUNCATE_AT_CONFLICT,
          Requirement.STORED_LOG,
          Requirement.LOG_REPAIR);

  private final Network network;
  private final TestedCluster cluster;
  private final long seed;
  private final List<Outcome> outcomes = new ArrayList<>();
  private @Nullable Finding finding;
  private final List<Found> found = new ArrayList<>();
  private Predicate<String> isSelected = _ -> true;

  /// The title of the last situation, and whether all nodes have answered `init`.
  private String situation = "the start";

  private boolean hasStarted;
  private long situationMicros;

  /// Whether the run has ended because its messages cannot be judged.
  private boolean isDoubtful;

  /// Whether a situation for a rule was missed in this run.
  private boolean hasMissed;

  private boolean isStageUndecided;

  /// The time of the situations that can only warn. Neither it nor their misses affect the verdict.
  private long warningMicros;

  public Trial(Network network, long seed) {
    this.network = network;
    this.cluster = new TestedCluster(network);
    this.seed = seed;
  }

  public Network network() {
    return network;
  }

  public TestedCluster cluster() {
    return cluster;
  }

  public long seed() {
    return seed;
  }

  public List<Outcome> outcomes() {
    return Collections.unmodifiableList(outcomes);
  }

  public @Nullable Finding finding() {
    return finding;
  }

  /// The warnings, and the finding that has ended the run.
  public List<Found> found() {
    return Collections.unmodifiableList(found);
  }

  /// Leaves out the situations with other titles.
  public void select(Predicate<String> titles) {
    isSelected = titles;
  }

  /// The titles of a stage's situations for this kind of program.
  public List<String> titles(Stage stage) {
    return schedule(stage).situations(true, true).stream()
        .filter(it -> it.appliesTo(network))
        .map(Schedule.Situation::title)
        .toList();
  }

  public String situation() {
    return situation;
  }

  public boolean hasStarted() {
    return hasStarted;
  }

  public UncheckedRules uncheckedRules() {
    return new UncheckedRules(cluster);
  }

  /// `snapshots` is listed only for a program that takes them on request.
  public List<Stage> stages() {
    return Stream.of(Stage.values())
        .filter(stage -> stage != Stage.SNAPSHOTS || network.has(Feature.SNAPSHOTS))
        .toList();
  }

  public void runAll(Listener listener) throws InterruptedException {
    run(stages(), listener);
  }

  public void run(List<Stage> stages, Listener listener) throws InterruptedException {
    for (Stage stage : stages) {
      boolean isSkipped = hasEnded() || stage.missing(network::has).isPresent();
      outcomes.add(isSkipped ? skipped(stage) : run(stage, listener));
      listener.ended(outcomes.getLast());
    }
  }

  private static Outcome skipped(Stage stage) {
    return new Outcome(stage, Result.SKIPPED, 0, List.of(), Map.of(), List.of());
  }

  private Outcome run(Stage stage, Listener listener) throws InterruptedException {
    long begin = network.now();
    List<String> reached = new ArrayList<>();
    Map<String, String> missed = new LinkedHashMap<>();
    List<String> omitted = new ArrayList<>();
    isStageUndecided = false;
    try {
      Schedule schedule = prepare(stage, listener);
      if (!schedule.isImplemented()) {
        return skipped(stage);
      }
      for (var each : schedule.situations(cluster.followsElections(), cluster.followsLogs())) {
        if (!each.appliesTo(network) || !isSelected.test(each.title()) || hasEnded()) {
          continue;
        }
        if (each.nodesMin() > network.nodes().size()) {
          omitted.add(each.title());
        } else {
          announce(stage, each.title(), listener);
          build(schedule, each, reached, missed);
          cluster
              .takeWarnings()
              .forEach(warning -> found.add(new Found(warning, stage, situation, true)));
        }
      }
      network.dialect().ambiguity().ifPresent(reason -> endUndecided(reason, missed));
    } catch (Finding broken) {
      doubt(broken)
          .ifPresentOrElse(
              reason -> endUndecided(reason, missed), () -> finding = explained(broken));
    }
    if (finding != null) {
      found.add(
          new Found(finding, stage, titles(stage).contains(situation) ? situation : null, false));
    }
    Result result =
        finding != null ? Result.FAIL : isStageUndecided ? Result.UNDECIDED : Result.PASS;
    return new Outcome(stage, result, network.now() - begin, reached, missed, omitted);
  }

  private void build(
      Schedule schedule, Schedule.Situation next, List<String> reached, Map<String, String> missed)
      throws InterruptedException {
    long endMicros = Math.max(MICROS_AFTER_MISS, TIMEOUTS_AFTER_MISS * cluster.timeoutMicros());
    if (hasMissed && network.now() - warningMicros > endMicros) {
      endUndecided("the missed situations have used up the run's time", missed);
      return;
    }
    long begin = network.now();
    boolean isBrief = hasMissed || next.onlyWarns();
    String reason =
        schedule.build(next, seed, isBrief ? ATTEMPTS_AFTER_MISS : Schedule.ATTEMPTS_MAX);
    warningMicros += next.onlyWarns() ? network.now() - begin : 0;
    if (reason.isEmpty()) {
      reached.add(situation);
    } else {
      missed.put(situation, reason);
      hasMissed |= !next.onlyWarns();
      isStageUndecided |= !next.onlyWarns();
    }
  }

  /// Adds likely causes to the proof: a snapshot that the guilty node has installed between its
  /// steps, and a failing handler if there is no progress.
  private Finding explained(Finding broken) {
    if (!broken.proof().isEmpty()) {
      long first = broken.proof().getFirst().micros();
      long last = broken.proof().getLast().micros();
      broken.with(
          network.steps().stream()
              .filter(step -> step.micros() > first && step.micros() < last)
              .filter(step ->
                  step instanceof Step.Snapshot it
                      && it.use() == Step.Snapshot.Use.INSTALLS
                      && it.node().equals(broken.node()))
              .toList());
    }
    boolean isAboutProgress =
        broken.rule().teaching().filter(Requirement.Teaching::isAboutProgress).isPresent();
    return isAboutProgress ? broken.with(network.lastHandlerFailure().stream().toList()) : broken;
  }

  /// The reason why a finding may not be the program's fault; empty if there is none.
  private Optional<String> doubt(Finding broken) {
    Requirement.Teaching rule = broken.rule().teaching().orElse(null);
    if (rule == null) {
      return Optional.empty(); // The program has ended, or does not speak the protocol.
    }
    if (rule.isAboutProgress()
        && network.isOverloaded(situationMicros)
        && !cluster.floodsWithElections()) {
      return Optional.of("this machine is overloaded, so try again when it is idle");
    }
    if (rule.isAboutProgress() && network.has(Feature.LAB) && hasUnknownCalls()) {
      return Optional.of("the program makes calls that are not in the paper");
    }
    if (network.dialect().hasUnclearStatus() && RELYING_ON_REFUSALS.contains(broken.rule())) {
      return Optional.of(
          "the status of a reply has many values, so name those that mean success with --names");
    }
    if (rule.isAboutProgress() && !network.has(Feature.ANSWERS)) {
      return doubtWithoutAnswers(broken).or(network.dialect()::ambiguity);
    }
    return network.dialect().ambiguity();
  }

  private boolean hasUnknownCalls() {
    MessageMatcher unknown = MessageMatcher.OTHER.but(MessageMatcher.SNAPSHOT);
    return network.last(unknown.and(packet -> packet.inReplyTo() == 0)).isPresent();
  }

  /// Without answers, only recognized messages show progress, and a write may have been malformed.
  private Optional<String> doubtWithoutAnswers(Finding broken) {
    if (!cluster.followsElections() && network.last(MessageMatcher.OTHER).isPresent()) {
      return Optional.of("the messages are not recognized");
    }
    return network
        .clients()
        .lastCall()
        .filter(_ -> broken.rule() == Requirement.CLIENT_ANSWER)
        .map(call ->
            "the messages of %s show no commit of a write, which got '%s'"
                .formatted(call.node(), call.answer()));
  }

  private void endUndecided(String reason, Map<String, String> missed) {
    isDoubtful = true;
    isStageUndecided = true;
    missed.put(situation, reason);
  }

  /// Whether the remaining stages are skipped.
  public boolean hasEnded() {
    return finding != null || isDoubtful;
  }

  /// The cluster is settled afterwards, as it is after each situation.
  private Schedule prepare(Stage stage, Listener listener) {
    if (!hasStarted) {
      listener.begins(stage, situation);
      network.start(network.nodes());
      hasStarted = true;
      announce(stage, "the first elections", listener);
      try {
        cluster.recognize();
      } finally {
        listener.recognized();
      }
    }
    if (stage != Stage.ELECTION && !cluster.hasClients()) {
      announce(stage, "the first writes", listener);
      cluster.beginWrites();
    }
    if (stage == Stage.SNAPSHOTS) {
      announce(stage, "the first snapshots", listener);
    }
    return schedule(stage);
  }

  private Schedule schedule(Stage stage) {
    return switch (stage) {
      case ELECTION -> new ElectionStage(cluster);
      case REPLICATION -> new ReplicationStage(cluster);
      case PARTITIONS -> new PartitionStage(cluster);
      case UNRELIABLE -> new UnreliableStage(cluster);
      case RESTARTS -> new RestartStage(cluster);
      case SNAPSHOTS -> new SnapshotStage(cluster);
    };
  }

  private void announce(Stage stage, String title, Listener listener) {
    situation = title;
    situationMicros = network.now();
    listener.begins(stage, title);
    network.record(Step.Note.comment(network.now(), "Next situation: " + title + "."));
  }

  public Result verdict() {
    return outcomes.stream().map(Outcome::result).max(Result::compareTo).orElseThrow();
  }

  /// The time of the step that proves the finding, or else of the end.
  public long findingMicros() {
    return (finding != null && !finding.proof().isEmpty() ? finding.proof() : network.steps())
        .getLast()
        .micros();
  }
}
