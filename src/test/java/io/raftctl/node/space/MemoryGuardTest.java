package io.raftctl.node.space;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.RequestId;
import io.raftctl.node.CommandEnvelope;
import io.raftctl.raft.DiskSpace;
import io.raftctl.raft.Input;
import io.raftctl.raft.NodeId;
import io.raftctl.statemachine.session.SessionCommand;
import io.raftctl.store.KeyValueStore;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The commands that a node accepts when its memory is nearly full.
final class MemoryGuardTest {
  /// A node's memory, and the number of its measurements.
  private static final class Heap implements Memory {
    int used;
    int garbage;
    int measures;
    boolean isMeasuring;
    boolean mayMeasure = true;

    @Override
    public int usedPermille() {
      return used + garbage;
    }

    @Override
    public boolean measure() {
      isMeasuring = mayMeasure;
      return isMeasuring;
    }

    @Override
    public boolean isMeasuring() {
      return isMeasuring;
    }
  }

  private final Heap heap = new Heap();
  private int quotaPermille;

  private final MemoryGuard memory =
      new MemoryGuard(heap, () -> quotaPermille, new KeyValueStore()::frees);
  private final List<Long> refused = new ArrayList<>();

  private static Input.Propose proposal(long ticket, String command) {
    byte[] bytes = command.getBytes(StandardCharsets.UTF_8);
    return new Input.Propose(
        ticket, CommandEnvelope.encode(new SessionCommand.Plain(new RequestId(1, ticket), bytes)));
  }

  private List<Input> filtered(boolean leads, Input... inputs) {
    return memory.filter(List.of(inputs), leads, refused::add);
  }

  private void use(int permille) {
    heap.used = permille;
    pass(10);
    finishMeasurement();
  }

  private void finishMeasurement() {
    if (heap.isMeasuring) {
      heap.isMeasuring = false;
      heap.garbage = 0;
      heap.measures++;
      filtered(false);
    }
  }

  private void pass(int ticks) {
    memory.filter(Collections.nCopies(ticks, new Input.Tick()), false, refused::add);
  }

  @Test
  void usedQuotaAllowsOnlyDeletionsUntilATenthIsFree() {
    quotaPermille = 1000;
    assertThat(filtered(true, proposal(1, "put a 1"), proposal(2, "del a"))).hasSize(1);
    assertThat(refused).containsExactly(1L);
    assertThat(memory.refusal(new NodeId("1"))).contains("quota").doesNotContain("more memory");
    quotaPermille = 901;
    filtered(true);
    assertThat(memory.isShort()).isTrue();
    quotaPermille = 899;
    filtered(true);
    assertThat(memory.isShort()).isFalse();
    assertThat(heap.isMeasuring).isFalse();
  }

  @Test
  void nodeThatLeadsNoLongerReportsNoUsedQuota() {
    quotaPermille = 1000;
    filtered(true, proposal(1, "put a 1"));
    pass(1);
    assertThat(memory.isShort()).isFalse();
  }

  /// The command that does not fit is refused itself, and the alarm begins with it.
  @Test
  void usedQuotaCountsAtOnce() {
    quotaPermille = 1000;
    assertThat(filtered(true, proposal(1, "put a 1"))).isEmpty();
    assertThat(memory.isShort()).isTrue();
  }

  @Test
  void shortMemoryAllowsOnlyDeletions() {
    use(700);
    Input.Propose delete = proposal(2, "del a");
    assertThat(filtered(true, proposal(1, "put a 1"), delete, proposal(3, "incr n")))
        .containsExactly(delete);
    assertThat(refused).containsExactly(1L, 3L);
    assertThat(memory.refusal(new NodeId("1"))).contains("node 1", "more memory");
  }

  @Test
  void followerRefusesNoCommand() {
    use(700);
    Input.Propose put = proposal(1, "put a 1");
    assertThat(filtered(false, put)).containsExactly(put);
    assertThat(refused).isEmpty();
  }

  @Test
  void memoryIsShortUntilItsUseFallsBelowALowerLimit() {
    use(650);
    assertThat(memory.isShort()).isFalse();
    use(660);
    assertThat(memory.isShort()).isTrue();
    use(620);
    assertThat(memory.isShort()).isTrue();
    use(590);
    assertThat(memory.isShort()).isFalse();
    use(620);
    assertThat(memory.isShort()).isFalse();
  }

  /// The core then reports it in its answers to heartbeats, so that the leader knows.
  @Test
  void fullMemoryIsReportedToTheCoreAsAFullDisk() {
    use(900);
    List<Input> inputs = filtered(false, new Input.RoomLeft(new DiskSpace(true, 100, 10)));
    assertThat(inputs)
        .containsExactly(
            new Input.RoomLeft(new DiskSpace(true, 4096, 4096)),
            new Input.RoomLeft(new DiskSpace(true, 100, 100)));
    heap.used = 500;
    List<Input> after = memory.filter(Collections.nCopies(10, new Input.Tick()), false, _ -> {});
    assertThat(after).startsWith(new Input.RoomLeft(DiskSpace.AMPLE)).hasSize(11);
  }

  @Test
  void shortMemoryIsMeasuredAgain() {
    pass(1000);
    assertThat(heap.isMeasuring).isFalse();
    use(700);
    assertMeasuresOnce();
    filtered(true, proposal(1, "del a"));
    assertMeasuresOnce();
  }

  private void assertMeasuresOnce() {
    pass(300);
    assertThat(heap.isMeasuring).isTrue();
    finishMeasurement();
    pass(1000);
    assertThat(heap.isMeasuring).isFalse();
  }

  @Test
  void garbageCausesNoRefusal() {
    heap.used = 650;
    heap.garbage = 300;
    pass(10);
    pass(10);
    filtered(true, proposal(1, "put a 1"));
    finishMeasurement();
    filtered(true, proposal(2, "put a 2"));

    assertThat(refused).isEmpty();
    assertThat(heap.measures).isOne();
  }

  @Test
  void garbageDoesNotMakeShortMemoryFull() {
    use(700);
    heap.garbage = 250;
    use(700);

    assertThat(memory.isShort()).isTrue();
    assertThat(memory.isFull()).isFalse();
  }

  @Test
  void sampleCountsUntilAMeasurementIsPossible() {
    heap.mayMeasure = false;
    heap.garbage = 300;
    use(400);
    pass(300);
    assertThat(memory.isShort()).isTrue();

    heap.mayMeasure = true;
    assertMeasuresOnce();
    assertThat(memory.isShort()).isFalse();
  }
}
