package io.raftctl.lab.simulation.node;

import io.raftctl.lab.simulation.invariants.DurableModel;
import io.raftctl.lab.simulation.invariants.Safety;
import io.raftctl.lab.simulation.world.EntryLabel;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.Raft;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The state of a simulated node as a student sees it. A node that is down shows its disk.
public final class NodePicture {
  private final SimulatedNode node;
  private final @Nullable Raft raft;
  private final Safety safety;
  private final DurableModel disk;

  /// The entries on the disk of a node that is down, synced or not.
  private final List<EntryId> stored;

  public NodePicture(SimulatedNode node, Safety safety, List<EntryId> stored) {
    this.stored = stored;
    this.node = node;
    this.raft = node.raft();
    this.safety = safety;
    this.disk = safety.disk(node.id());
  }

  public NodeId id() {
    return node.id();
  }

  public String role() {
    return raft == null ? "down" : node.isPaused() ? "paused" : raft.role().text();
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
    return raft != null
        ? raft.last().index()
        : stored.isEmpty() ? disk.lastIndex() : stored.getLast().index();
  }

  /// An entry with its term, as in `(t2 x=a)`; in square brackets if the node knows that it is
  /// committed. Empty if the log ends before it.
  public String entry(long index) {
    if (index > lastIndex()) {
      return "";
    }
    long first = raft == null ? lastIndex() + 1 - stored.size() : raft.firstIndex();
    if (index < first) {
      return "[snapshot]";
    }
    EntryId id = raft == null ? stored.get((int) (index - first)) : raft.idAt(index);
    String text = "t" + id.term() + " " + EntryLabel.of(safety.written(id));
    return raft != null && index <= raft.commitIndex() ? "[" + text + "]" : "(" + text + ")";
  }
}
