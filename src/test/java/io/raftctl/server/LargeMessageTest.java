package io.raftctl.server;

import io.raftctl.api.Address;
import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.Message;
import io.raftctl.raft.NodeId;
import io.raftctl.testing.Await;
import io.raftctl.transport.Greetings;
import io.raftctl.transport.LinkFaults;
import io.raftctl.transport.MessageCounts;
import io.raftctl.transport.PeerProof;
import io.raftctl.transport.grpc.GrpcTransport;
import io.raftctl.transport.grpc.IoThread;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// A follower never catches up if its port refuses a large message of its leader.
class LargeMessageTest {
  private static final NodeId ONE = new NodeId("1");
  private static final NodeId TWO = new NodeId("2");
  private static final Address NOWHERE = new Address("127.0.0.1", 1);

  @Test
  void portAcceptsALargeEntryFromAPeer() throws Exception {
    Entry entry = new Entry(new EntryId(1, 1), Entry.Kind.COMMAND, new byte[2 << 20]);
    Message large = new Message.AppendEntries(TWO, ONE, 1, EntryId.NONE, List.of(entry), 0);
    try (TestServer server = new TestServer(TestServer.settings("1", Map.of("2", NOWHERE)));
        IoThread io = new IoThread("peer");
        GrpcTransport peer =
            new GrpcTransport(
                new GrpcTransport.Sender(
                    () -> Greetings.of(TWO, NOWHERE), _ -> PeerProof.NONE, null),
                io,
                new LinkFaults(TWO),
                new MessageCounts(),
                _ -> {},
                _ -> {},
                (_, _) -> {})) {
      peer.follow(Map.of(ONE, server.address()));
      Await.until(
          "it arrives",
          () -> {
            peer.send(List.of(large)); // A connection that fails drops its messages.
            return server.node.received.contains(large);
          });
    }
  }
}
