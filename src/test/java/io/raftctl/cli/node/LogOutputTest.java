package io.raftctl.cli.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.testing.Await;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class LogOutputTest {
  private final CompletableFuture<Void> readerRuns = new CompletableFuture<>();
  private final ByteArrayOutputStream read = new ByteArrayOutputStream();
  private final LogOutput output =
      new LogOutput(
          new PrintStream(read, false, UTF_8) {
            @Override
            public void flush() {
              readerRuns.join();
            }
          },
          count -> "dropped " + count + "\n");

  @Test
  void stoppedReaderGetsTheFirstLinesAndTheNumberOfTheOthers() {
    String line = "x".repeat(1023) + "\n";
    int kept = LogOutput.QUEUED_CHARS_MAX / line.length();
    for (int count = 0; count < kept + 7; count++) {
      output.write(line);
    }

    readerRuns.complete(null);
    Await.until("the notice is written", () -> read.toString(UTF_8).endsWith("dropped 7\n"));
    output.write("next\n");

    Await.until("the next line is written", () -> read.toString(UTF_8).endsWith("next\n"));
    assertThat(read.toString(UTF_8)).isEqualTo(line.repeat(kept) + "dropped 7\nnext\n");
    assertThat(output.blockedTime()).isEmpty();
  }
}
