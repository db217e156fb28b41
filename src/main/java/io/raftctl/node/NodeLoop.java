package io.raftctl.node;

import io.raftctl.node.snapshot.AppliedState;
import io.raftctl.node.snapshot.Snapshots;
import io.raftctl.node.space.DiskSpaceGuard;
import io.raftctl.node.space.Memory;
import io.raftctl.node.space.MemoryGuard;
import io.raftctl.raft.Effects;
import io.raftctl.raft.Entry;
import io.raftctl.raft.Input;
import io.raftctl.raft.Message;
import io.raftctl.raft.Raft;
import io.raftctl.raft.SnapshotWork;
import io.raftctl.raft.members.ClusterIdentity;
import io.raftctl.raft.members.NodeIdentity;
import io.raftctl.storage.LogStore;
import io.raftctl.transport.Transport;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/// One turn of a node: passes inputs to the core and carries out its effects in order.
///
/// Disk, network and clock are behind interfaces, so the simulator runs this class unchanged. One
/// thread owns it. [NodeParts] prepares the turns.
public final class NodeLoop {
  /// Messages that must not be sent before the writes of a turn are synced.
  private record Held(long turn, List<Message> messages) {}

  private final Raft raft;
  private final LogStore store;
  private final Syncer syncer;
  private final Transport transport;
  private final PendingRequests pending;
  private final Applier applier;
  private final Snapshots snapshots;
  private final DiskSpaceGuard room;
  private final MemoryGuard memory;
  private final Deque<Held> held = new ArrayDeque<>();
  private long writtenTurn;
  private long syncedTurn;

  /// The last value of [Applier#isBusy] that was passed to the core.
  private boolean isApplierBusy;

  /// The entries that the last turn has written.
  private List<Entry> appended = List.of();

  private volatile NodeIdentity identity;
  private volatile ClusterIdentity cluster;

  public NodeLoop(
      Raft raft,
      LogStore store,
      Syncer syncer,
      Transport transport,
      PendingRequests pending,
      Applier applier,
      Snapshots snapshots,
      MemoryGuard memory) {
    this.raft = raft;
    this.identity = raft.identity();
    this.cluster = raft.cluster();
    this.store = store;
    this.syncer = syncer;
    this.transport = transport;
    this.pending = pending;
    this.applier = applier;
    this.snapshots = snapshots;
    this.room =
        new DiskSpaceGuard(
            store,
            snapshots.saver()::want,
            snapshots.values()::isDiskFull,
            () ->
                snapshots.values().isDiskFull()
                    || snapshots.received().lacksRoom()
                    || snapshots.saver().isDiskFull());
    this.memory = memory;
  }

  /// Takes one turn.
  ///
  /// @return true if the next turn has work to do even without input
  public boolean turn(List<Input> arrived) {
    boolean isLimited = !raft.leads() && snapshots.saver().isReserveInUse();
    List<Input> reserved = room.reserveFor(arrived, raft.configurationBytesMax(), isLimited);
    // This follows the reservation, which may wait for the disk.
    List<Input> wanted = pending.withoutCancelled(reserved);
    List<Input> inputs =
        withApplierState(withinSpace(memory.filter(wanted, raft.leads(), this::refuse)));
    for (Input input : inputs) {
      // The core gets all inputs. The loop itself also needs these two kinds, and later
      // `SnapshotReceived`.
      if (input instanceof Input.Synced synced) {
        syncedTurn = Math.max(syncedTurn, synced.turn());
      } else if (input instanceof Input.Tick) {
        pending.tick();
      }
    }
    release();
    boolean led = raft.leads();
    long term = raft.term();
    Effects effects = raft.step(inputs);
    appended = effects.append();
    identity = raft.identity(); // No message may leave with an older identity than its own.
    cluster = raft.cluster();
    transport.send(effects.sendNow());
    SnapshotWork.Installation installed = effects.snapshots().install();
    if (installed != null) {
      if (!installed.keepsLog()) {
        store.startAfter(installed.last());
      }
      snapshots.received().install(installed.last(), applier);
    }
    snapshots.received().restoreLoaded(applier);
    if (effects.writes()) {
      store.repair(effects.repair());
      store.write(effects.hardState(), effects.append());
      writtenTurn = effects.turn();
      syncer.request(writtenTurn);
    }
    if (!effects.sendAfterSync().isEmpty()) {
      held.add(new Held(writtenTurn, effects.sendAfterSync()));
      release();
    }
    effects.accepted().forEach(pending::accepted);
    effects.refused().forEach(this::refused);
    effects.transferred().forEach(pending::transferred);
    applier.leads(raft.leads() ? raft.term() : 0);
    applier.apply(effects.committed());
    applier.readable(effects.readable());
    if (!applier.more()) {
      pending.passedToApplier(effects.readable());
    }
    if (led && !raft.leads() && raft.term() == term) {
      // This must follow the steps above, which answer the commands that this turn has committed.
      pending.steppedDown();
    }
    workOnSnapshots(inputs, effects);
    return effects.more() || applier.more() || (isApplierBusy && !applier.isBusy());
  }

  /// Lets commands that free space pass a full disk. The others are retried while the node frees
  /// space itself, and the core refuses them if that has failed.
  private List<Input> withinSpace(List<Input> inputs) {
    boolean isCleaning = raft.leads() && snapshots.saver().isSpaceLow() && !room.isShort();
    if (!isCleaning && !room.isShort() && !raft.refusesForLackOfRoom()) {
      return inputs;
    }
    List<Input> kept = new ArrayList<>();
    for (Input input : inputs) {
      if (input instanceof Input.Propose proposal && memory.frees(proposal)) {
        kept.add(new Input.Propose(proposal.ticket(), proposal.data(), proposal.term(), true));
      } else if (input instanceof Input.Propose proposal && isCleaning) {
        pending.settle(proposal.ticket(), new Answer.Unavailable("the node is freeing disk space"));
      } else {
        kept.add(input);
      }
    }
    return kept;
  }

  /// Entries stay in the log while the applier is busy.
  private List<Input> withApplierState(List<Input> inputs) {
    Input.StateLost lost = snapshots.received().abandonStateIfDue(applier);
    if (lost == null && applier.isBusy() == isApplierBusy) {
      return inputs;
    }
    isApplierBusy = applier.isBusy();
    List<Input> all = new ArrayList<>(inputs);
    all.add(new Input.ApplierBusy(isApplierBusy));
    if (lost != null) {
      all.addFirst(lost);
    }
    return all;
  }

  private void workOnSnapshots(List<Input> inputs, Effects effects) {
    for (Input input : inputs) {
      if (input instanceof Input.SnapshotReceived received) {
        AppliedState state = snapshots.received().settled(received.last());
        if (state != null) {
          applier.received(state);
        }
      } else if (input instanceof Input.Tick) {
        snapshots.saver().tick(room.isLogFull());
        snapshots.received().tick();
        snapshots.values().tick();
      }
    }
    if (effects.snapshots().compactTo() > 0) {
      store.compact(effects.snapshots().compactTo());
    }
    if (!effects.committed().isEmpty()) {
      snapshots.advanced();
    }
    snapshots.carryOut(effects.snapshots());
    snapshots
        .saver()
        .applied(Entry.size(effects.committed()), raft::isPeerCatchingUp, applier::state);
  }

  /// The core takes full memory for a full disk, but the reply must name the right cause.
  private void refused(Effects.Refused refused) {
    if (refused.reason() == Effects.Reason.NO_ROOM && memory.isFull()) {
      refuse(refused.ticket());
    } else {
      pending.refused(refused);
    }
  }

  private void refuse(long ticket) {
    pending.settle(ticket, new Answer.Unavailable(memory.refusal(raft.id()), true));
  }

  /// Sends the messages whose writes are synced.
  private void release() {
    while (!held.isEmpty() && held.getFirst().turn <= syncedTurn) {
      transport.send(held.removeFirst().messages);
    }
  }

  public Raft raft() {
    return raft;
  }

  /// The entries that the last turn has appended to the log.
  public List<Entry> appended() {
    return appended;
  }

  /// Any thread may call this.
  public NodeIdentity identity() {
    return identity;
  }

  /// See [Raft#cluster]. Any thread may call this.
  public ClusterIdentity cluster() {
    return cluster;
  }

  public Applier applier() {
    return applier;
  }

  public Snapshots snapshots() {
    return snapshots;
  }

  public Memory memory() {
    return memory.memory();
  }

  /// Whether the disk is full, so that the node takes no commands.
  public boolean isDiskFull() {
    return room.isShort();
  }

  /// Whether memory is short or the quota is used, so that the node accepts at most commands that
  /// free memory.
  public boolean isMemoryFull() {
    return memory.isShort();
  }
}
