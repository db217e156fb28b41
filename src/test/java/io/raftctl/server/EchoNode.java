package io.raftctl.server;

import io.raftctl.node.Answer;
import io.raftctl.node.Cancellation;
import io.raftctl.node.CommandEnvelope;
import io.raftctl.node.Lifecycle;
import io.raftctl.node.Node;
import io.raftctl.node.NodeRequest;
import io.raftctl.node.NodeStatus;
import io.raftctl.node.snapshot.AppliedState;
import io.raftctl.node.time.NodeClock;
import io.raftctl.raft.DivergenceCheck;
import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.Input;
import io.raftctl.raft.Message;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.log.DamagedEntry;
import io.raftctl.raft.log.DamagedEntryException;
import io.raftctl.raft.members.ClusterIdentity;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.MembershipChange;
import io.raftctl.raft.members.NodeIdentity;
import io.raftctl.raft.repair.Damage;
import io.raftctl.raft.role.NodeRole;
import io.raftctl.statemachine.Reply;
import io.raftctl.statemachine.access.AccessTable;
import io.raftctl.statemachine.session.SessionCommand;
import io.raftctl.statemachine.session.SessionLimits;
import io.raftctl.statemachine.session.SessionMachine;
import io.raftctl.statemachine.session.SessionTable;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A leader without followers, disk and consensus. It commits each command at once and replies with
/// its text, or with the answer that the test sets. It answers on a thread of its own, except for
/// changes of the members.
public final class EchoNode extends Node implements AutoCloseable {
  /// The entry that the disk has lost, or 0.
  public volatile long lost;

  /// The entry that was not applied, and the one for which this is unknown, or 0.
  public volatile long refused;

  public volatile long unknown;

  /// The number of committed entries that are not applied.
  public volatile long unapplied;

  public final Queue<Message> received = new ConcurrentLinkedQueue<>();

  public final Queue<NodeId> unreachable = new ConcurrentLinkedQueue<>();
  public volatile @Nullable Answer answer;
  public volatile String role = "leader";
  public volatile NodeClock clock = NodeClock.SYSTEM;
  public volatile long term = 1;
  public volatile @Nullable NodeId leader;
  public volatile @Nullable String halted;
  public volatile boolean closed;
  public volatile boolean diskFull;
  public volatile AccessTable access = AccessTable.EMPTY;
  public volatile boolean caughtUp = true;
  public volatile Lifecycle.State state = Lifecycle.State.SERVING;

  public volatile boolean memoryFull;

  /// Called by the thread that submits a command.
  public volatile Runnable beforeSubmit = () -> {};

  /// Called by the node's thread before it answers a request for the state.
  public volatile Runnable beforeState = () -> {};

  /// Called by the thread that reads the status.
  public volatile Runnable beforeStatus = () -> {};

  /// The number of membership changes that were made and answered.
  public final AtomicInteger changes = new AtomicInteger();

  private final NodeId id;
  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().factory());
  private final List<Entry> log = new ArrayList<>();
  private final List<Consumer<? super Answer>> held = new ArrayList<>();
  private boolean holding;

  public volatile Configuration members;
  public volatile @Nullable NodeIdentity identity;
  public volatile DivergenceCheck divergence = DivergenceCheck.NONE;
  public volatile boolean isFoundingBlocked;

  /// The committed members; null if all members are committed.
  public volatile @Nullable Configuration committedMembers;

  /// Whether the uncommitted second half of a change is in the log before the first one is applied.
  public volatile boolean appendsSecondHalf;

  public EchoNode(NodeId id) {
    super(id, NodeClock.SYSTEM, AccessTable.EMPTY);
    this.members = Configuration.of(List.of(id));
    this.id = id;
    this.leader = id;
  }

  /// Leaves commands, reads and transfers unanswered until [#release].
  public synchronized void hold() {
    holding = true;
  }

  private synchronized boolean isHolding() {
    return holding;
  }

  public synchronized int held() {
    return held.size();
  }

  public synchronized void release(Answer outcome) {
    held.forEach(done -> thread.execute(() -> done.accept(outcome)));
    held.clear();
    holding = false;
  }

  @Override
  public void request(
      NodeRequest request,
      Duration timeout,
      Cancellation cancellation,
      Consumer<? super Answer> done) {
    EntryId last = new EntryId(1, commitIndex());
    switch (request) {
      case NodeRequest.Submit(SessionCommand command, _) -> {
        beforeSubmit.run();
        answer(append(CommandEnvelope.encode(command)).id(), bytes(command), done);
      }
      case NodeRequest.StateOf _ -> answer(last, new byte[0], done);
      case NodeRequest.Read(byte[] command, _, Runnable delayed) -> {
        if (isHolding()) {
          delayed.run();
        }
        answer(last, command, done);
      }
      case NodeRequest.ChangeMembers(Configuration before, MembershipChange change) ->
          change(before, change, done);
      case NodeRequest.Transfer(NodeId target) -> {
        String named = target == null ? "anybody" : target.value();
        answer(EntryId.NONE, named.getBytes(StandardCharsets.UTF_8), done);
      }
      case NodeRequest.Confirm() -> {
        Answer wanted = answer;
        thread.execute(() -> {
          beforeState.run();
          done.accept(wanted != null ? wanted : new Answer.Done(last, Reply.ok("")));
        });
      }
    }
  }

  private static byte[] bytes(SessionCommand command) {
    return switch (command) {
      case SessionCommand.Plain plain -> plain.command();
      case SessionCommand.Once once -> once.command();
      case SessionCommand.Cancel _, SessionCommand.ChangeAccess _ -> new byte[0];
    };
  }

  public synchronized Entry append(byte[] data) {
    Entry entry = new Entry(new EntryId(1, log.size() + 1L), Entry.Kind.COMMAND, data);
    log.add(entry);
    return entry;
  }

  private void change(
      Configuration before, MembershipChange change, Consumer<? super Answer> done) {
    Answer wanted = answer;
    if (wanted != null) {
      done.accept(wanted);
      return;
    }
    Configuration after = change.from(before);
    if (after.joint() && appendsSecondHalf) {
      committedMembers = after;
      after = after.afterJoint();
    }
    members = after;
    done.accept(new Answer.Done(new EntryId(1, commitIndex()), Reply.ok("")));
    changes.incrementAndGet();
  }

  private synchronized void answer(EntryId entry, byte[] command, Consumer<? super Answer> done) {
    if (holding) {
      held.add(done);
      return;
    }
    Answer wanted = answer;
    Answer outcome =
        wanted != null
            ? wanted
            : new Answer.Done(entry, Reply.ok(new String(command, StandardCharsets.UTF_8)));
    thread.execute(() -> done.accept(outcome));
  }

  @Override
  public void state(Consumer<@Nullable AppliedState> taker) {
    byte[] log = log().toString().getBytes(StandardCharsets.UTF_8);
    var state =
        new SessionMachine.State(
            target -> target.write(log), new SessionTable(SessionLimits.DEFAULT), access);
    taker.accept(new AppliedState(new EntryId(1, commitIndex()), new byte[0], state));
  }

  private synchronized List<Entry> log() {
    return List.copyOf(log);
  }

  @Override
  public boolean offer(Input input) {
    return input instanceof Input.Unreachable(NodeId peer)
        ? unreachable.add(peer)
        : received.add(((Input.Received) input).message());
  }

  private synchronized long commitIndex() {
    return log.size();
  }

  @Override
  public NodeClock clock() {
    return clock;
  }

  @Override
  public NodeStatus status() {
    beforeStatus.run();
    long last = commitIndex();
    Configuration committed = committedMembers;
    return new NodeStatus(
        id,
        NodeRole.of(role),
        term,
        leader,
        null,
        new NodeStatus.Log(1, last, term, 0, last, last - unapplied),
        new NodeStatus.Obstacles(Damage.NONE, diskFull, memoryFull, null),
        members,
        committed == null ? members : committed,
        Collections.emptySortedSet(),
        divergence);
  }

  @Override
  public @Nullable String halted() {
    return halted;
  }

  @Override
  public synchronized List<Entry> committed(long from) {
    if (from == lost) {
      throw new DamagedEntryException(
          new DamagedEntry(new EntryId(1, from), Entry.Kind.COMMAND, 1, 0));
    }
    return from > log.size() ? List.of() : List.copyOf(log.subList((int) from - 1, log.size()));
  }

  @Override
  public @Nullable Boolean applied(long index) {
    return index == unknown ? null : index != refused;
  }

  @Override
  public AccessTable access() {
    return access;
  }

  @Override
  public boolean hasCaughtUp() {
    return caughtUp;
  }

  @Override
  public Lifecycle lifecycle() {
    Lifecycle real = super.lifecycle();
    return new Lifecycle(
        halted != null ? Lifecycle.State.HALTED : real.isEnding() ? real.state() : state, state);
  }

  @Override
  public void close() {
    closed = true;
    thread.shutdown();
  }

  @Override
  public @Nullable NodeIdentity identity() {
    return identity;
  }

  @Override
  public void blockFounding(boolean isBlocked) {
    isFoundingBlocked = isBlocked;
  }

  @Override
  public ClusterIdentity cluster() {
    return identity == null ? ClusterIdentity.NONE : identity.cluster();
  }
}
