package io.raftctl.lab.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.lab.simulation.config.LoadConfig;
import io.raftctl.lab.simulation.config.RandomWorlds;
import io.raftctl.lab.simulation.fault.RunOptions;
import io.raftctl.lab.simulation.observers.RunObservers;
import io.raftctl.lab.simulation.script.Action;
import io.raftctl.lab.simulation.script.Script;
import io.raftctl.lab.simulation.script.Script.Moment;
import io.raftctl.lab.simulation.world.Bugs;
import io.raftctl.lab.simulation.world.InjectedBug;
import io.raftctl.testing.CpuBound;
import io.raftctl.testing.LongRun;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Shrinks failed runs of nodes with artificial bugs.
@CpuBound
class ShrinkTest {
  private static final long SEEDS = 1000;

  /// A bug, and the size of the smallest run that shows it.
  ///
  /// @param what the necessary parts of that run
  /// @param invariant the one that this run breaks. Other seeds may break another one first
  /// @param actionsMax the most requests and faults in that run
  record Bug(String what, InjectedBug injectedBug, String invariant, int actionsMax) {
    SimulationFailure firstFailure() {
      return firstFailure(_ -> true);
    }

    SimulationFailure firstFailure(Predicate<LoadConfig> paces) {
      for (long seed = 1; seed <= SEEDS; seed++) {
        SimulationFailure failure =
            paces.test(RandomWorlds.of(seed, RunOptions.NONE).pace()) ? failure(seed) : null;
        if (failure != null && failure.invariant().equals(invariant)) {
          return failure;
        }
      }
      throw new AssertionError("no seed shows " + this);
    }

    @Nullable SimulationFailure failure(long seed) {
      try {
        Simulation.run(seed, RunOptions.NONE, RunObservers.none(), injectedBug);
        return null;
      } catch (SimulationFailure e) {
        return e;
      }
    }

    String broken(Script script) {
      try {
        Simulation.run(script, injectedBug);
        return "";
      } catch (SimulationFailure e) {
        return e.invariant();
      }
    }
  }

  private static final Bug NOTHING_IS_SYNCED =
      new Bug("a write, and a node whose power fails", Bugs.SYNCS_HAVE_NO_EFFECT, "durability", 4);

  private static List<Bug> bugs() {
    return List.of(
        NOTHING_IS_SYNCED,
        new Bug("candidates at one time", Bugs.EVERY_VOTE_IS_GRANTED, "one vote", 4),
        new Bug("two nodes and a second entry", Bugs.MORE_IS_ACCEPTED_THAN_IS_SYNCED, "commit", 1),
        new Bug("two nodes", Bugs.NO_VOTE_IS_GRANTED, "convergence", 0),
        new Bug(
            "two requests, or one that is sent twice", Bugs.SESSIONS_REMEMBER_NOTHING, "order", 4));
  }

  @ParameterizedTest
  @MethodSource("bugs")
  @LongRun
  void shrunkRunIsSmallAndBreaksTheSameInvariant(Bug bug) {
    SimulationFailure failure = bug.firstFailure();

    List<Long> sizes = new ArrayList<>();
    Script left =
        Simulation.shrink(
                failure,
                smaller -> sizes.add(smaller.count(_ -> true)),
                () -> false,
                bug.injectedBug)
            .script();

    assertThat(bug.broken(failure.script())).isEqualTo(failure.invariant());
    assertThat(bug.broken(left)).isEqualTo(failure.invariant());
    assertThat(left.count(_ -> true)).isLessThanOrEqualTo(bug.actionsMax);
    assertThat(left.world().nodes()).isLessThanOrEqualTo(3);
    assertThat(left.world().links().lossRate()).isZero();
    assertThat(sizes).isSortedAccordingTo((one, other) -> Long.compare(other, one));
  }

  @ParameterizedTest
  @MethodSource("bugs")
  @LongRun
  void noActionOfAShrunkRunCanBeRemoved(Bug bug) {
    SimulationFailure failure = bug.firstFailure();
    Script left = Simulation.shrink(failure, _ -> {}, () -> false, bug.injectedBug).script();

    for (Moment moment : left.moments()) {
      for (Action action : moment.actions()) {
        List<Moment> others =
            left.moments().stream()
                .map(it -> it.equals(moment) ? without(it, action) : it)
                .toList();
        Script less =
            new Script(left.seed(), left.world(), others, left.endMicros(), left.settles());
        assertThat(bug.broken(less)).as("without %s", action).isNotEqualTo(failure.invariant());
      }
    }
  }

  private static Moment without(Moment moment, Action action) {
    List<Action> actions = new ArrayList<>(moment.actions());
    actions.remove(action);
    return new Moment(moment.micros(), actions);
  }

  /// A world with production timeouts lasts for minutes, so each run takes long.
  @Test
  @LongRun
  void shrunkRunOfMinutesTakesSeconds() {
    SimulationFailure failure =
        NOTHING_IS_SYNCED.firstFailure(pace -> pace.busyMicros() > 120_000_000);
    assertThat(failure.script().endMicros()).isGreaterThan(20_000_000);

    Script left =
        Simulation.shrink(failure, _ -> {}, () -> false, NOTHING_IS_SYNCED.injectedBug).script();

    assertThat(left.endMicros()).isLessThan(10_000_000);
    assertThat(left.count(_ -> true)).isLessThanOrEqualTo(NOTHING_IS_SYNCED.actionsMax);
  }

  @Test
  void stoppedShrinkingReturnsTheSmallestRunSoFar() {
    SimulationFailure failure = NOTHING_IS_SYNCED.firstFailure();
    List<Script> smaller = new ArrayList<>();

    Script left =
        Simulation.shrink(
                failure, smaller::add, () -> !smaller.isEmpty(), NOTHING_IS_SYNCED.injectedBug)
            .script();

    assertThat(smaller).containsExactly(left);
  }

  /// A script without a violation stays unchanged.
  @Test
  @LongRun
  void runThatDoesNotFailAgainIsNotShrunk() {
    SimulationFailure failure = NOTHING_IS_SYNCED.firstFailure();

    assertThat(Simulation.shrink(failure, _ -> {}, () -> false).script())
        .isEqualTo(failure.script());
  }
}
