package io.raftctl.store.history;

import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/// The pairs of a range that were current at a revision, and that the events of one block have
/// replaced, in the order of their keys. It has one page in memory. For one thread.
final class ReplacedPairs {
  private final BlockIndex index;
  private final KeyRange range;
  private final long revision;
  private final Iterator<BlockIndex.Page> pages;
  private @Nullable IndexEntries entries;

  ReplacedPairs(BlockIndex index, KeyRange range, long revision) {
    this.index = index;
    this.range = range;
    this.revision = revision;
    this.pages = index.pagesOf(range, revision).iterator();
  }

  /// The next pair; null after the last one.
  @Nullable KeyValue next() {
    while (true) {
      while (entries != null && entries.next()) {
        KeyValue pair = entries.pairAt(revision, range);
        if (pair != null) {
          return pair;
        }
      }
      if (!pages.hasNext()) {
        return null;
      }
      BlockIndex.Page page = pages.next();
      entries = page.oldestRevision() <= revision ? index.entries(page) : null;
    }
  }
}
