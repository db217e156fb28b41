package io.raftctl.service.budget;

/// A part of the [Budget]. Each kind of use has its own, so that no kind can block another one.
public enum Share {
  /// The connections of clients.
  CONNECTIONS(8),
  /// The connections of members, operators and health probes. Clients cannot use it.
  ALLOWANCE(64),
  /// The content of requests, from their first byte until they are answered.
  REQUESTS(16),

  /// Short calls without their content, and the first bytes of requests that wait for [#REQUESTS].
  QUEUE(16),
  /// Long reads in progress: their lists of keys, and the buffers in which they are encoded.
  READS(32),
  /// The parts of replies that are encoded and not sent yet.
  REPLIES(16),
  /// Calls that stay open, such as those for watches and for the renewal of leases.
  STREAMS(16),
  /// Watches, of which a stream can have many.
  WATCHES(32);

  /// The share is the node's memory divided by this number.
  final int divisor;

  Share(int divisor) {
    this.divisor = divisor;
  }
}
