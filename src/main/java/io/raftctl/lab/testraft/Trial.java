package io.raftctl.lab.testraft;

import static io.raftctl.lab.testraft.wire.MessageMatcher.APPEND;
import static io.raftctl.lab.testraft.wire.MessageMatcher.VOTE;

import io.raftctl.api.JsonData;
import io.raftctl.lab.Named;
import io.raftctl.lab.testraft.judge.Finding;
import io.raftctl.lab.testraft.judge.Requirement;
import io.raftctl.lab.testraft.network.Network;
import io.raftctl.lab.testraft.wire.Rpc;
import io.raftctl.lab.testraft.wire.Step;
import io.raftctl.lab.testraft.wire.UnknownFields;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
    RESTARTS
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
  public record Outcome(
      Stage stage, Result result, long micros, List<String> reached, Map<String, String> missed) {}

  /// Follows a run.
  public interface Listener {
    default void recognized() {}

    default void begins(Stage stage, String situation) {}

    default void ended(Outcome stage) {}
  }

  private final Network network;
  private final TestedCluster cluster;
  private final long seed;
  private final List<Outcome> outcomes = new ArrayList<>();
  private @Nullable Finding finding;

  /// The title of the last situation, and whether all nodes have answered `init`.
  private String situation = "the start";

  private boolean hasStarted;
  private long situationMicros;

  /// Whether the run has ended because its messages cannot be judged.
  private boolean isDoubtful;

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

  public String situation() {
    return situation;
  }

  public boolean hasStarted() {
    return hasStarted;
  }

  /// @param isDurable whether the program keeps its state over a restart
  public void run(List<Stage> stages, boolean isDurable, Listener listener)
      throws InterruptedException {
    for (Stage stage : stages) {
      boolean isSkipped = hasEnded() || (stage == Stage.RESTARTS && !isDurable);
      Outcome skipped = new Outcome(stage, Result.SKIPPED, 0, List.of(), Map.of());
      outcomes.add(isSkipped ? skipped : run(stage, listener));
      listener.ended(outcomes.getLast());
    }
  }

  private Outcome run(Stage stage, Listener listener) throws InterruptedException {
    long begin = network.now();
    List<String> reached = new ArrayList<>();
    Map<String, String> missed = new LinkedHashMap<>();
    try {
      Schedule schedule = prepare(stage, listener);
      for (var each : schedule.situations(cluster.followsElections(), cluster.followsLogs())) {
        if (each.nodesMin() <= network.nodes().size()) {
          announce(stage, each.title(), listener);
          String reason = schedule.build(each, seed);
          if (reason.isEmpty()) {
            reached.add(situation);
          } else {
            missed.put(situation, reason);
          }
        }
      }
      network.dialect().ambiguity().ifPresent(reason -> endUndecided(reason, missed));
    } catch (Finding broken) {
      doubt(broken).ifPresentOrElse(reason -> endUndecided(reason, missed), () -> finding = broken);
    }
    Result result =
        finding != null ? Result.FAIL : missed.isEmpty() ? Result.PASS : Result.UNDECIDED;
    return new Outcome(stage, result, network.now() - begin, reached, missed);
  }

  /// The reason why a finding may not be the program's fault; empty if there is none.
  private Optional<String> doubt(Finding broken) {
    Requirement.Teaching rule = broken.rule().teaching().orElse(null);
    if (rule == null) {
      return Optional.empty(); // The program has ended, or does not speak the protocol.
    }
    return rule.isAboutProgress() && network.isOverloaded(situationMicros)
        ? Optional.of("this machine is overloaded, so try again when it is idle")
        : network.dialect().ambiguity();
  }

  private void endUndecided(String reason, Map<String, String> missed) {
    isDoubtful = true;
    missed.put(situation, reason);
  }

  /// Whether the remaining stages are skipped.
  public boolean hasEnded() {
    return finding != null || isDoubtful;
  }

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
    cluster.settle();
    return switch (stage) {
      case ELECTION -> new ElectionStage(cluster);
      case REPLICATION -> new ReplicationStage(cluster);
      case PARTITIONS -> new PartitionStage(cluster);
      case UNRELIABLE -> new UnreliableStage(cluster);
      case RESTARTS -> new RestartStage(cluster);
    };
  }

  private void announce(Stage stage, String title, Listener listener) {
    situation = title;
    situationMicros = network.now();
    listener.begins(stage, title);
    String text = "Next situation: " + title + ".";
    network.record(
        new Step.Note(network.now(), text, JsonData.of("what", "says").and("text", text)));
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

  /// The rules that could not be checked, each with the fields that were not recognized.
  public List<String> unchecked() {
    if (network.nodes().size() == 1 || (cluster.followsElections() && !cluster.hasClients())) {
      return List.of();
    }
    if (!cluster.followsLogs()) {
      return List.of(
          cluster.followsElections()
              ? "logs and commits " + unknownOf("prevLogIndex", "entries", "entryTerm", "success")
              : "votes, logs and commits (term, voteGranted, and the fields of both requests)");
    }
    List<String> all = new ArrayList<>();
    if (network.last(APPEND.and(packet -> packet.rpc().commit() != Rpc.NO_INDEX)).isEmpty()) {
      all.add("commits (leaderCommit)");
    }
    if (network.last(APPEND.and(packet -> packet.rpc().previous().term() > 0)).isEmpty()) {
      all.add("matching logs (prevLogTerm)");
    }
    if (network.last(VOTE.and(packet -> !packet.rpc().log().isEmpty())).isEmpty()) {
      all.add("votes for older logs (lastLogIndex, lastLogTerm)");
    }
    return all;
  }

  /// Lists those of the fields that were not recognized, or else all of them.
  private String unknownOf(String... titles) {
    UnknownFields fields = network.dialect().unknownFields();
    List<String> unknown = Stream.of(titles).filter(title -> !fields.isRecognized(title)).toList();
    return "(" + String.join(", ", unknown.isEmpty() ? List.of(titles) : unknown) + ")";
  }
}
