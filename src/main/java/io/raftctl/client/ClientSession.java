package io.raftctl.client;

import io.raftctl.api.ErrorCode;
import io.raftctl.api.Problem;
import io.raftctl.api.RequestId;
import io.raftctl.system.SystemRandom;
import java.util.TreeSet;

/// Gives each request of one client its id, and keeps the data that each request carries so that
/// the cluster applies it once. Any thread may call.
public final class ClientSession {
  private static final long UNKNOWN = -1;

  private final long id;

  /// Sequences that may still be sent or asked for.
  private final TreeSet<Long> unsettled = new TreeSet<>();

  private long last;
  private long since = UNKNOWN;

  /// Creates a session with a unique id: 64 bits from the system's random source. Two clients with
  /// the same session would get each other's answers.
  public ClientSession() {
    this(SystemRandom.nextLong());
  }

  public ClientSession(long id) {
    this.id = id;
  }

  public long id() {
    return id;
  }

  /// The id of a new request. Sequences count up from 1.
  public synchronized RequestId next() {
    last++;
    unsettled.add(last);
    return new RequestId(id, last);
  }

  /// Records that the outcome of a request is known, so that the client neither sends nor queries
  /// it again.
  public synchronized void settle(RequestId request) {
    unsettled.remove(request.sequence());
  }

  /// The outcome of a command that was given up with this problem. The command is settled unless
  /// its outcome is unknown.
  public Outcome giveUp(RequestId request, Problem problem) {
    if (problem.code() == ErrorCode.INDETERMINATE) {
      return new Outcome.Indeterminate(request, since(), problem.message());
    }
    settle(request);
    return new Outcome.NotApplied(request, problem);
  }

  /// The lowest sequence that may still be sent or asked for.
  public synchronized long settledBelow() {
    return unsettled.isEmpty() ? last + 1 : unsettled.first();
  }

  /// Takes a commit index that a node reported. Only the first one counts, and it must come before
  /// the first request is sent, because all requests of the session must come after that index in
  /// the log.
  ///
  /// @param commitIndex negative if the node did not report one
  public synchronized void learn(long commitIndex) {
    if (since == UNKNOWN && commitIndex >= 0) {
      since = commitIndex;
    }
  }

  /// A commit index from before the first request; 0 is always correct.
  public synchronized long since() {
    return Math.max(0, since);
  }
}
