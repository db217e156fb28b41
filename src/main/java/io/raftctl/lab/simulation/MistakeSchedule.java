package io.raftctl.lab.simulation;

import io.raftctl.lab.simulation.config.LoadConfig;
import io.raftctl.lab.simulation.script.Action;
import io.raftctl.raft.NodeId;
import java.util.random.RandomGenerator;

/// Draws an operator's mistakes with directories and addresses, and lets nodes rejoin.
final class MistakeSchedule {
  private static final long PAUSE_MICROS_MAX = 600_000;

  private final ScriptedWorld world;
  private final LoadConfig load;
  private final RandomGenerator random;

  MistakeSchedule(ScriptedWorld world, LoadConfig load, RandomGenerator random) {
    this.world = world;
    this.load = load;
    this.random = random;
  }

  void start() {
    later(() -> {
      injectNext();
      start();
    });
  }

  private void later(Runnable action) {
    world
        .cluster()
        .fromOutside(1 + random.nextLong(PAUSE_MICROS_MAX * load.durationFactor()), action);
  }

  private void injectNext() {
    NodeId node = world.cluster().anyNode(random).id();
    switch (random.nextInt(4)) {
      case 0 -> world.perform(new Action.Neighbour(node, random.nextBoolean()));
      case 1 -> {
        world.perform(new Action.CopyDisk(node));
        later(() -> world.perform(new Action.RollBack(node)));
      }
      default -> world.perform(new Action.Rejoin(node));
    }
  }
}
