package io.raftctl.lab.testraft.wire;

import java.util.List;

/// The way in which a program numbers its entries.
///
/// @param base the `prevLogIndex` before the first entry: 0 as in the paper, -1 if the log begins
///   at 0, or 1 after a dummy entry
/// @param commitExcess 1 if `leaderCommit` may be a number of entries instead of an index
/// @param isKnown false if the messages have not shown entries with their terms
public record Numbering(long base, long commitExcess, boolean isKnown) {
  public static final Numbering UNKNOWN = new Numbering(0, 0, false);

  /// Finds the numbering in the AppendEntries of a run that ends with writes and then heartbeats.
  public static Numbering of(List<Packet> appends) {
    List<Packet> filled = appends.stream().filter(MessageMatcher.ENTRIES).toList();
    long base =
        filled.stream()
            .flatMap(packet -> packet.rpc().entries().stream())
            .filter(entry -> entry.term() > 0) // Some leaders also send their dummy entry.
            .mapToLong(entry -> entry.index() - 1)
            .min()
            .orElse(0);
    long last = base;
    boolean exceedsLog = false;
    boolean endsIdle = false;
    for (Packet packet : appends) {
      Rpc rpc = packet.rpc();
      endsIdle |= rpc.commit() != Rpc.NO_INDEX && rpc.entries().isEmpty();
      endsIdle &= rpc.last().index() <= last;
      last = Math.max(last, rpc.last().index());
      exceedsLog |= rpc.commit() > last;
    }
    boolean isKnown = filled.stream().anyMatch(sent -> sent.rpc().last().term() > 0);
    return new Numbering(base, exceedsLog || !endsIdle ? 1 : 0, isKnown);
  }

  /// The last index that a message certainly calls committed.
  public long commitIndex(Packet append) {
    return Math.max(base, append.rpc().commit() - commitExcess);
  }

  /// Whether a position is that of a real entry with a known term.
  public boolean isEntry(Position position) {
    return position.index() > base && position.term() > 0;
  }
}
