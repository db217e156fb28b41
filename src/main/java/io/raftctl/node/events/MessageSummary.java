package io.raftctl.node.events;

import io.raftctl.raft.EntryId;
import io.raftctl.raft.Message;
import org.jspecify.annotations.Nullable;

/// A message without its data.
///
/// Some messages have no summary, because they would hide the others: answers to heartbeats and to
/// parts of snapshots, messages for reads, requests for terms or lost data, and reported terms.
///
/// @param id a number that both ends know, by which a reader pairs the two events of a message: for
///   example the round of a heartbeat, the last index of entries, or the term of a vote
/// @param term the sender's term; 0 in a message without one
public record MessageSummary(Kind kind, long id, long term, @Nullable Detail detail) {
  /// The type of a message.
  public enum Kind {
    HEARTBEAT,
    ENTRIES,
    ACCEPTED,
    REJECTED,
    PRE_VOTE_REQUEST,
    PRE_VOTE,
    VOTE_REQUEST,
    VOTE,
    /// The leader tells the receiver to campaign.
    TRANSFER,
    /// A part of a snapshot.
    SNAPSHOT,
    /// Entries that the receiver has lost.
    REPAIR
  }

  /// Details that only some kinds of messages have.
  public sealed interface Detail {}

  /// The indexes of the entries in a message.
  public record Range(long first, long last) implements Detail {}

  /// The arguments of AppendEntries in Figure 2 of the paper, without the data of the entries.
  ///
  /// @param last the index of the last entry
  /// @param commit the leader's commit index
  public record Append(EntryId previous, long last, long commit) implements Detail {}

  /// The commit index in a heartbeat.
  public record Commit(long index) implements Detail {}

  /// The reason for which a follower rejects entries.
  ///
  /// @param previous the leader's entry before them, which the follower lacks
  /// @param conflict the term of the follower's own entry at that index; 0 if it has none
  public record Rejection(EntryId previous, long conflict) implements Detail {}

  /// The last entry of a candidate.
  public record Candidate(EntryId last) implements Detail {}

  /// The answer to a candidate.
  ///
  /// @param because the reason of a refusal; null if the vote is granted, or if the reason is
  ///   unknown
  public record Vote(boolean granted, @Nullable VoteRefusal because) implements Detail {}

  /// The summary of a message; null if it is left out.
  ///
  /// @param reason the details of a refused vote or a rejection, which only its sender knows; or
  ///   null
  static @Nullable MessageSummary of(Message message, @Nullable Detail reason) {
    return switch (message) {
      case Message.Heartbeat it ->
          new MessageSummary(Kind.HEARTBEAT, it.round(), it.term(), new Commit(it.commitIndex()));
      case Message.AppendEntries it ->
          new MessageSummary(
              Kind.ENTRIES,
              it.lastMatch(),
              it.term(),
              new Append(it.previous(), it.lastMatch(), it.commitIndex()));
      case Message.AppendAccepted it ->
          new MessageSummary(Kind.ACCEPTED, it.heldIndex(), it.term(), null);
      case Message.AppendRejected it ->
          new MessageSummary(Kind.REJECTED, it.previous().index(), it.term(), reason);
      case Message.RequestPreVote it ->
          new MessageSummary(Kind.PRE_VOTE_REQUEST, it.term(), it.term(), new Candidate(it.last()));
      case Message.PreVoteReply it ->
          new MessageSummary(Kind.PRE_VOTE, it.askedTerm(), it.term(), vote(it.granted(), reason));
      case Message.RequestVote it ->
          new MessageSummary(Kind.VOTE_REQUEST, it.term(), it.term(), new Candidate(it.last()));
      case Message.VoteReply it ->
          new MessageSummary(Kind.VOTE, it.term(), it.term(), vote(it.granted(), reason));
      case Message.TimeoutNow it -> new MessageSummary(Kind.TRANSFER, it.term(), it.term(), null);
      case Message.InstallSnapshot it ->
          new MessageSummary(Kind.SNAPSHOT, it.chunk().position(), it.term(), null);
      case Message.ChunkReply it ->
          new MessageSummary(Kind.SNAPSHOT, it.chunk().position(), 0, null);
      case Message.EntriesReply it when !it.entries().isEmpty() ->
          new MessageSummary(
              Kind.REPAIR,
              it.entries().getLast().index(),
              0,
              new Range(it.entries().getFirst().index(), it.entries().getLast().index()));
      default -> null;
    };
  }

  private static Detail vote(boolean granted, @Nullable Detail reason) {
    return reason == null ? new Vote(granted, null) : reason;
  }
}
