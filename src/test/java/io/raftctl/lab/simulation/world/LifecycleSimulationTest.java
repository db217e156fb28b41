package io.raftctl.lab.simulation.world;

import static io.raftctl.lab.simulation.world.MixedDirectories.SECOND;
import static io.raftctl.lab.simulation.world.MixedDirectories.await;
import static io.raftctl.lab.simulation.world.MixedDirectories.read;
import static io.raftctl.lab.simulation.world.MixedDirectories.submit;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.lab.simulation.client.SimulatedStranger;
import io.raftctl.lab.simulation.config.WorldConfig;
import io.raftctl.lab.simulation.observers.RunObservers;
import io.raftctl.lab.simulation.script.Action.DiskFault;
import io.raftctl.lab.simulation.world.MixedDirectories.Directory;
import io.raftctl.lab.simulation.world.MixedDirectories.Origin;
import io.raftctl.node.Answer;
import io.raftctl.node.Cancellation;
import io.raftctl.node.Lifecycle;
import io.raftctl.node.Readiness;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.service.Caller;
import io.raftctl.service.ClientApi;
import io.raftctl.service.admin.MemberRequest;
import io.raftctl.service.admin.MemberService;
import io.raftctl.statemachine.access.UserChange;
import io.raftctl.statemachine.access.UserTable;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.Result;
import io.raftctl.testing.CpuBound;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The rules for a node's start and end, each in one simulated story.
@CpuBound
class LifecycleSimulationTest {
  private static final long PAUSE = 5 * SECOND;

  private MixedDirectories cluster;
  private World world;

  private void start(Origin origin) {
    cluster =
        new MixedDirectories(1, origin, Collections.nCopies(3, Directory.INTACT), false, false);
    world = cluster.ours;
    world.useStore();
    world.machines().forEach(SimulatedNode::start);
    awaitReady(world.machines());
  }

  private SimulatedNode node(int id) {
    return cluster.machines.get(id - 1);
  }

  private SimulatedNode leader() {
    await(world, () -> world.anyLeader().isPresent());
    return world.anyLeader().orElseThrow();
  }

  private SimulatedNode follower() {
    SimulatedNode leader = leader();
    return world.machines().stream().filter(node -> node != leader).findFirst().orElseThrow();
  }

  private static Lifecycle.State state(SimulatedNode node) {
    return node.run().served.lifecycle().state();
  }

  private static boolean isReady(SimulatedNode node) {
    return node.running() && Readiness.isReady(node.run().served);
  }

  private void awaitReady(List<SimulatedNode> nodes) {
    await(world, () -> nodes.stream().allMatch(LifecycleSimulationTest::isReady));
  }

  private static boolean takesClients(SimulatedNode node) {
    return node.run().services().assembled().takesClients().isDone();
  }

  private void loseDisk(SimulatedNode node) {
    node.stop();
    node.directory().empty();
  }

  /// Writes so much that a node needs several messages to catch up.
  private void writeLongLog() {
    for (int count = 0; count < 6; count++) {
      submit(leader(), "put filler " + "x".repeat(500_000));
    }
  }

  private <T> T complete(CompletableFuture<T> request) {
    await(world, request::isDone);
    return request.join();
  }

  private void changeMembers(Map<String, String> add, List<String> promote, List<String> remove) {
    MemberRequest request = MemberRequest.of(add, promote, remove, false);
    await(
        world,
        () -> {
          MemberService members = leader().run().services().assembled().members();
          return complete(members.attempt(request, Duration.ofSeconds(5), Cancellation.NEVER))
              instanceof Answer.Done;
        });
  }

  @Test
  void rejoiningNodePassesThroughItsStatesAndIsReadyOnlyAsAVoter() {
    start(Origin.FOUNDED);
    writeLongLog();
    SimulatedNode lost = follower();
    loseDisk(lost);
    lost.directory().allowRejoin();
    lost.start();
    SequencedSet<Lifecycle.State> states = new LinkedHashSet<>();

    await(
        world,
        () -> {
          states.add(state(lost));
          assertThat(takesClients(lost)).isEqualTo(isReady(lost));
          return isReady(lost);
        });

    assertThat(states)
        .containsSubsequence(
            Lifecycle.State.EMPTY,
            Lifecycle.State.INITIALIZING,
            Lifecycle.State.AWAITING_VOTE,
            Lifecycle.State.SERVING);
    assertThat(world.safety().members().voters()).contains(lost.id());
  }

  @Test
  void nodeIsNotReadyWhileItsLogHangs() {
    start(Origin.FOUNDED);
    SimulatedNode hanging = follower();
    Bytes key = Bytes.wrap(new byte[1]);
    Caller client = SimulatedServices.caller(ClientApi.ETCD, Duration.ofSeconds(20));
    var _ =
        leader().run().services().store().execute(client, Request.Put.of(key, key), Result.class);
    await(world, () -> hanging.run().served.counters().syncRunsFor().isPositive());

    hanging.disk().inject(new DiskFault.Hang(2 * PAUSE));
    world.pass(PAUSE);

    assertThat(Readiness.obstacle(hanging.run().served).orElseThrow()).contains("for its disk");
    awaitReady(List.of(hanging));
  }

  @Test
  void stoppingNodeIsNeverReadyAgain() {
    start(Origin.FOUNDED);
    SimulatedNode stopping = follower();

    stopping.run().served.beginStop();

    assertThat(isReady(stopping)).isFalse();
    assertThat(read(stopping)).isEqualTo("ours");
    assertThat(isReady(stopping)).isFalse();
  }

  @Test
  void nodeWithoutAQuorumTakesClientsAfterAWhile() {
    start(Origin.FOUNDED);
    world.machines().forEach(SimulatedNode::stop);

    node(1).start();

    world.pass(SECOND);
    assertThat(takesClients(node(1))).isFalse();
    world.pass(PAUSE);
    assertThat(takesClients(node(1))).isTrue();
    assertThat(state(node(1))).isEqualTo(Lifecycle.State.CATCHING_UP);
  }

  @ParameterizedTest
  @ValueSource(strings = {"never", "with some entries", "once it is ready"})
  void emptyNodeShowsNoDataWhileItReceivesTheLogFromBeforeAuth(String restart) {
    start(Origin.FOUNDED);
    writeLongLog();
    for (UserChange change :
        List.of(
            new UserChange(UserChange.Kind.USER_ADD, UserTable.ROOT),
            new UserChange(UserChange.Kind.USER_GRANT_ROLE, UserTable.ROOT)
                .withRole(UserTable.ROOT),
            new UserChange(UserChange.Kind.AUTH_ENABLE, "").withSecret("key"))) {
      SimulatedServices services = leader().run().services();
      complete(services.reply(done -> services.commands().submit(Caller.NODE, change, done)));
    }
    SimulatedStranger stranger = new SimulatedStranger(world);
    SimulatedNode lost = follower();
    loseDisk(lost);
    lost.directory().allowRejoin();
    lost.start();
    if (!restart.equals("never")) {
      await(world, () -> lost.appliedIndex() > 1);
      if (restart.equals("once it is ready")) {
        await(world, () -> isReady(lost));
      }
      lost.stop();
      lost.deleteAccessCopy(); // A real node writes it a little later.
      lost.start();
    }

    long deadline = world.nowMicros() + PAUSE;
    while (!isReady(lost) && world.nowMicros() < deadline) {
      stranger.ask(lost);
      world.pass(1_000);
    }

    world.pass(PAUSE);
    assertThat(read(lost)).isEqualTo("ours");
  }

  @Test
  void emptyMajorityWaitsForTheLastNode() {
    cluster =
        new MixedDirectories(
            1,
            Origin.FOUNDED,
            List.of(Directory.EMPTY, Directory.EMPTY, Directory.INTACT),
            false,
            false);
    cluster.start(0);
    cluster.start(1);
    cluster.ours.pass(4 * PAUSE);

    for (SimulatedNode empty : List.of(node(1), node(2))) {
      assertThat(empty.raft().term()).isZero();
      assertThat(empty.run().peering().conflicts())
          .singleElement()
          .asString()
          .contains("waits for node 3");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void firstNodeOfAGrownClusterFoundsNoClusterAfterALostDisk(boolean mayRejoin) {
    start(Origin.GROWN);
    loseDisk(node(1));
    if (!mayRejoin) {
      node(1).start();
      await(world, () -> !node(1).running());
    }

    node(1).directory().allowRejoin();
    node(1).start();

    awaitReady(List.of(node(1)));
    assertThat(read(node(1))).isEqualTo("ours");
  }

  @Test
  void firstNodeWithRejoinListensBeforeItFoundsACluster() {
    start(Origin.GROWN);
    world.machines().forEach(SimulatedNode::stop);
    node(1).directory().empty();
    node(1).directory().allowRejoin();

    node(1).start();
    world.pass(3 * SECOND / 2);
    node(2).start();
    node(3).start();

    awaitReady(world.machines());
    assertThat(read(node(1))).isEqualTo("ours");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void secondClusterEndsOnceBothOtherMembersCallItsNode(boolean restartsMeanwhile) {
    start(Origin.GROWN);
    world.machines().forEach(SimulatedNode::stop);
    World second = world.neighbour(2, "node-");
    SimulatedNode founder = second.machines().getFirst();
    cluster.machines.set(0, founder);
    second.reroute((from, address) -> world.route(from, address));
    founder.start();
    await(world, founder::leads);
    assertThat(submit(founder, "put who second")).isInstanceOf(Answer.Done.class);
    if (restartsMeanwhile) {
      founder.stop();
      founder.start();
    }

    node(2).start();
    world.pass(3 * PAUSE);
    assertThat(read(founder)).as("one member ends no cluster").isEqualTo("second");
    node(3).start();
    await(world, () -> !founder.running());
    founder.start();
    assertThat(founder.running()).as("each later start is refused").isFalse();

    SimulatedNode member = world.machines().getFirst();
    cluster.machines.set(0, member);
    member.mount(founder.storage(), founder.incarnation());
    member.directory().allowRejoin();
    member.start();
    awaitReady(world.machines());
    assertThat(read(member)).isEqualTo("ours");
  }

  @Test
  void establishedClusterOfOneSurvivesTheCallsOfAClusterWithOtherFounders() {
    start(Origin.FOUNDED);
    world.machines().forEach(SimulatedNode::stop);
    World own = world.neighbour(2, "node-");
    SimulatedNode alone = own.machines().getFirst();
    alone.options().setPeers(new TreeMap<>());
    alone.start();
    await(world, alone::leads);
    submit(alone, "put who alone");
    alone.stop();
    cluster.machines.set(0, alone);

    cluster.machines.forEach(SimulatedNode::start);

    world.pass(3 * PAUSE);
    assertThat(read(alone)).isEqualTo("alone");
  }

  /// The steps are those of etcd: the member is removed, and added under a new id.
  @Test
  void refusedStartDoesNotBindTheDirectory() {
    WorldConfig three = MixedDirectories.config(3, false);
    world =
        new World(
            1,
            new WorldConfig(3, 1, three.links(), three.disks(), three.core(), three.faults()),
            RunObservers.none(),
            InjectedBug.NONE);
    world.useStore();
    List<SimulatedNode> founders = world.machines().subList(0, 3);
    world.limitFormats(FormatVersion.NEWEST);
    founders.forEach(SimulatedNode::start);
    awaitReady(founders);
    SimulatedNode lost = founders.getLast();
    loseDisk(lost);
    lost.options().useEtcdCommand();
    lost.start();
    await(world, () -> lost.run().services().assembled().expulsion().isDone());
    lost.stop();
    SimulatedNode added = world.machines().getLast();
    changeMembers(Map.of(), List.of(), List.of("3"));
    changeMembers(Map.of("4", added.address().toString()), List.of(), List.of());
    world.pass(SECOND);

    added.mount(lost.storage(), lost.incarnation());
    added.options().useEtcdCommand();
    MixedDirectories.startOrJoin(added);

    awaitReady(List.of(added));
  }

  @Test
  void diskThatWasLostBeforeTheUpgradeCanRejoinAfterIt() {
    cluster =
        new MixedDirectories(
            1,
            Origin.UPGRADED,
            List.of(Directory.INTACT, Directory.INTACT, Directory.EMPTY),
            false,
            true);
    world = cluster.ours;

    cluster.machines.forEach(SimulatedNode::start);

    await(world, () -> !node(3).lostDisk());
    assertThat(read(node(3))).isEqualTo("ours");
  }

  @ParameterizedTest
  @CsvSource({"true, true", "true, false", "false, true", "false, false"})
  void removedNodeReturnsOnceItIsAddedAgain(boolean wasLeader, boolean keepsDirectory) {
    start(Origin.FOUNDED);
    SimulatedNode removed = wasLeader ? leader() : follower();
    List<String> id = List.of(removed.id().value());
    changeMembers(Map.of(), List.of(), id);
    await(world, () -> state(removed) == Lifecycle.State.STOPPING);
    removed.stop();
    if (!keepsDirectory) {
      removed.directory().empty();
    }
    writeLongLog();

    changeMembers(Map.of(id.getFirst(), removed.address().toString()), List.of(), List.of());
    removed.start();
    awaitReady(List.of(removed));
    changeMembers(Map.of(), id, List.of());

    world.pass(SECOND);
    SimulatedNode other =
        world.machines().stream().filter(node -> node != removed).findFirst().orElseThrow();
    other.stop();
    world.pass(PAUSE);
    assertThat(read(removed)).as("its vote counts").isEqualTo("ours");
  }

  @Test
  void nodeEndsSoonAfterItsDirectoryWasDeleted() {
    start(Origin.FOUNDED);
    SimulatedNode leader = leader();

    leader.directory().delete();

    world.pass(2 * SECOND);
    assertThat(leader.running()).isFalse();
  }
}
