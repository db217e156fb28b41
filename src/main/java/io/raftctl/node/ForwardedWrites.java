package io.raftctl.node;

import io.raftctl.raft.Entry;
import java.util.Collections;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Looks for forwarded writes among the entries that this node applies. So the node learns their
/// outcome even if the leader never answers.
///
/// A leader appends a write only in the term of its [ForwardTag]. Terms never decrease along the
/// log, so a write that has not appeared before the first entry of a later term never will.
///
/// Any thread may call [#open]. Only the loop's thread calls the other methods, and completes the
/// futures.
public final class ForwardedWrites {
  private final ConcurrentHashMap<Long, Write> bySession = new ConcurrentHashMap<>();

  private long appliedTerm;

  /// The writes that are still to be checked since `appliedTerm` has risen.
  private Iterator<Write> unchecked = Collections.emptyIterator();

  /// The number of times that a snapshot has replaced entries.
  private final AtomicLong skips = new AtomicLong();

  /// One attempt to forward a write.
  public final class Write {
    private final ForwardTag tag;
    private final long skipsBefore = skips.get();
    private final CompletableFuture<Answer> outcome = new CompletableFuture<>();
    private final CompletableFuture<Void> termEnded = new CompletableFuture<>();

    private Write(ForwardTag tag) {
      this.tag = tag;
    }

    /// [Answer.Done] if the write was applied, [Answer.Unavailable] if it never will be, and
    /// [Answer.Indeterminate] if this node cannot know.
    public CompletableFuture<Answer> outcome() {
      return outcome;
    }

    /// Completes after the outcome, once an entry of a later term is applied.
    public CompletableFuture<Void> termEnded() {
      return termEnded;
    }

    public void close() {
      bySession.remove(tag.session());
    }

    private void endTerm() {
      outcome.complete(
          skips.get() == skipsBefore
              ? new Answer.Unavailable("the leader has changed")
              : new Answer.Indeterminate("this node continued from a snapshot"));
      termEnded.complete(null);
    }
  }

  /// Must be called before the write leaves this node.
  public Write open(ForwardTag tag) {
    Write write = new Write(tag);
    bySession.put(tag.session(), write);
    return write;
  }

  boolean awaits(Entry entry) {
    return find(entry) != null;
  }

  void applied(Entry entry, Answer outcome) {
    Write write = find(entry);
    if (write != null) {
      write.outcome.complete(outcome);
    }
    if (entry.term() > appliedTerm) {
      appliedTerm = entry.term();
      unchecked = bySession.values().iterator();
      endEarlierTerms();
    }
  }

  /// A snapshot has replaced entries, and any of the open writes may be among them.
  void skipped() {
    skips.incrementAndGet();
  }

  /// Ends the writes of earlier terms. It checks at most [PendingRequests#PER_TICK] writes, and
  /// each tick calls it again.
  void endEarlierTerms() {
    for (int count = 0; count < PendingRequests.PER_TICK && unchecked.hasNext(); count++) {
      Write write = unchecked.next();
      if (write.tag.term() < appliedTerm) {
        write.endTerm();
      }
    }
  }

  private @Nullable Write find(Entry entry) {
    return bySession.isEmpty() || entry.kind() != Entry.Kind.COMMAND
        ? null
        : bySession.get(CommandEnvelope.session(entry.data()));
  }
}
