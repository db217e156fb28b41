package io.raftctl.statemachine.session;

import io.raftctl.api.RequestId;
import io.raftctl.statemachine.ExternalMachine;
import io.raftctl.statemachine.MachineCall;
import io.raftctl.statemachine.Reply;
import io.raftctl.statemachine.StateMachine;
import io.raftctl.statemachine.StoreMachine;
import io.raftctl.statemachine.access.AccessChange;
import io.raftctl.statemachine.access.AccessTable;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A state machine that runs each request of a session at most once (thesis §6.3).
///
/// One thread calls it, with the committed entries in order, except for the methods that any thread
/// may call.
public final class SessionMachine {
  private final StateMachine machine;
  private final SessionLimits limits;
  private ReplyRule replyRule = (at, reply) -> reply.get();
  private MachineCall.Runner calls = MachineCall.Runner.DIRECT;
  private SessionTable table;
  private AccessTable access = AccessTable.EMPTY;
  private long term;
  private long hiddenUpTo;

  /// The newest table of tokens and users that this machine has had. After a loss of the state,
  /// entries are applied again, and a revoked token must not come back meanwhile.
  private volatile AccessTable newestAccess = AccessTable.EMPTY;

  public SessionMachine(StateMachine machine, SessionTable table) {
    this.machine = machine;
    this.table = table;
    this.limits = table.limits();
  }

  /// Decides about the reply to a command.
  @FunctionalInterface
  public interface ReplyRule {
    /// @param machine runs the command and returns the state machine's reply. If this throws, the
    ///   entry may be applied again
    Reply reply(LogPosition at, Supplier<Reply> machine);
  }

  /// Sets the rule that decides about each reply.
  public void replyRule(ReplyRule decides) {
    replyRule = decides;
  }

  /// Sets the runner of all calls to an [ExternalMachine].
  public void runCallsBy(MachineCall.Runner runner) {
    calls = runner;
  }

  /// Applies a committed entry. A request of a session does not run again if it is repeated.
  ///
  /// @param at the position, after all earlier ones
  /// @return the state of its request. [RequestState.NotYetApplied] means that the request came too
  ///   early ([RequestHeader#after]), and may be sent again
  public RequestState apply(LogPosition at, SessionCommand command) {
    return switch (command) {
      case SessionCommand.Plain plain -> run(at, plain.command());
      case SessionCommand.Once once -> runOnce(at, once.header(), () -> run(at, once.command()));
      case SessionCommand.Cancel cancel -> table.cancel(at, cancel);
      case SessionCommand.ChangeAccess tokenChange ->
          runOnce(at, tokenChange.header(), () -> change(at, tokenChange.change()));
    };
  }

  /// See [StoreMachine#prefetch].
  public void prefetch(List<byte[]> commands) {
    if (machine instanceof StoreMachine store) {
      store.prefetch(commands);
    }
  }

  /// See [StoreMachine#prepare].
  public boolean prepare(SessionCommand command) {
    byte[] bytes = command.machineCommand();
    return bytes == null || !(machine instanceof StoreMachine store) || store.prepare(bytes);
  }

  /// See [StoreMachine#isWaiting].
  public boolean isWaiting() {
    return machine instanceof StoreMachine store && store.isWaiting();
  }

  /// The state machine if it is the built-in store, otherwise null.
  public @Nullable StoreMachine store() {
    return machine instanceof StoreMachine store ? store : null;
  }

  /// The computed size of the sessions in the heap.
  public long sessionBytes() {
    return table.bytes();
  }

  private RequestState runOnce(
      LogPosition at, RequestHeader header, Supplier<RequestState.Applied> action) {
    SessionTable before = table.copy();
    RequestState known = table.admit(at, header);
    if (known != null) {
      return known;
    }
    try {
      RequestState.Applied applied = action.get();
      table.ran(header.id(), applied);
      return applied;
    } catch (RuntimeException e) {
      // The entry is not applied, and a snapshot may be taken before the next attempt.
      table = before;
      throw e;
    }
  }

  private RequestState.Applied run(LogPosition at, byte[] command) {
    Supplier<Reply> call = () -> machine.apply(at.index(), command);
    if (!(machine instanceof ExternalMachine external)) {
      return new RequestState.Applied(at, replyRule.reply(at, call));
    }
    if (at.term() != term) {
      term = at.term();
      external.termBegins(term);
    }
    return new RequestState.Applied(
        at, replyRule.reply(at, () -> calls.run(MachineCall.COMMAND, call)));
  }

  private RequestState.Applied change(LogPosition at, AccessChange change) {
    AccessTable.Changed changed = access.apply(at.index(), change);
    use(changed.table());
    return new RequestState.Applied(at, changed.reply());
  }

  private void use(AccessTable table) {
    access = table;
    if (table.changedAt() > newestAccess.changedAt()) {
      newestAccess = table.changedAt() > hiddenUpTo ? table : table.withoutTokens();
    }
  }

  /// The tokens and users of the cluster, as far as this node knows them. Any thread may call it.
  public AccessTable access() {
    return newestAccess;
  }

  /// The content of a snapshot. It is immutable.
  ///
  /// @param sessions must not be changed any more
  public record State(StateMachine.State machine, SessionTable sessions, AccessTable access) {}

  /// The current state, which another thread may save while this machine continues.
  public State state() {
    return new State(machineState(), table.copy(), access);
  }

  /// The same without the sessions and the tokens.
  public StateMachine.State machineState() {
    return calls.run(MachineCall.SNAPSHOT, machine::state);
  }

  /// Reads the output of [StateMachine.State], on any thread; changes nothing.
  public StateMachine.State readMachine(InputStream written) throws IOException {
    return machine.read(written);
  }

  /// Reads the output of [SessionTable#save], on any thread; changes nothing.
  public SessionTable readSessions(InputStream written) throws IOException {
    SessionTable read = new SessionTable(limits);
    read.restore(new DataInputStream(written));
    return read;
  }

  /// Replaces the whole state.
  public void restore(State state) {
    machine.restore(state.machine());
    table = state.sessions().copy();
    use(state.access());
  }

  /// Clears the sessions and tokens, after the state machine has restarted without state.
  public void restart() {
    table = new SessionTable(limits);
    access = AccessTable.EMPTY;
  }

  /// See [ExternalMachine#savable].
  public boolean savable() {
    return !(machine instanceof ExternalMachine external) || external.savable();
  }

  /// See [StoreMachine#beginRevisions].
  public void beginRevisions() {
    if (machine instanceof StoreMachine store) {
      store.beginRevisions();
    }
  }

  /// Applies the entry with which a restored cluster begins.
  ///
  /// @param revision as in [StoreMachine#beginRestored]
  public void beginRestored(LogPosition at, long revision, boolean dropsTokens) {
    if (machine instanceof StoreMachine store) {
      store.beginRestored(revision);
    }
    use(access.restoredAt(at.index(), dropsTokens));
  }

  /// Makes [#access] ignore the tokens up to an entry. A restore that drops the tokens must not
  /// accept them while the new cluster has no leader yet.
  public void hideTokensUpTo(long index) {
    hiddenUpTo = index;
  }

  /// See [ExternalMachine#awaitReady].
  public void awaitReady() {
    if (machine instanceof ExternalMachine external) {
      var _ =
          calls.run(
              MachineCall.START,
              () -> {
                external.awaitReady();
                return true;
              });
    }
  }

  /// See [ExternalMachine#discardState]. Any thread may call it.
  public void endProgram() {
    if (machine instanceof ExternalMachine external) {
      external.discardState();
    }
  }

  /// See [ExternalMachine#idle].
  public void idle() {
    if (machine instanceof ExternalMachine external) {
      external.idle();
    }
  }

  /// Answers a command that only reads.
  public Reply query(byte[] command) {
    awaitReady();
    return calls.run(MachineCall.QUERY, () -> machine.query(command));
  }

  /// The state of a request; see [SessionTable#requestState].
  public RequestState requestState(RequestId id, long since) {
    return table.requestState(id, since);
  }
}
