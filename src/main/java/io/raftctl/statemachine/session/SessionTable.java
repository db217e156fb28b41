package io.raftctl.statemachine.session;

import io.raftctl.api.RequestId;
import io.raftctl.statemachine.Reply;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/// The replicated record of clients' requests, so that none runs twice.
///
/// It changes only by committed entries, in order, and uses neither a clock nor random numbers, so
/// it is the same on every node. Sessions expire in the order of their last entry in the log.
///
/// The **horizon** makes it safe to forget: it is the highest position at which any forgotten
/// session was last used. If a client sent its first request after the horizon
/// ([RequestHeader#since()]), its session cannot be a forgotten one; an unknown session is then
/// new. Any other request of an unknown session is refused, since it may have run.
///
/// One thread owns it. Its maps are immutable and are replaced, so a copy takes no time, however
/// many sessions there are.
public final class SessionTable {
  private final SessionLimits limits;

  /// The session that was used last; null if there is none. The maps do not contain it, so a series
  /// of commands of one session changes no map.
  private @Nullable Session newest;

  /// By id. The order does not matter as long as it is the same on all nodes.
  private TreePMap<Long, Session> sessions = TreePMap.empty();

  /// The ids by last use. An entry belongs to one session, so no two sessions have the same last
  /// use.
  private TreePMap<Long, Long> byUse = TreePMap.empty();

  private long horizon;
  private long bytes;

  public SessionTable(SessionLimits limits) {
    this.limits = limits;
  }

  SessionLimits limits() {
    return limits;
  }

  /// The state of a request. Changes nothing.
  ///
  /// @param since [RequestHeader#since()] of the request, or 0 if unknown
  public RequestState requestState(RequestId id, long since) {
    Session session = find(id.session());
    if (session != null) {
      return session.requestState(id.sequence(), since);
    }
    return since < horizon ? new RequestState.Forgotten() : new RequestState.NotYetApplied();
  }

  private @Nullable Session find(long id) {
    return newest != null && newest.id() == id ? newest : sessions.get(id);
  }

  /// The number of sessions.
  public int size() {
    return sessions.size() + (newest == null ? 0 : 1);
  }

  /// The size of all sessions, as it is counted against the limits.
  public long bytes() {
    return bytes;
  }

  /// No session that was last used after this position has been forgotten.
  public long horizon() {
    return horizon;
  }

  /// Records the entry of a request, and decides whether its command may run.
  ///
  /// @return null if it may run now, and then [#ran] must follow; otherwise the state of the
  ///   request
  @Nullable RequestState admit(LogPosition at, RequestHeader header) {
    RequestId id = header.id();
    RequestState known = requestState(id, header.since());
    Session session = find(id.session());
    // A correct client cannot know an entry that comes after its own.
    boolean runs = known instanceof RequestState.NotYetApplied && header.since() < at.index();
    if (session == null && !runs) {
      return new RequestState.Forgotten();
    }
    session = use(id.session(), at).settledBelow(header.settledBelow());
    replace(session);
    if (!runs || id.sequence() < session.floor()) {
      return known instanceof RequestState.NotYetApplied ? new RequestState.Forgotten() : known;
    }
    boolean inTurn = header.after() == 0 || session.isHandled(header.after());
    return inTurn ? null : known;
  }

  /// Records the result of the command that was admitted at this position.
  ///
  /// A typed result is kept in its stored form. The limits count that form, and the objects of a
  /// result with many short keys take ten times as much memory.
  void ran(RequestId id, RequestState.Applied applied) {
    Reply stored = new Reply(applied.reply().ok(), applied.reply().text());
    remember(id, applied.at(), new RequestState.Applied(applied.at(), stored));
  }

  /// Ensures that the request will not run any more, and returns its state.
  RequestState cancel(LogPosition at, SessionCommand.Cancel cancel) {
    RequestId id = cancel.id();
    Session session = use(id.session(), at);
    RequestState known = session.requestState(id.sequence(), cancel.since());
    if (session.isHandled(id.sequence())) {
      return known;
    }
    RequestState requestState =
        known instanceof RequestState.NotYetApplied ? new RequestState.Cancelled(at) : known;
    remember(id, at, requestState);
    return requestState;
  }

  /// Marks the session as the last one used, and opens it if it is unknown.
  private Session use(long id, LogPosition at) {
    Session known = find(id);
    if (newest == null || newest.id() != id) {
      if (newest != null) {
        putAside(newest);
      }
      if (known != null) {
        sessions = sessions.minus(id);
        byUse = byUse.minus(known.lastUsed());
      }
      newest = known;
    }
    Session session =
        known == null ? new Session(id, horizon, at.index()) : known.usedAt(at.index());
    replace(session);
    expire();
    return session;
  }

  private void remember(RequestId id, LogPosition at, RequestState requestState) {
    Session session = Objects.requireNonNull(newest, "nothing was admitted");
    assert session.lastUsed() == at.index() : id + " was not admitted at " + at;
    replace(session.with(id.sequence(), requestState).shrunkTo(limits.sessionBytesMax()));
    expire();
  }

  /// Replaces the newest session by its next version.
  private void replace(Session session) {
    bytes += session.bytes() - (newest == null ? 0 : newest.bytes());
    newest = session;
  }

  private void putAside(Session session) {
    sessions = sessions.plus(session.id(), session);
    byUse = byUse.plus(session.lastUsed(), session.id());
  }

  /// Forgets the least recently used sessions until the others are within the limits. The most
  /// recently used session always stays, because it is within the limits by itself.
  private void expire() {
    while (size() > limits.sessionsMax() || bytes > limits.bytesMax()) {
      Session oldest = Objects.requireNonNull(sessions.get(byUse.firstEntry().getValue()));
      byUse = byUse.minusFirstEntry();
      sessions = sessions.minus(oldest.id());
      bytes -= oldest.bytes();
      assert oldest.lastUsed() > horizon : "sessions expire in the order of their last use";
      horizon = oldest.lastUsed();
    }
  }

  /// An independent copy, which another thread may save while this one changes.
  public SessionTable copy() {
    SessionTable copy = new SessionTable(limits);
    copy.horizon = horizon;
    copy.bytes = bytes;
    copy.newest = newest;
    copy.sessions = sessions;
    copy.byUse = byUse;
    return copy;
  }

  /// Writes the table in the format of [SessionFormat].
  public void save(DataOutput out) throws IOException {
    TreePMap<Long, Session> all = newest == null ? sessions : sessions.plus(newest.id(), newest);
    SessionFormat.write(horizon, all.values(), out);
  }

  /// Replaces the table by a saved one.
  ///
  /// @throws IOException if it cannot be read, or is no table of a known version; then nothing is
  ///   changed
  public void restore(DataInput in) throws IOException {
    SessionFormat.Saved saved = SessionFormat.read(in);
    newest = null;
    sessions = TreePMap.empty();
    byUse = TreePMap.empty();
    bytes = 0;
    horizon = saved.horizon();
    for (Session session : saved.sessions()) {
      putAside(session);
      bytes += session.bytes();
    }
  }
}
