package io.raftctl.statemachine.session;

import io.raftctl.api.RequestId;

/// The information about a request in a session's entry, in addition to the command.
///
/// @param id the request's id, the same in each attempt
/// @param since a committed index that the client knew before it sent the first request of the
///   session. So every entry of the session comes after it. If the table does not know the session
///   and no expired session was last used after this index, the session is new
/// @param settledBelow each request of the session with a lower sequence is settled: the client
///   will not send it or ask for it again. At least 1
/// @param after the sequence of an earlier request that must have been handled before this one may
///   run, or 0. So a client's order is kept even if requests are lost
public record RequestHeader(RequestId id, long since, long settledBelow, long after) {
  /// @throws IllegalArgumentException for impossible values
  public RequestHeader {
    boolean sound =
        since >= 0 && settledBelow >= 1 && after >= 0 && after < id.sequence() && id.sequence() > 0;
    if (!sound) {
      throw new IllegalArgumentException(
          "request %s cannot have since %d, settledBelow %d and after %d"
              .formatted(id, since, settledBelow, after));
    }
  }

  /// The header of a client's first request, in a session without an order.
  public static RequestHeader first(RequestId id, long since) {
    return new RequestHeader(id, since, 1, 0);
  }
}
