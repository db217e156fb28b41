package io.raftctl.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.api.ErrorCode;
import io.raftctl.api.NodeLog;
import io.raftctl.api.RequestId;
import io.raftctl.node.Answer;
import io.raftctl.node.Node;
import io.raftctl.node.NodeListener;
import io.raftctl.node.NodeRequest;
import io.raftctl.node.NodeStatus;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.MembershipChange;
import io.raftctl.security.ClientRole;
import io.raftctl.security.Tokens;
import io.raftctl.service.AccessControl;
import io.raftctl.service.Credentials;
import io.raftctl.service.RequestException;
import io.raftctl.service.TestAccess;
import io.raftctl.statemachine.Reply;
import io.raftctl.statemachine.StateMachine;
import io.raftctl.statemachine.StoreMachine;
import io.raftctl.statemachine.Values;
import io.raftctl.statemachine.access.AccessChange;
import io.raftctl.statemachine.access.AccessToken;
import io.raftctl.statemachine.session.RequestHeader;
import io.raftctl.statemachine.session.SessionCommand;
import io.raftctl.store.KeyValueStore;
import io.raftctl.testing.Await;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A real node without a server, and its calls to the listener.
class DiskNodeStarterTest {
  private static final NodeId TWO = new NodeId("2");

  @TempDir private Path folder;
  private final Deque<Runnable> taken = new ArrayDeque<>();
  private final CompletableFuture<Node> started = new CompletableFuture<>();

  /// The node's status at each notice of changed roles.
  private final Queue<NodeStatus> statuses = new ConcurrentLinkedQueue<>();

  @BeforeEach
  void start() throws Exception {
    started.complete(start(new KeyValueStore()));
  }

  private Node start(StateMachine machine) {
    NodeSettings settings = TestServer.alone(folder.resolve("data"));
    Node node = TestNodes.starting(settings.id());
    var _ = node.when(status -> !statuses.add(status));
    new DiskNodeStarter(node, settings, null, machine).start(_ -> {}, new Unheard(), taken::push);
    return node;
  }

  @AfterEach
  void stop() {
    while (!taken.isEmpty()) {
      taken.pop().run();
    }
  }

  private static final class Unheard implements NodeListener {
    @Override
    public void begins(long incarnation) {}

    @Override
    public NodeLog log() {
      return line -> {};
    }

    @Override
    public void membersChanged(Configuration members) {}

    @Override
    public void halted(String reason, Throwable cause) {}
  }

  /// A condition sees each status, so a waiting request need not poll.
  @Test
  void roleChangesAreReportedOnceTheStatusHasThem() {
    Await.until("the node reports that it leads", () -> isReported("leader", false, false));
    // A new leader may still be recording its incarnation, which is a change of the members too.
    Await.until("the leader accepts the learner", () -> addLearner() instanceof Answer.Done);
    Await.until("the learner is reported", () -> isReported("leader", true, false));
    Await.until("the learner is reported as committed", () -> isReported("leader", true, true));
  }

  /// A client of `log --follow` may be reading while the node stops.
  @Test
  void stoppedNodeHasNoEntriesToRead() {
    Node node = started.join();
    Await.until("an entry is committed", () -> !node.committed(1).isEmpty());
    stop();
    assertThat(node.committed(1)).isEmpty();
  }

  private Answer addLearner() {
    Configuration alone = started.join().status().members();
    CompletableFuture<Answer> outcome = new CompletableFuture<>();
    MembershipChange change =
        new MembershipChange(
            alone.voters(), new TreeSet<>(List.of(TWO)), new TreeSet<>(), new TreeMap<>());
    started
        .join()
        .request(
            new NodeRequest.ChangeMembers(alone, change),
            Duration.ofSeconds(30),
            outcome::complete);
    return outcome.join();
  }

  /// A store that applies no command before it is released.
  private record HeldStore(KeyValueStore store, AtomicBoolean released) implements StoreMachine {
    @Override
    public @Nullable String reasonToRefuse(byte[] command) {
      return store.reasonToRefuse(command);
    }

    @Override
    public boolean frees(byte[] command) {
      return store.frees(command);
    }

    @Override
    public boolean isWaiting() {
      return false;
    }

    @Override
    public void keepValuesIn(Values values) {}

    @Override
    public long heapBytes() {
      return 0;
    }

    @Override
    public void discardState() {
      throw new AssertionError("its state is small");
    }

    @Override
    public int quotaPermille() {
      return store.quotaPermille();
    }

    @Override
    public void beginRevisions() {
      store.beginRevisions();
    }

    @Override
    public void beginRestored(long revision) {
      store.beginRestored(revision);
    }

    @Override
    public boolean prepare(byte[] command) {
      return released.get();
    }

    @Override
    public Reply apply(long index, byte[] command) {
      return store.apply(index, command);
    }

    @Override
    public Reply query(byte[] command) {
      return store.query(command);
    }

    @Override
    public State state() {
      return store.state();
    }

    @Override
    public State read(InputStream written) throws IOException {
      return store.read(written);
    }

    @Override
    public void restore(State state) {
      store.restore(state);
    }
  }

  /// No snapshot has the token, so the node knows it only once it has applied its log again.
  @Test
  void restartedNodeDeniesNoTokenBeforeItHasAppliedItsLog() throws Exception {
    String token = Tokens.create();
    AccessToken known = new AccessToken(Tokens.hash(token), "", List.of("read"), "", 0);
    submit(new SessionCommand.Plain(new RequestId(1, 1), "put k v".getBytes(UTF_8)));
    submit(
        new SessionCommand.ChangeAccess(
            RequestHeader.first(new RequestId(2, 1), 0), new AccessChange.CreateToken(known)));
    stop();

    AtomicBoolean released = new AtomicBoolean();
    Node restarted = start(new HeldStore(new KeyValueStore(), released));
    AccessControl access = TestAccess.of(restarted, true);
    Credentials client = new Credentials(null, token, true);
    Await.until("the node leads", () -> restarted.status().leader() != null);
    assertThatThrownBy(() -> access.check(client, ClientRole.READ))
        .isInstanceOfSatisfying(
            RequestException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNAVAILABLE));
    assertThat(restarted.lifecycle().hasCaughtUp()).isFalse();

    released.set(true);
    Await.until("the log is applied", restarted::hasCaughtUp);
    Await.until("the node remembers that", () -> restarted.lifecycle().hasCaughtUp());
    assertThat(access.check(client, ClientRole.READ).holder()).isEqualTo("token " + known.id());
    assertThatThrownBy(() -> access.check(new Credentials(null, "other", true), ClientRole.READ))
        .hasMessage("the token is unknown or revoked");
  }

  private void submit(SessionCommand command) {
    Await.until(
        "the command is applied",
        () -> {
          CompletableFuture<Answer> outcome = new CompletableFuture<>();
          started
              .join()
              .request(new NodeRequest.Submit(command), Duration.ofSeconds(30), outcome::complete);
          return outcome.join() instanceof Answer.Done;
        });
  }

  private boolean isReported(String role, boolean inTheLog, boolean committed) {
    return statuses.stream()
        .anyMatch(it ->
            it.role().text().equals(role)
                && it.members().contains(TWO) == inTheLog
                && it.committedMembers().contains(TWO) == committed);
  }
}
