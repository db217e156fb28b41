package io.raftctl.server.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.raftctl.api.Address;
import io.raftctl.proto.etcd.KVGrpc;
import io.raftctl.proto.etcd.PutRequest;
import io.raftctl.proto.etcd.RangeRequest;
import io.raftctl.testing.Await;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.Slow;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node that is stopped while clients use it.
@Slow
@LongRun
class StoppingNodeTest {
  private static final int WRITERS = 16;

  private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();

  @FunctionalInterface
  private interface Writer {
    /// @return whether the put was acknowledged
    boolean put(String key) throws InterruptedException;
  }

  @Test
  void everyWriteThatTakesEffectIsAcknowledged(@TempDir Path folder) throws Exception {
    try (ThreeNodes nodes = new ThreeNodes(folder);
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
        HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      // One of the three is the leader when it stops.
      for (int node = 0; node < 3; node++) {
        Address address = nodes.address(node);
        List<Future<?>> writers = new ArrayList<>();
        for (int number = 0; number < WRITERS; number++) {
          Writer writer =
              switch (number % 3) {
                case 0 -> grpcWriter(nodes, node);
                case 1 -> httpWriter(http, key -> request(address, "PUT", "/kv/" + key, "v"));
                default ->
                    httpWriter(http, key -> request(address, "POST", "/v3/kv/put", json(key)));
              };
          String prefix = "k" + node + "-" + number + "-";
          writers.add(threads.submit(() -> writeUntilFailure(writer, prefix)));
          Await.until("the writer has begun", () -> acknowledged.contains(prefix + 1));
        }

        nodes.stop(node);
        for (Future<?> writer : writers) {
          writer.get();
        }

        assertThat(storedKeys(nodes, (node + 1) % 3)).isEqualTo(acknowledged);
        nodes.restart(node);
      }
    }
  }

  /// The next leader has never sent entries to this node, so it needs a new connection.
  @Test
  void leaderAnswersTheReadsThatWaitForItsSuccessor(@TempDir Path folder) throws Exception {
    try (ThreeNodes nodes = ThreeNodes.withConnectDelay(folder, Duration.ofMillis(400));
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      int leader = nodes.leader();
      var keys = KVGrpc.newBlockingStub(nodes.channels().get(leader));
      CountDownLatch begun = new CountDownLatch(WRITERS);
      List<Future<Status>> readers = new ArrayList<>();
      for (int number = 0; number < WRITERS; number++) {
        readers.add(threads.submit(() -> readUntilFailure(keys, begun)));
      }
      begun.await();

      nodes.stop(leader);

      for (Future<Status> reader : readers) {
        assertThat(reader.get().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(reader.get().getDescription()).doesNotContain("etcdserver");
      }
    }
  }

  private static Status readUntilFailure(KVGrpc.KVBlockingStub keys, CountDownLatch begun) {
    RangeRequest read = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();
    try {
      while (true) {
        var _ = keys.withDeadlineAfter(5, TimeUnit.SECONDS).range(read);
        begun.countDown();
      }
    } catch (StatusRuntimeException e) {
      return e.getStatus();
    }
  }

  private int writeUntilFailure(Writer writer, String prefix) throws InterruptedException {
    int count = 0;
    while (writer.put(prefix + count)) {
      acknowledged.add(prefix + count++);
    }
    return count;
  }

  private static Writer grpcWriter(ThreeNodes nodes, int node) {
    var keys = KVGrpc.newBlockingStub(nodes.channels().get(node));
    return key -> {
      try {
        return keys.put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build())
            .hasHeader();
      } catch (StatusRuntimeException stopped) {
        return false;
      }
    };
  }

  private static HttpRequest request(Address node, String method, String path, String body) {
    return HttpRequest.newBuilder(URI.create("http://" + node + path))
        .method(method, BodyPublishers.ofString(body))
        .build();
  }

  private static String json(String key) {
    return "{\"key\":\"%s\"}".formatted(Base64.getEncoder().encodeToString(key.getBytes(UTF_8)));
  }

  private static Writer httpWriter(HttpClient http, Function<String, HttpRequest> put) {
    return key -> {
      try {
        return http.send(put.apply(key), BodyHandlers.discarding()).statusCode() == 200;
      } catch (IOException stopped) {
        return false;
      }
    };
  }

  private static Set<String> storedKeys(ThreeNodes nodes, int node) {
    RangeRequest all =
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("k"))
            .setRangeEnd(ByteString.copyFromUtf8("l"))
            .setKeysOnly(true)
            .build();
    return KVGrpc.newBlockingStub(nodes.channels().get(node))
        .withWaitForReady()
        .range(all)
        .getKvsList()
        .stream()
        .map(pair -> pair.getKey().toStringUtf8())
        .collect(Collectors.toSet());
  }
}
