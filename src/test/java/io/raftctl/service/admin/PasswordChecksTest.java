package io.raftctl.service.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.statemachine.access.UserTable;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class PasswordChecksTest {
  /// A slow machine only makes the time longer.
  @Test
  void wrongPasswordsDelayTheNextCheck() {
    PasswordChecks checks = new PasswordChecks();
    String hash = checks.hash("right").join();
    assertThat(checks.matches(hash, "right").join()).isTrue();

    long start = System.nanoTime();
    for (int i = 0; i < 5; i++) {
      var _ = checks.matches(UserTable.User.NO_PASSWORD, "wrong");
    }
    assertThat(checks.matches(hash, "right").join()).isTrue();

    assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofMillis(499));
  }
}
