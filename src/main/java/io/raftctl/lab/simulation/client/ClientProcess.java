package io.raftctl.lab.simulation.client;

import io.raftctl.api.Address;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.Problem;
import io.raftctl.api.status.NodeReport;
import io.raftctl.client.ClientSession;
import io.raftctl.client.logic.Failure;
import io.raftctl.client.logic.LeaderSearch;
import io.raftctl.client.logic.Retries;
import io.raftctl.lab.simulation.world.NodeRun;
import io.raftctl.lab.simulation.world.SimulatedNode;
import io.raftctl.lab.simulation.world.SimulatedServices;
import io.raftctl.lab.simulation.world.World;
import io.raftctl.raft.NodeId;
import io.raftctl.service.Caller;
import io.raftctl.service.ClientApi;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A process with a client of the store. It carries requests to nodes, and performs the steps that
/// the production [Retries] and [LeaderSearch] decide.
///
/// Half of the processes run beside a node, and so are cut off together with it. The clock of a
/// process is exact.
final class ClientProcess {
  private static final long DELAY_MICROS_MAX = 2_000;

  /// Most requests are small. A large one needs up to half of a node's share for requests.
  private static final int LARGE_ONE_IN = 8;

  private static final long SMALL_BYTES = 1 << 10;
  private static final long LARGE_BYTES_MAX = 128 << 10;

  static final Failure REFUSED = new Failure(Problem.unavailable("connection refused", ""), false);

  private static final Failure SILENT =
      new Failure(new Problem(ErrorCode.INDETERMINATE, "no answer in time", ""), false);

  /// One attempt at one node, which calls one of the two callbacks within the limit.
  interface Call<A> {
    void to(SimulatedNode node, Duration limit, Consumer<A> done, Consumer<Failure> failed);
  }

  final RandomGenerator random;

  /// The time limit of a call with all its attempts.
  final Duration timeout;

  private final World world;
  private final ClientSession session;

  /// The node beside which the process runs, or null.
  private final @Nullable NodeId neighbor;

  /// The arrival time of the last request. Requests arrive in their order.
  private long arrivesMicros;

  ClientProcess(World world, RandomGenerator random) {
    this.world = world;
    this.random = random;
    this.session = new ClientSession(world.nextSession());
    this.neighbor = random.nextBoolean() ? anyNode().id() : null;
    this.timeout = Duration.ofSeconds(1 + random.nextInt(5));
  }

  long nanos() {
    return 1_000 * world.nowMicros();
  }

  void after(Duration delay, Runnable action) {
    world.after(Math.max(0, delay.toNanos() / 1_000), action);
  }

  ClientSession session() {
    return session;
  }

  /// A random node, which runs if any does.
  SimulatedNode anyNode() {
    List<SimulatedNode> running = world.machines().stream().filter(SimulatedNode::running).toList();
    List<SimulatedNode> choice = running.isEmpty() ? world.machines() : running;
    return choice.get(random.nextInt(choice.size()));
  }

  /// Whether messages get to a node and back.
  boolean reaches(SimulatedNode node) {
    return neighbor == null || world.network().areLinked(neighbor, node.id());
  }

  /// The status with which a node answers now; null if it does not answer.
  private @Nullable NodeReport status(SimulatedNode node) {
    return reaches(node) ? node.report(new TreeSet<>()) : null;
  }

  /// The answering node with the highest commit index; null if none answers.
  ///
  /// @param avoided nodes to choose only if no other one answers
  @Nullable SimulatedNode furthest(List<Address> avoided) {
    SimulatedNode furthest = null;
    long most = Long.MIN_VALUE;
    for (SimulatedNode node : world.machines()) {
      NodeReport status = status(node);
      if (status != null) {
        long rank = avoided.contains(node.address()) ? -1 : status.commitIndex();
        furthest = rank > most ? node : furthest;
        most = Math.max(most, rank);
      }
    }
    return furthest;
  }

  private long delayMicros() {
    return 1 + random.nextLong(DELAY_MICROS_MAX);
  }

  /// Runs an action at a node, after the earlier ones of this process.
  void deliver(NodeRun run, Runnable action) {
    arrivesMicros = Math.max(arrivesMicros, world.nowMicros() + delayMicros());
    run.plan(arrivesMicros - world.nowMicros(), action);
  }

  /// A call that consists of one request to the services of a node.
  ///
  /// @param request gets a caller with the node's part of the time limit
  <A> Call<A> request(
      ClientApi api, BiFunction<SimulatedServices, Caller, CompletableFuture<A>> request) {
    long bytes = random.nextInt(LARGE_ONE_IN) > 0 ? SMALL_BYTES : random.nextLong(LARGE_BYTES_MAX);
    return (node, limit, done, failed) -> {
      Consumer<Runnable> end = firstOnly();
      Consumer<Runnable> back =
          reply -> {
            if (reaches(node)) {
              world.after(delayMicros(), () -> end.accept(reply));
            }
          };
      after(limit, () -> end.accept(() -> failed.accept(SILENT)));
      NodeRun run = node.run();
      if (run == null) {
        back.accept(() -> failed.accept(REFUSED));
      } else if (reaches(node)) {
        Caller caller = SimulatedServices.caller(api, limit.multipliedBy(3).dividedBy(4));
        deliver(
            run,
            () ->
                run.services()
                    .answer(
                        bytes,
                        caller,
                        request,
                        answer -> back.accept(() -> done.accept(answer)),
                        no -> back.accept(() -> failed.accept(new Failure(no.problem(), true)))));
      }
    };
  }

  /// Runs the first action that it gets, and ignores later ones.
  private static Consumer<Runnable> firstOnly() {
    boolean[] hasRun = new boolean[1];
    return action -> {
      if (!hasRun[0]) {
        hasRun[0] = true;
        action.run();
      }
    };
  }

  /// Finds the leader and calls it, and repeats this until the call is answered or given up.
  <A> void callLeader(Retries.Kind kind, Call<A> call, Consumer<A> done, Consumer<Problem> failed) {
    Retries retries = new Retries(kind, timeout, nanos() + timeout.toNanos(), 0);
    perform(retries.begin(null, nanos()), retries, call, done, failed);
  }

  /// Performs one step of a call to the leader, and plans the next one.
  private <A> void perform(
      Retries.Step step,
      Retries retries,
      Call<A> call,
      Consumer<A> done,
      Consumer<Problem> failed) {
    Consumer<Retries.Step> next = it -> perform(it, retries, call, done, failed);
    switch (step) {
      case Retries.Search(String cluster) ->
          search(cluster, result -> next.accept(retries.searched(result, nanos())));
      case Retries.Send(LeaderSearch.Found to, long deadlineNanos) -> {
        session.learn(to.commitIndex());
        SimulatedNode node = world.at(to.node());
        if (node == null) { // It has moved.
          next.accept(retries.failed(REFUSED, nanos()));
        } else {
          Duration limit = Duration.ofNanos(deadlineNanos - nanos());
          call.to(node, limit, done, failure -> next.accept(retries.failed(failure, nanos())));
        }
      }
      case Retries.Pause(Duration time) -> after(time, () -> next.accept(retries.paused(nanos())));
      case Retries.GiveUp(Problem problem) -> failed.accept(problem);
    }
  }

  /// Asks all nodes for their status. They answer in a random order, at the same time.
  void search(String cluster, Consumer<LeaderSearch.Result> done) {
    List<SimulatedNode> rest = new ArrayList<>(world.machines());
    LeaderSearch search =
        new LeaderSearch(rest.stream().map(SimulatedNode::address).toList(), cluster);
    while (!search.isOver() && !rest.isEmpty()) {
      SimulatedNode node = rest.remove(random.nextInt(rest.size()));
      NodeReport status = status(node);
      if (status != null) {
        search.answered(node.address(), status);
      } else if (reaches(node) && !node.running()) {
        search.failed(REFUSED);
      }
    }
    Duration wait = search.isOver() ? Duration.ZERO : search.waitMax();
    after(wait.plusNanos(2_000 * delayMicros()), () -> done.accept(search.result()));
  }
}
