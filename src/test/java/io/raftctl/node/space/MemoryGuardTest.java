package io.raftctl.node.space;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.RequestId;
import io.raftctl.node.CommandEnvelope;
import io.raftctl.raft.DiskSpace;
import io.raftctl.raft.Input;
import io.raftctl.raft.NodeId;
import io.raftctl.statemachine.session.LogPosition;
import io.raftctl.statemachine.session.RequestHeader;
import io.raftctl.statemachine.session.SessionCommand;
import io.raftctl.statemachine.session.SessionLimits;
import io.raftctl.statemachine.session.SessionMachine;
import io.raftctl.statemachine.session.SessionTable;
import io.raftctl.store.KeyValueStore;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

/// The commands that a node accepts when its memory is nearly full.
final class MemoryGuardTest {
  private int usedPermille;
  private int quotaPermille;

  private final MemoryGuard memory =
      new MemoryGuard(
          new Memory(1000, () -> usedPermille), () -> quotaPermille, new KeyValueStore()::frees);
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
    usedPermille = permille;
    pass(1);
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
    usedPermille = 500;
    List<Input> after = memory.filter(Collections.nCopies(10, new Input.Tick()), false, _ -> {});
    assertThat(after).startsWith(new Input.RoomLeft(DiskSpace.AMPLE)).hasSize(11);
  }

  @Test
  void usedMemoryIsComputedFromKeysAndSessions() {
    KeyValueStore store = new KeyValueStore();
    SessionMachine machine = new SessionMachine(store, new SessionTable(SessionLimits.DEFAULT));
    LongSupplier used = Memory.of(machine, 1 << 30).usedBytes();
    long empty = used.getAsLong();

    RequestHeader header = RequestHeader.first(new RequestId(1, 1), 0);
    byte[] put = "put key value".getBytes(StandardCharsets.UTF_8);
    machine.apply(new LogPosition(1, 1), new SessionCommand.Once(header, put));

    assertThat(used.getAsLong() - empty).isEqualTo(140 + 8 + 400 + 160 + 2);
  }
}
