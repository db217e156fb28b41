package io.raftctl.service.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.Address;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.ClusterIdentity;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.raft.members.TermOpenings;
import io.raftctl.server.EchoNode;
import io.raftctl.server.NodeSettings;
import io.raftctl.server.TestServer;
import io.raftctl.service.packets.PacketFilter.Peer;
import io.raftctl.transport.Greetings;
import io.raftctl.transport.LinkFaults;
import io.raftctl.transport.MessageCounts;
import io.raftctl.transport.PeerProof;
import io.raftctl.transport.grpc.GrpcTransport;
import io.raftctl.transport.grpc.IoThread;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The nodes and addresses with which a node may exchange packets. A block has to cut all of them.
class KnownMembersLinksTest {
  private static final NodeId ONE = new NodeId("1");
  private static final NodeId TWO = new NodeId("2");
  private static final NodeId THREE = new NodeId("3");

  private final IoThread io = new IoThread("test");
  private final EchoNode node = new EchoNode(ONE);
  private GrpcTransport transport;
  private KnownMembers knownMembers;

  @BeforeEach
  void meetTwo() {
    NodeSettings settings = TestServer.settings("1", Map.of("2", at("two", 1)));

    knownMembers =
        new KnownMembers(
            new PeerSettings("test", ONE, settings.members(), List.of(), false, false), node);
    transport =
        new GrpcTransport(
            new GrpcTransport.Sender(
                () -> Greetings.of(ONE, at("one", 1)), _ -> PeerProof.NONE, null),
            io,
            new LinkFaults(ONE),
            new MessageCounts(),
            _ -> {},
            line -> {},
            (_, _) -> {});
    knownMembers.connect(transport);
    node.role = "follower";
    node.members = Configuration.of(Set.of(ONE, TWO));
  }

  @AfterEach
  void leave() {
    transport.close();
    node.close();
    io.close();
  }

  private static Address at(String host, int port) {
    return new Address(host + ".invalid", port);
  }

  @Test
  void linksComeFromTheSettingsAtFirst() {
    assertThat(knownMembers.links()).containsExactly(new Peer(TWO, at("two", 1), true));
  }

  @Test
  void linksFollowTheLog() {
    TreeMap<NodeId, String> addresses = new TreeMap<>();
    addresses.put(TWO, at("moved", 2).toString());
    addresses.put(THREE, at("three", 3).toString());
    TreeSet<NodeId> none = new TreeSet<>();
    knownMembers.follow(
        new Configuration(
            new TreeSet<>(Set.of(ONE, TWO, THREE)),
            none,
            none,
            none,
            none,
            addresses,
            new TreeMap<>(),
            FormatVersion.FIRST,
            ClusterIdentity.NONE,
            new TreeMap<>(),
            TermOpenings.NONE));
    assertThat(knownMembers.links())
        .containsExactly(
            new Peer(TWO, at("moved", 2), true), new Peer(THREE, at("three", 3), true));
  }

  @Test
  void linksUseReportedAddresses() {
    knownMembers.answerAt(TWO, at("moved", 2));
    knownMembers.answerAt(THREE, at("three", 3));
    assertThat(knownMembers.links())
        .containsExactly(
            new Peer(TWO, at("two", 1), true),
            new Peer(TWO, at("moved", 2), false),
            new Peer(THREE, at("three", 3), false));
  }

  @Test
  void nodeAtItsKnownAddressIsListedOnce() {
    knownMembers.answerAt(TWO, at("two", 1));
    knownMembers.answerAt(TWO, null);
    assertThat(knownMembers.links()).containsExactly(new Peer(TWO, at("two", 1), true));
  }
}
