package io.raftctl.service.store.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.raft.NodeId;
import io.raftctl.server.EchoNode;
import io.raftctl.store.KeyValueStore;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.request.Bytes;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The reads of a leader whose keys change while a quorum confirms it.
class ReplicatedStoreTest {
  private static final Bytes KEY = Bytes.of("k");

  @ParameterizedTest
  @CsvSource({"0, 1", "1, 2"})
  void readAsOfNowHasAllCommittedWritesAndNoLaterOne(long unapplied, long revision) {
    KeySpace before = KeySpace.EMPTY.withRevisions();
    KeyValueStore keys = new KeyValueStore();
    keys.restore(before);
    try (EchoNode node = new EchoNode(new NodeId("1"))) {
      node.unapplied = unapplied;
      node.beforeState = () -> keys.restore(before.put(KEY, KEY));
      CompletableFuture<KeySpace> read = new CompletableFuture<>();

      new ReplicatedStore(node, keys, null)
          .readAsOfNow(Duration.ofMinutes(1), read::complete, _ -> read.cancel(false));

      assertThat(read.join().revision()).isEqualTo(revision);
    }
  }
}
