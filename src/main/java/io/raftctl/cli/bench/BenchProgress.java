package io.raftctl.cli.bench;

import io.raftctl.cli.terminal.Console;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Shows on a terminal for how long a measurement has run, and erases the line at the end.
final class BenchProgress implements AutoCloseable {
  private final Console console;
  private final long begunNanos = System.nanoTime();
  private final String end;
  private boolean isClosed; // Guarded by this.

  /// @param expected the duration without starts of clusters; null if it is unknown
  BenchProgress(Console console, @Nullable Duration expected) {
    this.console = console;
    this.end = expected == null ? "" : " of about " + expected.toSeconds() + " s";
    if (console.isWatched()) {
      Thread.ofPlatform().name("progress").daemon().start(this::show);
    }
  }

  private synchronized void show() {
    try {
      while (!isClosed) {
        long seconds = Duration.ofNanos(System.nanoTime() - begunNanos).toSeconds();
        console.showProgress("measuring: " + seconds + " s" + end);
        wait(1000);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public synchronized void close() {
    isClosed = true;
    console.showProgress("");
  }
}
