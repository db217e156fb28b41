package io.raftctl.service.store.watch;

import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.request.KeyChange;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/// A watch, with its position in the history.
///
/// It stores no events. The [ChangeNotifier] reports the revisions with changes. The watch reads
/// the history from the lowest of them when its client is ready for more. Except for the methods of
/// the listener, one thread at a time uses it.
public final class KeyWatch implements ChangeNotifier.Listener {
  /// The limit of a reply's size is never less than this.
  public static final long REPLY_BYTES_MIN = 64 << 10;

  /// The limit of a reply's size is never more than this. Most clients of gRPC refuse messages of
  /// more than 4 MiB, and a reply also has a header.
  public static final long REPLY_BYTES_MAX = (4 << 20) - 1024;

  /// The most revisions in one reply, as in etcd.
  private static final int REPLY_REVISIONS_MAX = 1000;

  /// The most bytes that the numbers of a key add to its text and its value in a reply.
  private static final int PAIR_BYTES = 64;

  /// A watch that is more than this many revisions behind gets several revisions in each reply.
  private static final long LATE_REVISIONS = 1000;

  /// The limit of a reply that joins new revisions. Longer replies take longer for each event.
  private static final long JOINED_BYTES_MAX = 15 << 10;

  /// A revision for which [ChangeNotifier#keysFor] returns the newest keys.
  private static final long NEWEST = Long.MAX_VALUE;

  private final long id;
  private final KeyRange keys;
  private final WatchOptions options;
  private final Consumer<KeyWatch> due;

  /// The first revision that may have unsent events, or 0 if there are none.
  private final AtomicLong firstChange = new AtomicLong();

  /// The next revision to look at.
  private long next;

  /// Up to this revision, a reply contains several revisions. Later ones get their own replies.
  private long historyEnd;

  /// Whether the watch has read the history. One that begins after a compaction must not see the
  /// compacted events.
  private boolean hasRead;

  private boolean joins;

  /// Whether the last read has found no keys, because the node is loading a snapshot. It is also
  /// set during a read, so that [#stateLoaded] cannot come too early.
  private volatile boolean awaitsState;

  /// @param next the first revision to report
  /// @param now the newest revision
  /// @param due called once each time when there may be events to read. It must not block
  public KeyWatch(
      long id, KeyRange keys, WatchOptions options, long next, long now, Consumer<KeyWatch> due) {
    this.id = id;
    this.keys = keys;
    this.options = options;
    this.next = next;
    this.historyEnd = now;
    this.due = due;
  }

  public long id() {
    return id;
  }

  public KeyRange keys() {
    return keys;
  }

  public WatchOptions options() {
    return options;
  }

  /// Calls may come in any order: the watch reads on from the lowest revision.
  @Override
  public void changed(long revision) {
    long known = firstChange.get();
    if (known != 0 && known <= revision) {
      return;
    }
    long before =
        firstChange.getAndUpdate(first -> first == 0 ? revision : Math.min(first, revision));
    if (before == 0) {
      due.accept(this);
    }
  }

  /// Repeats a read that found no keys. An idle watch must not read, because its position may have
  /// been compacted.
  @Override
  public void stateLoaded() {
    if (awaitsState) {
      changed(1);
    }
  }

  /// Whether it may lack events although it is not due.
  boolean awaitsState() {
    return awaitsState;
  }

  /// @param joins whether a reply may contain several new revisions, up to [#JOINED_BYTES_MAX]
  void setJoining(boolean joins) {
    this.joins = joins;
  }

  /// Whether there may be events to read.
  public boolean isDue() {
    return firstChange.get() != 0;
  }

  /// Events for one reply.
  ///
  /// @param revision the revision for the header: the client has all events up to it
  /// @param bytes the estimated size of the events
  public record Batch(long revision, List<KeyChange> events, long bytes) {}

  /// The next events. If there are any, the watch is due again at once; otherwise after the next
  /// change.
  ///
  /// @param keysFor as [ChangeNotifier#keysFor]. It is called only after `firstChange` is reset. A
  ///   change from then on makes the watch due again, so none is missed
  /// @param bytesMax only a reply with a single revision is larger. Each slow client occupies about
  ///   this much memory
  /// @throws StoreException if the next revision was compacted, and may have events of these keys
  public Batch read(LongFunction<KeySpace> keysFor, long bytesMax) throws StoreException {
    next = Math.max(next, firstChange.getAndSet(0));
    awaitsState = true;
    Batch batch;
    KeySpace store;
    long from;
    do {
      from = next;
      store = keysFor.apply(hasRead ? from : NEWEST);
      batch = readNext(store, bytesMax);
      hasRead = true;
      // Keys from before a compaction lack the later events, so the watch reads on in newer keys.
    } while (batch.events.isEmpty() && from < keysFor.apply(NEWEST).watchableRevision());
    awaitsState = !store.hasRevisions();
    if (!batch.events.isEmpty() && firstChange.getAndSet(next) == 0) {
      due.accept(this);
    }
    return batch;
  }

  /// The revision up to which [#read] has returned all events. A progress report with an earlier
  /// one would make a client that continues from there get events twice, or from before its watch.
  public long position() {
    return next - 1;
  }

  private Batch readNext(KeySpace store, long bytesMax) throws StoreException {
    if (store.revision() - next > LATE_REVISIONS) {
      historyEnd = store.revision();
    }
    long limit = next > historyEnd ? Math.min(bytesMax, JOINED_BYTES_MAX) : bytesMax;
    List<KeyChange> found = new ArrayList<>();
    long bytes = 0;
    int revisions = 0;
    while (next <= store.revision()) {
      if (!found.isEmpty() && store.watchableRevision(next) > next) {
        break; // The events before a restore come first, and the next read fails.
      }
      List<KeyChange> events = store.events(next, keys);
      int earlier = found.size(); // The number of found events before the current revision.
      for (KeyChange event : events) {
        if (event.revision() >= next) {
          earlier = found.size();
          if (earlier > 0 && ((next > historyEnd && !joins) || revisions == REPLY_REVISIONS_MAX)) {
            return new Batch(next - 1, found, bytes);
          }
          next = event.revision() + 1;
        }
        if (concerns(event)) {
          revisions += found.size() == earlier ? 1 : 0;
          found.add(event);
          bytes += bytes(event, options.previous());
          if (earlier > 0 && bytes > limit) {
            next = event.revision();
            return new Batch(next - 1, found.subList(0, earlier), bytes);
          }
        }
      }
      if (events.isEmpty()) {
        next = store.revision() + 1;
      }
    }
    boolean isLive = !found.isEmpty() && found.getLast().revision() > historyEnd;
    return new Batch(isLive ? found.getLast().revision() : next - 1, found, bytes);
  }

  private boolean concerns(KeyChange event) {
    boolean isWanted = event.pair().isDeletion() ? options.deletions() : options.puts();
    return isWanted && keys.contains(event.pair().key());
  }

  /// The most bytes that an event takes in a reply.
  public static long bytes(KeyChange event, boolean withPrevious) {
    KeyValue previous = withPrevious ? event.previous() : null;
    return bytes(event.pair()) + (previous == null ? 0 : bytes(previous));
  }

  private static long bytes(KeyValue pair) {
    return (long) PAIR_BYTES + pair.length();
  }
}
