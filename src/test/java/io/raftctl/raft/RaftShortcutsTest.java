package io.raftctl.raft;

import static io.raftctl.raft.kit.CoreCluster.every;
import static io.raftctl.raft.kit.CoreCluster.sentBy;
import static io.raftctl.raft.kit.CoreCluster.to;
import static io.raftctl.raft.kit.Shorthand.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.raft.Message.AppendAccepted;
import io.raftctl.raft.Message.AppendEntries;
import io.raftctl.raft.Message.Heartbeat;
import io.raftctl.raft.Message.ReadIndexReply;
import io.raftctl.raft.Message.RequestReadIndex;
import io.raftctl.raft.RaftConfig.Features;
import io.raftctl.raft.kit.CoreCluster;
import io.raftctl.raft.kit.CoreNode;
import io.raftctl.raft.kit.Shorthand;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/// The ways in which commits and reads take fewer or earlier messages than in the paper.
class RaftShortcutsTest {
  private final CoreCluster cluster = led(new CoreCluster(Features.DEFAULT, 3));

  private static CoreCluster led(CoreCluster cluster) {
    cluster.campaign(1);
    cluster.heartbeat(1);
    cluster.deliverAll();
    return cluster;
  }

  private static List<Message> arrivals(CoreCluster cluster) {
    List<Message> arrived = new ArrayList<>();
    cluster.observe(arrived::add);
    return arrived;
  }

  @Nested
  class CommitNotices {
    @Test
    void onlyAFollowerWithReadersGetsOneAndDoesNotAnswer() {
      cluster.node(3).step(new Input.LocalReaders(true));
      List<Message> arrived = arrivals(cluster);

      cluster.propose(1, "x");
      cluster.deliverAll();

      assertThat(cluster.raft(3).commitIndex()).isEqualTo(2);
      assertThat(cluster.raft(2).commitIndex()).isEqualTo(1);
      assertThat(arrived).filteredOn(every(Heartbeat.class)).singleElement().matches(to(3));
      assertThat(arrived).filteredOn(sentBy(3)).singleElement().isInstanceOf(AppendAccepted.class);
    }

    @Test
    void leaderWithUncommittedEntriesSendsNone() {
      cluster.node(3).step(new Input.LocalReaders(true));
      cluster.propose(1, "x");
      cluster.deliver(every(AppendEntries.class));
      cluster.propose(1, "y");

      cluster.deliver(every(AppendAccepted.class));

      assertThat(cluster.raft(1).commitIndex()).isEqualTo(2);
      assertThat(cluster.wire()).noneMatch(every(Heartbeat.class));
    }

    @Test
    void slowFollowerGetsItAfterItsOwnAcceptance() {
      cluster.node(3).step(new Input.LocalReaders(true));
      cluster.slowDisk(3);
      cluster.propose(1, "x");
      cluster.deliverAll();
      assertThat(cluster.raft(3).commitIndex()).isEqualTo(1);

      cluster.sync(3);
      cluster.deliverAll();

      assertThat(cluster.raft(3).commitIndex()).isEqualTo(2);
    }

    @Test
    void firstReaderGetsTheEntriesThatWereCommittedBeforeIt() {
      cluster.propose(1, "x");
      cluster.deliverAll();

      cluster.node(3).step(new Input.LocalReaders(true));
      cluster.tick(3, 1);
      cluster.deliverAll();

      assertThat(cluster.raft(3).commitIndex()).isEqualTo(2);
    }

    @Test
    void nodesOfThePaperWaitForTheNextHeartbeat() {
      CoreCluster paper = led(new CoreCluster(Features.PAPER, 3));
      paper.node(3).step(new Input.LocalReaders(true));

      paper.propose(1, "x");
      paper.deliverAll();

      assertThat(paper.raft(3).commitIndex()).isEqualTo(1);
    }
  }

  @Nested
  class ReadsAtTheLeader {
    @Test
    void askOnlyTheFollowerThatAnsweredFirst() {
      cluster.heartbeat(1);
      cluster.deliver(to(3));
      cluster.deliverAll();
      List<Message> arrived = arrivals(cluster);

      long read = cluster.read(1);
      cluster.deliverAll();

      assertThat(cluster.node(1).readable).containsKey(read);
      assertThat(arrived).filteredOn(every(Heartbeat.class)).singleElement().matches(to(3));
    }

    @Test
    void askAllFollowersAfterTwoTicksIfThatOneIsDown() {
      cluster.cut("1 3 | 2");
      long read = cluster.read(1);
      cluster.deliverAll();
      assertThat(cluster.node(1).readable).doesNotContainKey(read);

      cluster.tick(1, 2);
      cluster.deliverAll();
      long next = cluster.read(1);
      cluster.deliverAll();

      assertThat(cluster.node(1).readable).containsKeys(read, next);
    }

    @Test
    void doNotKeepHeartbeatsFromTheOtherFollower() {
      List<Message> arrived = arrivals(cluster);

      for (int tick = 0; tick < 2; tick++) {
        cluster.read(1);
        cluster.deliverAll();
        cluster.tick(1, 1);
      }
      cluster.deliverAll();

      assertThat(arrived).filteredOn(to(3)).singleElement().isInstanceOf(Heartbeat.class);
    }
  }

  @Nested
  class ReadsAtAFollower {
    @Test
    void takeOneRoundTripAmongThreeVoters() {
      cluster.propose(1, "x");
      cluster.deliverAll();
      List<Message> arrived = arrivals(cluster);

      long read = cluster.read(3);
      cluster.deliverAll();

      assertThat(cluster.node(3).readable).containsEntry(read, 2L);
      assertThat(cluster.raft(3).commitIndex()).isEqualTo(2);
      assertThat(arrived).hasExactlyElementsOfTypes(RequestReadIndex.class, ReadIndexReply.class);
    }

    @Test
    void commitTheirIndexOnceItsEntryArrives() {
      cluster.propose(1, "x");
      List<Message> late = cluster.take(to(3));
      cluster.deliverAll();
      cluster.read(3);
      cluster.deliverAll();
      assertThat(cluster.raft(3).commitIndex()).isEqualTo(1);

      late.forEach(cluster::deliver);

      assertThat(cluster.raft(3).commitIndex()).isEqualTo(2);
    }

    @Test
    void commitNoEntryOfAnEarlierLeader() {
      CoreNode node = CoreNode.of(3, 3, Features.DEFAULT, "1 1:lost");
      node.receive(new Heartbeat(id(1), id(3), 2, 1, 0));
      node.step(new Input.Read(7, Input.Consistency.LINEARIZABLE));
      RequestReadIndex question = (RequestReadIndex) node.takeSent().getLast();

      node.receive(new ReadIndexReply(id(1), id(3), 2, question.number(), 2));

      assertThat(node.readable).containsEntry(7L, 2L);
      assertThat(node.raft().commitIndex()).isZero();
    }

    @Test
    void waitUntilTheLeaderHasCommittedInItsTerm() {
      CoreCluster fresh = new CoreCluster(Features.DEFAULT, 3);
      fresh.timeout(1);
      while (!fresh.raft(1).leads()) {
        fresh.deliver(to(2));
        fresh.deliver(to(1));
      }

      fresh.deliver(new RequestReadIndex(id(2), id(1), fresh.raft(1).term(), 1, true));

      assertThat(fresh.take(every(ReadIndexReply.class))).isEmpty();
    }

    @Test
    void needARoundAmongFiveVoters() {
      CoreCluster five = led(new CoreCluster(Features.DEFAULT, 5));
      five.cut("1 5 | 2 3 4");

      long read = five.read(5);
      five.deliverAll();

      assertThat(five.node(5).readable).doesNotContainKey(read);
    }

    /// It may have voted for a later leader.
    @Test
    void needARoundIfTheFollowerHasLostItsVote() {
      CoreNode node =
          new CoreNode(
              Shorthand.config(3, 3, Features.DEFAULT, RaftConfig.Limits.DEFAULT),
              HardState.LOST,
              List.of());
      node.receive(new Heartbeat(id(1), id(3), 1, 1, 0));
      node.step(new Input.Read(7, Input.Consistency.LINEARIZABLE));

      cluster.deliver(node.takeSent().getLast());

      assertThat(cluster.wire()).isNotEmpty().allMatch(every(Heartbeat.class));
    }

    @Test
    void needARoundIfTheFollowersIncarnationIsNotRecorded() {
      CoreCluster recorded = CoreCluster.withIncarnations(3, 3);
      recorded.cut("1 2 | 3");
      led(recorded).propose(1, "x");
      recorded.deliverAll();
      CoreNode leader = recorded.node(1);
      assertThat(leader.raft().commitIndex()).isPositive();
      long term = leader.raft().term();

      Effects effects = leader.receive(new RequestReadIndex(id(3), id(1), term, 7, true), 99);

      assertThat(effects.sendNow())
          .noneMatch(every(ReadIndexReply.class))
          .anyMatch(every(Heartbeat.class));
    }
  }
}
