package io.raftctl.lab.simulation.world;

import static io.raftctl.lab.simulation.world.MixedDirectories.SECOND;
import static io.raftctl.lab.simulation.world.MixedDirectories.await;
import static io.raftctl.lab.simulation.world.MixedDirectories.read;
import static io.raftctl.lab.simulation.world.MixedDirectories.submit;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.lab.simulation.invariants.Violation;
import io.raftctl.lab.simulation.observers.RunObservers;
import io.raftctl.lab.simulation.world.MixedDirectories.Directory;
import io.raftctl.lab.simulation.world.MixedDirectories.Origin;
import io.raftctl.node.Answer;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.storage.DataDirectory;
import io.raftctl.testing.CpuBound;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.Soak;
import io.raftctl.transport.RefusalKind;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Enumerates the data directories of three nodes, for each origin of their cluster, with and
/// without snapshots and `--rejoin`, in each order of starts. A node that lacks `--rejoin` then
/// starts a second time with it, as its refusal advises.
@CpuBound
class WrongDirectoriesTest {
  private static final List<List<Integer>> ORDERS =
      List.of(
          List.of(0, 1, 2),
          List.of(0, 2, 1),
          List.of(1, 0, 2),
          List.of(1, 2, 0),
          List.of(2, 0, 1),
          List.of(2, 1, 0));

  /// Longer than new nodes wait for each other.
  private static final long PAUSE = 5 * SECOND;

  /// @param areApart whether each node has time to act before the next one starts
  private record Case(
      Origin origin,
      List<Directory> directories,
      List<Integer> order,
      boolean areApart,
      boolean hasSnapshots,
      boolean rejoin) {
    static final int COUNT = 4 * 6 * 6 * 6 * 6 * 8;

    static Case of(int number) {
      Origin[] origins = Origin.values();
      Directory[] all = Directory.values();
      int digits = number / 8;
      return new Case(
          origins[digits / 1296],
          List.of(all[digits % 6], all[digits / 6 % 6], all[digits / 36 % 6]),
          ORDERS.get(digits / 216 % 6),
          (number & 1) != 0,
          (number & 2) != 0,
          (number & 4) != 0);
    }

    /// Whether all nodes that the options of an empty node name are empty, and no member calls it.
    boolean letsEmptyNodesFound() {
      if (origin == Origin.GROWN) {
        return directories.getFirst() == Directory.EMPTY
            && directories.stream().noneMatch(Directory::hasClusterData);
      }
      return Collections.frequency(directories, Directory.EMPTY) == 3;
    }

    /// Whether it depends on chance which history a node without data gets. A simulated node can
    /// have only one, so [LifecycleSimulationTest] has these cases.
    boolean hasOpenHistory() {
      if (origin != Origin.GROWN) {
        return false;
      }
      if (directories.getFirst() == Directory.RAN_ALONE) {
        return rejoin || directories.contains(Directory.EMPTY);
      }
      boolean foundsBeforeAnyCall =
          directories.getFirst() == Directory.EMPTY
              && areApart
              && order.stream()
                  .takeWhile(place -> place != 0)
                  .map(directories::get)
                  .noneMatch(Directory::hasClusterData);
      return foundsBeforeAnyCall && !letsEmptyNodesFound();
    }
  }

  @Test
  @LongRun
  void sampleOfTheCombinationsIsSafe() {
    runEvery(101);
  }

  @Test
  @Soak
  void everyCombinationIsSafe() {
    runEvery(1);
  }

  private static void runEvery(int step) {
    for (int number = 0; number < Case.COUNT; number += step) {
      try {
        run(10L * number, Case.of(number));
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError(Case.of(number) + ": " + e.getMessage(), e);
      }
    }
  }

  private static void run(long seed, Case tried) {
    if (tried.hasOpenHistory()) {
      return;
    }
    MixedDirectories cluster =
        new MixedDirectories(
            seed, tried.origin, tried.directories, tried.hasSnapshots, tried.rejoin);
    try {
      for (int place : tried.order) {
        cluster.start(place);
        cluster.ours.pass(tried.areApart || place == tried.order.getLast() ? PAUSE : SECOND / 10);
      }
    } catch (Violation violation) {
      // The manual names this rollback: a majority of old copies elects one of them.
      if (cluster.count(Directory.OLD_COPY) > 1
          && violation.getMessage().startsWith("leader completeness")) {
        return;
      }
      throw violation;
    }
    boolean hasMajority = cluster.count(Directory.INTACT) > 1;
    for (int place = 0; place < 3; place++) {
      SimulatedNode machine = cluster.machines.get(place);
      String value = read(machine);
      switch (tried.directories.get(place)) {
        case INTACT -> {
          assertThat(cluster.ours.safety().disk(machine.id()).holdsAllUpTo(cluster.committed))
              .isTrue();
          assertThat(machine.run().peering().expulsion()).isNotDone();
          assertThat(value).isIn("ours", hasMajority ? "ours" : null);
        }
        case OLD_COPY -> assertThat(value).isIn("ours", hasMajority ? "ours" : null);
        case OTHER_CLUSTER ->
            assertThat(value)
                .isEqualTo(cluster.count(Directory.OTHER_CLUSTER) > 1 ? "foreign" : null);
        case EMPTY -> checkEmpty(cluster, tried, machine, value);
        case OTHER_MEMBER -> assertThat(machine.running()).isFalse();
        case RAN_ALONE -> checkRanAlone(cluster, tried, place);
      }
    }
    if (hasMajority) {
      assertThat(submit(cluster.ours.anyLeader().orElseThrow(), "put a 1"))
          .isInstanceOf(Answer.Done.class);
    }
    if (hasMajority && !tried.rejoin && tried.directories.contains(Directory.EMPTY)) {
      startAgainWithRejoin(
          cluster.machines.get(tried.directories.indexOf(Directory.EMPTY)), tried.areApart);
    }
  }

  private static void startAgainWithRejoin(SimulatedNode refused, boolean usesEtcdCommand) {
    refused.stop();
    refused.directory().allowRejoin();
    if (usesEtcdCommand) {
      refused.options().useEtcdCommand();
    }
    refused.start();
    await(refused.world(), () -> !refused.lostDisk());
    assertThat(read(refused)).isEqualTo("ours");
  }

  /// A cluster of one runs on, unless both other members of one cluster claim its node.
  private static void checkRanAlone(MixedDirectories cluster, Case tried, int place) {
    List<Directory> others = tried.directories.subList(1, 3);
    boolean isClaimed =
        others.stream().allMatch(Directory::hasClusterData)
            && cluster.count(Directory.OTHER_CLUSTER) != 1;
    assertThat(cluster.machines.get(place).running())
        .isEqualTo(cluster.isAlone(place) && !isClaimed);
  }

  private static void checkEmpty(
      MixedDirectories cluster, Case tried, SimulatedNode machine, @Nullable String value) {
    if (tried.letsEmptyNodesFound()) {
      assertThat(machine.members().identity().isFounded()).isTrue();
      assertThat(value).isNotNull().isNotIn("old", "ours", "foreign", "alone");
    } else if (tried.rejoin && machine.world().anyLeader().isPresent()) {
      assertThat(value).isEqualTo(machine.world() == cluster.ours ? "ours" : "foreign");
      assertThat(machine.members().voters()).hasSize(3);
    } else {
      assertThat(value).isNull();
      assertThat(machine.world().safety().disk(machine.id()).last()).isEqualTo(EntryId.NONE);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void followerThatIsRolledBackUnderItsLeaderEndsAndCanRejoin(boolean hasSnapshots) {
    MixedDirectories cluster =
        new MixedDirectories(
            1, Origin.FOUNDED, Collections.nCopies(3, Directory.INTACT), hasSnapshots, false);
    World world = cluster.ours;
    cluster.machines.forEach(SimulatedNode::start);
    world.pass(PAUSE);
    SimulatedNode follower =
        cluster.machines.stream().filter(it -> !it.leads()).findFirst().orElseThrow();
    follower.stop();
    follower.directory().rollBack();
    follower.start();
    await(world, () -> !follower.running());

    follower.directory().allowRejoin();
    follower.start();
    await(world, () -> !follower.lostDisk());
    world.anyLeader().orElseThrow().stop();
    world.pass(PAUSE);
    assertThat(read(follower)).isEqualTo("ours");
  }

  /// A second world continues from copies of all disks, as a cluster does before its majority is
  /// rolled back. Then its third node meets the other two of the first world.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void nodeWithOtherEntriesThanTheMajorityEnds(boolean hasSnapshots) {
    MixedDirectories cluster =
        new MixedDirectories(
            1, Origin.FOUNDED, Collections.nCopies(3, Directory.INTACT), hasSnapshots, false);
    World world = cluster.ours;
    World before = world.neighbour(2, "node-");
    before.safety().continueFrom(world.safety());
    before.voters().forEach(id -> before.node(id).directory().cloneFrom(world.node(id)));
    before.machines().forEach(SimulatedNode::start);
    cluster.machines.stream().limit(2).forEach(SimulatedNode::start);
    world.pass(PAUSE);
    for (World each : List.of(before, world)) {
      assertThat(submit(each.anyLeader().orElseThrow(), "put a " + (each == world)))
          .isInstanceOf(Answer.Done.class);
    }
    before.machines().forEach(SimulatedNode::stop);

    SimulatedNode third = before.node(cluster.machines.getLast().id());
    before.reroute((_, address) -> address.equals(third.address()) ? third : world.at(address));
    world.reroute((_, address) -> address.equals(third.address()) ? third : world.at(address));
    third.start();
    await(world, () -> third.storage().contents().contains(DataDirectory.OUTDATED));

    assertThat(third.run().peering().expulsion().join().kind()).isEqualTo(RefusalKind.DIVERGED);
    assertThat(read(third)).isNull();
    assertThat(read(cluster.machines.getFirst())).isEqualTo("ours");
  }

  /// One node crashes at each disk operation of the founding, and returns after the others have had
  /// time to continue without it.
  @Test
  @LongRun
  void interruptedFoundingEndsInOneCluster() {
    for (int run = 0; run < 3 * 3 * 20; run++) {
      World world =
          new World(
              run / 60, MixedDirectories.config(3, false), RunObservers.none(), InjectedBug.NONE);
      world.limitFormats(FormatVersion.NEWEST);
      world.machines().stream().limit(run < 60 ? 2 : 3).forEach(SimulatedNode::start);
      SimulatedNode victim = world.machines().get(run % 3);
      victim.storage().crashAfter(1 + run / 3 % 20);
      world.pass(PAUSE);
      victim.crash();
      world.machines().forEach(SimulatedNode::start);
      world.pass(2 * PAUSE);
      assertThat(world.machines())
          .as("run %d", run)
          .allSatisfy(node -> {
            assertThat(read(node)).isNotNull();
            assertThat(node.members().identity()).isEqualTo(world.safety().members().identity());
          });
    }
  }
}
