package io.raftctl.statemachine;

import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// Keeps the large values of a [StoreMachine]. Any thread may call it, and no method waits.
public interface Values extends Executor {
  /// Keeps all values in the heap, for a store that runs outside of a node.
  Values IN_HEAP =
      new Values() {
        @Override
        public @Nullable LargeValue wrap(byte[] value) {
          return null;
        }

        @Override
        public void keep(List<LargeValue> added) {}

        @Override
        public boolean isUsed() {
          return false;
        }

        @Override
        public boolean isBacklogged() {
          return false;
        }

        @Override
        public long repairs() {
          return 0;
        }

        @Override
        public void execute(Runnable read) {
          read.run();
        }

        @Override
        public void wakeLoop() {}
      };

  /// A new value, which stays in the heap until it is [kept][#keep]; null if it is small.
  @Nullable LargeValue wrap(byte[] value);

  /// Takes results of [#wrap] that have just become a part of the state.
  void keep(List<LargeValue> added);

  /// Whether the state has ever had a large value.
  boolean isUsed();

  /// Whether so many values are unwritten that the next command has to wait. The loop is woken when
  /// that ends.
  boolean isBacklogged();

  /// A number that changes whenever a failed read is worth a retry. The loop is woken then.
  long repairs();

  /// Runs an action that reads values, on another thread.
  @Override
  void execute(Runnable read);

  /// Causes a turn of the loop.
  void wakeLoop();
}
