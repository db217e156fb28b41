package io.raftctl.lab.simulation.client;

import io.raftctl.api.RequestId;
import io.raftctl.lab.simulation.observers.ClientHistory;
import io.raftctl.lab.simulation.world.SimulatedNode;
import io.raftctl.node.Answer;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/// A write with all its attempts.
final class SimulatedWrite {
  final SimulatedSession session;
  final RequestId id;
  final String key;
  final ClientHistory.Call call;

  /// The index in the answer must be higher than this one, which was in another answer before the
  /// request was sent.
  final long floor;

  /// Whether an attempt may be in a log, or may still get there.
  boolean doubtful;

  /// Grows when an attempt begins and when it ends. An answer is ignored if this number has changed
  /// since its attempt began.
  int tries;

  private final String command;

  SimulatedWrite(
      SimulatedSession session, String key, String command, long floor, ClientHistory.Call call) {
    this.call = call;
    this.session = session;
    this.id = session.next();
    this.key = key;
    this.command = command;
    this.floor = floor;
  }

  /// Whether the reply is a number, and not just `OK`.
  boolean counts() {
    return command.startsWith("incr");
  }

  /// Makes one attempt.
  void sendTo(SimulatedNode node, Consumer<Answer> done) {
    node.submit(session.header(id), command.getBytes(StandardCharsets.UTF_8), done);
  }
}
