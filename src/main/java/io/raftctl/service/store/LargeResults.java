package io.raftctl.service.store;

import io.raftctl.node.Node;
import io.raftctl.node.values.ValueStore;
import io.raftctl.service.Caller;
import io.raftctl.service.ClientApi;
import io.raftctl.service.budget.RequestMemory;
import io.raftctl.service.budget.Share;
import io.raftctl.storage.values.ValueFiles;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.request.Result;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/// Reads the large values of results from the disk, within the memory that the node has for reads.
/// Any thread may call.
final class LargeResults {
  /// Values up to this size need no memory beyond that of their request.
  private static final int SHORT_BYTES_MAX = 8 << 10;

  /// The values of a longer result are read one by one while its reply is sent.
  private static final int LOADED_BYTES_MAX = 4 << 20;

  /// The same for gRPC, which is faster if it reads the values directly into its buffers.
  private static final int GRPC_LOADED_BYTES_MAX = 256 << 10;

  /// A loaded result takes at most this part of the memory for reads, because a slow client holds
  /// it for long.
  private static final int LOADED_SHARE_DIVISOR = 4;

  private final Node node;
  private final Executor atLength;

  LargeResults(Node node, Executor atLength) {
    this.node = node;
    this.atLength = atLength;
  }

  /// The result with its values in the heap, unless it is long.
  ///
  /// @param mayWait whether the calling thread may read short values itself
  CompletableFuture<Result> loaded(Caller caller, KeySpace keys, Result result, boolean mayWait) {
    long bytes = result.largeBytes();
    if (bytes == 0) {
      return CompletableFuture.completedFuture(result);
    }
    if (bytes <= SHORT_BYTES_MAX) {
      return CompletableFuture.supplyAsync(result::loaded, mayWait ? Runnable::run : atLength);
    }
    keepValues(caller).accept(keys);
    long share = caller.memory().account().limit(Share.READS) / LOADED_SHARE_DIVISOR;
    // Some APIs send the value of a single key as a whole.
    boolean isOneKey = result instanceof Result.Range range && range.pairs().size() == 1;
    boolean loads = isOneKey || bytes <= Math.min(loadedBytesMax(caller), share);
    RequestMemory memory = caller.memory();
    if (memory.hasRead() && !isOneKey) {
      // The list exists already. If it waited again, other lists would take its memory meanwhile.
      return loads && memory.tryExtendRead(bytes)
          ? CompletableFuture.supplyAsync(result::loaded, atLength)
          : CompletableFuture.completedFuture(result);
    }
    return memory
        .awaitRead(loads ? bytes : 0)
        .thenApplyAsync(_ -> loads ? result.loaded() : result, atLength);
  }

  /// Only a reply that has not begun can tell the client that a value is corrupt.
  private int loadedBytesMax(Caller caller) {
    ValueStore values = node.values();
    boolean isIntact = values == null || values.corrupt().count() == 0;
    return caller.api() == ClientApi.ETCD && isIntact ? GRPC_LOADED_BYTES_MAX : LOADED_BYTES_MAX;
  }

  /// Keeps the values of the current state on the disk until the caller's request has ended, even
  /// if they are compacted meanwhile.
  ///
  /// @return takes the state that the request reads, so that later files are not kept
  Consumer<KeySpace> keepValues(Caller caller) {
    ValueStore values = node.values();
    if (values == null) {
      return _ -> {};
    }
    ValueFiles.Pin pin = values.files().pin();
    caller.memory().onClose(pin::close);
    return keys -> pin.narrowTo(() -> values.filesOf(keys));
  }
}
