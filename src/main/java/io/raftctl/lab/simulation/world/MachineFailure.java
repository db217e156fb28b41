package io.raftctl.lab.simulation.world;

import java.util.random.RandomGenerator;

/// The permanent failure of a machine, or [#ABLE] if it has none.
public enum MachineFailure {
  /// The machine may crash and restart, and works in the end.
  ABLE,

  /// The machine is announced to the cluster but never starts.
  NEVER_UP,

  /// Large messages to the machine are lost, as on a link that drops long packets. So its node gets
  /// heartbeats but never catches up.
  STARVED;

  /// Draws the failure of a joining node. No other node has a permanent one.
  static MachineFailure ofJoiner(RandomGenerator random) {
    return switch (random.nextInt(6)) {
      case 0 -> NEVER_UP;
      case 1 -> STARVED;
      default -> ABLE;
    };
  }
}
