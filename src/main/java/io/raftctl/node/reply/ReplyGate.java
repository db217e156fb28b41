package io.raftctl.node.reply;

import io.raftctl.api.RequestId;
import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import io.raftctl.statemachine.MachineLostException;
import io.raftctl.statemachine.Reply;
import io.raftctl.statemachine.session.LogPosition;
import io.raftctl.statemachine.session.RequestState;
import io.raftctl.statemachine.session.SessionTable;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Limits the time for which a program that does not reply can stop its cluster, and holds each
/// reply back until the log can no longer revoke it. The package comment has the proof.
///
/// Time is counted in the loop's ticks. The loop passes in committed entries and the current
/// leader; the worker asks for a decision on each reply.
public final class ReplyGate {
  /// After a program has crashed this often on a command, the command counts as unanswered.
  private static final int ENDS_MAX = 3;

  /// The most ticks by which followers run a command later than the leader, in addition to the
  /// network delay.
  private static final int SETTLE_TICKS = 10;

  /// After this many ticks without a reply, the entry is named as the reason of a delay.
  private static final int SILENT_TICKS = 25;

  private static final String SKIPPED = "the program gave no reply to entry ";

  /// The entry cannot be applied yet, because a mark in the log has to decide about its reply.
  public static final class UnsettledException extends RuntimeException {
    private UnsettledException() {
      super("a later mark in the log decides whether this entry is skipped", null, false, false);
    }
  }

  private final long ticksMax;
  private final Runnable endMachine;
  private final ReplyMarks marks = new ReplyMarks();
  private long tick;

  private boolean leads;

  /// The last term in which this node led.
  private long ledTerm;

  /// The mark that is proposed and not committed yet. The next one waits for it: with slow commits,
  /// more marks would only fill the log.
  private @Nullable ReplyMark marking;

  /// The tick at which this node proposed its last mark.
  private long markedTick;

  /// The tick at which this node last proposed a `SETTLED`.
  private long settledTick;

  /// The last entry for which this node may have proposed a `SLOW`.
  private long calledSlow;

  /// The last entry whose reply was passed on.
  private long passed;

  /// The next command after `passed`, once the program has received it; otherwise null.
  private @Nullable LogPosition asked;

  private long askedTick;

  /// Whether the program is working on `asked` now.
  private boolean asking;

  private int ends;

  /// The program's reply to `asked`, held back because the log may still revoke it; otherwise null.
  private @Nullable Reply reply;

  /// @param ticksMax the most ticks that a command may take; 0 for no limit
  /// @param endMachine stops the state machine, even while it runs a command; the machine loses its
  ///   state. Any thread may call `endMachine`, and it must not block
  public ReplyGate(long ticksMax, Runnable endMachine) {
    this.ticksMax = ticksMax;
    this.endMachine = endMachine;
  }

  /// The most ticks that a command may take; 0 for no limit.
  public long ticksMax() {
    return ticksMax;
  }

  /// Records the result of a turn of the loop.
  ///
  /// @param term the term that this node leads, or 0
  public synchronized void turn(long term, long now, List<Entry> committed) {
    tick = now;
    leads = term > 0;
    if (term > ledTerm) {
      ledTerm = term;
      marking = null;
    }
    for (Entry entry : committed) {
      marks.read(entry);
      if (marking != null && marking.equals(ReplyMark.of(entry))) {
        marking = null;
      }
    }
    if (asking && asked != null && marks.of(asked.index()) == ReplyMark.Kind.SKIPPED) {
      endMachine.run();
    }
  }

  /// The log continues after a snapshot. The loop calls this before it passes later entries.
  ///
  /// @param sessions the sessions in the snapshot. If they no longer show whether the leader of the
  ///   snapshot's last term marked replies, the settings of this node decide
  /// @param marksKnown whether the formats of the log allowed marks then
  public synchronized void continueAfter(EntryId last, SessionTable sessions, boolean marksKnown) {
    RequestId settled = ReplyMark.Kind.SETTLED.request(last.term());
    marks.restored(
        last,
        switch (sessions.requestState(settled, 0)) {
          case RequestState.Cancelled _, RequestState.Applied _ -> true;
          case RequestState.NotYetApplied _ -> false;
          case RequestState.Forgotten _ -> marksKnown && ticksMax > 0;
        });
  }

  /// The state machine has the state up to this entry from a snapshot.
  public synchronized void restored(long index) {
    passed = Math.max(passed, index);
    asked = null;
    reply = null;
  }

  /// The entry to which the program has given no reply for a while, or 0.
  public synchronized long unanswered() {
    LogPosition open = asked;
    boolean silent = reply == null && tick - askedTick >= SILENT_TICKS;
    return open != null && silent ? open.index() : 0;
  }

  /// Whether the state machine has run a command whose reply is held back.
  public synchronized boolean holds() {
    return reply != null;
  }

  /// The state machine has lost its state and gets the entries again.
  public synchronized void machineLost() {
    asking = false;
    reply = null;
  }

  /// The mark that this node has to propose now, or null. [#ended] must follow.
  public synchronized @Nullable ReplyMark due() {
    if (!leads || marking != null || tick == markedTick) {
      return null; // A refused mark is proposed again, at most once a tick.
    }
    marking = wanted();
    markedTick = marking == null ? markedTick : tick;
    return marking;
  }

  /// The mark was applied or refused.
  public synchronized void ended(ReplyMark mark) {
    marking = mark.equals(marking) ? null : marking;
  }

  private @Nullable ReplyMark wanted() {
    LogPosition open = asked;
    ReplyMark.Kind kind = open == null ? null : wantedOf(open);
    if (open != null && kind != null) {
      return new ReplyMark(kind, ledTerm, open.index());
    }
    // The first `SETTLED` of a term states that replies wait for marks in this term.
    boolean settles =
        !marks.markedIn(ledTerm) || (marks.open(passed) && tick - settledTick >= SETTLE_TICKS);
    if (ticksMax == 0 || !settles) {
      return null;
    }
    settledTick = tick;
    return new ReplyMark(ReplyMark.Kind.SETTLED, ledTerm, passed);
  }

  /// The mark that is needed next for the command that waits, or null.
  private ReplyMark.@Nullable Kind wantedOf(LogPosition open) {
    ReplyMark.Kind kind = marks.of(open.index());
    if (kind == ReplyMark.Kind.SLOW) {
      return reply != null
          ? ReplyMark.Kind.REPLIED
          : isLate(ticksMax, ENDS_MAX) ? ReplyMark.Kind.SKIPPED : null;
    }
    boolean slow = calledSlow == open.index() || isLate(Math.ceilDiv(ticksMax, 20), 1);
    if (kind != null || !slow || open.term() != ledTerm || !marks.open(open.index())) {
      return null;
    }
    calledSlow = open.index();
    return ReplyMark.Kind.SLOW;
  }

  /// Whether the program has worked on the command for this many ticks or has crashed on it this
  /// often. The time in which it repeats earlier commands does not count.
  private boolean isLate(long ticks, int endsMax) {
    boolean silent = asking && tick - askedTick >= ticks;
    return ticksMax > 0 && (silent || ends >= endsMax);
  }

  /// Returns the reply to a committed command.
  ///
  /// @param machine runs the command
  /// @throws UnsettledException if the log has not decided yet; the entry has to be applied again
  ///   after further entries are committed
  public Reply reply(LogPosition at, Supplier<Reply> machine) {
    Reply known = known(at);
    if (known == null) {
      try {
        known = machine.get();
      } catch (MachineLostException e) {
        ended(at);
        throw e;
      }
    }
    return passOn(at, known);
  }

  private synchronized @Nullable Reply known(LogPosition at) {
    if (marks.of(at.index()) == ReplyMark.Kind.SKIPPED) {
      boolean ran = at.equals(asked) && reply != null;
      asked = null;
      reply = null;
      if (ran) {
        endMachine.run();
        throw new MachineLostException("it ran entry " + at.index() + ", which is skipped");
      }
      return skipped(at.index());
    }
    if (at.index() <= passed) {
      return null;
    }
    if (!leads && !mayPass(at)) {
      throw new UnsettledException(); // The log may still skip this command.
    }
    if (!at.equals(asked)) {
      asked = at;
      ends = 0;
      reply = null;
    }
    asking = reply == null;
    askedTick = asking ? tick : askedTick;
    return reply;
  }

  /// Every node gives the same text.
  private static Reply skipped(long index) {
    return Reply.no(SKIPPED + index + "; every node skips it");
  }

  /// Whether the reply says that its command was skipped.
  public static boolean isSkipped(Reply reply) {
    return !reply.ok() && !reply.isMadeLater() && reply.text().startsWith(SKIPPED);
  }

  private synchronized void ended(LogPosition at) {
    if (at.equals(asked)) {
      asking = false;
      ends++;
    }
  }

  private synchronized Reply passOn(LogPosition at, Reply given) {
    asking = false;
    if (at.index() > passed) {
      boolean skipped = marks.of(at.index()) == ReplyMark.Kind.SKIPPED && asked == null;
      if (!skipped && !mayPass(at)) {
        reply = given;
        throw new UnsettledException();
      }
      asked = null;
      reply = null;
      passed = at.index();
    }
    return given;
  }

  /// Whether no later mark can revoke a reply of the program.
  private boolean mayPass(LogPosition at) {
    if (marks.unread(at.index())) {
      return false; // The next snapshot may show that this command was skipped.
    }
    ReplyMark.Kind kind = marks.of(at.index());
    if (kind != null) {
      return kind == ReplyMark.Kind.REPLIED;
    }
    return !marks.open(at.index()) || (at.term() == ledTerm && calledSlow != at.index());
  }
}
