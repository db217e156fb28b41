package io.raftctl.client.store.logic;

import io.raftctl.store.request.Bytes;
import java.time.Duration;

/// What happens to a job whose command has failed.
///
/// @param backoff the wait after the first attempt
/// @param evenAttempts the number of attempts with that wait. It doubles after each later one
/// @param attemptsMax the number of attempts after which the job is set aside
/// @param deadLetter the prefix for the keys of such jobs
public record RetryPolicy(Duration backoff, int evenAttempts, long attemptsMax, Bytes deadLetter) {
  /// The wait stops growing here.
  private static final Duration WAIT_MAX = Duration.ofHours(1);

  public Duration waitAfter(long attempt) {
    Duration wait = backoff;
    for (long left = attempt - evenAttempts; left > 0 && wait.compareTo(WAIT_MAX) < 0; left--) {
      wait = wait.multipliedBy(2).compareTo(WAIT_MAX) < 0 ? wait.multipliedBy(2) : WAIT_MAX;
    }
    return wait;
  }

  public boolean isLast(long attempt) {
    return attempt >= attemptsMax;
  }
}
