package io.raftctl.lab.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.RequestId;
import io.raftctl.lab.simulation.config.FaultConfig;
import io.raftctl.lab.simulation.config.RandomWorlds;
import io.raftctl.lab.simulation.config.WorldConfig;
import io.raftctl.lab.simulation.coverage.Coverage;
import io.raftctl.lab.simulation.coverage.Mark;
import io.raftctl.lab.simulation.fault.RunOptions;
import io.raftctl.lab.simulation.observers.RunObservers;
import io.raftctl.lab.simulation.world.Bugs;
import io.raftctl.lab.simulation.world.InjectedBug;
import io.raftctl.lab.simulation.world.World;
import io.raftctl.raft.Message;
import io.raftctl.raft.Raft;
import io.raftctl.statemachine.session.RequestHeader;
import io.raftctl.statemachine.session.SessionCommand;
import io.raftctl.statemachine.session.SessionLimits;
import io.raftctl.testing.CpuBound;
import io.raftctl.testing.Depth;
import io.raftctl.testing.LongRun;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// The production loop and storage in simulated worlds with faults.
@CpuBound
@Execution(ExecutionMode.CONCURRENT)
class SimulationTest {
  /// With fewer seeds some of the required events would not occur.
  private static final long SEEDS = Depth.count(250, 1000);

  /// The number of seeds that `assertFound` may try. `firstFailure` tries [#SEEDS].
  private static final long SEARCHED = 1000;

  private record Run(Simulation.Report report, Coverage coverage) {}

  /// How many times all seeds together must reach each mark, at least.
  private static SortedMap<Mark, Long> least() {
    SortedMap<Mark, Long> least = new TreeMap<>();
    for (Mark mark : Mark.values()) {
      least.put(mark, 1L);
    }
    least.put(Mark.MESSAGE_LOST, 100 * SEEDS);
    least.put(Mark.OUTCOME_UNKNOWN, SEEDS / 2);
    least.put(Mark.DONE_AFTER_UNKNOWN_OUTCOME, 3 * SEEDS);
    least.put(Mark.SESSION_EXPIRED, 10 * SEEDS);
    least.put(Mark.SNAPSHOT_INSTALLED, SEEDS / 2);
    least.put(Mark.MEMBERS_CHANGED, SEEDS);
    least.put(Mark.VOTE_LOST_AND_REGAINED, SEEDS / 4);
    least.put(Mark.DISK_FULL_AND_HEALED, SEEDS / 2);
    least.put(Mark.ENTRY_REPAIRED, SEEDS / 5);
    least.put(Mark.WRITE_MISDIRECTED, SEEDS / 15);
    least.put(Mark.MISDIRECTED_REPAIRED, SEEDS / 8);
    least.put(Mark.DISK_LOST, (long) Depth.count(5, 50));
    least.put(Mark.SNAPSHOT_FALLBACK, SEEDS / 10);
    least.put(Mark.SNAPSHOT_REPLACED, SEEDS / 100);
    least.put(Mark.CHECKPOINT_WRITTEN, SEEDS);
    least.put(Mark.VALUE_FILE_REMOVED, SEEDS);
    least.put(Mark.DEFRAGMENTED, SEEDS);
    least.put(Mark.BLOCK_SEALED, 10 * SEEDS);
    least.put(Mark.BLOCK_DROPPED, 4 * SEEDS);
    least.put(Mark.VALUE_REPAIRED, SEEDS / 50);
    least.put(Mark.STATE_DISCARDED, SEEDS / 10);
    least.put(Mark.FIGURE_8, SEEDS / 20);
    least.put(Mark.NODE_JOINED, SEEDS / 10);
    least.put(Mark.JOINER_DISMISSED, SEEDS / 20);
    least.put(Mark.NODE_MOVED, SEEDS / 10);
    least.put(Mark.DISK_HUNG, SEEDS / 2);
    least.put(Mark.DISK_HUNG_FOR_GOOD, SEEDS / 4);
    least.put(Mark.HANGING_LEADER_LEFT, SEEDS / 50);
    least.put(Mark.OWN_SNAPSHOT_WITHOUT_ROOM, SEEDS / 50);
    least.put(Mark.SENT_SNAPSHOT_WITHOUT_ROOM, SEEDS / 50);
    least.put(Mark.SNAPSHOT_INSTALLED_ON_FULL_DISK, SEEDS / 50);
    return least;
  }

  @Test
  @Timeout(value = 25, unit = TimeUnit.MINUTES)
  @LongRun
  void manySeedsKeepAllInvariants() {
    List<Run> runs =
        LongStream.rangeClosed(1, SEEDS).parallel().mapToObj(SimulationTest::run).toList();
    // A world without any event would also pass.
    SoftAssertions all = new SoftAssertions();
    all.assertThat(runs.stream().mapToLong(run -> run.report.acknowledged()).sum())
        .as("acknowledged writes")
        .isGreaterThan(50 * SEEDS);
    all.assertThat(runs.stream().mapToLong(run -> run.report.reads()).sum())
        .as("answered reads")
        .isGreaterThan(20 * SEEDS);
    all.assertThat(runs.stream().filter(run -> run.coverage.count(Mark.BLOCK_SEALED) > 0).count())
        .as("seeds with blocks")
        .isGreaterThan(SEEDS / 2);
    least()
        .forEach((mark, least) ->
            all.assertThat(runs.stream().mapToLong(run -> run.coverage.count(mark)).sum())
                .as(mark.word())
                .isGreaterThanOrEqualTo(least));
    all.assertAll();
  }

  /// The few seeds of each build. They find the loss of a value whose put is sealed (mutant 88d).
  @Test
  void someSeedsSealAndDropBlocks() {
    List<Run> runs = LongStream.of(6, 9, 10).mapToObj(SimulationTest::run).toList();

    assertThat(List.of(Mark.BLOCK_SEALED, Mark.BLOCK_DROPPED, Mark.VALUE_FILE_REMOVED))
        .allMatch(mark -> runs.stream().anyMatch(run -> run.coverage.count(mark) > 0));
  }

  private static Run run(long seed) {
    RunObservers observers = RunObservers.none();
    Simulation.Report report = Simulation.run(seed, RunOptions.NONE, observers);
    return new Run(report, observers.coverage());
  }

  @Test
  void storeRecoversFromFullDisksAndLostValues() {
    // A world gets these faults only if its members agree, and all of them write checkpoints.
    Coverage reached =
        LongStream.rangeClosed(1, SEARCHED)
            .filter(SimulationTest::hasThreeNodesToScale)
            .mapToObj(seed -> run(seed).coverage)
            .filter(it -> it.count(Mark.FULL_DISK_FREED) > 0)
            .findFirst()
            .orElseThrow();
    assertThat(List.of(Mark.VALUE_REPAIRED, Mark.STATE_ABANDONED))
        .allMatch(mark -> reached.count(mark) > 0);
  }

  private static boolean hasThreeNodesToScale(long seed) {
    WorldConfig world = RandomWorlds.of(seed, RunOptions.NONE).world();
    return world.core().isToScale()
        && world.nodes() == 3
        && world.membersStay()
        && !world.has(FaultConfig.LOST_DISKS);
  }

  @Test
  @LongRun
  void sameSeedGivesTheSameTrace() {
    for (long seed = 1; seed <= Depth.count(2, 5); seed++) {
      assertThat(Simulation.run(seed, RunOptions.NONE, RunObservers.none()))
          .isEqualTo(Simulation.run(seed, RunOptions.NONE, RunObservers.none()));
    }
    assertThat(Simulation.run(1, RunOptions.NONE, RunObservers.none()).traceHash())
        .isNotEqualTo(Simulation.run(2, RunOptions.NONE, RunObservers.none()).traceHash());
  }

  /// Injected bugs that the simulator must find.
  @Nested
  class Finds {
    @Test
    void syncWithoutEffect() {
      assertThat(firstFailure(Bugs.SYNCS_HAVE_NO_EFFECT)).contains("durability").contains("--seed");
    }

    @Test
    void fileErrorWithoutADiskFault() {
      assertThat(firstFailure(Bugs.CLOSED_FILE_IS_SYNCED))
          .contains("refuses its own disk: the log: is closed");
    }

    /// The headers of the requests say that their clients need no replies to them any more.
    @Test
    void sessionThatForgetsRequests() {
      assertFound(
          Bugs.onCommands((once, _) -> {
            RequestHeader header = once.header();
            long next = once.id().sequence() + 1;
            return new SessionCommand.Once(
                new RequestHeader(once.id(), header.since(), next, header.after()), once.command());
          }),
          world -> world.core().sessions().equals(SessionLimits.DEFAULT),
          "sessions:");
    }

    @Test
    void voterThatVotesForEveryCandidate() {
      assertThat(firstFailure(Bugs.EVERY_VOTE_IS_GRANTED))
          .containsAnyOf("one vote", "election safety");
    }

    @Test
    void acceptanceOfUnsyncedEntries() {
      assertFound(Bugs.MORE_IS_ACCEPTED_THAN_IS_SYNCED, _ -> true, "commit:");
    }

    @Test
    @LongRun
    void commitOfUnmatchedEntries() {
      String failure =
          firstFailure(
              new InjectedBug() {
                private World world;

                @Override
                public InjectedBug in(World next) {
                  world = next;
                  return this;
                }

                @Override
                public Message received(Message message) {
                  long last = world.node(message.to()).raft().last().index();
                  return message instanceof Message.Heartbeat beat
                      ? new Message.Heartbeat(
                          beat.from(), beat.to(), beat.term(), beat.round(), last)
                      : message;
                }
              });
      assertThat(failure).containsAnyOf("commit:", "state machine safety");
    }

    @Test
    void clusterWithoutALeader() {
      assertThat(firstFailure(Bugs.NO_VOTE_IS_GRANTED)).contains("convergence: no agreement");
    }

    /// The message to the successor is lost, so the cluster waits for the hanging disk of its
    /// leader.
    @Test
    @LongRun
    void leaderWithAHangingDisk() {
      assertFound(
          Bugs.onMessages(message ->
              message instanceof Message.TimeoutNow word
                  ? new Message.VoteReply(word.from(), word.to(), word.term(), false)
                  : message),
          config ->
              config.has(FaultConfig.HANGING_DISKS) && config.isConnected() && config.nodes() > 2,
          "liveness:");
    }

    @Test
    void forgottenSessions() {
      assertFound(Bugs.SESSIONS_REMEMBER_NOTHING, _ -> true, "once:");
    }

    @Test
    void cancelledWriteThatIsStillSent() {
      assertFound(Bugs.CANCELLATIONS_ARE_IGNORED, world -> world.nodes() == 3, "cancellation:");
    }

    /// Every unknown session is taken for a new one.
    @Test
    @LongRun
    void reopenedSession() {
      assertFound(
          Bugs.onCommands((once, commitIndex) -> {
            RequestHeader header = once.header();
            return new SessionCommand.Once(
                new RequestHeader(once.id(), commitIndex, header.settledBelow(), header.after()),
                once.command());
          }),
          _ -> true,
          "once:");
    }

    @Test
    void brokenOrderOfAClient() {
      assertThat(
              firstFailure(
                  Bugs.onCommands((once, _) ->
                      new SessionCommand.Once(
                          RequestHeader.first(once.id(), once.header().since()), once.command()))))
          .contains("order:");
    }

    /// An emptied data directory has the incarnation of the previous one.
    @Test
    void wipedDiskThatStillCounts() {
      InjectedBug trusting =
          new InjectedBug() {
            @Override
            public long incarnation(long drawn) {
              return 7;
            }
          };
      // One seed in a hundred finds this bug, so the search begins at such a seed.
      assertThat(firstFailure(132, trusting)).containsAnyOf("commit:", "leader completeness");
    }

    @Test
    @LongRun
    void cancellationWithoutEffect() {
      InjectedBug forgetful =
          new InjectedBug() {
            @Override
            public SessionCommand proposed(SessionCommand command, Raft raft) {
              return command instanceof SessionCommand.Cancel(RequestId id, long since)
                  ? new SessionCommand.Cancel(new RequestId(id.session(), 1_000_000), since)
                  : command;
            }
          };
      assertThat(firstFailure(forgetful)).containsAnyOf("refused and applied", "acknowledged:");
    }

    /// Checks that some seed with such a world reports a violation of this invariant.
    private void assertFound(
        InjectedBug injectedBug, Predicate<WorldConfig> worlds, String promise) {
      boolean found = false;
      for (long seed = 1; seed <= SEARCHED && !found; seed++) {
        if (worlds.test(RandomWorlds.of(seed, RunOptions.NONE).world())) {
          try {
            Simulation.run(seed, RunOptions.NONE, RunObservers.none(), injectedBug);
          } catch (SimulationFailure e) {
            found = String.valueOf(e.getMessage()).contains(promise);
          }
        }
      }
      assertThat(found).as("a seed that found it by '%s'", promise).isTrue();
    }

    private String firstFailure(InjectedBug injectedBug) {
      return firstFailure(1, injectedBug);
    }

    private String firstFailure(long firstSeed, InjectedBug injectedBug) {
      List<String> found = new ArrayList<>();
      for (long seed = firstSeed; seed < firstSeed + SEEDS && found.isEmpty(); seed++) {
        try {
          Simulation.run(seed, RunOptions.NONE, RunObservers.none(), injectedBug);
        } catch (SimulationFailure e) {
          found.add(e.getMessage());
        }
      }
      assertThat(found).as("seeds that found the bug").isNotEmpty();
      return found.getFirst();
    }
  }
}
