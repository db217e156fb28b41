package io.raftctl.lab.simulation.world;

import static io.raftctl.lab.simulation.world.MixedDirectories.SECOND;
import static io.raftctl.lab.simulation.world.MixedDirectories.await;
import static io.raftctl.lab.simulation.world.MixedDirectories.submit;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.ErrorCode;
import io.raftctl.lab.simulation.observers.RunObservers;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.service.Caller;
import io.raftctl.service.ClientApi;
import io.raftctl.service.store.StoreService;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.Result;
import io.raftctl.testing.CpuBound;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/// A follower forwards a put without a session, and the leader never answers.
@CpuBound
class ForwardedWritesSimulationTest {
  private static final Bytes KEY = Bytes.wrap("forwarded".getBytes(UTF_8));

  private World world;
  private SimulatedNode leader;
  private SimulatedNode follower;
  private SimulatedNode third;

  private void start() {
    world = new World(1, MixedDirectories.config(3, true), RunObservers.none(), InjectedBug.NONE);
    world.useStore();
    for (SimulatedNode node : world.machines()) {
      node.limitFormats(FormatVersion.NEWEST);
      node.start();
    }
    await(world, () -> world.anyLeader().isPresent());
    world.pass(5 * SECOND);
    leader = world.anyLeader().orElseThrow();
    var others = world.machines().stream().filter(node -> node != leader).toList();
    follower = others.getFirst();
    third = others.getLast();
  }

  private CompletableFuture<Result.Put> put() {
    Caller client = SimulatedServices.caller(ClientApi.ETCD, Duration.ofSeconds(20));
    return store(follower).execute(client, Request.Put.of(KEY, KEY), Result.Put.class);
  }

  private static StoreService store(SimulatedNode node) {
    return node.run().services().store();
  }

  private static KeyValue stored(SimulatedNode node) {
    return store(node).localKeys().get(KEY);
  }

  private void assertAppliedOnce(CompletableFuture<Result.Put> put) {
    await(world, put::isDone);
    world.pass(10 * SECOND);
    assertThat(stored(follower).version()).isEqualTo(1);
    assertThat(put.join().revision()).isEqualTo(stored(follower).modRevision());
  }

  private void assertUnknownAndAppliedOnce(CompletableFuture<Result.Put> put) {
    await(world, put::isDone);
    world.pass(10 * SECOND);
    assertThat(stored(follower).version()).isEqualTo(1);
    assertThat(SimulatedServices.problem(put.exceptionNow()).code())
        .isEqualTo(ErrorCode.INDETERMINATE);
  }

  private void transfer(SimulatedNode from, SimulatedNode to) {
    from.transfer(to.id());
    await(world, to::leads);
    world.pass(SECOND / 50);
  }

  @Test
  void writeThatTheLeaderNeverGotIsRetried() {
    start();

    var put = put();
    leader.crash();

    assertAppliedOnce(put);
  }

  @Test
  void committedWriteIsAnsweredFromTheOwnLog() {
    start();

    var put = put();
    await(world, () -> stored(leader) != null);
    leader.crash();

    assertAppliedOnce(put);
  }

  @Test
  void committedWriteIsAnsweredAfterAReset() {
    start();

    var put = put();
    await(world, () -> stored(leader) != null);
    world.network().reset(follower.id());

    assertAppliedOnce(put);
  }

  @Test
  void writeThatIsLostInAResetFailsWithinASecond() {
    start();
    world.network().cut(follower.id(), leader.id());
    var put = put();
    world.pass(SECOND / 20);
    world.network().healAll();

    world.network().reset(follower.id());
    world.pass(SECOND);

    assertThat(put).isCompletedExceptionally();
    assertThat(SimulatedServices.problem(put.exceptionNow()).code())
        .isEqualTo(ErrorCode.INDETERMINATE);
    assertThat(leader.leads()).isTrue();
    assertThat(stored(leader)).isNull();
  }

  @Test
  void writeThatArrivesAfterAResetIsNotSentAgain() {
    start();
    world.network().delay(follower.id(), SECOND);
    var put = put();
    world.network().delay(follower.id(), 0);

    world.network().reset(follower.id());

    assertUnknownAndAppliedOnce(put);
  }

  @Test
  void writeIsRetriedIfTheLeaderFailsAfterAReset() {
    start();

    var put = put();
    world.network().reset(leader.id());
    leader.crash();

    assertAppliedOnce(put);
  }

  @Test
  void writeThatArrivesInALaterTermOfTheSameLeaderIsRefused() {
    start();
    world.network().cut(leader.id(), follower.id());
    world.network().cut(third.id(), follower.id());
    transfer(leader, third);
    transfer(third, leader);
    assertThat(follower.raft().leader()).isEqualTo(leader.id());
    assertThat(follower.raft().term()).isLessThan(leader.raft().term());

    var put = put();
    world.pass(SECOND / 20);
    world.network().healAll();

    assertAppliedOnce(put);
  }

  @Test
  void writeThatMayBeInASnapshotIsNotRetried() {
    start();
    long known = follower.raft().last().index();

    var put = put();
    world.network().cut(leader.id(), follower.id());
    world.network().cut(third.id(), follower.id());
    await(world, () -> stored(leader) != null);
    while (third.run().served.status().log().firstIndex() <= known + 2) {
      submit(leader, "put filler " + "x".repeat(200));
    }
    transfer(leader, third);
    world.network().healAll();
    await(world, () -> stored(follower) != null);
    submit(third, "put filler x");

    assertUnknownAndAppliedOnce(put);
  }
}
