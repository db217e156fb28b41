package io.raftctl.system.process;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class ProcessIdentityTest {
  @Test
  void recognizesARunningProcess() {
    ProcessIdentity self = ProcessIdentity.of(ProcessHandle.current());
    assertThat(self.alive()).isTrue();
    assertThat(self.running()).contains(ProcessHandle.current());
  }

  @Test
  void distinguishesAProcessWithAReusedPid() {
    ProcessIdentity self = ProcessIdentity.of(ProcessHandle.current());
    ProcessIdentity earlier = new ProcessIdentity(self.pid(), self.startedMillis() - 60_000, "");
    assertThat(earlier.alive()).isFalse();
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void distinguishesAProcessOfAnEarlierBoot() {
    ProcessIdentity self = ProcessIdentity.of(ProcessHandle.current());
    assertThat(self.bootStart()).matches("[0-9a-f-]{36}/[0-9]+");
    String earlierBoot = self.bootStart().replaceFirst("^.", "x");
    assertThat(new ProcessIdentity(self.pid(), self.startedMillis(), earlierBoot).alive())
        .isFalse();
  }

  @Test
  void neverSignalsAProcessWithAReusedPid() throws Exception {
    Process other = new ProcessBuilder("cat").start();
    try {
      ProcessIdentity now = ProcessIdentity.of(other.toHandle());
      ProcessIdentity earlier = new ProcessIdentity(now.pid(), now.startedMillis() - 60_000, "");
      assertThat(Signal.KILL.sendTo(earlier)).isFalse();
      assertThat(now.alive()).isTrue();
    } finally {
      other.destroyForcibly();
    }
  }
}
