package io.raftctl.node.events;

import io.raftctl.node.NodeLoop;
import io.raftctl.node.events.Event.Occurrence;
import io.raftctl.node.events.Event.ProcessChange;
import io.raftctl.node.events.NodeState.Timeout;
import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.Message;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.Raft;
import io.raftctl.raft.members.Configuration;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reports the events of one node: its messages, and its state after a turn if that differs from
/// the last reported one.
///
/// The thread of the node's loop calls the methods, except that another thread may call [#starts]
/// before the first turn. Their work does not grow with the log.
public final class NodeEvents {
  /// Clocks and ticks are not exact. A timeout whose end moves by less than this is unchanged.
  private static final int SAME_TICKS = 2;

  private final NodeId id;
  private final EventChoice choice;
  private final Consumer<Event> listener;
  private NodeState reported = NodeState.NEW;

  /// The configuration from which `reported` has its members.
  private Configuration members = Configuration.EMPTY;

  /// Null while the node is down.
  private @Nullable NodeLoop loop;

  /// Whether the node has ever started; before that, no event names it.
  private boolean known;

  private long tickMicros;

  /// Whether the program that is the state machine fails.
  private boolean programFails;

  /// The last vote request of each candidate, which explains a refusal.
  private final TreeMap<NodeId, Message.FromCandidate> voteRequests = new TreeMap<>();

  /// The same for pre-votes. Both requests may arrive in one turn.
  private final TreeMap<NodeId, Message.FromCandidate> preVoteRequests = new TreeMap<>();

  /// @param listener takes each event; must not block
  public NodeEvents(NodeId id, EventChoice choice, Consumer<Event> listener) {
    this.id = id;
    this.choice = choice;
    this.listener = listener;
  }

  /// The node has started, and has not taken a turn yet.
  ///
  /// @param started its loop
  /// @param tickMicros the length of its ticks
  public void starts(long nowMicros, NodeLoop started, long tickMicros) {
    loop = started;
    known = true;
    this.tickMicros = tickMicros;
    reported = reported.withProcess(true, false);
    reported = state(started, nowMicros);
    report(nowMicros, ProcessChange.STARTS, reported);
  }

  /// The process has ended.
  public void crashes(long nowMicros) {
    if (loop != null) {
      loop = null;
      voteRequests.clear();
      preVoteRequests.clear();
      reported = reported.withProcess(false, false);
      report(nowMicros, ProcessChange.CRASHES, reported);
    }
  }

  /// The process was paused or resumed.
  public void pauses(long nowMicros, boolean paused) {
    if (loop != null && reported.process().paused() != paused) {
      reported = reported.withProcess(true, paused);
      report(nowMicros, paused ? ProcessChange.PAUSES : ProcessChange.RESUMES, reported);
    }
  }

  /// The links of the node were cut or healed.
  ///
  /// @param cut the nodes to which it can send nothing
  /// @param ignored the nodes whose messages it drops
  public void links(long nowMicros, List<NodeId> cut, List<NodeId> ignored) {
    if (!reported.links().cut().equals(cut) || !reported.links().ignored().equals(ignored)) {
      reported = reported.withCut(List.copyOf(cut), List.copyOf(ignored));
      if (known) {
        report(nowMicros, null, reported);
      }
    }
  }

  /// @param fails whether the program that is the state machine does not run, or does not answer.
  ///   The next turn reports a change
  void programFails(boolean fails) {
    programFails = fails;
  }

  /// The node has taken a turn.
  public void turned(long nowMicros) {
    NodeLoop running = loop;
    if (running == null) {
      return;
    }
    Raft raft = running.raft();
    boolean led = reported.leads();
    long term = reported.term();
    if (isNotable(raft)
        || obstacle(running) != reported.obstacle()
        || choice.takesTimeout(nowMicros, reported.timeout())
        || (choice.takesIndexes(nowMicros) && hasMoved(running))) {
      reportState(running, nowMicros);
    }
    for (Entry entry : running.appended()) {
      boolean own = raft.leads() ? entry.term() == raft.term() : led && entry.term() == term;
      if (own && choice.takesEntry(nowMicros, entry.index())) {
        report(nowMicros, new Event.Appends(entry.id(), EntryStart.of(entry)), null);
      }
    }
  }

  /// Whether more than indexes and timeouts has changed. The method runs after each turn, so it
  /// creates no objects while the node follows or leads.
  private boolean isNotable(Raft raft) {
    return raft.term() != reported.term()
        || raft.role() != reported.role()
        || !Objects.equals(raft.leader(), reported.election().leader())
        || !Objects.equals(raft.vote(), reported.election().vote())
        || !Objects.equals(raft.members(), members) // Usually the same object.
        || (reported.role().campaigns() && !raft.votes().equals(reported.election().votes()));
  }

  /// The reason why the node takes no writes, or null. Of several, one counts with which it
  /// confirms no entries.
  private @Nullable Obstacle obstacle(NodeLoop running) {
    Raft raft = running.raft();
    if (raft.awaitedTerms() != null) {
      return Obstacle.VOTE;
    }
    if (running.isDiskFull()) {
      return Obstacle.DISK;
    }
    if (raft.isDamaged()) {
      return Obstacle.DAMAGE;
    }
    return running.isMemoryFull() ? Obstacle.MEMORY : programFails ? Obstacle.PROGRAM : null;
  }

  private boolean hasMoved(NodeLoop running) {
    Raft raft = running.raft();
    return raft.commitIndex() != reported.log().commit()
        || raft.last().index() != reported.log().last()
        || running.applier().applied().index() != reported.log().applied()
        || raft.snapshotIndex() != reported.log().snapshot()
        || !peers(raft).equals(reported.peers());
  }

  private static List<NodeState.Peer> peers(Raft raft) {
    return raft.matchIndexes().entrySet().stream()
        .map(it -> new NodeState.Peer(it.getKey(), raft.nextIndex(it.getKey()), it.getValue()))
        .toList();
  }

  private void reportState(NodeLoop running, long nowMicros) {
    Raft raft = running.raft();
    NodeState before = reported;
    reported = state(running, nowMicros);
    boolean led = before.leads() && before.term() == reported.term();
    if (led && raft.leads() && reported.log().commit() > before.log().commit()) {
      report(
          nowMicros,
          new Event.Commits(reported.log().commit(), raft.holders(reported.log().commit())),
          reported);
    } else if (!reported.equals(before)) {
      boolean isDamaged = led && !raft.leads() && raft.isDamaged();
      report(nowMicros, isDamaged ? new Event.Damaged() : null, reported);
    }
  }

  /// The node sends a message.
  ///
  /// @return whether it was reported
  public boolean sends(long nowMicros, Message message) {
    MessageSummary summary = MessageSummary.of(message, reason(message));
    if (summary == null) {
      return false;
    }
    report(nowMicros, new Event.Sends(message.to(), summary), null);
    return true;
  }

  /// A message has arrived.
  public void receives(long nowMicros, Message message) {
    if (message instanceof Message.FromCandidate request) {
      (request instanceof Message.RequestVote ? voteRequests : preVoteRequests)
          .put(request.from(), request);
    }
    MessageSummary summary = MessageSummary.of(message, null);
    if (summary != null) {
      report(nowMicros, new Event.Receives(message.from(), summary), null);
    }
  }

  /// A message of the node was lost on its way.
  public void loses(long nowMicros, Message message) {
    MessageSummary summary = MessageSummary.of(message, null);
    if (summary != null) {
      report(nowMicros, new Event.Loses(message.to(), summary), null);
    }
  }

  /// Whether the message refuses a vote.
  static boolean refuses(Message message) {
    return (message instanceof Message.VoteReply vote && !vote.granted())
        || (message instanceof Message.PreVoteReply promise && !promise.granted());
  }

  /// The reason for a refused vote or for rejected entries; null for other messages.
  private MessageSummary.@Nullable Detail reason(Message message) {
    if (loop != null && message instanceof Message.AppendRejected rejected) {
      return rejection(rejected.previous(), loop.raft());
    }
    if (loop == null || !refuses(message)) {
      return null;
    }
    Message.FromCandidate request =
        (message instanceof Message.VoteReply ? voteRequests : preVoteRequests).get(message.to());
    return request == null
        ? null
        : new MessageSummary.Vote(false, VoteRefusal.of(request, loop.raft()));
  }

  private static MessageSummary.Rejection rejection(EntryId previous, Raft raft) {
    long index = previous.index();
    long own =
        index < raft.firstIndex() || index > raft.last().index() ? 0 : raft.idAt(index).term();
    // A later message of the same turn may have brought the entry.
    return new MessageSummary.Rejection(previous, own == previous.term() ? 0 : own);
  }

  private void report(long nowMicros, @Nullable Occurrence what, @Nullable NodeState now) {
    listener.accept(new Event(nowMicros, id, what, now));
  }

  /// The state of the running node. It shares unchanged lists with the last state.
  private NodeState state(NodeLoop running, long nowMicros) {
    Raft raft = running.raft();
    Configuration latest = raft.members();
    Configuration shown =
        latest.equals(members)
            ? reported.members()
            : Configuration.of(latest.voters(), latest.outgoing(), latest.learners());
    members = latest;
    return new NodeState(
        new NodeState.ProcessState(reported.process().up(), reported.process().paused()),
        raft.role(),
        raft.term(),
        new NodeState.Election(raft.leader(), raft.vote(), raft.votes()),
        timeout(raft, nowMicros),
        new NodeState.Log(
            log(raft),
            raft.last().index(),
            raft.commitIndex(),
            running.applier().applied().index(),
            raft.snapshotIndex()),
        peers(raft),
        false,
        obstacle(running),
        shown,
        new NodeState.Links(reported.links().cut(), reported.links().ignored()));
  }

  private Timeout timeout(Raft raft, long nowMicros) {
    long left = raft.ticksToTimeout() * tickMicros;
    if (left == 0) {
      return Timeout.NONE;
    }
    long moved = nowMicros + left - reported.timeout().dueMicros();
    return Math.abs(moved) < SAME_TICKS * tickMicros
        ? reported.timeout()
        : new Timeout(nowMicros + left, left);
  }

  /// The first entry of each term. If the last entries of two logs have the same term, the longer
  /// log begins with all entries of the other (Log Matching, §5.3). So the list stays correct while
  /// the first index and the last term are the same. A list that lacks the oldest terms stays
  /// correct while its first entry is in the log.
  private List<EntryId> log(Raft raft) {
    List<EntryId> before = reported.log().termStarts();
    boolean empty = raft.last().index() < raft.firstIndex();
    boolean same =
        !before.isEmpty()
            && !empty
            && (before.getFirst().index() == raft.firstIndex()
                || (before.size() == NodeState.TERMS_MAX
                    && before.getFirst().index() > raft.firstIndex()))
            && before.getLast().term() == raft.last().term();
    return same ? before : raft.termStarts(NodeState.TERMS_MAX);
  }
}
