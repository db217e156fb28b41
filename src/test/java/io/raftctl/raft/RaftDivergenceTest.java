package io.raftctl.raft;

import static io.raftctl.raft.kit.CoreCluster.sentBy;
import static io.raftctl.raft.kit.Shorthand.ELECTION_TICKS;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.raft.kit.CoreCluster;
import io.raftctl.raft.kit.MemoryDisk;
import io.raftctl.raft.members.ConfigurationFormat;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.raft.members.TermOpenings;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Nodes 1 and 2 are rolled back to term 1, and node 3 keeps the writes since then.
class RaftDivergenceTest {
  private final CoreCluster cluster = CoreCluster.withIncarnations(3, 3);
  private final MemoryDisk copyOfOne;
  private final MemoryDisk copyOfTwo;

  RaftDivergenceTest() {
    IntStream.rangeClosed(1, 3).forEach(cluster::upgrade);
    cluster.campaign(1);
    write(1, "before");
    copyOfOne = cluster.node(1).disk.copy();
    copyOfTwo = cluster.node(2).disk.copy();
  }

  private void write(int leader, String... commands) {
    List.of(commands).forEach(command -> cluster.propose(leader, command));
    for (int tick = 0; tick < ELECTION_TICKS; tick++) {
      cluster.tick(leader, 1);
      cluster.deliverAll();
    }
  }

  /// Node 1 hands over to node 2 and back again, which takes two terms.
  private void passTwoTerms() {
    transfer(1, 2);
    transfer(2, 1);
  }

  private void transfer(int leader, int successor) {
    cluster.transfer(leader, successor);
    cluster.deliverAll();
    write(successor);
    assertThat(cluster.raft(successor).leads()).isTrue();
  }

  /// Node 1 then leads node 2 in term 2, and node 3 is cut off.
  private void rollBackMajority() {
    cluster.endChecks();
    cluster.cut("1 2 | 3");
    cluster.rollBack(1, copyOfOne);
    cluster.rollBack(2, copyOfTwo);
    cluster.tick(2, ELECTION_TICKS);
    cluster.campaign(1);
    assertThat(cluster.raft(1).leads()).isTrue();
  }

  private void deposeLeaderWithUncommittedEntry() {
    cluster.cut("1 | 2 3");
    cluster.propose(1, "lost");
    cluster.tick(3, ELECTION_TICKS);
    cluster.campaign(2);
    write(2, "kept");
  }

  private void assertNodeThreeIsLeftOut() {
    String log = cluster.node(3).log();
    cluster.heal();
    write(1, "later");
    long read = cluster.read(3);
    write(1);

    assertThat(cluster.node(3).readable).doesNotContainKey(read);
    assertThat(cluster.node(3).log()).isEqualTo(log);
    assertThat(cluster.raft(1).matchIndexes()).containsEntry(cluster.node(3).id, 0L);
    assertThat(cluster.node(2).applied).isEqualTo(cluster.node(1).applied);
    assertThat(cluster.node(2).log()).endsWith(":later");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void logWithTheSameIdsIsNotTakenForTheSameLog(boolean hasSnapshots) {
    transfer(1, 2);
    write(2, "ann");
    rollBackMajority();
    write(1, "bob");
    assertThat(cluster.raft(3).last()).isEqualTo(cluster.raft(1).last());
    if (hasSnapshots) {
      compact(1);
      compact(3);
    }
    cluster.crash(3);
    cluster.restart(3);

    assertNodeThreeIsLeftOut();
  }

  private void compact(int node) {
    cluster.snapshot(node);
    cluster.node(node).step(new Input.CompactLog());
    assertThat(cluster.node(node).log()).isEmpty();
  }

  /// No term has two leaders here, and the snapshot hides the terms of its entries.
  @Test
  void snapshotWithEntriesThatTheLeaderLacksServesNoRead() {
    write(1, "ann", "ann", "ann", "ann", "ann");
    compact(3);
    rollBackMajority();
    write(1, "bob");

    assertNodeThreeIsLeftOut();
  }

  private void restartWithSavedCommit(int node) {
    cluster.node(node).disk.committed = cluster.raft(node).divergence().entryToSave();
    cluster.crash(node);
    cluster.restart(node);
  }

  @Test
  void restartedNodeKeepsCommittedEntriesThatTheLeaderLacks() {
    write(1, "ann");
    rollBackMajority();
    write(1, "bob");
    restartWithSavedCommit(3);

    assertNodeThreeIsLeftOut();
  }

  @Test
  void restartedNodeGivesUpUncommittedEntries() {
    deposeLeaderWithUncommittedEntry();
    restartWithSavedCommit(1);
    cluster.heal();
    write(2);

    assertThat(cluster.node(1).log()).isEqualTo(cluster.node(2).log()).endsWith(":kept");
  }

  /// That happens if a recovery has given up the end of the log.
  @Test
  void savedCommitThatTheLogLacksIsIgnored() {
    cluster.crash(3);
    cluster.node(3).disk.committed = new EntryId(1, cluster.raft(1).last().index() + 1);
    transfer(1, 2);
    cluster.restart(3);
    write(2, "kept");

    assertThat(cluster.node(3).log()).isEqualTo(cluster.node(2).log()).endsWith(":kept");
  }

  @Test
  void nodeOfALaterTermNeitherDeposesTheLeaderNorGetsAVote() {
    passTwoTerms();
    passTwoTerms();
    rollBackMajority();
    write(1, "bob");
    cluster.heal();
    cluster.timeout(3);
    cluster.deliver(sentBy(3));

    assertThat(cluster.wire()).isEmpty();
    assertNodeThreeIsLeftOut();
    assertThat(cluster.raft(1).term()).isEqualTo(2);
  }

  @Test
  void leaderComparesAllTermsOfItsLog() {
    passTwoTerms();
    rollBackMajority();
    for (int terms = 0; terms < 2 * TermOpenings.KEPT_MAX; terms += 2) {
      passTwoTerms();
    }
    assertThat(cluster.raft(1).members().openings().all()).hasSize(TermOpenings.KEPT_MAX);

    assertThat(cluster.raft(1).divergence().hasDiverged(cluster.raft(3).identity().openings()))
        .isTrue();
  }

  @Test
  void deposedLeaderWithUncommittedEntriesHasNotDiverged() {
    deposeLeaderWithUncommittedEntry();
    cluster.heal();
    write(2);

    assertThat(cluster.node(1).log()).isEqualTo(cluster.node(2).log()).endsWith(":kept");
  }

  @Test
  void openingOfATermIsShownAsANoOp() {
    passTwoTerms();
    Entry opening = cluster.node(3).disk.entries().getLast();

    assertThat(opening.shownKind()).isEqualTo(Entry.Kind.NO_OP);
    assertThat(ConfigurationFormat.decode(opening.data()).openings().all())
        .extracting(it -> it.id().term())
        .containsExactly(1L, 2L, 3L);
    assertThat(cluster.node(3).disk.entries().getFirst().shownKind())
        .isEqualTo(Entry.Kind.CONFIGURATION);
  }

  @Test
  void openingsWaitUntilAllMembersUnderstandThem() {
    CoreCluster mixed = CoreCluster.withIncarnations(2, 2);
    mixed.upgrade(1);
    mixed.upgrade(2, FormatVersion.RELEASE_0_7);
    mixed.campaign(1);
    assertThat(mixed.raft(2).members().openings()).isEqualTo(TermOpenings.NONE);

    mixed.upgrade(2);
    mixed.heartbeat(1);
    mixed.deliverAll();

    assertThat(mixed.raft(2).members().openings().lastTerm()).isEqualTo(mixed.raft(1).term());
  }
}
