package io.raftctl.raft.members;

import io.raftctl.raft.EntryId;
import java.util.ArrayList;
import java.util.List;

/// The entries with which the last leaders of a log have opened their terms.
///
/// If a majority is rolled back, it elects leaders for the same terms again. An index and a term
/// then no longer identify an entry. So each opening also has a random number, by which
/// [io.raftctl.raft.DivergenceCheck] tells the two logs apart.
///
/// @param all in the order of the log, without a gap
public record TermOpenings(List<Opening> all) {
  public static final TermOpenings NONE = new TermOpenings(List.of());

  /// The number of openings that a configuration keeps, and thus a snapshot.
  public static final int KEPT_MAX = 16;

  /// @param id the first entry of the term
  /// @param run the random number of the leader's process
  public record Opening(EntryId id, long run) {}

  public TermOpenings {
    all = List.copyOf(all);
  }

  /// The term of the last opening; 0 if there is none.
  public long lastTerm() {
    return all.isEmpty() ? 0 : all.getLast().id.term();
  }

  /// These openings and the next one, at most [#KEPT_MAX].
  public TermOpenings followedBy(Opening next) {
    List<Opening> kept = new ArrayList<>(all);
    kept.add(next);
    return new TermOpenings(kept.subList(Math.max(0, kept.size() - KEPT_MAX), kept.size()));
  }

  /// Whether the log has another entry at this index, or will get one from its last leader. False
  /// if the index is before the first opening.
  public boolean contradicts(EntryId entry) {
    for (Opening opening : all.reversed()) {
      if (opening.id.index() <= entry.index()) {
        return opening.id.term() != entry.term();
      }
    }
    return false;
  }
}
