package io.raftctl.lab.torture.workload;

import io.raftctl.api.ClusterException;
import io.raftctl.api.ErrorCode;
import io.raftctl.client.store.Candidate;
import io.raftctl.client.store.StoreClient;
import io.raftctl.lab.linearizability.Operation.Function;
import io.raftctl.lab.linearizability.Operation.Result;
import io.raftctl.lab.linearizability.Value;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.Result.Range;
import io.raftctl.store.request.Result.Txn;
import java.time.Duration;
import java.util.List;
import java.util.Random;

/// Takes a lock as `raftctl lock` does, and writes to a register that the lock guards.
///
/// A lock with a lease may have two holders for a moment, for example when the clock of a node has
/// jumped. So each holder has a fencing token, the register refuses a lower token than that of its
/// last write, and [FencingTokens] checks the order of all tokens. Some clients stop renewing their
/// lease, as if they had died.
final class LeaseLockRoutine extends Routine {
  /// The value of a register before the first write, with the token 0.
  static final String UNWRITTEN = value(0, "0");

  private static final Duration TTL = Duration.ofSeconds(2);

  /// How long a client waits for a lock before it tries another one.
  private static final Duration WAIT = Duration.ofSeconds(3);

  /// The time after which a lock must be free again, once all its clients have stopped.
  private static final Duration FREE_AGAIN = Duration.ofSeconds(20);

  private static final int WRITES_MAX = 20;

  private final StoreClient store;
  private final FencingTokens tokens;

  /// @param tokens the fencing tokens of all clients
  LeaseLockRoutine(RecordingClient client, List<String> keys, Random random, FencingTokens tokens) {
    super(client, keys, random);
    this.store = client.store();
    this.tokens = tokens;
  }

  /// The register's value after a write. The tokens have the same length, so the order of values is
  /// that of tokens.
  private static String value(long token, String number) {
    return "%019d-%s".formatted(token, number);
  }

  /// A bound that is higher than all values with this token, and lower than those with a higher
  /// token.
  private static Bytes endOf(long token) {
    return Bytes.of("%019d.".formatted(token));
  }

  @Override
  void runOnce() throws InterruptedException {
    String key = anyKey();
    try {
      Candidate candidate = candidate(key);
      boolean dies = false;
      try {
        if (hasWon(candidate, key, WAIT)) {
          for (int left = 1 + random.nextInt(WRITES_MAX); left > 0; left--) {
            write(key, candidate.fence());
          }
          dies = random.nextInt(8) == 0;
        }
      } finally {
        if (dies) {
          candidate.abandon();
        } else {
          candidate.close();
        }
      }
    } catch (ClusterException e) {
      // No lock this time: the lease could not be created, or has ended while the client waited.
    }
  }

  private Candidate candidate(String key) {
    return new Candidate(key + "-lock", Bytes.EMPTY, TTL, store);
  }

  private boolean hasWon(Candidate candidate, String key, Duration atMost)
      throws InterruptedException {
    boolean won = candidate.awaitVictory(atMost);
    if (won) {
      tokens.lockAcquired(key, candidate.fence(), candidate.victory());
    }
    return won;
  }

  private void write(String key, long token) {
    Bytes register = Bytes.of(key);
    String value = value(token, client.newValue());
    Request.Compare notLater =
        new Request.Compare(
            KeyRange.key(register), Request.Target.VALUE, Request.Relation.LESS, 0, endOf(token));
    Request write =
        new Request.Txn(
            List.of(notLater),
            List.of(Request.Put.of(register, Bytes.of(value))),
            List.of(Request.Range.of(KeyRange.key(register))));
    long call = client.now();
    try {
      Txn done = (Txn) store.write(write).result();
      if (done.succeeded()) {
        tokens.writeAccepted(key, token, done.revision());
        client.record(Function.PUT, key, Value.of(value), Value.ABSENT, call, Result.DONE);
      } else {
        refused(key, token, (Range) done.results().getFirst(), call);
      }
    } catch (ClusterException e) {
      boolean unknown = e.is(ErrorCode.INDETERMINATE);
      Result result = unknown ? Result.UNKNOWN : Result.FAILED;
      client.record(Function.PUT, key, Value.of(value), Value.ABSENT, call, result);
    }
  }

  /// Records a refused write as a read, because it has read the register. Checks that the refusal
  /// was right.
  private void refused(String key, long token, Range found, long call) {
    String value = found.pairs().isEmpty() ? null : found.pairs().getFirst().value().text();
    Value seen = value == null ? Value.NIL : Value.of(value);
    client.record(Function.GET, key, Value.ABSENT, seen, call, Result.DONE);
    if (value != null && value.compareTo(endOf(token).text()) < 0) {
      broken("%s refused the token %d, although its value was %s".formatted(key, token, value));
    }
  }

  /// Also checks that the lock is free again, although some holders have died.
  @Override
  boolean readObject(String key) throws InterruptedException {
    try {
      Candidate last = candidate(key);
      try (last) {
        if (!hasWon(last, key, FREE_AGAIN)) {
          broken(
              "the lock of %s is not free %d s after its last client stopped"
                  .formatted(key, FREE_AGAIN.toSeconds()));
        }
      }
    } catch (ClusterException e) {
      return false;
    }
    return super.readObject(key);
  }
}
