package io.raftctl.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.api.RequestId;
import io.raftctl.node.snapshot.NodeStorage;
import io.raftctl.raft.Effects;
import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.Input.Consistency;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.ConfigurationFormat;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.raft.members.OmittedConfiguration;
import io.raftctl.statemachine.Reply;
import io.raftctl.statemachine.StoreMachine;
import io.raftctl.statemachine.Values;
import io.raftctl.statemachine.session.LogPosition;
import io.raftctl.statemachine.session.RequestHeader;
import io.raftctl.statemachine.session.RequestState;
import io.raftctl.statemachine.session.SessionCommand;
import io.raftctl.statemachine.session.SessionLimits;
import io.raftctl.statemachine.session.SessionMachine;
import io.raftctl.statemachine.session.SessionTable;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class InlineApplierTest {
  /// Records all commands, and answers a read with all of them.
  private static final class RecordingMachine implements StoreMachine {
    private final List<String> lines = new ArrayList<>();

    @Override
    public Reply apply(long index, byte[] command) {
      lines.add(index + " " + new String(command, UTF_8));
      return Reply.ok(lines.getLast());
    }

    @Override
    public boolean prepare(byte[] command) {
      return true;
    }

    @Override
    public @Nullable String reasonToRefuse(byte[] command) {
      return null;
    }

    @Override
    public boolean frees(byte[] command) {
      return false;
    }

    @Override
    public boolean isWaiting() {
      return false;
    }

    @Override
    public void keepValuesIn(Values values) {}

    @Override
    public long heapBytes() {
      return 0;
    }

    @Override
    public void discardState() {
      throw new AssertionError("it has no state");
    }

    @Override
    public int quotaPermille() {
      return 0;
    }

    @Override
    public void beginRestored(long revision) {}

    @Override
    public void beginRevisions() {
      lines.add("revisions");
    }

    @Override
    public Reply query(byte[] command) {
      return Reply.ok(String.join(", ", lines));
    }

    @Override
    public State state() {
      List<String> now = List.copyOf(lines);
      return target -> target.write(String.join("\n", now).getBytes(UTF_8));
    }

    @Override
    public State read(InputStream written) throws IOException {
      byte[] bytes = written.readAllBytes();
      return target -> target.write(bytes);
    }

    @Override
    public void restore(State state) {
      try {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        state.write(text);
        lines.clear();
        text.toString(UTF_8).lines().forEach(lines::add);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private final RecordingMachine machine = new RecordingMachine();
  private final PendingRequests pending = new PendingRequests();
  private final InlineApplier applier =
      new InlineApplier(
          new SessionMachine(machine, new SessionTable(SessionLimits.DEFAULT)),
          pending,
          NodeStorage.Recovered.NOTHING);
  private final List<Answer> answers = new ArrayList<>();

  private static final RequestId REQUEST = new RequestId(7, 1);

  private static EntryId at(long index, long term) {
    return new EntryId(term, index);
  }

  private static Entry command(EntryId id, String text) {
    return entry(id, new SessionCommand.Plain(REQUEST, text.getBytes(UTF_8)));
  }

  private static Entry once(EntryId id, String text) {
    return entry(
        id, new SessionCommand.Once(RequestHeader.first(REQUEST, 0), text.getBytes(UTF_8)));
  }

  private static Entry entry(EntryId id, SessionCommand command) {
    return new Entry(id, Entry.Kind.COMMAND, CommandEnvelope.encode(command));
  }

  private static Entry opening(EntryId id) {
    return new Entry(id, Entry.Kind.NO_OP, new byte[0]);
  }

  private void readable(long index) {
    long ticket =
        pending
            .open(
                new NodeRequest.Read("all".getBytes(UTF_8), Consistency.LINEARIZABLE, () -> {}),
                100,
                answers::add)
            .ticket();
    applier.readable(List.of(new Effects.ReadIndex(ticket, index)));
  }

  /// Nodes of earlier releases, which apply the same entries, must have the same state until then.
  @Test
  void revisionsBeginAtTheConfigurationThatAllowsThem() {
    Configuration members = Configuration.of(List.of(new NodeId("1")));
    applier.apply(
        List.of(
            configuration(at(1, 1), members.withFormats(FormatVersion.FIRST)),
            command(at(2, 1), "a"),
            configuration(at(3, 1), members.withFormats(FormatVersion.RELEASE_0_2)),
            command(at(4, 1), "b")));
    assertThat(machine.lines).containsExactly("2 a", "revisions", "4 b");
  }

  /// A recovered cluster has such entries in place of the old configurations.
  @Test
  void revisionsBeginAtTheEntryThatStandsForTheConfiguration() {
    applier.apply(
        List.of(
            omitted(at(1, 1), FormatVersion.FIRST),
            command(at(2, 1), "a"),
            omitted(at(3, 1), FormatVersion.RELEASE_0_2),
            command(at(4, 1), "b")));
    assertThat(machine.lines).containsExactly("2 a", "revisions", "4 b");
  }

  private static Entry omitted(EntryId id, int formats) {
    return new Entry(id, Entry.Kind.NO_OP, OmittedConfiguration.encode(formats));
  }

  private static Entry configuration(EntryId id, Configuration members) {
    return new Entry(id, Entry.Kind.CONFIGURATION, ConfigurationFormat.encode(members));
  }

  @Test
  void manyReadsAreAnsweredOverSeveralTurns() {
    List<Effects.ReadIndex> reads = new ArrayList<>();
    for (int i = 0; i <= 2 * InlineApplier.READS_AT_ONCE; i++) {
      long ticket =
          pending
              .open(
                  new NodeRequest.Read("all".getBytes(UTF_8), Consistency.LINEARIZABLE, () -> {}),
                  100,
                  answers::add)
              .ticket();
      reads.add(new Effects.ReadIndex(ticket, 0));
    }
    applier.readable(reads);
    assertThat(answers).hasSize(InlineApplier.READS_AT_ONCE);
    assertThat(applier.more()).isTrue();
    applier.readable(List.of());
    applier.readable(List.of());
    assertThat(answers).hasSize(reads.size());
    assertThat(applier.more()).isFalse();
  }

  @Test
  void onlyCommandsRunAndInOrder() {
    applier.apply(List.of(opening(at(1, 1)), command(at(2, 1), "a"), command(at(3, 1), "b")));
    assertThat(machine.lines).containsExactly("2 a", "3 b");
    assertThat(applier.applied()).isEqualTo(at(3, 1));
  }

  /// A list of keys takes milliseconds. The node sends heartbeats between the turns.
  @Test
  void turnEndsAfterALongReply() {
    String text = "x".repeat(InlineApplier.SHORT_REPLY_CHARS);
    applier.apply(List.of(command(at(1, 1), text), command(at(2, 1), text)));
    readable(2);
    assertThat(applier.applied()).isEqualTo(at(1, 1));
    assertThat(applier.more()).isTrue();
    assertThat(answers).isEmpty();
    applier.apply(List.of(command(at(3, 1), "a")));
    assertThat(applier.applied()).isEqualTo(at(2, 1));
    assertThat(answers).hasSize(1);
    applier.apply(List.of());
    assertThat(applier.applied()).isEqualTo(at(3, 1));
    assertThat(applier.more()).isFalse();
  }

  @Test
  void snapshotReplacesUnappliedEntriesToo() {
    String text = "x".repeat(InlineApplier.SHORT_REPLY_CHARS);
    List<Entry> entries =
        List.of(command(at(1, 1), text), command(at(2, 1), "a"), command(at(3, 1), "b"));
    InlineApplier other =
        new InlineApplier(
            new SessionMachine(new RecordingMachine(), new SessionTable(SessionLimits.DEFAULT)),
            new PendingRequests(),
            NodeStorage.Recovered.NOTHING);
    other.apply(entries.subList(0, 1));
    other.apply(entries.subList(1, 2));
    applier.apply(entries);
    applier.restore(other.state());
    applier.apply(List.of());
    assertThat(applier.applied()).isEqualTo(at(3, 1));
    assertThat(machine.lines).containsExactly("1 " + text, "2 a", "3 b");
  }

  @Test
  void snapshotReplacesTheStateAndItsIndex() {
    applier.apply(List.of(command(at(1, 1), "lost"), opening(at(2, 1))));
    RecordingMachine elsewhere = new RecordingMachine();
    InlineApplier other =
        new InlineApplier(
            new SessionMachine(elsewhere, new SessionTable(SessionLimits.DEFAULT)),
            new PendingRequests(),
            NodeStorage.Recovered.NOTHING);
    other.apply(List.of(command(at(1, 1), "a"), opening(at(2, 2)), command(at(3, 2), "b")));
    applier.restore(other.state());
    assertThat(applier.applied()).isEqualTo(at(3, 2));
    assertThat(machine.lines).containsExactly("1 a", "3 b");
    applier.apply(List.of(command(at(4, 2), "c")));
    assertThat(machine.lines).containsExactly("1 a", "3 b", "4 c");
  }

  @Test
  void proposalIsAnsweredWithTheReplyOfTheStateMachine() {
    propose(at(1, 1));
    applier.apply(List.of(command(at(1, 1), "a")));
    assertThat(answers).containsExactly(new Answer.Done(at(1, 1), Reply.ok("1 a")));
  }

  /// Adds a request that waits for the entry. The content of the request does not matter here.
  private void propose(EntryId id) {
    SessionCommand command = new SessionCommand.Plain(REQUEST, new byte[0]);
    long ticket = pending.open(new NodeRequest.Submit(command), 100, answers::add).ticket();
    pending.accepted(new Effects.Accepted(ticket, id));
  }

  @Test
  void repeatedRequestGetsTheFirstReplyAndDoesNotRun() {
    propose(at(3, 2));
    applier.apply(List.of(once(at(1, 1), "a"), command(at(2, 1), "b"), once(at(3, 2), "a")));
    assertThat(machine.lines).containsExactly("1 a", "2 b");
    assertThat(answers).containsExactly(new Answer.Done(at(1, 1), Reply.ok("1 a")));
  }

  @Test
  void commandsWithoutASessionMayRunTwice() {
    applier.apply(List.of(command(at(1, 1), "a"), command(at(2, 1), "a")));
    assertThat(machine.lines).containsExactly("1 a", "2 a");
  }

  @Test
  void cancellationIsAnsweredWithTheStateOfTheRequest() {
    propose(at(1, 1));
    propose(at(2, 1));
    applier.apply(
        List.of(
            entry(at(1, 1), new SessionCommand.Cancel(REQUEST, 0)), once(at(2, 1), "too late")));
    RequestState cancelled = new RequestState.Cancelled(new LogPosition(1, 1));
    assertThat(answers)
        .containsExactly(
            new Answer.Known(at(1, 1), cancelled), new Answer.Known(at(2, 1), cancelled));
    assertThat(machine.lines).isEmpty();
  }

  @Test
  void commandBeforeItsPredecessorIsNotApplied() {
    propose(at(1, 1));
    RequestHeader header = new RequestHeader(new RequestId(7, 2), 0, 1, 1);
    applier.apply(List.of(entry(at(1, 1), new SessionCommand.Once(header, new byte[0]))));
    assertThat(answers).hasSize(1).allMatch(Answer.Unavailable.class::isInstance);
    assertThat(machine.lines).isEmpty();
  }

  @Test
  void stateOfARequestCanBeRead() {
    long ticket = pending.open(new NodeRequest.StateOf(REQUEST, 0), 100, answers::add).ticket();
    applier.readable(List.of(new Effects.ReadIndex(ticket, 1)));
    assertThat(answers).isEmpty();
    applier.apply(List.of(once(at(1, 1), "a")));
    assertThat(answers)
        .containsExactly(
            new Answer.Known(
                at(1, 1), new RequestState.Applied(new LogPosition(1, 1), Reply.ok("1 a"))));
  }

  @Test
  void readWaitsUntilItsIndexIsApplied() {
    applier.apply(List.of(command(at(1, 1), "a")));
    readable(2);
    assertThat(answers).isEmpty();
    applier.apply(List.of(command(at(2, 1), "b")));
    assertThat(answers).containsExactly(new Answer.Done(at(2, 1), Reply.ok("1 a, 2 b")));
  }

  @Test
  void readAtAnAppliedIndexIsAnsweredAtOnce() {
    applier.apply(List.of(command(at(1, 1), "a")));
    readable(1);
    assertThat(answers).hasSize(1);
  }

  /// On a follower that lags behind, a linearizable read may wait for long.
  @Test
  void staleReadDoesNotWaitForOtherReads() {
    applier.apply(List.of(command(at(1, 1), "a")));
    readable(9);
    readable(0);
    assertThat(answers).containsExactly(new Answer.Done(at(1, 1), Reply.ok("1 a")));
    readable(1);
    assertThat(answers).hasSize(2);
  }

  @Test
  void readsAreAnsweredInOrderAfterTheirIndex() {
    List<Long> answered = new ArrayList<>();
    for (long index : new long[] {1, 2, 4}) {
      long ticket = pending.open(new NodeRequest.Confirm(), 100, _ -> answered.add(index)).ticket();
      applier.readable(List.of(new Effects.ReadIndex(ticket, index)));
    }
    applier.apply(List.of(opening(at(1, 1)), command(at(2, 1), "a"), command(at(3, 1), "b")));
    assertThat(answered).containsExactly(1L, 2L);
    applier.apply(List.of(command(at(4, 1), "c")));
    assertThat(answered).containsExactly(1L, 2L, 4L);
  }

  @Test
  void readIsNotAnsweredAgainAfterTheStop() {
    readable(1);
    pending.close();
    assertThat(answers).hasSize(1).allMatch(Answer.Unavailable.class::isInstance);
    applier.apply(List.of(command(at(1, 1), "a")));
    assertThat(answers).hasSize(1);
  }

  @Test
  void entryOutOfOrderStopsTheNode() {
    assertThatThrownBy(() -> applier.apply(List.of(opening(at(2, 1)))))
        .isInstanceOf(AssertionError.class);
  }

  @Test
  void commandOfUnknownFormatStopsTheNode() {
    Entry garbage = new Entry(at(1, 1), Entry.Kind.COMMAND, new byte[] {9});
    assertThatThrownBy(() -> applier.apply(List.of(garbage)))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void newerVersionOfTheFormatsStopsTheNode() {
    Entry newer = omitted(at(1, 1), FormatVersion.NEWEST + 1);
    assertThatThrownBy(() -> applier.apply(List.of(newer)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("newer release");
  }

  @Test
  void commandsWithoutEffectAreKnown() {
    RequestId other = new RequestId(7, 2);
    byte[] text = "x".getBytes(UTF_8);
    applier.apply(
        List.of(
            once(at(1, 1), "a"),
            once(at(2, 1), "a"),
            entry(at(3, 1), new SessionCommand.Cancel(other, 0)),
            entry(at(4, 1), new SessionCommand.Once(RequestHeader.first(other, 0), text)),
            entry(
                at(5, 1),
                new SessionCommand.Once(new RequestHeader(new RequestId(7, 4), 0, 1, 3), text)),
            entry(
                at(6, 1),
                new SessionCommand.Once(new RequestHeader(new RequestId(7, 5), 0, 5, 0), text)),
            once(at(7, 1), "expired")));
    assertThat(machine.lines).containsExactly("1 a", "6 x");
    assertThat(LongStream.of(1, 2, 4, 5, 6, 7).mapToObj(applier.commands()::applied))
        .containsExactly(true, false, false, false, true, false);
  }

  @Test
  void effectOfCommandsBeforeTheSnapshotIsUnknown() {
    applier.apply(List.of(once(at(1, 1), "a"), once(at(2, 1), "a")));
    InlineApplier later =
        new InlineApplier(
            new SessionMachine(new RecordingMachine(), new SessionTable(SessionLimits.DEFAULT)),
            new PendingRequests(),
            new NodeStorage.Recovered(at(1, 1), new byte[0]));
    later.apply(List.of(command(at(2, 1), "b")));
    assertThat(later.commands().applied(1)).isNull();
    assertThat(later.commands().applied(2)).isTrue();
    InlineApplier restored =
        new InlineApplier(
            new SessionMachine(new RecordingMachine(), new SessionTable(SessionLimits.DEFAULT)),
            new PendingRequests(),
            NodeStorage.Recovered.NOTHING);
    restored.restore(applier.state());
    restored.apply(List.of(once(at(3, 1), "a")));
    assertThat(restored.commands().applied(2)).isNull();
    assertThat(restored.commands().applied(3)).as("the snapshot knows the request").isFalse();
  }

  @Test
  void oldestCommandsWithoutEffectAreForgotten() {
    AppliedCommands commands = new AppliedCommands(0);
    for (long index = 1; index <= AppliedCommands.REFUSED_MAX + 1; index++) {
      commands.refused(2 * index);
    }
    assertThat(commands.applied(2)).isNull();
    assertThat(commands.applied(3)).isTrue();
    assertThat(commands.applied(4)).isFalse();
  }
}
