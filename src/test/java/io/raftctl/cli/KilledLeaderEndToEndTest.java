package io.raftctl.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.raftctl.api.Address;
import io.raftctl.proto.etcd.KVGrpc;
import io.raftctl.proto.etcd.KeyValue;
import io.raftctl.proto.etcd.PutRequest;
import io.raftctl.proto.etcd.RangeRequest;
import io.raftctl.testing.Await;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.FreePorts;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.NodeProcesses;
import io.raftctl.transport.grpc.Channels;
import io.raftctl.transport.grpc.IoThread;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// etcd clients write through the followers, without retries, while the leader is killed.
@EndToEnd
@LongRun
class KilledLeaderEndToEndTest {
  /// So many that the followers forward their puts in batches.
  private static final int WRITERS = 32;

  private static final int PUTS = 10 * WRITERS;

  @TempDir Path folder;

  private final IoThread io = new IoThread("test-client");
  private final List<ManagedChannel> followers = new ArrayList<>();
  private NodeProcesses shell;

  /// The revision of each acknowledged put, by its key.
  private final Map<String, Long> acknowledged = new ConcurrentHashMap<>();

  private volatile boolean isOver;

  @AfterEach
  void endAll() throws Exception {
    followers.forEach(ManagedChannel::shutdownNow);
    io.close();
    shell.killAll();
  }

  @ParameterizedTest
  @ValueSource(strings = {"1ms", "50ms"})
  void everyPutIsAcknowledgedAndAppliedOnce(String messageDelay) throws Exception {
    Process leader = startCluster(messageDelay);
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<?>> writers = new ArrayList<>();
      try {
        for (int number = 0; number < WRITERS; number++) {
          int writer = number;
          writers.add(threads.submit(() -> write(writer)));
        }
        awaitMorePuts();
        leader.destroyForcibly().waitFor();
        awaitMorePuts();
      } finally {
        isOver = true;
      }
      for (Future<?> writer : writers) {
        writer.get();
      }
    }

    List<KeyValue> stored = storedKeys();
    assertThat(stored).allMatch(key -> key.getVersion() == 1);
    assertThat(acknowledged)
        .isEqualTo(
            stored.stream()
                .collect(
                    Collectors.toMap(it -> it.getKey().toStringUtf8(), KeyValue::getModRevision)));
  }

  /// @return the leader
  private Process startCluster(String messageDelay) throws Exception {
    List<String> addresses = FreePorts.addresses(3);
    shell = new NodeProcesses(folder, addresses);
    List<Process> nodes = new ArrayList<>();
    for (int id = 1; id <= 3; id++) {
      nodes.add(
          shell.startMember(
              id, addresses, "" + id, "--election-timeout=2s", "--message-delay=" + messageDelay));
    }
    shell.assertOk("OK\n", "put", "first", "v");
    int leader = Integer.parseInt(shell.awaitLeader()) - 1;
    for (int next : List.of(1, 2)) {
      Address follower = Address.parse(addresses.get((leader + next) % 3));
      followers.add(
          Channels.open(io, new InetSocketAddress(follower.host(), follower.port()), null));
    }
    return nodes.get(leader);
  }

  private void write(int writer) {
    var keys = KVGrpc.newBlockingStub(followers.get(writer % 2));
    for (int count = 0; !isOver; count++) {
      String key = "k" + writer + "-" + count;
      PutRequest put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
      acknowledged.put(key, keys.put(put).getHeader().getRevision());
    }
  }

  private void awaitMorePuts() {
    int goal = acknowledged.size() + PUTS;
    Await.until("more puts are acknowledged", () -> acknowledged.size() >= goal);
  }

  private List<KeyValue> storedKeys() {
    RangeRequest all =
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("k"))
            .setRangeEnd(ByteString.copyFromUtf8("l"))
            .build();
    return KVGrpc.newBlockingStub(followers.getFirst()).range(all).getKvsList();
  }
}
