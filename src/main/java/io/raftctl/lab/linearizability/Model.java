package io.raftctl.lab.linearizability;

import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The behaviour of an object that one client at a time uses: how each operation changes its state,
/// and what it answers. States are values: objects in equal states behave alike.
///
/// @param <S> the states
public interface Model<S> {
  /// The state of an unused object. Each search has an initial state of its own.
  S initial();

  /// Returns the state after an operation with this answer.
  ///
  /// @return null if the operation cannot give this answer in this state
  @Nullable S step(S state, Operation operation);

  /// Whether the operation never changes a state.
  boolean isRead(Operation operation);

  /// Whether the operation is possible in every state, answers nothing, and leads from every state
  /// to the same one. Such an operation hides the effect of the operation before it.
  default boolean overwrites(Operation operation) {
    return false;
  }

  /// Whether only some states explain the operation's answer, and [#needs] can check them.
  default boolean needsState(Operation operation) {
    return false;
  }

  /// Conditions for the answer of a later operation. Each condition must hold for some operation
  /// between this state and the later operation. If it holds for no remaining operation, no order
  /// explains the answer.
  ///
  /// @param later an operation for which [#needsState] is true
  /// @return no condition if this state explains the answer
  default List<Predicate<Operation>> needs(S state, Operation later) {
    return List.of();
  }

  /// Finds an answer that no order can explain, without a search. It returns the first such answer
  /// that it can find; the search may find earlier ones.
  ///
  /// @param operations on one object, in the order of their calls, without failed ones
  default @Nullable Operation findImpossible(List<Operation> operations) {
    return null;
  }

  /// The value that an operation adds to or removes from a queue; null for other objects.
  default @Nullable Object item(Operation operation) {
    return null;
  }

  /// An estimate of the bytes that a new state needs for its content; 0 if it only refers to values
  /// of the operations.
  default long bytes(S state) {
    return 0;
  }

  /// The state as a text for people.
  default String describe(S state) {
    return String.valueOf(state);
  }
}
