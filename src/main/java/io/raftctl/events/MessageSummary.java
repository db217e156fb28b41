package io.raftctl.events;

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

  /// The last entry of a candidate.
  public record Candidate(EntryId last) implements Detail {}

  /// The answer to a candidate.
  ///
  /// @param because the reason of a refusal; null if the vote is granted, or if the reason is
  ///   unknown
  public record Vote(boolean granted, @Nullable VoteRefusal because) implements Detail {}

  /// The summary of a message; null if it is left out.
  ///
  /// @param because the reason of a refused vote, or null
  static @Nullable MessageSummary of(Message message, @Nullable VoteRefusal because) {
    return switch (message) {
      case Message.Heartbeat it -> new MessageSummary(Kind.HEARTBEAT, it.round(), it.term(), null);
      case Message.AppendEntries it ->
          new MessageSummary(
              Kind.ENTRIES,
              it.lastMatch(),
              it.term(),
              new Range(it.previous().index() + 1, it.lastMatch()));
      case Message.AppendAccepted it ->
          new MessageSummary(Kind.ACCEPTED, it.heldIndex(), it.term(), null);
      case Message.AppendRejected it ->
          new MessageSummary(Kind.REJECTED, it.previous().index(), it.term(), null);
      case Message.RequestPreVote it ->
          new MessageSummary(Kind.PRE_VOTE_REQUEST, it.term(), it.term(), new Candidate(it.last()));
      case Message.PreVoteReply it ->
          new MessageSummary(
              Kind.PRE_VOTE, it.askedTerm(), it.term(), new Vote(it.granted(), because));
      case Message.RequestVote it ->
          new MessageSummary(Kind.VOTE_REQUEST, it.term(), it.term(), new Candidate(it.last()));
      case Message.VoteReply it ->
          new MessageSummary(Kind.VOTE, it.term(), it.term(), new Vote(it.granted(), because));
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
}
