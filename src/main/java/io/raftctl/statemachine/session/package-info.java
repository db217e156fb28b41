/// Exactly-once commands: a replicated record of clients' requests. A request that is sent again is
/// not run again, and gets the first reply again (thesis §6.3).
///
/// ```
/// committed entry -> SessionMachine.apply -> SessionTable: seen before? -> its first reply
///                          |                       no
///                          +---> StateMachine.apply, and the table remembers the reply
/// ```
///
/// A request is identified by its session, 64 bits that the client draws at random, and by its
/// sequence in the session. Read [io.raftctl.statemachine.session.SessionCommand] for the kinds of
/// entries, [io.raftctl.statemachine.session.RequestHeader] for the information about a request,
/// [io.raftctl.statemachine.session.RequestState] for its possible states, then
/// [io.raftctl.statemachine.session.SessionTable].
///
/// **Opening costs nothing.** The first committed entry of a session opens it; no separate entry is
/// needed. The difficulty is a late retry: if its session has expired meanwhile, the retry must not
/// open a new session. So each entry contains `since`, a committed index that the client learnt
/// (from any node's status, however old) before it sent the first request of the session. Every
/// entry of the session comes after `since`, because the entries up to there were committed before
/// the session began. And the table keeps the **horizon**, the highest position at which an expired
/// session was last used. If an entry `j` of a session ran, and the session expired, then `horizon
/// > = last use >= j > since`. Conversely, an unknown session with `since >= horizon` never ran
/// > anything, so it is new; any other is refused. This also holds for a retry of the very first
/// > entry, and needs no clock, no window of a guessed size, and no limit on how long a message may
/// > be delayed.
///
/// **Forgetting.** With each request, a client states the lowest sequence whose outcome it may
/// still need. Requests below it are forgotten. If there are too many sessions or they take too
/// much memory, the least recently used ones expire, in the order of the log. A single session that
/// grows too large forgets its lowest sequences. A forgotten request never runs again, because a
/// session runs no request below the lowest sequence that it still remembers (its floor).
///
/// **Out of order.** Sequences may come with gaps and in any order. A client that needs an order
/// names the request that each one must follow
/// ([io.raftctl.statemachine.session.RequestHeader#after]). A request that comes too early has no
/// effect, and may be sent again.
///
/// **Cancelled requests** count as handled and never run. A cancellation opens the session if it is
/// unknown, since the request may still be on its way. After the session has expired, the request's
/// own `since` lies before the horizon, so it is still refused.
///
/// Imports only the interface of state machines, the ids of requests, and the table of tokens.
/// Deterministic: no clock, thread, locale or hash order.
///
/// ## Decisions
///
/// - **The replicated state remembers requests and replies (thesis §6.3).** A retried command is
///   applied exactly once. Cost: 42 bytes an entry; memory up to 64 MiB or 65,536 sessions.
/// - **The first command opens a session.** A single `submit` needs one commit. Cost: each command
///   also carries a committed index that its client has learnt.
/// - **Each command of a stream names its predecessor.** After a broken connection, the client
///   resends all commands, and their order stays the same.
/// - **There are three outcomes: done, certainly not applied, unknown.** The exit code shows
///   whether a retry is safe.
@NullMarked
package io.raftctl.statemachine.session;

import org.jspecify.annotations.NullMarked;
