package io.raftctl.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.raftctl.api.RequestId;
import io.raftctl.node.snapshot.AppliedState;
import io.raftctl.node.space.Memory;
import io.raftctl.node.space.MemoryGuard;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.Input;
import io.raftctl.raft.Input.Consistency;
import io.raftctl.statemachine.Reply;
import io.raftctl.statemachine.session.RequestHeader;
import io.raftctl.statemachine.session.SessionCommand;
import io.raftctl.store.KeyValueStore;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.RequestFormat;
import io.raftctl.testing.LongRun;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Checks that no turn of the loop does work that grows with the data, because a leader has to send
/// heartbeats in time. The allocated memory is the measure: it does not depend on the machine, and
/// every copy or list of the state needs memory for each key.
class TurnAllocationTest {
  /// The number of keys, each written by its own session.
  private static final int KEYS = 20_000;

  /// Five bytes for each key: less than any copy or list of them takes.
  private static final long TURN_BYTES_MAX = 5L * KEYS;

  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  private final KeyValueStore store = new KeyValueStore();
  private final LoneNode node =
      new LoneNode(store, new MemoryGuard(new Memory(1000, () -> 0), () -> 0, _ -> false));
  private final List<Answer> answers = node.answers;

  /// Writes all keys.
  @BeforeEach
  void fill() {
    for (int key = 0; key < KEYS; key++) {
      byte[] command = ("put key" + key + " value").getBytes(UTF_8);
      RequestHeader header = RequestHeader.first(new RequestId(key, 1), 0);
      node.next.add(
          node.pending.open(
              new NodeRequest.Submit(new SessionCommand.Once(header, command)),
              1_000,
              answers::add));
      if (key % 1_000 == 0) {
        node.turn();
      }
    }
    while (answers.size() < KEYS) {
      node.turn();
    }
    assertThat(answers).hasOnlyElementsOfType(Answer.Done.class);
    answers.clear();
  }

  private static long allocated(Runnable work) {
    long before = THREADS.getCurrentThreadAllocatedBytes();
    work.run();
    return THREADS.getCurrentThreadAllocatedBytes() - before;
  }

  /// The most bytes that a turn allocates until the read is answered.
  private long read(String command) {
    answers.clear();
    node.next.add(
        node.pending.open(
            new NodeRequest.Read(command.getBytes(UTF_8), Consistency.LINEARIZABLE, () -> {}),
            100,
            answers::add));
    long most = 0;
    while (answers.isEmpty()) {
      most = Math.max(most, allocated(node::turn));
    }
    return most;
  }

  @Test
  void listOfAllKeysIsNotMadeInATurn() {
    read("keys none"); // Loads the classes, which do not count.
    assertThat(read("keys")).isLessThan(TURN_BYTES_MAX);

    Answer.Done done = (Answer.Done) answers.getFirst();
    assertThat(done.reply().text().lines()).hasSize(KEYS);
  }

  @Test
  void snapshotIsNotWrittenInATurn() {
    node.snapshots.saver().want();
    node.turn(); // Java creates the classes of lambdas when they are first used.
    while (!node.background.isEmpty()) {
      node.background.removeFirst().run();
    }
    assertThat(node.next).anyMatch(Input.SnapshotsHeld.class::isInstance);

    node.snapshots.saver().want();
    assertThat(allocated(node::turn)).isLessThan(TURN_BYTES_MAX);
    assertThat(node.background).hasSize(1);
  }

  @Test
  void installedStateIsNotCopied() {
    EntryId later = new EntryId(node.applier.applied().term(), node.applier.applied().index() + 1);
    AppliedState state = new AppliedState(later, new byte[0], node.machine.state());
    assertThat(allocated(() -> node.applier.restore(state))).isLessThan(TURN_BYTES_MAX);
    assertThat(node.applier.applied()).isEqualTo(later);
  }

  /// The request still makes one revision.
  @ParameterizedTest
  @MethodSource
  @LongRun
  void manyKeysAreDeletedOverSeveralTurns(Request deletion) {
    submit(new Request.LeaseGrant(7, 60));
    for (int key = 0; key < KEYS; key++) {
      submit(new Request.Put(Bytes.of("key" + key), Bytes.EMPTY, 7, false, false, false));
    }
    while (answers.size() <= KEYS) {
      node.turn();
    }
    KeySpace before = Objects.requireNonNull(store.keySpace());
    answers.clear();
    submit(deletion);
    submit(Request.Put.of(Bytes.of("next"), Bytes.EMPTY));
    long all = 0;
    long most = 0;
    while (answers.size() < 2) {
      assertThat(store.keySpace()).isSameAs(before);
      long bytes = allocated(node::turn);
      all += bytes;
      most = Math.max(most, bytes);
    }
    assertThat(most).isLessThan(all / 10);
    KeySpace after = Objects.requireNonNull(store.keySpace());
    assertThat(after.revision()).isEqualTo(before.revision() + 2);
    assertThat(after.pairs(KeyRange.ALL)).hasSize(1);
  }

  static List<Request> manyKeysAreDeletedOverSeveralTurns() {
    return List.of(
        new Request.LeaseRevoke(7),
        new Request.DeleteRange(KeyRange.prefix(Bytes.of("key")), false));
  }

  private void submit(Request request) {
    node.submit(RequestFormat.encode(request));
    if (node.next.size() > 1_000) {
      node.turn();
    }
  }

  /// A store of an earlier release already has keys when its revisions begin.
  @Test
  void keysAreNotCopiedWhenRevisionsBeginOrAreCompacted() {
    KeyValueStore store = new KeyValueStore();
    for (int key = 0; key < KEYS; key++) {
      assertThat(store.apply(1, ("put key" + key + " v").getBytes(UTF_8)).ok()).isTrue();
    }
    assertThat(store.keySpace()).isNull();
    assertThat(allocated(store::beginRevisions)).isLessThan(TURN_BYTES_MAX);
    for (int key = 0; key < 1_000; key++) {
      assertThat(store.apply(1, ("put key" + key + " w").getBytes(UTF_8)).ok()).isTrue();
    }
    compact(store, 10); // Loads the classes, which do not count.
    assertThat(allocated(() -> compact(store, 700))).isLessThan(TURN_BYTES_MAX);
  }

  private static void compact(KeyValueStore store, long revision) {
    Reply reply = store.apply(1, RequestFormat.encode(new Request.Compact(revision)));
    assertThat(reply.ok()).isTrue();
  }
}
