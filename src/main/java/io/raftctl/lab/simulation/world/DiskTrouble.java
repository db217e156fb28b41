package io.raftctl.lab.simulation.world;

import io.raftctl.lab.simulation.coverage.Coverage;
import io.raftctl.lab.simulation.coverage.Mark;
import io.raftctl.lab.simulation.disk.SimulatedDisk;
import io.raftctl.lab.simulation.invariants.Violation;
import io.raftctl.lab.simulation.script.Action.DiskFault;
import io.raftctl.raft.Message;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.Raft;
import io.raftctl.storage.NoRoomException;
import io.raftctl.storage.StorageException;
import io.raftctl.storage.snapshot.SnapshotNames;
import java.util.List;

/// The temporary faults of one machine's disk: it is full, its operations fail, or it hangs. Also
/// checks how the node on it reacts.
///
/// **A disk that hangs** completes no sync and no background work until it recovers or the node is
/// killed. Writes of the loop stay in memory. The loop continues until it needs a segment that does
/// not exist: the disk may have created the next one before it hung, but creates no further one.
public final class DiskTrouble {
  private static final long FOR_GOOD = 1L << 50;

  /// The most election timeouts (the longest possible ones) for which a leader with a hanging disk
  /// may keep its role although others could replace it: one to notice, some for failed attempts.
  private static final int LEADER_TIMEOUTS_MAX = 6;

  private final NodeId id;
  private final World world;
  private SimulatedDisk disk;

  /// The time until which the disk hangs; [#FOR_GOOD] and later means until the node is killed.
  private long hangsUntilMicros;

  /// The number of background tasks of the log that were started since the disk began to hang.
  private int begunInHang;

  private long stallsUntilMicros;

  /// Whether a transfer of leadership was requested from the node since its start.
  private boolean transferWanted;

  /// Whether the node has transferred its leadership because of the last hang.
  private boolean handedOver;

  /// The time since which the node has led this term although others could commit without its disk;
  /// negative if it does not.
  private long leadsSinceMicros = -1;

  private long ledTerm;

  DiskTrouble(NodeId id, World world, SimulatedDisk disk) {
    this.id = id;
    this.world = world;
    this.disk = disk;
  }

  /// Whether a fault of the disk has caused this error. Any other error is a bug of the node.
  static boolean explains(StorageException error) {
    Throwable cause = error.getCause();
    return cause instanceof SimulatedDisk.InjectedError || cause instanceof NoRoomException;
  }

  /// Replaces the disk.
  void replaced(SimulatedDisk other) {
    countRefusedSnapshots();
    disk = other;
  }

  /// Ends a hang after the node has ended, and resets what was observed of the node.
  void nodeEnded() {
    hangsUntilMicros = 0;
    stallsUntilMicros = 0;
    begunInHang = 0;
    transferWanted = false;
    leadsSinceMicros = -1;
  }

  public void inject(DiskFault fault) {
    switch (fault) {
      case DiskFault.Full(long bytes) -> fill(bytes);
      case DiskFault.FullInSnapshot(boolean received, long bytes) ->
          fillAtSnapshot(received, bytes);
      case DiskFault.Room _ -> disk.limit(Long.MAX_VALUE);
      case DiskFault.Crash(int operations) -> disk.crashAfter(operations);
      case DiskFault.Fail(int operations) -> disk.failAfter(operations);
      case DiskFault.Hang(long micros) -> hang(micros);
      case DiskFault.HangForGood _ -> hang(FOR_GOOD);
    }
  }

  /// Limits the disk to this many more bytes.
  private void fill(long bytes) {
    world.note(id, "the disk of " + id + " takes " + bytes + " bytes more");
    disk.limit(disk.used() + bytes);
  }

  /// Limits the disk to this many more bytes as soon as the node next begins a snapshot.
  ///
  /// @param received whether the snapshot must be one that the node receives, not one that it
  ///   writes
  private void fillAtSnapshot(boolean received, long bytes) {
    world.note(
        id,
        "the disk of %s takes %d bytes more when a snapshot is %s"
            .formatted(id, bytes, received ? "received" : "written"));
    disk.limitAt(received ? SnapshotNames::isReceived : SnapshotNames::isWritten, bytes);
  }

  /// Ends all faults except a hang, which lasts until its planned end or until the node is killed.
  void end() {
    disk.crashAfter(SimulatedDisk.NEVER);
    disk.failAfter(SimulatedDisk.NEVER);
    disk.limit(Long.MAX_VALUE);
  }

  /// @param micros the duration, or [#FOR_GOOD]
  private void hang(long micros) {
    if (hangsForMicros() == 0) {
      String how = micros >= FOR_GOOD ? "until it is killed" : "for " + micros / 1000 + " ms";
      world.note(id, "the disk of " + id + " hangs " + how);
      hangsUntilMicros = world.nowMicros() + micros;
      world.coverage().reach(hangsForGood() ? Mark.DISK_HUNG_FOR_GOOD : Mark.DISK_HUNG);
      begunInHang = 0;
      handedOver = false;
    }
  }

  /// The time for which the disk will still hang, or 0.
  long hangsForMicros() {
    return Math.max(0, hangsUntilMicros - world.nowMicros());
  }

  public boolean hangsForGood() {
    return hangsUntilMicros >= FOR_GOOD;
  }

  /// Runs a background task of the log.
  void inBackground(Runnable action) {
    action.run();
    if (hangsForMicros() > 0 && ++begunInHang > 1) {
      stallsUntilMicros = hangsUntilMicros;
    }
  }

  /// The time until which the loop waits for the disk.
  long stallsUntilMicros() {
    return stallsUntilMicros;
  }

  /// A transfer of leadership is requested from the node.
  void transferRequested() {
    transferWanted = true;
  }

  /// The node sends messages.
  void sent(Raft raft, List<Message> messages) {
    if (hangsForMicros() == 0 || handedOver) {
      return;
    }
    boolean transfers =
        messages.stream().anyMatch(message -> message instanceof Message.TimeoutNow);
    boolean otherReason = transferWanted || raft.isShortOfRoom() || raft.isDamaged();
    if (transfers && !otherReason) {
      handedOver = true;
      world.coverage().reach(Mark.HANGING_LEADER_LEFT);
    }
  }

  /// Checks that a leader with a hanging disk transfers its leadership if others could replace it.
  /// Its disk must be the only obstacle: a majority answers and commits. If the disks of others are
  /// full or hang as well, a transfer would not help.
  void turned(Raft raft) {
    boolean isReplaceable =
        raft.leads()
            && hangsForMicros() > 0
            && stallsUntilMicros <= world.nowMicros()
            && raft.commitIndex() > world.safety().disk(id).lastIndex()
            && world.othersTakeEntries(raft);
    if (!isReplaceable) {
      leadsSinceMicros = -1;
      return;
    }
    if (leadsSinceMicros < 0 || raft.term() != ledTerm) {
      leadsSinceMicros = world.nowMicros();
      ledTerm = raft.term();
    }
    long timeout = 2 * world.config().core().electionMicros();
    Violation.unless(
        !world.config().isConnected()
            || world.nowMicros() - leadsSinceMicros <= LEADER_TIMEOUTS_MAX * timeout,
        "liveness: node %s leads term %d for %d ms while its disk hangs",
        id,
        ledTerm,
        (world.nowMicros() - leadsSinceMicros) / 1000);
  }

  /// Counts the snapshots for which this disk had no space.
  public void countRefusedSnapshots() {
    Coverage coverage = world.coverage();
    coverage.reach(Mark.OWN_SNAPSHOT_WITHOUT_ROOM, disk.refused(SnapshotNames::isWritten));
    coverage.reach(Mark.SENT_SNAPSHOT_WITHOUT_ROOM, disk.refused(SnapshotNames::isReceived));
  }
}
