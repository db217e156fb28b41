package io.raftctl.node.snapshot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.RequestId;
import io.raftctl.lab.simulation.disk.SimulatedDisk;
import io.raftctl.node.duties.Duties;
import io.raftctl.node.time.NodeClock;
import io.raftctl.node.values.TestValues;
import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.Input;
import io.raftctl.raft.Message;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.Snapshot;
import io.raftctl.raft.SnapshotChunk;
import io.raftctl.raft.SnapshotWork;
import io.raftctl.statemachine.StateMachine;
import io.raftctl.statemachine.session.LogPosition;
import io.raftctl.statemachine.session.SessionCommand;
import io.raftctl.statemachine.session.SessionLimits;
import io.raftctl.statemachine.session.SessionMachine;
import io.raftctl.statemachine.session.SessionTable;
import io.raftctl.storage.DataDirectory;
import io.raftctl.storage.LogOptions;
import io.raftctl.storage.LogStore;
import io.raftctl.storage.snapshot.SnapshotNames;
import io.raftctl.storage.snapshot.SnapshotStore;
import io.raftctl.store.KeyValueStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

/// Snapshots that a node takes itself or receives from a leader, mostly while its simulated disk is
/// full or fails.
class SnapshotsTest {
  private static final NodeId SELF = new NodeId("1");
  private static final NodeId LEADER = new NodeId("2");
  private static final int VALUE_BYTES = 3000;

  /// The parts of a node that have to do with snapshots.
  private static final class Host {
    final SimulatedDisk disk = new SimulatedDisk("disk", new SplittableRandom(1));
    final LogStore log =
        DataDirectory.open(disk, "test", SELF, 7, new LogOptions(5120, Runnable::run));
    final SnapshotStore store = SnapshotStore.open(disk, "test");
    final SessionMachine machine =
        new SessionMachine(new KeyValueStore(), new SessionTable(SessionLimits.DEFAULT));
    final List<Input> inbox = new ArrayList<>();
    final List<String> lines = new ArrayList<>();
    final Snapshots snapshots =
        new Snapshots(
            SELF,
            new NodeStorage(log, store, 1 << 30),
            machine,
            TestValues.of(store),
            new Snapshots.Environment(
                Runnable::run,
                Runnable::run,
                _ -> {},
                _ -> {},
                inbox::add,
                lines::add,
                new Duties(NodeClock.SYSTEM)));

    /// A state of some size.
    AppliedState state(long index) {
      byte[] command = ("put k " + "x".repeat(VALUE_BYTES)).getBytes(UTF_8);
      machine.apply(
          new LogPosition(1, index), new SessionCommand.Plain(new RequestId(1, index), command));
      return new AppliedState(new EntryId(1, index), new byte[0], machine.state());
    }

    /// Ends a turn that applied entries. If a snapshot is due, it contains the state at `index`.
    void applied(long index) {
      snapshots.saver().applied(1, () -> false, taker -> taker.accept(state(index)));
    }

    /// The time after which a failed request is repeated.
    void ticks() {
      for (int tick = 0; tick < 1000; tick++) {
        snapshots.saver().tick(false);
      }
    }

    /// The log removes its first segments and keeps one for reuse.
    void compact() {
      for (long index = 1; index <= 5; index++) {
        Entry entry = new Entry(new EntryId(1, index), Entry.Kind.COMMAND, new byte[3000]);
        log.write(null, List.of(entry));
      }
      log.sync();
      log.compact(3);
      assertThat(spares()).isNotEmpty();
    }

    List<String> spares() {
      return disk.contents().stream().filter(name -> name.startsWith("spare-")).toList();
    }

    List<String> files() {
      return disk.contents().stream()
          .filter(name -> name.startsWith("snapshot") || SnapshotNames.isReceived(name))
          .toList();
    }

    void receive(Snapshot snapshot, byte[] bytes) {
      CRC32C crc = new CRC32C();
      crc.update(bytes);
      Message.InstallSnapshot chunk =
          new Message.InstallSnapshot(
              LEADER,
              SELF,
              1,
              new SnapshotChunk(snapshot, 0, ByteBuffer.wrap(bytes), (int) crc.getValue()));
      snapshots.carryOut(
          new SnapshotWork(null, 0, List.of(), List.of(chunk), SnapshotWork.Need.NONE));
    }
  }

  private final Host node = new Host();

  @Test
  void spareSegmentsAreRemovedForASnapshot() {
    node.compact();
    node.disk.limit(node.disk.used());
    node.snapshots.saver().want();
    node.applied(5);
    assertThat(node.lines).singleElement().asString().contains("No space left on device");
    assertThat(node.spares()).isEmpty();
    node.applied(6);
    assertThat(node.files()).containsExactly("snapshot-0000000000000006");
  }

  @Test
  void transferIsLoggedOnceOnBothSides() throws IOException {
    Host leader = new Host();
    leader.snapshots.saver().want();
    leader.applied(5);
    Snapshot snapshot = leader.store.snapshots().getLast();
    int bytes = (int) snapshot.bytes();
    SnapshotWork.Chunk chunk = new SnapshotWork.Chunk(SELF, OptionalLong.of(1), snapshot, 0, bytes);

    for (int attempt = 0; attempt < 3; attempt++) {
      leader.snapshots.carryOut(
          new SnapshotWork(null, 0, List.of(chunk), List.of(), SnapshotWork.Need.NONE));
      node.receive(snapshot, leader.store.read(snapshot, 0, attempt == 0 ? 10 : bytes));
    }

    String name = "the snapshot at 5 (" + bytes + " bytes)";
    assertThat(leader.lines).containsExactly("sending " + name + " to node 1");
    assertThat(node.lines)
        .containsExactly("receiving " + name + " from node 2", "received " + name + " from node 2");
  }

  @Test
  void failedSnapshotIsNotRetriedAtOnce() {
    node.disk.limit(node.disk.used());
    node.snapshots.saver().want();
    node.applied(5);
    long operations = node.disk.operations();
    node.applied(6);
    assertThat(node.disk.operations()).isEqualTo(operations);
  }

  /// A peer may wait for the snapshot, even if no more entries come.
  @Test
  void failedRequestIsRepeatedLater() {
    node.snapshots.saver().want();
    node.disk.failAfter(1);
    node.applied(5);
    assertThat(node.lines).singleElement().asString().contains("Input/output error");
    assertThat(node.files()).isEmpty();
    node.ticks();
    node.snapshots.saver().applied(1, () -> false, taker -> taker.accept(null));
    node.applied(6);
    assertThat(node.files()).isEmpty();
    node.ticks();
    node.applied(7);
    assertThat(node.files()).containsExactly("snapshot-0000000000000007");
    node.ticks();
    node.applied(8);
    assertThat(node.files()).hasSize(1);
  }

  /// After a failed compaction, the log removes no more segments, but still deletes its spares.
  @Test
  void spareSegmentsAreRemovedAfterAFailedCompactionToo() {
    node.compact();
    node.disk.failAfter(1);
    node.log.compact(4);
    node.disk.limit(node.disk.used());
    node.snapshots.saver().want();
    node.applied(5);
    assertThat(node.spares()).isEmpty();
  }

  @Test
  void spareSegmentsAreRemovedForAReceivedSnapshotToo() throws IOException {
    Host leader = new Host();
    Snapshot snapshot = saved(leader, 9);
    byte[] bytes = leader.store.read(snapshot, 0, (int) snapshot.bytes());
    node.compact();
    node.disk.limit(node.disk.used());
    node.receive(snapshot, bytes);
    assertThat(node.spares()).isEmpty();
    node.receive(snapshot, bytes);
    assertThat(node.store.snapshots()).extracting(Snapshot::last).containsExactly(snapshot.last());
  }

  @Test
  void twoReceivedSnapshotsAreKept() throws IOException {
    Host leader = new Host();
    for (long index = 10; index <= 50; index += 10) {
      Snapshot snapshot = saved(leader, index);
      node.receive(snapshot, leader.store.read(snapshot, 0, (int) snapshot.bytes()));
    }
    assertThat(node.files())
        .containsExactly("snapshot-0000000000000040", "snapshot-0000000000000050");
  }

  /// After an election, the leader may send entries in place of the rest.
  @Test
  void partlyReceivedSnapshotIsRemovedOnceItIsOutdated() throws IOException {
    Host leader = new Host();
    Snapshot snapshot = saved(leader, 9);
    node.receive(snapshot, leader.store.read(snapshot, 0, 100));
    node.snapshots.saver().want();
    node.applied(8);
    assertThat(node.files()).hasSize(2).anyMatch(SnapshotNames::isReceived);
    node.snapshots.saver().want();
    node.applied(9);
    assertThat(node.files())
        .containsExactly("snapshot-0000000000000008", "snapshot-0000000000000009");
  }

  @Test
  void startRemovesAnOutdatedPartOfASnapshot() throws IOException {
    Host leader = new Host();
    Snapshot snapshot = saved(leader, 9);
    node.receive(snapshot, leader.store.read(snapshot, 0, 100));
    AppliedState state = node.state(9);
    node.store.save(state.last(), state.configuration(), state::write);
    assertThat(node.files()).hasSize(2);
    SnapshotStore.open(node.disk, "test").load(EntryId.NONE, AppliedState.loader(node.machine));
    assertThat(node.files()).containsExactly("snapshot-0000000000000009");
  }

  @Test
  void nodeThatStopsInterruptsItsSnapshot() {
    int parts = 100;
    AtomicInteger written = new AtomicInteger();
    StateMachine.State large =
        target -> {
          node.snapshots.close();
          for (int part = 0; part < parts; part++) {
            target.write(new byte[64 << 10]);
            written.incrementAndGet();
          }
        };
    SessionMachine.State now = node.machine.state();
    AppliedState state =
        new AppliedState(
            new EntryId(1, 5),
            new byte[0],
            new SessionMachine.State(large, now.sessions(), now.access()));
    node.snapshots.saver().want();
    node.snapshots.saver().applied(1, () -> false, taker -> taker.accept(state));
    assertThat(written).hasValueLessThan(parts / 2);
    assertThat(node.files()).isEmpty();
    assertThat(node.lines).isEmpty();
  }

  private static Snapshot saved(Host leader, long index) {
    leader.snapshots.saver().want();
    leader.applied(index);
    return leader.store.snapshots().getLast();
  }
}
