package io.raftctl.server.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.Address;
import io.raftctl.raft.Message;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.MembershipChange;
import io.raftctl.server.EchoNode;
import io.raftctl.server.TestNodes;
import io.raftctl.server.TestServer;
import io.raftctl.testing.Await;
import io.raftctl.testing.FreePorts;
import io.raftctl.transport.LinkFaults;
import io.raftctl.transport.MessageCounts;
import io.raftctl.transport.RefusalKind;
import io.raftctl.transport.grpc.ClusterCheck;
import io.raftctl.transport.grpc.GrpcTransport;
import io.raftctl.transport.grpc.IoThread;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Node 4 joins without any address in its settings. The tests check the nodes whose messages it
/// accepts and answers.
class KnownMembersAdmissionTest {
  private static final NodeId ONE = new NodeId("1");
  private static final NodeId TWO = new NodeId("2");
  private static final NodeId FOUR = new NodeId("4");

  private final EchoNode node = new EchoNode(FOUR);
  private final IoThread io = new IoThread("io-4");
  private final KnownMembers knownMembers =
      new KnownMembers(TestServer.settings("4", Map.of()), node);
  private GrpcTransport transport;
  private ServerSocket peer;

  @BeforeEach
  void connect() throws IOException {
    node.role = "follower";

    Address own = new Address("127.0.0.1", 4);
    knownMembers.listening(own);
    transport =
        new GrpcTransport(
            new GrpcTransport.Sender("test", FOUR, own, null),
            io,
            new LinkFaults(FOUR),
            new MessageCounts(),
            _ -> {},
            _ -> {},
            _ -> {});
    knownMembers.connect(transport);
    peer = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    peer.setSoTimeout(10_000);
  }

  @AfterEach
  void close() throws IOException {
    peer.close();
    transport.close();
    io.close();
    node.close();
  }

  @Test
  void strangerIsAnsweredAtItsReportedAddress() throws IOException {
    node.members = Configuration.EMPTY;
    assertThat(knownMembers.refusal(TWO, 7, address(), null)).isNull();
    peer.accept().close();
  }

  /// The first entry of a log names members without addresses. The next leader must get answers in
  /// spite of that.
  @Test
  void memberIsAnsweredAtItsReportedAddress() throws IOException {
    node.members = Configuration.of(List.of(ONE, TWO));
    knownMembers.follow(node.members);
    assertThat(knownMembers.refusal(TWO, 7, address(), null)).isNull();
    peer.accept().close();
  }

  /// Otherwise the acceptance of that entry is lost, and commits wait for an election timeout.
  @Test
  void leaderIsStillAnsweredAfterTheEntryThatRemovesIt() {
    node.leader = TWO;
    knownMembers.follow(located(Configuration.of(List.of(TWO, FOUR)), address()));
    assertThat(transport.temporaryPeers()).isEmpty();

    knownMembers.follow(Configuration.of(List.of(FOUR)));

    assertThat(transport.temporaryPeers()).containsExactly(Map.entry(TWO, address()));
  }

  @Test
  void messagesWithoutAnAddressAreAccepted() {
    node.members = Configuration.of(List.of(ONE, TWO));
    assertThat(knownMembers.refusal(TWO, 7, null, null)).isNull();
  }

  /// Start scripts delete the data of a node that gets the leader's refusal.
  @Test
  void startingNodeDoesNotRefuseLikeALeader() {
    KnownMembers starting =
        new KnownMembers(TestServer.settings("4", Map.of()), TestNodes.starting(FOUR));

    assertThat(starting.refusal(TWO, 7, address(), null).why())
        .isEqualTo("node 2 is not a member as far as the receiver knows");
  }

  @Test
  void leaderDoesNotAdviseToAddANodeThatItIsRemoving() {
    node.role = "leader";
    node.committedMembers = Configuration.of(List.of(TWO, FOUR));
    node.members =
        new MembershipChange(
                new TreeSet<>(List.of(FOUR)), new TreeSet<>(), new TreeSet<>(), new TreeMap<>())
            .from(node.committedMembers);

    assertThat(knownMembers.refusal(TWO, 7, address(), null))
        .isEqualTo(new ClusterCheck.Refusal(RefusalKind.OTHER, "node 2 is being removed"));
    assertThat(knownMembers.refusal(ONE, 7, address(), null).why()).contains("member add");
    assertThat(knownMembers.refusal(ONE, 7, address(), null).kind())
        .isEqualTo(RefusalKind.UNKNOWN_NODE);
  }

  /// A node with an empty directory and the id of a member must not receive the messages to that
  /// member, whether its record is committed or not.
  @Test
  void nodeWithAnotherDirectoryIsNotTheMovedMember() {
    Address known = new Address("127.0.0.1", 2);
    Address elsewhere = new Address("127.0.0.1", 3);
    node.committedMembers = Configuration.EMPTY;
    node.members =
        Configuration.of(List.of(TWO, FOUR)).recording(new TreeMap<>(Map.of(TWO, 7L, FOUR, 4L)));
    knownMembers.follow(node.members);
    assertThat(knownMembers.refusal(TWO, 7, known, null)).isNull();
    assertThat(knownMembers.refusal(TWO, 9, elsewhere, null)).as("still accepted").isNull();
    assertThat(knownMembers.links()).noneMatch(link -> link.address().equals(elsewhere));
    assertThat(knownMembers.refusal(TWO, 7, elsewhere, null)).isNull();
    assertThat(knownMembers.links()).anyMatch(link -> link.address().equals(elsewhere));
  }

  /// A node opens its ports before it knows its log, so an unknown node may be accepted first.
  @Test
  void logCorrectsAWronglyAcceptedMember() throws Exception {
    Address known = new Address("127.0.0.1", FreePorts.choose());
    node.members = Configuration.EMPTY;
    transport.follow(Map.of(TWO, known)); // The address in the settings.
    transport.addressReported(TWO, address());
    knownMembers.members().put(TWO, known);
    assertThat(knownMembers.refusal(TWO, 9, address(), null)).isNull();
    Await.until(
        "the stranger is called",
        () -> {
          transport.send(List.of(new Message.Heartbeat(FOUR, TWO, 1, 1, 0)));
          peer.setSoTimeout(100);
          peer.accept();
          return true;
        });
    try (ServerSocket member =
        new ServerSocket(known.port(), 1, InetAddress.getLoopbackAddress())) {
      member.setSoTimeout(10_000);
      node.members = Configuration.of(List.of(TWO, FOUR)).recording(new TreeMap<>(Map.of(TWO, 7L)));
      knownMembers.follow(located(node.members, known));
      transport.send(List.of(new Message.Heartbeat(FOUR, TWO, 1, 1, 0)));
      member.accept().close();
    }
  }

  private static Configuration located(Configuration members, Address at) {
    return new Configuration(
        members.voters(),
        members.outgoing(),
        members.learners(),
        members.removed(),
        members.joining(),
        new TreeMap<>(Map.of(TWO, at.toString())),
        members.incarnations(),
        members.formats());
  }

  @Test
  void leaderRefusesANodeThatIsNotAMember() {
    node.members = Configuration.of(List.of(ONE, FOUR));
    node.role = "leader";
    ClusterCheck.Refusal refusal = knownMembers.refusal(TWO, 7, address(), null);
    assertThat(refusal).isNotNull();
    assertThat(refusal.why()).startsWith("node 2 is not a member");
  }

  private Address address() {
    return new Address("127.0.0.1", peer.getLocalPort());
  }
}
