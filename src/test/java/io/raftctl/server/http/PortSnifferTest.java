package io.raftctl.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.raftctl.server.connection.Connections;
import io.raftctl.server.connection.GrpcMethods;
import io.raftctl.service.RequestException;
import io.raftctl.service.budget.Budget;
import io.raftctl.transport.grpc.IoThread;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The limits of a port that is open to strangers.
class PortSnifferTest {
  private final IoThread io = new IoThread("sniffer");
  private final List<Socket> clients = new ArrayList<>();
  private Server server;

  @AfterEach
  void stop() throws IOException {
    for (Socket client : clients) {
      client.close();
    }
    server.shutdownNow();
    io.close();
  }

  private void serve(Duration firstBytesMax) throws IOException {
    serve(firstBytesMax, PortSniffer.AT_ONCE);
  }

  private void serve(Duration firstBytesMax, CompletionStage<?> http2Begins) throws IOException {
    Routes routes =
        new Routes() {
          @Override
          public void handle(RouteRequest request, Consumer<RouteResponse> done) {
            done.accept(RouteResponse.json(200, "{}"));
          }

          @Override
          public RouteResponse refusal(RequestException refusal) {
            return RouteResponse.json(400, "{}");
          }
        };
    server =
        new PortSniffer(
                routes,
                PortTls.none(_ -> {}),
                new Connections(new Budget(1 << 30), 10, io.group().next(), _ -> {}),
                GrpcMethods.of(List.of()),
                firstBytesMax,
                http2Begins)
            .install(NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0)))
            .bossEventLoopGroup(io.group())
            .workerEventLoopGroup(io.group())
            .channelType(NioServerSocketChannel.class)
            .directExecutor()
            .build()
            .start();
  }

  private Socket connect() throws IOException {
    Socket client = new Socket("127.0.0.1", server.getPort());
    client.setSoTimeout(10_000);
    clients.add(client);
    return client;
  }

  private static boolean answers(Socket client) throws IOException {
    client.getOutputStream().write("GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
    return client.getInputStream().read() == 'H';
  }

  @Test
  void silentConnectionIsClosed() throws Exception {
    serve(Duration.ofMillis(100));
    Socket silent = connect();
    Socket slow = connect();
    slow.getOutputStream().write("PRI * HTTP/2".getBytes(StandardCharsets.US_ASCII));
    assertThat(silent.getInputStream().read()).isEqualTo(-1);
    assertThat(slow.getInputStream().read()).isEqualTo(-1);
  }

  @Test
  void connectionWithAProtocolStaysOpen() throws Exception {
    serve(Duration.ofSeconds(1));
    Socket spoken = connect();
    assertThat(answers(spoken)).isTrue();
    assertThat(connect().getInputStream().read()).as("a later one has timed out").isEqualTo(-1);
    spoken.getInputStream().skipNBytes(spoken.getInputStream().available());
    spoken.getOutputStream().write("GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
    assertThat(spoken.getInputStream().read()).isEqualTo('H');
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1_000})
  void http2WaitsUntilThePortTakesItAndHttp1DoesNot(int earlyFrames) throws Exception {
    CompletableFuture<Void> http2Begins = new CompletableFuture<>();
    serve(Duration.ofSeconds(1), http2Begins);
    Socket held = connect();
    String emptySettings = "\0\0\0\4\0\0\0\0\0";
    String start = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + emptySettings.repeat(1 + earlyFrames);
    held.getOutputStream().write(start.getBytes(StandardCharsets.US_ASCII));

    assertThat(answers(connect())).isTrue();
    assertThat(connect().getInputStream().read())
        .as("a later, silent one has timed out")
        .isEqualTo(-1);
    assertThat(held.getInputStream().available()).isZero();

    http2Begins.complete(null);
    assertThat(held.getInputStream().readNBytes(4)).as("a frame of settings").endsWith(4);
  }
}
