package io.raftctl.system.file;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/// Syncs a file on another thread, so that its writer can continue. One sync runs at a time.
public final class BackgroundSync {
  private final FileChannel file;
  private volatile CompletableFuture<Void> last = CompletableFuture.completedFuture(null);

  public BackgroundSync(FileChannel file) {
    this.file = file;
  }

  /// Waits for the previous sync, and begins the next one.
  ///
  /// @throws IOException if the previous sync has failed
  public void begin() throws IOException {
    await();
    last = CompletableFuture.runAsync(this::sync, Thread.ofPlatform().name("sync").daemon()::start);
  }

  private void sync() {
    try {
      file.force(false);
    } catch (IOException e) {
      throw new CompletionException(e);
    }
  }

  /// Waits until no sync runs.
  ///
  /// @throws IOException if the last sync has failed. Like the operating system, this method
  ///   reports each failure once
  public void await() throws IOException {
    try {
      last.join();
    } catch (CompletionException e) {
      last = CompletableFuture.completedFuture(null);
      if (e.getCause() instanceof IOException failure) {
        throw failure;
      }
      throw e;
    }
  }
}
