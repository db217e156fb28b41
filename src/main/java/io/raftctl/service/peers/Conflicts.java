package io.raftctl.service.peers;

import io.raftctl.api.NodeLog;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.Configuration;
import io.raftctl.service.Background;
import io.raftctl.transport.PeerRefusal;
import io.raftctl.transport.RefusalKind;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Logs each refusal between this node and another one once, and keeps those for `status` that need
/// an operator. Any thread may call.
final class Conflicts {
  /// Nodes retry every second or two. A line that has not recurred for this time is out of date.
  private static final long SHOWN_NANOS = Duration.ofSeconds(5).toNanos();

  /// After this time without a recurrence, a line is logged again.
  private static final long REMEMBERED_NANOS = Duration.ofMinutes(1).toNanos();

  /// Other machines cause the lines, so their number is limited.
  private static final int LINES_MAX = 32;

  /// How long `status` shows a line.
  enum Shown {
    NEVER,
    WHILE_IT_RECURS,

    /// Until the member works again. The refused node may have ended meanwhile.
    UNTIL_RESOLVED;

    static Shown of(RefusalKind kind) {
      return switch (kind) {
        case LOST_DISK, OUTDATED, DIVERGED, WRONG_RECEIVER -> UNTIL_RESOLVED;
        case OTHER_CLUSTER, OTHER_HISTORY, DUPLICATE, OLD_RELEASE -> WHILE_IT_RECURS;
        case UNKNOWN_NODE, EXCLUDED, UNDECIDED, OTHER -> NEVER;
      };
    }
  }

  private record Conflict(NodeId peer, String line, Shown shown, long nanos) {}

  private final Background clock;
  private final NodeLog log;

  /// By peer and reason, so that two nodes that refuse each other log one line each.
  private final SortedMap<String, Conflict> conflicts = new TreeMap<>();

  Conflicts(Background clock, NodeLog log) {
    this.clock = clock;
    this.log = log;
  }

  void report(NodeId peer, String line, Shown shown) {
    report(peer, line, line, shown);
  }

  /// @param prefix says who refuses whom. It is left out if it would blame the healthy node
  void report(NodeId peer, String prefix, PeerRefusal refusal) {
    String line =
        refusal.kind() == RefusalKind.WRONG_RECEIVER ? refusal.why() : prefix + refusal.why();
    report(peer, refusal.why(), line, Shown.of(refusal.kind()));
  }

  private synchronized void report(NodeId peer, String reason, String line, Shown shown) {
    String key = peer + " " + reason;
    Conflict known = conflicts.get(key);
    if (known != null) {
      conflicts.put(key, new Conflict(peer, known.line, shown, clock.nanos()));
    } else if (conflicts.size() < LINES_MAX) {
      conflicts.put(key, new Conflict(peer, line, shown, clock.nanos()));
      log.warn(line);
    }
  }

  /// This node and the member have the right directories.
  synchronized void resolved(NodeId member) {
    conflicts.replaceAll((_, it) ->
        it.shown == Shown.UNTIL_RESOLVED && it.peer.equals(member)
            ? new Conflict(member, it.line, Shown.NEVER, it.nanos)
            : it);
  }

  synchronized void forgetOld(Configuration members) {
    conflicts
        .values()
        .removeIf(it -> clock.nanos() - it.nanos > REMEMBERED_NANOS && !isShown(it, members));
  }

  synchronized List<String> shown(Configuration members) {
    return conflicts.values().stream()
        .filter(it -> isShown(it, members))
        .map(Conflict::line)
        .toList();
  }

  private boolean isShown(Conflict conflict, Configuration members) {
    return switch (conflict.shown) {
      case NEVER -> false;
      case WHILE_IT_RECURS -> clock.nanos() - conflict.nanos < SHOWN_NANOS;
      case UNTIL_RESOLVED -> members.contains(conflict.peer);
    };
  }
}
