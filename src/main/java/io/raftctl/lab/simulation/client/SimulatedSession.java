package io.raftctl.lab.simulation.client;

import io.raftctl.api.RequestId;
import io.raftctl.statemachine.session.RequestHeader;
import java.util.TreeSet;

/// A session from the client's point of view.
public final class SimulatedSession {
  private final long since;

  private final long id;
  private final boolean ordered;

  /// Sequence numbers of requests that the client may still send or ask for.
  private final TreeSet<Long> unsettled = new TreeSet<>();

  /// Sequence numbers of requests that later ones must follow: all except those that were given up.
  private final TreeSet<Long> chain = new TreeSet<>();

  private long last;

  /// @param since a commit index that a node has reported
  /// @param ordered whether each request must follow the one before it
  public SimulatedSession(long id, long since, boolean ordered) {
    this.id = id;
    this.since = since;
    this.ordered = ordered;
  }

  /// A commit index that a node reported before the session began.
  public long since() {
    return since;
  }

  public boolean ordered() {
    return ordered;
  }

  public RequestId next() {
    last++;
    unsettled.add(last);
    chain.add(last);
    return new RequestId(id, last);
  }

  public RequestHeader header(RequestId request) {
    long settledBelow = unsettled.isEmpty() ? request.sequence() : unsettled.first();
    Long before = ordered ? chain.lower(request.sequence()) : null;
    return new RequestHeader(
        request, since, Math.min(settledBelow, request.sequence()), before == null ? 0 : before);
  }

  /// The client has its answer.
  public void settled(RequestId request) {
    unsettled.remove(request.sequence());
  }

  /// The client stops waiting for the request. It may still ask for the outcome.
  public void givenUp(RequestId request) {
    chain.remove(request.sequence());
  }
}
