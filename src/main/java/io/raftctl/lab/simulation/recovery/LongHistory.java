package io.raftctl.lab.simulation.recovery;

import io.raftctl.lab.simulation.disk.SimulatedDisk;
import io.raftctl.lab.simulation.world.SimulatedNode;
import io.raftctl.lab.simulation.world.World;
import io.raftctl.storage.values.ValueFiles;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/// Overwrites small values until the members pack their history. Each old revision must then
/// survive a cleaning, a crash, and the corruption of one member's value files.
public final class LongHistory {
  private static final int KEYS = 24;
  private static final int KEYS_PER_WRITE = 10;
  private static final int WRITES = 24;
  private static final KeyRange RANGE = KeyRange.prefix(Bytes.of("z"));

  private final RandomGenerator random;
  private final CheckedStore store;
  private final Map<Bytes, Bytes> keys = new TreeMap<>();
  private final NavigableMap<Long, Map<Bytes, Bytes>> keysByRevision = new TreeMap<>();

  public LongHistory(World world, RandomGenerator random) {
    this.random = random;
    this.store = new CheckedStore(world, random);
  }

  public void check() {
    store.delete(KeyRange.prefix(Bytes.of("x")), false); // The keys of earlier checks.
    for (int write = 0; write < WRITES; write++) {
      write();
    }
    requireOldRevisions();

    long kept = List.copyOf(keysByRevision.keySet()).get(random.nextInt(WRITES / 2));
    store.compact(kept);
    keysByRevision.headMap(kept).clear();
    store.defragment();
    requireOldRevisions();

    SimulatedNode member = store.anyMember();
    if (store.canSpare(member)) {
      store.takeDown(member);
      if (random.nextBoolean()) {
        corruptValueFiles(member);
      }
      requireOldRevisions();
    }
    store.delete(RANGE, false);
    store.compact();
    store.requireAgreement();
  }

  /// The values have one byte, which is small in every simulated world.
  private void write() {
    List<Request.Operation> changes = new ArrayList<>();
    int first = random.nextInt(KEYS);
    for (int number = first; number < first + KEYS_PER_WRITE; number++) {
      Bytes key = Bytes.of("z" + number % KEYS);
      if (number == first) {
        keys.remove(key);
        changes.add(new Request.DeleteRange(KeyRange.key(key), false));
      } else {
        Bytes value = Bytes.of(Character.toString(random.nextInt('a', 'z')));
        keys.put(key, value);
        changes.add(Request.Put.of(key, value));
      }
    }
    long revision = store.execute(new Request.Txn(List.of(), changes, List.of())).revision();
    keysByRevision.put(revision, new TreeMap<>(keys));
  }

  private static void corruptValueFiles(SimulatedNode member) {
    SimulatedDisk disk = member.storage();
    for (String name : disk.contents().stream().filter(ValueFiles::isName).toList()) {
      disk.rot(name, new byte[disk.contents(name).length]);
    }
    member.expectCorruptValues();
  }

  private void requireOldRevisions() {
    store.requireAgreement();
    for (SimulatedNode member : store.members()) {
      keysByRevision.forEach(
          (revision, expected) ->
              store.await(
                  "node %s cannot read revision %d".formatted(member.id(), revision),
                  () -> store.canRead(member, Request.Range.of(RANGE).at(revision), expected)));
    }
  }
}
