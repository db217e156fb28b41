package io.raftctl.lab.simulation.script;

import io.raftctl.lab.Named;

/// The kind of a simulated client's request to the store with revisions. The details, such as the
/// keys, are derived from the number of the client and the number of the request.
public enum StoreRequest implements Named {
  PUT,
  /// Deletes a range of keys.
  DELETE,
  /// Runs a transaction with comparisons.
  TXN,
  /// Sends transactions that change many keys, so that the history soon fills a block. Some values
  /// are small, and some stay for long.
  BATCH,
  COMPACT,
  /// Reads keys, also at earlier revisions and from each node's own state.
  READ,
  /// Watches keys until the end of the run, at one node after another.
  WATCH,
  /// Creates a lease with a key, renews it for a while, and then revokes it or lets it end.
  LEASE,
  /// Lets three clients ask for a lock. Another client may delete their keys or revoke their
  /// leases.
  LOCK,
  /// Adds jobs to a queue, and starts workers that may fail or die.
  JOBS,

  /// Turns Auth on, lets a user write, revokes the permission, and lets the user try all nodes.
  USER,

  /// From now on, leaders keep the history until their memory is short, which is soon.
  HISTORY,
  /// Sends several puts on one stream.
  STREAM,
  /// Watches keys for a second, as a client of `/kv` does.
  EVENTS;
}
