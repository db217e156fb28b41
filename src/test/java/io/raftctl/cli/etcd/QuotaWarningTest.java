package io.raftctl.cli.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/// The warning of `raftctl etcd` about a quota that its heap cannot reach.
class QuotaWarningTest {
  @Test
  void raisedQuotaBeyondTheHeapNamesBothLimits() {
    assertThat(FlagSettings.quotaWarning(8L << 30, 256 << 20))
        .startsWith("a heap of 256 MiB holds about 894784 keys")
        .contains("9600 bytes on average", "-Xmx");
  }

  @Test
  void otherQuotasCauseNoWarning() {
    assertThat(FlagSettings.quotaWarning(8L << 30, 600 << 20)).isEmpty();
    assertThat(FlagSettings.quotaWarning(2L << 30, 64 << 20)).isEmpty();
    assertThat(FlagSettings.quotaWarning(Long.MAX_VALUE, 64 << 20)).isEmpty();
  }
}
