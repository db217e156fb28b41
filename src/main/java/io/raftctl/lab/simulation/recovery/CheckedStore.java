package io.raftctl.lab.simulation.recovery;

import io.raftctl.api.EtcdError;
import io.raftctl.lab.simulation.disk.SimulatedDisk;
import io.raftctl.lab.simulation.invariants.Violation;
import io.raftctl.lab.simulation.world.NodeRun;
import io.raftctl.lab.simulation.world.SimulatedNode;
import io.raftctl.lab.simulation.world.SimulatedServices;
import io.raftctl.lab.simulation.world.World;
import io.raftctl.node.Node;
import io.raftctl.raft.Raft;
import io.raftctl.service.Caller;
import io.raftctl.service.ClientApi;
import io.raftctl.service.RequestException;
import io.raftctl.storage.values.ValueFiles;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.Result;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A client that lets time pass until each of its requests is done, and knows the values that it
/// has written.
final class CheckedStore {
  static final int VALUE_BYTES = 500;

  /// The longest time for any request, and for the members to agree.
  private static final long BOUND_MICROS = 120_000_000;

  private static final long PAUSE_MICROS = 50_000;
  private static final Caller CLIENT =
      SimulatedServices.caller(ClientApi.HTTP, Duration.ofSeconds(5));

  private final World world;
  private final RandomGenerator random;
  private final List<SimulatedNode> members;
  private final NavigableMap<Bytes, Bytes> written = new TreeMap<>();
  private long revision;
  private int values;

  /// A member that stays down. All others restart after a crash.
  private @Nullable SimulatedNode absent;

  CheckedStore(World world, RandomGenerator random) {
    this.world = world;
    this.random = random;
    this.members =
        world.safety().members().members().stream()
            .map(world::node)
            .filter(node -> !node.directory().isExcluded() || followsLeader(node))
            .toList();
    world.useStore();
  }

  /// A node stays a member after a rollback that has cost it no acknowledged entry.
  private static boolean followsLeader(SimulatedNode node) {
    Raft raft = node.raft();
    return raft != null
        && raft.leader() != null
        && raft.identity().isRecorded()
        && !raft.identity().isRolledBack();
  }

  List<SimulatedNode> members() {
    return members;
  }

  SimulatedNode anyMember() {
    return members.get(random.nextInt(members.size()));
  }

  /// Whether the other members have a quorum without this one, and without one that stays down.
  boolean canSpare(SimulatedNode spared) {
    return world
        .safety()
        .members()
        .hasQuorum(id ->
            !id.equals(spared.id())
                && members.contains(world.node(id))
                && !world.node(id).equals(absent));
  }

  /// Crashes a member, which stays down until [#requireAgreement].
  void takeDown(SimulatedNode member) {
    absent = member;
    member.crash();
  }

  /// Takes the leader down, if the others can elect a new one.
  void failOver() {
    SimulatedNode leader = leader();
    if (canSpare(leader)) {
      takeDown(leader);
    }
  }

  SimulatedNode leader() {
    await("no member leads", () -> members.stream().anyMatch(SimulatedNode::leads));
    return members.stream().filter(SimulatedNode::leads).findFirst().orElseThrow();
  }

  NavigableMap<Bytes, Bytes> written() {
    return written;
  }

  static Bytes key(int number) {
    return Bytes.of("x" + number);
  }

  /// Each attempt has a value of its own.
  private Request.Put newPut(int number) {
    Bytes value = Bytes.of((++values + ";").repeat(VALUE_BYTES).substring(0, VALUE_BYTES));
    written.put(key(number), value);
    return Request.Put.of(key(number), value);
  }

  /// Writes a new value, and returns it.
  Bytes put(int number) {
    var _ = execute(() -> newPut(number), null);
    return Objects.requireNonNull(written.get(key(number)));
  }

  /// @return false if the disks are full. The key may exist anyway, because of an earlier attempt
  boolean putUnlessFull(int number) {
    return execute(() -> newPut(number), EtcdError.NO_SPACE) != null;
  }

  /// Writes a new value with a command that no node can apply without the old one.
  void compareAndPut(int number) {

    var exists =
        new Request.Compare(
            KeyRange.key(key(number)),
            Request.Target.VALUE,
            Request.Relation.GREATER,
            0,
            Bytes.of("0"));
    var _ =
        execute(() -> new Request.Txn(List.of(exists), List.of(newPut(number)), List.of()), null);
  }

  void delete(KeyRange keys, boolean returnsValues) {
    var _ = execute(() -> new Request.DeleteRange(keys, returnsValues), null);
    written.keySet().removeIf(keys::contains);
  }

  void compact() {
    long newest = revision;
    var _ = execute(() -> new Request.Compact(newest), EtcdError.COMPACTED);
  }

  @Nullable KeyValue get(Bytes key) {
    List<KeyValue> pairs = ((Result.Range) execute(Request.Range.of(KeyRange.key(key)))).pairs();
    return pairs.isEmpty() ? null : pairs.getFirst();
  }

  Result execute(Request request) {
    return Objects.requireNonNull(execute(() -> request, null));
  }

  /// Retries a request until it is done. Returns null if it gets the expected refusal.
  private @Nullable Result execute(Supplier<Request> attempts, @Nullable EtcdError expected) {
    long deadline = world.nowMicros() + BOUND_MICROS;
    while (true) {
      Request request = attempts.get();
      CompletableFuture<Result> result =
          call(
              leader(),
              (services, caller) -> services.store().execute(caller, request, Result.class));
      if (result.state() == Future.State.SUCCESS) {
        revision = result.resultNow().revision();
        return result.resultNow();
      }
      RequestException problem = SimulatedServices.problem(result.exceptionNow());
      if (expected != null && problem.problem().etcdError() == expected) {
        return null;
      }
      pause(deadline, "a write fails with '" + problem.message() + "'");
    }
  }

  /// The completed result of one attempt.
  <A> CompletableFuture<A> call(
      SimulatedNode node, BiFunction<SimulatedServices, Caller, CompletableFuture<A>> request) {
    NodeRun run = Objects.requireNonNull(node.run());
    CompletableFuture<A> result = new CompletableFuture<>();
    run.services()
        .answer(VALUE_BYTES, CLIENT, request, result::complete, result::completeExceptionally);
    long deadline = world.nowMicros() + BOUND_MICROS;
    while (!result.isDone() && node.isCurrent(run) && world.runNext(deadline)) {
      // Each call runs one event.
    }
    result.completeExceptionally(new RequestException(EtcdError.CONNECTION_LOST));
    return result;
  }

  /// Defragments all members.
  void defragment() {
    requireAgreement();
    for (SimulatedNode member : members) {
      var done = call(member, (services, caller) -> services.store().defragment(caller));
      Violation.unless(
          !done.isCompletedExceptionally(), "liveness: node %s cannot defragment", member.id());
    }
  }

  /// Requires that each member returns all values, has free space, and knows no corruption.
  void requireAgreement() {
    absent = null;
    for (SimulatedNode member : members) {
      await("node " + member.id() + " has not recovered", () -> hasRecovered(member));
    }
  }

  private boolean hasRecovered(SimulatedNode member) {
    NodeRun run = member.run();
    if (run == null
        || !canRead(member, Request.Range.of(KeyRange.prefix(Bytes.of("x"))), written)) {
      return false;
    }
    Node node = run.services().commands().node();
    return node.corruption().isEmpty() && !node.status().obstacles().diskFull();
  }

  /// Whether a member answers a read now. If so, it must return these values.
  private boolean canRead(SimulatedNode member, Request.Range request, Map<Bytes, Bytes> expected) {
    if (member.run() == null) {
      return false;
    }
    CompletableFuture<Result.Range> read =
        call(
            member,
            (services, caller) ->
                services
                    .store()
                    .execute(caller, request, Result.Range.class)
                    .thenApply(range -> (Result.Range) range.loaded()));
    if (read.isCompletedExceptionally()) {
      return false;
    }
    Map<Bytes, Bytes> found = new TreeMap<>();
    read.resultNow().pairs().forEach(pair -> found.put(pair.key(), pair.value()));
    Violation.unless(
        found.equals(expected),
        "durability: node %s returns other values than were written for %s",
        member.id(),
        Stream.concat(found.keySet().stream(), expected.keySet().stream())
            .filter(key -> !Objects.equals(found.get(key), expected.get(key)))
            .distinct()
            .toList());
    return true;
  }

  void await(String failure, BooleanSupplier condition) {
    long deadline = world.nowMicros() + BOUND_MICROS;
    while (!condition.getAsBoolean()) {
      pause(deadline, failure);
    }
  }

  private void pause(long deadline, String failure) {
    if (world.nowMicros() >= deadline) {
      throw new Violation(
          "liveness: %s after %d s: %s"
              .formatted(
                  failure,
                  BOUND_MICROS / 1_000_000,
                  members.stream().map(CheckedStore::describe).toList()));
    }
    members.stream().filter(member -> !member.equals(absent)).forEach(SimulatedNode::start);
    world.pass(PAUSE_MICROS);
  }

  private static String describe(SimulatedNode member) {
    SimulatedDisk disk = member.storage();
    return member
        + " with "
        + disk.contents().stream().map(name -> name + ": " + disk.contents(name).length).toList();
  }

  /// Flips a bit of a value on a member's disk.
  ///
  /// @return whether a value file had the value
  boolean corrupt(SimulatedNode member, Bytes value) {
    SimulatedDisk disk = member.storage();
    boolean isFound = false;
    for (String name : disk.contents().stream().filter(ValueFiles::isName).toList()) {
      byte[] bytes = disk.contents(name);
      int at =
          new String(bytes, StandardCharsets.ISO_8859_1)
              .indexOf(new String(value.shared(), StandardCharsets.ISO_8859_1));
      if (at >= 0) {
        world.note(member.id(), name + " of " + member.id() + " rots");
        bytes[at + value.length() / 2] ^= 1;
        disk.rot(name, bytes);
        member.expectCorruptValues();
        isFound = true;
      }
    }
    return isFound;
  }
}
