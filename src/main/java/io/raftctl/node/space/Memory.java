package io.raftctl.node.space;

import io.raftctl.statemachine.StoreMachine;
import io.raftctl.statemachine.session.SessionMachine;
import java.util.function.LongSupplier;

/// The heap of a node, and the part of it that the replicated state takes. That part is computed
/// from the keys and the sessions, so it is about the same on all nodes, and garbage never counts.
///
/// @param usedBytes only the loop's thread calls it
public record Memory(long heapBytes, LongSupplier usedBytes) {
  /// The heap that a node needs without any state.
  private static final long BASE_BYTES = 12 << 20;

  /// The state of a program is outside the heap, and its sessions have a limit of their own.
  public static Memory of(SessionMachine machine, long heapBytes) {
    StoreMachine store = machine.store();
    return new Memory(
        heapBytes,
        () -> BASE_BYTES + (store == null ? 0 : store.heapBytes() + machine.sessionBytes()));
  }

  int usedPermille() {
    return (int) (usedBytes.getAsLong() * 1000 / heapBytes);
  }
}
