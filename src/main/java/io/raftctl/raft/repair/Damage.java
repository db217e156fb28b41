package io.raftctl.raft.repair;

import io.raftctl.raft.EntryId;
import io.raftctl.raft.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A description of the entries that a node's disk has lost.
///
/// @param entries the number of lost entries
/// @param first the first lost entry, or null
/// @param firstCommand the index of the first lost entry with a command, or 0. A new cluster needs
///   no other entries
/// @param front whether the snapshot before the log is lost. If so, `first` is the last entry in
///   that snapshot
/// @param prospect the prospect of repairing the entry `first`
/// @param peers the nodes that are asked for lost entries
/// @param repaired the number of repaired entries since the start
/// @param repairedFrom the node that sent the last repaired entry, or null
public record Damage(
    int entries,
    @Nullable EntryId first,
    long firstCommand,
    boolean front,
    Prospect prospect,
    List<NodeId> peers,
    long repaired,
    @Nullable NodeId repairedFrom) {
  /// No entry was lost since the start.
  public static final Damage NONE =
      new Damage(0, null, 0, false, Prospect.ASKING, List.of(), 0, null);

  /// The prospect of repairing a lost entry.
  public enum Prospect {
    /// Not all peers have answered, or this node does not know its peers yet.
    ASKING,
    /// A peer has the entry only in a snapshot, and will send that.
    IN_SNAPSHOT,
    /// No peer has the whole entry: all have answered, or this node is the only member.
    NOBODY
  }

  /// Whether any entry is lost.
  public boolean any() {
    return first != null;
  }

  /// One line for the operator; empty if no entry is lost.
  public String text() {
    if (first == null) {
      return "";
    }
    int more = entries - 1;
    return front
        ? "the snapshot up to entry %d of term %d is lost on this disk%s; %s"
            .formatted(first.index(), first.term(), alsoLost(more), outlook())
        : "entry %d of term %d%s damaged on this disk; %s"
            .formatted(
                first.index(),
                first.term(),
                more == 0 ? " is" : " and " + more + " more are",
                outlook());
  }

  private static String alsoLost(int more) {
    return switch (more) {
      case 0 -> "";
      case 1 -> ", and so is 1 more entry";
      default -> ", and so are " + more + " more entries";
    };
  }

  private String outlook() {
    return switch (prospect) {
      case ASKING ->
          peers.isEmpty()
              ? "waiting for a leader that may have a copy"
              : "asking " + String.join(", ", peers.stream().map(NodeId::value).toList());
      case IN_SNAPSHOT -> "a peer will send it in a snapshot";
      case NOBODY ->
          first == null || front || !peers.isEmpty()
              ? "no peer has an intact copy: see docs/operate/repair.md"
              : "no other node has a copy: stop this node, and " + recovery();
    };
  }

  /// The command that makes a new cluster of this node's entries.
  private String recovery() {
    String command =
        "'raftctl recover --from DIR --as ID --data-dir NEW%s' (docs/operate/repair.md)";
    return firstCommand == 0
        ? "keep all commands with " + command.formatted("")
        : "keep the entries before %d with ".formatted(firstCommand)
            + command.formatted(" --give-up " + firstCommand);
  }
}
