package io.raftctl.simulation;

import io.raftctl.api.RequestId;
import io.raftctl.simulation.observers.ClientHistory;
import io.raftctl.statemachine.session.SessionCommand;
import io.raftctl.store.CommandText;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// A write with all its attempts.
public final class SimulatedWrite {
  public final SimulatedSession session;
  public final RequestId id;
  public final String key;
  public final ClientHistory.Call call;

  /// The index in the answer must be higher than this one, which was in another answer before the
  /// request was sent.
  public final long floor;

  /// Whether an attempt may be in a log, or may still get there.
  public boolean doubtful;

  /// Grows when an attempt begins and when it ends. An answer is ignored if this number has changed
  /// since its attempt began.
  public int tries;

  private final String command;

  private SimulatedWrite(
      SimulatedSession session, String key, String command, long floor, ClientHistory.Call call) {
    this.call = call;
    this.session = session;
    this.id = session.next();
    this.key = key;
    this.command = command;
    this.floor = floor;
  }

  public static SimulatedWrite put(
      SimulatedSession session, String key, String value, long floor, ClientHistory.Call call) {
    return new SimulatedWrite(
        session, key, CommandText.join(List.of("put", key, value)), floor, call);
  }

  public static SimulatedWrite incr(
      SimulatedSession session, String key, long floor, ClientHistory.Call call) {
    return new SimulatedWrite(session, key, "incr " + key, floor, call);
  }

  /// A command of a script, whose reply may be any text.
  public static SessionCommand.Once once(SimulatedSession session, String command) {
    return new SessionCommand.Once(
        session.header(session.next()), command.getBytes(StandardCharsets.UTF_8));
  }

  /// Whether the reply is a number, and not just `OK`.
  public boolean counts() {
    return command.startsWith("incr");
  }

  public SessionCommand.Once submission() {
    return new SessionCommand.Once(session.header(id), command.getBytes(StandardCharsets.UTF_8));
  }
}
