package io.raftctl.lab.testraft.wire;

/// The place of an entry, with the index that the tested program gives it.
///
/// @param term 0 if the messages do not show it, and before the first entry
/// @param index may be -1, if the log begins at 0
public record Position(long term, long index) {
  /// Whether a log that ends here is less up-to-date than one that ends at `other` (§5.4.1).
  public boolean isOlderThan(Position other) {
    return term < other.term || (term == other.term && index < other.index);
  }

  @Override
  public String toString() {
    return "entry " + index + (term == 0 ? "" : " of term " + term);
  }
}
