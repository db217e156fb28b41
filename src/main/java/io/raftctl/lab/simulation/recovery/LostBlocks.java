package io.raftctl.lab.simulation.recovery;

import io.raftctl.lab.simulation.world.NodeRun;
import io.raftctl.lab.simulation.world.SimulatedNode;
import io.raftctl.lab.simulation.world.World;
import io.raftctl.statemachine.LargeValue;
import io.raftctl.statemachine.UnreadableValueException;
import io.raftctl.store.history.HistoryBlock;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.request.Bytes;
import java.util.List;
import java.util.random.RandomGenerator;

/// Corrupts one of the blocks that the random workload has left, and waits for its repair.
public final class LostBlocks {
  private final RandomGenerator random;
  private final CheckedStore store;

  public LostBlocks(World world, RandomGenerator random) {
    this.random = random;
    this.store = new CheckedStore(world, random);
  }

  public void check() {
    store.requireAgreement();
    store.members().forEach(this::awaitWholeHistory);
    SimulatedNode member = store.anyMember();
    List<HistoryBlock> blocks = keys(member).blocks();
    if (store.members().size() > 1 && !blocks.isEmpty()) {
      List<LargeValue> parts = blocks.get(random.nextInt(blocks.size())).parts();
      var _ = store.corrupt(member, Bytes.wrap(parts.get(random.nextInt(parts.size())).read()));
      awaitWholeHistory(member);
      store.requireAgreement();
    }
  }

  private static KeySpace keys(SimulatedNode member) {
    NodeRun run = member.run();
    return run == null ? KeySpace.EMPTY : run.services().store().localKeys();
  }

  private void awaitWholeHistory(SimulatedNode member) {
    store.await("node " + member.id() + " cannot read its history", () -> isReadable(keys(member)));
  }

  /// A failed read requests the repair.
  private static boolean isReadable(KeySpace keys) {
    try {
      keys.forEachLargeValue(LargeValue::read);
      return true;
    } catch (UnreadableValueException e) {
      return false;
    }
  }
}
