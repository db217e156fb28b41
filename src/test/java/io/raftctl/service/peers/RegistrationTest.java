package io.raftctl.service.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.Address;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.MembershipChange;
import io.raftctl.server.TestServer;
import io.raftctl.server.TestSettings;
import io.raftctl.testing.Await;
import io.raftctl.testing.FreePorts;
import io.raftctl.transport.RefusalKind;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Node 2 leads, and its removal is in the log but not committed. Node 1 is its follower.
class RegistrationTest {
  private static final NodeId ONE = new NodeId("1");
  private static final NodeId TWO = new NodeId("2");
  private static final Configuration BEFORE = Configuration.of(List.of(ONE, TWO));
  private static final Configuration AFTER =
      new MembershipChange(
              new TreeSet<>(List.of(ONE)), new TreeSet<>(), new TreeSet<>(), new TreeMap<>())
          .from(BEFORE);

  private TestServer follower;

  @BeforeEach
  void startFollower() throws Exception {
    Address leader = new Address("127.0.0.1", FreePorts.choose());
    follower = new TestServer(TestServer.settings("1", Map.of("2", leader)));
    follower.node.role = "follower";
    follower.node.leader = TWO;
    appendRemoval(follower);
  }

  @AfterEach
  void closeFollower() {
    follower.close();
  }

  private static void appendRemoval(TestServer server) {
    server.node.committedMembers = BEFORE;
    server.changeMembers(AFTER);
  }

  /// A node that was started with the address of the follower in `--join`.
  private TestServer joinedAs(String id) {
    return new TestServer(
        TestSettings.plain(
            "test",
            new NodeId(id),
            new Address("127.0.0.1", 0),
            new Address("127.0.0.1", 0),
            new TreeMap<>(),
            List.of(follower.address()),
            Path.of("unused"),
            Duration.ofMillis(500),
            Duration.ofMillis(50),
            true,
            false,
            64 << 20,
            null));
  }

  /// Waits for two whole rounds of the registration. Each round reads the status at most twice.
  private static void awaitRounds(TestServer server) {
    AtomicInteger reads = new AtomicInteger();
    server.node.beforeStatus =
        () -> {
          if (StackWalker.getInstance()
              .walk(frames ->
                  frames.anyMatch(it -> it.getClassName().equals(Registration.class.getName())))) {
            reads.incrementAndGet();
          }
        };
    Await.until("the registration has run", () -> reads.get() > 5);
  }

  @Test
  void leaderThatHasJoinedRunsUntilItsRemovalIsCommitted() throws Exception {
    try (TestServer leader = joinedAs("2")) {
      appendRemoval(leader);
      awaitRounds(leader);
      assertThat(leader.server.expulsion()).isNotDone();
      assertThat(leader.log).noneMatch(line -> line.contains("cannot join"));

      leader.node.committedMembers = AFTER;

      assertThat(leader.server.expulsion().thenApply(it -> it.problem().line()))
          .succeedsWithin(Duration.ofSeconds(30))
          .isEqualTo(MembershipChange.refusalOfRemoved(TWO));
      assertThat(leader.server.expulsion().join().kind()).isEqualTo(RefusalKind.EXCLUDED);
    }
  }

  @Test
  void newNodeAsksAgainWhileTheLeaderIsBeingRemoved() throws Exception {
    try (TestServer joining = joinedAs("3")) {
      joining.changeMembers(Configuration.EMPTY);
      Await.until(
          "the request has failed",
          () ->
              joining.server.expulsion().isDone()
                  || joining.log.stream().anyMatch(line -> line.contains("tries again")));
      assertThat(joining.server.expulsion()).isNotDone();

      follower.node.committedMembers = AFTER;
      follower.node.leader = ONE;
      follower.node.role = "leader";

      Await.until("node 3 is added", () -> follower.node.members.contains(new NodeId("3")));
    }
  }
}
