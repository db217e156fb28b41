package io.raftctl.server.etcd;

import com.google.protobuf.ByteString;
import io.grpc.Context;
import io.raftctl.proto.etcd.RangeRequest;
import io.raftctl.proto.etcd.RangeResponse;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Finds the revision after which the new watches of one stream begin. Any thread may call.
///
/// A watch must report no write that ended before it. Only the leader knows these writes, so it is
/// asked for its revision. A watch must also report each write that its client sends after the
/// request, even if the client does not wait for the reply. So this node holds later writes back
/// until the leader has answered.
final class WatchStarts {
  /// A read for the revision only. Each revision below 1 means the newest one. This one asks the
  /// leader for [ReplicatedStore#readAsOfNow], so that writes through other nodes seldom overtake
  /// the watch. A leader of release 0.2 takes it for a usual read.
  static final RangeRequest QUESTION =
      RangeRequest.newBuilder()
          .setKey(ByteString.copyFrom(new byte[1]))
          .setRevision(Long.MIN_VALUE)
          .setCountOnly(true)
          .build();

  private final KvService kv;
  private final LeaderCalls leader;

  // The fields below are guarded by this object.

  private boolean isAsking;

  /// The answer to the next question; null if no watch waits for it.
  private @Nullable CompletableFuture<Long> waiting;

  WatchStarts(KvService kv, LeaderCalls leader) {
    this.kv = kv;
    this.leader = leader;
  }

  /// The revision for a watch whose request arrives now. It fails like a read if no leader answers.
  ///
  /// All watches that arrive during a question share the next one, because a round trip may take
  /// long.
  synchronized CompletableFuture<Long> revision() {
    CompletableFuture<Long> answer = waiting;
    if (answer == null) {
      answer = new CompletableFuture<>();
      waiting = answer;
      leader.holdWritesUntil(answer);
    }
    if (!isAsking) {
      askNext();
    }
    return answer;
  }

  private synchronized void askNext() {
    CompletableFuture<Long> answer = waiting;
    waiting = null;
    isAsking = answer != null;
    if (answer != null) {
      // The client need not have the permission for this key, and learns nothing about it.
      Context.ROOT.run(() -> ask(answer));
    }
  }

  private void ask(CompletableFuture<Long> answer) {
    CompletableFuture<RangeResponse> reply = LocalClient.start(it -> kv.range(QUESTION, it));
    var _ =
        reply.whenComplete(
            (found, failure) -> {
              askNext();
              if (failure == null) {
                answer.complete(found.getHeader().getRevision());
              } else {
                answer.completeExceptionally(failure);
              }
            });
  }
}
