package io.raftctl.store;

import io.raftctl.statemachine.UnreadableValueException;
import io.raftctl.statemachine.Values;
import io.raftctl.store.keyspace.KeySpace;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// A committed command that needs values from the disk. Another thread computes its [Outcome], and
/// the loop applies no command meanwhile.
///
/// If a value is corrupt, the command has no outcome, and runs again after a repair. So a failed
/// read never makes the result of one node differ from that of another.
final class BackgroundCommand {
  private final byte[] command;
  private final KeySpace before;
  private final Values values;

  /// The value of [Values#repairs] before the last attempt.
  private long repairs;

  private volatile @Nullable Outcome outcome;
  private volatile boolean hasFailed;

  /// The outcome without the reply, if only that has failed; otherwise null.
  private volatile @Nullable Outcome withoutReply;

  BackgroundCommand(byte[] command, KeySpace before, Values values) {
    this.command = command;
    this.before = before;
    this.values = values;
  }

  void start() {
    repairs = values.repairs();
    hasFailed = false;
    values.execute(() -> {
      try {
        outcome = Outcome.of(command, before, values);
      } catch (UnreadableValueException e) {
        withoutReply = Outcome.withoutReply(command, before, values);
        hasFailed = true;
      }
      values.wakeLoop();
    });
  }

  boolean belongsTo(KeySpace space, byte[] other) {
    return before.equals(space) && Arrays.equals(command, other);
  }

  /// The outcome; null until there is one.
  @Nullable Outcome outcome() {
    return outcome;
  }

  boolean hasFailed() {
    return hasFailed;
  }

  /// See [KeyValueStore#dropUnreadableReply].
  boolean dropReply() {
    if (!hasFailed || withoutReply == null) {
      return false;
    }
    outcome = withoutReply;
    hasFailed = false;
    return true;
  }

  /// Starts the command again if it has failed, and a value was repaired since its start.
  void retryIfRepaired() {
    if (hasFailed && values.repairs() != repairs) {
      start();
    }
  }
}
