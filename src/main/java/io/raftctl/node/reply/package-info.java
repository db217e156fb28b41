/// Handles commands to which a state machine program (`--exec`) does not reply. After a configured
/// time, the leader writes into the log that all nodes skip the command and answer it with a
/// failure.
///
/// ```
///   leader's program is silent --> SLOW n --> REPLIED n   its reply counts
///                                        \--> SKIPPED n   every node skips entry n
///   leader's program replies   --> SETTLED n, now and then, for the followers
/// ```
///
/// [io.raftctl.node.reply.ReplyMark] is the entry in the log, [io.raftctl.node.reply.ReplyMarks]
/// derives from these entries which replies count, and [io.raftctl.node.reply.ReplyGate] decides
/// what a node does.
///
/// **A reply that was passed on is never revoked.** Entry `n` can only be skipped after a `SLOW n`
/// that counts. A `SLOW n` counts only if no `SETTLED` for `n` or a later entry, and no entry of a
/// later term than that of `n`, precedes it. So only the leader of the term of `n` can write one
/// that counts. A node passes a reply to `n` on to clients, later commands and snapshots only in
/// one of these cases:
/// - The node led the term of `n` and has not proposed `SLOW n`. It never will: it proposes that
///   only for the one entry that waits for a reply, and `n` no longer does.
/// - A `SETTLED` for `n` or a later entry is committed, with no `SLOW n` before it. A later `SLOW
///   n` does not count.
/// - An entry of a later term is committed, with no `SLOW n` before it. Here, too, a later `SLOW n`
///   does not count.
/// - No `SETTLED` of the term of `n` precedes `n` in the log. Then no `SLOW n` counts.
/// - `SLOW n` is committed, and after it `REPLIED n` before any `SKIPPED n`: the first of the two
///   decides, whichever leaders wrote them.
///
/// All of this follows from committed entries in their order, so each node and each replay gets the
/// same result. A program that ran `n` although `n` is skipped is restarted. It gets its last saved
/// state, if there is one, and then all later entries except `n`.
///
/// **Settings** decide which marks a leader proposes; each node obeys the marks in the log. With
/// `ticksMax` 0 a leader proposes no mark except `REPLIED n` for a `SLOW n` of an earlier leader. A
/// node that starts from a snapshot learns from the snapshot's sessions whether the leader of the
/// snapshot's last term marks replies. If the sessions no longer show it, the node assumes that the
/// leader has the same settings.
///
/// **Costs.** Followers run a command once the leader has marked it as settled, about a tenth of a
/// second later. If a leader crashes before its `SLOW n` is committed, the next leader cannot know
/// whether a client got the reply. So `n` is never skipped, and the nodes wait for the program as
/// with `ticksMax` 0. To avoid this, each reply would need a commit of its own.
///
/// **A term without marks**, as in a log of raftctl 0.1.0, skips nothing. A leader's first
/// `SETTLED` of a term tells the followers to wait for marks from there on.
@NullMarked
package io.raftctl.node.reply;

import org.jspecify.annotations.NullMarked;
