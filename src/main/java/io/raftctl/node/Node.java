package io.raftctl.node;

import io.raftctl.node.duties.Duties;
import io.raftctl.node.program.StateDigests;
import io.raftctl.node.reply.ReplyMark;
import io.raftctl.node.snapshot.AppliedState;
import io.raftctl.node.snapshot.SnapshotSaver;
import io.raftctl.node.time.NodeClock;
import io.raftctl.node.values.ValueStore;
import io.raftctl.raft.Entry;
import io.raftctl.raft.Input;
import io.raftctl.raft.Input.Consistency;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.log.DamagedEntryException;
import io.raftctl.raft.members.ClusterIdentity;
import io.raftctl.raft.members.NodeIdentity;
import io.raftctl.raft.repair.Damage;
import io.raftctl.statemachine.StateMachine;
import io.raftctl.statemachine.StoreMachine;
import io.raftctl.statemachine.access.AccessTable;
import io.raftctl.statemachine.session.SessionCommand;
import io.raftctl.statemachine.session.SessionMachine;
import io.raftctl.storage.Disk;
import io.raftctl.storage.LogStore;
import io.raftctl.storage.StorageException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A node as the service layer uses it. Its [NodeParts] take its turns.
///
/// The ports are bound before the data directory is opened, so a node also answers before it has
/// [begun][#begin]. Any thread may call. No method waits, and only [#committed] and [#scanLog] read
/// the disk.
public class Node {
  /// New commands are refused while more entries than this are committed and not applied.
  private static final long UNAPPLIED_MAX = 100_000;

  private static final long COMMITTED_BYTES_MAX = 1 << 20;

  /// The parts of a node that has opened its data directory.
  ///
  /// @param hasLeases whether it answers lease reads
  /// @param offer adds an input to the inbox if there is room
  /// @param put adds an input in any case
  /// @param blockedFor see [Node#blockedFor]
  public record Parts(
      NodeLoop loop,
      SessionMachine sessions,
      StateMachine machine,
      LogStore log,
      Duration tick,
      boolean hasLeases,
      Predicate<Input> offer,
      Consumer<Input> put,
      Supplier<Duration> blockedFor) {}

  private final PendingRequests pending = new PendingRequests();
  private final LocalReaders localReaders = new LocalReaders();
  private final NodeCounters counters;
  private final Duties duties;
  private final CatchUp catchUp =
      new CatchUp(pending, input -> parts().put.accept(input), this::advance);
  private final AtomicReference<Lifecycle> lifecycle = new AtomicReference<>(Lifecycle.START);
  private final AtomicReference<@Nullable String> halted = new AtomicReference<>();
  private final Queue<Runnable> conditions = new ConcurrentLinkedQueue<>();
  private final Queue<Runnable> afterTurn = new ConcurrentLinkedQueue<>();
  private final NodeClock clock;
  private final AccessTable copy;
  private final boolean hasCopy;
  private volatile NodeStatus status;
  private volatile @Nullable Parts parts;
  private volatile Runnable onCorruptValue = () -> {};

  /// @param copy the tokens and users that the node knew before its start; null if it has never
  ///   caught up
  public Node(NodeId id, NodeClock clock, @Nullable AccessTable copy) {
    this.status = NodeStatus.starting(id);
    this.clock = clock;
    this.counters = new NodeCounters(clock);
    this.copy = Objects.requireNonNullElse(copy, AccessTable.EMPTY);
    this.hasCopy = copy != null;
    this.duties = new Duties(clock);
    duties.add(counters.pauses()::report);
    duties.add(counters.progress()::committing);
    duties.add(counters.progress()::applying);
  }

  public PendingRequests pending() {
    return pending;
  }

  public LocalReaders localReaders() {
    return localReaders;
  }

  /// Passes requests on to the loop from now on.
  public void begin(Parts started, NodeStatus first) {
    status = first;
    parts = started;
    lifecycle.updateAndGet(now -> now.loaded(first, started.loop.identity(), hasCopy));
  }

  private Parts parts() {
    return Objects.requireNonNull(parts);
  }

  /// Called after each turn, on the loop's thread.
  ///
  /// @param catchesUp whether the node may send itself the read of [CatchUp]
  public void turned(NodeStatus now, boolean catchesUp) {
    if (catchesUp) {
      catchUp.turned(now.term(), now.leader());
    }
    status = now;
    advance();
    conditions.forEach(Runnable::run);
    while (!afterTurn.isEmpty()) {
      afterTurn.remove().run();
    }
  }

  private void advance() {
    Parts started = parts;
    if (started != null) {
      long incarnation = started.loop.identity().incarnation();
      lifecycle.updateAndGet(now -> now.turned(status, incarnation, catchUp.isOver()));
    }
  }

  public Lifecycle lifecycle() {
    return Objects.requireNonNull(lifecycle.get());
  }

  /// Ends the node's readiness. It still answers requests.
  public void beginStop() {
    lifecycle.updateAndGet(Lifecycle::stopping);
  }

  /// Refuses further requests, and returns whether this was the first reason to do so.
  public boolean halt(String reason) {
    boolean isFirst = halted.compareAndSet(null, reason);
    lifecycle.updateAndGet(Lifecycle::halted);
    return isFirst;
  }

  /// Ends the node with its next turn, as a failure of the disk in that turn would.
  public void fail(StorageException cause) {
    afterNextTurn(() -> {
      throw cause;
    });
  }

  /// Calls `done` exactly once, on a thread of the node or on this one. It must not block.
  ///
  /// @param timeout after this time, a query is unavailable, and any other outcome is unknown
  public void request(NodeRequest request, Duration timeout, Consumer<? super Answer> done) {
    request(request, timeout, Cancellation.NEVER, done);
  }

  /// The same for a client that may give up. The request is dropped if that happens before its
  /// turn.
  public void request(
      NodeRequest request,
      Duration timeout,
      Cancellation cancellation,
      Consumer<? super Answer> done) {
    Parts started = parts;
    if (started == null) {
      done.accept(new Answer.Unavailable("the node is starting"));
      return;
    }
    Answer refusal = refusal(request, started);
    Consumer<? super Answer> counted = done;
    if (request instanceof NodeRequest.Submit) {
      counters.proposals().increment();
      counted = (Answer answer) -> done.accept(counters.proposalEnded(answer));
    }
    if (refusal != null) {
      done.accept(refusal);
      return;
    }
    if (request instanceof NodeRequest.Read || request instanceof NodeRequest.StateOf) {
      counters.reads().increment();
    }
    if (request instanceof NodeRequest.Read(_, Consistency wanted, _)
        && wanted == Consistency.STALE) {
      localReaders.noteRead();
    }
    long ticks = Math.max(1, timeout.toNanos() / started.tick.toNanos());
    Input.Request input = pending.open(request, ticks, cancellation, counted);
    if (halted.get() != null) {
      pending.settle(input.ticket(), new Answer.Unavailable("the node has stopped"));
    } else if (!offer(input)) {
      pending.settle(
          input.ticket(), new Answer.Unavailable("the node has too many unfinished requests"));
    }
  }

  public CompletableFuture<Answer> request(
      NodeRequest request, Duration timeout, Cancellation cancellation) {
    CompletableFuture<Answer> answer = new CompletableFuture<>();
    request(request, timeout, cancellation, answer::complete);
    return answer;
  }

  private @Nullable Answer refusal(NodeRequest request, Parts started) {
    if (request instanceof NodeRequest.Read(_, Consistency wanted, _)
        && wanted == Consistency.LEASE
        && !started.hasLeases) {
      return new Answer.Denied(
          "this cluster runs with --paper, so it has no lease reads: its nodes vote at any time,"
              + " and a new leader could be elected during a lease",
          "use a linearizable read");
    }
    if (!(request instanceof NodeRequest.Submit(SessionCommand command, _))) {
      return null;
    }
    NodeStatus now = status;
    long behind = now.log().commitIndex() - now.log().appliedIndex();
    if (behind > UNAPPLIED_MAX) {
      return new Answer.Unavailable("the state machine is " + behind + " entries behind the log");
    }
    if (command.id().session() == ReplyMark.SESSION) {
      return new Answer.Denied("this session is reserved for nodes", "draw another one at random");
    }
    byte[] bytes = command.machineCommand();
    String reason =
        bytes != null && started.machine instanceof StoreMachine keys
            ? keys.reasonToRefuse(bytes)
            : null;
    return reason == null
        ? null
        : new Answer.Denied(reason, "send it as a read, which needs no entry in the log");
  }

  /// Calls `done` on the loop's thread, once all entries that are committed now are applied.
  public void confirm(Duration timeout, Runnable done, Consumer<? super Answer> failed) {
    request(
        new NodeRequest.Confirm(),
        timeout,
        outcome -> {
          if (outcome instanceof Answer.Done) {
            done.run();
          } else {
            failed.accept(outcome);
          }
        });
  }

  /// Runs an action once on the loop's thread. Even an idle node takes a turn in each election
  /// timeout.
  public void afterNextTurn(Runnable action) {
    afterTurn.add(action);
  }

  /// Requests the state, on the loop's thread. The state is immutable, so it may be written slowly.
  ///
  /// @param taker gets null if the state machine cannot give its state now
  public void state(Consumer<@Nullable AppliedState> taker) {
    parts().loop.applier().state(taker);
  }

  /// The large values of the store; null until the node has begun.
  public @Nullable ValueStore values() {
    Parts started = parts;
    return started == null ? null : started.loop.snapshots().values();
  }

  /// The data directory; null until the node has begun.
  public @Nullable Disk disk() {
    ValueStore values = values();
    return values == null ? null : values.files().disk();
  }

  /// The free space of the node's disk; null if it is unknown. It asks the file system.
  public @Nullable Long freeBytes() {
    Disk disk = disk();
    long free = disk == null ? Long.MAX_VALUE : disk.freeBytes();
    return free == Long.MAX_VALUE ? null : free;
  }

  /// Takes the snapshots of this node; null until the node has begun.
  public @Nullable SnapshotSaver saver() {
    Parts started = parts;
    return started == null ? null : started.loop.snapshots().saver();
  }

  /// One line about the entries or values that are corrupt; empty if none is known.
  public String corruption() {
    ValueStore values = values();
    int count = values == null ? 0 : values.corrupt().count();
    Damage damage = status().obstacles().damage();
    return damage.any() || count == 0
        ? damage.text()
        : "%s corrupt on this disk; see docs/operate/repair.md"
            .formatted(count == 1 ? "1 value is" : count + " values are");
  }

  /// See [io.raftctl.node.snapshot.ReceivedStates#replaceState]. The node must have begun.
  public void replaceState(long appliedIndex) {
    parts().loop.snapshots().received().replaceState(appliedIndex);
  }

  /// Passes on the intact committed entries that are still on the disk, as long as `taker` returns
  /// true.
  public void scanLog(Predicate<Entry> taker) {
    LogStore log = parts().log;
    long last = status.log().commitIndex();
    for (long next = log.base().index() + 1; next <= last && halted() == null; ) {
      try {
        List<Entry> entries = log.read(next, last, COMMITTED_BYTES_MAX);
        if (!entries.stream().allMatch(taker)) {
          return;
        }
        next += entries.size();
      } catch (IndexOutOfBoundsException | DamagedEntryException e) {
        next = Math.max(next, log.base().index()) + 1;
      }
    }
  }

  /// Sets the listener for [#foundCorruptValue]. It must not block.
  public void onCorruptValue(Runnable listener) {
    onCorruptValue = listener;
  }

  /// Called when a value of [#values] needs a repair.
  public void foundCorruptValue() {
    onCorruptValue.run();
  }

  /// Takes a message from a peer, and returns whether the inbox had room for it.
  public boolean offer(Input input) {
    Parts started = parts;
    boolean isFull = started != null && !started.offer.test(input);
    if (isFull) {
      counters.inboxFull().increment();
    }
    return started != null && !isFull;
  }

  /// Null until the node has begun.
  public @Nullable NodeIdentity identity() {
    Parts started = parts;
    return started == null ? null : started.loop.identity();
  }

  /// See [io.raftctl.raft.Raft#cluster].
  public ClusterIdentity cluster() {
    Parts started = parts;
    return started == null ? ClusterIdentity.NONE : started.loop.cluster();
  }

  /// See [Input.FoundingBlocked]. The node must have begun.
  public void blockFounding(boolean isBlocked) {
    parts().put.accept(new Input.FoundingBlocked(isBlocked));
  }

  public NodeStatus status() {
    return status;
  }

  /// Completes with the first status that fulfils a condition. Completing it ends the wait.
  public CompletableFuture<NodeStatus> when(Predicate<NodeStatus> condition) {
    CompletableFuture<NodeStatus> met = new CompletableFuture<>();
    Runnable check = () -> Optional.of(status()).filter(condition).ifPresent(met::complete);
    conditions.add(check);
    var _ = met.whenComplete((_, _) -> conditions.remove(check));
    check.run();
    return met;
  }

  /// The time that the current turn or the current sync has taken so far. If it is long, the status
  /// and the state of this node may be out of date.
  public Duration blockedFor() {
    Parts started = parts;
    return started == null ? Duration.ZERO : started.blockedFor.get();
  }

  /// The clock by which this node counts time.
  public NodeClock clock() {
    return clock;
  }

  /// The reason why the node has stopped, or null while it runs.
  public @Nullable String halted() {
    return halted.get();
  }

  public Duties duties() {
    return duties;
  }

  /// Null until the node has begun, and for the built-in store.
  public @Nullable StateDigests stateDigests() {
    Parts started = parts;
    return started != null && started.loop.applier() instanceof AsyncApplier applier
        ? applier.digests()
        : null;
  }

  public NodeCounters counters() {
    return counters;
  }

  /// Committed entries from `from` on: at least one if there is one, and about a megabyte at most.
  /// Empty if the log begins later: see [NodeStatus.Log#firstIndex()].
  ///
  /// @throws DamagedEntryException if the first of them is damaged on disk
  public List<Entry> committed(long from) {
    NodeStatus now = status;
    Parts started = parts;
    if (started == null || from > now.log().commitIndex() || from < now.log().firstIndex()) {
      return List.of();
    }
    try {
      return started.log.read(from, now.log().commitIndex(), COMMITTED_BYTES_MAX);
    } catch (IndexOutOfBoundsException e) {
      return List.of(); // A snapshot has just replaced them.
    } catch (DamagedEntryException e) {
      started.put.accept(new Input.Unreadable(e.entry(), false)); // The core gets it from a peer.
      throw e;
    } catch (StorageException e) {
      if (halted.get() == null) {
        throw e;
      }
      return List.of(); // The node has stopped, and has closed its log.
    }
  }

  /// Whether a command of [#committed] was applied. False if its session had expired, or its
  /// request was a repetition, cancelled, out of order or skipped. Null if the command is not
  /// applied yet, is part of the snapshot from which the state was loaded, or is very old.
  public @Nullable Boolean applied(long index) {
    return index <= status.log().appliedIndex()
        ? parts().loop.applier().commands().applied(index)
        : null;
  }

  /// The access tokens and users of the cluster, as far as this node knows them. To know whether a
  /// token is missing, call [#hasCaughtUp] first.
  public AccessTable access() {
    Parts started = parts;
    if (started == null) {
      return copy;
    }
    return lifecycle().hasCaughtUp()
        ? started.sessions.access()
        : started.sessions.access().orNewer(copy);
  }

  /// Whether this node has applied everything that was committed before it began to lead, or to
  /// follow its leader. False after a start until then, and while it knows no leader.
  public boolean hasCaughtUp() {
    return catchUp.isOver() && lifecycle().hasCaughtUp();
  }
}
