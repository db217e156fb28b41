package io.raftctl.statemachine.session;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The record of one session. It is immutable: each method returns a new session, which shares the
/// unchanged parts.
///
/// @param knownSince the horizon of the table when this session was opened. An earlier session with
///   this id may have expired before. Requests with a lower [RequestHeader#since()] may have run in
///   it; their state is known only if `requestStates` has it
/// @param lastUsed the index of the last entry that named this session
/// @param floor requests with a lower sequence are forgotten and never run again
/// @param requestStates the state of each request by sequence, from the floor on; never
///   [RequestState.NotYetApplied]
/// @param bytes its size, as it is counted against the limits
record Session(
    long id, long knownSince, long lastUsed, long floor, RequestStates requestStates, long bytes) {
  /// The size of a session without requests, as it is counted against the limits: a round number
  /// near the size of its objects. Like the limits, it is part of the replicated state machine.
  static final long BYTES = 400;

  /// The size of a request without the text of its reply.
  private static final long REQUEST_STATE_BYTES = 160;

  /// A session that has just been opened.
  Session(long id, long knownSince, long lastUsed) {
    this(id, knownSince, lastUsed, 1, RequestStates.EMPTY, BYTES);
  }

  /// @param since `since` of the request, or 0 if unknown
  RequestState requestState(long sequence, long since) {
    RequestState known = requestStates.get(sequence);
    if (known != null) {
      return known;
    }
    return sequence < floor || since < knownSince
        ? new RequestState.Forgotten()
        : new RequestState.NotYetApplied();
  }

  /// Whether the request has run, was cancelled, or is too old to run.
  boolean isHandled(long sequence) {
    return sequence < floor || requestStates.get(sequence) != null;
  }

  Session usedAt(long index) {
    return new Session(id, knownSince, index, floor, requestStates, bytes);
  }

  /// Forgets the requests below `sequence`, which the client has settled.
  Session settledBelow(long sequence) {
    if (sequence <= floor) {
      return this;
    }
    long[] left = {bytes};
    RequestStates unsettled = requestStates.from(sequence, settled -> left[0] -= bytes(settled));
    return new Session(id, knownSince, lastUsed, sequence, unsettled, left[0]);
  }

  Session with(long sequence, RequestState requestState) {
    assert sequence >= floor && !(requestState instanceof RequestState.NotYetApplied)
        : sequence + " " + requestState;
    assert requestStates.get(sequence) == null : "a request has one state";
    return new Session(
        id,
        knownSince,
        lastUsed,
        floor,
        requestStates.with(sequence, requestState),
        bytes + bytes(requestState));
  }

  /// Forgets the lowest requests until the rest fits. The floor rises with them, so they do not run
  /// again. The floor cannot rise above the largest possible sequence, so a request with that
  /// sequence is recorded as forgotten instead.
  Session shrunkTo(long bytesMax) {
    if (bytes <= bytesMax) {
      return this;
    }
    RequestStates sorted = RequestStates.of(requestStates.all());
    Session left = new Session(id, knownSince, lastUsed, floor, sorted, bytes);
    while (left.bytes > bytesMax) {
      Map.@Nullable Entry<Long, RequestState> lowest = left.requestStates.all().firstEntry();
      if (lowest == null) {
        return left;
      }
      if (lowest.getKey() == Long.MAX_VALUE) {
        long empty = left.bytes - bytes(lowest.getValue());
        return new Session(id, knownSince, lastUsed, left.floor, RequestStates.EMPTY, empty)
            .with(Long.MAX_VALUE, new RequestState.Forgotten());
      }
      left = left.settledBelow(lowest.getKey() + 1);
    }
    return left;
  }

  private static long bytes(RequestState requestState) {
    return REQUEST_STATE_BYTES
        + (requestState instanceof RequestState.Applied applied
            ? applied.reply().text().length()
            : 0);
  }
}
