package io.raftctl.storage.log;

import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.log.TermRuns;
import io.raftctl.storage.log.RecordFormat.Position;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The positions of the entries in the log. Not safe for several threads.
///
/// A point is the position of one entry. Between two points, entries are contiguous in one segment.
/// So a reader finds an entry by reading on from the point before it.
final class LogIndex {
  /// The least number of bytes between two points of contiguous entries in a segment, and about the
  /// most that a reader has to skip.
  private static final int SPACING = 16 << 10;

  private final TermRuns terms = new TermRuns();
  private long[] indices = new long[64];
  private long[] positions = new long[64];
  private int[] ordinals = new int[64];
  private int points;

  /// Whether the next entry does not directly follow the last one.
  private boolean broken = true;

  /// The places at which the log may begin after segments are removed, ascending.
  private final List<Cut> cuts = new ArrayList<>();

  /// The segment in which the log ends.
  private long segment;

  /// A place at which the log may begin. This segment and later ones contain all entries after
  /// `last`, and no valid entry up to `last`.
  ///
  /// @param position the position of the start record that states this
  record Cut(long segment, EntryId last, long position) {}

  /// A run of contiguous entries.
  ///
  /// @param position the position of the first one
  /// @param ordinal the number of records before it in its segment
  record Run(long first, long last, long position, int ordinal) {}

  TermRuns terms() {
    return terms;
  }

  /// Adds an entry, which replaces all entries from its index on.
  ///
  /// @param ordinal the number of records before it in its segment
  void put(EntryId id, long position, int ordinal) {
    if (id.index() <= terms.lastIndex()) {
      truncateFrom(id.index());
    }
    segment = Position.segment(position);
    terms.append(id);
    // The first entry of a segment always gets a point, because the upper half of a position is the
    // number of the segment.
    if (broken || position - positions[points - 1] >= SPACING) {
      add(id.index(), position, ordinal);
      broken = false;
    }
  }

  /// Checks that entries follow each other and the log.
  ///
  /// @throws IllegalArgumentException if they do not
  void requireFits(List<Entry> entries) {
    if (entries.isEmpty()) {
      return;
    }
    long first = entries.getFirst().index();
    if (first < terms.firstIndex() || first > terms.lastIndex() + 1) {
      throw new IllegalArgumentException("entry " + first + " cannot follow " + terms.last());
    }
    long term = terms.termAt(first - 1);
    for (int i = 0; i < entries.size(); i++) {
      EntryId id = entries.get(i).id();
      if (id.index() != first + i || id.term() < Math.max(1, term)) {
        throw new IllegalArgumentException("entry " + id + " is out of order");
      }
      term = id.term();
    }
  }

  /// The segment in which the log ends.
  long segment() {
    return segment;
  }

  /// The next entry follows in this segment, or in a later one that begins with a start record.
  void resumeIn(long number) {
    segment = number;
  }

  /// The next entries are in a new segment, which begins with the id of the last entry.
  void beginSegment(Segment home) {
    segment = home.number();
    cuts.add(new Cut(segment, terms.last(), Position.of(home, Segment.FIRST)));
  }

  /// Discards all entries. The next one follows `last`, as the start record at `position` states.
  ///
  /// A reader can begin only at the start of a segment. If the record is in the middle of one, the
  /// log therefore begins at the segment of the last cut before it.
  void startAfter(EntryId last, long position) {
    boolean first = Position.at(position) == Segment.FIRST;
    segment = Position.segment(position);
    long beginning = first ? segment : cuts.isEmpty() ? 0 : cuts.getLast().segment;
    terms.startAfter(last);
    points = 0;
    broken = true;
    cuts.clear();
    if (beginning > 0) {
      cuts.add(new Cut(beginning, last, position));
    }
  }

  /// The last cut that keeps all entries after `index`, and whose start record lies before `end`;
  /// null if there is none.
  @Nullable Cut cutUpTo(long index, long end) {
    Cut found = null;
    for (Cut cut : cuts) {
      if (cut.last.index() <= index && cut.position < end) {
        found = cut;
      }
    }
    return found;
  }

  /// Discards everything before a cut.
  void compact(Cut cut) {
    terms.compactTo(cut.last.index());
    int first = 0;
    while (first < points && indices[first] <= cut.last.index()) {
      first++;
    }
    if (first > 0) { // Each sync repeats the last cut.
      points -= first;
      System.arraycopy(indices, first, indices, 0, points);
      System.arraycopy(positions, first, positions, 0, points);
      System.arraycopy(ordinals, first, ordinals, 0, points);
    }
    broken |= points == 0;
    cuts.removeIf(earlier -> earlier.segment < cut.segment);
  }

  /// The run that contains `index`.
  Run runOf(long index) {
    int found = Arrays.binarySearch(indices, 0, points, index);
    int point = found >= 0 ? found : -found - 2;
    long last = point + 1 < points ? indices[point + 1] - 1 : terms.lastIndex();
    return new Run(indices[point], last, positions[point], ordinals[point]);
  }

  private void truncateFrom(long index) {
    terms.truncateFrom(index);
    while (points > 0 && indices[points - 1] >= index) {
      points--;
    }
    while (!cuts.isEmpty() && cuts.getLast().last.index() >= index) {
      cuts.removeLast();
    }
    broken = true;
  }

  private void add(long index, long position, int ordinal) {
    if (points == indices.length) {
      indices = Arrays.copyOf(indices, 2 * points);
      positions = Arrays.copyOf(positions, 2 * points);
      ordinals = Arrays.copyOf(ordinals, 2 * points);
    }
    indices[points] = index;
    positions[points] = position;
    ordinals[points] = ordinal;
    points++;
  }
}
