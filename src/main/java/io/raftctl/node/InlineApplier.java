package io.raftctl.node;

import io.raftctl.api.RequestId;
import io.raftctl.node.NodeRequest.Query;
import io.raftctl.node.reply.ReplyGate;
import io.raftctl.node.snapshot.AppliedState;
import io.raftctl.node.snapshot.NodeStorage;
import io.raftctl.raft.Effects;
import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.members.ConfigurationFormat;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.raft.members.OmittedConfiguration;
import io.raftctl.raft.members.RestoreEntry;
import io.raftctl.statemachine.Reply;
import io.raftctl.statemachine.StoreMachine;
import io.raftctl.statemachine.session.LogPosition;
import io.raftctl.statemachine.session.RequestState;
import io.raftctl.statemachine.session.SessionCommand;
import io.raftctl.statemachine.session.SessionMachine;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Applies committed entries to the state machine, in order and each once, and answers reads from
/// it. It works only during calls, and leaves work for the next turn if there is too much for one.
///
/// Owned by one thread: that of the loop, or that of an [AsyncApplier].
public final class InlineApplier implements Applier {
  private static final Reply NOTHING = Reply.ok("");

  /// The most reads that are answered in one call.
  static final int READS_AT_ONCE = 4096;

  /// A committed command with a longer reply is the last one of its turn. So heartbeats are delayed
  /// by the time to make one long reply at most, however many such commands are committed at once.
  static final int SHORT_REPLY_CHARS = 16 << 10;

  /// The most commands that are decoded and announced to the machine together.
  private static final int AHEAD_MAX = 32;

  /// No more commands are decoded ahead once they have this size.
  private static final int AHEAD_BYTES_MAX = 64 << 10;

  private final SessionMachine machine;
  private final WaitingClients pending;
  private final AppliedCommands commands;

  /// Committed entries that are left for the next turns.
  private final Deque<Entry> unapplied = new ArrayDeque<>();

  /// The commands of the first entries of `unapplied`. It ends before any other kind of entry.
  private final Deque<SessionCommand> decoded = new ArrayDeque<>();

  /// Reads without an answer. Those whose index is applied already, such as stale reads, are at the
  /// front. The others are in the order of their indexes, because the index of a linearizable read
  /// is never lower than that of an earlier one.
  private final Deque<Effects.ReadIndex> waiting = new ArrayDeque<>();

  private EntryId applied;

  /// The data of the latest configuration entry applied; empty if there was none.
  private byte[] configuration;

  /// Whether the machine has no usable state until the next [#restore].
  private boolean isDiscarded;

  /// @param recovered the state that the machine has from a snapshot
  public InlineApplier(
      SessionMachine machine, WaitingClients pending, NodeStorage.Recovered recovered) {
    this.machine = machine;
    this.pending = pending;
    this.applied = recovered.last();
    this.commands = new AppliedCommands(applied.index());
    this.configuration = recovered.configuration();
  }

  @Override
  public EntryId applied() {
    return applied;
  }

  @Override
  public AppliedCommands commands() {
    return commands;
  }

  @Override
  public void state(Consumer<@Nullable AppliedState> taker) {
    taker.accept(machine.savable() && !isDiscarded ? state() : null);
  }

  /// The current state, as a snapshot holds it.
  AppliedState state() {
    return new AppliedState(applied, configuration, machine.state());
  }

  @Override
  public void restore(AppliedState state) {
    if (state.last().index() < applied.index() + (isDiscarded ? 0 : 1)) {
      return; // The snapshot replaces entries that were applied before the disk lost them.
    }
    isDiscarded = false;
    machine.restore(state.state());
    applied = state.last();
    configuration = state.configuration();
    unapplied.removeIf(entry -> entry.index() <= applied.index());
    decoded.clear();
    commands.skippedTo(applied.index());
    pending.skippedTo(applied.index());
    answerReads();
  }

  @Override
  public void discardState() {
    Objects.requireNonNull(machine.store()).discardState();
    awaitSnapshot();
  }

  @Override
  public void awaitSnapshot() {
    isDiscarded = true;
  }

  @Override
  public boolean isWaiting() {
    return isDiscarded || (!unapplied.isEmpty() && machine.isWaiting());
  }

  @Override
  public boolean isBusy() {
    return isDiscarded || !unapplied.isEmpty();
  }

  /// The machine has lost the effects of all entries after `to`, so they are applied again.
  void rewind(EntryId to, byte[] configurationThere) {
    applied = to;
    configuration = configurationThere;
  }

  @Override
  public void apply(List<Entry> committed) {
    unapplied.addAll(committed);
    boolean ends = isDiscarded;
    while (!unapplied.isEmpty() && !ends) {
      Entry entry = unapplied.getFirst();
      assert entry.index() == applied.index() + 1 : entry.id() + " applied after " + applied;
      SessionCommand command = entry.kind() == Entry.Kind.COMMAND ? nextCommand() : null;
      if (command != null && !prepare(entry, command)) {
        break; // The next turn continues.
      }
      unapplied.removeFirst();
      decoded.pollFirst();
      Answer outcome =
          switch (entry.kind()) {
            case COMMAND -> apply(entry.id(), Objects.requireNonNull(command));
            case NO_OP -> {
              allow(OmittedConfiguration.formats(entry.data()), false);
              beginIfRestored(entry);
              yield new Answer.Done(entry.id(), NOTHING);
            }
            case CONFIGURATION -> {
              configuration = entry.data();
              allow(ConfigurationFormat.decode(configuration).formats(), true);
              yield new Answer.Done(entry.id(), NOTHING);
            }
          };
      applied = entry.id();
      pending.applied(entry, outcome);
      ends = outcome instanceof Answer.Done done && done.reply().isLongerThan(SHORT_REPLY_CHARS);
    }
    answerReads();
  }

  /// A corrupt value does not stop a command that needs it only for a reply that nobody gets.
  private boolean prepare(Entry entry, SessionCommand command) {
    return machine.prepare(command)
        || (command instanceof SessionCommand.Plain
            && !pending.awaits(entry)
            && Objects.requireNonNull(machine.store()).dropUnreadableReply()
            && machine.prepare(command));
  }

  private SessionCommand nextCommand() {
    if (decoded.isEmpty()) {
      List<byte[]> ahead = new ArrayList<>(AHEAD_MAX);
      long bytes = 0;
      for (Entry entry : unapplied) {
        boolean isFull = decoded.size() == AHEAD_MAX || bytes > AHEAD_BYTES_MAX;
        if (isFull || entry.kind() != Entry.Kind.COMMAND) {
          break;
        }
        decoded.add(CommandEnvelope.decode(entry.data()));
        bytes += entry.size();
        byte[] command = decoded.getLast().machineCommand();
        if (command != null) {
          ahead.add(command);
        }
      }
      machine.prefetch(ahead);
    }
    return decoded.getFirst();
  }

  /// From this entry on, the cluster may write formats of this version.
  ///
  /// @param isExact false if the entry only gives a lower limit
  private void allow(int formats, boolean isExact) {
    if (formats >= FormatVersion.RELEASE_0_2) {
      machine.beginRevisions();
    }
    StoreMachine store = machine.store();
    boolean countersExpire = formats >= FormatVersion.RELEASE_0_6;
    if (store != null && (isExact || countersExpire)) {
      store.allowExpiringCounters(countersExpire);
    }
  }

  private void beginIfRestored(Entry entry) {
    if (RestoreEntry.decode(entry.data()) instanceof RestoreEntry(long revision, boolean drops)) {
      machine.beginRestored(new LogPosition(entry.id().term(), entry.index()), revision, drops);
    }
  }

  private Answer apply(EntryId id, SessionCommand command) {
    RequestState requestState = machine.apply(new LogPosition(id.term(), id.index()), command);
    if (command instanceof SessionCommand.Cancel) {
      return new Answer.Known(id, requestState);
    }
    if (!ranAt(id, requestState)) {
      commands.refused(id.index());
    }
    return switch (requestState) {
      case RequestState.Applied(LogPosition first, Reply reply) ->
          new Answer.Done(new EntryId(first.term(), first.index()), reply);
      case RequestState.NotYetApplied() ->
          new Answer.Unavailable("the previous command of the stream is not applied");
      case RequestState.Cancelled _, RequestState.Forgotten _ -> new Answer.Known(id, requestState);
    };
  }

  /// Whether this entry itself was applied. False if an earlier entry applied the request, or if
  /// the command was refused or skipped.
  private static boolean ranAt(EntryId id, RequestState requestState) {
    return requestState instanceof RequestState.Applied(LogPosition at, Reply reply)
        && at.index() == id.index()
        && !ReplyGate.isSkipped(reply);
  }

  @Override
  public void readable(List<Effects.ReadIndex> reads) {
    for (int last = reads.size() - 1; last >= 0; last--) {
      Effects.ReadIndex read = reads.get(last);
      if (read.index() <= applied.index()) {
        waiting.addFirst(read);
      }
    }
    for (Effects.ReadIndex read : reads) {
      if (read.index() > applied.index()) {
        waiting.addLast(read);
      }
    }
    answerReads();
  }

  @Override
  public boolean more() {
    return (!unapplied.isEmpty() && !isWaiting()) || hasReads();
  }

  private boolean hasReads() {
    return !isDiscarded && !waiting.isEmpty() && waiting.getFirst().index() <= applied.index();
  }

  private void answerReads() {
    for (int answered = 0; answered < READS_AT_ONCE && hasReads(); answered++) {
      long ticket = waiting.getFirst().ticket();
      Query query = pending.query(ticket);
      if (query != null) {
        pending.settle(ticket, answer(query));
      }
      // Removed last: the read is repeated if the machine turns out to have ended before it.
      waiting.removeFirst();
    }
  }

  private Answer answer(Query query) {
    return switch (query) {
      case NodeRequest.Confirm() -> new Answer.Done(applied, NOTHING);
      case NodeRequest.Read(byte[] command, _, _) ->
          new Answer.Done(applied, machine.query(command));
      case NodeRequest.StateOf(RequestId id, long since) ->
          new Answer.Known(applied, machine.requestState(id, since));
    };
  }
}
