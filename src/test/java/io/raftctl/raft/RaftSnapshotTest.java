package io.raftctl.raft;

import static io.raftctl.raft.kit.Shorthand.append;
import static io.raftctl.raft.kit.Shorthand.at;
import static io.raftctl.raft.kit.Shorthand.crc;
import static io.raftctl.raft.kit.Shorthand.encode;
import static io.raftctl.raft.kit.Shorthand.id;
import static io.raftctl.raft.kit.Shorthand.log;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.raft.kit.CoreCluster;
import io.raftctl.raft.kit.CoreNode;
import io.raftctl.raft.kit.Shorthand;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.raft.members.NodeIncarnation;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Section 7 of the paper: snapshots that replace the first entries of the log, and bugs of other
/// systems.
class RaftSnapshotTest {
  private static final RaftConfig.Limits SMALL_CHUNKS =
      new RaftConfig.Limits(4, 64, 10_000, 10_000);

  /// Node 1 leads and has removed the first entries, which node 3 lacks.
  private static CoreCluster compacted(RaftConfig.Limits limits) {
    CoreCluster cluster = new CoreCluster(RaftConfig.Features.DEFAULT, limits, "", "", "");
    cluster.campaign(1);
    cluster.cut("1 2 | 3");
    for (String command : List.of("a", "b", "c", "d")) {
      cluster.propose(1, command);
      cluster.deliverAll();
      cluster.heartbeat(1);
      cluster.deliverAll();
      cluster.snapshot(1);
    }
    assertThat(cluster.raft(1).firstIndex()).isEqualTo(5);
    cluster.heal();
    return cluster;
  }

  private static void letTimePass(CoreCluster cluster, int ticks) {
    for (int tick = 0; tick < ticks; tick++) {
      cluster.tick(1, 1);
      cluster.deliverAll();
    }
  }

  /// A chunk from node 2, the leader of `term`, of a snapshot of these entries.
  private static Message.InstallSnapshot chunk(long term, String terms, int from, int to) {
    List<Entry> entries = log(terms);
    byte[] bytes = encode(entries);
    byte[] data = Arrays.copyOfRange(bytes, from, Math.min(to, bytes.length));
    Snapshot snapshot = new Snapshot(entries.getLast().id(), bytes.length, crc(bytes));
    return new Message.InstallSnapshot(
        id(2), id(1), term, new SnapshotChunk(snapshot, from, ByteBuffer.wrap(data), crc(data)));
  }

  private static Message.InstallSnapshot whole(long term, String terms) {
    return chunk(term, terms, 0, Integer.MAX_VALUE);
  }

  @Test
  void followerWithoutRemovedEntriesGetsASnapshot() {
    CoreCluster cluster = compacted(RaftConfig.Limits.DEFAULT);
    cluster.propose(1, "e");
    letTimePass(cluster, 30);
    assertThat(cluster.raft(3).last()).isEqualTo(cluster.raft(1).last());
    assertThat(cluster.node(3).applied).isEqualTo(cluster.node(1).applied);
    assertThat(cluster.raft(3).firstIndex()).isGreaterThan(1);
  }

  /// The state machine may have been upgraded since it has applied the entries.
  @Test
  void emptyFollowerGetsASnapshotAlthoughTheLeaderHasAllEntries() {
    CoreCluster cluster =
        new CoreCluster(RaftConfig.Features.DEFAULT, RaftConfig.Limits.DEFAULT, "", "", "");
    cluster.cut("1 2 | 3");
    cluster.campaign(1);
    cluster.propose(1, "a");
    letTimePass(cluster, 5);
    cluster.snapshot(1);
    cluster.heal();

    letTimePass(cluster, 60);

    assertThat(cluster.raft(1).firstIndex()).isEqualTo(1);
    assertThat(cluster.raft(3).firstIndex()).isEqualTo(cluster.raft(1).snapshotIndex() + 1);
  }

  @Test
  void lostChunksAreRepeatedAndRepeatedOnesIgnored() {
    CoreCluster cluster = compacted(SMALL_CHUNKS);
    for (int round = 0; round < 400 && cluster.raft(3).commitIndex() < 5; round++) {
      cluster.tick(1, 1);
      if (round % 3 == 0) {
        cluster.drop(CoreCluster.every(Message.InstallSnapshot.class));
      }
      cluster.duplicate(CoreCluster.every(Message.InstallSnapshot.class));
      cluster.reverse(CoreCluster.every(Message.SnapshotStored.class));
      cluster.deliver(_ -> true);
    }
    assertThat(cluster.node(3).applied).isEqualTo(cluster.node(1).applied);
  }

  /// Over a long distance, the transfer would otherwise take longer than the leader keeps the
  /// snapshot.
  @Test
  void transferUsesTheWholeWindow() {
    RaftConfig.Limits limits = new RaftConfig.Limits(4, 8, 10_000, 10_000);
    CoreCluster cluster = compacted(limits);
    assertThat(nextChunk(cluster).length()).isEqualTo(4);
    cluster.deliver(CoreCluster.to(3));
    cluster.deliver(CoreCluster.sentBy(3));
    long sent =
        cluster.take(CoreCluster.every(Message.InstallSnapshot.class)).stream()
            .mapToLong(it -> ((Message.InstallSnapshot) it).chunk().length())
            .sum();
    assertThat(sent).isEqualTo(limits.inflightBytesMax());
  }

  /// If the leader changed to each newer snapshot at once, it might never complete a transfer.
  @Test
  void transferContinuesInSpiteOfANewerSnapshot() {
    CoreCluster cluster = compacted(SMALL_CHUNKS);
    Snapshot underWay = nextChunk(cluster).snapshot();
    assertThat(cluster.raft(1).snapshotIndex()).isGreaterThan(underWay.last().index());
    cluster.deliver(CoreCluster.to(3));
    cluster.deliver(CoreCluster.sentBy(3));
    SnapshotChunk next = nextChunk(cluster);
    assertThat(next.snapshot()).isEqualTo(underWay);
    assertThat(next.position()).isPositive();
  }

  /// Lets time pass until the leader sends a chunk, which stays on the wire.
  private static SnapshotChunk nextChunk(CoreCluster cluster) {
    while (true) {
      cluster.heartbeat(1);
      for (Message message : cluster.wire()) {
        if (message instanceof Message.InstallSnapshot request) {
          return request.chunk();
        }
      }
      cluster.deliver(_ -> true);
    }
  }

  /// camunda#6092, etcd#1763: an installation removed newer entries.
  @Test
  void entriesAfterTheSnapshotAreKept() {
    CoreNode node = CoreNode.of(1, 3, "1 1:a 1:b 1:c");
    Effects effects = node.receive(whole(1, "1 1:a"));
    assertThat(effects.snapshots().receive()).isEmpty(); // The log has these entries already.
    assertThat(node.log()).isEqualTo("1 1:a 1:b 1:c");
    assertThat(node.raft().commitIndex()).isEqualTo(2);
    assertThat(node.takeSent()).contains(Shorthand.accepted(1, 2, 1, 2));
  }

  /// hashicorp/raft#697: a log that conflicts with the snapshot was kept.
  @Test
  void conflictingLogIsDiscarded() {
    CoreNode node = CoreNode.of(1, 3, "1 1:x 1:y 1:z");
    node.receive(whole(2, "1 2:a"));
    assertThat(node.log()).isEmpty();
    assertThat(node.raft().last()).isEqualTo(at(2, 2));
    assertThat(node.applied).isEqualTo(log("1 2:a"));
    node.receive(append(2, 1, 2, at(2, 2), "2:b", 3));
    assertThat(node.applied).isEqualTo(log("1 2:a 2:b"));
  }

  /// openraft 71a290cd: an entry before the log's front was taken for a conflict.
  @Test
  void entriesFromBeforeTheStartOfTheLogAreAccepted() {
    CoreNode node = CoreNode.of(1, 3, "");
    node.receive(whole(2, "1 2:a 2:b"));
    node.takeSent();
    node.receive(append(2, 1, 2, at(1, 1), "2:a 2:b 2:c", 4));
    assertThat(node.takeSent()).contains(Shorthand.accepted(1, 2, 2, 4));
    assertThat(node.applied).isEqualTo(log("1 2:a 2:b 2:c"));
  }

  @Test
  void oldSnapshotChangesNothing() {
    CoreNode node = CoreNode.of(1, 3, "");
    node.receive(whole(2, "1 2:a 2:b"));
    node.receive(whole(2, "1 2:a"));
    assertThat(node.raft().commitIndex()).isEqualTo(3);
    assertThat(node.applied).hasSize(3);
  }

  @Test
  void snapshotOfAnOldLeaderIsRefused() {
    CoreNode node = CoreNode.of(1, 3, "3");
    node.receive(whole(2, "1 2:a 2:b"));
    assertThat(node.raft().commitIndex()).isZero();
    assertThat(node.takeSent()).containsExactly(Shorthand.beat(1, 2, 3, 0));
  }

  /// camunda#10180: chunks out of order began the transfer again and again.
  @Test
  void chunksOutOfOrderAreAnsweredWithTheStoredLength() {
    CoreNode node = CoreNode.of(1, 3, "");
    node.receive(chunk(2, "1 2:a 2:b", 4, 9));
    node.receive(chunk(2, "1 2:a 2:b", 0, 4));
    node.receive(chunk(2, "1 2:a 2:b", 0, 4));
    assertThat(node.takeSent()).containsExactly(stored(0), stored(4), stored(4));
    node.receive(chunk(2, "1 2:a 2:b", 4, 9));
    assertThat(node.applied).isEqualTo(log("1 2:a 2:b"));
  }

  /// Loading a snapshot takes minutes, and a leader removes a joining node that receives no parts.
  /// Here the disk never ends its work.
  @Test
  void nodeThatLoadsASnapshotAnswersTheNextLeader() {
    Raft loading = CoreNode.of(1, 3, "").raft();
    assertThat(receive(loading, whole(2, "1 2:a 2:b")).sendNow()).isEmpty();
    assertThat(receive(loading, chunk(3, "1 2:a 2:b", 0, 4)).sendNow())
        .containsExactly(new Message.SnapshotStored(id(1), id(2), 3, at(3, 2), 0));
  }

  private static Effects receive(Raft raft, Message message) {
    return raft.step(
        List.of(new Input.Received(message, NodeIncarnation.UNKNOWN, FormatVersion.FIRST, null)));
  }

  private static Message.SnapshotStored stored(long position) {
    return new Message.SnapshotStored(id(1), id(2), 2, at(3, 2), position);
  }

  @Test
  void installationIsAcknowledgedOnlyAfterItsSync() {
    CoreNode node = CoreNode.of(1, 3, "");
    node.slowDisk();
    node.receive(whole(2, "1 2:a"));
    assertThat(node.takeSent()).isEmpty();
    node.fastDisk();
    assertThat(node.takeSent()).contains(Shorthand.accepted(1, 2, 2, 2));
  }

  /// canonical/raft#199: a snapshot ahead of the log made the node refuse its start.
  @Test
  void snapshotAheadOfTheLogIsUsedAfterACrash() {
    CoreNode node = CoreNode.of(1, 3, "1 1:x");
    node.slowDisk();
    node.receive(whole(2, "1 2:a 2:b"));
    node.crash();
    node.restart();
    assertThat(node.raft().last()).isEqualTo(at(3, 2));
    assertThat(node.raft().commitIndex()).isEqualTo(3);
    assertThat(node.applied).isEqualTo(log("1 2:a 2:b"));
  }

  @Test
  void logIsKeptFromTheSecondNewestSnapshotOn() {
    CoreCluster cluster = new CoreCluster(1);
    cluster.campaign(1);
    cluster.propose(1, "a");
    cluster.snapshot(1);
    assertThat(cluster.raft(1).firstIndex()).isEqualTo(1);
    cluster.propose(1, "b");
    cluster.snapshot(1);
    assertThat(cluster.raft(1).firstIndex()).isEqualTo(3);
    assertThat(cluster.raft(1).snapshotIndex()).isEqualTo(3);
  }

  @Test
  void followerThatAbandonsItsStateAppliesNothingUntilASnapshotArrives() {
    CoreNode node = CoreNode.of(1, 3, "1:a 1:b 1:c");
    node.receive(Shorthand.heartbeat(2, 1, 1, 1, 2));

    node.step(new Input.StateLost(false));
    node.receive(Shorthand.heartbeat(2, 1, 1, 2, 3));
    node.receive(whole(1, "1:a"));
    assertThat(node.applied).as("after an older snapshot").hasSize(2);

    node.receive(whole(1, "1:a 1:b"));
    assertThat(node.applied).isEqualTo(log("1:a 1:b 1:c"));
  }
}
