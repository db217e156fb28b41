package io.raftctl.store.history;

import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.FieldFormat;
import io.raftctl.store.request.KeyChange;
import io.raftctl.store.request.KeyRange;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// The events of a block in the order of their keys, and then of their revisions. [IndexEntries]
/// has the format of a page.
///
/// @param start the revision before the first event
record BlockIndex(long start, List<Page> pages, KeyFilter keys, BlockValues values) {
  /// @param firstRevision that of the first entry
  /// @param oldestRevision no previous pair is older than this
  /// @param creations the entries that have added a key
  /// @param deletions those that have removed one
  record Page(
      Bytes firstKey,
      long firstRevision,
      long oldestRevision,
      int creations,
      int deletions,
      Extent extent) {
    private void write(DataOutputStream out) throws IOException {
      FieldFormat.write(firstKey, out);
      FieldFormat.writeNumber(firstRevision, out);
      FieldFormat.writeNumber(oldestRevision, out);
      FieldFormat.writeNumber(creations, out);
      FieldFormat.writeNumber(deletions, out);
      extent.write(out);
    }

    private static Page read(DataInputStream in) throws IOException {
      return new Page(
          FieldFormat.bytes(in),
          FieldFormat.number(in),
          FieldFormat.number(in),
          (int) FieldFormat.number(in),
          (int) FieldFormat.number(in),
          Extent.read(in));
    }
  }

  /// The pages that may have events of a range after a revision.
  List<Page> pagesOf(KeyRange range, long revision) {
    if (range.isSingleKey() && !keys.mayHave(range.start())) {
      return List.of();
    }
    int after =
        BinarySearch.first(
            pages.size(),
            at -> {
              int order = pages.get(at).firstKey.compareTo(range.start());
              return order > 0 || (order == 0 && pages.get(at).firstRevision > revision);
            });
    int end = after;
    if (after < pages.size() && range.contains(pages.get(after).firstKey)) {
      end +=
          BinarySearch.first(
              pages.size() - after, at -> !range.contains(pages.get(after + at).firstKey));
    }
    return pages.subList(Math.max(0, after - 1), end);
  }

  IndexEntries entries(Page page) {
    return new IndexEntries(values.page(page.extent), start, values);
  }

  /// The creations minus the deletions of a range after a revision.
  int growthAfter(long revision, KeyRange range) {
    List<Page> found = pagesOf(range, revision);
    int growth = 0;
    for (int at = 0; at < found.size(); at++) {
      Page page = found.get(at);
      boolean isInRange =
          range.contains(page.firstKey) && (at < found.size() - 1 || range.isUnbounded());
      if (isInRange && revision <= start) {
        growth += page.creations - page.deletions;
      } else if (page.creations + page.deletions > 0) {
        growth += countGrowth(entries(page), revision, range);
      }
    }
    return growth;
  }

  private static int countGrowth(IndexEntries entries, long revision, KeyRange range) {
    int growth = 0;
    while (entries.next()) {
      if (entries.growth() != 0 && entries.revision() > revision && range.contains(entries.key())) {
        growth += entries.growth();
      }
    }
    return growth;
  }

  /// The events of a range after a revision that some pages have, by their index in the block.
  SortedMap<Integer, KeyChange> eventsOf(KeyRange range, long revision, List<Page> found) {
    SortedMap<Integer, KeyChange> events = new TreeMap<>();
    for (Page page : found) {
      for (IndexEntries entries = entries(page); entries.next(); ) {
        Bytes key = entries.key();
        if (entries.revision() > revision && range.contains(key)) {
          entries.addEvent(key, events);
        }
      }
    }
    return events;
  }

  void write(DataOutputStream out) throws IOException {
    FieldFormat.write(pages, out, Page::write);
    keys.write(out);
  }

  static BlockIndex read(DataInputStream in, long start, BlockValues values) throws IOException {
    return new BlockIndex(start, FieldFormat.list(in, Page::read), KeyFilter.read(in), values);
  }
}
