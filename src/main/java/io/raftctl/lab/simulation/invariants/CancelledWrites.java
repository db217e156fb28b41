package io.raftctl.lab.simulation.invariants;

import io.raftctl.node.CommandEnvelope;
import io.raftctl.raft.Entry;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.Raft;
import io.raftctl.store.ReadableText;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.RequestFormat;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// A write that its client has cancelled never leaves the client's node afterwards: the node
/// neither forwards it to the leader, nor appends it to its own log.
public final class CancelledWrites {
  /// The node of each cancelled write, by its command. No two such writes have the same command.
  private final SortedMap<Bytes, NodeId> cancelled = new TreeMap<>();

  public void cancelled(NodeId node, Request write) {
    cancelled.put(Bytes.wrap(RequestFormat.encode(write)), node);
  }

  public void forwards(NodeId node, Request request) {
    if (!cancelled.isEmpty() && !request.isReadOnly()) {
      check(node, RequestFormat.encode(request), "forwarded");
    }
  }

  /// @param appended the entries that a turn of this node has appended
  public void turnEnded(Raft raft, List<Entry> appended) {
    if (cancelled.isEmpty() || !raft.leads()) {
      return;
    }
    for (Entry entry : appended) {
      if (entry.kind() == Entry.Kind.COMMAND && entry.term() == raft.term()) {
        byte[] command = CommandEnvelope.decode(entry.data()).machineCommand();
        if (command != null) {
          check(raft.id(), command, "appended");
        }
      }
    }
  }

  private void check(NodeId node, byte[] command, String action) {
    if (node.equals(cancelled.get(Bytes.wrap(command)))) {
      throw new Violation(
          "cancellation: node %s %s '%s' after its client had cancelled it"
              .formatted(node, action, ReadableText.command(command)));
    }
  }
}
