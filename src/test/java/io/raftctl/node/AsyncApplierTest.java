package io.raftctl.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.api.RequestId;
import io.raftctl.node.duties.Duties;
import io.raftctl.node.program.ProgramCalls;
import io.raftctl.node.reply.ReplyGate;
import io.raftctl.node.reply.ReplyMark;
import io.raftctl.node.snapshot.AppliedState;
import io.raftctl.node.snapshot.NodeStorage;
import io.raftctl.node.space.Memory;
import io.raftctl.node.space.MemoryGuard;
import io.raftctl.node.time.NodeClock;
import io.raftctl.raft.Effects;
import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.HardState;
import io.raftctl.raft.Input;
import io.raftctl.raft.NodeId;
import io.raftctl.statemachine.ExternalMachine;
import io.raftctl.statemachine.MachineLostException;
import io.raftctl.statemachine.Reply;
import io.raftctl.statemachine.session.SessionCommand;
import io.raftctl.statemachine.session.SessionLimits;
import io.raftctl.statemachine.session.SessionMachine;
import io.raftctl.statemachine.session.SessionTable;
import io.raftctl.storage.DataDirectory;
import io.raftctl.storage.FileDisk;
import io.raftctl.storage.LogOptions;
import io.raftctl.storage.LogStore;
import io.raftctl.store.KeyValueStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AsyncApplierTest {
  /// A store that can lose its state at the next command.
  private static final class Forgetful implements ExternalMachine {
    private KeyValueStore store = new KeyValueStore();
    private final List<Long> ran = new ArrayList<>();
    private int statesMade;
    private boolean lose;
    private Runnable start = () -> {};
    private Runnable beforeQuery = () -> {};

    @Override
    public boolean savable() {
      return true;
    }

    @Override
    public void termBegins(long term) {}

    @Override
    public void idle() {}

    @Override
    public Duration replyTimeout() {
      return Duration.ZERO;
    }

    @Override
    public void discardState() {}

    @Override
    public void close() {}

    @Override
    public void awaitReady() {
      start.run();
    }

    @Override
    public Reply apply(long index, byte[] command) {
      if (lose) {
        lose = false;
        store = new KeyValueStore();
        throw new MachineLostException("lost");
      }
      ran.add(index);
      return store.apply(index, command);
    }

    @Override
    public Reply query(byte[] command) {
      beforeQuery.run();
      return store.query(command);
    }

    @Override
    public State state() {
      statesMade++;
      return store.state();
    }

    @Override
    public State read(InputStream written) throws IOException {
      return store.read(written);
    }

    @Override
    public void restore(State state) {
      store.restore(state);
    }
  }

  private static final int SEGMENT_BYTES = 5120;

  @TempDir Path folder;
  private final Forgetful machine = new Forgetful();
  private final PendingRequests pending = new PendingRequests();
  private final List<Answer> answers = new ArrayList<>();
  private final List<Input> toCore = new ArrayList<>();
  private int workCalls;
  private int turnCalls;
  private Executor soon = Runnable::run;

  private static Entry incr(long index) {
    SessionCommand command =
        new SessionCommand.Plain(new RequestId(1, index), "incr n".getBytes(UTF_8));
    return new Entry(new EntryId(1, index), Entry.Kind.COMMAND, CommandEnvelope.encode(command));
  }

  private static Entry entry(long index, ReplyMark mark) {
    byte[] data = CommandEnvelope.encode(mark.command());
    return new Entry(new EntryId(mark.term(), index), Entry.Kind.COMMAND, data);
  }

  private LogStore openLog(FileDisk disk) {
    LogOptions options = new LogOptions(LogOptions.SEGMENT_BYTES_DEFAULT, Runnable::run);
    return DataDirectory.open(disk, "test", new NodeId("1"), 7, options);
  }

  private AsyncApplier applier(LogStore log, long ticksMax) {
    return new AsyncApplier(
        new SessionMachine(machine, new SessionTable(SessionLimits.DEFAULT)),
        log,
        pending,
        NodeStorage.Recovered.NOTHING,
        new NodeExecutors.Wakeups(
            () -> {}, () -> turnCalls++, () -> workCalls++, task -> soon.execute(task)),
        toCore::add,
        new ReplyGate(ticksMax, () -> {}),
        new ProgramCalls(ticksMax, Duration.ofMillis(15), () -> {}, new Duties(NodeClock.SYSTEM)));
  }

  @Test
  void replayReportsNoResultAgain() {
    FileDisk disk = FileDisk.open(folder.resolve("data"));
    try (disk;
        LogStore log = openLog(disk)) {
      List<Entry> entries = List.of(incr(1), incr(2), incr(3));
      log.write(new HardState(1, null), entries);
      AsyncApplier applier = applier(log, 0);
      applier.apply(entries.subList(0, 2));
      assertThat(workCalls).isEqualTo(1);
      assertThat(applier.applied()).isEqualTo(EntryId.NONE);

      work(applier);
      assertThat(turnCalls).isEqualTo(2);
      assertThat(applier.applied()).as("before the loop's turn").isEqualTo(EntryId.NONE);
      applier.apply(List.of());
      assertThat(applier.applied()).isEqualTo(new EntryId(1, 2));

      machine.lose = true;
      applier.apply(entries.subList(2, 3));
      work(applier);
      applier.apply(List.of());
      assertThat(applier.applied()).isEqualTo(new EntryId(1, 3));
      assertThat(turnCalls).as("a replay reports no result").isEqualTo(3);
      assertThat(machine.ran).containsExactly(1L, 2L, 1L, 2L, 3L);
      assertThat(machine.query("get n".getBytes(UTF_8))).isEqualTo(Reply.ok("3"));

      applier.state(state -> answers.add(new Answer.Done(state.last(), Reply.ok(""))));
      work(applier);
      assertThat(answers).containsExactly(new Answer.Done(new EntryId(1, 3), Reply.ok("")));
      machine.lose = true;
      log.write(null, List.of(incr(4)));
      applier.apply(List.of(incr(4)));
      work(applier);
      assertThat(machine.ran).as("without the entries before its last state").endsWith(3L, 4L);
      assertThat(machine.query("get n".getBytes(UTF_8))).isEqualTo(Reply.ok("4"));

      machine.lose = true;
      log.write(null, List.of(incr(5)));
      applier.apply(List.of(incr(5)));
      work(applier);
      assertThat(machine.ran).as("all entries after its last state").endsWith(3L, 4L, 4L, 5L);
      assertThat(machine.query("get n".getBytes(UTF_8))).isEqualTo(Reply.ok("5"));
      assertThat(toCore).as("nothing is damaged").isEmpty();
    }
  }

  @Test
  void resultsAreHeldWhileMoreEntriesWaitButNotForever() {
    FileDisk disk = FileDisk.open(folder.resolve("data"));
    try (disk;
        LogStore log = openLog(disk)) {
      List<Runnable> timers = new ArrayList<>();
      soon = timers::add;
      List<Entry> entries = List.of(incr(1), incr(2), incr(3), incr(4));
      log.write(new HardState(1, null), entries);
      AsyncApplier applier = applier(log, 0);
      applier.apply(entries);

      while (machine.ran.size() < 2) {
        assertThat(applier.step()).isTrue();
      }
      applier.apply(List.of());
      assertThat(applier.applied()).isEqualTo(EntryId.NONE);

      assertThat(timers).hasSize(1);
      timers.removeFirst().run();
      applier.apply(List.of());
      assertThat(applier.applied()).isEqualTo(new EntryId(1, 2));

      work(applier);
      applier.apply(List.of());
      assertThat(applier.applied()).as("without a timer").isEqualTo(new EntryId(1, 4));
      assertThat(turnCalls).isEqualTo(2);
    }
  }

  /// The simulator leaves a step with an exception if the program hangs, and repeats the step.
  @Test
  void entryIsAppliedOnceIfTheReadAfterItEndsTheStep() {
    FileDisk disk = FileDisk.open(folder.resolve("data"));
    try (disk;
        LogStore log = openLog(disk)) {
      List<Entry> entries = List.of(incr(1), incr(2));
      log.write(new HardState(1, null), entries);
      AsyncApplier applier = applier(log, 0);
      var read =
          new NodeRequest.Read("get n".getBytes(UTF_8), Input.Consistency.LINEARIZABLE, () -> {});
      long ticket = pending.open(read, 100, answers::add).ticket();
      applier.apply(entries);
      applier.readable(List.of(new Effects.ReadIndex(ticket, 1)));
      machine.beforeQuery =
          () -> {
            throw new IllegalStateException("hangs");
          };
      assertThatThrownBy(() -> work(applier)).hasMessage("hangs");

      machine.beforeQuery = () -> {};
      work(applier);
      applier.apply(List.of());

      assertThat(machine.ran).containsExactly(1L, 2L);
      assertThat(answers).containsExactly(new Answer.Done(new EntryId(1, 1), Reply.ok("1")));
    }
  }

  /// The node restores a snapshot from before the command, while the reply to the command is held
  /// back.
  @Test
  void olderSnapshotDoesNotDiscardALaterCommand() {
    FileDisk disk = FileDisk.open(folder.resolve("data"));
    try (disk;
        LogStore log = openLog(disk)) {
      List<Entry> entries =
          List.of(
              entry(1, new ReplyMark(ReplyMark.Kind.SETTLED, 1, 0)),
              incr(2),
              new Entry(new EntryId(2, 3), Entry.Kind.NO_OP, new byte[0]));
      log.write(new HardState(2, null), entries);
      AsyncApplier applier = applier(log, 200);
      List<AppliedState> states = new ArrayList<>();
      applier.apply(entries.subList(0, 1));
      applier.state(states::add);
      work(applier);

      applier.leads(2);
      applier.apply(entries.subList(1, 2));
      work(applier);
      applier.restore(states.getFirst());
      work(applier);
      applier.apply(entries.subList(2, 3));
      work(applier);
      applier.apply(List.of());
      assertThat(applier.applied()).isEqualTo(new EntryId(2, 3));
      assertThat(machine.ran).containsExactly(2L);
    }
  }

  @Test
  void olderSnapshotDoesNotReplaceANewerState() {
    FileDisk disk = FileDisk.open(folder.resolve("data"));
    try (disk;
        LogStore log = openLog(disk)) {
      List<Entry> entries = List.of(incr(1), incr(2), incr(3));
      log.write(new HardState(1, null), entries);
      AsyncApplier applier = applier(log, 0);
      List<AppliedState> states = new ArrayList<>();
      for (Entry entry : entries.subList(0, 2)) {
        applier.apply(List.of(entry));
        work(applier);
        applier.state(states::add);
        work(applier);
      }
      applier.restore(states.getFirst());
      work(applier);

      machine.lose = true;
      applier.apply(entries.subList(2, 3));
      work(applier);
      assertThat(machine.ran).containsExactly(1L, 2L, 3L);
    }
  }

  /// As if several clients had asked for a backup while the program made its last snapshot. If all
  /// nodes stop at once, no leader settles the last command.
  @Test
  void followerGivesItsStateWhileACommandWaitsForAMark() {
    FileDisk disk = FileDisk.open(folder.resolve("data"));
    try (disk;
        LogStore log = openLog(disk)) {
      List<Entry> entries = List.of(entry(1, new ReplyMark(ReplyMark.Kind.SETTLED, 1, 0)), incr(2));
      log.write(new HardState(1, null), entries);
      AsyncApplier applier = applier(log, 200);
      List<AppliedState> states = new ArrayList<>();

      applier.apply(entries);
      applier.state(states::add);
      work(applier);

      assertThat(states).extracting(AppliedState::last).containsExactly(new EntryId(1, 1));
      assertThat(machine.ran).isEmpty();
    }
  }

  @Test
  void oneStateAnswersAllRequests() {
    FileDisk disk = FileDisk.open(folder.resolve("data"));
    try (disk;
        LogStore log = openLog(disk)) {
      AsyncApplier applier = applier(log, 0);
      List<AppliedState> states = new ArrayList<>();
      applier.state(states::add);
      applier.state(states::add);
      work(applier);
      assertThat(states).hasSize(2);
      assertThat(machine.statesMade).isOne();
    }
  }

  /// A client that gets no backup in time asks again and again.
  @Test
  void entriesAreAppliedBetweenTwoStates() {
    FileDisk disk = FileDisk.open(folder.resolve("data"));
    try (disk;
        LogStore log = openLog(disk)) {
      log.write(new HardState(1, null), List.of(incr(1)));
      AsyncApplier applier = applier(log, 0);
      List<AppliedState> states = new ArrayList<>();
      applier.state(_ -> {
        applier.apply(List.of(incr(1)));
        applier.state(states::add);
      });
      work(applier);
      assertThat(states).extracting(AppliedState::last).containsExactly(new EntryId(1, 1));
    }
  }

  /// The log has all entries of the snapshots when they arrive, so they are not installed. Then it
  /// deletes those of the older one.
  @Test
  void machineDoesNotNeedTheEntriesOfReceivedSnapshots() {
    LoneNode peer = new LoneNode(new KeyValueStore(), ampleMemory(), SEGMENT_BYTES);
    LoneNode node = new LoneNode(machine, ampleMemory(), SEGMENT_BYTES);
    String value = "x".repeat(SEGMENT_BYTES / 2);
    for (int snapshot = 1; snapshot <= 2; snapshot++) {
      for (LoneNode each : List.of(peer, node)) {
        for (int key = 1; key <= 3; key++) {
          each.submit(("put k" + key + " " + value).getBytes(UTF_8));
          each.settle();
        }
      }
      peer.sendSnapshot(node);
      node.settle();
    }
    assertThat(node.storage.log().terms().firstIndex()).isGreaterThan(1);
    assertThat(node.applier.applied()).isEqualTo(EntryId.NONE);

    node.submit("put k4 v".getBytes(UTF_8));
    node.settle();
    work((AsyncApplier) node.applier);
    node.turn();
    assertThat(node.applier.applied()).isEqualTo(node.loop.raft().last());
    assertThat(machine.query("get k3".getBytes(UTF_8))).isEqualTo(Reply.ok(value));
  }

  private static MemoryGuard ampleMemory() {
    return new MemoryGuard(new Memory(1000, () -> 0), () -> 0, _ -> false);
  }

  @Test
  void timeoutOfACommandExcludesTheStartOfTheMachine() {
    FileDisk disk = FileDisk.open(folder.resolve("data"));
    try (disk;
        LogStore log = openLog(disk)) {
      List<Entry> entries =
          List.of(entry(1, new ReplyMark(ReplyMark.Kind.SETTLED, 1, 0)), incr(2), incr(3));
      log.write(new HardState(1, null), entries);
      AsyncApplier applier = applier(log, 200);
      applier.leads(1);
      machine.start =
          () -> {
            for (int tick = 0; tick < 1000; tick++) {
              pending.tick();
            }
            applier.apply(List.of());
          };
      applier.apply(entries);
      work(applier);
      applier.apply(List.of());
      assertThat(applier.applied()).isEqualTo(new EntryId(1, 3));
      assertThat(machine.ran).containsExactly(2L, 3L);
    }
  }

  private static void work(AsyncApplier applier) {
    while (applier.step()) {
      // Runs until nothing is left to do.
    }
  }
}
