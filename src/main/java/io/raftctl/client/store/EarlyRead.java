package io.raftctl.client.store;

import io.raftctl.api.Exchange;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/// A read that runs while its caller writes, which saves a round trip.
final class EarlyRead<T> {
  private final CompletableFuture<T> result;

  EarlyRead(Supplier<T> read) {
    result = CompletableFuture.supplyAsync(read, Exchange.THREADS);
  }

  /// Waits for the result, or throws the failure of the read.
  T get() {
    try {
      return result.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException failure ? failure : e;
    }
  }
}
