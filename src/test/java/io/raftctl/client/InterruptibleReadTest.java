package io.raftctl.client;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.raftctl.testing.Await;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class InterruptibleReadTest {
  /// The other side sends nothing.
  @Test
  void interruptEndsTheReadAndClosesTheConnection() throws Exception {
    InetAddress here = InetAddress.getLoopbackAddress();
    try (ServerSocket server = new ServerSocket(0, 1, here);
        Socket socket = new Socket(here, server.getLocalPort())) {
      FutureTask<Integer> read =
          new FutureTask<>(() -> InterruptibleRead.run(socket.getInputStream()::read));
      Thread reader = Thread.ofPlatform().daemon().start(read);
      Await.until("the read waits", () -> reader.getState() == Thread.State.WAITING);
      reader.interrupt();

      assertThatExceptionOfType(ExecutionException.class)
          .isThrownBy(() -> read.get(20, TimeUnit.SECONDS))
          .withCauseInstanceOf(InterruptedIOException.class);
      Await.until("the connection is closed", socket::isClosed);
    }
  }
}
