package io.raftctl.raft;

import static io.raftctl.raft.kit.Shorthand.accepted;
import static io.raftctl.raft.kit.Shorthand.append;
import static io.raftctl.raft.kit.Shorthand.at;
import static io.raftctl.raft.kit.Shorthand.command;
import static io.raftctl.raft.kit.Shorthand.id;
import static io.raftctl.raft.kit.Shorthand.log;
import static io.raftctl.raft.kit.Shorthand.requestVote;
import static io.raftctl.raft.kit.Shorthand.vote;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.raft.RaftConfig.Features;
import io.raftctl.raft.RaftConfig.Limits;
import io.raftctl.raft.kit.CoreCluster;
import io.raftctl.raft.kit.CoreNode;
import io.raftctl.raft.kit.Shorthand;
import io.raftctl.raft.repair.Damage.Prospect;
import io.raftctl.raft.role.NodeRole;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Disks that lose entries (Alagappan et al., "Protocol-Aware Recovery for Consensus-Based
/// Storage", FAST 2018). `package-info` of the package `repair` explains why the repair is safe.
class RaftRepairTest {
  /// The default limits without a cache: a leader reads all but the last entries from its disk.
  private static final Limits NO_CACHE = new Limits(1 << 20, 8 << 20, 64 << 20, 0);

  /// A node of three that starts with this log after its disk has lost some of the entries.
  private static CoreNode damaged(String terms, long... lost) {
    CoreNode node = CoreNode.of(1, 3, terms);
    restart(node, lost);
    return node;
  }

  private static void restart(CoreNode node, long... lost) {
    node.crash();
    for (long index : lost) {
      node.disk.damage(index);
    }
    node.restart();
  }

  static void letTimePass(CoreCluster cluster, int ticks) {
    for (int tick = 0; tick < ticks; tick++) {
      for (CoreNode node : cluster.nodes()) {
        if (node.up()) {
          cluster.tick(Integer.parseInt(node.id.value()), 1);
        }
      }
      cluster.deliverAll();
    }
  }

  private static int leader(CoreCluster cluster) {
    List<CoreNode> leaders = cluster.nodes().stream().filter(it -> it.raft().leads()).toList();
    assertThat(leaders).hasSize(1);
    return Integer.parseInt(leaders.getFirst().id.value());
  }

  /// Checks that the cluster elects a leader, repairs all entries, commits a new command, and
  /// applies the same entries on all nodes.
  static void recovers(CoreCluster cluster) {
    for (int tick = 0; tick < 8 * Shorthand.ELECTION_TICKS && !settled(cluster); tick++) {
      letTimePass(cluster, 1);
    }
    int leader = leader(cluster);
    cluster.propose(leader, "new");
    letTimePass(cluster, 2 * Shorthand.HEARTBEAT_TICKS);
    for (CoreNode node : cluster.nodes()) {
      assertThat(node.disk.damaged()).isEmpty();
      assertThat(node.raft().damage().any()).isFalse();
      assertThat(node.applied).isEqualTo(cluster.node(leader).applied);
      assertThat(Shorthand.box(node.applied.getLast())).endsWith(":new");
    }
  }

  private static boolean settled(CoreCluster cluster) {
    return cluster.nodes().stream().filter(it -> it.raft().leads()).count() == 1
        && cluster.nodes().stream().noneMatch(it -> it.raft().damage().any());
  }

  private static Message.EntriesReply reply(int from, int to, List<Entry> entries) {
    return new Message.EntriesReply(id(from), id(to), entries, List.of(), 1, null, null);
  }

  private static List<Message.RequestEntries> questions(List<Message> messages) {
    return messages.stream()
        .filter(Message.RequestEntries.class::isInstance)
        .map(Message.RequestEntries.class::cast)
        .toList();
  }

  @Nested
  class LostEntryIsFetched {
    @Test
    void fromAnyPeerWithoutALeaderAndInAnyTerm() {
      CoreNode node = damaged("1 1:a 1:b", 2, 3);
      node.tick(1);
      Message.RequestEntries question = questions(node.takeSent()).getFirst();
      assertThat(question.to()).isEqualTo(id(2));
      assertThat(question.wanted()).containsExactly(at(2, 1), at(3, 1));
      node.receive(reply(2, 1, log("1 1:a 1:b").subList(1, 3)));
      assertThat(node.disk.damaged()).isEmpty();
      assertThat(node.raft().damage().any()).isFalse();
      assertThat(node.raft().damage().repaired()).isEqualTo(2);
      assertThat(node.raft().damage().repairedFrom()).isEqualTo(id(2));
      assertThat(node.raft().term()).isEqualTo(1);
    }

    @Test
    void onlyWithItsOriginalContent() {
      CoreNode node = damaged("1 1:a 1:b", 2);
      node.receive(reply(2, 1, List.of(command(at(2, 1), "x"))));
      node.receive(reply(2, 1, List.of(command(at(2, 2), "a"))));
      assertThat(node.disk.damaged()).hasSize(1);
      node.receive(reply(2, 1, List.of(command(at(2, 1), "a"))));
      assertThat(node.disk.damaged()).isEmpty();
    }

    @Test
    void fromADamagedPeerThatHasThisEntry() {
      CoreNode node = damaged("1 1:a 1:b 1:c", 3);
      Message.RequestEntries question =
          new Message.RequestEntries(
              id(2), id(1), List.of(at(2, 1), at(3, 1), at(4, 1), at(4, 2), at(5, 1)), false);
      node.receive(question);
      assertThat(node.takeSent())
          .contains(
              new Message.EntriesReply(
                  id(1),
                  id(2),
                  List.of(command(at(2, 1), "a"), command(at(4, 1), "c")),
                  List.of(at(3, 1), at(4, 2), at(5, 1)),
                  1,
                  null,
                  null));
      assertThat(node.raft().term()).as("a request does not change the term").isEqualTo(1);
    }

    @Test
    void fromANodeWhoseRemovalIsNotCommitted() {
      String removal = "1 1:a 1:{1,2+~-3}";
      CoreCluster cluster =
          new CoreCluster(Features.DEFAULT, Limits.DEFAULT, removal, removal, "1 1:a");
      cluster.restartWithout(1, 2);
      cluster.crash(2);
      letTimePass(cluster, 10 * Shorthand.ELECTION_TICKS);
      assertThat(cluster.node(1).disk.damaged()).isEmpty();
      assertThat(cluster.raft(1).damage().repairedFrom()).isEqualTo(id(3));
    }

    @Test
    void inSeveralAnswersIfNecessary() {
      CoreCluster cluster =
          new CoreCluster(
              Features.DEFAULT, new Limits(60, 200, 2000, 0), "1 1:a 1:b 1:c", "1 1:a 1:b 1:c", "");
      cluster.restartWithout(1, 1, 2, 3, 4);
      cluster.tick(1, 1);
      cluster.deliver(CoreCluster.every(Message.RequestEntries.class));
      List<Message> answers = cluster.take(CoreCluster.every(Message.EntriesReply.class));
      assertThat(((Message.EntriesReply) answers.getFirst()).entries()).hasSize(1);
      answers.forEach(cluster::deliver);
      cluster.deliverAll();
      assertThat(cluster.node(1).disk.damaged()).isEmpty();
    }

    @Test
    void rarelyIfNoPeerHasIt() {
      CoreCluster cluster = new CoreCluster(Features.DEFAULT, Limits.DEFAULT, "1 1:a", "1", "1");
      cluster.restartWithout(1, 2);
      int[] asked = new int[1];
      cluster.observe(message -> asked[0] += message instanceof Message.RequestEntries ? 1 : 0);
      cluster.crash(3); // No node can be elected: node 2 lacks an entry that node 1 knows of.
      letTimePass(cluster, 1000);
      assertThat(asked[0]).isBetween(10, 60);
      assertThat(cluster.raft(1).damage().prospect()).isEqualTo(Prospect.ASKING);
    }

    @Test
    void leadersEntriesRepairItToo() {
      CoreNode node = damaged("1 1:a 1:b", 2);
      node.receive(append(2, 1, 2, at(1, 1), "1:a 1:b 2:c", 4));
      assertThat(node.disk.damaged()).isEmpty();
      assertThat(node.applied).isEqualTo(log("1 1:a 1:b 2:c"));
    }

    @Test
    void crashBeforeTheSyncUndoesTheRepair() {
      CoreNode node = damaged("1 1:a 1:b", 2);
      node.slowDisk();
      node.receive(append(2, 1, 1, at(3, 1), "1:c", 4));
      node.receive(reply(2, 1, List.of(command(at(2, 1), "a"))));
      assertThat(node.applied).hasSize(4);
      assertThat(node.takeSent()).noneMatch(Message.AppendAccepted.class::isInstance);
      node.crash();
      node.restart();
      assertThat(node.raft().damage().first()).isEqualTo(at(2, 1));
    }
  }

  @Nested
  class NodeWithADamagedEntry {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void sendsNoVoteRequestAndNoPreVoteRequest(boolean preVote) {
      CoreNode node = CoreNode.of(1, 3, new Features(preVote, true), "1 1:a 1:b");
      restart(node, 2);
      node.tick(50);
      assertThat(node.takeSent()).isNotEmpty().allMatch(Message.RequestEntries.class::isInstance);
      assertThat(node.raft().term()).isEqualTo(1);
    }

    @Test
    void refusesATransferOfLeadership() {
      CoreNode node = damaged("1 1:a", 2);
      node.receive(Shorthand.heartbeat(2, 1, 1, 1, 0));
      node.receive(new Message.TimeoutNow(id(2), id(1), 1));
      assertThat(node.raft().role()).isEqualTo(NodeRole.FOLLOWER);
    }

    @Test
    void refusesItsVoteToALogWithoutTheEntry() {
      CoreNode node = damaged("1 1:a 1:b", 3);
      node.receive(requestVote(2, 1, 2, at(2, 1)));
      assertThat(node.takeSent()).contains(vote(1, 2, 2, false));
      node.receive(requestVote(3, 1, 2, at(3, 1)));
      assertThat(node.takeSent()).contains(vote(1, 3, 2, true));
    }

    @Test
    void acceptsLaterEntriesAndAcknowledgesOnlyEarlierOnes() {
      CoreNode node = damaged("1 1:a 1:b", 2);
      node.receive(append(2, 1, 1, at(3, 1), "1:c", 0));
      assertThat(node.log()).isEqualTo("1 1:a 1:b 1:c");
      assertThat(node.takeSent()).contains(new Message.AppendAccepted(id(1), id(2), 1, 1, 4, true));
      node.receive(reply(3, 1, List.of(command(at(2, 1), "a"))));
      assertThat(node.takeSent()).contains(accepted(1, 2, 1, 4));
    }

    @Test
    void appliesNoLaterEntry() {
      CoreNode node = damaged("1 1:a 1:b", 2);
      node.receive(append(2, 1, 1, at(3, 1), "1:c", 4));
      assertThat(node.raft().commitIndex()).isEqualTo(4);
      assertThat(node.applied).isEqualTo(log("1"));
      node.receive(reply(3, 1, List.of(command(at(2, 1), "a"))));
      assertThat(node.applied).isEqualTo(log("1 1:a 1:b 1:c"));
    }

    @Test
    void isHealthyOnceALeaderReplacesTheEntry() {
      CoreNode node = damaged("1 1:a 1:b", 2, 3);
      node.receive(append(2, 1, 2, at(1, 1), "2:x", 2));
      assertThat(node.raft().damage().any()).isFalse();
      assertThat(node.applied).isEqualTo(log("1 2:x"));
      assertThat(node.takeSent()).contains(accepted(1, 2, 2, 2));
    }

    @Test
    void learnsTheMembersOnceTheEntryIsRepaired() {
      CoreNode node = damaged("1 1:{1,2,3+~4-}", 2);
      assertThat(node.raft().members().learners()).isEmpty();
      node.receive(Shorthand.heartbeat(4, 1, 1, 1, 0));
      node.tick(30);
      assertThat(questions(node.takeSent())).extracting(Message::to).contains(id(4));
      node.receive(reply(4, 1, log("1 1:{1,2,3+~4-}").subList(1, 2)));
      assertThat(node.raft().members().learners()).containsExactly(id(4));
    }

    /// There is no leader, and only the lost entry names the learner.
    @Test
    void onlyVoterGetsTheEntryFromTheLearnerThatItAdded() {
      CoreCluster cluster =
          new CoreCluster(RaftConfig.Features.DEFAULT, RaftConfig.Limits.DEFAULT, 1, 2);
      cluster.campaign(1);
      cluster.change(1, "1", "2");
      long added = cluster.raft(1).last().index();
      letTimePass(cluster, Shorthand.ELECTION_TICKS);
      cluster.restartWithout(1, added);
      assertThat(cluster.raft(1).members().learners()).isEmpty();

      letTimePass(cluster, 10 * Shorthand.ELECTION_TICKS);

      assertThat(cluster.raft(1).members().learners()).containsExactly(id(2));
      assertThat(cluster.raft(1).leads()).isTrue();
    }
  }

  @Nested
  class Leader {
    @Test
    void countsAPeerOnlyForIntactEntries() {
      CoreCluster cluster = CoreCluster.ofLogs("1 1:a 1:b", "1 1:a 1:b", "1 1:a 1:b");
      cluster.restartWithout(2, 2);
      cluster.cut("1 2");
      cluster.timeout(1);
      cluster.drop(CoreCluster.every(Message.RequestEntries.class));
      letPassWithoutRepair(cluster, 40);
      assertThat(cluster.raft(1).leads()).isTrue();
      assertThat(cluster.raft(1).commitIndex()).isZero();
      assertThat(cluster.raft(2).last()).isEqualTo(cluster.raft(1).last());
      letTimePass(cluster, 40);
      assertThat(cluster.raft(1).commitIndex()).isEqualTo(4);
    }

    @Test
    void sendsLaterEntriesWithoutRepetition() {
      CoreCluster cluster = CoreCluster.ofLogs("1 1:a 1:b", "1 1:a 1:b", "1 1:a 1:b");
      cluster.restartWithout(2, 2);
      cluster.timeout(1);
      letPassWithoutRepair(cluster, 20);
      int[] sent = new int[1];
      cluster.observe(message ->
          sent[0] +=
              message instanceof Message.AppendEntries && message.to().equals(id(2)) ? 1 : 0);
      for (int command = 0; command < 20; command++) {
        cluster.propose(1, "c" + command);
        letPassWithoutRepair(cluster, 1);
      }
      letPassWithoutRepair(cluster, 100);
      assertThat(cluster.raft(2).last()).isEqualTo(cluster.raft(1).last());
      assertThat(sent[0]).isLessThan(50);
    }

    /// Lets time pass, and delivers all messages except those of the repair.
    private void letPassWithoutRepair(CoreCluster cluster, int ticks) {
      for (int tick = 0; tick < ticks; tick++) {
        cluster.tick(1, 1);
        cluster.tick(2, 1);
        cluster.drop(CoreCluster.every(Message.RequestEntries.class));
        cluster.deliverAll();
      }
    }

    @Test
    void learnsOfARepairAlthoughAMessageIsLost() {
      CoreCluster cluster = CoreCluster.ofLogs("1 1:a 1:b", "1 1:a 1:b", "1 1:a 1:b");
      cluster.restartWithout(2, 2);
      cluster.cut("1 2");
      cluster.timeout(1);
      letPassWithoutRepair(cluster, 20);
      while (!cluster.node(2).disk.damaged().isEmpty()) {
        cluster.tick(2, 1);
        cluster.deliver(CoreCluster.every(Message.RequestEntries.class));
        cluster.deliver(CoreCluster.every(Message.EntriesReply.class));
      }
      cluster.drop(_ -> true);
      assertThat(cluster.raft(1).commitIndex()).isZero();
      letTimePass(cluster, 2 * Shorthand.ELECTION_TICKS);
      assertThat(cluster.raft(1).commitIndex()).isEqualTo(4);
    }

    @Test
    void transfersItsLeadershipWhenItFindsADamagedEntry() {
      CoreCluster cluster = new CoreCluster(Features.DEFAULT, NO_CACHE, 3);
      cluster.campaign(1);
      cluster.cut("1 2");
      for (String text : List.of("a", "b", "c")) {
        cluster.propose(1, text);
        cluster.deliverAll();
      }
      cluster.node(1).disk.damage(2);
      cluster.heal();
      letTimePass(cluster, Shorthand.ELECTION_TICKS);
      assertThat(cluster.raft(2).leads()).as("without an election timeout").isTrue();
      recovers(cluster);
    }

    @Test
    void isNotElectedIfTheOnlyNodeIsDamaged() {
      CoreCluster cluster = new CoreCluster(Features.DEFAULT, Limits.DEFAULT, "1 1:a 1:b");
      cluster.restartWithout(1, 2);
      letTimePass(cluster, 100);
      assertThat(cluster.raft(1).leads()).isFalse();
      assertThat(cluster.node(1).applied).isEmpty();
      assertThat(cluster.raft(1).damage().first()).isEqualTo(at(2, 1));
      assertThat(cluster.raft(1).damage().prospect()).isEqualTo(Prospect.NOBODY);
    }

    /// A new cluster does not need the old members.
    @ParameterizedTest
    @CsvSource({
      "1,   keep all commands with,        ''",
      "1 4, keep the entries before 4 with, ' --give-up 4'",
      "3 4, keep the entries before 3 with, ' --give-up 3'"
    })
    void namesTheCommandThatRecoversASingleNode(String lost, String advice, String option) {
      CoreCluster cluster = new CoreCluster(Features.DEFAULT, Limits.DEFAULT, "1:{1+~-} 1 1:a 1:b");
      cluster.restartWithout(1, Stream.of(lost.split(" ")).mapToLong(Long::parseLong).toArray());
      letTimePass(cluster, 100);
      assertThat(cluster.raft(1).damage().text())
          .endsWith(
              "%s 'raftctl recover --from DIR --as ID --data-dir NEW%s' (docs/operate/repair.md)"
                  .formatted(advice, option));
    }
  }

  /// Damage found by an applier outside the loop, or by a read for an operator.
  @Nested
  class EntryUnreadableAfterTheStart {
    @Test
    void isCommittedAgainOnceItIsRepaired() {
      CoreNode node = CoreNode.of(1, 3, "1");
      restart(node); // After a start, entries are only on the disk.
      node.receive(append(2, 1, 1, at(1, 1), "1:a", 2));
      node.applied.clear();
      node.step(new Input.Unreadable(node.disk.damageAndDescribe(1), true));
      assertThat(node.applied).isEmpty();
      node.receive(reply(3, 1, log("1")));
      assertThat(node.applied).isEqualTo(log("1 1:a"));
    }

    @Test
    void isTakenFromMemoryWhereItStillIs() {
      CoreNode node = CoreNode.of(1, 3, "1");
      node.receive(append(2, 1, 1, at(1, 1), "1:a 1:b", 3));
      node.applied.clear();
      node.step(new Input.Unreadable(node.disk.damageAndDescribe(2), true));
      assertThat(node.disk.damaged()).isEmpty();
      assertThat(node.applied).isEqualTo(log("1 1:a 1:b").subList(1, 3));
    }

    @Test
    void isNotAppliedAgainAfterAReadByAnOperator() {
      CoreNode node = CoreNode.of(1, 3, "1");
      restart(node);
      node.receive(append(2, 1, 1, at(1, 1), "1:a", 2));
      node.applied.clear();
      node.step(new Input.Unreadable(node.disk.damageAndDescribe(1), false));
      assertThat(node.raft().damage().first()).isEqualTo(at(1, 1));
      node.receive(reply(3, 1, log("1")));
      assertThat(node.raft().damage().any()).isFalse();
      assertThat(node.disk.damaged()).isEmpty();
      assertThat(node.applied).isEmpty();
    }
  }

  @Nested
  class LostLastEntries {
    @Test
    void areReplacedIfNoOtherNodeHadThem() {
      CoreCluster cluster =
          new CoreCluster(Features.DEFAULT, Limits.DEFAULT, "1 1:a 1:b 1:c", "1 1:a", "1 1:a");
      cluster.restartWithout(1, 2, 3, 4);
      recovers(cluster);
      assertThat(cluster.node(1).log()).isEqualTo("1 1:a 2 2:new");
    }

    /// The node that is down has the last entry. Together with the damaged copy, that is a
    /// majority.
    @Test
    void blockTheClusterIfTheyMayBeCommitted() {
      CoreCluster cluster =
          new CoreCluster(Features.DEFAULT, Limits.DEFAULT, "1 1:a 1:b", "1 1:a", "1 1:a 1:b");
      cluster.restartWithout(1, 3);
      cluster.crash(3);
      letTimePass(cluster, 100);
      assertThat(cluster.raft(2).leads()).isFalse();
      cluster.restart(3);
      recovers(cluster);
      assertThat(cluster.node(2).applied.subList(0, 3)).isEqualTo(log("1 1:a 1:b"));
    }

    /// Each node has lost different entries. Messages are lost and repeated, and nodes crash.
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
    void areRepairedInSpiteOfCrashesAndLostMessages(int seed) {
      SplittableRandom random = new SplittableRandom(seed);
      String terms = "1 1:a 1:b 2 2:c 2:d";
      CoreCluster cluster =
          new CoreCluster(Features.DEFAULT, new Limits(120, 300, 2000, 0), terms, terms, terms);
      for (int node = 1; node <= 3; node++) {
        cluster.restartWithout(node, node, node + 3);
      }
      for (int step = 0; step < 300; step++) {
        int node = 1 + random.nextInt(3);
        switch (random.nextInt(8)) {
          case 0 -> {
            cluster.crash(node);
            cluster.restart(node);
          }
          case 1 -> cluster.drop(_ -> random.nextInt(3) == 0);
          case 2 -> cluster.duplicate(_ -> random.nextInt(3) == 0);
          case 3 -> cluster.deliver(_ -> random.nextBoolean());
          default -> cluster.tick(node, 1);
        }
      }
      recovers(cluster);
      assertThat(cluster.node(1).applied.subList(0, 6)).isEqualTo(log(terms));
    }
  }
}
