package io.raftctl.raft;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Collects the [Effects] of the current turn.
final class Outbox {
  private final List<Message> sendNow = new ArrayList<>();
  private final List<Message> sendAfterSync = new ArrayList<>();
  private final List<Entry> repair = new ArrayList<>();
  private final List<Entry> append = new ArrayList<>();
  private final List<SnapshotWork.Chunk> sendChunks = new ArrayList<>();
  private final List<Message.WithChunk> receiveChunks = new ArrayList<>();
  private final List<Effects.ReadIndex> readable = new ArrayList<>();
  private final List<Effects.Accepted> accepted = new ArrayList<>();
  private final List<Effects.Refused> refused = new ArrayList<>();
  private SnapshotWork.@Nullable Installation install;
  private long compactTo;
  private SnapshotWork.Need need = SnapshotWork.Need.NONE;
  private final List<Effects.Transferred> transferred = new ArrayList<>();

  /// Sends a message that promises nothing about this node's disk.
  void sendNow(Message message) {
    sendNow.add(message);
  }

  /// Sends a message that promises something about the hard state or entries of this turn or
  /// earlier ones.
  void sendAfterSync(Message message) {
    sendAfterSync.add(message);
  }

  /// Writes these entries again in place of damaged ones.
  void repair(List<Entry> entries) {
    repair.addAll(entries);
  }

  void append(Entry entry) {
    append.add(entry);
  }

  /// Replaces all entries from `first` on, also those that this turn has appended.
  void replaceFrom(long first, List<Entry> entries) {
    repair.removeIf(entry -> entry.index() >= first);
    append.removeIf(entry -> entry.index() >= first);
    append.addAll(entries);
  }

  /// Installs a received snapshot. The log begins anew after `last`, without the entries of this
  /// turn.
  void install(EntryId last) {
    install = new SnapshotWork.Installation(last, false);
    repair.clear();
    append.clear();
  }

  /// Restores the state machine from a snapshot up to `last`, and keeps the log after it.
  void restore(EntryId last) {
    install = new SnapshotWork.Installation(last, true);
  }

  void compactTo(long index) {
    compactTo = index;
  }

  /// Takes a snapshot of the current state, because a peer needs one.
  void takeSnapshot() {
    need = SnapshotWork.Need.CURRENT;
  }

  /// Takes a snapshot for a new member, unless the newest one is recent.
  void refreshSnapshot() {
    if (need == SnapshotWork.Need.NONE) {
      need = SnapshotWork.Need.RECENT;
    }
  }

  void sendChunk(SnapshotWork.Chunk chunk) {
    sendChunks.add(chunk);
  }

  void receiveChunk(Message.WithChunk chunk) {
    receiveChunks.add(chunk);
  }

  void readable(long ticket, long index) {
    readable.add(new Effects.ReadIndex(ticket, index));
  }

  void accepted(long ticket, EntryId id) {
    accepted.add(new Effects.Accepted(ticket, id));
  }

  void refused(long ticket, Effects.Reason reason, @Nullable NodeId leader) {
    refused.add(new Effects.Refused(ticket, reason, leader));
  }

  void transferred(long ticket, NodeId target) {
    transferred.add(new Effects.Transferred(ticket, target));
  }

  List<Entry> repaired() {
    return repair;
  }

  List<Entry> appended() {
    return append;
  }

  private SnapshotWork snapshotWork() {
    if (install == null
        && compactTo == 0
        && sendChunks.isEmpty()
        && receiveChunks.isEmpty()
        && need == SnapshotWork.Need.NONE) {
      return SnapshotWork.NONE;
    }
    SnapshotWork work =
        new SnapshotWork(install, compactTo, taken(sendChunks), taken(receiveChunks), need);
    install = null;
    compactTo = 0;
    need = SnapshotWork.Need.NONE;
    return work;
  }

  /// Returns the effects of the turn, and begins the next one.
  Effects take(long turn, @Nullable HardState hardState, List<Entry> committed, boolean more) {
    return new Effects(
        turn,
        taken(sendNow),
        snapshotWork(),
        hardState,
        taken(repair),
        taken(append),
        taken(sendAfterSync),
        List.copyOf(committed),
        taken(readable),
        taken(accepted),
        taken(refused),
        taken(transferred),
        more);
  }

  /// Returns the collected elements and clears the list. In most turns most lists are empty.
  private static <T> List<T> taken(List<T> box) {
    if (box.isEmpty()) {
      return List.of();
    }
    List<T> all = List.copyOf(box);
    box.clear();
    return all;
  }
}
