package io.raftctl.raft;

import io.raftctl.raft.members.TermOpenings;
import io.raftctl.raft.members.TermOpenings.Opening;
import java.util.Collections;
import java.util.SortedMap;

/// Recognizes a log of the same cluster that Raft could not have produced beside this node's log.
/// That happens after a majority was rolled back. Such nodes must exchange nothing, because they
/// would take different entries for equal ones. Any thread may use it.
///
/// @param openings by their terms, all that this node's log and snapshot name
/// @param committed the last entry that this node knows to be committed
/// @param term no entry up to `committed` was committed in a later term
public record DivergenceCheck(SortedMap<Long, Opening> openings, EntryId committed, long term) {
  /// The check of a node without a log.
  public static final DivergenceCheck NONE =
      new DivergenceCheck(Collections.emptySortedMap(), EntryId.NONE, 0);

  /// The committed entry, if the check can use it after a restart; otherwise [EntryId#NONE]. An
  /// older entry may have been committed in a term that is not on the disk yet.
  public EntryId entryToSave() {
    return committed.term() == term ? committed : EntryId.NONE;
  }

  /// Whether the log with these openings has diverged from this node's.
  public boolean hasDiverged(TermOpenings other) {
    return hasOtherLeader(other) || lacksCommitted(other);
  }

  /// A term has only one leader (§5.2). If the last common term has the same one, both logs are
  /// equal up to its opening.
  private boolean hasOtherLeader(TermOpenings other) {
    for (Opening theirs : other.all().reversed()) {
      Opening own = openings.get(theirs.id().term());
      if (own != null) {
        return own.run() != theirs.run();
      }
    }
    return false;
  }

  /// A leader has all entries that are committed up to its term (§5.4).
  private boolean lacksCommitted(TermOpenings other) {
    return other.lastTerm() >= term && other.contradicts(committed);
  }
}
