package io.raftctl.lab.simulation.config;

import io.raftctl.lab.simulation.fault.ActiveFaults;
import io.raftctl.lab.simulation.fault.NamedFault;
import io.raftctl.lab.simulation.fault.RunOptions;
import io.raftctl.lab.simulation.time.RandomSources;
import io.raftctl.node.values.ValueOptions;
import io.raftctl.raft.RaftConfig;
import io.raftctl.statemachine.session.SessionLimits;
import java.util.EnumSet;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/// Draws a world from a seed. This is swarm testing: every seed draws its own mix of faults, and
/// many rates are zero, so that a fault that masks another is often absent.
///
/// Most worlds are busy: everything happens within seconds. Some have the pace of production:
/// elections take seconds, and quiet times cost little. In some the nodes are far apart and have
/// the default timeouts.
public record RandomWorlds(WorldConfig world, LoadConfig pace) {
  private static final int PRODUCTION_ONE_IN = 8;
  private static final int PRODUCTION_TICKS = 300;
  private static final int FIGURE_8_ONE_IN = 8;
  private static final int FAR_ONE_IN = 8;

  private static final int FAR_TICKS = 30;

  /// Half of a round trip of 50 to 400 ms.
  private static final long DISTANCE_MICROS_MIN = 25_000;

  private static final long DISTANCE_MICROS_MAX = 200_000;

  /// The world of a seed with the user's options.
  public static RandomWorlds of(long seed, RunOptions options) {
    RandomGenerator random = new SplittableRandom(seed).split();
    ActiveFaults faults = new ActiveFaults(options);
    return new Draw(seed, random, faults).draw(options);
  }

  /// Draws the parts of a world. Their order must not change, because it determines the world of a
  /// seed.
  private record Draw(long seed, RandomGenerator random, ActiveFaults faults) {
    RandomWorlds draw(RunOptions options) {
      int drawn = pick(1, 2, 3, 3, 3, 4, 5, 5, 7);
      LoadConfig pace = pace();
      int spares = Math.max(faults.isNamed(NamedFault.MEMBERSHIP) ? 1 : 0, pick(0, 1, 2, 2));
      RotConfig rot = rot();

      EnumSet<FaultConfig> possibleFaults = possibleFaults();
      LinkConfig links = links();
      DiskConfig disks = disks(rot, possibleFaults.contains(FaultConfig.FULL_DISKS));
      NodeConfig core = core();
      boolean isToScale =
          drawn <= 4 && core.segmentBytes() == core.toScale().segmentBytes() && isQuick(pace);
      WorldConfig world =
          new WorldConfig(
              options.nodes() > 0 ? options.nodes() : drawn,
              isToScale ? 0 : spares,
              links,
              isToScale ? disks.withoutCopyOnWrite() : disks,
              isToScale ? core.toScale() : core,
              possibleFaults);
      return new RandomWorlds(world, isProduction() ? pace.ofProduction() : pace);
    }

    /// A world that is to scale ends with full disks and lost values, so the rest must take little
    /// time.
    private boolean isQuick(LoadConfig pace) {
      return !faults.isNamed() && !isProduction() && distanceMicros() == 0 && pace.clients() <= 3;
    }

    private boolean isProduction() {
      return RandomSources.of(seed, "pace").nextInt(PRODUCTION_ONE_IN) == 0;
    }

    /// The distance between the nodes; 0 in most worlds.
    private long distanceMicros() {
      RandomGenerator own = RandomSources.of(seed, "distance");
      boolean isFar = own.nextInt(FAR_ONE_IN) == 0;
      return isFar ? own.nextLong(DISTANCE_MICROS_MIN, DISTANCE_MICROS_MAX + 1) : 0;
    }

    private LoadConfig pace() {
      return new LoadConfig(
          pick(1, 3, 8, 20),
          pick(1, 1, 3, 10),
          pick(30, 30, 300, 2_000) * 1_000L,
          pick(3, 6, 12, 40) * 1_000_000L,
          faultMicrosMean(pick(0, 20, 100, 400, 1_500) * 1_000L),
          pick(0, 50, 90) / 100.0,
          faults.isNamed(),
          1);
    }

    /// Faults that the user has chosen occur in each world, even in a short one.
    private long faultMicrosMean(long drawn) {
      return faults.isNamed() ? Math.clamp(drawn, 20_000, 400_000) : drawn;
    }

    private LinkConfig links() {
      // Between distant nodes, the additional delay is shorter than any distance.
      long delayMicrosMax = distanceMicros() > 0 ? 20_000 : Long.MAX_VALUE;
      return new LinkConfig(
          faults.rate(pick(0, 0, 1, 5, 30) / 100.0),
          faults.rate(pick(0, 0, 5, 50) / 100.0),
          distanceMicros(),
          Math.min(delayMicrosMax, pick(500, 2_000, 20_000, 150_000)),
          oneIn(3));
    }

    private DiskConfig disks(RotConfig rot, boolean fills) {
      long syncMicrosMin = faults.isNamed(NamedFault.SLOW_DISK) ? 20_000 : 0;
      return new DiskConfig(
          Math.max(syncMicrosMin, pick(200, 2_000, 20_000, 200_000)),
          fills,
          rot,
          faults.mayHave(NamedFault.BIT_ROT, !oneIn(3)),
          faults.has(NamedFault.BIT_ROT, oneIn(2)),
          faults.has(NamedFault.BIT_ROT, !oneIn(3)));
    }

    /// If the user has chosen faults, entries are damaged in each world with bit rot.
    private RotConfig rot() {
      RotConfig drawn =
          switch (random.nextInt(12)) {
            case 0, 1, 2 -> RotConfig.SPARED;
            case 3 -> RotConfig.ANY;
            default -> RotConfig.NONE;
          };
      if (!faults.isNamed()) {
        return drawn;
      }
      if (!faults.isNamed(NamedFault.BIT_ROT)) {
        return RotConfig.NONE;
      }
      return drawn == RotConfig.NONE ? RotConfig.SPARED : drawn;
    }

    private NodeConfig core() {
      int drawn = pick(4, 10, 30);
      int busyTicks = distanceMicros() > 0 ? FAR_TICKS : drawn;
      return new NodeConfig(
          isProduction() ? PRODUCTION_TICKS : busyTicks,
          new RaftConfig.Features(!oneIn(4), !oneIn(4)),
          pick(2 << 10, 2 << 10, 4 << 10, 16 << 10, 256 << 10),
          Math.min(
              faults.isNamed(NamedFault.FULL_DISK) ? 10_000 : 1 << 30,
              pick(500, 2_000, 10_000, 1 << 30)),
          limits(),
          oneIn(2)
              ? SessionLimits.DEFAULT
              : new SessionLimits(pick(2, 4, 10), pick(600, 4_000), 10_000),
          values(),
          faults.hasNameless(oneIn(4)),
          true);
    }

    private RaftConfig.Limits limits() {
      RaftConfig.Limits drawn =
          oneIn(2)
              ? RaftConfig.Limits.DEFAULT
              : new RaftConfig.Limits(pick(60, 500, 4_000), pick(100, 2_000), 10_000, 1_000);
      return aimsAtFigure8() ? new RaftConfig.Limits(60, 100, 10_000, 1_000) : drawn;
    }

    /// Short messages and flapping leaders let a schedule steer the world into Figure 8.
    private boolean aimsAtFigure8() {
      return RandomSources.of(seed, "aim").nextInt(FIGURE_8_ONE_IN) == 0;
    }

    private ValueOptions values() {
      RandomGenerator own = RandomSources.of(seed, "values");
      return new ValueOptions(
          own.nextInt(1, 4),
          own.nextBoolean() ? 40 : 400,
          own.nextBoolean() ? 20 : 2_000,
          own.nextBoolean() ? 0 : 1 << 20);
    }

    private EnumSet<FaultConfig> possibleFaults() {
      EnumSet<FaultConfig> all = EnumSet.noneOf(FaultConfig.class);
      boolean crashes = faults.has(NamedFault.KILL, oneIn(2));
      put(all, FaultConfig.CRASHES, crashes || faults.isNamed(NamedFault.BIT_ROT));
      put(all, FaultConfig.STORMS, faults.has(NamedFault.KILL, oneIn(4)));
      put(all, FaultConfig.PARTITIONS, faults.has(NamedFault.PARTITION, oneIn(2)));
      put(
          all,
          FaultConfig.FLAPS,
          faults.has(NamedFault.FLAPPING_LEADER, oneIn(4))
              || (aimsAtFigure8() && !faults.isNamed()));
      put(all, FaultConfig.PAUSES, faults.has(NamedFault.PAUSE, oneIn(4)));
      put(all, FaultConfig.RESTARTS, faults.isNamed(NamedFault.RESTART));
      // In half of the worlds with paused nodes, the whole machines are suspended.
      boolean suspends = RandomSources.of(seed, "suspension").nextBoolean();
      put(all, FaultConfig.SUSPENSIONS, suspends && all.contains(FaultConfig.PAUSES));
      put(all, FaultConfig.JUMPS, faults.has(NamedFault.CLOCK, oneIn(4)));
      put(all, FaultConfig.TRANSFERS, faults.hasNameless(oneIn(3)));
      put(all, FaultConfig.CHANGES, faults.has(NamedFault.MEMBERSHIP, oneIn(3)));
      put(all, FaultConfig.JOINS, faults.mayHave(NamedFault.MEMBERSHIP, oneIn(3)));
      put(all, FaultConfig.MOVES, faults.mayHave(NamedFault.MEMBERSHIP, oneIn(3)));
      put(all, FaultConfig.FULL_DISKS, faults.has(NamedFault.FULL_DISK, oneIn(2)));
      put(all, FaultConfig.FAILING_DISKS, faults.hasNameless(oneIn(4)));
      put(all, FaultConfig.HANGING_DISKS, faults.has(NamedFault.SLOW_DISK, oneIn(4)));
      put(all, FaultConfig.LOST_DISKS, faults.has(NamedFault.LOST_DISK, !oneIn(4)));
      return all;
    }

    private static void put(EnumSet<FaultConfig> all, FaultConfig fault, boolean there) {
      if (there) {
        all.add(fault);
      }
    }

    private boolean oneIn(int choices) {
      return random.nextInt(choices) == 0;
    }

    private int pick(int... choices) {
      return choices[random.nextInt(choices.length)];
    }
  }
}
