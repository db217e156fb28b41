package io.raftctl.service.store.watch;

import io.raftctl.service.Background;
import io.raftctl.service.Caller;
import io.raftctl.service.ReplyStream;
import io.raftctl.service.RequestStream;
import io.raftctl.service.budget.Share;
import io.raftctl.service.store.local.ReplicatedStore;
import io.raftctl.store.request.KeyRange;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// Reports changes of keys. Each node reports the changes that it has applied, so a watch goes on
/// without a leader. Any thread may call.
public final class WatchService {
  /// The least for a stream, however many there are.
  private static final long REPLY_BYTES_MIN = 4 << 10;

  final ReplicatedStore store;
  final Background background;
  final ChangeNotifier notifier;
  private final Supplier<WatchStarts> starts;
  private final Set<WatchStream> streams = Collections.synchronizedSet(new LinkedHashSet<>());

  public WatchService(ReplicatedStore store, Supplier<WatchStarts> starts, Background background) {

    this.store = store;

    this.starts = starts;
    this.background = background;
    this.notifier = new ChangeNotifier(store, background);
  }

  /// The number of watches at this node.
  public int count() {
    return notifier.watchCount();
  }

  /// Opens a stream for any number of watches.
  public RequestStream<WatchRequest> open(Caller caller, ReplyStream<WatchReply> client) {
    caller.api().requireVoter(store.status());
    WatchStream stream = new WatchStream(this, starts.get(), caller, client);
    streams.add(stream);
    return stream;
  }

  /// A stream calls this once, after its last reply.
  void ended(WatchStream stream) {
    streams.remove(stream);
  }

  /// The revision after which a watch without a stream begins ([WatchStarts#revision]).
  public CompletableFuture<Long> start(Caller caller, KeyRange keys) {
    caller.requireRead(keys);
    return starts.get().revision();
  }

  /// Reads the events of some keys from a revision on. The caller has checked the client's
  /// permission for them, and must close the reader.
  public KeyEventReader reader(KeyRange keys, long from) {
    return new KeyEventReader(notifier, background, keys, from);
  }

  /// As in etcd, a client that is late gets much of the history in one reply. But all streams
  /// together may occupy only a part of the heap, even if no client reads its reply.
  ///
  /// @return once a reply has this size, it gets no events of further revisions
  long replyBytesMax(Caller caller) {
    return Math.clamp(
        caller.memory().account().limit(Share.WATCHES) / Math.max(1, streams.size()),
        REPLY_BYTES_MIN,
        KeyWatch.REPLY_BYTES_MAX);
  }

  /// Sends the current revision to watches that asked for progress reports, unless they got events
  /// since the last report.
  public void reportProgress() {
    List.copyOf(streams).forEach(WatchStream::reportProgress);
  }

  /// Ends the watches that their clients may no longer have. Events are checked anyway, so this
  /// only tells idle clients sooner.
  public void checkAccess() {
    List.copyOf(streams).forEach(WatchStream::checkAccess);
  }
}
