package io.raftctl.node.snapshot;

import io.raftctl.node.Applier;
import io.raftctl.node.values.ValueLoader;
import io.raftctl.node.values.ValueStore;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.Input;
import io.raftctl.raft.SnapshotChunk;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.ConfigurationFormat;
import io.raftctl.statemachine.StoreMachine;
import io.raftctl.statemachine.session.SessionMachine;
import io.raftctl.storage.NoRoomException;
import io.raftctl.storage.StorageException;
import io.raftctl.storage.snapshot.SnapshotStore;
import java.io.IOException;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Hands the states of received snapshots to the applier.
///
/// A snapshot is usually loaded while it arrives ([IncomingLoader]). If the node's own state is
/// large, both might not fit into the heap. Then the snapshot is only verified at first. When the
/// core installs it, the applier discards the old state, and waits until the new one is loaded. The
/// files of the old state are removed before that, because the new values need their space.
///
/// A node also **abandons** its state, and waits for a snapshot, in three cases. Its next command
/// may need a corrupt value that its peers have compacted; its files then stay until the snapshot
/// is there. The values of an installed snapshot may not fit for a while; a later one may be
/// smaller. Or a newer snapshot has not fit beside the state for a while; then the files make room
/// for it.
public final class ReceivedStates {
  /// After a full disk: 0.75 s with the default heartbeat interval of 75 ms, which has 5 ticks.
  private static final int RETRY_TICKS = 50;

  /// After this many loads in a row that have found no space, the node asks for another snapshot.
  private static final int RETRIES_MAX = 40;

  private final SnapshotStore store;
  private final SessionMachine machine;
  private final ValueStore values;
  private final SnapshotSaver saver;
  private final Executor moving;

  /// The snapshots that are not installed yet, by the index of their last entry.
  private final ConcurrentNavigableMap<Long, LoadedSnapshot> received =
      new ConcurrentSkipListMap<>();

  /// The states that were loaded after their installation.
  private final Queue<LoadedSnapshot> loadedLate = new ConcurrentLinkedQueue<>();

  /// The installed snapshot for which the applier waits, or null. Changed by the loop's thread.
  private volatile @Nullable EntryId awaited;

  private volatile boolean isRetryDue;
  private long ticks;
  private int retries;

  /// The last applied entry of a state that needs a lost value; negative if there is none.
  private final AtomicLong stuckAfter = new AtomicLong(-1);

  private final RefusedChunks refused = new RefusedChunks();

  private volatile boolean isAbandoned;

  /// The number of complete snapshots so far.
  private final AtomicLong arrivals = new AtomicLong();

  ReceivedStates(
      SnapshotStore store,
      SessionMachine machine,
      ValueStore values,
      SnapshotSaver saver,
      Executor moving) {
    this.store = store;
    this.machine = machine;
    this.values = values;
    this.saver = saver;
    this.moving = moving;
  }

  /// Whether the next snapshot has to wait for its installation before it is loaded.
  boolean isLoadDeferred() {
    StoreMachine keys = machine.store();
    return awaited != null
        || (keys != null && keys.heapBytes() > values.options().oldStateBytesMax());
  }

  /// Whether the file of a snapshot may still be loaded. Any thread may call this: a snapshot is
  /// awaited before it leaves `received`.
  boolean needsFile(EntryId last) {
    LoadedSnapshot known = received.get(last.index());
    return (known != null && known.state() == null) || last.equals(awaited);
  }

  /// Keeps a snapshot until it is installed. The thread that receives calls this.
  void add(EntryId last, LoadedSnapshot loaded) {
    received.put(last.index(), loaded);
    arrivals.incrementAndGet();
  }

  /// Whether a snapshot has to be received and loaded even if the disk has it.
  boolean needsAgain(EntryId last) {
    return isAbandoned && !received.containsKey(last.index());
  }

  /// Requests a snapshot, unless the node gets past this entry meanwhile. Any thread may call this.
  public void replaceState(long appliedIndex) {
    stuckAfter.set(appliedIndex);
    values.wakeLoop();
  }

  /// The thread that receives calls this if the disk is full.
  void noRoomFor(SnapshotChunk chunk) {
    refused.add(chunk);
  }

  /// Called before each turn.
  ///
  /// @return the input for the core if the state is abandoned now; otherwise null
  public Input.@Nullable StateLost abandonStateIfDue(Applier applier) {
    if (isRetryDue && retries >= RETRIES_MAX && received.isEmpty()) {
      isRetryDue = false;
      awaited = null;
      isAbandoned = true;
      return new Input.StateLost(false);
    }
    if (stuckAfter.get() < 0 && refused.isEmpty()) {
      return null;
    }
    long arrived = arrivals.get();
    long applied = applier.applied().index();
    boolean isStuck = stuckAfter.getAndSet(-1) == applied && applier.isWaiting() && !isAbandoned;
    boolean isInTheWay = isInTheWay(refused.takeOverdue(ticks), applied);
    if (!(isStuck || isInTheWay) || awaited != null || !received.isEmpty()) {
      return null;
    }
    isAbandoned = true;
    if (isInTheWay) {
      applier.discardState();
      saver.removeDiscardedState(() -> arrivals.get() == arrived ? Long.MAX_VALUE : 0, () -> {});
      refused.restartWait(ticks);
    } else {
      applier.awaitSnapshot();
    }
    return new Input.StateLost(isInTheWay);
  }

  private boolean isInTheWay(@Nullable SnapshotChunk chunk, long applied) {
    return chunk != null
        && chunk.snapshot().last().index() > applied
        && saver.isStateInTheWay(chunk.snapshot().bytes() - chunk.position());
  }

  /// The members by a received snapshot; null if it names none, or is installed already.
  @Nullable Configuration members(EntryId last) {
    LoadedSnapshot known = received.get(last.index());
    return known == null || known.configuration().length == 0
        ? null
        : ConfigurationFormat.decode(known.configuration());
  }

  /// Replaces the applier's state by that of a received snapshot, now or after it is loaded.
  public void install(EntryId last, Applier applier) {
    LoadedSnapshot known = received.get(last.index());
    if (known == null) {
      throw new AssertionError("no snapshot up to " + last + " was received");
    }
    EntryId earlier = awaited;
    if (earlier != null && earlier.index() >= last.index()) {
      return;
    }
    if (known.state() != null) {
      awaited = null;
      applier.restore(known.state());
    } else if (last.index() > applier.applied().index() || isAbandoned) {
      awaited = last;
      retries = 0;
      applier.discardState();
      saver.removeDiscardedState(last::index, this::loadAwaited);
    }
    isAbandoned = false;
  }

  private void loadAwaited() {
    EntryId last = awaited;
    if (last == null) {
      return;
    }
    ValueLoader loader = new ValueLoader(values);
    try {
      loadedLate.add(store.reload(last, reader -> LoadedSnapshot.load(reader, machine, loader)));
      values.wakeLoop();
    } catch (NoRoomException e) {
      loader.discard();
      isRetryDue = true;
    } catch (IOException e) {
      throw StorageException.failed(e); // The node has no state, and its next start gets one.
    }
  }

  /// Gives the applier the state for which it waits, if that is loaded by now.
  public void restoreLoaded(Applier applier) {
    for (LoadedSnapshot late = loadedLate.poll(); late != null; late = loadedLate.poll()) {
      if (late.state() != null && late.state().last().equals(awaited)) {
        awaited = null;
        applier.restore(late.state());
      }
      release(late);
    }
  }

  /// Whether the node has no state, because the disk is too full for the values of a snapshot.
  public boolean lacksRoom() {
    return isRetryDue;
  }

  public void tick() {
    if (++ticks % RETRY_TICKS == 0 && isRetryDue) {
      isRetryDue = false;
      retries++;
      moving.execute(this::loadAwaited);
    }
  }

  /// Forgets received states up to `last`: they are installed or not needed.
  ///
  /// @return the received state up to `last`; null if there is none
  public @Nullable AppliedState settled(EntryId last) {
    LoadedSnapshot known = received.get(last.index());
    Map<Long, LoadedSnapshot> older = received.headMap(last.index(), true);
    older.values().forEach(this::release);
    older.clear();
    return known == null ? null : known.state();
  }

  private void release(LoadedSnapshot ended) {
    ended.loader().release();
    if (ended.loader().hasCopied()) {
      saver.wantCheckpoint();
    }
  }
}
