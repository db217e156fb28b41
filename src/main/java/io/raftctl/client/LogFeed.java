package io.raftctl.client;

import java.time.Duration;
import java.util.List;

/// The committed entries from an index on, without a gap and each once. Any node can continue them,
/// because committed entries are the same everywhere. One thread uses it.
public final class LogFeed {
  private final AdminClient admin;
  private final ResumingReader reader;
  private long next;

  LogFeed(AdminClient admin, ResumingReader reader, long first) {
    this.admin = admin;
    this.reader = reader;
    this.next = first;
  }

  /// The next entries, as many as a node gives at once; none if nothing more is committed within
  /// `wait`.
  public List<LogEntry> next(Duration wait) {
    // After a failure, the next node answers at once, which ends the outage.
    List<LogEntry> entries =
        reader.next(node -> admin.log(node, next, reader.isInOutage() ? Duration.ZERO : wait));
    next = entries.isEmpty() ? next : entries.getLast().index() + 1;
    return entries;
  }
}
