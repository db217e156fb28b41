package io.raftctl.lab.testraft;

import static io.raftctl.lab.testraft.wire.MessageMatcher.ALL;
import static io.raftctl.lab.testraft.wire.MessageMatcher.APPEND;
import static io.raftctl.lab.testraft.wire.MessageMatcher.CAMPAIGN;
import static io.raftctl.lab.testraft.wire.MessageMatcher.ENTRIES;
import static io.raftctl.lab.testraft.wire.MessageMatcher.SNAPSHOT;

import io.raftctl.lab.testraft.judge.Finding;
import io.raftctl.lab.testraft.judge.Requirement;
import io.raftctl.lab.testraft.network.Network;
import io.raftctl.lab.testraft.wire.MessageMatcher;
import io.raftctl.lab.testraft.wire.Packet;
import io.raftctl.lab.testraft.wire.Step;
import java.util.List;
import java.util.function.Supplier;

/// Situations at the border between a follower's snapshot and its log. Its next request for votes
/// shows the log.
final class SnapshotEdges {
  /// More entries than the next leader writes before its snapshot.
  private static final int CONFLICTING_ENTRIES = 8;

  private final SnapshotStage stage;
  private final TestedCluster cluster;
  private final Network network;
  private boolean hasProbedOffset;

  SnapshotEdges(SnapshotStage stage) {
    this.stage = stage;
    this.cluster = stage.cluster;
    this.network = stage.network;
  }

  /// A follower's replies are lost while it takes a snapshot, so the next request begins before
  /// that snapshot. The leader needs this follower for a majority.
  ///
  /// Exposes a follower that confirms such a request without storing its new entries.
  void requestBeforeSnapshot() {
    if (!network.judge().logs().knowsOffset() && !hasProbedOffset) {
      // If this situation runs alone, no election has shown yet how candidates number entries.
      hasProbedOffset = true;
      stage.elections.elect(stage.follower(), network.nodes());
      throw new Schedule.Missed("the numbering of lastLogIndex was unknown");
    }
    String follower = stage.follower();
    stage.observe(List.of()); // The follower must not take its snapshot at an earlier entry.
    network.allowOnly(ALL.but(ALL.from(follower)).but(SNAPSHOT).but(CAMPAIGN));
    long compacted = stage.compact(follower, List.of(follower));
    stage.observe(List.of(follower));
    long index = cluster.lastIndex() + 1;
    MessageMatcher news = MessageMatcher.reaching(index);
    MessageMatcher early =
        news.to(follower).and(packet -> packet.rpc().previous().index() < compacted);
    network.allowOnly(
        early
            .or(ALL.answering(early))
            .or(MessageMatcher.between(stage.leader(), stage.almostMajority()).but(CAMPAIGN)));
    stage.clients.send(1);
    MessageMatcher commits =
        APPEND
            .inTerm(stage.term())
            .and(packet -> network.judge().numbering().commitIndex(packet) >= index);
    // A follower may also refuse the request, or confirm only its snapshot.
    if (stage.await(
        stage.followers(),
        cluster.reactionMicros() + TestedCluster.SECOND,
        () -> !stage.sent(commits).isEmpty())) {
      Packet vote = stage.elections.timeOut(follower);
      if (!vote.rpc().log().isEmpty()
          && network.judge().logs().meantBy(vote.rpc().last()).index() < index) {
        String message =
            ("%s confirmed a request that began before its snapshot without storing entry"
                    + " %d, so %s committed it without a majority")
                .formatted(follower, index, stage.leader());
        Finding finding = new Finding(Requirement.STORED_LOG, follower, message);
        stage.sent(ALL.answering(early)).stream().limit(1).forEach(finding::with);
        throw finding.with(stage.sent(commits).getFirst()).with(vote);
      }
    }
  }

  /// A follower has compacted its whole log, and gets a request again whose entries end before its
  /// snapshot.
  ///
  /// Exposes a follower that appends these entries, or computes a negative offset for them.
  void lateRequestAfterSnapshot() {
    String follower = stage.follower();
    stage.clients.confirm(1);
    Packet late =
        stage.sent(ENTRIES.to(follower)).stream()
            .findFirst()
            .orElseThrow(() -> new Schedule.Missed("the leader sent no entry"));
    stage.observe(List.of());
    var _ = stage.compact(follower, List.of());
    stage.observe(List.of());
    // A follower that refuses heartbeats at its snapshot anyway would seem to have lost the entry.
    if (network.last(MessageMatcher.REPLY.from(follower)).filter(MessageMatcher.YES).isPresent()) {
      network.deliver(late);
      stage.observe(List.of());
    }
  }

  /// The old leader has conflicting entries beyond the snapshot that it gets from the new one.
  ///
  /// Exposes a follower that keeps them (Figure 13, rule 7), or forgets the term of the snapshot.
  void conflictBehindSnapshot() {
    String old = stage.leader();
    network.allowOnly(ALL.but(ENTRIES));
    stage.clients.send(CONFLICTING_ENTRIES);
    stage.elections.elect(stage.follower(), stage.followers());
    long term = cluster.ledTerm();
    stage.clients.write(stage.follower(), 1);
    long compacted = stage.compact(stage.follower(), List.of());
    long since = network.now();
    // A heartbeat after the snapshot could repair the log, or make another rule take the blame.
    MessageMatcher afterSnapshot =
        APPEND.and(_ -> !network.sent(since, SNAPSHOT.to(old)).isEmpty());
    network.allowOnly(ALL.but(CAMPAIGN).but(ENTRIES.or(afterSnapshot).to(old)));
    Supplier<List<Step.Snapshot>> installed =
        () ->
            stage.snapshots(Step.Snapshot.Use.INSTALLS, since).stream()
                .filter(it -> it.node().equals(old) && it.index() >= compacted)
                .toList();
    Schedule.require(
        stage.await(List.of(), stage.stepTimeoutMicros, () -> !installed.get().isEmpty()),
        old + " installed no snapshot");
    stage.awaitHandling();
    Packet vote = stage.elections.timeOut(old);
    if (!vote.rpc().log().isEmpty() && vote.rpc().last().term() < term) {
      String message =
          ("%s installed a snapshot of term %d, and then asked for votes with a log that"
                  + " ends with %s")
              .formatted(old, term, vote.rpc().last());
      throw new Finding(Requirement.STALE_SNAPSHOT, old, message).with(installed.get()).with(vote);
    }
  }
}
