package io.raftctl.node;

import io.raftctl.node.snapshot.AppliedState;
import io.raftctl.raft.Effects;
import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Applies committed entries and answers confirmed reads. The applier that a [NodeLoop] uses is
/// owned by the loop's thread, and its methods do not block.
public interface Applier {
  /// The last applied entry that the loop knows of.
  EntryId applied();

  /// Tells which commands were applied. Any thread may read it.
  AppliedCommands commands();

  /// Called in each turn, before [#apply].
  ///
  /// @param term the term that this node leads; 0 if it does not lead
  default void leads(long term) {}

  /// Takes the entries that were committed in a turn; there may be none.
  void apply(List<Entry> committed);

  /// Takes reads. Each may be answered once all entries up to its index are applied.
  void readable(List<Effects.ReadIndex> reads);

  /// Whether the next turn has work to do even without input.
  boolean more();

  /// Whether it can apply nothing until another thread wakes the loop.
  default boolean isWaiting() {
    return false;
  }

  /// Whether it must get no further entries, because it cannot apply them in the next turn. So no
  /// turn applies more than the core hands out at once, and waiting entries cannot fill the heap.
  default boolean isBusy() {
    return false;
  }

  /// Frees the memory of the applied state. Entries and reads wait until [#restore] is called.
  void discardState();

  /// The same, but peers may still get values from the state.
  default void awaitSnapshot() {
    discardState();
  }

  /// Replaces the applied state by that of a leader's snapshot.
  void restore(AppliedState state);

  /// Takes the state of a leader's snapshot, even if the log has its entries and [#restore] is not
  /// called. The log may delete these entries afterwards, before they are applied.
  default void received(AppliedState state) {}

  /// Requests the current state for a snapshot.
  ///
  /// @param taker called once, on the thread that applies; with null if the state machine cannot
  ///   provide its state now, or never can
  void state(Consumer<@Nullable AppliedState> taker);
}
