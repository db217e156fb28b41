package io.raftctl.node.snapshot;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftctl.api.RequestId;
import io.raftctl.lab.simulation.disk.SimulatedDisk;
import io.raftctl.node.CommandEnvelope;
import io.raftctl.node.InlineApplier;
import io.raftctl.node.PendingRequests;
import io.raftctl.node.duties.Duties;
import io.raftctl.node.time.NodeClock;
import io.raftctl.node.values.ValueOptions;
import io.raftctl.node.values.ValueStore;
import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.HardState;
import io.raftctl.raft.Input;
import io.raftctl.raft.Message;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.Snapshot;
import io.raftctl.raft.SnapshotWork;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.ConfigurationFormat;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.statemachine.session.SessionCommand;
import io.raftctl.statemachine.session.SessionLimits;
import io.raftctl.statemachine.session.SessionMachine;
import io.raftctl.statemachine.session.SessionTable;
import io.raftctl.storage.DataDirectory;
import io.raftctl.storage.LogOptions;
import io.raftctl.storage.LogStore;
import io.raftctl.storage.snapshot.SnapshotStore;
import io.raftctl.store.KeyValueStore;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.RequestFormat;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/// The store of a node with its snapshots and value files, without a core. Its background work runs
/// when a test asks for it.
final class ValueNode {
  static final ValueOptions OPTIONS = new ValueOptions(8, 1_000, 2_000, Long.MAX_VALUE);

  static final ValueOptions ALL_IN_HEAP = new ValueOptions(1 << 30, 1, 0, 0);

  /// Two reasons to discard the state before a received snapshot is loaded.
  static final ValueOptions SMALL_HEAP = new ValueOptions(8, 1_000, 2_000, 0);

  static final ValueOptions SNAPSHOT_TOO_LONG =
      new ValueOptions(8, 1_000, 2_000, Long.MAX_VALUE, 1);

  private static final NodeId SELF = new NodeId("1");

  final SimulatedDisk disk;
  final KeyValueStore keys = new KeyValueStore();
  final LogStore log;
  final SnapshotStore store;
  final ValueStore values;
  final InlineApplier applier;
  final Snapshots snapshots;
  final List<String> lines = new ArrayList<>();
  final List<Input> inbox = new ArrayList<>();

  private final Deque<Runnable> background = new ArrayDeque<>();
  private final List<Message> sent = new ArrayList<>();

  boolean isLogFull;
  private boolean isWoken;

  /// Starts from the disk.
  ValueNode(SimulatedDisk disk, ValueOptions options) {
    this(disk, options, Long.MAX_VALUE);
  }

  /// @param snapshotBytes as in [NodeStorage]
  ValueNode(SimulatedDisk disk, ValueOptions options, long snapshotBytes) {
    this.disk = disk;
    log = DataDirectory.open(disk, "test", SELF, 7, new LogOptions(2048, Runnable::run));
    store = SnapshotStore.open(disk, "test");
    values =
        new ValueStore(
            store.values(),
            options,
            new ValueStore.Environment(
                background::add, background::add, () -> isWoken = true, () -> {}, lines::add));
    SessionMachine machine = new SessionMachine(keys, new SessionTable(SessionLimits.DEFAULT));
    NodeStorage storage = new NodeStorage(log, store, snapshotBytes);
    applier = new InlineApplier(machine, new PendingRequests(), storage.recover(machine, values));
    var threads =
        new Snapshots.Environment(
            background::add,
            background::add,
            _ -> {},
            sent::addAll,
            inbox::add,
            lines::add,
            new Duties(NodeClock.SYSTEM));
    snapshots = new Snapshots(SELF, storage, machine, values, threads);
  }

  /// A new node whose cluster may write the formats of this version.
  static ValueNode fresh(int formats, ValueOptions options) {
    ValueNode node = new ValueNode(new SimulatedDisk("disk", new SplittableRandom(1)), options);
    node.allow(formats);
    return node;
  }

  static ValueNode fresh() {
    return fresh(FormatVersion.NEWEST, OPTIONS);
  }

  /// A value that differs for each number.
  static Bytes value(int number) {
    return Bytes.of(("value " + number + ";").repeat(12));
  }

  void allow(int formats) {
    Configuration members = Configuration.of(List.of(SELF)).withFormats(formats);
    commit(Entry.Kind.CONFIGURATION, ConfigurationFormat.encode(members));
  }

  void put(String key, int number) {
    apply(Request.Put.of(Bytes.of(key), value(number)));
  }

  void compact() {
    apply(new Request.Compact(space().revision()));
  }

  void apply(Request request) {
    hand(request);
    while (applier.isWaiting() && work()) {
      applier.apply(List.of());
    }
  }

  void applyText(String text) {
    var command = new SessionCommand.Plain(new RequestId(1, index() + 1), text.getBytes(UTF_8));
    commit(Entry.Kind.COMMAND, CommandEnvelope.encode(command));
    pass();
  }

  /// Takes one turn with a committed request, and runs no background work.
  void hand(Request request) {
    applier.apply(List.of(entry(index() + 1, request)));
  }

  private static Entry entry(long index, Request request) {
    var command = new SessionCommand.Plain(new RequestId(1, index), RequestFormat.encode(request));
    return new Entry(new EntryId(1, index), Entry.Kind.COMMAND, CommandEnvelope.encode(command));
  }

  /// Replaces the log by requests that follow the state, and does not apply them.
  void writeLog(Request... requests) {
    log.write(new HardState(1, null), List.of());
    log.sync();
    log.startAfter(applier.applied());
    long last = index();
    for (Request request : requests) {
      log.write(null, List.of(entry(++last, request)));
    }
    log.sync();
  }

  private void commit(Entry.Kind kind, byte[] data) {
    applier.apply(List.of(new Entry(new EntryId(1, index() + 1), kind, data)));
  }

  long index() {
    return applier.applied().index();
  }

  KeySpace space() {
    return (KeySpace) keys.state();
  }

  KeyValue get(String key) {
    return Objects.requireNonNull(space().get(Bytes.of(key)));
  }

  /// Runs all background work, and returns whether there was any.
  boolean work() {
    boolean any = !background.isEmpty();
    while (!background.isEmpty()) {
      background.removeFirst().run();
    }
    return any;
  }

  /// Lets enough ticks pass for all retries but that of a failed snapshot.
  void pass() {
    for (int tick = 0; tick < 50; tick++) {
      values.tick();
      snapshots.saver().tick(isLogFull);
      snapshots.received().tick();
    }
    work();
    endTurn();
  }

  private void endTurn() {
    do {
      isWoken = false;
      snapshots.received().restoreLoaded(applier);
      snapshots.saver().applied(0, () -> false, applier::state);
      work();
    } while (isWoken);
  }

  /// Ends a turn that has applied so many bytes of entries.
  void applied(long entryBytes) {
    work();
    snapshots.saver().applied(entryBytes, () -> false, applier::state);
    work();
  }

  void snapshot() {
    snapshots.saver().want();
    endTurn();
  }

  /// Adds a member after so many further bytes of entries.
  void expectMember(long entryBytes) {
    snapshots.saver().applied(entryBytes, () -> false, applier::state);
    snapshots.carryOut(new SnapshotWork(null, 0, List.of(), List.of(), SnapshotWork.Need.RECENT));
    endTurn();
  }

  CompletableFuture<Void> defragment() {
    CompletableFuture<Void> done = snapshots.saver().defragment();
    work();
    endTurn();
    return done;
  }

  /// The parts of the newest snapshot, as a leader sends them.
  List<Message.WithChunk> send(int chunkBytes) {
    sent.clear();
    if (!newest().isIdentified()) {
      requestPart(0, 0);
    }
    for (long at = 0; at < newest().bytes(); at += chunkBytes) {
      requestPart(at, (int) Math.min(chunkBytes, newest().bytes() - at));
    }
    return sent.stream().map(Message.WithChunk.class::cast).toList();
  }

  private void requestPart(long position, int length) {
    var part = new SnapshotWork.Chunk(SELF, OptionalLong.of(1), newest(), position, length);
    snapshots.carryOut(new SnapshotWork(null, 0, List.of(part), List.of(), SnapshotWork.Need.NONE));
    work();
  }

  /// Stores and installs a snapshot. It runs no background work after the installation.
  void receive(List<Message.WithChunk> parts) {
    snapshots.carryOut(new SnapshotWork(null, 0, List.of(), parts, SnapshotWork.Need.NONE));
    work();
    EntryId last = parts.getFirst().chunk().snapshot().last();
    if (!store.snapshots().isEmpty() && newest().last().equals(last)) {
      snapshots.received().install(last, applier);
      var _ = snapshots.received().settled(last);
    }
  }

  Snapshot newest() {
    return store.snapshots().getLast();
  }

  /// The state with the content of all values.
  byte[] state() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try {
      space().write(bytes);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  List<String> files(String prefix) {
    return disk.contents().stream().filter(name -> name.startsWith(prefix)).toList();
  }

  long valueBytes() {
    return files("values-").stream().mapToLong(name -> disk.contents(name).length).sum();
  }

  /// Changes a byte of this value in its file.
  void corrupt(Bytes value) {
    for (String name : files("values-")) {
      byte[] bytes = disk.contents(name);
      int at = new String(bytes, UTF_8).indexOf(value.text());
      if (at >= 0) {
        bytes[at + 1] ^= 1;
        disk.rot(name, bytes);
      }
    }
  }
}
