package io.raftctl.lab.simulation.invariants;

import io.raftctl.raft.NodeId;
import io.raftctl.statemachine.Reply;

/// Checks that the work of a turn does not grow with the log or the state: a turn runs a limited
/// number of bytes of commands, and produces no long reply.
public final class TurnWork {
  private final NodeId node;
  private final long bytesMax;
  private boolean turning;
  private long bytes;

  /// @param bytesMax a turn runs no further command once its commands have more bytes than this
  public TurnWork(NodeId node, long bytesMax) {
    this.node = node;
    this.bytesMax = bytesMax;
  }

  public void turnBegins() {
    turning = true;
    bytes = 0;
  }

  public void turnEnded() {
    turning = false;
  }

  /// Called before the state machine runs a command.
  public void runs(byte[] command) {
    if (turning && bytes > bytesMax) {
      throw new Violation(
          "work: node %s runs more than %d bytes of commands in one turn".formatted(node, bytes));
    }
    bytes += command.length;
  }

  /// The same reply, with a check that its text is not produced within a turn.
  public Reply watched(Reply reply) {
    return reply.isMadeLater()
        ? Reply.madeLater(() -> {
          if (turning) {
            throw new Violation("work: node " + node + " makes a long reply within a turn");
          }
          return reply.pieces().iterator();
        })
        : reply;
  }
}
