package io.raftctl.service.peers;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.raftctl.api.Address;
import io.raftctl.proto.v1.AdminGrpc;
import io.raftctl.proto.v1.ChangeMembersRequest;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.Message;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.ClusterIdentity;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.raft.members.TermOpenings;
import io.raftctl.server.TestServer;
import io.raftctl.testing.Await;
import io.raftctl.testing.FreePorts;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Nodes 1 and 4 reach each other, although one of them has a wrong address for the other, or none.
class KnownMembersTest {
  private static final NodeId ONE = new NodeId("1");
  private static final NodeId FOUR = new NodeId("4");

  private TestServer leader;
  private TestServer follower;

  @AfterEach
  void close() {
    leader.close();
    follower.close();
  }

  /// @param peers the addresses in the settings of node 4
  private void start(Map<String, Address> peers) throws Exception {
    follower = new TestServer(TestServer.settings("4", peers));
    follower.node.role = "follower";
    follower.node.leader = ONE;
    leader = new TestServer(TestServer.settings("1", Map.of("4", follower.address())));
  }

  private void awaitAnswer() {
    Message reply = new Message.HeartbeatReply(FOUR, ONE, 1, 1, false, false);
    Await.until(
        "the leader is answered",
        () -> {
          leader.send(new Message.Heartbeat(ONE, FOUR, 1, 1, 0));
          follower.send(reply);
          return leader.node.received.contains(reply);
        });
  }

  private static Address nobodyThere() throws Exception {
    return Address.parse(FreePorts.address());
  }

  /// A log with members 1 and 4, and the address of node 1.
  private static Configuration recorded(Address one) {
    return new Configuration(
        new TreeSet<>(List.of(ONE, FOUR)),
        new TreeSet<>(),
        new TreeSet<>(),
        new TreeSet<>(),
        new TreeSet<>(),
        new TreeMap<>(Map.of(ONE, one.toString())),
        new TreeMap<>(),
        FormatVersion.FIRST,
        ClusterIdentity.NONE,
        new TreeMap<>(),
        TermOpenings.NONE);
  }

  /// In a cluster of two, the new address is committed only after node 4 has answered.
  @Test
  void movedNodeIsAnsweredBeforeTheLogHasItsAddress() throws Exception {
    start(Map.of());
    follower.changeMembers(recorded(nobodyThere()));
    awaitAnswer();
  }

  /// Node 4 was down while the others recorded their addresses and moved.
  @Test
  void movedNodeReplacesItsAddressInTheSettings() throws Exception {
    start(Map.of("1", nobodyThere()));
    follower.changeMembers(Configuration.of(List.of(ONE, FOUR)));
    awaitAnswer();
  }

  /// A member that may not campaign sends no message by itself.
  @Test
  void silentMovedNodeIsFound() throws Exception {
    leader = new TestServer(TestServer.settings("1", Map.of("4", nobodyThere())));
    follower = new TestServer(TestServer.settings("4", Map.of("1", leader.address())));

    Message beat = new Message.Heartbeat(ONE, FOUR, 1, 1, 0);
    Await.until(
        "the silent node is reached",
        () -> {
          leader.send(beat);
          return follower.node.received.contains(beat);
        });
  }

  /// Node 4 may know only addresses, without the ids of their nodes. Then it can send no messages
  /// of Raft, only the request to record its own address.
  @Test
  void nodeIsReachedBeforeItsAddressIsRecorded() throws Exception {
    leader = new TestServer(TestServer.settings("1", Map.of("4", nobodyThere())));
    leader.node.role = "follower";
    leader.changeMembers(Configuration.of(List.of(ONE, FOUR)));
    follower = new TestServer(TestServer.settings("4", Map.of()));
    follower.node.role = "follower";
    ChangeMembersRequest request =
        ChangeMembersRequest.newBuilder()
            .setCluster("test")
            .putAdd("4", follower.address().toString())
            .setVote(true)
            .build();
    ManagedChannel channel = leader.channel();

    Message question = new Message.RequestPreVote(ONE, FOUR, 1, EntryId.NONE);
    Await.until(
        "node 4 is asked for its vote",
        () -> {
          assertThatThrownBy(() -> AdminGrpc.newBlockingStub(channel).changeMembers(request))
              .isInstanceOf(StatusRuntimeException.class);
          leader.send(question);
          return follower.node.received.contains(question);
        });
  }

  /// Node 4 has lost its term, and has to ask members that its log does not contain.
  @Test
  void addressFromAnotherMemberIsUsed() throws Exception {
    start(Map.of());
    follower.changeMembers(Configuration.of(List.of(FOUR)));
    Map<NodeId, String> addresses = Map.of(ONE, leader.address().toString());
    Message question = new Message.RequestTerm(FOUR, ONE, 1, 7);
    try (TestServer third =
        new TestServer(TestServer.settings("3", Map.of("4", follower.address())))) {
      third.node.role = "follower";
      Await.until(
          "the one that was named is asked",
          () -> {
            third.send(
                new Message.TermReply(new NodeId("3"), FOUR, 1, 7, List.of(ONE, FOUR), addresses));
            follower.send(question);
            return leader.node.received.contains(question);
          });
    }
  }

  /// The first entries of the log name members without addresses, and the settings of this node
  /// lack them.
  @Test
  void nodeWithoutAKnownAddressIsAnswered() throws Exception {
    start(Map.of());
    follower.changeMembers(Configuration.of(List.of(ONE)));
    awaitAnswer();
  }
}
