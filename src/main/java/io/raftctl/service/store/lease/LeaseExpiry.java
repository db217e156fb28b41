package io.raftctl.service.store.lease;

import io.raftctl.node.NodeStatus;
import io.raftctl.service.Background;
import io.raftctl.service.store.local.NodeStore;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.request.Request;
import java.time.Duration;

/// Revokes leases whose time is over, and records the times of others, while this node leads.
final class LeaseExpiry {
  private static final Duration INTERVAL = Duration.ofMillis(500);
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(5);

  /// The outcome is known once the command is applied or this node no longer leads.
  private static final Duration NO_TIMEOUT = Duration.ofDays(1000);

  private final NodeStore store;
  private final LeaseTimes times;
  private final Background background;

  LeaseExpiry(NodeStore store, LeaseTimes times, Background background) {
    this.store = store;
    this.times = times;
    this.background = background;
  }

  /// Checks the leases regularly from now on.
  void start() {
    background.after(INTERVAL, this::checkLeases);
  }

  private void checkLeases() {
    NodeStatus status = store.status();
    KeySpace known = store.keysOrNone();
    times.look(status, known, background.nanos());
    if (known.leases().isEmpty() || !status.leads()) {
      start();
      return;
    }
    // A new leader may not have applied all renewals of its predecessor. After a read, it has.
    store.read(
        READ_TIMEOUT,
        // There may be many leases, and the thread of the node has other work.
        keys -> background.soon(() -> propose(keys)),
        _ -> start());
  }

  private void propose(KeySpace keys) {
    LeaseTimes.Due due = times.due(store.status(), keys, background.nanos());
    for (long lease : due.ended()) {
      propose(new Request.LeaseRevoke(lease), () -> times.settled(due.term(), lease));
    }
    if (!due.left().isEmpty()) {
      propose(
          new Request.LeaseTimes(due.left()),
          () -> due.left().forEach(time -> times.settled(due.term(), time.lease())));
    }
    start();
  }

  private void propose(Request request, Runnable settled) {
    store.submit(request, NO_TIMEOUT, _ -> settled.run(), _ -> settled.run());
  }
}
