package io.raftctl.storage.offline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.lab.simulation.disk.SimulatedDisk;
import io.raftctl.lab.simulation.disk.SimulatedDisk.SimulatedCrash;
import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.HardState;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.ConfigurationFormat;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.raft.members.OmittedConfiguration;
import io.raftctl.raft.members.RestoreEntry;
import io.raftctl.storage.DataDirectory;
import io.raftctl.storage.Disk;
import io.raftctl.storage.LogOptions;
import io.raftctl.storage.RestoreOptions;
import io.raftctl.storage.StorageException;
import io.raftctl.storage.log.Inspection;
import io.raftctl.storage.log.SegmentName;
import io.raftctl.storage.log.SegmentedLog;
import io.raftctl.storage.snapshot.Restore;
import io.raftctl.storage.snapshot.SnapshotFormat;
import io.raftctl.storage.snapshot.SnapshotStore;
import io.raftctl.testing.LongRun;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Checks data directories without changing them, and recovers data of stopped nodes.
final class OfflineTest {
  private static final RestoreOptions CHANGES = new RestoreOptions(true, false);
  private static final LogOptions OPTIONS = new LogOptions(2048, Runnable::run);

  private final SimulatedDisk disk = disk("disk");

  @Test
  void intactDirectoryHasNoFindings() throws IOException {
    fill(disk);
    Verification.Result result = verify(disk);
    assertThat(result.findings()).isEmpty();
    assertThat(result.notes()).isEmpty();
    assertThat(result.terms()).isNotNull();
    assertThat(result.terms().last()).isEqualTo(new EntryId(3, 30));
    assertThat(result.snapshotIndex()).isEqualTo(10);
  }

  @Test
  void changedByteIsReportedWithItsFile() throws IOException {
    fill(disk);
    for (String file : disk.contents()) {
      byte[] bytes = disk.contents(file);
      boolean segment = SegmentName.is(file);
      boolean empty = segment && isZero(bytes, 512, 600);
      SimulatedDisk rotten = disk.copy(new SplittableRandom(1));
      bytes[empty ? 20 : segment ? 600 : 40] ^= 1;
      rotten.rot(file, bytes);
      assertThat(verify(rotten).findings()).as(file).isNotEmpty();
      assertThat(String.join("\n", verify(rotten).findings())).as(file).contains("disk/" + file);
    }
  }

  @Test
  void missingFileIsReportedAsDamage() throws IOException {
    fill(disk);
    for (String file : disk.contents()) {
      boolean last = file.equals(lastSegment());
      if (!file.equals("identity") && !last) {
        SimulatedDisk lacking = disk.copy(new SplittableRandom(1));
        lacking.lose(file);
        // A log that begins with the first entry needs no snapshot.
        assertThat(verify(lacking).findings().isEmpty())
            .as(file)
            .isEqualTo(file.startsWith("snapshot"));
      }
    }
  }

  @Test
  void damagedDataDoNotHideLaterDamage() throws IOException {
    fill(disk);
    int flipped = 0;
    for (String file : List.of("log-00000001", "log-00000002")) {
      byte[] bytes = disk.contents(file);
      bytes[512 + (file.endsWith("1") ? 0 : 48) + 50] ^= 1; // In the data of the first entry.
      disk.rot(file, bytes);
      flipped++;
    }
    assertThat(verify(disk).findings()).hasSize(flipped).allMatch(it -> it.contains("checksum"));
  }

  @Test
  void tornTailIsNoDamage() throws IOException {
    SegmentedLog log = open(disk);
    log.write(new HardState(1, null), List.of(entry(1, 1)));
    log.sync();
    log.write(null, List.of(entry(1, 2), entry(1, 3)));
    String file = "log-00000001";
    byte[] bytes = disk.contents(file);
    int second = nextRecord(bytes, 512);
    Arrays.fill(bytes, second, second + 48, (byte) 0);
    disk.rot(file, bytes);
    Verification.Result result = verify(disk);
    assertThat(result.findings()).isEmpty();
    assertThat(result.notes()).singleElement().asString().contains("incomplete", file);
    assertThat(result.terms()).isNotNull();
    assertThat(result.terms().lastIndex()).isEqualTo(1);
  }

  @Test
  void walkMarksReplacedEntries() throws IOException {
    try (SegmentedLog log = open(disk)) {
      log.write(new HardState(1, null), List.of(entry(1, 1), entry(1, 2), entry(1, 3)));
      log.write(new HardState(2, null), List.of(entry(2, 2)));
      log.sync();
    }
    assertThat(walk(disk)).containsExactly("1@1", "2@1 replaced", "3@1 replaced", "2@2");
  }

  @Test
  void newClusterHasAllEntriesOfTheSurvivor() throws IOException {
    fill(disk);
    Map<String, byte[]> before = contents(disk);
    SimulatedDisk target = disk("target");
    try (Survivor survivor = Survivor.open(disk, 0)) {
      assertThat(survivor.base()).isEqualTo(new EntryId(1, 10));
      assertThat(survivor.last()).isEqualTo(new EntryId(3, 30));
      assertThat(survivor.newTerm()).isEqualTo(8);
      survivor.recoverInto(new Restore(target, "new", new NodeId("9"), 7, CHANGES), OPTIONS);
    }
    try (SegmentedLog log = DataDirectory.open(target, "new", new NodeId("9"), 7, OPTIONS)) {
      assertThat(log.hardState()).isEqualTo(new HardState(8, null));
      assertThat(log.terms().base()).isEqualTo(new EntryId(1, 10));
      List<Entry> entries = log.read(11, 30, Long.MAX_VALUE);
      assertThat(entries).hasSize(20).contains(entry(1, 20), entry(3, 30));
      assertThat(entries.get(14))
          .as("in place of the old configuration")
          .isEqualTo(omitted(2, 25, FormatVersion.RELEASE_0_2));
    }
    assertThat(verify(target).findings()).isEmpty();
    assertThat(contents(disk)).usingRecursiveComparison().isEqualTo(before);
  }

  /// The new cluster never communicates with the old one, so it does not need the old vote.
  @Test
  void survivorWithoutTermAndVoteIsRecovered() throws IOException {
    fill(disk);
    byte[] none = disk.contents("hard-state");
    Arrays.fill(none, (byte) 0xff);
    disk.rot("hard-state", none);
    SimulatedDisk target = disk("target");
    try (Survivor survivor = Survivor.open(disk, 0)) {
      assertThat(survivor.lostHardState()).isTrue();
      assertThat(survivor.newTerm()).isEqualTo(4);
      survivor.recoverInto(new Restore(target, "new", new NodeId("9"), 7, CHANGES), OPTIONS);
    }
    try (SegmentedLog log = DataDirectory.open(target, "new", new NodeId("9"), 7, OPTIONS)) {
      assertThat(log.hardState()).isEqualTo(new HardState(4, null));
      assertThat(log.read(11, 30, Long.MAX_VALUE)).hasSize(20);
    }
    assertThat(verify(target).findings()).isEmpty();
  }

  @Test
  void survivorNeedsNoHardStateFile() throws IOException {
    fill(disk);
    disk.lose("hard-state");
    try (Survivor survivor = Survivor.open(disk, 0)) {
      assertThat(survivor.lostHardState()).isTrue();
      assertThat(survivor.newTerm()).isEqualTo(4);
    }
  }

  @Test
  void damagedSurvivorOrUnchangedNameIsRefused() throws IOException {
    fill(disk);
    try (Survivor survivor = Survivor.open(disk, 0)) {
      assertThatThrownBy(() ->
              survivor.recoverInto(
                  new Restore(disk("target"), "test", new NodeId("1"), 7, CHANGES), OPTIONS))
          .isInstanceOf(StorageException.class)
          .hasMessageContaining("another name");
    }
    rot(new EntryId(1, 10));
    try (Survivor survivor = Survivor.open(disk, 0)) {
      assertThat(survivor.last()).as("the snapshot has entry 10").isEqualTo(new EntryId(3, 30));
    }
    rot(new EntryId(1, 20));
    rot(new EntryId(3, 29));
    assertThatThrownBy(() -> Survivor.open(disk, 0))
        .isInstanceOf(StorageException.class)
        .hasMessageContaining("entry 20 of term 1 does not match (2 entries are corrupt); ")
        .hasMessageContaining("--give-up 20 ");
  }

  @Test
  void survivorWithoutAnIdentityIsRefused() throws IOException {
    fill(disk);
    disk.rot("identity", new byte[disk.contents("identity").length]);
    assertThatThrownBy(() -> Survivor.open(disk, 0))
        .isInstanceOf(StorageException.class)
        .hasMessageEndingWith("is not intact; recover from another node's directory or a backup");
  }

  /// A cluster without a majority cannot replace the node by a new one.
  @Test
  void survivorWithoutAFileOfItsLogIsRefused() throws IOException {
    fill(disk);
    for (String file : List.of("log-start", "log-00000002")) {
      SimulatedDisk lacking = disk.copy(new SplittableRandom(1));
      lacking.lose(file);
      assertThatThrownBy(() -> Survivor.open(lacking, 0))
          .isInstanceOf(StorageException.class)
          .hasMessageContaining(file)
          .hasMessageEndingWith("is missing; recover from another node's directory or a backup");
    }
  }

  @Test
  void damagedEntryAndLaterOnesAreOmittedOnlyOnRequest() throws IOException {
    fill(disk);
    try (Survivor earlier = Survivor.open(disk, 20)) {
      assertThat(earlier.last().index()).isEqualTo(19);
    }
    assertThatThrownBy(() -> Survivor.open(disk, 99)).hasMessageContaining("has no entry 99");
    rot(new EntryId(2, 23));
    rot(new EntryId(3, 29));
    for (long other : new long[] {1, 22, 24, 29, 31}) {
      assertThatThrownBy(() -> Survivor.open(disk, other))
          .isInstanceOf(StorageException.class)
          .hasMessageContaining("--give-up 23 ");
    }
    SimulatedDisk target = disk("target");
    try (Survivor survivor = Survivor.open(disk, 23)) {
      assertThat(survivor.last()).isEqualTo(new EntryId(2, 22));
      assertThat(survivor.newTerm()).as("above the terms of the omitted entries").isEqualTo(8);
      survivor.recoverInto(new Restore(target, "new", new NodeId("9"), 7, CHANGES), OPTIONS);
    }
    try (SegmentedLog log = DataDirectory.open(target, "new", new NodeId("9"), 7, OPTIONS)) {
      assertThat(log.read(11, log.terms().lastIndex(), Long.MAX_VALUE))
          .hasSize(12)
          .endsWith(entry(2, 22));
    }
    assertThat(verify(target).findings()).isEmpty();
  }

  /// The new cluster needs only the version of the formats that the old members allowed.
  @Test
  void damagedMembersAreNoLoss() throws IOException {
    Configuration released = Configuration.EMPTY.withFormats(FormatVersion.FIRST);
    try (SegmentedLog log = open(disk)) {
      log.write(
          new HardState(1, null),
          List.of(members(1, 1, released), entry(1, 2), members(1, 3), entry(1, 4)));
      log.sync();
    }
    rot(new EntryId(1, 1));
    rot(new EntryId(1, 3));

    List<Entry> kept = new ArrayList<>();
    try (Survivor survivor = Survivor.open(disk, 0)) {
      survivor.entries(kept::add);
    }
    assertThat(kept)
        .containsExactly(
            omitted(1, 1, FormatVersion.FIRST),
            entry(1, 2),
            omitted(1, 3, FormatVersion.RELEASE_0_2),
            entry(1, 4));
  }

  /// Without it, the later commands would get other revisions, and dropped tokens would return.
  @Test
  void damagedEntryOfAnEarlierRestoreIsALoss() throws IOException {
    byte[] data = new RestoreEntry(1000, true).encode();
    try (SegmentedLog log = open(disk)) {
      log.write(
          new HardState(1, null),
          List.of(entry(1, 1), new Entry(new EntryId(1, 2), Entry.Kind.NO_OP, data), entry(1, 3)));
      log.sync();
    }
    rot(new EntryId(1, 2));
    assertThatThrownBy(() -> Survivor.open(disk, 0)).hasMessageContaining("--give-up 2 ");
  }

  /// An interrupted first start, or release 0.1.0, leaves `identity.tmp`.
  @Test
  void recoveryFollowsAnInterruptedFirstStart() throws IOException {
    fill(disk);
    SimulatedDisk target = disk("target");
    try (Survivor survivor = Survivor.open(disk, 0)) {
      survivor.recoverInto(new Restore(target, "new", new NodeId("9"), 7, CHANGES), OPTIONS);
      target.rename("identity", "identity.tmp");
      survivor.recoverInto(new Restore(target, "new", new NodeId("9"), 7, CHANGES), OPTIONS);
    }
    assertThat(verify(target).findings()).isEmpty();
  }

  /// The node would begin without the data of the survivor.
  @Test
  void nodeDoesNotStartAfterARecoveryWithoutRoom() throws IOException {
    fill(disk);
    SimulatedDisk target = disk("target");
    try (Survivor survivor = Survivor.open(disk, 0)) {
      for (long room = SimulatedDisk.SECTOR; room <= 4096; room += SimulatedDisk.SECTOR) {
        target.limit(room);
        assertThatThrownBy(() ->
                survivor.recoverInto(
                    new Restore(target, "new", new NodeId("9"), 7, CHANGES), OPTIONS))
            .hasMessageContaining("target/");
        assertUnfinished(target);
      }
      target.limit(Long.MAX_VALUE);
      survivor.recoverInto(new Restore(target, "other", new NodeId("8"), 8, CHANGES), OPTIONS);
    }
    assertThat(DataDirectory.identity(target).node()).isEqualTo(new NodeId("8"));
    assertThat(verify(target).findings()).isEmpty();
  }

  @Test
  @LongRun
  void nodeDoesNotStartBeforeAnInterruptedRecoveryIsRepeated() throws IOException {
    fill(disk);
    try (Survivor survivor = Survivor.open(disk, 0)) {
      SimulatedDisk whole = disk("target");
      survivor.recoverInto(new Restore(whole, "new", new NodeId("9"), 7, CHANGES), OPTIONS);
      for (long operation = 1; operation <= whole.operations(); operation++) {
        for (int seed = 0; seed < 8; seed++) {
          try {
            interrupt(survivor, operation, new SplittableRandom(operation * 100 + seed));
          } catch (RuntimeException | AssertionError e) {
            throw new AssertionError("operation " + operation + ", seed " + seed, e);
          }
        }
      }
    }
  }

  /// Interrupts a recovery, and usually the second one, too. The third one must succeed.
  private static void interrupt(Survivor survivor, long operation, SplittableRandom random)
      throws IOException {
    SimulatedDisk target = new SimulatedDisk("target", random.split());
    boolean begun = false;
    for (long end : new long[] {operation, 1 + random.nextInt(40)}) {
      target.crashAfter(end);
      try {
        survivor.recoverInto(new Restore(target, "new", new NodeId("9"), 7, CHANGES), OPTIONS);
      } catch (SimulatedCrash e) {
        // The planned crash.
      }
      target.crash();
      if (target.contents().contains("identity")) {
        assertThat(verify(target).findings()).isEmpty();
        return;
      }
      begun |= !target.contents().isEmpty();
      if (begun) {
        assertUnfinished(target);
      }
    }
    survivor.recoverInto(new Restore(target, "new", new NodeId("9"), 7, CHANGES), OPTIONS);
    assertThat(verify(target).findings()).isEmpty();
  }

  private static void assertUnfinished(SimulatedDisk target) {
    List<String> before = target.contents();
    assertThatThrownBy(() -> DataDirectory.open(target, "new", new NodeId("9"), 7, OPTIONS))
        .isInstanceOf(StorageException.class)
        .hasMessageStartingWith("target lacks data, because 'raftctl recover' or ")
        .hasMessageContaining("; repeat that command");
    assertThat(target.contents()).isEqualTo(before);
  }

  /// Damages the data of an entry.
  private void rot(EntryId id) throws IOException {
    String where = null;
    try (Inspection log = Inspection.open(disk, DataDirectory.identity(disk))) {
      Inspection.Walk walk = log.walk(id.index());
      for (Inspection.Found it = walk.next(); it != null; it = walk.next()) {
        where = it.id().equals(id) ? it.where() : where;
      }
    }
    String[] place = String.valueOf(where).split(", byte ");
    byte[] bytes = disk.contents(place[0]);
    bytes[Integer.parseInt(place[1]) + 50] ^= 1;
    disk.rot(place[0], bytes);
  }

  /// 30 entries in several segments, some replaced, and a snapshot of the first ten.
  static void fill(SimulatedDisk disk) throws IOException {
    try (SegmentedLog log = open(disk)) {
      for (int index = 1; index <= 24; index++) {
        log.write(new HardState(1, null), List.of(entry(1, index)));
      }
      log.write(
          new HardState(2, null),
          List.of(entry(2, 22), entry(2, 23), entry(2, 24), members(2, 25)));
      for (int index = 26; index <= 30; index++) {
        log.write(new HardState(7, new NodeId("2")), List.of(entry(3, index)));
      }
      log.sync();
    }
    SnapshotStore.open(disk, "test")
        .save(
            new EntryId(1, 10),
            new byte[0],
            writer -> {
              try (OutputStream section = writer.section(SnapshotFormat.STATE)) {
                section.write(new byte[100]);
              }
            });
  }

  private static SegmentedLog open(Disk disk) {
    return DataDirectory.open(disk, "test", new NodeId("1"), 7, OPTIONS);
  }

  private static SimulatedDisk disk(String name) {
    return new SimulatedDisk(name, new SplittableRandom(1));
  }

  private static Entry entry(long term, long index) {
    byte[] data = new byte[100];
    Arrays.fill(data, (byte) index);
    return new Entry(new EntryId(term, index), Entry.Kind.COMMAND, data);
  }

  private static Entry omitted(long term, long index, int formats) {
    return new Entry(
        new EntryId(term, index), Entry.Kind.NO_OP, OmittedConfiguration.encode(formats));
  }

  private static Entry members(long term, long index) {
    return members(term, index, Configuration.EMPTY.withFormats(FormatVersion.RELEASE_0_2));
  }

  private static Entry members(long term, long index, Configuration members) {
    return new Entry(
        new EntryId(term, index), Entry.Kind.CONFIGURATION, ConfigurationFormat.encode(members));
  }

  private static Verification.Result verify(Disk disk) throws IOException {
    return Verification.of(disk, false);
  }

  private static List<String> walk(Disk disk) throws IOException {
    List<String> found = new ArrayList<>();
    try (Inspection log = Inspection.open(disk, DataDirectory.identity(disk))) {
      Inspection.Walk walk = log.walk(1);
      for (Inspection.Found it = walk.next(); it != null; it = walk.next()) {
        found.add(it.id() + (it.replaced() ? " replaced" : ""));
      }
    }
    return found;
  }

  private String lastSegment() {
    return disk.contents().stream().filter(SegmentName::is).toList().getLast();
  }

  private static int nextRecord(byte[] bytes, int at) {
    int end = at + 48 + ByteBuffer.wrap(bytes).getInt(at + 12);
    int aligned = (end + 7) & -8;
    return aligned % 512 > 512 - 48 ? (aligned / 512 + 1) * 512 : aligned;
  }

  private static boolean isZero(byte[] bytes, int from, int to) {
    for (int i = from; i < to; i++) {
      if (bytes[i] != 0) {
        return false;
      }
    }
    return true;
  }

  private static Map<String, byte[]> contents(SimulatedDisk disk) {
    TreeMap<String, byte[]> contents = new TreeMap<>();
    disk.contents().forEach(file -> contents.put(file, disk.contents(file)));
    return contents;
  }
}
