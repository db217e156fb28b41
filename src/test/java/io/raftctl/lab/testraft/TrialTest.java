package io.raftctl.lab.testraft;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.lab.testraft.Trial.Result;
import io.raftctl.lab.testraft.Trial.Stage;
import io.raftctl.lab.testraft.judge.Finding;
import io.raftctl.lab.testraft.judge.Requirement;
import io.raftctl.lab.testraft.network.Feature;
import io.raftctl.lab.testraft.network.Network;
import io.raftctl.lab.testraft.sample.Bug;
import io.raftctl.lab.testraft.sample.Kind;
import io.raftctl.lab.testraft.sample.SimulatedPrograms;
import io.raftctl.lab.testraft.sample.Trait;
import io.raftctl.lab.testraft.wire.FieldNames;
import io.raftctl.testing.CpuBound;
import io.raftctl.testing.Depth;
import io.raftctl.testing.LongRun;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Whole runs against the sample Raft, in simulated time.
@CpuBound
@LongRun
class TrialTest {
  @ParameterizedTest
  @EnumSource
  void bugIsNamedInEachRun(Bug bug) throws InterruptedException {
    assertNamed(bug, bug.planted());
  }

  @ParameterizedTest
  @EnumSource(
      names = {
        "COUNTS_OLD_VOTES",
        "ALWAYS_TRUNCATES",
        "COMMITS_WITH_MINORITY",
        "COMMITS_OLD_TERM",
        "FORGETS_LOG"
      })
  void bugIsNamedFromTheCallsAlone(Bug bug) throws InterruptedException {
    assertNamed(bug, Set.of(bug, Kind.GRPC));
  }

  private static void assertNamed(Bug bug, Set<Enum<?>> choices) throws InterruptedException {
    int runs = Depth.count(1, 10);
    List<String> rules = new ArrayList<>();
    for (int seed = 1; seed <= runs; seed++) {
      Finding finding = SimulatedPrograms.trial(choices, 5, 300, seed).finding();
      rules.add(finding == null ? "none" : finding.rule().word());
    }

    assertThat(Collections.frequency(rules, bug.rule)).as("%s", rules).isEqualTo(runs);
  }

  /// Each seed has other traits, and from 1 to 9 nodes.
  @ParameterizedTest
  @MethodSource("seeds")
  void rightRaftPassesWithin90Seconds(int seed) throws InterruptedException {
    Set<Trait> traits = traits(seed);

    Trial trial = SimulatedPrograms.trial(traits, 1 + seed % 9, 300, seed);

    assertThat(trial.verdict())
        .as("%s %s %s", traits, trial.finding(), trial.outcomes())
        .isEqualTo(Result.PASS);
    assertThat(trial.uncheckedRules().all()).isEmpty();
    assertThat(trial.network().now()).as("simulated microseconds").isLessThan(90_000_000);
  }

  private static Set<Trait> traits(int seed) {
    SplittableRandom random = new SplittableRandom(seed);
    Set<Trait> traits =
        EnumSet.complementOf(EnumSet.of(Trait.OWN_NAMES, Trait.OWN_FIELDS, Trait.ACCEPTED));
    traits.removeIf(_ -> random.nextInt(3) > 0);
    if (traits.contains(Trait.LAZY)) {
      traits.remove(Trait.ONE_ENTRY_AT_A_TIME); // Both together are slower than the clients.
    }
    return traits;
  }

  @ParameterizedTest
  @MethodSource("kindsAndSeeds")
  void rightRaftOfAnotherKindPasses(Kind kind, int seed) throws InterruptedException {
    Set<Enum<?>> choices = new HashSet<>(traits(seed));
    choices.remove(Trait.NO_IN_REPLY_TO); // Both kinds have calls.
    choices.add(kind);

    Trial trial = SimulatedPrograms.trial(choices, 3 + seed % 3, 300, seed);

    assertThat(trial.outcomes())
        .as("%s %s %s", choices, trial.finding(), trial.outcomes())
        .hasSize(kind == Kind.LAB ? 6 : 5)
        .allMatch(it -> it.result() == Result.PASS);
  }

  static Stream<Arguments> kindsAndSeeds() {
    return IntStream.rangeClosed(1, Depth.count(2, 50))
        .boxed()
        .flatMap(seed -> Stream.of(Kind.values()).map(kind -> Arguments.of(kind, seed)));
  }

  @Test
  void longRepairIsReachedWithPreVoteAndThreeNodes() throws InterruptedException {
    var programs = new SimulatedPrograms(Set.of(Kind.LAB, Trait.PRE_VOTE), 300, 1);
    Trial trial = new Trial(new Network(3, programs, new FieldNames("")), 1);
    trial.select("the repair of many entries"::equals);

    trial.run(List.of(Stage.PARTITIONS), new Trial.Listener() {});

    assertThat(trial.outcomes().getFirst().reached()).containsExactly("the repair of many entries");
  }

  @ParameterizedTest
  @CsvSource({
    "REPLICATION, a pause before applyCh",
    "SNAPSHOTS, a snapshot beside commands on applyCh"
  })
  void situationWithoutItsPauseIsNotReached(Stage stage, String title) throws InterruptedException {
    var programs = new SimulatedPrograms(Set.of(Kind.LAB), 300, 1);
    programs.ignorePauses();
    Trial trial = new Trial(new Network(3, programs, new FieldNames("")), 1);
    trial.select(title::equals);

    trial.run(List.of(stage), new Trial.Listener() {});

    assertThat(trial.verdict()).isEqualTo(Result.UNDECIDED);
    assertThat(trial.outcomes().getFirst().missed().get(title)).contains("could not pause");
  }

  @Test
  void slowRepliesCostNeitherAWarningNorThePass() throws InterruptedException {
    var programs = new SimulatedPrograms(Set.of(Kind.LAB), 300, 1);
    programs.delayInput(40_000);
    Trial trial = new Trial(new Network(3, programs, new FieldNames("")), 1);
    trial.select("the number of messages and bytes"::equals);

    trial.run(List.of(Stage.REPLICATION), new Trial.Listener() {});

    assertThat(trial.found()).isEmpty();
    assertThat(trial.outcomes().getFirst().missed().values())
        .containsExactly("the nodes answer slowly on this machine");
    assertThat(trial.verdict()).isEqualTo(Result.PASS);
  }

  @Test
  void programThatCampaignsInEverySecondTermReachesAllSituations() throws InterruptedException {
    Trial trial = SimulatedPrograms.trial(Set.of(Kind.LAB, Trait.SKIPS_TERMS), 5, 300, 1);

    assertThat(trial.outcomes())
        .allMatch(it -> it.result() == Result.PASS && it.missed().isEmpty());
  }

  @Test
  void labWithTimeoutsOfUpToTwoSecondsPassesWithinThreeMinutes() throws InterruptedException {
    Trial trial = SimulatedPrograms.trial(Set.of(Kind.LAB, Trait.QUICK_REJECTION), 5, 1_000, 1);

    assertThat(trial.verdict()).isEqualTo(Result.PASS);
    assertThat(trial.network().now()).as("simulated microseconds").isLessThan(180_000_000);
  }

  @Test
  void earlyAnswerIsNotJudgedAndIsListedAsUnchecked() throws InterruptedException {
    Trial trial = SimulatedPrograms.trial(Set.of(Kind.GRPC, Bug.ANSWERS_BEFORE_COMMIT), 3, 300, 1);

    assertThat(trial.verdict()).isEqualTo(Result.PASS);
    assertThat(trial.uncheckedRules().all())
        .singleElement()
        .asString()
        .startsWith("answers to clients");
  }

  @ParameterizedTest
  @CsvSource({
    "OWN_NAMES, the messages are not recognized",
    "NEVER_COMMITS, show no commit of a write"
  })
  void missingProgressWithoutAnswersIsUndecided(String choice, String reason)
      throws InterruptedException {
    Enum<?> chosen = choice.equals("OWN_NAMES") ? Trait.OWN_NAMES : Bug.NEVER_COMMITS;

    Trial trial = SimulatedPrograms.trial(Set.of(Kind.GRPC, chosen), 3, 300, 1);

    assertThat(trial.verdict()).isEqualTo(Result.UNDECIDED);
    assertThat(trial.outcomes().toString()).contains(reason);
  }

  @Test
  void repeatedSnapshotIsFoundBeforeAnElectionHidesIt() throws InterruptedException {
    assertThat(SimulatedPrograms.trial(Bug.REPEATS_SNAPSHOT.planted(), 3, 300, 1).finding())
        .hasMessageContaining("more times, and no AppendEntries");
  }

  @Test
  void stageOfRestartsAloneFindsAMissingSaveAfterAConflict() throws InterruptedException {
    var programs = new SimulatedPrograms(Set.of(Bug.FORGETS_REPLACED_ENTRIES), 300, 1);
    Trial trial = new Trial(new Network(5, programs, new FieldNames("")), 1);

    trial.run(List.of(Stage.RESTARTS), new Trial.Listener() {});

    assertThat(trial.finding().rule()).isEqualTo(Requirement.STORED_LOG);
    assertThat(trial.situation()).isEqualTo("a restart after a conflict");
  }

  @Test
  void missingSavesEndARunOnlyInTheStageOfRestarts() throws InterruptedException {
    Trial trial = SimulatedPrograms.trial(Bug.SAVES_VOTE_AFTER_REPLY.planted(), 3, 300, 1);

    assertThat(trial.outcomes())
        .extracting(Trial.Outcome::result)
        .containsExactly(
            Result.PASS, Result.PASS, Result.PASS, Result.PASS, Result.FAIL, Result.SKIPPED);
  }

  static IntStream seeds() {
    return IntStream.rangeClosed(1, Depth.count(9, 500));
  }

  @ParameterizedTest
  @ValueSource(ints = {150, 4_000})
  void timeoutsAreMeasured(int millis) throws InterruptedException {
    Trial trial = SimulatedPrograms.trial(Set.of(Trait.NO_OP), 3, millis, 1);

    assertThat(trial.verdict()).isEqualTo(Result.PASS);
    assertThat(trial.cluster().timeoutMicros() / 1_000).isBetween((long) millis, 2L * millis + 5);
    assertThat(trial.cluster().heartbeatMicros() / 1_000)
        .isBetween(millis / 5 - 1L, millis / 5 + 1L);
  }

  @Test
  void slowStartDoesNotCountAsTheTimeout() throws InterruptedException {
    var programs = new SimulatedPrograms(Set.of(Trait.NO_OP), 300, 1);
    programs.delayOutput("n2", 3_000_000);
    Trial trial = new Trial(new Network(3, programs, new FieldNames("")), 1);

    trial.run(List.of(Stage.ELECTION), new Trial.Listener() {});

    assertThat(trial.cluster().timeoutMicros() / 1_000).isBetween(300L, 605L);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void leaderThatStepsDownEarlyReachesAllSituations(int seed) throws InterruptedException {
    Trial trial = SimulatedPrograms.trial(Set.of(Trait.STEPS_DOWN_EARLY), 3, 2_000, seed);

    assertThat(trial.verdict()).as("%s", trial.outcomes()).isEqualTo(Result.PASS);
  }

  @ParameterizedTest
  @EnumSource(
      names = {
        "NO_IN_REPLY_TO",
        "PASCAL_CASE",
        "ZERO_BASED",
        "DUMMY_ENTRY",
        "LENGTHS",
        "OMITS_ZEROS",
        "ONE_STRUCT",
        "NESTED"
      })
  void figure8IsFoundInEachSpelling(Trait spelling) throws InterruptedException {
    Trial trial = SimulatedPrograms.trial(Set.of(spelling, Bug.COMMITS_OLD_TERM), 3, 300, 1);

    assertThat(trial.finding().rule()).isEqualTo(Requirement.OWN_TERM_COMMIT);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5})
  void truncationIsNamedEvenIfThreadsSwapTheRequests(int seed) throws InterruptedException {
    var choices = Set.of(Trait.THREADS, Trait.LAZY, Trait.EMPTY_HEARTBEATS, Bug.ALWAYS_TRUNCATES);

    assertThat(SimulatedPrograms.trial(choices, 5, 300, seed).finding().rule())
        .isEqualTo(Requirement.TRUNCATE_AT_CONFLICT);
  }

  @Test
  void wrongConfirmationIsFoundIfHeartbeatsRepeatAnEntry() throws InterruptedException {
    var choices = Set.of(Trait.REPEATS_LAST_ENTRY, Bug.CONFIRMS_WHOLE_LOG);

    assertThat(SimulatedPrograms.trial(choices, 5, 300, 1).finding().rule())
        .isEqualTo(Requirement.MAJORITY_COMMIT);
  }

  @Test
  void wrongCasIsFoundWithoutFaults() throws InterruptedException {
    Trial trial = SimulatedPrograms.trial(Set.of(Bug.CAS_IGNORES_VALUE), 1, 300, 1);

    assertThat(trial.finding())
        .hasMessageStartingWith("n0 answered 'cas")
        .hasMessageContaining("from=3 to=4' with 'cas_ok'");
  }

  @Test
  void unknownMessagesLeaveTheRunUndecided() throws InterruptedException {
    Trial trial = SimulatedPrograms.trial(Set.of(Trait.OWN_NAMES), 3, 300, 1);

    assertThat(trial.outcomes()).extracting(Trial.Outcome::result).containsOnly(Result.UNDECIDED);
    assertThat(trial.outcomes().get(2).missed())
        .containsEntry("Figure 8", "the messages are not recognized");
    assertThat(trial.uncheckedRules().all())
        .singleElement()
        .asString()
        .startsWith("votes, logs and commits");
  }

  @Test
  void answersAreJudgedEvenIfMessagesAreUnknown() throws InterruptedException {
    Trial trial = SimulatedPrograms.trial(Set.of(Trait.OWN_NAMES, Bug.READS_LOCALLY), 3, 300, 1);

    assertThat(trial.finding().rule()).isEqualTo(Requirement.READ_QUORUM);
  }

  @Test
  void givenNamesMakeMessagesKnown() throws InterruptedException {
    String names =
        Stream.of(
                "term",
                "lastLogIndex",
                "lastLogTerm",
                "voteGranted",
                "prevLogIndex",
                "prevLogTerm",
                "entries",
                "leaderCommit",
                "success")
            .map(it -> it + " = " + new StringBuilder(it).reverse())
            .collect(Collectors.joining("\r\n\r\n"));
    var programs = new SimulatedPrograms(Set.of(Trait.OWN_NAMES, Bug.COMMITS_OLD_TERM), 300, 1);
    Trial trial = new Trial(new Network(3, programs, new FieldNames(names)), 1);

    trial.run(List.of(Stage.PARTITIONS), new Trial.Listener() {});

    assertThat(trial.finding().rule()).isEqualTo(Requirement.OWN_TERM_COMMIT);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void fieldsAreInferredFromTheirBehaviour(int seed) throws InterruptedException {
    Trial trial = only("Figure 8", Set.of(Trait.OWN_FIELDS, Bug.COMMITS_OLD_TERM), "", seed);
    List<String> lines = trial.network().dialect().inferredNames();
    assertThat(lines)
        .containsExactlyInAnyOrder(
            "entries = seirtne",
            "voteGranted = detnarg_etov",
            "success = sseccus == fine",
            "prevLogIndex = xedni_gol_verp",
            "prevLogTerm = mret_gol_verp",
            "leaderCommit = timmoc_redael",
            "lastLogTerm = mret_gol_tsal",
            "lastLogIndex = xedni_gol_tsal");
    assertThat(trial.finding().rule()).isEqualTo(Requirement.OWN_TERM_COMMIT);

    Trial named = only("Figure 8", Set.of(Trait.OWN_FIELDS), String.join("\n", lines), seed);
    assertThat(named.verdict()).isEqualTo(Result.PASS);
    assertThat(named.network().dialect().inferredNames()).isEmpty();
  }

  private static Trial only(String title, Set<? extends Enum<?>> choices, String names, int seed)
      throws InterruptedException {
    var programs = new SimulatedPrograms(choices, 300, seed);
    Trial trial = new Trial(new Network(5, programs, new FieldNames(names)), seed);
    trial.select(title::equals);
    trial.runAll(new Trial.Listener() {});
    return trial;
  }

  @ParameterizedTest
  @CsvSource({
    "NEW_TERM_RESETS_TIMER, a candidate that is refused again and again, election timer",
    "ONE_ENTRY_AT_A_TIME, the repair of many entries, nextIndex",
    "NO_OP, the number of messages and bytes, no-op at index 1"
  })
  void legalHabitGetsAWarning(Trait habit, String title, String text) throws InterruptedException {
    Trial trial = only(title, Set.of(habit, Kind.LAB), "", 1);
    assertThat(trial.verdict()).isEqualTo(Result.PASS);
    assertThat(trial.found())
        .anyMatch(it -> it.isWarning() && it.finding().getMessage().contains(text));
    assertThat(only(title, Set.of(Trait.QUICK_REJECTION, Trait.LAZY, Kind.LAB), "", 1).found())
        .isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "YIELDING_CLEARS_VOTE, DEPARTS_FROM_THE_PAPER",
    "HEARTBEAT_CLEARS_VOTE, CAN_LOSE_DATA",
    "NO_OWN_VOTE, CAN_LOSE_DATA"
  })
  void secondVoteIsHarmlessOnlyAfterALostElection(Bug bug, Finding.Severity severity)
      throws InterruptedException {
    assertThat(SimulatedPrograms.trial(Set.of(bug), 5, 300, 1).finding().severity())
        .isEqualTo(severity);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void slowStartIsAwaitedOnlyWhileTheNodeWorks(boolean isBusy) throws InterruptedException {
    var programs = new SimulatedPrograms(Set.of(), 300, 1);
    programs.delayStart(50_000_000, isBusy);
    Trial trial = new Trial(new Network(1, programs, new FieldNames("")), 1);
    trial.run(List.of(Stage.ELECTION), new Trial.Listener() {});
    assertThat(trial.hasStarted()).isEqualTo(isBusy);
  }

  @Test
  void electionNeedsNoClientsAndOnlyDurableNodesAreKilled() throws InterruptedException {
    Trial trial =
        new Trial(
            new Network(
                3,
                new SimulatedPrograms(Set.of(Bug.FORGETS_LOG), 300, 1).without(Feature.RESTARTS),
                new FieldNames("")),
            1);

    trial.run(List.of(Stage.ELECTION, Stage.RESTARTS), new Trial.Listener() {});

    assertThat(trial.outcomes())
        .extracting(Trial.Outcome::result)
        .containsExactly(Result.PASS, Result.SKIPPED);
    assertThat(trial.network().clients().calls()).isEmpty();
  }

  @Test
  void overloadedMachineIsNotBlamedOnTheProgram() throws InterruptedException {
    var programs = new SimulatedPrograms(Set.of(Trait.NO_OP), 300, 1);
    Trial trial = new Trial(new Network(5, programs, new FieldNames("")), 1);
    trial.run(List.of(Stage.ELECTION), new Trial.Listener() {});
    long end = trial.network().now() + 40_000_000;
    trial.network().delayBy(packet -> List.of(packet.micros() < end ? 700_000L : 0L));
    trial.network().pass(2_000_000);

    trial.cluster().settle();

    assertThat(trial.network().now()).isGreaterThan(end);
  }

  @Test
  void missingProgressBehindUnreadMessagesIsUndecided() throws InterruptedException {
    var programs = new SimulatedPrograms(Set.of(Bug.NEVER_COMMITS), 300, 1);
    programs.reportBacklog(1_000_000);
    Trial trial = new Trial(new Network(3, programs, new FieldNames("")), 1);

    trial.run(List.of(Stage.REPLICATION), new Trial.Listener() {});

    assertThat(trial.verdict()).isEqualTo(Result.UNDECIDED);
  }

  @Test
  void missingProgressOnAnOverloadedMachineIsUndecided() throws InterruptedException {
    var programs = new SimulatedPrograms(Set.of(Trait.NO_OP), 300, 1);
    Trial trial = new Trial(new Network(5, programs, new FieldNames("")), 1);
    trial.run(List.of(Stage.ELECTION), new Trial.Listener() {});
    programs.stall(2_000_000);

    trial.run(List.of(Stage.REPLICATION, Stage.PARTITIONS), new Trial.Listener() {});

    assertThat(trial.outcomes())
        .extracting(Trial.Outcome::result)
        .containsExactly(Result.PASS, Result.UNDECIDED, Result.SKIPPED);
    assertThat(trial.outcomes().get(1).missed().values()).anyMatch(it -> it.contains("overloaded"));
  }

  @ParameterizedTest
  @EnumSource(names = {"SEPARATE_HEARTBEATS", "VOTES_FOR_LEADER", "UNUSED_OK"})
  void harmlessHabitIsNotAccused(Trait habit) throws InterruptedException {
    Trial trial = SimulatedPrograms.trial(Set.of(habit, Trait.NO_OP), 5, 300, 1);

    assertThat(trial.verdict())
        .as("%s %s", trial.finding(), trial.outcomes())
        .isEqualTo(Result.PASS);
  }

  @Test
  void messageWithTwoReadingsIsUndecided() throws InterruptedException {
    var programs = new SimulatedPrograms(Set.of(Trait.UNUSED_OK, Trait.ACCEPTED), 300, 1);
    Trial trial = new Trial(new Network(3, programs, new FieldNames("")), 1);

    trial.runAll(new Trial.Listener() {});

    assertThat(trial.verdict()).isEqualTo(Result.UNDECIDED);
    assertThat(trial.outcomes().getFirst().missed().values())
        .anyMatch(it -> it.contains("success could be the field") && it.contains("accepted"));
  }

  @Test
  void proofOfAnEarlyCommitHasTheEntryTheConfirmationsAndTheAnswer() throws InterruptedException {
    Finding finding = SimulatedPrograms.trial(Set.of(Bug.MATCHES_WHOLE_LOG), 5, 300, 1).finding();

    assertThat(finding.proof().toString())
        .containsSubsequence("entries=[entry", "success=true", " write_ok");
  }

  @Test
  void seedRepeatsTheFaults() throws InterruptedException {
    assertThat(steps(7)).isEqualTo(steps(7)).isNotEqualTo(steps(8));
  }

  private static String steps(long seed) throws InterruptedException {
    Trial trial =
        new Trial(
            new Network(3, new SimulatedPrograms(Set.of(Trait.NO_OP), 300, 1), new FieldNames("")),
            seed);
    trial.run(List.of(Stage.UNRELIABLE), new Trial.Listener() {});
    return trial.network().steps().toString();
  }
}
