package io.raftctl.node.space;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.lab.simulation.disk.SimulatedDisk;
import io.raftctl.raft.DiskSpace;
import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.Input;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.MembershipChange;
import io.raftctl.storage.DataDirectory;
import io.raftctl.storage.LogOptions;
import io.raftctl.storage.LogStore;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// The reports to the core before a turn, with the real log on a simulated disk.
class DiskSpaceGuardTest {
  private static final int SEGMENT = 5120;
  private static final Input PROPOSAL = new Input.Propose(1, new byte[1000]);

  private final SimulatedDisk disk = new SimulatedDisk("disk", new SplittableRandom(1));
  private final LogStore log =
      DataDirectory.open(disk, "test", new NodeId("1"), 7, new LogOptions(SEGMENT, Runnable::run));
  private final List<String> requested = new ArrayList<>();
  private boolean valuesAreUnwritten;
  private final DiskSpaceGuard room =
      new DiskSpaceGuard(
          log, () -> requested.add("snapshot"), () -> valuesAreUnwritten, () -> valuesAreUnwritten);

  /// Fills the disk: there is no prepared segment and no free space.
  private void fill() {
    fill(4);
  }

  private void fill(int entries) {
    disk.limit(disk.used());
    for (long index = 1; index <= entries; index++) {
      Entry entry = new Entry(new EntryId(1, index), Entry.Kind.COMMAND, new byte[1000]);
      log.write(null, List.of(entry));
    }
  }

  private List<Input> reserve(List<Input> arrived) {
    return room.reserveFor(arrived, 512, false);
  }

  private List<Input> ticks(int count) {
    return reserve(Collections.nCopies(count, new Input.Tick()));
  }

  private static Input.SnapshotReceived received(long index) {
    return new Input.SnapshotReceived(new NodeId("2"), new EntryId(1, index), null);
  }

  private static boolean reportsShort(List<Input> inputs) {
    return inputs.getFirst() instanceof Input.RoomLeft left && left.room().isShort();
  }

  @Test
  void coreGetsNoReportWhileThereIsRoom() {
    List<Input> arrived = List.of(new Input.Tick(), PROPOSAL, received(7));
    assertThat(reserve(arrived)).isEqualTo(arrived);
    assertThat(requested).isEmpty();
  }

  @Test
  void fullDiskIsReportedFirstAndRequestsOneSnapshot() {
    fill();
    for (int turn = 0; turn < 3; turn++) {
      List<Input> inputs = reserve(List.of(PROPOSAL));
      assertThat(reportsShort(inputs)).isTrue();
      assertThat(inputs).endsWith(PROPOSAL).hasSize(2);
    }
    assertThat(requested).hasSize(1);
  }

  /// The prepared segment is too small for the change, and the disk has no space for a larger one.
  @Test
  void spaceIsReservedForLargeChangesOfTheMembers() {
    fill(3);
    TreeMap<NodeId, String> addresses = new TreeMap<>();
    addresses.put(new NodeId("4"), "h".repeat(SEGMENT));
    MembershipChange change =
        new MembershipChange(
            new TreeSet<>(List.of(new NodeId("1"))),
            new TreeSet<>(addresses.keySet()),
            new TreeSet<>(),
            addresses);
    Input request = new Input.ChangeMembers(1, Configuration.of(List.of(new NodeId("1"))), change);
    assertThat(reportsShort(reserve(List.of(request)))).isTrue();
  }

  @Test
  void spaceIsReservedForTheConfigurationThatTheCoreMayAppend() {
    fill(3);
    assertThat(reportsShort(room.reserveFor(List.of(new Input.Tick()), SEGMENT, false))).isTrue();
  }

  @Test
  void logLeavesFreedSpaceToUnwrittenValues() {
    fill();
    valuesAreUnwritten = true;
    reserve(List.of());
    long used = disk.used();
    disk.limit(Long.MAX_VALUE);
    ticks(100);
    assertThat(disk.used()).isEqualTo(used);

    valuesAreUnwritten = false;
    assertThat(reportsShort(ticks(100))).isFalse();
  }

  @Test
  void fullDiskIsTriedAgainAfterSomeTicks() {
    fill();
    reserve(List.of());
    disk.limit(Long.MAX_VALUE);
    long operations = disk.operations();
    assertThat(reportsShort(ticks(30))).isTrue();
    assertThat(reportsShort(ticks(19))).isTrue();
    assertThat(disk.operations()).isEqualTo(operations);
    assertThat(ticks(1).getFirst()).isEqualTo(new Input.RoomLeft(DiskSpace.AMPLE));
    assertThat(ticks(1)).containsExactly(new Input.Tick());
  }

  @Test
  void snapshotsAreTriedLessOften() {
    fill();
    reserve(List.of());
    for (int turn = 0; turn < 1999; turn++) {
      ticks(1);
    }
    assertThat(requested).hasSize(2);
    ticks(1);
    assertThat(requested).hasSize(3);
  }

  @Test
  void receivedSnapshotMakesRoomOnAFullDisk() {
    fill();
    List<Input> inputs = reserve(List.of(received(7)));
    assertThat(reportsShort(inputs)).isTrue();
    assertThat(inputs).endsWith(received(7)).hasSize(2);
    log.startAfter(new EntryId(1, 7));
    log.sync();
    disk.limit(disk.used()); // Other programs have used the freed space.
    assertThat(ticks(50).getFirst()).isEqualTo(new Input.RoomLeft(DiskSpace.AMPLE));
  }

  @Test
  void onlyTheNewestReceivedSnapshotWaitsForRoom() {
    fill();
    long index = 100;
    while (reserve(List.of(received(index))).size() == 2) {
      log.startAfter(new EntryId(1, index++)); // Not synced, so no segment is removed.
    }
    assertThat(index).isGreaterThan(101);
    assertThat(reserve(List.of(received(700), received(900), received(800)))).hasSize(1);
    assertThat(ticks(1)).hasSize(2);
    disk.limit(Long.MAX_VALUE);
    List<Input> inputs = ticks(50);
    assertThat(inputs.subList(0, 2))
        .containsExactly(new Input.RoomLeft(DiskSpace.AMPLE), received(900));
    assertThat(inputs).hasSize(52);
    log.startAfter(new EntryId(1, 900));
  }
}
