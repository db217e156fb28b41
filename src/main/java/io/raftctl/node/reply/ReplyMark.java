package io.raftctl.node.reply;

import io.raftctl.api.RequestId;
import io.raftctl.node.CommandEnvelope;
import io.raftctl.raft.Entry;
import io.raftctl.statemachine.session.SessionCommand;
import org.jspecify.annotations.Nullable;

/// An entry in which a leader states whether a program has replied to an earlier entry.
///
/// It has the form of a cancelled request in a session that no client uses. A node that does not
/// know marks treats it as that, so its table of sessions stays equal to those of the others. The
/// request's number encodes the kind and the leader's term, so the sessions in a snapshot still
/// tell whether that leader marks replies. `since` is the index.
///
/// @param term the term in which it was proposed; it has no effect in any other
/// @param index the entry that the program has to reply to
public record ReplyMark(Kind kind, long term, long index) {
  /// `raftctl!` in ASCII. Clients draw their sessions at random from 64 bits, so a collision is
  /// practically impossible.
  public static final long SESSION = 0x7261_6674_6374_6c21L;

  public enum Kind {
    /// There is no reply yet. From here on a reply counts only after `REPLIED`.
    SLOW(0),
    /// The reply has arrived and counts.
    REPLIED(1),
    /// No reply arrived in time: every node skips the command and answers it with a failure.
    SKIPPED(2),
    /// Every node may pass on the replies up to this entry. It is the last kind because a session
    /// that grows too large forgets its lowest requests first.
    SETTLED(3);

    private final int code;

    Kind(int code) {
      this.code = code;
    }

    RequestId request(long term) {
      return new RequestId(SESSION, 4 * term + code);
    }
  }

  /// Decodes the mark in an entry; null if the entry is none.
  static @Nullable ReplyMark of(Entry entry) {
    if (entry.kind() != Entry.Kind.COMMAND
        || entry.data().length != CommandEnvelope.CANCEL_BYTES
        || !(CommandEnvelope.decode(entry.data()) instanceof SessionCommand.Cancel cancel)) {
      return null;
    }
    for (Kind kind : Kind.values()) {
      if (cancel.id().equals(kind.request(entry.term()))) {
        return new ReplyMark(kind, entry.term(), cancel.since());
      }
    }
    return null;
  }

  public SessionCommand command() {
    return new SessionCommand.Cancel(kind.request(term), index);
  }
}
