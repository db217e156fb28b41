package io.raftctl.node.snapshot;

import io.raftctl.api.NodeLog;
import io.raftctl.health.Duty;
import io.raftctl.node.duties.Duties;
import io.raftctl.node.duties.DutyState;
import io.raftctl.node.values.ValueStore;
import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.Input;
import io.raftctl.raft.Message;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.Snapshot;
import io.raftctl.raft.SnapshotChunk;
import io.raftctl.raft.SnapshotWork;
import io.raftctl.statemachine.session.SessionMachine;
import io.raftctl.storage.NoRoomException;
import io.raftctl.storage.StorageException;
import io.raftctl.storage.snapshot.SnapshotDamagedException;
import io.raftctl.storage.snapshot.SnapshotReceiver;
import io.raftctl.storage.snapshot.SnapshotStore;
import io.raftctl.storage.values.CorruptValueException;
import io.raftctl.transport.Transport;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/// Transfers snapshots outside the loop: reads chunks for peers, and stores chunks from a leader.
/// [SnapshotSaver] writes the node's own snapshots, and [IncomingLoader] loads those of others.
///
/// The loop's thread calls the methods except [#close], the executors do the work, and the results
/// go to the inbox. **No failure of a transfer stops the node.** If a snapshot cannot be received,
/// because the disk is full or faulty, the log stays as it was, and the node tries again. The
/// operator gets one line about it.
///
/// A snapshot from a leader is verified and synced before the core learns of it. So its
/// installation is one step between two turns, and an earlier failure changes nothing.
public final class Snapshots {
  /// The interfaces to threads, network and loop.
  ///
  /// @param saving writes snapshots, one after another
  /// @param moving handles chunks, one after another; never waits for `saving`
  /// @param loading loads a snapshot while it arrives. If the load has not begun by the last chunk,
  ///   `moving` runs it
  /// @param inbox takes inputs for the core, from any thread
  /// @param log takes lines for the operator, from any thread
  public record Environment(
      JobQueue saving,
      JobQueue moving,
      Executor loading,
      Transport transport,
      Consumer<Input> inbox,
      NodeLog log,
      Duties duties) {
    public Environment(
        Executor saving,
        Executor moving,
        Executor loading,
        Transport transport,
        Consumer<Input> inbox,
        NodeLog log,
        Duties duties) {
      this(new JobQueue(saving), new JobQueue(moving), loading, transport, inbox, log, duties);
    }
  }

  private final NodeId self;
  private final NodeStorage storage;
  private final SnapshotStore store;
  private final ValueStore values;
  private final SnapshotSaver saver;
  private final ReceivedStates received;
  private final IncomingLoader loader;
  private final Environment environment;
  private final DutyState following;

  /// Peers that got a whole snapshot. If one starts from the beginning again, it may have found the
  /// snapshot damaged.
  private final Set<NodeId> served = new ConcurrentSkipListSet<>();

  /// The last snapshot whose transfer to or from each peer was logged. Repeated chunks log nothing.
  private final Map<NodeId, Snapshot> announced = new ConcurrentSkipListMap<>();

  private volatile boolean closed;
  private volatile String reported = "";

  public Snapshots(
      NodeId self,
      NodeStorage storage,
      SessionMachine machine,
      ValueStore values,
      Environment environment) {
    this.self = self;
    this.storage = storage;
    this.store = storage.snapshots();
    this.values = values;
    this.environment = environment;
    this.following = environment.duties.add(Duty.FOLLOW);
    this.saver =
        new SnapshotSaver(
            storage,
            values,
            values.options().hasFiles() ? machine.store() : null,
            environment,
            this::report);
    this.received = new ReceivedStates(store, machine, values, saver, environment.moving);
    this.loader =
        new IncomingLoader(
            store.receiver(), machine, values, environment.loading, received::isLoadDeferred);
    store.keepWhile(received::needsFile);
  }

  public SnapshotSaver saver() {
    return saver;
  }

  public ReceivedStates received() {
    return received;
  }

  public IncomingLoader loader() {
    return loader;
  }

  public ValueStore values() {
    return values;
  }

  /// Does the work that a turn requested, in the background.
  public void carryOut(SnapshotWork work) {
    switch (work.need()) {
      case NONE -> {}
      case RECENT -> saver.wantRecent();
      case CURRENT -> saver.want();
    }
    for (SnapshotWork.Chunk chunk : work.send()) {
      environment.moving.execute(() -> send(chunk));
    }
    for (Message.WithChunk message : work.receive()) {
      environment.moving.execute(() -> receiving(message, () -> receive(message)));
    }
  }

  /// The node has committed further entries, so it needs no snapshot from a peer any more.
  public void advanced() {
    following.succeeded();
  }

  /// Prevents further snapshots, and interrupts the one that is being written: it may be large, and
  /// the node need not wait for it, because the log still has everything.
  public void close() {
    closed = true;
    store.interruptSave();
  }

  private void send(SnapshotWork.Chunk chunk) {
    Snapshot snapshot = chunk.snapshot();
    try {
      if (snapshot.isIdentified()) {
        sendPart(chunk);
      } else if (store.snapshots().contains(snapshot)) {
        store.identify(snapshot);
        reportHeld();
      }
    } catch (CorruptValueException e) {
      // The value is repaired if the store still has it. Otherwise the next checkpoint lacks it.
      values.corrupt().found(e);
      saver.wantCheckpoint();
      store.forgetIdentity(snapshot);
      reportHeld();
    } catch (SnapshotDamagedException e) {
      replaceDamaged(snapshot, e);
    } catch (IOException e) {
      // The snapshot was removed meanwhile, or the disk is faulty: the core chooses another one or
      // asks again.
      reportHeld();
    }
  }

  private void sendPart(SnapshotWork.Chunk chunk) throws IOException {
    Snapshot snapshot = chunk.snapshot();
    if (chunk.position() == 0 && served.remove(chunk.to())) {
      store.verify(snapshot);
    }
    byte[] data = store.read(snapshot, chunk.position(), chunk.length());
    announce("sending %s to node %s", snapshot, chunk.to());
    environment.transport.send(List.of(chunk.message(self, data, Entry.checksum(data))));
    if (chunk.position() + chunk.length() == snapshot.bytes()) {
      served.add(chunk.to());
    }
  }

  private void replaceDamaged(Snapshot snapshot, SnapshotDamagedException cause) {
    report("a snapshot is corrupt: " + cause.getMessage() + "; a new one will be taken");
    try {
      store.setAside(snapshot);
    } catch (IOException e) {
      report("the corrupt snapshot cannot be renamed: " + e.getMessage());
    }
    saver.want();
    reportHeld();
  }

  private void receive(Message.WithChunk message) throws IOException {
    NodeId from = message.from();
    SnapshotChunk chunk = message.chunk();
    Snapshot snapshot = chunk.snapshot();
    if (!chunk.isIntact()) {
      report("a chunk of a snapshot from node " + from + " is corrupt; it is sent again");
      return;
    }
    if (store.receiver().has(snapshot) && !received.needsAgain(snapshot.last())) {
      reportReceived(from, snapshot.last());
      return;
    }
    announce("receiving %s from node %s", snapshot, from);
    long term =
        message instanceof Message.WithTerm ofLeader ? ofLeader.term() : SnapshotReceiver.REQUESTED;
    long stored = store.receiver().receive(term, snapshot, chunk.position(), chunk.data());
    if (stored == snapshot.bytes()) {
      loader.sync();
      then(message, () -> load(message));
    } else if (stored >= 0) {
      reportStored(from, snapshot, stored);
      loader.begin(snapshot);
    }
  }

  private void load(Message.WithChunk last) throws IOException {
    Snapshot snapshot = last.chunk().snapshot();
    LoadedSnapshot loaded = loader.finish(snapshot);
    then(last, () -> publish(last.from(), snapshot, loaded));
  }

  private void then(Message.WithChunk message, JobQueue.Step step) {
    environment.moving.continueWith(() -> receiving(message, step));
  }

  private void receiving(Message.WithChunk message, JobQueue.Step step) {
    NodeId from = message.from();
    try {
      step.run();
    } catch (SnapshotDamagedException e) {
      report("a snapshot from node " + from + " is corrupt: " + e.getMessage());
      reportStored(from, message.chunk().snapshot(), 0);
    } catch (IOException | StorageException e) {
      String problem = "cannot store a snapshot from node " + from + ": " + e.getMessage();
      report(problem);
      following.failed("it " + problem);
      if (e instanceof NoRoomException) {
        received.noRoomFor(message.chunk());
        storage.log().removeSpares(); // The leader sends the chunk again.
      }
    }
  }

  private void publish(NodeId from, Snapshot snapshot, LoadedSnapshot loaded) throws IOException {
    loader.publish(loaded);
    received.add(snapshot.last(), loaded);
    store.removeOld();
    if (loaded.state() != null) { // Otherwise its values still need their space.
      saver.reserveFor(snapshot);
    }
    report(environment.log, "received " + name(snapshot) + " from node " + from);
    reportReceived(from, snapshot.last());
    reportHeld();
  }

  private void reportReceived(NodeId leader, EntryId last) {
    following.succeeded();
    environment.inbox.accept(new Input.SnapshotReceived(leader, last, received.members(last)));
  }

  private void reportStored(NodeId from, Snapshot snapshot, long stored) {
    environment.inbox.accept(new Input.ChunkStored(from, snapshot.last(), stored));
  }

  private void reportHeld() {
    environment.inbox.accept(new Input.SnapshotsHeld(store.snapshots()));
  }

  /// @param line has places for the snapshot and the peer
  private void announce(String line, Snapshot snapshot, NodeId peer) {
    if (!snapshot.equals(announced.put(peer, snapshot))) {
      report(environment.log, line.formatted(name(snapshot), peer));
    }
  }

  private static String name(Snapshot snapshot) {
    return "the snapshot at " + snapshot.last().index() + " (" + snapshot.bytes() + " bytes)";
  }

  private void report(String problem) {
    report(environment.log::warn, problem);
  }

  /// Reports a line once, even if it occurs several times in a row.
  private void report(Consumer<String> log, String line) {
    if (!closed && !line.equals(reported)) {
      reported = line;
      log.accept(line);
    }
  }
}
