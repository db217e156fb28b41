package io.raftctl.node.space;

import io.raftctl.health.HeapMargin;
import io.raftctl.node.CommandEnvelope;
import io.raftctl.raft.DiskSpace;
import io.raftctl.raft.Input;
import io.raftctl.raft.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/// Prevents a node from storing more than its memory holds. Owned by the loop's thread.
/// - **Memory is short** at the [HeapMargin]. A leader then refuses all commands except those that
///   free some.
/// - **Memory is full** when nine tenths are in use. All nodes hold the same data, so this happens
///   to a node that has less memory than its leader, or no disk space to seal its history. It then
///   acts as if its disk were full: it accepts no more commands from the leader, and its answers to
///   heartbeats say so.
/// - **The quota of the state** has the same effect as short memory once the state has reached it,
///   until a tenth of it is free again.
public final class MemoryGuard {
  private static final int FULL_PERMILLE = 900;

  private static final int QUOTA_PERMILLE = 1000;
  private static final int QUOTA_ENOUGH_PERMILLE = 900;

  private final Memory memory;
  private final IntSupplier quotaPermille;
  private final Predicate<byte[]> frees;
  private boolean heapIsShort;
  private boolean quotaIsUsed;
  private boolean isFull;

  /// @param quotaPermille the part of its quota that the state takes; 0 without a quota
  /// @param frees whether a command leaves the state no larger than before
  public MemoryGuard(Memory memory, IntSupplier quotaPermille, Predicate<byte[]> frees) {
    this.memory = memory;
    this.quotaPermille = quotaPermille;
    this.frees = frees;
    sampleHeap();
  }

  public Memory memory() {
    return memory;
  }

  /// Whether the node accepts at most commands that free memory. See also [#isFull()].
  public boolean isShort() {
    return heapIsShort || quotaIsUsed;
  }

  /// Whether the node accepts no commands at all.
  public boolean isFull() {
    return isFull;
  }

  /// The reason for which the leader refuses commands, and the remedy.
  public String refusal(NodeId leader) {
    return heapIsShort
        ? "the memory of node %s, which leads, is full; %sstart the nodes with more memory, then"
                .formatted(leader, isFull ? "" : "delete keys or ")
            + " try again"
        : "the data has reached its quota; delete keys and compact, or start the nodes with a"
            + " larger --quota-backend-bytes, then try again";
  }

  /// Refuses commands for which there is no memory.
  ///
  /// @param leads whether this node leads; on another node the core answers with the leader
  /// @param refuse called with the tickets of refused commands
  /// @return the inputs for the core
  public List<Input> filter(List<Input> arrived, boolean leads, LongConsumer refuse) {
    boolean wasFull = isFull;
    sampleHeap();
    sampleQuota(leads);
    if (!isShort() && !wasFull) {
      return arrived;
    }
    List<Input> inputs = new ArrayList<>();
    if (isFull || wasFull) {
      inputs.add(new Input.RoomLeft(isFull ? DiskSpace.AMPLE.reserveOnly() : DiskSpace.AMPLE));
    }
    for (Input input : arrived) {
      if (input instanceof Input.RoomLeft left && isFull) {
        inputs.add(new Input.RoomLeft(left.room().reserveOnly()));
      } else if (input instanceof Input.Propose proposal
          && leads
          && isShort()
          && !frees(proposal)) {
        refuse.accept(proposal.ticket());
      } else {

        inputs.add(input);
      }
    }
    return inputs;
  }

  private void sampleHeap() {
    int used = memory.usedPermille();
    heapIsShort = used >= 10 * (heapIsShort ? HeapMargin.RESUME_PERCENT : HeapMargin.STOP_PERCENT);
    isFull = used >= FULL_PERMILLE;
  }

  /// Only the leader refuses writes because of the quota, so only there it counts as used.
  private void sampleQuota(boolean leads) {
    int enough = quotaIsUsed ? QUOTA_ENOUGH_PERMILLE : QUOTA_PERMILLE;
    quotaIsUsed = leads && quotaPermille.getAsInt() >= enough;
  }

  /// Whether a command leaves the state no larger than before.
  public boolean frees(Input.Propose proposal) {
    byte[] command = CommandEnvelope.decode(proposal.data()).machineCommand();
    return command == null || frees.test(command);
  }
}
