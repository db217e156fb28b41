package io.raftctl.node;

import io.raftctl.node.NodeRequest.Query;
import io.raftctl.node.program.ProgramCalls;
import io.raftctl.node.program.StateDigests;
import io.raftctl.node.reply.ReplyGate;
import io.raftctl.node.reply.ReplyMark;
import io.raftctl.node.snapshot.AppliedState;
import io.raftctl.node.snapshot.NodeStorage;
import io.raftctl.raft.Effects;
import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.Input;
import io.raftctl.raft.log.DamagedEntryException;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.statemachine.MachineLostException;
import io.raftctl.statemachine.NoStateException;
import io.raftctl.statemachine.session.SessionMachine;
import io.raftctl.storage.LogStore;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Applies entries on a thread of its own, for a state machine that may be slow, hang or die.
///
/// The loop passes on only the commit index; the worker reads the entries from the log. So memory
/// use is bounded, however slow the machine is. A machine that has lost its state gets the last
/// state that this class has kept, and then the later entries again. Without such a state, it gets
/// all entries again. Results go back to the loop, which collects them in its next turn. The result
/// of an entry is reported once, even if the entry is applied again.
///
/// The loop calls the methods of [Applier]; one worker calls [#step]. Neither waits for the other,
/// so the simulator runs this class too, with delayed steps.
public final class AsyncApplier implements Applier {
  private static final long READ_BYTES_MAX = 1 << 20;

  /// Limits of the two queues. Reads beyond the limit are refused; with too many results the worker
  /// pauses.
  private static final int READS_MAX = 8192;

  private static final int RESULTS_MAX = 4096;

  /// The time limit for committing a [ReplyMark]: none while this node leads.
  private static final long MARK_TICKS_MAX = Long.MAX_VALUE / 2;

  private static final long NO_READ = -1;

  private final SessionMachine machine;
  private final LogStore log;
  private final PendingRequests pending;
  private final NodeExecutors.Wakeups wakeups;
  private final Consumer<Input> toCore;
  private final ReplyGate replies;
  private final ProgramCalls calls;
  private final StateDigests digests;

  // Guarded by this object.
  private long committed;
  private List<Effects.ReadIndex> reads = new ArrayList<>();
  private List<Runnable> results = new ArrayList<>();

  /// The results after those, which the loop does not get yet.
  private final List<Runnable> held = new ArrayList<>();

  /// The requests for the state. One state answers all of them. It is made once `stateAfter` is
  /// applied, the last entry that was committed at the first request. So a machine that needs long
  /// for its state also applies entries if such requests never stop.
  private final List<Consumer<@Nullable AppliedState>> takers = new ArrayList<>();

  private long stateAfter;
  private volatile @Nullable AppliedState installing;

  // Owned by the worker.
  private final InlineApplier applier;
  private final Deque<Entry> batch = new ArrayDeque<>();

  /// The state from which a machine that lost its state starts again; null to start from the first
  /// entry. Entries are deleted only once a snapshot holds them, and this class gets the state of
  /// each snapshot. So either the log has all later entries, or a newer state will be installed.
  private @Nullable AppliedState base;

  /// The last entry whose result was sent to the loop.
  private long reported;

  /// The ticket of the last read that the machine was asked, and that of one that has ended it.
  private long askedRead = NO_READ;

  private long fatalRead = NO_READ;

  // Owned by the loop.
  private EntryId applied;
  private long ledTerm;

  /// @param recovered the state that the machine has from a snapshot
  /// @param wakeups wake the worker and the loop; they must not block
  /// @param toCore takes inputs for the core: marks to propose ([ReplyGate]), and entries that are
  ///   damaged; must not block
  public AsyncApplier(
      SessionMachine machine,
      LogStore log,
      PendingRequests pending,
      NodeStorage.Recovered recovered,
      NodeExecutors.Wakeups wakeups,
      Consumer<Input> toCore,
      ReplyGate replies,
      ProgramCalls calls) {
    this.machine = machine;
    this.log = log;
    this.pending = pending;
    this.wakeups = wakeups;
    this.toCore = toCore;
    this.replies = replies;
    this.calls = calls;
    this.digests = new StateDigests(calls::now);
    machine.replyRule(replies::reply);
    this.applier = new InlineApplier(machine, new Results(), recovered);
    this.applied = recovered.last();
    this.reported = applied.index();
    this.committed = applied.index();
    if (!applied.equals(EntryId.NONE)) {
      base = applier.state();
      continueAfter(base);
      digests.adaptTo(base.state().machine());
      replies.restored(applied.index());
    }
    machine.runCallsBy(calls);
  }

  public StateDigests digests() {
    return digests;
  }

  @Override
  public EntryId applied() {
    return applied;
  }

  @Override
  public AppliedCommands commands() {
    return applier.commands();
  }

  @Override
  public void leads(long term) {
    ledTerm = term;
  }

  @Override
  public void apply(List<Entry> newlyCommitted) {
    collect();
    calls.turn(pending.ticks());
    replies.turn(ledTerm, pending.ticks(), newlyCommitted);
    pending.waitFor(replies.unanswered());
    ReplyMark due = replies.due();
    if (due != null) {
      NodeRequest mark = new NodeRequest.Submit(due.command());
      toCore.accept(pending.open(mark, MARK_TICKS_MAX, _ -> replies.ended(due)));
    }
    if (!newlyCommitted.isEmpty()) {
      synchronized (this) {
        committed = newlyCommitted.getLast().index();
      }
      wakeups.applier().run();
    }
  }

  @Override
  public void readable(List<Effects.ReadIndex> confirmed) {
    List<Effects.ReadIndex> refused = new ArrayList<>();
    synchronized (this) {
      for (Effects.ReadIndex read : confirmed) {
        (reads.size() < READS_MAX ? reads : refused).add(read);
      }
    }
    for (Effects.ReadIndex read : refused) {
      pending.settle(
          read.ticket(), new Answer.Unavailable("too many reads wait for the state machine"));
    }
    if (!confirmed.isEmpty()) {
      wakeups.applier().run();
    }
  }

  /// Always false: the worker wakes the loop.
  @Override
  public boolean more() {
    return false;
  }

  @Override
  public void discardState() {
    throw new AssertionError("the state of a program is not in the heap");
  }

  private void continueAfter(AppliedState state) {
    boolean marksKnown = state.formats() >= FormatVersion.RELEASE_0_2;
    replies.continueAfter(state.last(), state.state().sessions(), marksKnown);
  }

  @Override
  public void restore(AppliedState state) {
    continueAfter(state);
    received(state);
  }

  /// The log may soon lack the entries in this snapshot, so the worker continues after them.
  @Override
  public synchronized void received(AppliedState state) {
    installing = newest(installing, state);
    wakeups.applier().run();
  }

  private static AppliedState newest(@Nullable AppliedState known, AppliedState state) {
    return known != null && known.last().index() > state.last().index() ? known : state;
  }

  @Override
  public synchronized void state(Consumer<@Nullable AppliedState> taker) {
    stateAfter = takers.isEmpty() ? committed : stateAfter;
    takers.add(taker);
    wakeups.applier().run();
  }

  /// Runs the results that the worker has produced since the last turn.
  private void collect() {
    List<Runnable> done = new ArrayList<>();
    synchronized (this) {
      done.addAll(results);
      results.clear();
    }
    done.forEach(Runnable::run);
    if (done.size() >= RESULTS_MAX) {
      wakeups.applier().run(); // The worker paused because the queue was full.
    }
  }

  /// Does one piece of work, which takes as long as the state machine needs for it.
  ///
  /// @return false if there is nothing to do until the worker is woken
  public boolean step() {
    try {
      return install() || work();
    } catch (MachineLostException e) {
      endFailedRequests();
      startOver();
      return true;
    } catch (NoStateException e) {
      answerTakers(null);
      return true;
    } catch (ReplyGate.UnsettledException e) {
      return false;
    }
  }

  /// A snapshot comes before everything else: the entries before it are gone from the log.
  // A later snapshot with an equal state must not be dropped.
  @SuppressWarnings("ReferenceEquality")
  private boolean install() {
    AppliedState state = installing;
    if (state == null) {
      return false;
    }
    base = newest(base, state);
    // The machine already has everything that an older snapshot contains.
    if (state.last().index() > applier.applied().index()) {
      batch.clear();
      replies.restored(state.last().index());
      applier.restore(state);
      digests.adaptTo(state.state().machine());
    }
    synchronized (this) {
      installing = installing == state ? null : installing;
    }
    return true;
  }

  private boolean work() {
    if (replies.holds()) {
      // The machine has run a command whose reply is not settled. Until then it can answer no read
      // and has no state to save.
      applyNext();
      return true;
    }
    long target;
    List<Effects.ReadIndex> confirmed;
    boolean stateWanted;
    long earliestState;
    synchronized (this) {
      if (results.size() >= RESULTS_MAX) {
        return false;
      }
      target = committed;
      confirmed = reads;
      reads = new ArrayList<>();
      stateWanted = !takers.isEmpty();
      earliestState = stateAfter;
    }
    applier.readable(confirmed);
    if (applier.more()) {
      return true;
    }
    boolean idle = batch.isEmpty() && !readLog(target);
    machine.awaitReady();
    if (stateWanted && (idle || applier.applied().index() >= earliestState)) {
      giveState();
      return true;
    }
    long index = applier.applied().index();
    if (machine.savable() && index >= reported && digests.isDue(index, idle)) {
      digests.take(index, machine::machineState);
      return true;
    }
    if (idle) {
      machine.idle();
      return false;
    }
    try {
      applyNext();
    } catch (ReplyGate.UnsettledException e) {
      if (!stateWanted || replies.holds()) {
        throw e;
      }
      giveState(); // The mark may never come, as when all nodes stop at once.
    }
    return true;
  }

  private void applyNext() {
    Entry next = batch.getFirst();
    try {
      applier.apply(List.of(next));
    } finally {
      // The reads that waited for the entry run after it, and may fail although it is applied.
      if (applier.applied().equals(next.id())) {
        batch.removeFirst();
      }
    }
  }

  /// Answers all requests for the state. The state also fits requests that came while it was made,
  /// because the machine has applied nothing meanwhile.
  private void giveState() {
    // While the machine repeats entries after a loss, its state lacks reported results.
    boolean behind = applier.applied().index() < reported;
    AppliedState now = machine.savable() && !behind ? applier.state() : null;
    if (now != null) {
      base = now;
      digests.adaptTo(now.state().machine());
    }
    answerTakers(now);
  }

  private void answerTakers(@Nullable AppliedState now) {
    List<Consumer<@Nullable AppliedState>> waiting = new ArrayList<>();
    synchronized (this) {
      waiting.addAll(takers);
      takers.clear();
    }
    waiting.forEach(taker -> taker.accept(now));
  }

  private boolean readLog(long target) {
    long next = applier.applied().index() + 1;
    if (next > target) {
      return false;
    }
    try {
      batch.addAll(log.read(next, target, READ_BYTES_MAX));
      return true;
    } catch (IndexOutOfBoundsException e) {
      return false; // A snapshot has replaced these entries and will be installed next.
    } catch (DamagedEntryException e) {
      synchronized (this) {
        committed = Math.min(committed, next - 1);
      }
      // The core commits the entry again once it is repaired.
      toCore.accept(new Input.Unreadable(e.entry(), true));
      return false;
    }
  }

  /// The request that has ended the machine is not repeated, because it would end it again. The
  /// requests for the state do not wait for a machine that cannot start either.
  private void endFailedRequests() {
    ProgramCalls.Failure failure = calls.takeFailure();
    if (failure == null) {
      return;
    }
    switch (failure.kind()) {
      case START, SNAPSHOT -> answerTakers(null);
      case QUERY -> {
        fatalRead = askedRead;
        String why = "the program has failed at this query: " + failure.reason();
        new Results().settle(askedRead, new Answer.Denied(why, "correct the program or the query"));
      }
      case COMMAND -> {} // The ReplyGate decides whether it is skipped.
    }
  }

  /// Restarts the machine from the last held state, or from the first entry of the log.
  private void startOver() {
    replies.machineLost();
    batch.clear();
    AppliedState from = base;
    if (from == null) {
      machine.restart();
      applier.rewind(EntryId.NONE, new byte[0]);
    } else {
      machine.restore(from.state());
      applier.rewind(from.last(), from.configuration());
    }
  }

  /// Sends results to the loop.
  private final class Results implements WaitingClients {
    /// While more entries wait, results are held for a moment. Clients that are answered one by one
    /// send their next commands one by one, which then share neither a message nor an fsync.
    private void send(Runnable result) {
      boolean isFirst;
      synchronized (AsyncApplier.this) {
        isFirst = held.isEmpty();
        held.add(result);
      }
      if (batch.size() <= 1) {
        release();
      } else if (isFirst) {
        wakeups.soon().execute(this::release);
      }
    }

    private void release() {
      synchronized (AsyncApplier.this) {
        results.addAll(held);
        held.clear();
      }
      wakeups.loop().run();
    }

    @Override
    public void applied(Entry entry, Answer outcome) {
      if (entry.index() <= reported) {
        return; // A replay: the result was sent before.
      }
      reported = entry.index();
      calls.advanced();
      digests.advanced();
      send(() -> {
        applied = entry.id();
        pending.applied(entry, outcome);
      });
    }

    @Override
    public void skippedTo(long index) {
      EntryId reached = applier.applied();
      reported = Math.max(reported, index);
      send(() -> {
        applied = reached.index() > applied.index() ? reached : applied;
        pending.skippedTo(index);
      });
    }

    @Override
    public @Nullable Query query(long ticket) {
      askedRead = ticket;
      return ticket == fatalRead ? null : pending.query(ticket);
    }

    @Override
    public void settle(long ticket, Answer outcome) {
      send(() -> pending.settle(ticket, outcome));
    }
  }
}
