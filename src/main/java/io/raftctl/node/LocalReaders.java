package io.raftctl.node;

import io.raftctl.raft.Input;
import java.time.Duration;
import java.util.List;

/// Tells the core whether clients watch this node or read its own state ([Input.LocalReaders]).
///
/// Only the loop's thread calls [#merge]. Any thread may call the other methods.
public final class LocalReaders {
  /// A reader counts for so long after its read, because it is likely to come again.
  private static final long LINGER_NANOS = Duration.ofSeconds(1).toNanos();

  private volatile Runnable wake = () -> {};
  private volatile boolean isWatched;

  /// Whether there was a read since the last turn.
  private volatile boolean wasRead;

  /// The last value that the core was given.
  private volatile boolean exist;

  private long lastReadNanos;

  /// @param wake causes a turn
  void begin(Runnable wake) {
    this.wake = wake;
  }

  public void noteRead() {
    if (!wasRead) {
      wasRead = true;
      if (!exist) {
        wake.run();
      }
    }
  }

  public void setWatched(boolean isWatched) {
    this.isWatched = isWatched;
    noteRead();
  }

  /// Adds an input if the answer has changed.
  void merge(long nowNanos, List<Input> inputs) {
    boolean isActive = wasRead || isWatched;
    if (isActive) {
      wasRead = false;
      lastReadNanos = nowNanos;
    }
    if (exist != (isActive || (exist && nowNanos - lastReadNanos < LINGER_NANOS))) {
      exist = isActive;
      inputs.add(new Input.LocalReaders(isActive));
    }
  }
}
