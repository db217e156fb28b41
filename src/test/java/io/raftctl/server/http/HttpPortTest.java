package io.raftctl.server.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.raftctl.testing.Await;
import io.raftctl.transport.grpc.IoThread;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class HttpPortTest {
  /// An exception would appear as a stack trace when a node or a local cluster stops.
  @Test
  void answerAfterTheEndOfThePortIsDropped() throws Exception {
    CompletableFuture<Consumer<RouteResponse>> unanswered = new CompletableFuture<>();
    Routes routes = (_, done) -> unanswered.complete(done);
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    IoThread io = new IoThread("test");
    Consumer<RouteResponse> done;
    try (io;
        HttpPort port = HttpPort.bind(address, routes, 1, io, PortTls.none(_ -> {}));
        Socket client = new Socket(address.getAddress(), port.port())) {
      port.start();
      client.getOutputStream().write("GET / HTTP/1.1\r\n\r\n".getBytes(US_ASCII));
      done = unanswered.get(1, TimeUnit.MINUTES);
    }
    Await.until("the thread has ended", () -> io.group().isTerminated());

    assertThatNoException().isThrownBy(() -> done.accept(HttpProblems.line(200, "late")));
  }
}
