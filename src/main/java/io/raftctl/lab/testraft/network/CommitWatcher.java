package io.raftctl.lab.testraft.network;

import io.raftctl.lab.testraft.wire.MessageMatcher;
import io.raftctl.lab.testraft.wire.Packet;
import io.raftctl.lab.testraft.wire.Position;
import io.raftctl.lab.testraft.wire.Rpc;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Concludes from a leader's AppendEntries that a write is committed, for programs whose answers do
/// not say so. It only tells a situation when to go on, and no finding depends on it.
final class CommitWatcher {
  /// A write is expected at the end of the leader's log.
  ///
  /// @param commitBefore the leader's `leaderCommit` at the request. If that counts entries, it may
  ///   equal the new index already
  /// @param isSent whether the leader has sent an entry at this index
  private record Expected(long term, long index, long commitBefore, boolean isSent) {}

  /// The term of each leader, and the last index that it has sent in that term.
  private final Map<String, Position> ends = new HashMap<>();

  /// The last `leaderCommit` of each leader.
  private final Map<String, Long> commits = new HashMap<>();

  private final Map<Call, Expected> open = new LinkedHashMap<>();

  void asked(Call write) {
    Position end = ends.get(write.node());
    if (end != null) {
      long commit = commits.getOrDefault(write.node(), Rpc.NO_INDEX);
      open.put(write, new Expected(end.term(), end.index() + 1, commit, false));
    }
  }

  /// Returns the writes whose commit this AppendEntries shows.
  List<Call> sent(Packet append) {
    Position end = new Position(append.term(), append.rpc().last().index());
    ends.merge(append.from(), end, (old, _) -> old.isOlderThan(end) ? end : old);
    commits.put(append.from(), append.rpc().commit());
    List<Call> committed = new ArrayList<>();
    for (var write : open.entrySet()) {
      if (write.getKey().node().equals(append.from()) && write.getValue().term == append.term()) {
        write.setValue(after(append, write.getValue()));
        if (isCommitted(write.getValue(), append)) {
          committed.add(write.getKey());
        }
      }
    }
    committed.forEach(open::remove);
    return committed;
  }

  /// Heartbeats may not show the end of the log, so the first request with entries corrects it.
  private static Expected after(Packet append, Expected write) {
    Rpc rpc = append.rpc();
    return write.isSent || rpc.entries().isEmpty() || rpc.last().index() < write.index
        ? write
        : new Expected(
            write.term,
            Math.max(write.index, rpc.previous().index() + 1),
            write.commitBefore,
            true);
  }

  /// If `leaderCommit` is not recognized, it is enough that the entry was sent.
  private static boolean isCommitted(Expected write, Packet append) {
    long commit = append.rpc().commit();
    boolean isUnknown = commit == Rpc.NO_INDEX && append.is(MessageMatcher.ENTRIES);
    return write.isSent && ((commit >= write.index && commit > write.commitBefore) || isUnknown);
  }
}
