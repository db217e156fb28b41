package io.raftctl.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RaftctlNodeTest {
  @Test
  void pauseOfAnEndedProcessFailsAtOnce() throws Exception {
    Process ended = new ProcessBuilder("true").start();
    ended.waitFor();

    assertThatIOException()
        .isThrownBy(() -> RaftctlNode.freeze(ended.pid()))
        .withMessage("it has ended");
  }

  /// As when a service manager ends all processes of a build.
  @Test
  void frozenProcessEndsWithTheTestsAfterASignalToAll() throws Exception {
    Process frozen = new ProcessBuilder("sleep", "600").start();
    try {
      Process shell = RaftctlNode.freeze(frozen.pid());
      assertThat(shell.toHandle().destroy()).isTrue(); // Unlike Process.destroy, keeps the pipe.
      shell.getOutputStream().close();
      assertThat(frozen.waitFor(10, TimeUnit.SECONDS)).isTrue();
    } finally {
      frozen.destroyForcibly();
    }
  }
}
