package io.raftctl.store.keyspace;

import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import java.util.AbstractCollection;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/// The keys of a range at a revision of the [PackedHistory], in their order.
///
/// Each of them is either unchanged at the end of that history, or the previous pair of one later
/// event. So an iterator merges these sources, and reads no further than its caller does.
final class PackedRange extends AbstractCollection<KeyValue> {
  private final long revision;
  private final KeyRange range;
  private final List<EventBlock> blocks;
  private final Collection<KeyValue> atEnd;
  private final int size;

  /// @param blocks those with events after the revision
  /// @param atEnd the keys of the range after the last block
  PackedRange(long revision, KeyRange range, List<EventBlock> blocks, Collection<KeyValue> atEnd) {
    this.revision = revision;
    this.range = range;
    this.blocks = blocks;
    this.atEnd = atEnd;
    this.size =
        atEnd.size() - blocks.stream().mapToInt(it -> it.growthAfter(revision, range)).sum();
  }

  @Override
  public int size() {
    return size;
  }

  @Override
  public Iterator<KeyValue> iterator() {
    return new Merge();
  }

  /// Reads the previous pairs of one block that were current at the revision.
  private final class Cursor {
    private final EventBlock block;
    private final int end;
    private int position;
    private int row;

    Cursor(EventBlock block) {
      this.block = block;
      this.position = block.startOf(range);
      this.end = block.endOf(range);
    }

    boolean advance() {
      while (position < end) {
        row = block.rowAt(position++);
        if (block.hasPairAt(row, revision)) {
          return true;
        }
      }
      return false;
    }

    Bytes key() {
      return block.key(row);
    }
  }

  private final class Merge implements Iterator<KeyValue> {
    private final PriorityQueue<Cursor> cursors =
        new PriorityQueue<>((left, right) -> left.key().compareTo(right.key()));
    private final Iterator<KeyValue> newest = atEnd.iterator();

    /// The next pair of `newest`; null after the last one.
    private @Nullable KeyValue candidate = newest.hasNext() ? newest.next() : null;

    private int left = size;

    Merge() {
      for (EventBlock block : blocks) {
        if (block.mayHavePairsAt(revision)) {
          advance(new Cursor(block));
        }
      }
    }

    private void advance(Cursor cursor) {
      if (cursor.advance()) {
        cursors.add(cursor);
      }
    }

    @Override
    public boolean hasNext() {
      return left > 0;
    }

    @Override
    public KeyValue next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      left--;
      while (candidate != null
          && (cursors.isEmpty() || candidate.key().compareTo(cursors.element().key()) < 0)) {
        KeyValue pair = candidate;
        candidate = newest.hasNext() ? newest.next() : null;
        if (pair.modRevision() <= revision) {
          return pair;
        }
      }
      Cursor first = cursors.remove();
      KeyValue pair = Objects.requireNonNull(first.block.previous(first.row));
      advance(first);
      return pair;
    }
  }
}
