package io.raftctl.lab.torture.workload;

import io.raftctl.lab.linearizability.Operation.Function;
import io.raftctl.lab.linearizability.Operation.Result;
import io.raftctl.lab.linearizability.Value;
import java.util.List;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Takes a lock, holds it for a moment, and releases it. The lock's value is the number of its
/// holder, or `free`.
///
/// If the outcome of a command is unknown, the client asks for it. Otherwise it might hold a lock
/// without knowing it, and block all others forever.
final class LockRoutine extends Routine {
  static final String FREE = "free";

  private static final int HELD_MICROS_MAX = 10_000;

  private @Nullable String held;

  LockRoutine(RecordingClient client, List<String> keys, Random random) {
    super(client, keys, random);
  }

  @Override
  void runOnce() throws InterruptedException {
    if (held == null) {
      lock(anyKey());
    } else {
      LockSupport.parkNanos(random.nextInt(HELD_MICROS_MAX) * 1000L);
      unlock(held);
    }
  }

  @Override
  void end() throws InterruptedException {
    if (held != null) {
      unlock(held);
    }
  }

  /// Reads the lock back by trying to take it. The history then shows a lock that is still held
  /// after its release, or that is free although a client holds it.
  @Override
  boolean readObject(String key) throws InterruptedException {
    return lock(key).answered();
  }

  private RecordingClient.Reply lock(String key) throws InterruptedException {
    long call = client.now();
    RecordingClient.Reply reply =
        client.submitAndResolve("cas " + key + " " + FREE + " " + client.number());
    held = reply.done() ? key : null;
    client.record(Function.LOCK, key, Value.ABSENT, holder(reply), call, reply.result());
    return reply;
  }

  private void unlock(String key) throws InterruptedException {
    long call = client.now();
    String me = client.number();
    RecordingClient.Reply reply = client.submitAndResolve("cas " + key + " " + me + " " + FREE);
    switch (reply.result()) {
      case DONE, UNKNOWN -> held = null;
      case FAILED -> {} // The client still holds the lock, and tries again.
      case REFUSED -> {
        held = null;
        broken(
            "client %s held the lock %s, but its value is now %s"
                .formatted(me, key, reply.reply()));
      }
    }
    client.record(Function.UNLOCK, key, Value.ABSENT, holder(reply), call, reply.result());
  }

  /// The holder that a refusal names; empty if the lock is free or its key is missing. The checker
  /// rejects a history in which a free lock is refused.
  private static Value holder(RecordingClient.Reply reply) {
    if (reply.result() != Result.REFUSED) {
      return Value.ABSENT;
    }
    return Value.of(reply.missing() || reply.reply().equals(FREE) ? "" : reply.reply());
  }
}
