package io.raftctl.lab.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import com.grack.nanojson.JsonWriter;
import io.raftctl.health.ClusterHealth;
import io.raftctl.health.HealthFinding;
import io.raftctl.health.LinkFailure;
import io.raftctl.health.NodeHealth;
import io.raftctl.lab.simulation.config.DiskConfig;
import io.raftctl.lab.simulation.config.FaultConfig;
import io.raftctl.lab.simulation.config.LinkConfig;
import io.raftctl.lab.simulation.config.NodeConfig;
import io.raftctl.lab.simulation.config.WorldConfig;
import io.raftctl.lab.simulation.observers.RunObservers;
import io.raftctl.lab.simulation.script.Action;
import io.raftctl.lab.simulation.world.InjectedBug;
import io.raftctl.lab.simulation.world.SimulatedNetwork;
import io.raftctl.lab.simulation.world.SimulatedNode;
import io.raftctl.lab.simulation.world.SimulatedServices;
import io.raftctl.node.Answer;
import io.raftctl.raft.NodeId;
import io.raftctl.service.Caller;
import io.raftctl.service.admin.HealthService;
import io.raftctl.service.admin.LocalMember;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.Result;
import io.raftctl.testing.Depth;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// After lasting faults, "writes work" is said exactly if a write commits.
class HealthSimulationTest {
  private static final long ROUND_MICROS = 4_000_000;
  private static final long WRITE_MICROS = 5_000_000;

  private enum Fault {
    KILL,
    PAUSE,
    ISOLATE,
    CUT_ONE_WAY,
    LOSE_LARGE_MESSAGES,
    HANG_DISK,
    FILL_DISK,
    FILL_HEAP,
    ALARM
  }

  private ScriptedWorld world;

  static LongStream seeds() {
    return LongStream.rangeClosed(1, Depth.count(60, 3_000));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void healthPredictsTheNextWrite(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    begin(seed, List.of(1, 3, 3, 4, 5, 5).get(random.nextInt(6)));
    assertThat(health().findings()).isEmpty();
    assertThat(health().quorum().failureTolerance()).isEqualTo((world.begun().size() - 1) / 2);

    List<String> faults = new ArrayList<>();
    for (int count = 0; count < 4; count++) {
      int tolerance = health().quorum().failureTolerance();
      Fault fault = Fault.values()[random.nextInt(Fault.values().length)];
      NodeId node = anyNode(random);
      faults.add(fault + " " + node);
      inject(fault, node, anyNode(random));
      settle();

      ClusterHealth health = health();
      String story = faults + " " + JsonWriter.string(health.json());
      boolean commits = writes();
      assertThat(health.quorum().writesWork()).as(story).isEqualTo(commits);
      assertThat(commits || !health.findings().isEmpty()).as("no cause: %s", story).isTrue();
      assertThat(commits || fault != Fault.KILL || tolerance == 0)
          .as("not tolerated: %s", story)
          .isTrue();
    }
  }

  @Test
  void followerThatGetsOnlyHeartbeatsDoesNotCount() {
    begin(1, 3);
    NodeId follower =
        world.begun().stream()
            .filter(id -> !world.cluster().node(id).leads())
            .findFirst()
            .orElseThrow();
    world.cluster().network().loseBulkTo(follower);
    settle();

    assertThat(health().quorum().summary()).endsWith("writes work, but no more nodes can fail.");
    assertThat(health().findings())
        .extracting(it -> it.kind().code() + " " + it.node())
        .containsExactly("stalled-follower " + follower);
  }

  @Test
  void alarmStopsWrites() {
    begin(1, 3);
    inject(Fault.ALARM, world.begun().getFirst(), world.begun().getLast());
    settle();
    assertThat(health().findings())
        .extracting(HealthFinding::kind)
        .containsExactly(HealthFinding.Kind.ALARM);
    assertThat(writes()).isFalse();
  }

  @Test
  void frequentElectionsAreForgottenAfterFiveMinutes() {
    begin(1, 3);
    for (int change = 0; change < 6; change++) {
      world.transfer(world.begun().get(change % 3));
      world.pass(1_000_000);
    }
    assertThat(health().findings())
        .extracting(HealthFinding::kind)
        .containsExactly(HealthFinding.Kind.FREQUENT_ELECTIONS);
    world.pass(300_000_000);
    assertThat(health().findings()).isEmpty();
  }

  private void begin(long seed, int nodes) {
    var config =
        new WorldConfig(
            nodes,
            0,
            LinkConfig.CALM,
            DiskConfig.CALM,
            NodeConfig.CALM,
            EnumSet.of(FaultConfig.CRASHES, FaultConfig.FULL_DISKS, FaultConfig.HANGING_DISKS));
    world = new ScriptedWorld(seed, config, RunObservers.none(), InjectedBug.NONE);
    world.cluster().useStore();
    world.begin();
    world.pass(ROUND_MICROS);
    assertThat(writes()).isTrue();
  }

  private NodeId anyNode(SplittableRandom random) {
    return world.begun().get(random.nextInt(world.begun().size()));
  }

  /// Some faults show only once a node has something to store, and again under the next leader.
  private void settle() {
    for (int round = 0; round < 3; round++) {
      var _ = writes();
      world.pass(ROUND_MICROS);
    }
  }

  private boolean writes() {
    List<Answer> answers = new ArrayList<>();
    byte[] command = "put k0 v".getBytes(UTF_8);
    running().forEach(node -> node.commands().submit(Caller.NODE, null, command, answers::add));
    return world.passUntil(
        () -> answers.stream().anyMatch(Answer.Done.class::isInstance), WRITE_MICROS);
  }

  private void inject(Fault fault, NodeId id, NodeId other) {
    SimulatedNetwork network = world.cluster().network();
    switch (fault) {
      case KILL -> world.perform(new Action.Kill(id));
      case PAUSE -> world.pause(id);
      case ISOLATE ->
          world.begun().stream()
              .filter(peer -> !peer.equals(id))
              .forEach(peer -> {
                network.cut(id, peer);
                network.cut(peer, id);
              });
      case CUT_ONE_WAY -> network.cut(id, other);
      case LOSE_LARGE_MESSAGES -> network.loseBulkTo(id);
      case HANG_DISK ->
          world.perform(new Action.Disk(id, new Action.DiskFault.Hang(3_600_000_000L)));
      case FILL_DISK -> world.perform(new Action.Disk(id, new Action.DiskFault.Full(0)));
      case FILL_HEAP -> world.perform(new Action.Memory(id, id.equals(other) ? 70 : 95));
      case ALARM ->
          running()
              .forEach(node -> {
                var _ = node.store().execute(Caller.NODE, new Request.Alarm(1, true), Result.class);
              });
    }
  }

  private Stream<SimulatedServices> running() {
    return world.cluster().machines().stream()
        .filter(node -> node.running() && !node.isPaused())
        .map(node -> node.run().services());
  }

  private ClusterHealth health() {
    SortedMap<String, String> members = new TreeMap<>();
    world
        .begun()
        .forEach(id -> members.put(id.value(), world.cluster().node(id).address().toString()));
    return new ClusterHealth(
        members, running().map(node -> measure(node.tokens().served())).toList());
  }

  /// The simulated network has no connections, so their failures are noted here as the transport
  /// would.
  private NodeHealth measure(LocalMember node) {
    for (NodeId peer : world.begun()) {
      SimulatedNode machine = world.cluster().node(peer);
      if (!machine.running()
          || machine.isPaused()
          || world.cluster().network().cutFrom(node.id()).contains(peer)) {
        node.traffic().linkFailed(peer, LinkFailure.NO_ANSWER);
      }
    }
    return new HealthService(
            node, _ -> completedFuture(Optional.empty()), Long.MAX_VALUE, () -> 0, List::of)
        .own();
  }
}
