package io.raftctl.lab.simulation.node;

import io.raftctl.lab.simulation.invariants.DurableModel;
import io.raftctl.lab.simulation.invariants.Safety;
import io.raftctl.lab.simulation.world.EntryLabel;
import io.raftctl.node.NodeStatus;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.Raft;
import io.raftctl.raft.role.NodeRole;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The state of a simulated node as a student sees it. A node that is down shows its disk.
public final class NodePicture {
  private final SimulatedNode node;
  private final @Nullable Raft raft;
  private final Safety safety;
  private final DurableModel disk;

  private final Supplier<List<EntryId>> stored;

  /// @param stored reads the entries on the disk of a node that is down, synced or not
  public NodePicture(SimulatedNode node, Supplier<List<EntryId>> stored) {
    this.stored = stored;
    this.node = node;
    this.raft = node.raft();
    this.safety = node.world().safety();
    this.disk = safety.disk(node.id());
  }

  public NodeId id() {
    return node.id();
  }

  public String role() {
    return raft == null ? "down" : node.isPaused() ? "paused" : raft.role().text();
  }

  /// The status of the running node, or else that of a node before its start.
  public NodeStatus status() {
    NodeRun run = node.run();
    return run == null ? NodeStatus.starting(id()) : run.served.status();
  }

  public boolean isDown() {
    return raft == null;
  }

  /// Whether the node runs in this role, and is not paused.
  public boolean actsAs(NodeRole wanted) {
    return role().equals(wanted.text());
  }

  public long term() {
    return raft == null ? disk.hardState().term() : raft.term();
  }

  public @Nullable NodeId vote() {
    return raft == null
        ? node.world().injectedBug().recovered(disk.hardState()).vote()
        : raft.vote();
  }

  public long lastIndex() {
    List<EntryId> ids = raft == null ? stored.get() : List.of(raft.last());
    return ids.isEmpty() ? disk.lastIndex() : ids.getLast().index();
  }

  /// An entry with its term, as in `(t2 x=a)`; in square brackets if the node knows that it is
  /// committed. Empty if the log ends before it.
  public String entry(long index) {
    if (index > lastIndex()) {
      return "";
    }
    long first = raft == null ? lastIndex() + 1 - stored.get().size() : raft.firstIndex();
    if (index < first) {
      return "[snapshot]";
    }
    EntryId id = raft == null ? stored.get().get((int) (index - first)) : raft.idAt(index);
    String text = "t" + id.term() + " " + EntryLabel.of(safety.written(id));
    return raft != null && index <= raft.commitIndex() ? "[" + text + "]" : "(" + text + ")";
  }
}
