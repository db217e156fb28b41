package io.raftctl.lab.simulation.recovery;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.raftctl.lab.simulation.invariants.Violation;
import io.raftctl.lab.simulation.world.SimulatedNode;
import io.raftctl.lab.simulation.world.World;
import io.raftctl.node.snapshot.SalvagedState;
import io.raftctl.storage.offline.Survivor;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/// Corrupts values that commands need, so that each source of a repair is the only one once.
public final class LostValues {
  /// So many values push earlier ones out of the log's current file.
  private static final int KEYS = 12;

  private final CheckedStore store;

  public LostValues(World world, RandomGenerator random) {
    this.store = new CheckedStore(world, random);
  }

  public void check() {
    loseValueThatIsInTheLog();
    loseValueWithoutCopy();
    if (store.canSpare(store.leader())) {
      loseValuesOfLeader();
    }
    SimulatedNode member = store.anyMember();
    if (store.canSpare(member)) {
      loseValueThatPeersCompact(member);
    }
  }

  /// Writes values that are only in the value files afterwards, except for the last ones.
  private List<Bytes> putOldValues() {
    List<Bytes> values = IntStream.range(0, KEYS).mapToObj(store::put).toList();
    store.compact();
    store.defragment();
    return values;
  }

  private void loseValueThatIsInTheLog() {
    store.defragment();
    Bytes value = store.put(0);
    for (SimulatedNode member : store.members()) {
      store.await("a value is not written", () -> store.corrupt(member, value));
    }
    store.compareAndPut(0);
    store.requireAgreement();
  }

  private void loseValueWithoutCopy() {
    Bytes value = putOldValues().getFirst();
    store.members().forEach(member -> store.corrupt(member, value));
    checkSalvage(store.anyMember(), value);
    store.delete(KeyRange.key(CheckedStore.key(0)), true);
    var _ = store.put(1);
    store.compact();
    store.requireAgreement();
  }

  /// A recovery from a member's disk must lose only the corrupt key, unless the log still has its
  /// value.
  private void checkSalvage(SimulatedNode member, Bytes corrupt) {
    try (Survivor survivor = Survivor.open(member.storage(), 0);
        SalvagedState salvaged = new SalvagedState(survivor)) {
      Map<Bytes, Bytes> found = new TreeMap<>();
      KeySpace keys = (KeySpace) salvaged.state().state().machine();
      keys.pairs(KeyRange.prefix(Bytes.of("x")))
          .forEach(pair -> found.put(pair.key(), pair.value()));
      Violation.unless(
          found.equals(store.written().tailMap(CheckedStore.key(0), isInLog(corrupt, survivor))),
          "recovery: the disk of node %s gives the keys %s",
          member.id(),
          found.keySet());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static boolean isInLog(Bytes value, Survivor survivor) throws IOException {
    List<String> entries = new ArrayList<>();
    survivor.allEntries(entry -> entries.add(new String(entry.data(), ISO_8859_1)));
    String text = new String(value.shared(), ISO_8859_1);
    return entries.stream().anyMatch(entry -> entry.contains(text));
  }

  private void loseValuesOfLeader() {
    List<Bytes> values = putOldValues();
    SimulatedNode leader = store.leader();
    long term = Objects.requireNonNull(leader.raft()).term();
    values.forEach(value -> store.corrupt(leader, value));
    store.compareAndPut(0);
    store.await(
        "node " + leader.id() + " has kept the leadership without its values",
        () -> Objects.requireNonNull(leader.raft()).term() > term);
    store.requireAgreement();
  }

  private void loseValueThatPeersCompact(SimulatedNode member) {
    Bytes value = putOldValues().getFirst();
    store.takeDown(member);
    var _ = store.corrupt(member, value);
    store.compareAndPut(0);
    var _ = store.put(1);
    store.compact();
    store.requireAgreement();
  }
}
