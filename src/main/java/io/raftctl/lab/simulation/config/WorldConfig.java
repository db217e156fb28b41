package io.raftctl.lab.simulation.config;

import java.util.EnumSet;
import java.util.Set;

/// The properties of a world.
///
/// @param nodes the size of the initial cluster, all voters
/// @param spares the number of further nodes that can be added
/// @param faults the faults that may occur
public record WorldConfig(
    int nodes,
    int spares,
    LinkConfig links,
    DiskConfig disks,
    NodeConfig core,
    Set<FaultConfig> faults) {
  /// A world without random faults. Scripts can crash its nodes.
  public static final WorldConfig CALM =
      new WorldConfig(
          3, 2, LinkConfig.CALM, DiskConfig.CALM, NodeConfig.CALM, EnumSet.of(FaultConfig.CRASHES));

  /// More than the size of all simultaneous requests in a world.
  private static final long BACKLOG_BYTES_MAX = 10_000;

  public WorldConfig {
    EnumSet<FaultConfig> sorted = EnumSet.noneOf(FaultConfig.class);
    sorted.addAll(faults);
    faults = sorted;
  }

  /// Whether this fault may occur.
  public boolean has(FaultConfig fault) {
    return faults.contains(fault);
  }

  /// Whether the members never change.
  public boolean membersStay() {
    return !has(FaultConfig.CHANGES) && !has(FaultConfig.JOINS);
  }

  /// Whether no links are cut, most messages arrive, and a round trip with a sync takes at most
  /// half of the shortest election timeout, unless a disk hangs. If no message is lost, twice this
  /// timeout is then enough to send everything that a leader may have accepted, one window after
  /// another.
  public boolean isConnected() {
    long windows = 1 + BACKLOG_BYTES_MAX / core.limits().inflightBytesMax();
    long turnMicros = 2 * links.microsMax() + disks.syncMicrosMax();
    return !has(FaultConfig.PARTITIONS)
        && !has(FaultConfig.FLAPS)
        && links.lossRate() <= 0.05
        && Math.max(4, windows) * turnMicros <= 2 * core.electionMicros();
  }
}
