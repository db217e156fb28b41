package io.raftctl.node.events;

import io.raftctl.raft.EntryId;
import io.raftctl.raft.NodeId;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An event of a cluster: the new state of a node, something that has happened, or both.
///
/// Events are small: they hold only the beginning of an entry's data, and no parts of snapshots. So
/// a queue of them needs little memory.
///
/// @param atMicros the time since the start of the run, or since 1970 in a real cluster
/// @param node the node that reports the event, or to which the client sends the request; null if
///   the event belongs to no certain node, such as [Finishes] and [Says]
/// @param what null if only the state has changed
/// @param now the complete state of the node after the event; null if it has not changed
public record Event(
    long atMicros, @Nullable NodeId node, @Nullable Occurrence what, @Nullable NodeState now) {
  /// Something that has happened. Each type is named after the word for it in the JSON objects.
  public sealed interface Occurrence {}

  /// The node sends a message.
  public record Sends(NodeId to, MessageSummary message) implements Occurrence {}

  /// A message has arrived at the node.
  public record Receives(NodeId from, MessageSummary message) implements Occurrence {}

  /// A message of the node was lost on its way.
  public record Loses(NodeId to, MessageSummary message) implements Occurrence {}

  /// A leader has appended an entry of its own to its log. Term and index name this entry on all
  /// nodes.
  public record Appends(EntryId id, EntryContent entry) implements Occurrence {}

  /// An entry that was committed before the reader connected, or before this leader was elected.
  public record Holds(EntryId id, EntryContent entry) implements Occurrence {}

  /// A leader has committed all entries up to `index`.
  ///
  /// @param by the voters whose disks hold them, as far as the leader knows
  public record Commits(long index, List<NodeId> by) implements Occurrence {}

  /// A leader has found out that its disk has lost entries, and stops leading.
  public record Damaged() implements Occurrence {}

  /// Events were left out here, because there were too many: events of `node`, or of all nodes if
  /// `node` is null.
  public record Gap(long count) implements Occurrence {}

  /// The process of a node has changed its state.
  public enum ProcessChange implements Occurrence {
    STARTS,
    CRASHES,
    PAUSES,
    RESUMES
  }

  /// A client sends a request.
  ///
  /// @param call the number of the request
  public record Asks(long call, String command) implements Occurrence {}

  /// A client gets the answer to its request, or stops waiting for it.
  ///
  /// @param reply the text of the answer; null if there is none
  public record Finishes(long call, Conclusion outcome, @Nullable String reply)
      implements Occurrence {}

  /// The conclusion that a client may draw at the end of its request.
  public enum Conclusion {
    DONE("done"),
    /// Certainly not applied, now or later. A retry may succeed.
    NOT_APPLIED("refused"),
    /// The same, but a retry will not help.
    DENIED("denied"),
    /// Perhaps applied, now or later.
    INDETERMINATE("unknown");

    private final String word;

    Conclusion(String word) {
      this.word = word;
    }

    /// The word for it in the JSON objects.
    public String word() {
      return word;
    }

    /// The conclusion with this word, or null if there is none.
    static @Nullable Conclusion of(@Nullable String word) {
      return Arrays.stream(values()).filter(it -> it.word.equals(word)).findFirst().orElse(null);
    }
  }

  /// An explanation by the author of a script.
  public record Says(String text) implements Occurrence {}
}
