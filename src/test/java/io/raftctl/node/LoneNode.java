package io.raftctl.node;

import io.raftctl.api.RequestId;
import io.raftctl.lab.simulation.disk.SimulatedDisk;
import io.raftctl.node.duties.Duties;
import io.raftctl.node.program.ProgramCalls;
import io.raftctl.node.reply.ReplyGate;
import io.raftctl.node.snapshot.NodeStorage;
import io.raftctl.node.snapshot.Snapshots;
import io.raftctl.node.space.MemoryGuard;
import io.raftctl.node.time.NodeClock;
import io.raftctl.node.values.TestValues;
import io.raftctl.raft.Input;
import io.raftctl.raft.Message;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.Raft;
import io.raftctl.raft.RaftConfig;
import io.raftctl.raft.Snapshot;
import io.raftctl.raft.SnapshotWork;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.statemachine.ExternalMachine;
import io.raftctl.statemachine.StateMachine;
import io.raftctl.statemachine.session.SessionCommand;
import io.raftctl.statemachine.session.SessionLimits;
import io.raftctl.statemachine.session.SessionMachine;
import io.raftctl.statemachine.session.SessionTable;
import io.raftctl.storage.DataDirectory;
import io.raftctl.storage.LogOptions;
import io.raftctl.storage.LogStore;
import io.raftctl.storage.snapshot.SnapshotStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.SplittableRandom;

/// The loop of a node that leads a cluster of one, on a simulated disk. The test calls its turns.
final class LoneNode {
  static final NodeId SELF = new NodeId("1");

  final PendingRequests pending = new PendingRequests();
  final List<Answer> answers = new ArrayList<>();

  /// The inputs of the next turn.
  final List<Input> next = new ArrayList<>();

  /// The work that the loop gave to other threads. The test runs it.
  final List<Runnable> background = new ArrayList<>();

  final SessionMachine machine;
  final Applier applier;
  final NodeStorage storage;
  final Snapshots snapshots;
  final NodeLoop loop;

  /// The parts of snapshots that this node has sent.
  private final List<Message> sent = new ArrayList<>();

  LoneNode(StateMachine store, MemoryGuard memory) {
    this(store, memory, LogOptions.SEGMENT_BYTES_DEFAULT);
  }

  /// @param store if it is external, the test also calls the steps of the [AsyncApplier]
  LoneNode(StateMachine store, MemoryGuard memory, int segmentBytes) {
    SplittableRandom random = new SplittableRandom(1);
    SimulatedDisk disk = new SimulatedDisk("disk", random);
    LogStore log =
        DataDirectory.open(disk, "test", SELF, 1, new LogOptions(segmentBytes, Runnable::run));
    RaftConfig config =
        new RaftConfig(
            SELF,
            1,
            List.of(SELF),
            10,
            2,
            RaftConfig.Features.DEFAULT,
            RaftConfig.Limits.DEFAULT,
            FormatVersion.NEWEST,
            null,
            false);
    Raft raft = new Raft(config, log.hardState(), log, List.of(), null, random);
    machine = new SessionMachine(store, new SessionTable(SessionLimits.DEFAULT));
    NodeStorage.Recovered nothing = NodeStorage.Recovered.NOTHING;
    Runnable wake = () -> {};
    applier =
        store instanceof ExternalMachine
            ? new AsyncApplier(
                machine,
                log,
                pending,
                nothing,
                new NodeExecutors.Wakeups(wake, wake, wake, Runnable::run),
                next::add,
                new ReplyGate(0, wake),
                new ProgramCalls(0, Duration.ofMillis(15), wake, new Duties(NodeClock.SYSTEM)))
            : new InlineApplier(machine, pending, nothing);
    storage = new NodeStorage(log, SnapshotStore.open(disk, "test"), Long.MAX_VALUE);
    snapshots =
        new Snapshots(
            SELF,
            storage,
            machine,
            TestValues.of(storage.snapshots()),
            new Snapshots.Environment(
                background::add,
                background::add,
                _ -> {},
                sent::addAll,
                next::add,
                _ -> {},
                new Duties(NodeClock.SYSTEM)));
    Syncer syncer =
        turn -> {
          log.sync();
          next.add(new Input.Synced(turn));
        };
    loop = new NodeLoop(raft, log, syncer, _ -> {}, pending, applier, snapshots, memory);
    while (!raft.leads()) {
      next.add(new Input.Tick());
      turn();
    }
  }

  void turn() {
    List<Input> inputs = List.copyOf(next);
    next.clear();
    var _ = loop.turn(inputs);
  }

  /// Takes turns until all commands are committed.
  void settle() {
    while (!next.isEmpty()) {
      turn();
    }
  }

  private void work(SnapshotWork work) {
    snapshots.carryOut(work);
    while (!background.isEmpty()) {
      background.removeFirst().run();
    }
  }

  /// Takes a snapshot and sends it to a node with the same log, as a leader would.
  void sendSnapshot(LoneNode peer) {
    snapshots.saver().want();
    turn();
    work(SnapshotWork.NONE);
    Snapshot taken = storage.held().getLast();
    SnapshotWork.Chunk whole =
        new SnapshotWork.Chunk(
            SELF, OptionalLong.of(loop.raft().term()), taken, 0, (int) taken.bytes());
    work(new SnapshotWork(null, 0, List.of(whole), List.of(), SnapshotWork.Need.NONE));
    Message.InstallSnapshot chunk = (Message.InstallSnapshot) sent.removeLast();
    peer.work(new SnapshotWork(null, 0, List.of(), List.of(chunk), SnapshotWork.Need.NONE));
  }

  /// Adds a command without a session to the inputs.
  void submit(byte[] command) {
    SessionCommand plain = new SessionCommand.Plain(new RequestId(7, 1), command);
    next.add(pending.open(new NodeRequest.Submit(plain), 1_000, answers::add));
  }
}
