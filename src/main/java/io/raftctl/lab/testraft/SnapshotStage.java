package io.raftctl.lab.testraft;

import static io.raftctl.lab.testraft.wire.MessageMatcher.ALL;
import static io.raftctl.lab.testraft.wire.MessageMatcher.APPEND;
import static io.raftctl.lab.testraft.wire.MessageMatcher.CAMPAIGN;
import static io.raftctl.lab.testraft.wire.MessageMatcher.DELIVERED;
import static io.raftctl.lab.testraft.wire.MessageMatcher.ENTRIES;
import static io.raftctl.lab.testraft.wire.MessageMatcher.NONE;
import static io.raftctl.lab.testraft.wire.MessageMatcher.OTHER;
import static io.raftctl.lab.testraft.wire.MessageMatcher.SNAPSHOT;

import io.raftctl.lab.testraft.judge.Finding;
import io.raftctl.lab.testraft.judge.Requirement;
import io.raftctl.lab.testraft.network.Feature;
import io.raftctl.lab.testraft.wire.MessageMatcher;
import io.raftctl.lab.testraft.wire.Packet;
import io.raftctl.lab.testraft.wire.Step;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/// Situations in which logs are compacted (§7, Figure 13).
final class SnapshotStage extends Schedule {
  /// The entries that a follower misses before the leader's snapshot.
  private static final int MISSED_ENTRIES = 2;

  /// The entries after a snapshot.
  private static final int LATER_ENTRIES = 2;

  /// The writes after which a program that has taken no snapshot counts as having no compaction.
  private static final int FIRST_WRITES_MAX = 3;

  /// A leader that repeats an answered request this often will not go on.
  private static final int REPEATS_MAX = 5;

  private static final int RANDOM_ROUNDS = 2;

  SnapshotStage(TestedCluster cluster) {
    super(cluster);
  }

  @Override
  boolean isImplemented() {
    long since = network.now();
    for (int i = 0; i < FIRST_WRITES_MAX && takers(since).isEmpty(); i++) {
      network.nodes().forEach(network::requestSnapshot);
      cluster.settle();
      network.await(cluster.reactionMicros(), () -> !takers(since).isEmpty());
    }
    network.pass(cluster.reactionMicros()); // The followers take theirs after the next heartbeat.
    return !takers(since).isEmpty();
  }

  @Override
  List<Situation> situations(boolean knowsVotes, boolean knowsLogs) {
    SnapshotEdges edges = new SnapshotEdges(this);
    return List.of(
        new Situation("a follower behind the snapshot", 3, knowsLogs, this::laggingFollower),
        new Situation("a late InstallSnapshot", 3, knowsLogs, this::lateSnapshot),
        new Situation(
            "a request from before the snapshot", 3, knowsLogs, edges::requestBeforeSnapshot),
        new Situation(
            "a late AppendEntries after a snapshot", 3, knowsLogs, edges::lateRequestAfterSnapshot),
        new Situation(
            "a conflict behind the snapshot", 3, knowsLogs, edges::conflictBehindSnapshot),
        new Situation("a snapshot between two commands", 3, knowsLogs, this::snapshotWithinBatch),
        new Situation("a snapshot beside commands on applyCh", 3, knowsLogs, this::racingSnapshot)
            .needing(Feature.LAB),
        new Situation("a restart from a snapshot", 1, true, this::restartFromSnapshot),
        new Situation("random snapshots and faults", 3, true, this::randomSnapshots));
  }

  /// A follower misses entries that the leader then compacts. It gets the snapshot, is restarted,
  /// and becomes the leader.
  ///
  /// Exposes a missing InstallSnapshot, a snapshot with the wrong index, one that the follower does
  /// not save, and a leader that keeps its `nextIndex` afterwards.
  private void laggingFollower() {
    catchUpBySnapshot();
    requireEntriesAfterSnapshot();
    clients.confirm(1);
    observe(List.of());
    restart(List.of(follower()));
    cluster.settle();
    elections.elect(follower(), network.nodes());
    cluster.settle();
  }

  /// The next election would hide this bug, so [TestedCluster#settle] does not find it.
  private void requireEntriesAfterSnapshot() {
    long since = network.now();
    MessageMatcher toFollower = ALL.from(leader()).to(follower()).inTerm(term());
    BooleanSupplier goesOn = () -> !network.sent(since, toFollower.and(APPEND)).isEmpty();
    if (await(List.of(follower()), stepTimeoutMicros, goesOn) || cluster.ledTerm() != term()) {
      return;
    }
    List<Packet> repeats = network.sent(since, toFollower.and(SNAPSHOT).and(DELIVERED));
    List<Packet> replies =
        network.sent(since, ALL.from(follower()).to(leader()).and(OTHER).and(DELIVERED));
    if (Math.min(repeats.size(), replies.size()) >= REPEATS_MAX) {
      String message =
          "%s sent %s its snapshot %d more times, and no AppendEntries, although %2$s had answered"
              .formatted(leader(), follower(), repeats.size());
      throw new Finding(Requirement.LOG_REPAIR, leader(), message).with(repeats);
    }
  }

  /// Returns the snapshot that the follower has got.
  private Packet catchUpBySnapshot() {
    network.allowOnly(ALL.but(ALL.to(follower())).but(CAMPAIGN));
    clients.propose(MISSED_ENTRIES);
    compactLeader();
    long healed = network.now();
    network.allowOnly(ALL.but(CAMPAIGN));
    MessageMatcher snapshots = SNAPSHOT.to(follower());
    if (!await(
        List.of(follower()), stepTimeoutMicros, () -> !network.sent(healed, snapshots).isEmpty())) {
      requireRepair(healed);
      throw new Missed("the leader sent no snapshot");
    }
    observe(List.of(follower()));
    return network.sent(healed, snapshots).getFirst();
  }

  /// Some leaders send their snapshot only with the next write, so an idle cluster stays behind.
  private void requireRepair(long sinceMicros) {
    MessageMatcher current = APPEND.inTerm(term()).and(packet -> packet.micros() > sinceMicros);
    List<Packet> replies =
        network.sent(sinceMicros, ALL.from(follower()).answering(current).and(DELIVERED));
    // raftctl's own repetitions of a request do not count.
    List<Packet> requests = replies.stream().map(Packet::request).distinct().toList();
    boolean isStuck =
        requests.stream().map(request -> request.rpc().previous()).distinct().count() == 1;
    if (isStuck
        && requests.size() >= REPEATS_MAX
        && replies.stream().allMatch(MessageMatcher.REPLY.but(MessageMatcher.YES).inTerm(term()))) {
      String message =
          "%s refused the same request %d times, but %s neither went back nor sent its snapshot"
              .formatted(follower(), requests.size(), leader());
      throw new Finding(Requirement.LOG_REPAIR, leader(), message).with(replies.getLast());
    }
  }

  /// The follower gets the last heartbeat again meanwhile, so that the term stays the same.
  private void compactLeader() {
    observe(List.of(follower()));
    compact(leader(), List.of(follower()));
  }

  /// Lets a node take a snapshot after a new entry, and returns its index.
  long compact(String node, List<String> heldFollowers) {
    long since = network.now();
    network.requestSnapshot(node);
    // Some programs save a snapshot only with the next entry.
    for (long wait :
        List.of(2 * cluster.reactionMicros(), stepTimeoutMicros / 2, stepTimeoutMicros / 2)) {
      clients.propose(1);
      if (await(heldFollowers, wait, () -> takers(since).contains(node))) {
        return snapshots(Step.Snapshot.Use.TAKES, since).stream()
            .filter(it -> it.node().equals(node))
            .findFirst()
            .orElseThrow()
            .index();
      }
    }
    throw new Missed(node + " took no snapshot");
  }

  /// A follower learns of several commits at once, and takes a snapshot after the first one.
  ///
  /// Exposes a lock that is held during a send on `applyCh`, and an applier whose entries are
  /// compacted.
  private void snapshotWithinBatch() {
    observe(List.of());
    network.allowOnly(ALL.but(ALL.to(follower())).but(CAMPAIGN));
    clients.propose(MISSED_ENTRIES + 1);
    observe(List.of(follower()));
    network.requestSnapshot(follower());
    network.allowOnly(ALL);
    observe(List.of(follower()));
  }

  /// A follower gets a snapshot while its send of a command is delayed, and then the other way
  /// round.
  ///
  /// Exposes snapshots and commands that different goroutines send on `applyCh`.
  private void racingSnapshot() {
    for (boolean isCommandFirst : List.of(true, false)) {
      observe(List.of());
      network.allowOnly(ALL.but(ALL.to(follower())).but(CAMPAIGN));
      clients.propose(MISSED_ENTRIES);
      observe(List.of(follower()));
      Optional<Packet> commands = network.last(ENTRIES.to(follower()));
      compact(cluster.leader(), List.of(follower()));
      long pause = pauseNextApply(follower());
      commands.filter(_ -> isCommandFirst).ifPresent(network::deliver);
      awaitHandling();
      network.allowOnly(ALL.but(CAMPAIGN));
      clients.propose(1);
      await(List.of(follower()), pause + cluster.reactionMicros(), () -> false);
      cluster.settle();
      requirePause();
      if (cluster.leader().equals(follower())) {
        return; // Its pause has caused an election.
      }
    }
  }

  /// The follower's confirmations are delayed, so the leader sends it a snapshot of entries that it
  /// already has. That snapshot arrives after the follower has applied and confirmed later entries.
  ///
  /// Exposes a snapshot that moves the state machine back, or deletes the entries after it.
  private void lateSnapshot() {
    network.allowOnly(ALL.but(ALL.from(follower())).but(SNAPSHOT));
    compactLeader();
    MessageMatcher snapshots = SNAPSHOT.to(follower());
    await(List.of(follower()), cluster.reactionMicros(), () -> !sent(snapshots).isEmpty());
    Optional<Packet> held = sent(snapshots).stream().findFirst();
    release(MessageMatcher.REPLY.from(follower()));
    awaitRoundTrip();
    // A leader that does not wait for confirmations sends a snapshot only after a refusal.
    Packet snapshot = held.orElseGet(this::catchUpBySnapshot);
    network.allowOnly(ALL.but(CAMPAIGN));
    clients.confirm(LATER_ENTRIES);
    observe(List.of());
    network.allowOnly(MessageMatcher.at(follower()).or(ALL.but(ENTRIES)).but(CAMPAIGN));
    clients.confirm(1);
    long confirmed = cluster.lastIndex();
    awaitHandling();
    network.allowOnly(NONE);
    network.deliver(snapshot);
    awaitRoundTrip();
    probeLog(confirmed);
  }

  /// All nodes take a snapshot, save later entries, and are restarted. Then clients read.
  ///
  /// Exposes a save that drops the snapshot, and a start that applies the compacted entries again.
  private void restartFromSnapshot() {
    network.nodes().forEach(network::requestSnapshot);
    clients.write(leader(), 1);
    observe(List.of());
    clients.write(leader(), LATER_ENTRIES);
    restart(network.nodes());
    cluster.settle();
    clients.ask(network.nodes(), "read");
    if (network.lab().wrapsSnapshots()) {
      cluster.warn(
          new Finding(
              Requirement.COURSE_LIMIT,
              leader(),
              "the stored bytes are not those given to Snapshot, which the tests since 2022"
                  + " expect"));
    }
  }

  /// Clients work while the nodes take snapshots at different indexes, and one node is cut off and
  /// then restarted.
  ///
  /// Exposes wrong offsets into a compacted log, by chance.
  private void randomSnapshots() {
    for (int round = 0; round < cluster.randomRounds(RANDOM_ROUNDS); round++) {
      String victim = round == 0 ? leader() : shuffled().getFirst();
      network.allowOnly(ALL.but(MessageMatcher.at(victim)));
      for (List<String> half : List.of(shuffled().subList(0, majority), network.nodes())) {
        half.forEach(network::requestSnapshot);
        clients.work(1);
      }
      restart(List.of(victim));
      cluster.settle();
    }
  }

  /// The nodes that have taken a snapshot since a time.
  private List<String> takers(long sinceMicros) {
    return snapshots(Step.Snapshot.Use.TAKES, sinceMicros).stream()
        .map(Step.Snapshot::node)
        .toList();
  }
}
