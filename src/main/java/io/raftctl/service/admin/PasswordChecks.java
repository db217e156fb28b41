package io.raftctl.service.admin;

import io.raftctl.api.ErrorCode;
import io.raftctl.security.Passwords;
import io.raftctl.security.Tokens;
import io.raftctl.service.RequestException;
import java.util.LinkedHashSet;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// Hashes and checks passwords one at a time, on a thread of their own. A wrong password delays the
/// next check, so that nobody can try more than ten passwords a second. Any thread may call.
final class PasswordChecks {
  private static final int WAITING_MAX = 1024;
  private static final long PAUSE_MILLIS = 100;
  private static final int MATCHED_MAX = 1024;

  private final ThreadPoolExecutor thread =
      new ThreadPoolExecutor(
          0,
          1,
          1,
          TimeUnit.MINUTES,
          new ArrayBlockingQueue<>(WAITING_MAX),
          Thread.ofPlatform().name("passwords").daemon().factory());

  /// Digests of the last passwords that have matched, so that many clients of one user need one run
  /// of bcrypt. Only `thread` uses them: an answer past the queue would lift the limit on guesses.
  private final LinkedHashSet<String> matched = new LinkedHashSet<>();

  CompletableFuture<String> hash(String password) {
    return run(() -> RequestException.parse(() -> Passwords.hash(password)));
  }

  CompletableFuture<Boolean> matches(String hash, String password) {
    return run(() -> check(hash, password));
  }

  private boolean check(String hash, String password) throws InterruptedException {
    String digest = Tokens.hash(hash + " " + password);
    if (!matched.contains(digest) && !Passwords.matches(hash, password)) {
      Thread.sleep(PAUSE_MILLIS);
      return false;
    }
    matched.addLast(digest);
    if (matched.size() > MATCHED_MAX) {
      matched.removeFirst();
    }
    return true;
  }

  /// Skips a task whose result was cancelled, because its client is gone.
  private <A> CompletableFuture<A> run(Callable<A> task) {
    CompletableFuture<A> result = new CompletableFuture<>();
    try {
      thread.execute(
          () -> {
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
