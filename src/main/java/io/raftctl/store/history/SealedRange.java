package io.raftctl.store.history;

import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import java.util.AbstractCollection;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/// The keys of a range at a sealed revision, in their order. For one thread.
///
/// Each of them is either unchanged after the last block, or the previous pair of one later event.
/// So an iterator merges these sources, and reads no further than its caller does.
public final class SealedRange extends AbstractCollection<KeyValue> {
  private final long revision;
  private final KeyRange range;
  private final List<HistoryBlock> blocks;
  private final Collection<KeyValue> atEnd;

  /// Negative until it is known.
  private int size = -1;

  /// @param blocks those with events after the revision
  /// @param atEnd the keys of the range after the last block
  public SealedRange(
      long revision, KeyRange range, List<HistoryBlock> blocks, Collection<KeyValue> atEnd) {
    this.revision = revision;
    this.range = range;
    this.blocks = blocks;
    this.atEnd = atEnd;
  }

  @Override
  public int size() {
    if (size < 0) {
      size = atEnd.size() - blocks.stream().mapToInt(it -> it.growthAfter(revision, range)).sum();
    }
    return size;
  }

  @Override
  public Iterator<KeyValue> iterator() {
    return new Merge();
  }

  /// The next pair of a block, and the rest.
  private record Source(KeyValue pair, ReplacedPairs rest) {}

  private final class Merge implements Iterator<KeyValue> {
    private final PriorityQueue<Source> replaced =
        new PriorityQueue<>((left, right) -> left.pair.key().compareTo(right.pair.key()));
    private final Iterator<KeyValue> newest = atEnd.iterator();

    /// The next pair of `newest`, which may be too new; null after the last one.
    private @Nullable KeyValue candidate = newest.hasNext() ? newest.next() : null;

    Merge() {
      for (HistoryBlock block : blocks) {
        if (block.mayHavePairsAt(revision)) {
          advance(block.replacedPairs(range, revision));
        }
      }
    }

    private void advance(ReplacedPairs source) {
      KeyValue pair = source.next();
      if (pair != null) {
        replaced.add(new Source(pair, source));
      }
    }

    /// Skips the candidates that are too new, and returns the next one if it precedes all replaced
    /// pairs.
    private @Nullable KeyValue unchanged() {
      while (candidate != null
          && (replaced.isEmpty() || candidate.key().compareTo(replaced.element().pair.key()) < 0)) {
        if (candidate.modRevision() <= revision) {
          return candidate;
        }
        skipCandidate();
      }
      return null;
    }

    private void skipCandidate() {
      candidate = newest.hasNext() ? newest.next() : null;
    }

    @Override
    public boolean hasNext() {
      return !replaced.isEmpty() || unchanged() != null;
    }

    @Override
    public KeyValue next() {
      KeyValue pair = unchanged();
      if (pair != null) {
        skipCandidate();
        return pair;
      }
      Source first = replaced.remove();
      advance(first.rest);
      return first.pair;
    }
  }
}
