package io.raftctl.service.store;

import io.raftctl.node.NodeStatus;
import io.raftctl.service.Blocking;
import io.raftctl.service.Caller;
import io.raftctl.service.store.watch.KeyEventReader;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyChange;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Result;
import java.util.List;

/// Reports each leader of an election, and each of its values, to one client. It waits, so it needs
/// a thread of its own.
public final class ElectionObserver {
  /// The client of the reports.
  public interface Client {
    /// Returns once the client has read the earlier reports.
    void awaitReady() throws InterruptedException;

    void send(long revision, KeyValue leader);
  }

  private final StoreService store;
  private final Caller caller;
  private final Client client;

  /// @throws RequestException if this node is a learner
  public ElectionObserver(StoreService store, NodeStatus node, Caller caller, Client client) {
    caller.api().requireVoter(node);
    this.store = store;
    this.caller = caller;
    this.client = client;
  }

  /// Ends only by an exception, such as that for a client that has lost its permission.
  public void run(Candidates all) throws InterruptedException {
    while (true) {
      Result.Range oldest = Blocking.await(all.awaitOldest());
      KeyValue leader = oldest.pairs().getFirst();
      report(oldest.revision(), leader);
      reportValues(leader.key(), oldest.revision() + 1);
    }
  }

  /// Returns when the key is deleted, or may be.
  private void reportValues(Bytes key, long from) throws InterruptedException {
    try (KeyEventReader reader = store.watches().reader(KeyRange.key(key), from)) {
      List<KeyChange> events = Blocking.await(reader.events());
      for (; !events.isEmpty(); events = Blocking.await(reader.events())) {
        for (KeyChange event : events) {
          if (event.pair().isDeletion()) {
            return;
          }
          report(event.revision(), event.pair());
        }
      }
    }
  }

  private void report(long revision, KeyValue leader) throws InterruptedException {
    client.awaitReady();
    caller.current().requireRead(KeyRange.key(leader.key()));
    client.send(revision, leader);
  }
}
