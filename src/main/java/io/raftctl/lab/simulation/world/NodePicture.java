package io.raftctl.lab.simulation.world;

import io.raftctl.lab.simulation.disk.EntryRot;
import io.raftctl.lab.simulation.invariants.DurableModel;
import io.raftctl.lab.simulation.invariants.Safety;
import io.raftctl.node.NodeStatus;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.Raft;
import io.raftctl.raft.role.NodeRole;
import io.raftctl.storage.log.Inspection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The state of a simulated node as a student sees it. A node that is down shows its disk.
public final class NodePicture {
  private final SimulatedNode node;
  private final @Nullable Raft raft;
  private final Safety safety;
  private final DurableModel disk;

  public NodePicture(SimulatedNode node) {

    this.node = node;
    this.raft = node.raft();
    this.safety = node.world().safety();
    this.disk = safety.disk(node.id());
  }

  public NodeId id() {
    return node.id();
  }

  /// The entries on the disk, synced or not.
  public List<Inspection.Found> stored() {
    return EntryRot.entries(node.storage());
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
    if (raft != null) {
      return raft.last().index();
    }
    List<Inspection.Found> stored = stored();
    return stored.isEmpty() ? disk.lastIndex() : stored.getLast().id().index();
  }

  /// An entry with its term, as in `(t2 x=a)`; in square brackets if the node knows that it is
  /// committed. Empty if the log ends before it.
  public String entry(long index) {
    if (index > lastIndex()) {
      return "";
    }
    long first = raft == null ? lastIndex() + 1 - stored().size() : raft.firstIndex();
    if (index < first) {
      return "[snapshot]";
    }
    EntryId id = raft == null ? stored().get((int) (index - first)).id() : raft.idAt(index);
    String text = "t" + id.term() + " " + EntryLabel.of(safety.written(id));
    return raft != null && index <= raft.commitIndex() ? "[" + text + "]" : "(" + text + ")";
  }
}
