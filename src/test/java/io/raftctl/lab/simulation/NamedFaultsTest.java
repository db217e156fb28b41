package io.raftctl.lab.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.lab.simulation.config.FaultConfig;
import io.raftctl.lab.simulation.config.RandomWorlds;
import io.raftctl.lab.simulation.config.RotConfig;
import io.raftctl.lab.simulation.config.WorldConfig;
import io.raftctl.lab.simulation.coverage.Coverage;
import io.raftctl.lab.simulation.coverage.Mark;
import io.raftctl.lab.simulation.fault.NamedFault;
import io.raftctl.lab.simulation.fault.RunOptions;
import io.raftctl.lab.simulation.observers.ClientHistory;
import io.raftctl.lab.simulation.observers.RunEvents;
import io.raftctl.lab.simulation.observers.RunObservers;
import io.raftctl.testing.CpuBound;
import io.raftctl.testing.Depth;
import io.raftctl.testing.LongRun;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The faults that the user chooses occur, and no others.
@CpuBound
class NamedFaultsTest {
  private static final int SEEDS_MAX = 6;
  private static final int SEEDS_MIN = Depth.count(2, SEEDS_MAX);

  /// The marks of faults.
  private static final Set<Mark> FAULTS =
      EnumSet.of(
          Mark.POWER_FAILED,
          Mark.PROCESS_KILLED,
          Mark.DISK_FAILED,
          Mark.NODE_PAUSED,
          Mark.MACHINE_LOST,
          Mark.CUT_FULL,
          Mark.CUT_ONE_WAY,
          Mark.CUT_BRIDGE,
          Mark.CUT_RING,
          Mark.LEADER_FLAPPED,
          Mark.CRASH_STORM,
          Mark.CLOCK_JUMPED,
          Mark.ALL_CLOCKS_JUMPED,
          Mark.MESSAGE_LOST,
          Mark.NODE_JOINED,
          Mark.NODE_MOVED,
          Mark.VOTE_LOST_AND_REGAINED,
          Mark.ENTRY_REPAIRED,
          Mark.DISK_FULL_AND_HEALED,
          Mark.DISK_LOST,
          Mark.DISK_HUNG);

  /// Runs seeds until the marks of all these faults have occurred.
  private static Set<Mark> reached(Set<NamedFault> faults) {
    List<Mark> wanted = faults.stream().flatMap(fault -> expected(fault).stream()).toList();
    Coverage coverage = new Coverage();
    for (long seed = 1; seed <= SEEDS_MAX; seed++) {
      RunObservers observers =
          new RunObservers(coverage, null, new ClientHistory(), new RunEvents(null));
      Simulation.run(seed, new RunOptions(5, faults), observers);
      if (seed >= SEEDS_MIN && wanted.stream().allMatch(mark -> coverage.count(mark) > 0)) {
        break;
      }
    }
    EnumSet<Mark> reached = EnumSet.allOf(Mark.class);
    coverage.marksMissed().forEach(reached::remove);
    reached.retainAll(FAULTS);
    return reached;
  }

  private static List<Mark> expected(NamedFault fault) {
    return switch (fault) {
      case PARTITION ->
          List.of(
              Mark.CUT_FULL, Mark.CUT_ONE_WAY, Mark.CUT_BRIDGE, Mark.CUT_RING, Mark.MESSAGE_LOST);
      case FLAPPING_LEADER -> List.of(Mark.LEADER_FLAPPED, Mark.MESSAGE_LOST);
      case SLOW_DISK -> List.of(Mark.DISK_HUNG);
      case FULL_DISK -> List.of(Mark.DISK_FULL_AND_HEALED);
      case KILL -> List.of(Mark.POWER_FAILED, Mark.PROCESS_KILLED, Mark.CRASH_STORM);
      case CLOCK -> List.of(Mark.CLOCK_JUMPED, Mark.ALL_CLOCKS_JUMPED);
      case MEMBERSHIP -> List.of(Mark.NODE_MOVED);
      case LOST_DISK -> List.of(Mark.DISK_LOST);
      case PAUSE -> List.of(Mark.NODE_PAUSED);
      case RESTART -> List.of(Mark.POWER_FAILED, Mark.PROCESS_KILLED);
      case BIT_ROT -> List.of(Mark.POWER_FAILED, Mark.VOTE_LOST_AND_REGAINED, Mark.ENTRY_REPAIRED);
    };
  }

  /// Whether the mark is a usual consequence of the fault.
  private static boolean comesWith(NamedFault fault, Mark mark) {
    if (mark == Mark.ENTRY_REPAIRED) {
      // A power failure may tear an entry within a sector. A peer then repairs it.
      return expected(fault).contains(Mark.POWER_FAILED) || comesWith(fault, Mark.POWER_FAILED);
    }
    return switch (fault) {
      // A node with a hanging disk may have to be killed.
      case SLOW_DISK, BIT_ROT -> mark == Mark.POWER_FAILED || mark == Mark.PROCESS_KILLED;
      // A node that has lost its disk may rejoin.
      case LOST_DISK ->
          mark == Mark.POWER_FAILED || mark == Mark.PROCESS_KILLED || mark == Mark.NODE_JOINED;
      // A node restarts when it moves, and some joining nodes never get large messages.
      case MEMBERSHIP ->
          mark == Mark.POWER_FAILED
              || mark == Mark.PROCESS_KILLED
              || mark == Mark.MESSAGE_LOST
              || mark == Mark.NODE_JOINED;
      // Without room a node may not even start.
      case FULL_DISK -> mark == Mark.DISK_FAILED;
      case PARTITION, FLAPPING_LEADER, KILL, CLOCK, PAUSE, RESTART -> false;
    };
  }

  @ParameterizedTest
  @EnumSource(NamedFault.class)
  @LongRun
  void onlyChosenFaultsOccur(NamedFault fault) {
    Set<Mark> reached = reached(EnumSet.of(fault));

    assertThat(reached).containsAll(expected(fault));
    assertThat(reached).allMatch(mark -> expected(fault).contains(mark) || comesWith(fault, mark));
  }

  @Test
  @LongRun
  void withoutFaultsNothingFails() {
    assertThat(reached(EnumSet.noneOf(NamedFault.class))).isEmpty();
  }

  /// Faults that exclude each other occur in different worlds.
  @Test
  @LongRun
  void withAllFaultsEachOccurs() {
    Set<Mark> reached = reached(EnumSet.allOf(NamedFault.class));

    EnumSet<NamedFault> always = EnumSet.range(NamedFault.PARTITION, NamedFault.CLOCK);
    assertThat(always).allMatch(fault -> reached.containsAll(expected(fault)));
    assertThat(reached).contains(Mark.DISK_LOST, Mark.VOTE_LOST_AND_REGAINED);
  }

  /// A node moves in so few of these worlds that a test of their runs would take long.
  @Test
  void withAllFaultsNodesMoveInSomeWorlds() {
    RunOptions all = new RunOptions(0, EnumSet.allOf(NamedFault.class));
    assertThat(LongStream.rangeClosed(1, 50).mapToObj(seed -> RandomWorlds.of(seed, all).world()))
        .anyMatch(world -> world.has(FaultConfig.CHANGES) && world.has(FaultConfig.MOVES));
  }

  @Test
  void withAllFaultsEachWorldDamagesEntriesLosesDisksAndChangesMembers() {
    RunOptions all = new RunOptions(0, EnumSet.allOf(NamedFault.class));
    Set<RotConfig> rots = EnumSet.noneOf(RotConfig.class);
    for (long seed = 1; seed <= 50; seed++) {
      WorldConfig world = RandomWorlds.of(seed, all).world();
      rots.add(world.disks().rot());
      assertThat(world.faults()).contains(FaultConfig.LOST_DISKS, FaultConfig.CHANGES);
    }
    assertThat(rots).containsOnly(RotConfig.SPARED, RotConfig.ANY);
  }

  /// An option changes only its own property; the rest of a world is still drawn from its seed.
  @Test
  void otherPropertiesAreDrawnFromTheSeed() {
    for (long seed = 1; seed <= 50; seed++) {
      RunOptions jumps = new RunOptions(7, EnumSet.of(NamedFault.CLOCK));
      WorldConfig drawn = RandomWorlds.of(seed, RunOptions.NONE).world();
      WorldConfig chosen = RandomWorlds.of(seed, jumps).world();
      assertThat(chosen.nodes()).isEqualTo(7);
      assertThat(chosen.faults()).containsExactly(FaultConfig.JUMPS);
      assertThat(chosen.links().lossRate()).isZero();
      assertThat(chosen.core().segmentBytes()).isEqualTo(drawn.core().segmentBytes());
      assertThat(chosen.core().features()).isEqualTo(drawn.core().features());
      // Only a world without named faults is scaled.
      var alike = drawn.core().isToScale() ? chosen.core().toScale() : chosen.core();
      assertThat(alike.limits()).isEqualTo(drawn.core().limits());
      assertThat(chosen.core().electionTicks()).isEqualTo(drawn.core().electionTicks());
      assertThat(RandomWorlds.of(seed, new RunOptions(drawn.nodes(), null)))
          .isEqualTo(RandomWorlds.of(seed, RunOptions.NONE));
    }
  }
}
