package io.raftctl.lab.simulation.invariants;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.lab.simulation.disk.SimulatedDisk;
import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.HardState;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.ClusterIdentity;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.raft.members.TermOpenings;
import io.raftctl.storage.DataDirectory;
import io.raftctl.storage.LogOptions;
import io.raftctl.storage.log.SegmentedLog;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// The entries that a disk may lose, and the losses that may make a cluster unavailable.
class LostEntriesTest {
  private static final NodeId ONE = new NodeId("1");
  private static final NodeId TWO = new NodeId("2");
  private static final NodeId THREE = new NodeId("3");
  private static final List<NodeId> ALL = List.of(ONE, TWO, THREE);
  private static final String SEGMENT = "log-00000001";

  private final Safety safety = new Safety(ALL, true);
  private final SimulatedDisk disk = new SimulatedDisk("disk", new SplittableRandom(1));
  private final ObservedStore store = new ObservedStore(ONE, open(), safety.disk(ONE), safety);

  @Test
  void unsyncedEntryMayLoseItsData() {
    write(1, 1);
    store.sync();
    write(2, 1);
    damage(2, 1);
    assertThatCode(this::restart).doesNotThrowAnyException();
    assertThat(safety.disk(ONE).rotten()).containsExactly(new EntryId(1, 2));
  }

  /// A script can damage any entry that it finds on a disk.
  @Test
  void unsyncedEntryMayRot() {
    write(1, 1);
    store.sync();
    write(2, 1);
    damage(2, 1);
    safety.disk(ONE).rots(new EntryId(1, 2));
    assertThat(safety.disk(ONE).rotten()).isEmpty();
    assertThatCode(this::restart).doesNotThrowAnyException();
  }

  @Test
  void entryMayRotAfterACrashHasRestoredIt() {
    write(1, 1);
    write(2, 1);
    store.sync();
    byte[] before = disk.contents(SEGMENT);
    write(2, 2);
    disk.rot(SEGMENT, before);
    damage(2, 1);
    safety.disk(ONE).rots(new EntryId(1, 2));
    assertThatCode(this::restart).doesNotThrowAnyException();
  }

  @Test
  void syncedEntryMayNotLoseItsData() {
    write(1, 1);
    write(2, 1);
    store.sync();
    damage(2, 1);
    requireViolation("lost the data of the synced entry 2@1");
  }

  /// An unsynced replacement may be lost, so the synced entry must stay readable.
  @Test
  void replacementKeepsSyncedEntries() {
    write(1, 1);
    write(2, 1);
    store.sync();
    damage(2, 1);
    byte[] before = disk.contents(SEGMENT);
    write(2, 2);
    disk.rot(SEGMENT, before);
    requireViolation("lost the data of the synced entry 2@1");
  }

  @Test
  void installationKeepsSyncedEntries() {
    write(1, 1);
    store.sync();
    damage(1, 1);
    byte[] before = disk.contents(SEGMENT);
    store.startAfter(new EntryId(2, 9));
    disk.rot(SEGMENT, before);
    requireViolation("lost the data of the synced entry 1@1");
  }

  @Test
  void readMayNotFindASyncedEntryDamaged() {
    write(1, 1);
    store.sync();
    damage(1, 1);
    assertThatThrownBy(() -> store.read(1, 1, 1))
        .isInstanceOf(Violation.class)
        .hasMessageContaining("lost the data of the synced entry 1@1");
  }

  @Test
  void intactEntryMayNotBeReportedAsDamaged() {
    write(1, 1);
    store.sync();
    damage(1, 1);
    SegmentedLog damaged = open();
    safety.disk(ONE).rots(new EntryId(1, 1));
    damaged.repair(List.of(entry(1, 1)));
    assertThatThrownBy(() -> new ObservedStore(ONE, damaged, safety.disk(ONE), safety))
        .isInstanceOf(Violation.class)
        .hasMessageContaining("for damaged and cannot read []");
  }

  /// Otherwise the other nodes elect a leader, which replaces the entry.
  @Test
  void lossBlocksAClusterIfTheOthersAreNoQuorum() {
    EntryId entry = new EntryId(1, 1);
    hold(entry, ONE);
    assertThat(isBlockedByLoss(Configuration.of(ALL))).isFalse();
    assertThat(isBlockedByLoss(Configuration.of(List.of(ONE)))).isTrue();
    hold(entry, TWO);
    assertThat(isBlockedByLoss(Configuration.of(ALL))).isTrue();
    safety.disk(THREE).synced(HardState.INITIAL, List.of(entry));
    assertThat(isBlockedByLoss(Configuration.of(ALL))).as("while a copy of it is whole").isFalse();
  }

  /// Leaders do not count a voter that has lost its disk.
  @Test
  void nodeWithoutItsDiskDoesNotCount() {
    safety.lostDisk(THREE);
    assertThat(isBlockedByLoss(Configuration.of(ALL))).as("without any lost entry").isFalse();
    hold(new EntryId(1, 1), ONE);
    assertThat(isBlockedByLoss(Configuration.of(ALL))).isTrue();
  }

  /// Leaders count only voters whose incarnation is recorded.
  @Test
  void unrecordedVoterDoesNotCount() {
    TreeMap<NodeId, Long> incarnations = new TreeMap<>(Map.of(ONE, 1L, TWO, 2L));
    hold(new EntryId(1, 1), ONE);
    assertThat(isBlockedByLoss(Configuration.of(ALL).recording(incarnations))).isTrue();
  }

  /// A removed node may have the last intact copy, but it is not asked.
  @Test
  void copyOfARemovedNodeDoesNotCount() {
    EntryId entry = new EntryId(1, 1);
    hold(entry, ONE);
    safety.disk(TWO).synced(HardState.INITIAL, List.of(entry));
    assertThat(isBlockedByLoss(Configuration.of(List.of(ONE)))).isFalse();
    TreeSet<NodeId> none = new TreeSet<>();
    TreeSet<NodeId> voters = new TreeSet<>(List.of(ONE));
    TreeSet<NodeId> removed = new TreeSet<>(List.of(TWO));
    safety
        .history()
        .follow(
            new Configuration(
                voters,
                none,
                none,
                removed,
                new TreeSet<>(),
                new TreeMap<>(),
                new TreeMap<>(),
                FormatVersion.FIRST,
                ClusterIdentity.NONE,
                new TreeMap<>(),
                TermOpenings.NONE));
    assertThat(isBlockedByLoss(safety.members())).isTrue();
  }

  /// Two voters have an uncommitted change to exactly these two, and one of them has lost an entry
  /// that no other node got. The committed voters would be a majority without it, but they need the
  /// vote of the other one, whose log is newer.
  @Test
  void lossBlocksAnElectionByUncommittedMembers() {
    Configuration committed = Configuration.of(ALL);
    Configuration uncommitted = Configuration.of(List.of(ONE, TWO));
    hold(new EntryId(1, 1), ONE);

    assertThat(safety.canBeElected(TWO, committed, _ -> true)).isTrue();
    assertThat(safety.canBeElected(TWO, uncommitted, _ -> true)).isFalse();
    assertThat(safety.canBeElected(THREE, committed, THREE::equals)).isFalse();
  }

  /// Lets a node hold an entry whose data are damaged.
  private void hold(EntryId entry, NodeId node) {
    safety.disk(node).synced(HardState.INITIAL, List.of(entry));
    safety.disk(node).rots(entry);
  }

  private void write(long index, long term) {
    store.write(new HardState(term, null), List.of(entry(index, term)));
  }

  private static Entry entry(long index, long term) {
    return new Entry(new EntryId(term, index), Entry.Kind.COMMAND, data(index, term));
  }

  private static byte[] data(long index, long term) {
    byte[] data = new byte[40];
    Arrays.fill(data, (byte) (10 * term + index));
    return data;
  }

  /// Changes a byte of the data of an entry on the disk.
  private void damage(long index, long term) {
    byte[] bytes = disk.contents(SEGMENT);
    int at = 0;
    while (!Arrays.equals(bytes, at, at + 40, data(index, term), 0, 40)) {
      at++;
    }
    bytes[at + 7] ^= 1;
    disk.rot(SEGMENT, bytes);
  }

  private void requireViolation(String message) {
    assertThatThrownBy(this::restart).isInstanceOf(Violation.class).hasMessageContaining(message);
  }

  private void restart() {
    new ObservedStore(ONE, open(), safety.disk(ONE), safety);
  }

  private SegmentedLog open() {
    return DataDirectory.open(disk, "test", ONE, 7, new LogOptions(4096, Runnable::run));
  }

  private boolean isBlockedByLoss(Configuration members) {
    return safety.hasLostEntry()
        && ALL.stream().noneMatch(node -> safety.canBeElected(node, members, _ -> true));
  }
}
