package io.raftctl.node.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.node.InlineApplier;
import io.raftctl.node.PendingRequests;
import io.raftctl.node.duties.Duties;
import io.raftctl.node.time.NodeClock;
import io.raftctl.node.values.ValueStore;
import io.raftctl.raft.Message;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.SnapshotWork;
import io.raftctl.statemachine.session.SessionLimits;
import io.raftctl.statemachine.session.SessionMachine;
import io.raftctl.statemachine.session.SessionTable;
import io.raftctl.storage.DataDirectory;
import io.raftctl.storage.Disk;
import io.raftctl.storage.FileDisk;
import io.raftctl.storage.LogOptions;
import io.raftctl.storage.LogStore;
import io.raftctl.storage.PassingDisk;
import io.raftctl.storage.snapshot.SnapshotNames;
import io.raftctl.storage.snapshot.SnapshotStore;
import io.raftctl.store.KeyValueStore;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.Request;
import io.raftctl.testing.Await;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A follower on a real disk, with a thread that loads a snapshot while its parts arrive.
class LoadWhileReceivingTest {
  private static final NodeId SELF = new NodeId("1");
  private static final int PART_BYTES = 100_000;

  private final ValueNode leader = ValueNode.fresh();
  private final ExecutorService loading = Executors.newSingleThreadExecutor();
  private final KeyValueStore keys = new KeyValueStore();
  private final FileDisk disk;
  private final NodeStorage storage;
  private final ValueStore values;
  private final InlineApplier applier;
  private final Snapshots snapshots;
  private volatile boolean failsSyncOfSnapshot;

  LoadWhileReceivingTest(@TempDir Path folder) {
    disk = FileDisk.open(folder);
    Disk faulty = new FaultyDisk();
    LogStore log = DataDirectory.open(faulty, "test", SELF, 7, new LogOptions(2048, Runnable::run));
    storage = new NodeStorage(log, SnapshotStore.open(faulty, "test"), Long.MAX_VALUE);
    values =
        new ValueStore(
            storage.snapshots().values(),
            ValueNode.OPTIONS,
            new ValueStore.Environment(Runnable::run, Runnable::run, () -> {}, () -> {}, _ -> {}));
    SessionMachine machine = new SessionMachine(keys, new SessionTable(SessionLimits.DEFAULT));
    applier = new InlineApplier(machine, new PendingRequests(), storage.recover(machine, values));
    var threads =
        new Snapshots.Environment(
            Runnable::run,
            Runnable::run,
            loading,
            _ -> {},
            _ -> {},
            _ -> {},
            new Duties(NodeClock.SYSTEM));
    snapshots = new Snapshots(SELF, storage, machine, values, threads);
  }

  @AfterEach
  void close() {
    snapshots.loader().cancel();
    loading.close();
    values.close();
    storage.close();
    disk.close();
  }

  /// A new snapshot of the leader. Each value is longer than a chunk, so the follower copies it.
  private List<Message.WithChunk> nextSnapshot() {
    for (int key = 0; key < 4; key++) {
      Bytes value = Bytes.of(("value " + leader.index() + ";").repeat(40_000));
      leader.apply(Request.Put.of(Bytes.of("key " + key), value));
    }
    leader.snapshot();
    return leader.send(PART_BYTES);
  }

  private void receive(List<Message.WithChunk> parts) {
    snapshots.carryOut(new SnapshotWork(null, 0, List.of(), parts, SnapshotWork.Need.NONE));
  }

  private void receiveAllButLast(List<Message.WithChunk> parts) {
    receive(parts.subList(0, parts.size() - 1));
    Await.until("the follower copies values", () -> !valueFiles().isEmpty());
  }

  private List<String> valueFiles() {
    try {
      return disk.list().stream().filter(name -> name.startsWith("values-")).toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private byte[] installed() throws IOException {
    snapshots.received().install(leader.newest().last(), applier);
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    keys.state().write(bytes);
    return bytes.toByteArray();
  }

  @Test
  void loadBeginsBeforeTheLastPart() throws IOException {
    List<Message.WithChunk> parts = nextSnapshot();
    receiveAllButLast(parts);
    List<String> early = valueFiles();

    receive(List.of(parts.getLast()));

    assertThat(installed()).isEqualTo(leader.state());
    assertThat(valueFiles()).containsAll(early);
  }

  @Test
  void loadOfAReplacedSnapshotRemovesItsFiles() throws IOException {
    receiveAllButLast(nextSnapshot());
    List<String> early = valueFiles();

    receive(nextSnapshot());

    Await.until("the files are gone", () -> Collections.disjoint(valueFiles(), early));
    assertThat(installed()).isEqualTo(leader.state());
  }

  @Test
  void cancelledLoadBeginsAgainWithTheNextPart() throws IOException {
    List<Message.WithChunk> parts = nextSnapshot();
    receiveAllButLast(parts);

    snapshots.loader().cancel();
    Await.until("the files are gone", () -> valueFiles().isEmpty());
    receive(List.of(parts.getLast()));

    assertThat(installed()).isEqualTo(leader.state());
  }

  @Test
  void stateThatWasReadBeforeAFailedSyncIsDiscarded() throws IOException {
    List<Message.WithChunk> parts = nextSnapshot();
    receiveAllButLast(parts);
    failsSyncOfSnapshot = true;

    receive(List.of(parts.getLast()));

    assertThat(storage.snapshots().snapshots()).isEmpty();
    assertThat(valueFiles()).isEmpty();
    failsSyncOfSnapshot = false;
    receive(List.of(parts.getLast()));
    assertThat(installed()).isEqualTo(leader.state());
  }

  private final class FaultyDisk extends PassingDisk {
    FaultyDisk() {
      super(LoadWhileReceivingTest.this.disk);
    }

    @Override
    public File create(String name) throws IOException {
      return new PassingFile(super.create(name)) {
        @Override
        public void sync() throws IOException {
          if (failsSyncOfSnapshot && SnapshotNames.isReceived(name)) {
            throw new IOException("Input/output error");
          }
          super.sync();
        }
      };
    }
  }
}
