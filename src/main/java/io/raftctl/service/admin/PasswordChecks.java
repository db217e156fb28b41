package io.raftctl.service.admin;

import io.raftctl.api.ErrorCode;
import io.raftctl.security.Passwords;
import io.raftctl.security.Tokens;
import io.raftctl.service.RequestException;
import java.util.LinkedHashMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Hashes and checks passwords on a few threads of their own. After a new wrong password, a thread
/// pauses, and these pauses never overlap. So nobody can try more than ten passwords a second. Any
/// thread may call.
final class PasswordChecks {
  private static final int WAITING_MAX = 1024;
  private static final long PAUSE_MILLIS = 100;
  private static final int KNOWN_MAX = 1024;

  private static final int THREADS = Math.min(Runtime.getRuntime().availableProcessors(), 4);

  private final ThreadPoolExecutor threads =
      new ThreadPoolExecutor(
          THREADS,
          THREADS,
          1,
          TimeUnit.MINUTES,
          new ArrayBlockingQueue<>(WAITING_MAX),
          Thread.ofPlatform().name("passwords").daemon().factory());

  private final Object pauses = new Object();

  /// The results of the last checks, by a digest of the hash and the password. Many clients of one
  /// user need one run of bcrypt, and clients that repeat an old password delay nobody. Only
  /// `threads` use them: an answer past the queue would lift the limit on guesses.
  private final LinkedHashMap<String, Boolean> known = new LinkedHashMap<>(); // Guarded by this.

  PasswordChecks() {
    threads.allowCoreThreadTimeOut(true);
  }

  CompletableFuture<String> hash(String password, int cost) {
    return run(() -> RequestException.parse(() -> Passwords.hash(password, cost)));
  }

  CompletableFuture<Boolean> matches(String hash, String password) {
    return run(() -> check(hash, password));
  }

  private boolean check(String hash, String password) throws InterruptedException {
    String digest = Tokens.hash(hash + " " + password);
    Boolean isRight = recall(digest);
    if (isRight == null) {
      isRight = Passwords.matches(hash, password);
      if (!isRight) {
        synchronized (pauses) {
          Thread.sleep(PAUSE_MILLIS);
        }
      }
    }
    remember(digest, isRight);
    return isRight;
  }

  private synchronized @Nullable Boolean recall(String digest) {
    return known.get(digest);
  }

  private synchronized void remember(String digest, boolean isRight) {
    known.putLast(digest, isRight);
    if (known.size() > KNOWN_MAX) {
      known.pollFirstEntry();
    }
  }

  /// Skips a task whose result was cancelled, because its client is gone.
  private <A> CompletableFuture<A> run(Callable<A> task) {
    CompletableFuture<A> result = new CompletableFuture<>();
    try {
      threads.execute(() -> {
        try {
          if (!result.isDone()) {
            result.complete(task.call());
          }
        } catch (Exception failure) {
          result.completeExceptionally(failure);
        }
      });
    } catch (RejectedExecutionException full) {
      throw new RequestException(
          ErrorCode.UNAVAILABLE, WAITING_MAX + " passwords wait for their check", "try again");
    }
    return result;
  }
}
