package io.raftctl.lab.benchmark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.raftctl.api.ClusterException;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.Problem;
import io.raftctl.client.Endpoints;
import io.raftctl.client.stream.ScriptedStreamNode;
import io.raftctl.client.stream.ScriptedStreamNode.Answer;
import io.raftctl.client.stream.StreamClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class FirstWriteTest {
  @Test
  void deniedWriteIsNotRepeated() throws IOException {
    try (ScriptedStreamNode node = new ScriptedStreamNode(_ -> Answer.DENY);
        StreamClient client =
            new StreamClient(
                new Endpoints(List.of(node.endpoint()), "the test"), Duration.ofSeconds(10))) {
      ClusterException refusal =
          catchThrowableOfType(ClusterException.class, () -> FirstWrite.awaitAccepted(client));

      assertThat(refusal.problem()).isEqualTo(new Problem(ErrorCode.DENIED, "no role", "get one"));
    }
  }

  /// The node does not answer the first write.
  @Test
  void interruptEndsTheWaitForAnAnswer() throws IOException {
    AtomicInteger writes = new AtomicInteger();
    try (ScriptedStreamNode node =
            new ScriptedStreamNode(
                _ -> writes.getAndIncrement() == 0 ? Answer.SILENCE : Answer.DENY);
        StreamClient client =
            new StreamClient(
                new Endpoints(List.of(node.endpoint()), "the test"), Duration.ofSeconds(1))) {
      Thread.currentThread().interrupt();
      assertThatExceptionOfType(InterruptedException.class)
          .isThrownBy(() -> FirstWrite.awaitAccepted(client));
    }
  }
}
