package io.raftctl.cli.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/// The warnings of `raftctl etcd` about a quota that it cannot reach.
class QuotaTest {
  private static final Quota USUAL = new Quota(2L << 30);
  private static final Quota RAISED = new Quota(8L << 30);
  private static final Quota NONE = new Quota(Long.MAX_VALUE);

  @Test
  void raisedQuotaBeyondTheHeapNamesBothLimits() {
    assertThat(RAISED.heapWarning(256 << 20).orElseThrow())
        .startsWith("a heap of 256 MiB holds about 894784 keys")
        .contains("9600 bytes on average", "-Xmx");
  }

  @Test
  void quotaBeyondTheDiskNamesBothSizes() {
    assertThat(USUAL.diskWarning(1L << 30).orElseThrow())
        .startsWith("the quota of 2048 MiB does not fit on this disk of 1024 MiB")
        .contains("--quota-backend-bytes");
  }

  @Test
  void otherQuotasCauseNoWarning() {
    assertThat(RAISED.heapWarning(600 << 20)).isEmpty();
    assertThat(USUAL.heapWarning(64 << 20)).isEmpty();
    assertThat(NONE.heapWarning(64 << 20)).isEmpty();
    assertThat(USUAL.diskWarning(8L << 30)).isEmpty();
    assertThat(USUAL.diskWarning(0)).isEmpty();
    assertThat(NONE.diskWarning(1L << 30)).isEmpty();
  }
}
