package io.raftctl.service.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.security.Passwords;
import io.raftctl.statemachine.access.UserTable;
import io.raftctl.testing.Await;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PasswordChecksTest {
  /// The next check begins after five pauses at least, because at most three other threads still
  /// wait for theirs. A slow machine only makes the time longer.
  @Test
  void wrongPasswordsDelayTheNextCheck() {
    PasswordChecks checks = new PasswordChecks();
    String hash = checks.hash("right", Passwords.COST_DEFAULT).join();
    assertThat(hash).as("bcrypt with cost 10").startsWith("$2a$10$");
    assertThat(checks.matches(hash, "right").join()).isTrue();

    long start = System.nanoTime();
    for (int i = 0; i < 8; i++) {
      var _ = checks.matches(UserTable.User.NO_PASSWORD, "wrong" + i);
    }
    assertThat(checks.matches(hash, "right").join()).isTrue();

    assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofMillis(499));
  }

  /// With a pause after each one, the checks would outlast the wait.
  @Test
  void clientsThatRepeatAnOldPasswordDelayNobody() {
    PasswordChecks checks = new PasswordChecks();
    String hash = checks.hash("new", Passwords.COST_DEFAULT).join();
    var old = Stream.generate(() -> checks.matches(hash, "old")).limit(1000).toList();
    var current = checks.matches(hash, "new");

    Await.until("the new password is checked", current::isDone);

    assertThat(current).isCompletedWithValue(true);
    assertThat(old).noneMatch(CompletableFuture::join);
  }
}
