package io.raftctl.lab.simulation;

import io.raftctl.lab.simulation.config.FaultConfig;
import io.raftctl.lab.simulation.config.LoadConfig;
import io.raftctl.lab.simulation.config.WorldConfig;
import io.raftctl.lab.simulation.coverage.Coverage;
import io.raftctl.lab.simulation.coverage.Mark;
import io.raftctl.lab.simulation.fault.Cut;
import io.raftctl.lab.simulation.script.Action;
import io.raftctl.lab.simulation.script.Action.DiskFault;
import io.raftctl.lab.simulation.time.RandomSources;
import io.raftctl.lab.simulation.world.SimulatedNode;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.Configuration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// Draws faults and injects them at random times, until the world settles.
///
/// It may read the state of the world to choose a fault, but each injected fault is a complete
/// [Action].
final class FaultSchedule {
  /// A kind of fault.
  ///
  /// @param weight its relative frequency
  /// @param enabled whether it occurs in this world
  private record FaultKind(int weight, boolean enabled, Consumer<SimulatedNode> action) {}

  private final ScriptedWorld world;
  private final WorldConfig config;
  private final LoadConfig load;
  private final List<SimulatedNode> nodes;
  private final RandomGenerator random;
  private final List<FaultKind> kinds;
  private boolean isRestarting;

  FaultSchedule(ScriptedWorld world, LoadConfig load, RandomGenerator random) {
    this.world = world;
    this.config = world.cluster().config();
    this.load = load;
    this.nodes = world.cluster().machines();
    this.random = random;
    this.kinds = kinds();
  }

  void start() {
    if (config.has(FaultConfig.JOINS)) {
      for (SimulatedNode node : nodes) {
        if (!world.cluster().voters().contains(node.id())) {
          after(random.nextLong(load.busyMicros()), () -> perform(new Action.Join(node.id())));
        }
      }
    }
    if (!load.named() && FigureEightSchedule.fits(config)) {
      new FigureEightSchedule(world, RandomSources.of(world.seed(), "figure 8")).start();
    }
    if (config.has(FaultConfig.LOST_DISKS)) {
      new MistakeSchedule(world, load, RandomSources.of(world.seed(), "mistakes")).start();
    }
    if (load.faultMicrosMean() > 0) {
      planNext();
      if (!load.named() && config.has(FaultConfig.PARTITIONS)) {
        planReset(RandomSources.of(world.seed(), "resets"));
      }
    }
  }

  /// Resets have random numbers of their own, so that they do not make other faults rarer.
  private void planReset(RandomGenerator ofResets) {
    after(
        1 + ofResets.nextLong(8 * load.faultMicrosMean()),
        () -> {
          perform(new Action.Reset(world.cluster().anyNode(ofResets).id()));
          planReset(ofResets);
        });
  }

  private void planNext() {
    after(
        1 + random.nextLong(2 * load.faultMicrosMean()),
        () -> {
          injectNext();
          planNext();
        });
  }

  private void after(long micros, Runnable action) {
    world.cluster().fromOutside(micros, action);
  }

  /// Draws a duration below `micros` times the world's factor for durations.
  private long upTo(long micros) {
    return random.nextLong(micros * load.durationFactor());
  }

  private void perform(Action action) {
    world.perform(action);
  }

  private Coverage coverage() {
    return world.cluster().coverage();
  }

  /// In a world drawn from a seed, disabled kinds of faults are drawn too, but have no effect. So a
  /// world with few kinds of faults also has few faults.
  private void injectNext() {
    int place = random.nextInt(kinds.stream().mapToInt(FaultKind::weight).sum());
    SimulatedNode node = target();
    for (FaultKind kind : kinds) {
      place -= kind.weight;
      if (place < 0) {
        if (kind.enabled) {
          kind.action.accept(node);
        }
        return;
      }
    }
  }

  private List<FaultKind> kinds() {
    boolean crashes = config.has(FaultConfig.CRASHES);
    boolean partitions = config.has(FaultConfig.PARTITIONS);
    boolean diskFaults =
        config.has(FaultConfig.FULL_DISKS)
            || config.has(FaultConfig.FAILING_DISKS)
            || config.has(FaultConfig.HANGING_DISKS);
    List<FaultKind> all =
        List.of(
            new FaultKind(2, true, this::crashOrStart),
            new FaultKind(
                1,
                crashes,
                node -> setDiskFault(node, new DiskFault.Crash(1 + random.nextInt(30)))),
            new FaultKind(2, partitions, _ -> partition()),
            new FaultKind(
                1, partitions || config.has(FaultConfig.FLAPS), _ -> perform(new Action.Heal())),
            new FaultKind(1, config.has(FaultConfig.PAUSES), this::pause),
            new FaultKind(1, config.has(FaultConfig.TRANSFERS), this::handOver),
            new FaultKind(2, config.has(FaultConfig.CHANGES), _ -> nodes.forEach(this::change)),
            new FaultKind(7, diskFaults, this::troubleDisk),
            new FaultKind(1, config.has(FaultConfig.LOST_DISKS), this::loseDisk),
            new FaultKind(
                1, config.has(FaultConfig.MOVES), node -> perform(new Action.Move(node.id()))),
            new FaultKind(2, true, this::loseDiskOrStartAll),
            new FaultKind(1, config.has(FaultConfig.FLAPS), _ -> flap(1 + random.nextInt(8))),
            new FaultKind(1, config.has(FaultConfig.STORMS), _ -> storm(1 + random.nextInt(30))),
            new FaultKind(1, config.has(FaultConfig.JUMPS), this::jump));
    // A world that the seed draws has crashes instead of rolling restarts.
    FaultKind restarts =
        new FaultKind(1, config.has(FaultConfig.RESTARTS), _ -> beginRollingRestart());
    return load.named()
        ? Stream.concat(all.stream(), Stream.of(restarts)).filter(FaultKind::enabled).toList()
        : all;
  }

  private void kill(SimulatedNode node) {
    perform(new Action.Kill(node.id()));
  }

  private void start(SimulatedNode node) {
    perform(new Action.Start(node.id()));
  }

  private void setDiskFault(SimulatedNode node, DiskFault fault) {
    perform(new Action.Disk(node.id(), fault));
  }

  private void pause(SimulatedNode node) {
    long micros = 1 + upTo(2_000_000);
    boolean suspended = config.has(FaultConfig.SUSPENSIONS);
    perform(
        suspended ? new Action.Suspend(node.id(), micros) : new Action.Pause(node.id(), micros));
  }

  private void handOver(SimulatedNode node) {
    perform(new Action.HandOver(node.id(), random.nextBoolean() ? null : target().id()));
  }

  private void loseDisk(SimulatedNode node) {
    perform(new Action.LoseDisk(node.id()));
  }

  private void loseDiskOrStartAll(SimulatedNode node) {
    if (config.has(FaultConfig.LOST_DISKS) && world.cluster().mayLoseDisk(node)) {
      loseDisk(node);
    } else {
      nodes.forEach(this::start);
    }
  }

  /// Removes some voters, adds some nodes as learners, and lets some learners vote.
  private void change(SimulatedNode leader) {
    if (!leader.leads()) {
      return;
    }
    Configuration members = leader.members();
    List<NodeId> voters = new ArrayList<>();
    List<NodeId> learners = new ArrayList<>();
    for (SimulatedNode node : nodes) {
      NodeId id = node.id();
      boolean stays = members.votes(id) && random.nextInt(8) > 0;
      if (members.joining().contains(id)) {
        continue;
      }
      if (stays || (members.learners().contains(id) && random.nextInt(4) > 0)) {
        voters.add(id);
      } else if (!members.votes(id) && node.canWork() && mayAdd(id, members)) {
        learners.add(id);
      }
    }
    perform(new Action.Change(leader.id(), voters, learners));
  }

  private boolean mayAdd(NodeId node, Configuration members) {
    // Only a configuration with an identity counts the returns of a node.
    return !members.removed().contains(node)
        || (members.identity().isFounded() && random.nextInt(4) == 0);
  }

  private void troubleDisk(SimulatedNode node) {
    boolean fills = config.has(FaultConfig.FULL_DISKS);
    switch (random.nextInt(8)) {
      case 0, 1 -> {
        if (fills && random.nextInt(4) == 0) {
          fillMemory(node);
        } else if (fills) {
          fill(node);
        }
      }
      case 2 -> {
        if (fills) {
          setDiskFault(
              node, new DiskFault.FullInSnapshot(random.nextBoolean(), random.nextLong(400)));
          after(upTo(4_000_000), () -> setDiskFault(node, new DiskFault.Room()));
        }
      }
      case 3, 4 -> {
        if (fills) {
          fillUntilBehind(node);
        }
      }
      case 5 -> {
        if (config.has(FaultConfig.FAILING_DISKS)) {
          setDiskFault(node, new DiskFault.Fail(1 + random.nextInt(30)));
        }
      }
      default -> {
        if (config.has(FaultConfig.HANGING_DISKS)) {
          hang(random.nextBoolean() ? leaderOr(node) : node);
        }
      }
    }
  }

  private SimulatedNode target() {
    SimulatedNode any = world.cluster().anyNode(random);
    return random.nextDouble() < load.aimAtLeader() ? leaderOr(any) : any;
  }

  /// A node that leads, or `other` if there is none.
  private SimulatedNode leaderOr(SimulatedNode other) {
    return world.cluster().anyLeader().orElse(other);
  }

  /// All nodes in a quarter of the cases, otherwise only this one.
  private List<SimulatedNode> oneOrAll(SimulatedNode node) {
    return random.nextInt(4) == 0 ? nodes : List.of(node);
  }

  private void crashOrStart(SimulatedNode node) {
    if (!node.running()) {
      start(node);
    } else if (config.has(FaultConfig.CRASHES) && random.nextInt(8) == 0) {
      nodes.forEach(this::kill);
    } else if (config.has(FaultConfig.CRASHES)) {
      kill(node);
      after(upTo(500_000), () -> start(node));
    }
  }

  /// Fills the disk of a node, or all disks, for a while.
  private void fill(SimulatedNode node) {
    long bytes = random.nextLong(2L * config.core().segmentBytes());
    List<SimulatedNode> full = oneOrAll(node);
    full.forEach(it -> setDiskFault(it, new DiskFault.Full(bytes)));
    after(upTo(4_000_000), () -> full.forEach(it -> setDiskFault(it, new DiskFault.Room())));
  }

  /// Fills the memory of a node, or that of all nodes, for a while.
  private void fillMemory(SimulatedNode node) {
    int percent = random.nextBoolean() ? 70 : 95;
    List<SimulatedNode> full = oneOrAll(node);
    full.forEach(it -> perform(new Action.Memory(it.id(), percent)));
    after(upTo(4_000_000), () -> full.forEach(it -> perform(new Action.Memory(it.id(), 0))));
  }

  /// Fills a node's disk for so long that the node falls behind the others' logs. After that, the
  /// disk may have space for a snapshot, but not for a segment of the log.
  private void fillUntilBehind(SimulatedNode node) {
    long bytes = random.nextLong(config.core().segmentBytes());
    long wait = 300_000L * load.durationFactor() + upTo(1_500_000);
    setDiskFault(node, new DiskFault.Full(0));
    after(wait, () -> setDiskFault(node, new DiskFault.Full(bytes)));
    after(wait + upTo(3_000_000), () -> setDiskFault(node, new DiskFault.Room()));
  }

  /// Makes the disk of a node hang, for a while or until the node is killed.
  private void hang(SimulatedNode node) {
    if (!node.running()) {
      return;
    }
    if (random.nextInt(3) > 0) {
      setDiskFault(node, new DiskFault.Hang(1 + upTo(3_000_000)));
    } else {
      setDiskFault(node, new DiskFault.HangForGood());
      after(upTo(4_000_000), () -> endHang(node));
    }
  }

  private void endHang(SimulatedNode node) {
    if (node.disk().hangsForGood()) {
      kill(node);
      start(node);
    }
  }

  /// Creates a partition of a random shape.
  private void partition() {
    Cut.Shape[] shapes = Cut.Shape.values();
    Cut.Shape shape = shapes[random.nextInt(shapes.length)];
    cut(Cut.draw(shape, world.nodes(), random));
    coverage()
        .reach(
            switch (shape) {
              case FULL -> Mark.CUT_FULL;
              case ONE_WAY -> Mark.CUT_ONE_WAY;
              case BRIDGE -> Mark.CUT_BRIDGE;
              case RING -> Mark.CUT_RING;
            });
  }

  private void cut(Cut cut) {
    perform(new Action.Heal());
    cut.linkCuts().forEach(linkCut -> perform(new Action.Cut(linkCut)));
  }

  /// Isolates the leader for about as long as the others need to elect a new one. Then isolates the
  /// new leader, and so on.
  private void flap(int times) {
    SimulatedNode leader = leaderOr(world.cluster().anyNode(random));
    cut(Cut.of(leader.id(), world.nodes()));
    coverage().reach(Mark.LEADER_FLAPPED);
    long timeout = config.core().electionMicros();
    after(timeout / 2 + random.nextLong(2 * timeout), () -> perform(new Action.Heal()));
    if (times > 1) {
      after(timeout + random.nextLong(4 * timeout), () -> flap(times - 1));
    }
  }

  private void beginRollingRestart() {
    if (!isRestarting) {
      restart(nodes);
    }
  }

  /// Restarts the running nodes one at a time. A leader first transfers its leadership.
  private void restart(List<SimulatedNode> remaining) {
    isRestarting = !remaining.isEmpty();
    if (!isRestarting) {
      return;
    }
    SimulatedNode node = remaining.getFirst();
    long timeout = config.core().electionMicros();
    if (node.leads()) {
      perform(new Action.HandOver(node.id(), null));
    }
    after(
        timeout,
        () -> {
          if (node.running()) {
            kill(node);
            start(node);
          }
        });
    after(3 * timeout, () -> restart(remaining.subList(1, remaining.size())));
  }

  /// Crashes several nodes one after another; each restarts soon.
  private void storm(int crashes) {
    SimulatedNode node = target();
    if (node.running()) {
      coverage().reach(Mark.CRASH_STORM);
      kill(node);
      after(upTo(200_000), () -> start(node));
    }
    if (crashes > 1) {
      after(upTo(150_000), () -> storm(crashes - 1));
    }
  }

  /// Makes the clock of a node jump ahead, or all clocks, as when the host of all machines was
  /// suspended. No clock goes back, because monotonic clocks never do.
  private void jump(SimulatedNode node) {
    long micros = 1 + random.nextLong(5_000_000);
    List<SimulatedNode> jumping = oneOrAll(node);
    jumping.forEach(it -> perform(new Action.Jump(it.id(), micros)));
    coverage().reach(jumping.size() > 1 ? Mark.ALL_CLOCKS_JUMPED : Mark.CLOCK_JUMPED);
  }
}
