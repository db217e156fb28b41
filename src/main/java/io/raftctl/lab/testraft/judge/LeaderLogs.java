package io.raftctl.lab.testraft.judge;

import io.raftctl.lab.testraft.wire.Numbering;
import io.raftctl.lab.testraft.wire.Packet;
import io.raftctl.lab.testraft.wire.Position;
import java.util.Collections;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Follows the entries that each leader has shown, and checks the properties of Figure 3.
public final class LeaderLogs {
  /// The most by which `lastLogIndex` and `prevLogIndex` of one entry differ in a program.
  private static final long OFFSET_MAX = 2;

  private record Shown(Position entry, Packet by) {}

  private final Numbering numbering;

  /// The known entries of the leader of each term, by index.
  private final TreeMap<Long, TreeMap<Long, Shown>> logs = new TreeMap<>();

  private final TreeMap<Long, Shown> committed = new TreeMap<>();
  private final TreeSet<Long> offsets = new TreeSet<>();

  /// The entry before the first one of each term.
  private final TreeMap<Long, Position> beforeTerm = new TreeMap<>();

  LeaderLogs(Numbering numbering) {
    this.numbering = numbering;
  }

  public SortedMap<Long, Position> beforeTerm() {
    return Collections.unmodifiableSortedMap(beforeTerm);
  }

  public Position last(long term) {
    return entry(term, log(term).isEmpty() ? numbering.base() : log(term).lastKey());
  }

  /// The entry of a leader; with term 0 if the leader has not shown it.
  Position entry(long term, long index) {
    Shown shown = log(term).get(index);
    return shown == null ? new Position(0, index) : shown.entry;
  }

  /// The first message in which a leader has shown an entry; null if it has not.
  @Nullable Packet firstSent(long term, long index) {
    Shown shown = log(term).get(index);
    return shown == null ? null : shown.by;
  }

  /// The latest entry that a candidate can mean. Some programs count entries in RequestVote and use
  /// indexes in AppendEntries. The first entry of an elected candidate shows the difference.
  public Position meantBy(Position last) {
    long offset = offsets.isEmpty() ? OFFSET_MAX : offsets.last();
    return new Position(last.term(), last.index() + offset);
  }

  /// Whether an election after the first entries has shown that difference.
  public boolean knowsOffset() {
    return !offsets.isEmpty();
  }

  void sent(Packet append, Leaders leaders) {
    Position before = append.rpc().previous();
    for (Position entry : append.rpc().log()) {
      if (numbering.isEntry(entry)) {
        show(entry, append);
      }
      if (entry.term() > before.term() && beforeTerm.putIfAbsent(entry.term(), before) == null) {
        Position named = leaders.campaign(append).map(packet -> packet.rpc().last()).orElse(entry);
        if (entry.term() == append.term() && named.term() > 0 && named.term() == before.term()) {
          offsets.add(Math.clamp(before.index() - named.index(), -1, OFFSET_MAX));
        }
      }
      before = entry;
    }
    long known = committed.isEmpty() ? numbering.base() : committed.lastKey();
    log(append.term())
        .subMap(known, false, Math.max(known, numbering.commitIndex(append)), true)
        .forEach((index, shown) -> committed.put(index, new Shown(shown.entry, append)));
  }

  private void show(Position entry, Packet append) {
    Shown own = log(append.term()).putIfAbsent(entry.index(), new Shown(entry, append));
    if (own != null && !own.entry.equals(entry)) {
      String act = "named %s, and earlier in its term %s";
      throw Requirement.APPEND_ONLY.brokenBy(append, act, entry, own.entry).with(own.by);
    }
    Shown safe = committed.get(entry.index());
    if (safe != null && safe.by.term() < append.term() && !safe.entry.equals(entry)) {
      String act = "named %s in place of the committed %s";
      throw Requirement.LEADER_COMPLETENESS.brokenBy(append, act, entry, safe.entry).with(safe.by);
    }
  }

  private NavigableMap<Long, Shown> log(long term) {
    return logs.computeIfAbsent(term, _ -> new TreeMap<>());
  }
}
