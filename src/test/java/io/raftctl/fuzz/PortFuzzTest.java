package io.raftctl.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonParser;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.raftctl.api.Address;
import io.raftctl.server.NodeServer;
import io.raftctl.server.Requests;
import io.raftctl.server.TestNodes;
import io.raftctl.server.TestServer;
import io.raftctl.testing.Await;
import io.raftctl.testing.RawCall;
import io.raftctl.transport.grpc.Channels;
import io.raftctl.transport.grpc.IoThread;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Sends random bytes to the ports of a whole node, over gRPC and HTTP. The node survives and keeps
/// its term and all acknowledged data. It answers valid requests, and refuses others with a reason.
@Timeout(86_400)
class PortFuzzTest {
  private static final String CLUSTER = "test";

  /// The number of inputs between two checks of the node.
  private static final int ROUND = 200;

  /// The time after which this test gives up an incomplete request; the node waits longer.
  private static final int TIMEOUT_MILLIS = 50;

  private static final long HEAP_GROWTH_MAX = 96 << 20;

  @TempDir private Path folder;
  private final ConcurrentLinkedQueue<String> log = new ConcurrentLinkedQueue<>();
  private NodeServer server;
  private IoThread io;
  private ManagedChannel channel;
  private long term;
  private long counted;
  private long inputs;

  @BeforeEach
  void start() throws Exception {
    server = TestNodes.start(TestServer.alone(folder.resolve("data")), log::add);
    io = new IoThread("fuzz-client");
    channel = Channels.open(io, new InetSocketAddress("127.0.0.1", server.address().port()), null);
    Await.until("the node leads", () -> submit("put canary alive").contains("\"OK\""));
    term = status().getLong("term");
  }

  @AfterEach
  void stop() {
    channel.shutdownNow();
    io.close();
    server.close();
  }

  @Test
  void nodeSurvivesRandomRequestsAndKeepsItsData() throws Exception {
    long before = heap();
    new Inputs(getClass(), 0.01, 400, 64 << 20).each(this::attempt);
    look();
    Await.until("memory is given back", () -> heap() - before < HEAP_GROWTH_MAX);
  }

  private void attempt(RandomGenerator random) throws Exception {
    NodeRequests requests = new NodeRequests(random);
    switch (random.nextInt(6)) {
      case 0, 1 -> {
        NodeRequests.Call call = requests.call(CLUSTER);
        byte[] message = mutated(call.message(), random);
        Status status = RawCall.make(channel, call.method(), message);
        if (!call.method()
            .getFullMethodName()
            .startsWith("grpc.")) { // These calls belong to gRPC itself.
          check(status);
        }
      }
      case 3 -> exchange(server.address(), requests.http2()); // The answers are not text.
      case 2 -> check(exchange(server.http(), mutated(requests.operator(), random)), false);
      default -> check(exchange(server.address(), mutated(requests.http(), random)), true);
    }
    if (++inputs % ROUND == 0) {
      look();
    }
  }

  private static byte[] mutated(byte[] bytes, RandomGenerator random) {
    byte[] changed = random.nextInt(40) == 0 ? Mutation.random(300, random) : bytes;
    for (int i = random.nextInt(3); i > 0; i--) {
      changed = Mutation.of(changed, random);
    }
    return changed;
  }

  private static byte[] mutated(String text, RandomGenerator random) {
    return mutated(text.getBytes(StandardCharsets.ISO_8859_1), random);
  }

  /// Checks that a call has ended, and that a refusal has a reason.
  private static void check(Status status) {
    if (!status.isOk()) {
      assertThat(status.getDescription()).as("%s", status).isNotBlank();
      assertThat(status.getDescription()).doesNotContain("\n", "Exception", "Application error");
      assertThat(status.getCode()).as("%s", status).isNotEqualTo(Status.Code.DEADLINE_EXCEEDED);
    }
  }

  /// Bytes that are not HTTP get no answer. A request gets one, unless the node waits for the rest
  /// of it.
  private static void check(String answer, boolean json) {
    if (answer.isEmpty()) {
      return;
    }
    assertThat(answer).startsWith("HTTP/1.1 ").doesNotContain("Exception", "\tat ");
    int status = Integer.parseInt(answer.substring(9, 12));
    assertThat(status).as(answer).isNotEqualTo(500);
    if (status >= 400 && json) {
      assertThat(answer).contains("\"code\":", "\"message\":\"", "\"hint\":");
    }
  }

  private static String exchange(Address port, byte[] request) throws IOException {
    ByteArrayOutputStream answer = new ByteArrayOutputStream();
    try (Socket socket = new Socket("127.0.0.1", port.port())) {
      socket.setSoTimeout(TIMEOUT_MILLIS);
      socket.getOutputStream().write(request);
      socket.getInputStream().transferTo(answer);
    } catch (SocketTimeoutException waiting) {
      // The node waits for the rest of the request.
    } catch (IOException closed) {
      // The node closes the connection before the end of bytes that are not HTTP.
    }
    return answer.toString(StandardCharsets.ISO_8859_1);
  }

  /// Checks that the node has kept its state and accepts another increment.
  private void look() throws Exception {
    assertThat(server.halted()).isNotDone();
    assertThat(server.expulsion()).isNotDone();
    JsonObject status = status();
    assertThat(status.getLong("term")).as("the term").isEqualTo(term);
    assertThat(status.getString("role")).isEqualTo("leader");
    assertThat(submit("get canary")).contains("\"alive\"");
    counted++;
    assertThat(submit("incr counted")).contains("\"" + counted + "\"");
    assertThat(log).noneMatch(line -> line.contains("Exception") || line.contains("\n"));
    log.clear();
  }

  private JsonObject status() throws Exception {
    return JsonParser.object().from(Requests.get(server.address(), "/v1/status").body());
  }

  private String submit(String command) throws Exception {
    return Requests.post(server.address(), "/v1/submit", "{\"command\": \"" + command + "\"}")
        .body();
  }

  private static long heap() {
    System.gc();
    return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
  }
}
