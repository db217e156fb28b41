package io.raftctl.cli.store;

import io.raftctl.api.ClusterException;
import io.raftctl.cli.child.CommandRun;
import io.raftctl.system.process.CommandMark;
import io.raftctl.system.process.GroupSignal;
import io.raftctl.system.process.Signal;
import io.raftctl.system.process.Watchdog;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The helper processes of [guarded commands][GuardedCommand] that run one after the other. They
/// are shared, because starting them takes longer than a short command.
final class CommandGuard implements AutoCloseable {
  final OnLost onLost;
  private final Duration grace;
  private final GroupSignal groupSignal = new GroupSignal();

  /// Does what `--on-lost` says if this process dies, because nobody renews the lease then.
  private @Nullable Watchdog watchdog;

  CommandGuard(OnLost onLost, Duration grace) {
    this.onLost = onLost;
    this.grace = grace;
  }

  CommandRun newRun() {
    return new CommandRun(grace, groupSignal);
  }

  /// Call this before the command starts, and [#release] after its end.
  void prepare(CommandMark mark) {
    Signal signal = onLost.kills() ? Signal.KILL : onLost.signal();
    if (signal == null) {
      return;
    }
    // A watchdog that somebody has killed since the last command is replaced.
    Watchdog ready = watchdog != null && watchdog.release() ? watchdog : restart(signal);
    if (onLost.kills()) {
      ready.guardAll(mark);
    }
  }

  private Watchdog restart(Signal signal) {
    closeWatchdog();
    try {
      watchdog = Watchdog.sending(signal);
      return watchdog;
    } catch (IOException e) {
      throw ClusterException.local(
          "the command was not run, because its watchdog does not start: " + e.getMessage(),
          Watchdog.START_HINT);
    }
  }

  void guard(Process command) {
    if (watchdog != null) {
      watchdog.guard(command.pid());
    }
  }

  /// The processes that the command has left running are no longer guarded.
  void release() {
    if (watchdog != null && !watchdog.release()) {
      closeWatchdog();
    }
  }

  private void closeWatchdog() {
    if (watchdog != null) {
      watchdog.close();
      watchdog = null;
    }
  }

  @Override
  public void close() {
    closeWatchdog();
    groupSignal.close();
  }
}
