package io.raftctl.service;

import io.raftctl.api.ErrorCode;
import io.raftctl.api.RequestId;
import io.raftctl.health.Duty;
import io.raftctl.node.Answer;
import io.raftctl.node.ForwardTag;
import io.raftctl.node.Node;
import io.raftctl.node.NodeRequest;
import io.raftctl.node.snapshot.AppliedState;
import io.raftctl.node.snapshot.SnapshotSaver;
import io.raftctl.node.values.ValueStore;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.Input.Consistency;
import io.raftctl.security.ClientRole;
import io.raftctl.statemachine.Reply;
import io.raftctl.statemachine.UnreadableValueException;
import io.raftctl.statemachine.access.AccessChange;
import io.raftctl.statemachine.exec.ExecMachine;
import io.raftctl.statemachine.session.LogPosition;
import io.raftctl.statemachine.session.RequestHeader;
import io.raftctl.statemachine.session.RequestState;
import io.raftctl.statemachine.session.SessionCommand;
import io.raftctl.storage.values.ValueFiles;
import io.raftctl.store.KeyValueStore;
import io.raftctl.store.ReadableText;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.request.Request;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Takes the commands of clients to this node. Every write of every API reaches the log through
/// [#propose]. Any thread may call.
///
/// A method throws a [RequestException] if [Admission] refuses the command. Otherwise it calls
/// `done` once, as [Node#request] does.
public final class CommandService {

  private final Node node;
  private final Admission admission;
  private final @Nullable ExecMachine program;
  private final LongSupplier random;

  /// @param program the program that is the state machine, or null for the built-in one
  /// @param random draws the ids that clients have not chosen
  public CommandService(
      Node node, Admission admission, @Nullable ExecMachine program, LongSupplier random) {
    this.node = node;
    this.admission = admission;
    this.program = program;
    this.random = random;
  }

  public Node node() {
    return node;
  }

  public Admission admission() {
    return admission;
  }

  /// An id for the request of a client that has given none.
  public RequestId newId() {
    return new RequestId(random.getAsLong(), 1);
  }

  /// The header of a request without `since` ([RequestHeader#since]). It counts as a first try, so
  /// `since` is the current commit index of this node, which the client could have known.
  public RequestHeader firstTry(RequestId id) {
    return RequestHeader.first(id, node.status().log().commitIndex());
  }

  /// Admits the next batch of a stream as a whole, so that a refusal ends the stream.
  ///
  /// @return the client with its current permissions
  public Caller admitBatch(Caller stream, BooleanSupplier isReadOnly) {
    Caller now = stream.current();
    if (!now.permissions().allow(ClientRole.WRITE) && !isReadOnly.getAsBoolean()) {
      now.permissions().require(ClientRole.WRITE);
    }
    return now;
  }

  /// Submits a command for the state machine.
  ///
  /// @param header null if the client cannot repeat the command. No session remembers it then
  public void submit(
      Caller caller, @Nullable RequestHeader header, byte[] command, Consumer<Answer> done) {
    caller.permissions().require(ClientRole.WRITE);
    admission.admit(caller, command);
    admission.admitAttempt(caller, null);
    propose(caller, header, command, caller.timeout(), caller.log().observe(command, done));
  }

  /// Submits a write of the store that has passed [Admission#admit].
  ///
  /// @param command the encoded request
  public void submit(
      Caller caller, Request request, byte[] command, Duration timeout, Consumer<Answer> done) {
    admission.admitAttempt(caller, request);
    RequestId id = caller.writeId();
    if (id == null) {
      propose(caller, null, command, timeout, done);
      return;
    }
    propose(
        caller,
        firstTry(id),
        command,
        timeout,
        outcome -> {
          if (outcome instanceof Answer.Unavailable(_, boolean isFull) && isFull) {
            unlessApplied(id, 0, caller.timeout(), done, () -> done.accept(outcome));
          } else {
            done.accept(outcome);
          }
        });
  }

  /// Submits a change of the tokens or the users. The caller has checked the client's roles.
  public void submit(Caller caller, AccessChange change, Consumer<Answer> done) {
    admission.admitAttempt(caller, null);
    RequestId id = Objects.requireNonNullElseGet(caller.writeId(), this::newId);
    SessionCommand command = new SessionCommand.ChangeAccess(firstTry(id), change);
    node.request(new NodeRequest.Submit(command), caller.timeout(), caller.cancellation(), done);
  }

  private void propose(
      Caller caller,
      @Nullable RequestHeader header,
      byte[] command,
      Duration timeout,
      Consumer<Answer> done) {
    KeyValueStore store = admission.store();
    if (header == null
        || store == null
        || !(lacksQuota(store, command) || hasAlarm(store, command))) {
      proposeWithinQuota(caller, header, command, timeout, done);
    } else {
      Runnable proposal = () -> proposeWithinQuota(caller, header, command, timeout, done);
      unlessApplied(header.id(), header.since(), timeout, done, proposal);
    }
  }

  /// Answers a write that finds no room with the reply to an earlier attempt, which may have been
  /// applied while there was room.
  ///
  /// @param otherwise runs instead of `done` if no attempt was applied
  private void unlessApplied(
      RequestId id, long since, Duration timeout, Consumer<Answer> done, Runnable otherwise) {
    node.request(
        new NodeRequest.StateOf(id, since),
        timeout,
        earlier -> {
          if (earlier
              instanceof Answer.Known(_, RequestState.Applied(LogPosition at, Reply first))) {
            done.accept(new Answer.Done(new EntryId(at.term(), at.index()), first));
          } else if (earlier instanceof Answer.Known) {
            otherwise.run();
          } else {
            done.accept(earlier);
          }
        });
  }

  private void proposeWithinQuota(
      Caller caller,
      @Nullable RequestHeader header,
      byte[] command,
      Duration timeout,
      Consumer<Answer> done) {
    KeyValueStore store = admission.store();
    // At the quota itself, the node refuses the command and raises its alarm.
    boolean exceeds =
        store != null
            && lacksQuota(store, command)
            && store.exceedsQuota(command)
            && store.quotaPermille() < 1000;
    if (store != null && hasAlarm(store, command)) {
      done.accept(new Answer.Unavailable("an alarm is raised; run 'etcdctl alarm disarm'", true));
    } else if (exceeds) {
      done.accept(new Answer.Unavailable("the quota has no room for the command", true));
    } else {
      node.request(proposal(caller.tag(), header, command), timeout, caller.cancellation(), done);
    }
  }

  private NodeRequest proposal(
      @Nullable ForwardTag tag, @Nullable RequestHeader header, byte[] command) {
    if (header != null) {
      return new NodeRequest.Submit(new SessionCommand.Once(header, command));
    }
    return tag == null
        ? new NodeRequest.Submit(new SessionCommand.Plain(newId(), command))
        : new NodeRequest.Submit(
            new SessionCommand.Plain(new RequestId(tag.session(), 1), command), tag.term());
  }

  /// Only a leader decides about room, because the keys of other nodes may be out of date.
  private boolean lacksQuota(KeyValueStore store, byte[] command) {
    return !store.hasRoomFor(command) && node.status().leads();
  }

  private boolean hasAlarm(KeyValueStore store, byte[] command) {
    KeySpace keys = store.keySpace();
    return keys != null
        && !keys.alarms().isEmpty()
        && node.status().leads()
        && !store.frees(command);
  }

  /// Answers a command that only reads, without the log.
  ///
  /// @param delayed as in [NodeRequest.Read]
  public void read(
      Caller caller,
      byte[] command,
      Consistency consistency,
      Runnable delayed,
      Consumer<Answer> done) {
    requireStartedProgram();
    if (program != null && !program.readable()) {
      throw new RequestException(
          ErrorCode.INVALID,
          "the state machine program does not support reads",
          "submit it as a command");
    }
    admission.admit(caller, command);
    if (consistency == Consistency.STALE) {
      admission.requireKnownUsers(caller);
    }
    long changedAt = node.access().changedAt();
    Consumer<Answer> observed = caller.log().observe(command, done);
    node.request(
        new NodeRequest.Read(command, consistency, delayed),
        caller.timeout(),
        answer ->
            load(
                node.access().changedAt() == changedAt ? answer : ifAllowed(caller, answer),
                observed));
  }

  /// Reads the value of a reply on another thread, if it is on the disk.
  private void load(Answer answer, Consumer<Answer> done) {
    if (answer instanceof Answer.Done(EntryId id, Reply reply) && reply.isUnloaded()) {
      Objects.requireNonNull(admission.store())
          .values()
          .execute(() -> done.accept(loaded(id, reply)));
    } else {
      done.accept(answer);
    }
  }

  private static Answer loaded(EntryId id, Reply reply) {
    try {
      return new Answer.Done(id, reply.loaded());
    } catch (UnreadableValueException e) {
      return new Answer.Unavailable(String.valueOf(e.getMessage()));
    }
  }

  /// A node may learn of a revocation only while it catches up for a read.
  private static Answer ifAllowed(Caller caller, Answer answer) {
    try {
      caller.checkAgain();
      return answer;
    } catch (RequestException refusal) {
      return refusal.code() == ErrorCode.DENIED
          ? new Answer.Denied(refusal.message(), refusal.hint())
          : new Answer.Unavailable(refusal.message());
    }
  }

  /// The outcome of an earlier request. A result of the store is given as readable text.
  ///
  /// @param since `since` of the request, or 0 if unknown
  /// @param cancels whether a request that has not run is cancelled, so that it never will
  public CompletableFuture<Answer.Known> outcome(
      Caller caller, RequestId id, long since, boolean cancels) {
    NodeRequest request =
        cancels
            ? new NodeRequest.Submit(new SessionCommand.Cancel(id, since))
            : new NodeRequest.StateOf(id, since);
    return node.request(request, caller.timeout(), caller.cancellation())
        .thenApply(answer -> {
          if (!(answer instanceof Answer.Known known)) {
            throw problem(answer).about(id);
          }
          if (!cancels) {
            caller.checkAgain();
          }
          return program == null && known.requestState() instanceof RequestState.Applied applied
              ? new Answer.Known(
                  known.asOf(),
                  new RequestState.Applied(applied.at(), ReadableText.reply(applied.reply())))
              : known;
        });
  }

  /// The state with everything that is committed now, for a snapshot.
  ///
  /// @param mayBeStale whether the entries that this node has applied are enough
  public CompletableFuture<AppliedState> state(Caller caller, boolean mayBeStale) {
    if (mayBeStale && !node.lifecycle().hasCaughtUp()) {
      throw new RequestException(
          ErrorCode.UNAVAILABLE,
          "this node has had no leader since its start, so it has not applied its log",
          "ask another node, or stop this one and copy its data directory, which 'raftctl recover'"
              + " reads");
    }
    requireSnapshots();
    CompletableFuture<@Nullable AppliedState> state = new CompletableFuture<>();
    Consumer<Answer> failed = answer -> state.completeExceptionally(problem(answer));
    ValueStore values = node.values();
    if (values != null) {
      ValueFiles.Pin pin = values.files().pin();
      caller.memory().onClose(pin::close);
      var _ =
          state.thenAccept(now -> {
            if (now != null) {
              pin.narrowTo(() -> values.filesOf(now.state().machine()));
            }
          });
    }
    if (mayBeStale) {
      node.afterNextTurn(() -> node.state(state::complete));
    } else {
      node.confirm(caller.timeout(), () -> node.state(state::complete), failed);
    }
    return state.thenApply(now -> {
      if (now == null) {
        throw noSnapshot("the state machine cannot write a snapshot now");
      }
      return now;
    });
  }

  /// Stores a snapshot of everything that is committed now on this node's disk.
  ///
  /// @return its last index
  public CompletableFuture<Long> storeSnapshot(Caller caller) {
    requireSnapshots();
    CompletableFuture<SnapshotSaver> current = new CompletableFuture<>();
    node.confirm(
        caller.timeout(),
        () -> current.complete(Objects.requireNonNull(node.saver())),
        answer -> current.completeExceptionally(problem(answer)));
    return current.thenCompose(saver ->
        saver
            .save()
            .exceptionally(failure -> {
              throw noSnapshot(String.valueOf(failure.getMessage()));
            }));
  }

  private void requireSnapshots() {
    requireStartedProgram();
    if (program != null && !program.savable()) {
      throw new RequestException(
          ErrorCode.INVALID,
          "the program that is the state machine has no snapshots",
          "use a program with snapshots (--exec-protocol jsonl, see docs/use/exec.md), or copy the"
              + " data directory of a stopped node, from which 'raftctl recover' makes a new"
              + " cluster");
    }
  }

  /// If the node has reported an error, a retry would only repeat it.
  private RequestException noSnapshot(String why) {
    return node.duties().reports().stream()
        .filter(report -> report.duty() == Duty.SAVE_SNAPSHOTS)
        .map(report ->
            new RequestException(
                ErrorCode.DENIED,
                "node %s cannot take a snapshot: %s".formatted(node.status().id(), report.error()),
                "see its log"))
        .findAny()
        .orElseGet(() -> problem(new Answer.Unavailable(why)));
  }

  private void requireStartedProgram() {
    if (program != null && program.starting()) {
      throw new RequestException(
          ErrorCode.UNAVAILABLE, "the state machine program has not started", "try again");
    }
  }

  /// The problem of a command or a read that was not done.
  public RequestException problem(Answer outcome) {
    return RequestException.of(outcome, admission.members());
  }
}
