package io.raftctl.service.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.node.Answer;
import io.raftctl.node.NodeStatus;
import io.raftctl.raft.DivergenceCheck;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.role.NodeRole;
import io.raftctl.service.store.local.NodeStore;
import io.raftctl.statemachine.Reply;
import io.raftctl.store.KeyValueStore;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.RequestFormat;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// A leader whose writes are applied at once.
class StoreUpkeepTest implements NodeStore {
  private static final long ALL = Long.MAX_VALUE;
  private static final byte[] PUT =
      RequestFormat.encode(Request.Put.of(Bytes.of("k"), Bytes.wrap(new byte[500_000])));

  private final List<String> log = new ArrayList<>();
  private KeyValueStore store = withRevisions(new KeyValueStore());
  private NodeRole role = NodeRole.LEADER;

  private static KeyValueStore withRevisions(KeyValueStore store) {
    store.beginRevisions();
    return store;
  }

  /// Updates one key of 500 KB, with a check before each update.
  private void update(int times, long historyBytes, long heapBytes) {
    StoreUpkeep upkeep =
        new StoreUpkeep(
            this,
            () -> new StoreUpkeep.Limits(historyBytes, heapBytes),
            store::quotaPermille,
            log::add);
    for (int i = 0; i < times; i++) {
      upkeep.check();
      assertThat(store.apply(0, PUT).ok()).isTrue();
    }
    upkeep.check();
  }

  private byte[] snapshot() throws IOException {
    ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
    store.state().write(snapshot);
    return snapshot.toByteArray();
  }

  private KeyValueStore restarted(long quotaBytes) throws IOException {
    KeyValueStore next = new KeyValueStore(quotaBytes);
    next.restore(next.read(new ByteArrayInputStream(snapshot())));
    return next;
  }

  @Test
  void historyStaysUntilItIsCompactedAlsoAfterARestart() throws IOException {
    update(70, ALL, 1 << 30);
    store = restarted(ALL);
    role = NodeRole.FOLLOWER;
    update(10, 0, 1 << 30);
    assertThat(keysOrNone().compactedRevision()).isEqualTo(-1);
    assertThat(keysOrNone().historyBytes()).isGreaterThan(39_000_000);
    assertThat(log).isEmpty();
  }

  @Test
  void limitOfTheLeaderHolds() {
    update(20, ALL, 1 << 30);
    update(1, 2_000_000, 1 << 30);
    assertThat(keysOrNone().historyBytes()).isBetween(1_000_000L, 2_000_000L);
  }

  @Test
  void shortMemoryCompactsHalfOfTheHistory() {
    update(100, ALL, 20_000_000);
    assertThat(keysOrNone().historyBytes()).isBetween(4_000_000L, 10_000_000L);
    assertThat(log).hasSizeBetween(7, 10);
    assertThat(log.getLast()).contains("compacted to revision " + keysOrNone().compactedRevision());
  }

  @Test
  void alarmOutlivesItsLeaderAndEndsWithALargerQuota() throws IOException {
    store = withRevisions(new KeyValueStore(520_000));
    update(1, 0, 1 << 30);
    assertThat(restarted(520_000).quotaPermille()).isLessThan(1000);
    assertThat(store.exceedsQuota(PUT)).isTrue();
    update(0, 0, 1 << 30);
    assertThat(restarted(520_000).quotaPermille()).isEqualTo(1000);
    store = restarted(5_000_000);
    update(0, 0, 1 << 30);
    assertThat(keysOrNone().settings()).isEqualTo(Request.Settings.DEFAULT);
  }

  @Test
  void alarmsOfAnOperatorOutliveNewSettingsAndRestarts() throws IOException {
    update(1, 0, 1 << 30);
    byte[] before = snapshot();
    for (long member : List.of(0L, -1L)) {
      assertThat(store.apply(0, RequestFormat.encode(new Request.Alarm(member, true))).ok())
          .isTrue();
    }
    assertThat(snapshot()).startsWith(before).hasSize(before.length + 18);
    update(1, ALL, 1 << 30);
    store = restarted(ALL);
    assertThat(keysOrNone().alarms()).containsExactly(-1L, 0L);
  }

  @Override
  public @Nullable KeySpace keySpace() {
    return store.keySpace();
  }

  @Override
  public void setWatched(boolean isWatched) {}

  @Override
  public NodeStatus status() {
    NodeStatus none = NodeStatus.starting(new NodeId("1"));
    Configuration members = Configuration.EMPTY;
    return new NodeStatus(
        none.id(),
        role,
        1,
        none.id(),
        null,
        new NodeStatus.Log(1, 0, 0, 0, 0, 0),
        new NodeStatus.Obstacles(none.obstacles().damage(), false, false, null),
        members,
        members,
        none.membersWithOldFormats(),
        DivergenceCheck.NONE);
  }

  @Override
  public void submit(
      Request request,
      Duration timeout,
      Consumer<? super Reply> done,
      Consumer<? super Answer> failed) {
    done.accept(store.apply(0, RequestFormat.encode(request)));
  }

  @Override
  public void onChange(Runnable listener) {
    store.onChange(listener);
  }

  @Override
  public void read(
      Duration timeout, Consumer<? super KeySpace> done, Consumer<? super Answer> failed) {
    done.accept(keysOrNone());
  }
}
