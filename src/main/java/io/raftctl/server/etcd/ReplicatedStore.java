package io.raftctl.server.etcd;

import io.raftctl.api.RequestId;
import io.raftctl.node.Answer;
import io.raftctl.node.NodeStatus;
import io.raftctl.node.store.NodeStore;
import io.raftctl.proto.etcd.ResponseHeader;
import io.raftctl.service.ServedNode;
import io.raftctl.statemachine.Reply;
import io.raftctl.statemachine.session.RequestState;
import io.raftctl.statemachine.session.SessionCommand;
import io.raftctl.store.KeyValueStore;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.keyspace.Request;
import io.raftctl.store.keyspace.RequestFormat;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The store as the services use it: writes go through the log, reads do not. Any thread may call.
final class ReplicatedStore implements NodeStore {
  private final ServedNode served;
  private final KeyValueStore local;
  private final long clusterId;
  private final long memberId;

  ReplicatedStore(ServedNode served, KeyValueStore local) {
    this.served = served;
    this.local = local;
    this.clusterId = EtcdIds.ofCluster(served.cluster());
    this.memberId = EtcdIds.ofMember(served.id());
  }

  @Override
  public @Nullable KeySpace keySpace() {
    return local.keySpace();
  }

  /// The keys for clients that accept old ones. Null also until the node has caught up once,
  /// because they could be older than those that it has shown before its start.
  @Nullable KeySpace staleKeys() {
    return served.node().hasCaughtUpOnce() ? local.keySpace() : null;
  }

  @Override
  public void onChange(Runnable listener) {
    local.onChange(listener);
  }

  @Override
  public NodeStatus status() {
    return served.node().status();
  }

  /// The header of replies that do not concern keys.
  ResponseHeader headerWithoutRevision() {
    return header(0);
  }

  ResponseHeader header(long revision) {
    return ResponseHeader.newBuilder()
        .setClusterId(clusterId)
        .setMemberId(memberId)
        .setRevision(revision)
        .setRaftTerm(served.node().status().term())
        .build();
  }

  /// Proposes a command without an id. If its client sends it again, it is applied again.
  @Override
  public void submit(
      byte[] command,
      Duration timeout,
      Consumer<? super Reply> done,
      Consumer<? super Answer> failed) {
    propose(null, command, timeout, done, failed);
  }

  /// Proposes a command of a client, unless this node leads and the quota has no room for it. Other
  /// nodes do not decide this, because their keys may be out of date.
  ///
  /// @param id the id that the client has given to the command; null if there is none. Commands
  ///   with the same id are applied once, and get the same reply
  /// @param done called with the reply once the command is applied, on a thread of the node
  /// @param failed called instead if the command is not applied, or if the outcome is unknown
  void submit(
      @Nullable RequestId id,
      byte[] command,
      Duration timeout,
      Consumer<? super Reply> done,
      Consumer<? super Answer> failed) {
    if (id == null || hasRoomFor(command) || !leads()) {
      proposeWithinQuota(id, command, timeout, done, failed);
      return;
    }
    // An earlier attempt may have been applied while there was room.
    served
        .node()
        .ask(
            id,
            0,
            timeout,
            outcome -> {
              if (outcome instanceof Answer.Known(_, RequestState.Applied(_, Reply first))) {
                done.accept(first);
              } else if (outcome instanceof Answer.Known) {
                proposeWithinQuota(id, command, timeout, done, failed);
              } else {
                failed.accept(outcome);
              }
            });
  }

  private boolean hasRoomFor(byte[] command) {
    NodeStatus now = status();
    return !now.diskFull() && !now.memoryFull() && local.hasRoomFor(command);
  }

  private boolean leads() {
    return status().leads();
  }

  private void proposeWithinQuota(
      @Nullable RequestId id,
      byte[] command,
      Duration timeout,
      Consumer<? super Reply> done,
      Consumer<? super Answer> failed) {
    if (leads() && local.exceedsQuota(command) && local.quotaPermille() < 1000) {
      failed.accept(new Answer.Unavailable("the quota has no room for the command", true));
    } else {
      // If the quota counts as used, the node refuses the command, and its alarm begins.
      propose(id, command, timeout, done, failed);
    }
  }

  private void propose(
      @Nullable RequestId id,
      byte[] command,
      Duration timeout,
      Consumer<? super Reply> done,
      Consumer<? super Answer> failed) {
    if (local.keySpace() == null) {
      failed.accept(withoutRevisions());
      return;
    }
    // The client does not learn a random id, so it cannot send the same id again. No session has to
    // remember the reply.
    SessionCommand proposed =
        id == null
            ? new SessionCommand.Plain(
                new RequestId(ThreadLocalRandom.current().nextLong(), 1), command)
            : served.firstTry(id, command);
    served
        .node()
        .submit(
            proposed,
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
    served
        .node()
        .state(
            timeout,
            _ -> {
              KeySpace keys = local.keySpace();
              if (keys == null) {
                failed.accept(withoutRevisions());
              } else {
                lengthenHistory(keys);
                done.accept(keys);
              }
            },
            failed);
  }

  /// Like [#read], but a leader returns the keys that it has at this call, once a quorum has
  /// confirmed that it still leads. They contain no write that arrives during the confirmation.
  void readAsOfNow(
      Duration timeout, Consumer<? super KeySpace> done, Consumer<? super Answer> failed) {
    NodeStatus before = status();
    KeySpace early = before.leads() && served.node().hasCaughtUp() ? local.keySpace() : null;
    read(
        timeout,
        keys -> done.accept(early != null && status().term() == before.term() ? early : keys),
        failed);
  }

  /// Counts a client's read for the metrics. [#read] does not, because the node also calls it for
  /// itself, to end leases.
  void countRead() {
    served.node().counters().reads.increment();
  }

  /// Proposes a request without effect if the store has not applied any [Request] yet. Until then,
  /// it keeps only a short history. Reads do not change that, because they are not in the log.
  private void lengthenHistory(KeySpace keys) {
    if (!keys.hasLongHistory()) {
      byte[] noChange = RequestFormat.encode(new Request.LeaseTimes(List.of()));
      submit(noChange, Duration.ofSeconds(5), _ -> {}, _ -> {});
    }
  }

  private Answer withoutRevisions() {
    NodeStatus now = served.node().status();
    if (!now.leads()) {
      return new Answer.NotLeader(now.leader());
    }
    return now.membersWithOldFormats().isEmpty()
        ? new Answer.Unavailable("the nodes have not reported their releases yet")
        : new Answer.Denied(
            "nodes %s run an earlier release of raftctl".formatted(now.membersWithOldFormats()),
            "upgrade them");
  }
}
