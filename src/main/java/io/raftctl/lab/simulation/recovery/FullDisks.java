package io.raftctl.lab.simulation.recovery;

import io.raftctl.lab.simulation.coverage.Mark;
import io.raftctl.lab.simulation.invariants.Violation;
import io.raftctl.lab.simulation.world.SimulatedNode;
import io.raftctl.lab.simulation.world.SimulatedServices;
import io.raftctl.lab.simulation.world.World;
import io.raftctl.service.Caller;
import io.raftctl.service.ClientApi;
import io.raftctl.service.budget.RequestMemory;
import io.raftctl.service.store.StoreService;
import io.raftctl.statemachine.LargeValue;
import io.raftctl.statemachine.UnreadableValueException;
import io.raftctl.storage.ReserveFile;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/// Fills disks of a fixed size with data, deletes most of it, and overwrites the rest many times.
/// Nodes crash meanwhile, and a member may miss the deletions.
public final class FullDisks {
  /// The free space at the beginning, in value files.
  private static final int FREE_FILES = 24;

  private static final int KEPT_KEYS = 10;

  /// The number of the first key that is deleted later. All these keys sort after the kept ones.
  private static final int FILLER = 900_000;

  private static final int OVERWRITES = 120;
  private static final int CRASH_ONE_IN = 30;
  private static final int COMPACT_ONE_IN = 5;

  private final World world;
  private final RandomGenerator random;
  private final CheckedStore store;
  private final int fileBytes;

  public FullDisks(World world, RandomGenerator random) {
    this.world = world;
    this.random = random;
    this.store = new CheckedStore(world, random);
    this.fileBytes = world.config().core().values().fileBytes();
  }

  public void check() {
    var _ = store.put(0);
    store.compact();
    store.defragment();
    fill();
    deleteMost();
    overwrite();
    world.coverage().reach(Mark.FULL_DISK_FREED);
    store.members().forEach(SimulatedNode::endFaults);
    store.requireAgreement();
    pauseBackup();
    becomeIdle();
  }

  private void fill() {
    long used = store.members().stream().mapToLong(it -> it.storage().used()).max().orElseThrow();
    long bytes = 2 * used + (long) FREE_FILES * fileBytes;
    world.note("the disks have " + bytes + " bytes");
    store.members().forEach(it -> it.storage().limit(bytes));
    int keys = 0;
    // The kept keys are spread over the files, so that these have to be cleaned.
    while (store.putUnlessFull(
        keys % KEPT_KEYS == 0 && keys < KEPT_KEYS * KEPT_KEYS ? keys / KEPT_KEYS : FILLER + keys)) {
      keys++;
    }
    Violation.unless(
        (long) keys * CheckedStore.VALUE_BYTES > (long) FREE_FILES * fileBytes / 2,
        "liveness: %d values fill disks of %d bytes",
        keys,
        bytes);
  }

  private void deleteMost() {
    if (random.nextBoolean()) {
      store.await(
          "a node has no reserve",
          () ->
              store.members().stream()
                  .allMatch(it -> it.storage().contents().contains(ReserveFile.NAME)));
      world.note("other programs take the rest of the disks");
      store.members().forEach(it -> it.storage().limit(it.storage().used()));
    }
    SimulatedNode member = store.anyMember();
    if (store.canSpare(member) && random.nextBoolean()) {
      store.takeDown(member);
    }
    store.delete(new KeyRange(CheckedStore.key(90), Bytes.of("y")), false);
    store.compact();
  }

  private void overwrite() {
    for (int write = 0; write < OVERWRITES; write++) {
      var _ = store.put(random.nextInt(KEPT_KEYS));
      if (write % COMPACT_ONE_IN == 0) {
        store.compact();
      }
      // A power loss may tear the only copy of an entry, so the node needs peers.
      SimulatedNode member = store.anyMember();
      if (random.nextInt(CRASH_ONE_IN) == 0 && store.canSpare(member)) {
        member.storage().crashAfter(1 + random.nextInt(60));
      }
    }
    store.requireAgreement();
  }

  /// A reader keeps the files of its own state, and no later ones.
  private void pauseBackup() {
    SimulatedServices services = Objects.requireNonNull(store.anyMember().run()).services();
    try (RequestMemory request = new RequestMemory(services.newAccount())) {
      Caller reader =
          SimulatedServices.caller(ClientApi.HTTP, Duration.ofMinutes(1)).withMemory(request);
      store.defragment();
      CompletableFuture<KeySpace> backup = services.store().keysForBackup(reader);
      store.await("a backup has not begun", backup::isDone);
      KeySpace keys = backup.resultNow();
      for (int round = 0; round < 4; round++) {
        IntStream.range(0, KEPT_KEYS).forEach(store::put);
        store.compact();
        store.defragment();
      }
      long unused = services.store().unusedBytes();
      Violation.unless(
          unused <= 2 * keys.largeBytes(),
          "space: a backup of %d bytes keeps %d",
          keys.largeBytes(),
          unused);
      keys.forEachLargeValue(LargeValue::read);
    } catch (UnreadableValueException e) {
      throw new Violation("durability: a backup has lost a value", e);
    }
  }

  /// Nodes free deleted values without any further request.
  private void becomeIdle() {
    IntStream.range(0, 8 * KEPT_KEYS).forEach(store::put);
    store.delete(KeyRange.prefix(Bytes.of("x")), false);
    store.compact();
    store.requireAgreement();
    for (SimulatedNode member : store.members()) {
      StoreService keys = Objects.requireNonNull(member.run()).services().store();
      store.await(
          "node " + member.id() + " keeps deleted values",
          () -> keys.unusedBytes() <= 2 * keys.bytesInUse() + fileBytes);
    }
  }
}
