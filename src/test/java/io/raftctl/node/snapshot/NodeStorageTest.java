package io.raftctl.node.snapshot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.RequestId;
import io.raftctl.node.values.TestValues;
import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.HardState;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.Snapshot;
import io.raftctl.statemachine.access.AccessChange;
import io.raftctl.statemachine.access.AccessToken;
import io.raftctl.statemachine.session.LogPosition;
import io.raftctl.statemachine.session.RequestHeader;
import io.raftctl.statemachine.session.RequestState;
import io.raftctl.statemachine.session.SessionCommand;
import io.raftctl.statemachine.session.SessionLimits;
import io.raftctl.statemachine.session.SessionMachine;
import io.raftctl.statemachine.session.SessionTable;
import io.raftctl.storage.DataDirectory;
import io.raftctl.storage.FileDisk;
import io.raftctl.storage.LogOptions;
import io.raftctl.storage.LogStore;
import io.raftctl.storage.offline.Verification;
import io.raftctl.storage.snapshot.IncomingReader;
import io.raftctl.storage.snapshot.SnapshotStore;
import io.raftctl.store.KeyValueStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Starts from real files: with a snapshot that is damaged or ahead of the log.
final class NodeStorageTest {
  private static final NodeId SELF = new NodeId("1");
  private static final EntryId BASE = new EntryId(2, 7);
  private static final RequestId REQUEST = new RequestId(1, 1);
  private static final AccessToken TOKEN =
      new AccessToken("ab".repeat(32), "", List.of("read"), "", 0);
  private static final HardState PROMISED = new HardState(3, new NodeId("2"));
  private static final Entry BEHIND = new Entry(new EntryId(3, 8), Entry.Kind.NO_OP, new byte[0]);

  @TempDir Path folder;

  private static SessionMachine machine() {
    return new SessionMachine(new KeyValueStore(), new SessionTable(SessionLimits.DEFAULT));
  }

  private static NodeStorage open(FileDisk disk) {
    LogStore log = DataDirectory.open(disk, "test", SELF, 7, new LogOptions(8192, Runnable::run));
    return new NodeStorage(log, SnapshotStore.open(disk, "test"), 1 << 20);
  }

  private Path snapshotFile() {
    return folder.resolve("snapshot-0000000000000007");
  }

  /// The state after this command, which has the position [#BASE]. The state also has [#TOKEN].
  private static AppliedState stateOf(String command) {
    SessionMachine machine = machine();
    machine.apply(
        new LogPosition(BASE.term(), BASE.index() - 1),
        new SessionCommand.ChangeAccess(
            RequestHeader.first(new RequestId(2, 1), 0), new AccessChange.CreateToken(TOKEN)));
    machine.apply(
        new LogPosition(BASE.term(), BASE.index()),
        new SessionCommand.Once(RequestHeader.first(REQUEST, 0), command.getBytes(UTF_8)));
    return new AppliedState(BASE, new byte[0], machine.state());
  }

  /// A directory whose log begins after [#BASE], with a snapshot of the earlier entries.
  ///
  /// @return that snapshot's name
  private Snapshot installed() throws IOException {
    try (FileDisk disk = FileDisk.open(folder);
        NodeStorage storage = open(disk)) {
      AppliedState state = stateOf("put k v");
      Snapshot saved = storage.snapshots().save(BASE, new byte[0], state::write);
      storage.log().startAfter(BASE);
      storage.log().write(PROMISED, List.of(BEHIND));
      storage.log().sync();
      return saved;
    }
  }

  /// A leader's snapshot is synced before the log starts after it, and a crash may happen in
  /// between. The next start must move the start of the log.
  @Test
  void snapshotAheadOfTheLogReplacesIt() throws IOException {
    try (FileDisk disk = FileDisk.open(folder);
        NodeStorage storage = open(disk)) {
      Entry old = new Entry(new EntryId(1, 1), Entry.Kind.NO_OP, new byte[0]);
      storage.log().write(new HardState(1, null), List.of(old));
      storage.log().sync();
      AppliedState ahead = stateOf("put k v");
      storage.snapshots().save(BASE, new byte[0], ahead::write);
    }
    for (int start = 1; start <= 2; start++) {
      SessionMachine machine = machine();
      try (FileDisk disk = FileDisk.open(folder);
          NodeStorage storage = open(disk)) {
        assertThat(storage.recover(machine, TestValues.of(storage.snapshots())).last())
            .isEqualTo(BASE);
        assertThat(machine.query("get k".getBytes(UTF_8)).text()).isEqualTo("v");
        assertThat(storage.log().terms().base()).isEqualTo(BASE);
        assertThat(storage.log().terms().last()).isEqualTo(BASE);
        assertThat(storage.log().hardState().term()).isEqualTo(BASE.term());
      }
    }
  }

  @Test
  void snapshotContainsRequestsAndTokens() throws IOException {
    installed();
    SessionMachine machine = machine();
    try (FileDisk disk = FileDisk.open(folder);
        NodeStorage storage = open(disk)) {
      storage.recover(machine, TestValues.of(storage.snapshots()));
    }
    assertThat(machine.requestState(REQUEST, 0))
        .isInstanceOfSatisfying(
            RequestState.Applied.class,
            requestState -> assertThat(requestState.at().index()).isEqualTo(BASE.index()));
    assertThat(machine.access().all()).containsExactly(TOKEN);
  }

  private List<String> files() throws IOException {
    try (Stream<Path> paths = Files.list(folder)) {
      return paths.map(path -> path.getFileName().toString()).sorted().toList();
    }
  }

  @Test
  void filesAreKeptUntilAPeersSnapshotHasArrived() throws IOException {
    Snapshot snapshot = installed();
    byte[] intact = Files.readAllBytes(snapshotFile());
    byte[] rotten = intact.clone();
    rotten[rotten.length / 2] ^= 1;
    Files.write(snapshotFile(), rotten);
    for (int start = 1; start <= 2; start++) {
      final List<String> before = files();
      SessionMachine machine = machine();
      try (FileDisk disk = FileDisk.open(folder);
          NodeStorage storage = open(disk)) {
        assertThat(storage.recover(machine, TestValues.of(storage.snapshots())))
            .isEqualTo(NodeStorage.Recovered.NOTHING);
        assertThat(storage.held()).isEmpty();
        assertThat(storage.log().hardState()).isEqualTo(PROMISED);
        assertThat(storage.log().terms().base()).isEqualTo(BASE);
        assertThat(storage.log().read(8, 8, 1 << 20)).containsExactly(BEHIND);
        assertThat(files()).isEqualTo(before);
        assertThat(snapshotFile()).hasBinaryContent(rotten);
      }
      try (FileDisk disk = FileDisk.openForReading(folder)) {
        assertThat(Verification.of(disk, false).findings())
            .anyMatch(it -> it.contains("the log begins after entry 7, and no intact snapshot"))
            .hasSize(2);
      }
    }

    SessionMachine machine = machine();
    try (FileDisk disk = FileDisk.open(folder);
        NodeStorage storage = open(disk)) {
      storage.recover(machine, TestValues.of(storage.snapshots()));
      storage.snapshots().receiver().receive(3, snapshot, 0, ByteBuffer.wrap(intact));
      IncomingReader reader = storage.snapshots().receiver().newReader();
      storage.snapshots().receiver().sync();
      var _ =
          storage.snapshots().receiver().finish(() -> reader.load(AppliedState.loader(machine)));
      storage.snapshots().receiver().publish();
      storage.snapshots().removeOld();
    }
    try (FileDisk disk = FileDisk.open(folder);
        NodeStorage storage = open(disk)) {
      assertThat(storage.recover(machine, TestValues.of(storage.snapshots())).last())
          .isEqualTo(BASE);
      assertThat(machine.query("get k".getBytes(UTF_8)).text()).isEqualTo("v");
      assertThat(storage.log().terms().last()).isEqualTo(BEHIND.id());
      assertThat(Verification.of(disk, false).findings()).isEmpty();
    }
  }
}
