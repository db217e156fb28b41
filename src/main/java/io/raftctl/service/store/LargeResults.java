package io.raftctl.service.store;

import io.raftctl.node.Node;
import io.raftctl.node.values.ValueStore;
import io.raftctl.service.Caller;
import io.raftctl.store.request.Result;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/// Reads the large values of results from the disk, within the memory that the node has for reads.
/// Any thread may call, and no call waits.
final class LargeResults {
  /// Values up to this size need no memory beyond that of their request.
  private static final int SHORT_BYTES_MAX = 8 << 10;

  /// The values of a longer result are read one by one while its reply is sent.
  private static final int LOADED_BYTES_MAX = 4 << 20;

  private final Node node;
  private final Executor atLength;

  LargeResults(Node node, Executor atLength) {
    this.node = node;
    this.atLength = atLength;
  }

  /// The result with its values in the heap, unless it is very long.
  ///
  /// @param listBytes the memory that the result takes without its values
  CompletableFuture<Result> loaded(Caller caller, Result result, long listBytes) {
    long bytes = result.largeBytes();
    if (bytes == 0) {
      return CompletableFuture.completedFuture(result);
    }
    if (bytes <= SHORT_BYTES_MAX) {
      return CompletableFuture.supplyAsync(result::loaded, atLength);
    }
    keepValues(caller);
    return caller
        .memory()
        .awaitRead(listBytes + Math.min(bytes, LOADED_BYTES_MAX))
        .thenApplyAsync(_ -> bytes > LOADED_BYTES_MAX ? result : result.loaded(), atLength);
  }

  /// Keeps the values of the current state on the disk until the caller's request has ended, even
  /// if they are compacted meanwhile.
  void keepValues(Caller caller) {
    ValueStore values = node.values();
    if (values != null) {
      caller.memory().onClose(values.files().pin()::close);
    }
  }
}
