package io.raftctl.lab.simulation.world;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.lab.simulation.config.DiskConfig;
import io.raftctl.lab.simulation.config.FaultConfig;
import io.raftctl.lab.simulation.config.LinkConfig;
import io.raftctl.lab.simulation.config.NodeConfig;
import io.raftctl.lab.simulation.config.WorldConfig;
import io.raftctl.lab.simulation.disk.SimulatedDisk;
import io.raftctl.lab.simulation.observers.RunObservers;
import io.raftctl.node.Answer;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.HardState;
import io.raftctl.raft.Input;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.storage.LogOptions;
import io.raftctl.storage.RestoreOptions;
import io.raftctl.storage.offline.Survivor;
import io.raftctl.storage.snapshot.Restore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The three machines of a cluster start with their usual options, each with some directory.
///
/// Each history is a [World] with the same ids and addresses, and checks its own invariants after
/// every step. A node that admits a sender of another history is a violation too.
final class MixedDirectories {
  enum Directory {
    INTACT,
    EMPTY,
    OLD_COPY,
    OTHER_MEMBER,
    RAN_ALONE,
    OTHER_CLUSTER;

    /// Whether its node starts, and has the data of a cluster of three.
    boolean hasClusterData() {
      return this == INTACT || this == OLD_COPY || this == OTHER_CLUSTER;
    }
  }

  /// How the cluster came to be.
  enum Origin {
    /// Three nodes with the same `--peers` have founded it.
    FOUNDED,
    /// The first node has founded it alone, and the others have joined.
    GROWN,
    /// Its nodes were recovered from the data of another cluster.
    RESTORED,
    /// All directories were written in the first formats, before a stop of all nodes.
    UPGRADED
  }

  static final long SECOND = 1_000_000;

  final World ours;

  /// The machines at the three addresses.
  final List<SimulatedNode> machines = new ArrayList<>();

  /// The last entry of the intact directories. It is committed.
  final EntryId committed;

  private final Origin origin;
  private final List<Directory> directories;
  private final boolean hasSnapshots;

  MixedDirectories(
      long seed, Origin origin, List<Directory> directories, boolean hasSnapshots, boolean rejoin) {
    this.origin = origin;
    this.directories = directories;
    this.hasSnapshots = hasSnapshots;
    ours = create(seed);
    write(ours.machines(), "old");
    ours.machines().forEach(it -> it.directory().copy());
    write(ours.machines(), "ours");
    committed = ours.machines().getFirst().raft().last();
    ours.machines().forEach(SimulatedNode::stop);

    World foreign = ours.neighbour(seed + 1, "node-");
    if (count(Directory.OTHER_CLUSTER) > 0) {
      write(foreign.machines(), "foreign");
      foreign.machines().forEach(SimulatedNode::stop);
    }
    // An empty node can only end up in the history of a majority, or in one of its own.
    World ofEmpty =
        count(Directory.EMPTY) > 1 || (origin == Origin.GROWN && countWithData() == 0)
            ? ours.neighbour(seed + 2, "node-")
            : count(Directory.OTHER_CLUSTER) > 1 ? foreign : ours;
    for (int place = 0; place < 3; place++) {
      World world =
          switch (directories.get(place)) {
            case INTACT, OLD_COPY, OTHER_MEMBER -> ours;
            case EMPTY -> ofEmpty;
            case RAN_ALONE -> ours.neighbour(seed + 3 + place, "node-");
            case OTHER_CLUSTER -> foreign;
          };
      machines.add(world.machines().get(place));
    }
    List<SimulatedDisk> disks = ours.machines().stream().map(SimulatedNode::storage).toList();
    for (int place = 0; place < 3; place++) {
      prepare(machines.get(place), directories.get(place), disks.get((place + 1) % 3));
    }
    ours.pass(SECOND); // The last messages of the preparation get lost.
    for (SimulatedNode machine : machines) {
      machine
          .world()
          .reroute((_, address) -> machines.get(ours.machines().indexOf(ours.at(address))));
      machine.options().waitForAllPeers();
      if (rejoin) {
        machine.directory().allowRejoin();
      }
    }
  }

  private World create(long seed) {
    WorldConfig config =
        config(origin == Origin.GROWN ? 1 : 3, hasSnapshots && origin != Origin.RESTORED);
    World world = new World(seed, config, RunObservers.none(), InjectedBug.NONE);
    int formats = origin == Origin.UPGRADED ? FormatVersion.FIRST : FormatVersion.NEWEST;
    world.limitFormats(formats);
    return origin == Origin.RESTORED ? recover(world, seed) : world;
  }

  /// Recovers three nodes from one disk of the source.
  private World recover(World source, long seed) {
    source.machines().forEach(node -> node.options().setCluster("source"));
    source.machines().forEach(SimulatedNode::start);
    await(source, () -> source.anyLeader().isPresent());
    SimulatedNode leader = source.anyLeader().orElseThrow();
    source.pass(SECOND);
    source.machines().forEach(SimulatedNode::stop);
    World world =
        new World(seed + 7, config(3, hasSnapshots), RunObservers.none(), InjectedBug.NONE);
    LogOptions options = new LogOptions(4 << 10, Runnable::run);
    for (SimulatedNode node : world.machines()) {
      node.limitFormats(FormatVersion.NEWEST);
      try (Survivor data = Survivor.open(leader.storage(), 0)) {
        data.recoverInto(
            new Restore(
                node.storage(),
                SimulatedNode.CLUSTER,
                node.id(),
                node.incarnation(),
                RestoreOptions.NONE),
            options);
        List<EntryId> log = new ArrayList<>();
        data.entries(entry -> {
          world
              .safety()
              .entryWritten(node.id(), entry, log.isEmpty() ? EntryId.NONE : log.getLast());
          log.add(entry.id());
        });
        world.safety().disk(node.id()).synced(new HardState(data.newTerm(), null), log);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return world;
  }

  /// @param founders the others of the three nodes join
  static WorldConfig config(int founders, boolean hasSnapshots) {
    NodeConfig calm = NodeConfig.CALM;
    NodeConfig core =
        new NodeConfig(
            calm.electionTicks(),
            calm.features(),
            4 << 10,
            hasSnapshots ? 200 : calm.snapshotBytes(),
            calm.limits(),
            calm.sessions(),
            calm.values(),
            false,
            true);
    return new WorldConfig(
        founders,
        3 - founders,
        LinkConfig.CALM,
        DiskConfig.CALM,
        core,
        EnumSet.of(FaultConfig.CRASHES));
  }

  int count(Directory directory) {
    return Collections.frequency(directories, directory);
  }

  private long countWithData() {
    return directories.stream().filter(Directory::hasClusterData).count();
  }

  /// Whether the node's options name no peer.
  boolean isAlone(int place) {
    return origin == Origin.GROWN && place == 0;
  }

  private void prepare(SimulatedNode machine, Directory directory, SimulatedDisk ofNext) {
    switch (directory) {
      case INTACT, OTHER_CLUSTER -> {}
      case EMPTY -> {
        if (machine.world().safety().disk(machine.id()).lastIndex() > 0) {
          machine.directory().empty();
        }
      }
      case OLD_COPY -> machine.directory().rollBack();
      case OTHER_MEMBER -> machine.mount(ofNext.copy(machine.random()), machine.incarnation());
      case RAN_ALONE -> {
        machine.options().setPeers(new TreeMap<>());
        write(List.of(machine), "alone");
        machine.stop();
        machine.options().setPeers(null);
      }
    }
  }

  /// Starts the nodes, and lets all of them commit the value.
  private void write(List<SimulatedNode> nodes, String value) {
    World world = nodes.getFirst().world();
    nodes.forEach(MixedDirectories::startOrJoin);
    await(
        world,
        () ->
            world.anyLeader().isPresent()
                && nodes.stream().allMatch(node -> node.members().voters().size() == nodes.size()));
    for (int round = 0; round < 6; round++) {
      assertThat(submit(world.anyLeader().orElseThrow(), "put who " + value))
          .isInstanceOf(Answer.Done.class);
    }
    world.pass(SECOND / 5);
    nodes.forEach(node -> assertThat(node.raft().snapshotIndex() > 0).isEqualTo(hasSnapshots));
  }

  /// A node that is no founder has the addresses of all three nodes in its `--join`.
  static void startOrJoin(SimulatedNode node) {
    if (node.options().isExisting()) {
      node.options()
          .joinThrough(
              node.world().machines().stream()
                  .map(SimulatedNode::address)
                  .filter(it -> !it.equals(node.address()))
                  .toList());
    }
    node.start();
  }

  void start(int place) {
    SimulatedNode machine = machines.get(place);
    switch (directories.get(place)) {
      case OTHER_MEMBER ->
          assertThatThrownBy(machine::start).hasMessageContaining("belongs to node");
      case RAN_ALONE -> {
        if (isAlone(place)) {
          machine.start();
        } else {
          assertThatThrownBy(() -> startOrJoin(machine))
              .hasMessageContaining(
                  origin == Origin.GROWN ? "alone, so it cannot --join" : "alone, but --peers");
        }
      }
      case INTACT, EMPTY, OLD_COPY, OTHER_CLUSTER -> startOrJoin(machine);
    }
  }

  static Answer submit(SimulatedNode node, String command) {
    List<Answer> answers = new ArrayList<>();
    node.submit(null, command.getBytes(UTF_8), answers::add);
    await(node.world(), () -> !answers.isEmpty());
    return answers.getFirst();
  }

  /// The value by a linearizable read; null if the node gives none.
  static @Nullable String read(SimulatedNode node) {
    List<Answer> answers = new ArrayList<>();
    node.read("get who".getBytes(UTF_8), Input.Consistency.LINEARIZABLE, answers::add);
    await(node.world(), () -> !answers.isEmpty());
    return answers.getFirst() instanceof Answer.Done done ? done.reply().text() : null;
  }

  static void await(World world, BooleanSupplier condition) {
    long deadline = world.nowMicros() + 30 * SECOND;
    while (!condition.getAsBoolean()) {
      if (!world.runNext(deadline)) {
        throw new AssertionError("no progress: " + world.machines());
      }
    }
  }
}
