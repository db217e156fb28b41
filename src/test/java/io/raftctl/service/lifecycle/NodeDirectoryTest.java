package io.raftctl.service.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.cli.snapshot.NewNode;
import io.raftctl.lab.simulation.disk.SimulatedDisk;
import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.HardState;
import io.raftctl.raft.NodeId;
import io.raftctl.storage.DataDirectory;
import io.raftctl.storage.Disk;
import io.raftctl.storage.FileDisk;
import io.raftctl.storage.LogOptions;
import io.raftctl.storage.LogStore;
import io.raftctl.storage.RestoreOptions;
import io.raftctl.storage.snapshot.SnapshotHeader;
import io.raftctl.storage.snapshot.SnapshotWriter;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NodeDirectoryTest {
  private static final NodeId ONE = new NodeId("1");
  private static final NodeId TWO = new NodeId("2");
  private static final LogOptions SMALL = new LogOptions(4 << 10, Runnable::run);
  private static final Entry ENTRY = new Entry(new EntryId(1, 1), Entry.Kind.NO_OP, new byte[0]);

  private final SimulatedDisk disk = new SimulatedDisk("disk", new SplittableRandom(1));

  @TempDir Path folder;

  private static LogStore start(Disk disk, String cluster, NodeId id, boolean hasProgram)
      throws IOException {
    var options = new NodeDirectory.Options(cluster, id, false, hasProgram);
    NodeDirectory.requireNoOtherOwner(disk, options);
    NodeDirectory directory = new NodeDirectory(disk, options, _ -> {});
    LogStore log = directory.open(7 + id.value().hashCode(), SMALL);
    directory.recordStateMachine();
    return log;
  }

  @Test
  void directoryThatNoClusterHasAdmittedTakesAnotherIdAndKeepsItsIncarnation() throws IOException {
    start(disk, "first", ONE, true).close();
    long incarnation = DataDirectory.identity(disk).incarnation();
    assertThat(NodeDirectory.owner(disk)).isNull();

    start(disk, "second", TWO, false).close();

    DataDirectory.Identity now = DataDirectory.identity(disk);
    assertThat(List.of(now.cluster(), now.node(), now.incarnation()))
        .containsExactly("second", TWO, incarnation);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void voteOrEntryBindsTheDirectory(boolean hasEntry) throws IOException {
    try (LogStore log = start(disk, "first", ONE, false)) {
      log.write(hasEntry ? null : new HardState(1, ONE), hasEntry ? List.of(ENTRY) : List.of());
      log.sync();
    }

    assertThat(NodeDirectory.owner(disk).node()).isEqualTo(ONE);
    assertThatThrownBy(() -> start(disk, "first", TWO, false))
        .hasMessageContaining("belongs to node 1");
  }

  @Test
  void fileOfAnotherProgramKeepsTheDirectoryAsItIs() throws IOException {
    start(disk, "first", ONE, false).close();
    disk.rot("notes.txt", new byte[1]);

    assertThatThrownBy(() -> start(disk, "first", TWO, false))
        .hasMessageContaining("belongs to node 1");
    start(disk, "first", ONE, false).close();
  }

  @Test
  void changeOfTheIdCanBeRepeatedAfterACrashAtAnyOperation() throws IOException {
    start(disk, "first", ONE, false).close();
    boolean hasCrashed = true;
    for (int operation = 1; hasCrashed; operation++) {
      SimulatedDisk copy = disk.copy(new SplittableRandom(operation));
      copy.crashAfter(operation);
      try {
        start(copy, "second", TWO, false).close();
        hasCrashed = false;
      } catch (SimulatedDisk.SimulatedCrash e) {
        copy.crash();
        start(copy, "second", TWO, false).close();
      }
      assertThat(DataDirectory.identity(copy).node()).isEqualTo(TWO);
    }
  }

  @Test
  void restoreTakesADirectoryThatNoClusterHasAdmitted() throws IOException {
    try (FileDisk files = FileDisk.open(folder)) {
      start(files, "first", ONE, false).close();
    }
    ByteArrayOutputStream backup = new ByteArrayOutputStream();
    new SnapshotWriter(backup, new SnapshotHeader(ENTRY.id(), "first", new byte[0])).finish();

    var _ =
        new NewNode(folder, "restored", TWO, RestoreOptions.NONE)
            .createFrom(new ByteArrayInputStream(backup.toByteArray()), "backup");

    try (FileDisk files = FileDisk.openForReading(folder)) {
      assertThat(NodeDirectory.owner(files).cluster()).isEqualTo("restored");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void directoryStaysWithItsKindOfStateMachine(boolean hasProgram) throws IOException {
    try (LogStore log = start(disk, "first", ONE, hasProgram)) {
      log.write(new HardState(1, ONE), List.of(ENTRY));
      log.sync();
    }

    start(disk, "first", ONE, hasProgram).close();
    assertThatThrownBy(() -> start(disk, "first", ONE, !hasProgram))
        .hasMessageContaining("holds the data of");
  }

  @Test
  void interruptedMoveIsContinuedAndEarlierCopiesStay() throws IOException {
    for (String file :
        List.of(
            "rolled-back-1/outdated",
            "rolled-back-1/hard-state",
            "rolled-back-2/identity",
            "hard-state",
            "outdated")) {
      Files.createDirectories(folder.resolve(file).getParent());
      Files.writeString(folder.resolve(file), file);
    }

    try (FileDisk files = FileDisk.open(folder)) {
      assertThat(Path.of(new OutdatedDirectory(files).setAside()).toFile().list())
          .containsExactlyInAnyOrder("identity", "hard-state", "outdated");
      assertThat(files.list()).isEmpty();
    }
    assertThat(folder.resolve("rolled-back-1/hard-state")).hasContent("rolled-back-1/hard-state");
  }

  @Test
  void restoredRevisionIsHighAndExactInJsonWithEveryClock() {
    for (Instant now : List.of(Instant.MIN, Instant.EPOCH, Instant.MAX)) {
      assertThat(NodeDirectory.revisionAt(now)).isBetween(1L << 50, (1L << 53) - (1L << 49));
    }
  }
}
