package io.raftctl.service.store.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.raft.NodeId;
import io.raftctl.server.EchoNode;
import io.raftctl.service.Background;
import io.raftctl.service.Caller;
import io.raftctl.service.LeaderForwarder;
import io.raftctl.service.ReplyStream;
import io.raftctl.service.RequestStream;
import io.raftctl.service.store.local.ReplicatedStore;
import io.raftctl.store.KeyValueStore;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.StoreException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// The replies of a stream of watches, on a node whose keys the test changes.
class WatchStreamTest {
  private static final Bytes KEY = Bytes.of("k");

  private final KeyValueStore keys = new KeyValueStore();
  private final Tasks tasks = new Tasks();
  private final Client client = new Client();

  /// A client continues a broken watch after the last progress report, so it would miss the event.
  @Test
  void progressIsNotReportedBeforeAnEventThatWaitsForASnapshot() throws StoreException {
    KeySpace empty = KeySpace.EMPTY.withRevisions();
    KeySpace written = empty.put(KEY, KEY);
    keys.restore(empty);
    try (EchoNode node = new EchoNode(new NodeId("1"))) {
      RequestStream<WatchRequest> stream = open(node);
      stream.onRequest(new WatchRequest.Create(1, KeyRange.key(KEY), 0, WatchOptions.EVENTS));
      tasks.runAll();
      client.isReady = false;
      keys.restore(written);
      tasks.runAll();

      keys.discardState();
      client.isReady = true;
      stream.onRequest(new WatchRequest.Progress());
      tasks.runAll();
      assertThat(client.replies).containsExactly(new WatchReply.Created(1, 1));

      keys.restore(written);
      tasks.runAll();
      assertThat(client.replies)
          .containsExactly(
              new WatchReply.Created(1, 1),
              new WatchReply.Events(1, 2, written.events(2), false),
              new WatchReply.Progress(WatchReply.NO_WATCH, 2));
    }
  }

  private RequestStream<WatchRequest> open(EchoNode node) {
    WatchStarts starts =
        new WatchStarts(
            _ -> CompletableFuture.completedFuture(1L), new LeaderForwarder(node, Map.of(), tasks));
    return new WatchService(new ReplicatedStore(node, keys, null), () -> starts, tasks)
        .open(Caller.NODE, client);
  }

  /// Runs the background work when the test says so, without its delays.
  private static final class Tasks implements Background {
    private final Queue<Runnable> waiting = new ArrayDeque<>();

    void runAll() {
      while (!waiting.isEmpty()) {
        waiting.remove().run();
      }
    }

    @Override
    public long nanos() {
      return 0;
    }

    @Override
    public void after(Duration delay, Runnable action) {
      waiting.add(action);
    }
  }

  private static final class Client implements ReplyStream<WatchReply> {
    private final List<WatchReply> replies = new ArrayList<>();
    private boolean isReady = true;

    @Override
    public boolean isReady() {
      return isReady;
    }

    @Override
    public void send(WatchReply reply) {
      replies.add(reply);
    }

    @Override
    public void requestNext() {}

    @Override
    public void end(@Nullable Throwable failure) {
      throw new AssertionError("the stream has ended", failure);
    }
  }
}
