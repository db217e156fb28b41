package io.raftctl.client;

import io.raftctl.api.SingleRequest;
import io.raftctl.client.wire.Deadline;
import io.raftctl.client.wire.Endpoint;
import io.raftctl.client.wire.Exchange;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/// A snapshot that a node is sending. It contains its own checksums and its own end mark.
///
/// @param endpoint the node that sends it
public record SnapshotStream(Endpoint endpoint, InputStream bytes) implements AutoCloseable {
  private static final int CONNECT_MILLIS_MAX = 1000;
  private static final int ERROR_BYTES_MAX = 64 << 10;

  /// The time without an answer after which the node must show that it works. If it does not, there
  /// is still time to ask the next leader within the default limit of 5 seconds.
  private static final Duration SILENCE_MAX = Duration.ofSeconds(1);

  /// The result of a request for a snapshot.
  sealed interface Asked {
    record Sending(SnapshotStream stream) implements Asked {}

    record Refused(Exchange.Result.Answered answer) implements Asked {}

    record Silent(String reason) implements Asked {}
  }

  /// Sends one request. Its time limit applies again to each read of the snapshot.
  ///
  /// @param works whether the node answers other requests now. The request for the snapshot ends if
  ///   it does not
  static Asked ask(Endpoint endpoint, Deadline deadline, BooleanSupplier works) {
    try {
      int millis = Math.clamp(deadline.remaining().toMillis(), 1, Integer.MAX_VALUE);
      HttpURLConnection open =
          SingleRequest.open(endpoint.toString(), "/v1/snapshot?timeoutMillis=" + millis);
      open.setConnectTimeout(Math.min(millis, CONNECT_MILLIS_MAX));
      open.setReadTimeout(millis);
      int status = answer(open, works);
      if (status == 200) {
        return new Asked.Sending(new SnapshotStream(endpoint, open.getInputStream()));
      }
      try (InputStream error = open.getErrorStream()) {
        byte[] body = error == null ? new byte[0] : error.readNBytes(ERROR_BYTES_MAX);
        return new Asked.Refused(new Exchange.Result.Answered(status, body));
      }
    } catch (IOException e) {
      return new Asked.Silent(endpoint + " does not answer: " + e.getMessage());
    }
  }

  /// Waits for the status code of the answer.
  private static int answer(HttpURLConnection open, BooleanSupplier works) throws IOException {
    Thread watch =
        Thread.ofPlatform()
            .daemon()
            .name("watch of a snapshot")
            .start(() -> disconnectIfFrozen(open, works));
    try {
      return open.getResponseCode();
    } finally {
      watch.interrupt();
    }
  }

  /// Returns when the node no longer works, or at an interrupt.
  private static void disconnectIfFrozen(HttpURLConnection open, BooleanSupplier works) {
    try {
      do {
        Thread.sleep(SILENCE_MAX);
      } while (works.getAsBoolean());
      if (!Thread.currentThread().isInterrupted()) {
        Exchange.disconnect(open);
      }
    } catch (InterruptedException e) {
      // The node has answered.
    }
  }

  @Override
  public void close() throws IOException {
    bytes.close();
  }
}
