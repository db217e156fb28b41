package io.raftctl.service.store;

import java.time.Duration;

/// How much history a cluster keeps when it compacts by itself.
public sealed interface Retention {
  /// Only clients compact.
  record Unlimited() implements Retention {}

  /// All revisions of the last `period` are kept.
  record Period(Duration period) implements Retention {}

  /// The last `count` revisions are kept.
  record Revisions(long count) implements Retention {}
}
