package io.raftctl.server.live;

import io.raftctl.node.events.Purpose;

/// The events that a reader wants.
///
/// @param afterMicros the reader has all events up to this time; 0 if it has none
/// @param follows whether to go on with new events; otherwise they end with the known ones
public record EventRequest(long afterMicros, boolean follows, Purpose purpose) {
  /// The same request, but only for events after this time.
  EventRequest after(long micros) {
    return new EventRequest(micros, follows, purpose);
  }
}
