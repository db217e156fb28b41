package io.raftctl.service.store.local;

import io.raftctl.node.Answer;
import io.raftctl.node.Node;
import io.raftctl.node.NodeRequest;
import io.raftctl.node.NodeStatus;
import io.raftctl.service.CommandService;
import io.raftctl.statemachine.Reply;
import io.raftctl.statemachine.session.SessionCommand;
import io.raftctl.store.KeyValueStore;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.RequestFormat;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The store of a running node, for the node's own work. Any thread may call.
public final class ReplicatedStore implements NodeStore {
  private final Node node;
  private final KeyValueStore local;
  private final CommandService commands;

  public ReplicatedStore(Node node, KeyValueStore local, CommandService commands) {
    this.node = node;
    this.local = local;
    this.commands = commands;
  }

  public KeyValueStore local() {
    return local;
  }

  @Override
  public @Nullable KeySpace keySpace() {
    return local.keySpace();
  }

  /// The keys for clients that accept old ones. Null also until the node has caught up once,
  /// because they could be older than those that it has shown before its start.
  public @Nullable KeySpace staleKeys() {
    return node.lifecycle().hasCaughtUp() ? local.keySpace() : null;
  }

  @Override
  public void onChange(Runnable listener) {
    local.onChange(listener);
  }

  @Override
  public void setWatched(boolean isWatched) {
    node.localReaders().setWatched(isWatched);
  }

  @Override
  public NodeStatus status() {
    return node.status();
  }

  @Override
  public void submit(
      Request request,
      Duration timeout,
      Consumer<? super Reply> done,
      Consumer<? super Answer> failed) {
    if (local.keySpace() == null) {
      failed.accept(withoutRevisions());
      return;
    }
    byte[] command = RequestFormat.encode(request);
    node.request(
        new NodeRequest.Submit(new SessionCommand.Plain(commands.newId(), command)),
        timeout,
        outcome -> {
          if (outcome instanceof Answer.Done(_, Reply reply)) {
            done.accept(reply);
          } else {
            failed.accept(outcome);
          }
        });
  }

  @Override
  public void read(
      Duration timeout, Consumer<? super KeySpace> done, Consumer<? super Answer> failed) {
    node.confirm(
        timeout,
        () -> {
          KeySpace keys = local.keySpace();
          if (keys == null) {
            failed.accept(withoutRevisions());
          } else {
            done.accept(keys);
          }
        },
        failed);
  }

  /// Like [#read], but only on the leader, which alone knows the times of leases.
  public void readAtLeader(Duration timeout, Consumer<KeySpace> done, Consumer<Answer> failed) {
    NodeStatus now = status();
    if (now.leads()) {
      read(timeout, done, failed);
    } else {
      failed.accept(new Answer.NotLeader(now.leader()));
    }
  }

  /// Like [#read], but a leader returns the keys that it has at this call, once a quorum has
  /// confirmed that it still leads. They contain no write that arrives during the confirmation.
  public void readAsOfNow(Duration timeout, Consumer<KeySpace> done, Consumer<Answer> failed) {
    NodeStatus before = status();
    // While this node waits for its disk, followers may have applied more, and shown it to clients.
    boolean isNewest =
        node.hasCaughtUp() && before.log().appliedIndex() == before.log().commitIndex();
    KeySpace early = before.leads() && isNewest ? local.keySpace() : null;
    read(
        timeout,
        keys -> done.accept(early != null && status().term() == before.term() ? early : keys),
        failed);
  }

  /// The answer of a node that has no keys with revisions. They begin with the first entry of a
  /// leader's term at the latest.
  public Answer withoutRevisions() {
    NodeStatus now = status();
    return now.leads()
        ? new Answer.Unavailable("the leader has not applied its log yet")
        : new Answer.NotLeader(now.leader());
  }
}
