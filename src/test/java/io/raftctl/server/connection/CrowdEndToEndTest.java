package io.raftctl.server.connection;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.raftctl.proto.etcd.KVGrpc;
import io.raftctl.proto.etcd.RangeRequest;
import io.raftctl.proto.etcd.RequestOp;
import io.raftctl.proto.etcd.TxnRequest;
import io.raftctl.proto.etcd.WatchCreateRequest;
import io.raftctl.proto.etcd.WatchGrpc;
import io.raftctl.proto.etcd.WatchRequest;
import io.raftctl.proto.v1.ClientGrpc;
import io.raftctl.proto.v1.CommandBatch;
import io.raftctl.proto.v1.CommandRequest;
import io.raftctl.testing.Await;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.FreePorts;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.NodeProcesses;
import io.raftctl.testing.RawCall;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Crowds of clients at the leader of three nodes with a heap of 128 MB. Each crowd asks for much
/// more memory than that, while another client puts a small key.
@EndToEnd
@LongRun
class CrowdEndToEndTest {
  private static final String MEGABYTE = "x".repeat(1_000_000);
  private static final RangeRequest BIG = RangeRequest.newBuilder().setKey(bytes("big")).build();
  private static final RangeRequest ALL =
      RangeRequest.newBuilder().setKey(bytes("k/")).setRangeEnd(bytes("k0")).build();

  private static NodeProcesses nodes;
  private static URI leader;
  private static double term;

  private final List<ManagedChannel> channels = new ArrayList<>();

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    List<String> addresses = FreePorts.addresses(3);
    nodes = new NodeProcesses(folder, addresses);
    for (int id = 1; id <= 3; id++) {
      nodes.start(
          String.valueOf(id),
          nodes
              .command(
                  "node",
                  "--id=" + id,
                  "--listen=" + addresses.get(id - 1),
                  "--http=127.0.0.1:0",
                  "--peers=" + NodeProcesses.peers(addresses),
                  "--data-dir=data" + id,
                  "--election-timeout=2s",
                  "--ready-file=" + id + ".ready")
              .with("RAFTCTL_JAVA_OPTS", "-Xmx128m"));
    }
    leader = URI.create("http://" + addresses.get(Integer.parseInt(nodes.awaitLeader()) - 1));
    Await.until("the store takes writes", () -> http("PUT /kv/big", MEGABYTE).equals("200"));
    StringBuilder puts = new StringBuilder();
    for (int key = 0; key < 10_000; key++) {
      puts.append("put k/").append(key).append(' ').append(MEGABYTE, 0, 1000).append('\n');
    }
    nodes.submit(puts.toString()).assertExit(0);
    term = metric("raftctl_term");
  }

  @AfterAll
  static void stop() throws InterruptedException {
    nodes.killAll();
  }

  @AfterEach
  void nodeStillLeadsAndHasItsMemoryBack() throws IOException {
    channels.forEach(ManagedChannel::shutdownNow);
    for (String share : List.of("requests", "reads", "replies", "streams", "watches")) {
      String name = "raftctl_budget_used_bytes{share=\"" + share + "\"}";
      Await.until(share + " is free", () -> metric(name) == 0);
    }
    assertThat(metric("raftctl_term")).isEqualTo(term);
    assertThat(metric("raftctl_role{role=\"leader\"}")).isOne();
    assertThat(metric("process_resident_memory_bytes")).isLessThan(400e6);
    assertThat(nodes.log("1") + nodes.log("2") + nodes.log("3")).doesNotContain("\tat ");
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  /// The sum of the samples whose line begins with this text; 0 if there is none.
  private static double metric(String name) throws IOException {
    try (InputStream text = leader.resolve("/metrics").toURL().openStream()) {
      return new String(text.readAllBytes(), UTF_8)
          .lines()
          .filter(line -> line.startsWith(name + " "))
          .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
          .sum();
    }
  }

  /// Sends a request, reads the whole answer, and returns its status. A refusal has its reason.
  private static String http(String route, String body) throws IOException {
    try (Socket socket = send(route, body)) {
      String status = String.valueOf(SmallPort.status(socket));
      if (!status.equals("200")) {
        return status + " " + new String(socket.getInputStream().readAllBytes(), UTF_8);
      }
      socket.getInputStream().transferTo(OutputStream.nullOutputStream());
      return status;
    }
  }

  private static Socket send(String route, String body) throws IOException {
    Socket socket = new Socket(leader.getHost(), leader.getPort());
    socket.setSoTimeout(120_000);
    String head =
        route + " HTTP/1.1\r\nConnection: close\r\nContent-Length: " + body.length() + "\r\n\r\n";
    socket.getOutputStream().write((head + body).getBytes(UTF_8));
    return socket;
  }

  private ManagedChannel channel() {
    channels.add(
        NettyChannelBuilder.forAddress(leader.getHost(), leader.getPort())
            .usePlaintext()
            .maxInboundMessageSize(1 << 30)
            .build());
    return channels.getLast();
  }

  /// Runs the clients at the same time, and returns their different results.
  private static Set<String> crowd(int count, Callable<String> client) throws Exception {
    Set<String> results = new TreeSet<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<String>> all =
          Stream.generate(() -> threads.submit(client)).limit(count).toList();
      for (int i = 0; i < count; i++) {
        if (i % 20 == 0) {
          assertThat(http("PUT /kv/small", "1")).isEqualTo("200");
        }
        results.add(all.get(i).get());
      }
    }
    return results;
  }

  private Set<String> crowd(int count, MethodDescriptor<?, ?> method, Message request)
      throws Exception {
    ManagedChannel channel = channel();
    byte[] message = request.toByteArray();
    return crowd(count, () -> RawCall.make(channel, method, message).getCode().name());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          200 | GET /kv/big        | ''
          200 | POST /v1/read      | {"command":"get big"}
          200 | POST /v3/kv/range  | {"key":"Ymln"}
          20  | GET /kv/k/?prefix  | ''
          20  | POST /v3/kv/range  | {"key":"ay8=","range_end":"azA="}
          20  | GET /v1/snapshot?timeoutMillis=60000 | ''
          """)
  void longReadsOverHttpAreAllAnswered(int count, String route, String body) throws Exception {
    assertThat(crowd(count, () -> http(route, body))).containsExactly("200");
  }

  @Test
  void longReadsOverGrpcAreAllAnswered() throws Exception {
    assertThat(crowd(200, KVGrpc.getRangeMethod(), BIG)).containsExactly("OK");
    assertThat(crowd(20, KVGrpc.getRangeMethod(), ALL)).containsExactly("OK");
    RequestOp list = RequestOp.newBuilder().setRequestRange(ALL).build();
    TxnRequest txn = TxnRequest.newBuilder().addSuccess(list).build();
    assertThat(crowd(20, KVGrpc.getTxnMethod(), txn)).containsExactly("OK");
    CommandRequest.Builder get =
        CommandRequest.newBuilder().setCommand(bytes("get big")).setReadOnly(true);
    CommandBatch batch = CommandBatch.newBuilder().addRequests(get).build();
    assertThat(crowd(200, ClientGrpc.getSubmitMethod(), batch)).containsExactly("OK");
  }

  @Test
  void unfinishedUploadsBeyondTheBudgetAreRefused() throws Exception {
    byte[] unfinished =
        ("PUT /kv/other HTTP/1.1\r\nContent-Length: 1000001\r\n\r\n" + MEGABYTE).getBytes(UTF_8);
    List<Socket> sockets = new ArrayList<>();
    try {
      for (int i = 0; i < 200; i++) {
        sockets.add(new Socket(leader.getHost(), leader.getPort()));
        sockets.getLast().getOutputStream().write(unfinished);
      }
      assertThat(http("PUT /kv/small", "1")).isEqualTo("200");
      // The budget has room for six of them, and the node reads the connections in any order.
      Await.until("the others have an answer", () -> answered(sockets).size() >= 194);
      for (Socket socket : answered(sockets)) {
        assertThat(SmallPort.status(socket)).isEqualTo(503);
      }
    } finally {
      for (Socket socket : sockets) {
        socket.close();
      }
    }
  }

  private static List<Socket> answered(List<Socket> sockets) throws IOException {
    List<Socket> answered = new ArrayList<>();
    for (Socket socket : sockets) {
      if (socket.getInputStream().available() > 0) {
        answered.add(socket);
      }
    }
    return answered;
  }

  private static WatchRequest watchOf(String key) {
    return WatchRequest.newBuilder()
        .setCreateRequest(WatchCreateRequest.newBuilder().setKey(bytes(key)))
        .build();
  }

  @Test
  void watchesThatAreNotReadHoldNoCopiesOfTheirEvents() throws Exception {
    var client = WatchGrpc.newBlockingV2Stub(channel());
    List<Socket> sockets = new ArrayList<>();
    try {
      for (int i = 0; i < 80; i++) {
        var stream = client.watch();
        stream.write(watchOf("big"));
        assertThat(stream.read().getCreated()).isTrue();
        sockets.add(send("GET /kv/big?watch", ""));
        sockets.add(send("POST /v3/watch", "{\"create_request\":{\"key\":\"Ymln\"}}"));
      }
      for (Socket socket : sockets) {
        assertThat(SmallPort.status(socket)).isEqualTo(200);
      }
      for (int i = 0; i < 10; i++) {
        assertThat(http("PUT /kv/big", MEGABYTE)).isEqualTo("200");
      }
    } finally {
      for (Socket socket : sockets) {
        socket.close();
      }
    }
  }

  @Test
  void watchBeyondTheBudgetIsRefusedAndTheOthersGoOn() throws Exception {
    var stream = WatchGrpc.newBlockingV2Stub(channel()).watch();
    int count = 0;
    String refusal = "";
    while (refusal.isEmpty() && count < 100_000) {
      // In groups, so that each watch does not wait for its own round trip.
      for (int i = 0; i < 100; i++) {
        stream.write(watchOf("w/" + (count + i)));
      }
      for (int i = 0; i < 100; i++) {
        String reason = stream.read().getCancelReason();
        if (reason.isEmpty()) {
          count++;
        } else {
          refusal = reason;
        }
      }
    }
    assertThat(refusal).contains("ResourceExhausted");
    assertThat(count).isGreaterThan(4000);
    assertThat(http("PUT /kv/w/0", "1")).isEqualTo("200");
    assertThat(stream.read().getEventsCount()).isOne();
  }
}
