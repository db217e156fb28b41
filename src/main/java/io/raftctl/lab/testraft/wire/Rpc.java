package io.raftctl.lab.testraft.wire;

import java.util.List;

/// The meaning of a message between two nodes.
///
/// @param term 0 if the message has none
/// @param log the last entry of a candidate; or the entry before those of AppendEntries, and then
///   these. Empty if the message shows no entry
/// @param commit `leaderCommit`, or [#NO_INDEX]
/// @param isYes `voteGranted` or `success`
/// @param matchIndex the last entry that a reply confirms, or [#NO_INDEX]
public record Rpc(
    Kind kind,
    long term,
    List<Position> log,
    long commit,
    boolean isYes,
    long matchIndex,
    boolean hasSnapshot) {
  public static final long NO_INDEX = Integer.MIN_VALUE;

  public enum Kind {
    PRE_VOTE("PreVote"),
    PRE_VOTE_REPLY("reply to PreVote"),
    VOTE("RequestVote"),
    VOTE_REPLY("reply to RequestVote"),
    APPEND("AppendEntries"),
    APPEND_REPLY("reply to AppendEntries"),
    /// The reply to a heartbeat of its own type, which confirms no entries.
    HEARTBEAT_REPLY("reply to a heartbeat"),
    /// Such as a snapshot, or a client's request on its way to the leader.
    OTHER("unknown message");

    private final String title;

    Kind(String title) {
      this.title = title;
    }

    public String title() {
      return title;
    }
  }

  public Position previous() {
    return log.isEmpty() ? new Position(0, NO_INDEX) : log.getFirst();
  }

  public List<Position> entries() {
    return log.isEmpty() ? log : log.subList(1, log.size());
  }

  public Position last() {
    return log.isEmpty() ? previous() : log.getLast();
  }

  /// The message in the words of Figure 2.
  @Override
  public String toString() {
    List<?> shown = log.size() < 4 ? entries() : List.of(log.get(1), "...", last());
    String committed = commit == NO_INDEX ? "" : " leaderCommit=" + commit;
    String fields =
        switch (kind) {
          case PRE_VOTE, VOTE -> firstEntry("lastLog");
          case PRE_VOTE_REPLY, VOTE_REPLY -> " voteGranted=" + isYes;
          case APPEND -> firstEntry("prevLog") + " entries=" + shown + committed;
          case APPEND_REPLY -> " success=" + isYes;
          case HEARTBEAT_REPLY, OTHER -> "";
        };
    String title = kind == Kind.OTHER && hasSnapshot ? "InstallSnapshot" : kind.title;
    return kind == Kind.OTHER && term == 0 ? title : title + " term=" + term + fields;
  }

  private String firstEntry(String name) {
    Position entry = previous();
    return log.isEmpty()
        ? ""
        : " %sIndex=%d %1$sTerm=%d".formatted(name, entry.index(), entry.term());
  }
}
