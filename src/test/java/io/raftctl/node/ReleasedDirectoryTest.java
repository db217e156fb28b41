package io.raftctl.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.RequestId;
import io.raftctl.lab.simulation.disk.SimulatedDisk;
import io.raftctl.node.snapshot.NodeStorage;
import io.raftctl.node.values.TestValues;
import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.HardState;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.ConfigurationFormat;
import io.raftctl.statemachine.session.LogPosition;
import io.raftctl.statemachine.session.RequestState;
import io.raftctl.statemachine.session.SessionCommand;
import io.raftctl.statemachine.session.SessionLimits;
import io.raftctl.statemachine.session.SessionMachine;
import io.raftctl.statemachine.session.SessionTable;
import io.raftctl.storage.DataDirectory;
import io.raftctl.storage.LogOptions;
import io.raftctl.storage.log.SegmentedLog;
import io.raftctl.storage.snapshot.SnapshotStore;
import io.raftctl.store.KeyValueStore;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/// Opens a data directory of raftctl 0.1.0: a log whose first segment was removed and in which
/// entries were replaced, and a snapshot.
class ReleasedDirectoryTest {
  private static final String FOLDER = "/storage/release-0.1.0/";
  private static final String SNAPSHOT = "snapshot-0000000000000006";

  private final SimulatedDisk disk = new SimulatedDisk("disk", new SplittableRandom(1));

  ReleasedDirectoryTest() throws IOException {
    for (String file :
        List.of("identity", "hard-state", "log-start", "log-00000002", "log-00000003", SNAPSHOT)) {
      try (InputStream bytes = ReleasedDirectoryTest.class.getResourceAsStream(FOLDER + file)) {
        disk.rot(file, Objects.requireNonNull(bytes, file).readAllBytes());
      }
    }
  }

  private SegmentedLog open() {
    LogOptions options = new LogOptions(4096, Runnable::run);
    return DataDirectory.open(disk, "demo", new NodeId("1"), 999, options);
  }

  @Test
  void logIsReadAndContinued() throws IOException {
    assertThat(DataDirectory.identity(disk).incarnation()).isEqualTo(100);
    Entry next = new Entry(new EntryId(3, 11), Entry.Kind.NO_OP, new byte[0]);
    try (SegmentedLog log = open()) {
      assertThat(log.hardState()).isEqualTo(new HardState(3, new NodeId("2")));
      assertThat(log.base()).isEqualTo(new EntryId(1, 5));
      List<Entry> entries = log.read(6, 10, 1 << 20);
      assertThat(entries).extracting(Entry::term).containsExactly(1L, 1L, 3L, 3L, 3L);
      assertThat(members(entries.get(3)))
          .isEqualTo(Map.of(new NodeId("1"), 100L, new NodeId("2"), 200L));
      assertThat(command(entries.get(1))).isInstanceOf(SessionCommand.Once.class);
      assertThat(command(entries.get(4)))
          .isInstanceOfSatisfying(
              SessionCommand.Plain.class,
              plain -> assertThat(plain.command()).isEqualTo("put last 1".getBytes(UTF_8)));
      log.write(null, List.of(next));
    }
    try (SegmentedLog log = open()) {
      assertThat(log.read(11, 11, 0)).containsExactly(next);
    }
  }

  private static SessionCommand command(Entry entry) {
    return CommandEnvelope.decode(entry.data());
  }

  private static Map<NodeId, Long> members(Entry entry) {
    return ConfigurationFormat.decode(entry.data()).incarnations();
  }

  @Test
  void snapshotIsLoaded() {
    KeyValueStore store = new KeyValueStore();
    SessionMachine machine = new SessionMachine(store, new SessionTable(SessionLimits.DEFAULT));
    SnapshotStore snapshots = SnapshotStore.open(disk, "demo");
    try (NodeStorage storage = new NodeStorage(open(), snapshots, 1 << 20)) {
      NodeStorage.Recovered recovered =
          storage.recover(machine, TestValues.of(storage.snapshots()));
      assertThat(recovered.last()).isEqualTo(new EntryId(1, 6));
      assertThat(Objects.requireNonNull(recovered.members()).voters())
          .containsExactly(new NodeId("1"), new NodeId("2"));
    }
    assertThat(store.query("keys".getBytes(UTF_8)).text()).isEqualTo("k2\nk3\nk4\nk5\nk6");
    assertThat(machine.requestState(new RequestId(7, 3), 0))
        .isInstanceOfSatisfying(
            RequestState.Applied.class,
            applied -> assertThat(applied.at()).isEqualTo(new LogPosition(1, 3)));
  }
}
