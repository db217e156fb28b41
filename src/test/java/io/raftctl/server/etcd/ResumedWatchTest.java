package io.raftctl.server.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.client.ClientSession;
import io.raftctl.client.ClusterClient;
import io.raftctl.client.Endpoints;
import io.raftctl.client.Outcome;
import io.raftctl.client.store.StoreClient;
import io.raftctl.client.store.WatchFeed;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Request;
import io.raftctl.testing.LongRun;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Watches keys with raftctl's own client while nodes restart.
class ResumedWatchTest {
  private static final int WRITES = 60;

  private static void put(int number, ClusterClient client) {
    assertThat(client.submit("put w/" + number + " x")).isInstanceOf(Outcome.Done.class);
  }

  /// Any node may be the watched one, so all of them restart.
  @Test
  @LongRun
  void eachChangeIsReportedOnceWhenTheWatchedNodeRestarts(@TempDir Path folder) throws Exception {
    try (ThreeNodes nodes = new ThreeNodes(folder)) {
      Endpoints endpoints = Endpoints.find(List.of(nodes.endpoints()), Map.of(), folder);
      ClusterClient client =
          new ClusterClient(endpoints, Duration.ofSeconds(20), new ClientSession());
      put(0, client);
      KeyRange keys = KeyRange.prefix(Bytes.of("w/"));
      List<String> seen = new ArrayList<>();
      try (WatchFeed feed = new StoreClient(client).watch(keys, 1, true)) {
        readUntil(1, feed, seen);
        Thread writer =
            Thread.ofVirtual()
                .start(() -> IntStream.range(1, WRITES).forEach(number -> put(number, client)));
        for (int node = 0; node < 3; node++) {
          readUntil((node + 1) * WRITES / 4, feed, seen);
          nodes.restart(node);
        }
        readUntil(WRITES, feed, seen);
        writer.join();
      }
      assertThat(seen).isEqualTo(IntStream.range(0, WRITES).mapToObj(it -> "w/" + it).toList());
    }
  }

  @Test
  void watchOfAQuietKeyContinuesAtAnotherNodeAfterACompaction(@TempDir Path folder)
      throws Exception {
    try (ThreeNodes nodes = new ThreeNodes(folder)) {
      Endpoints endpoints = Endpoints.find(List.of(nodes.endpoints()), Map.of(), folder);
      ClusterClient client =
          new ClusterClient(endpoints, Duration.ofSeconds(20), new ClientSession());
      put(0, client);
      List<String> seen = new ArrayList<>();
      try (WatchFeed feed =
          new StoreClient(client).watch(KeyRange.key(Bytes.of("w/0")), 2, false)) {
        readUntil(1, feed, seen);
        put(1, client);
        put(2, client);
        var _ = new StoreClient(client).write(new Request.Compact(4));
        while (feed.take().revision() < 4) {
          // The node reports its progress.
        }
        for (int node = 0; node < 3; node++) {
          nodes.restart(node);
        }
        put(0, client);
        readUntil(2, feed, seen);
      }
      assertThat(seen).containsExactly("w/0", "w/0");
    }
  }

  private static void readUntil(int count, WatchFeed feed, List<String> seen) throws Exception {
    while (seen.size() < count) {
      for (KeyValue event : feed.take().events()) {
        seen.add(event.key().text());
      }
    }
  }
}
