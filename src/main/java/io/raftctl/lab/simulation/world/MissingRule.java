package io.raftctl.lab.simulation.world;

import io.raftctl.api.RequestId;
import io.raftctl.lab.simulation.fault.Rule;
import io.raftctl.node.CommandEnvelope;
import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.HardState;
import io.raftctl.raft.Message;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.Raft;
import io.raftctl.raft.RaftConfig;
import io.raftctl.raft.Rules;
import io.raftctl.raft.log.RaftLog;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.MembershipChange;
import io.raftctl.raft.role.NodeRole;
import io.raftctl.statemachine.session.SessionCommand;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// Takes one [Rule] away from all nodes of one world.
///
/// A node deviates only where the rule matters. For example, a leader that needs no majority
/// commits alone only while it is cut off. So the run is the same as that with the rule up to the
/// first deviation, and a student can compare the two.
final class MissingRule implements InjectedBug {
  /// The number of entries at the end of a log in which the first attempt of a request is sought.
  private static final int ATTEMPTS_SOUGHT = 100;

  private final Rule rule;
  private final World world;
  private final HarmFinder harms;

  /// The last entry of each candidate, and the last vote of each node.
  private final SortedMap<NodeId, EntryId> candidates = new TreeMap<>();

  private final SortedMap<NodeId, HardState> votes = new TreeMap<>();

  MissingRule(Rule rule, World world, HarmFinder harms) {
    this.rule = rule;
    this.world = world;
    this.harms = harms;
  }

  @Override
  public HarmFinder harms() {
    return harms;
  }

  @Override
  public Rules rules(NodeId node) {
    return new RulesOfNode(node);
  }

  @Override
  public HardState recovered(HardState stored) {
    return rule == Rule.STORED_VOTE && !stored.lost() ? new HardState(stored.term(), null) : stored;
  }

  @Override
  public @Nullable Message sent(Message message) {
    switch (message) {
      case Message.RequestVote request -> {
        candidates.put(request.from(), request.last());
        votes.put(request.from(), new HardState(request.term(), request.from()));
      }
      case Message.VoteReply reply when reply.granted() -> votes(reply);
      case Message.InstallSnapshot _ when rule == Rule.INSTALL_SNAPSHOT -> {
        harms.withholdsSnapshot(message.from(), message.to());
        return null;
      }
      case Message.Heartbeat heartbeat when rule == Rule.COMMIT_MINIMUM -> {
        return withoutMinimum(heartbeat);
      }
      default -> {}
    }
    return message;
  }

  /// A heartbeat names no previous entry, so its sender takes the minimum of Figure 2. That matters
  /// if the follower would accept an empty AppendEntries, and has other entries after it.
  private Message withoutMinimum(Message.Heartbeat heartbeat) {
    NodeId to = heartbeat.to();
    Raft leader = raft(heartbeat.from());
    if (!leader.matchIndexes().containsKey(to) || !harms.gets(to, leader.id())) {
      return heartbeat;
    }
    Raft follower = raft(to);
    long previous = leader.nextIndex(to) - 1;
    long commit = Math.min(leader.commitIndex(), follower.last().index());
    if (follower.term() > heartbeat.term()
        || commit <= previous
        || previous < leader.firstIndex() - 1
        || HarmFinder.lacks(follower, leader.idAt(previous))
        || !HarmFinder.lacks(follower, leader.idAt(commit))) {
      return heartbeat;
    }
    harms.deviates(
        leader.id(),
        "node %s let node %s commit up to entry %d, although their logs matched only up to entry %d"
            .formatted(leader.id(), to, commit, previous));
    return new Message.Heartbeat(leader.id(), to, heartbeat.term(), heartbeat.round(), commit);
  }

  @Override
  public Message received(Message message) {
    return switch (message) {
      case Message.VoteReply reply when rule == Rule.REPLY_TERM -> inCurrentTerm(reply);
      case Message.AppendAccepted reply when rule == Rule.MATCH_INDEX -> upToNextIndex(reply);
      default -> message;
    };
  }

  private Message inCurrentTerm(Message.VoteReply reply) {
    Raft raft = raft(reply.to());
    if (!reply.granted() || reply.term() >= raft.term() || raft.role() != NodeRole.CANDIDATE) {
      return reply;
    }
    harms.deviates(
        raft.id(),
        "node %s, a candidate of term %d, counted a vote that node %s had given in term %d"
            .formatted(raft.id(), raft.term(), reply.from(), reply.term()));
    return new Message.VoteReply(
        reply.from(), reply.to(), raft.term(), true, reply.incarnation(), reply.run());
  }

  /// The leader takes a reply for the answer to all that it has sent. That matters if the later
  /// entries do not arrive.
  private Message upToNextIndex(Message.AppendAccepted reply) {
    NodeId from = reply.from();
    Raft leader = raft(reply.to());
    boolean isCurrent = reply.term() == leader.term() && leader.matchIndexes().containsKey(from);
    long sent = isCurrent ? leader.nextIndex(from) - 1 : 0;
    if (sent <= reply.heldIndex() || harms.gets(from, leader.id())) {
      return reply;
    }
    harms.deviates(
        leader.id(),
        reply.heldIndex() + 1,
        sent,
        "node %s set its matchIndex for node %s to %d, although the reply confirmed only entry %d"
            .formatted(leader.id(), from, sent, reply.heldIndex()));
    return new Message.AppendAccepted(from, reply.to(), reply.term(), sent, sent, reply.counts());
  }

  private void votes(Message.VoteReply reply) {
    NodeId voter = reply.from();
    HardState vote = new HardState(reply.term(), reply.to());
    HardState earlier = votes.put(voter, vote);
    EntryId theirs = candidates.getOrDefault(reply.to(), EntryId.NONE);
    EntryId own = raft(voter).last();
    if (earlier != null && earlier.term() == vote.term() && !earlier.equals(vote)) {
      harms.deviates(
          voter,
          "node %s voted for node %s in term %d: a restart had erased its vote for node %s"
              .formatted(voter, reply.to(), vote.term(), earlier.vote()));
    } else if (rule == Rule.UP_TO_DATE_VOTE && theirs.compareTo(own) < 0) {
      String end = theirs.index() == 0 ? "was empty" : "ended with " + HarmFinder.name(theirs);
      harms.deviates(
          voter,
          "node %s voted for node %s, whose log %s. Its own log ended with %s"
              .formatted(voter, reply.to(), end, HarmFinder.name(own)));
    }
  }

  @Override
  public SessionCommand proposed(SessionCommand command, Raft raft) {
    long first = rule == Rule.SESSIONS && raft.leads() ? indexOf(command.id(), raft) : 0;
    if (first > 0 && command instanceof SessionCommand.Once once) {
      harms.repeats(raft.id(), once.id(), first);
      return new SessionCommand.Plain(once.id(), once.command());
    }
    return command;
  }

  /// The index of an earlier attempt of a request in the log of a node; 0 if there is none.
  private long indexOf(RequestId request, Raft raft) {
    long last = raft.last().index();
    for (long at = Math.max(raft.firstIndex(), last - ATTEMPTS_SOUGHT); at <= last; at++) {
      Entry entry = world.safety().written(raft.idAt(at));
      if (entry != null
          && entry.kind() == Entry.Kind.COMMAND
          && CommandEnvelope.decode(entry.data()).id().equals(request)) {
        return at;
      }
    }
    return 0;
  }

  private Raft raft(NodeId node) {
    return Objects.requireNonNull(world.node(node).raft());
  }

  /// The rules of one node's core.
  private final class RulesOfNode extends Rules {
    private final NodeId id;

    RulesOfNode(NodeId id) {
      this.id = id;
    }

    private boolean isIsolatedWithout(Rule missing) {
      return rule == missing && !harms.reachesMajority(raft(id));
    }

    @Override
    protected boolean asksFirst(RaftConfig.Features features) {
      if (isIsolatedWithout(Rule.PRE_VOTE)) {
        harms.campaignsAlone(id, raft(id).term() + 1);
      }
      return !(rule == Rule.PRE_VOTE && harms.hasDeviated()) && super.asksFirst(features);
    }

    @Override
    protected boolean restartsTimeout(Message.WithTerm stale) {
      boolean restarts = rule == Rule.TIMER_RESET && harms.needsElection(raft(id));
      if (restarts) {
        harms.postponesElection(raft(id), stale);
      }
      return restarts;
    }

    @Override
    protected boolean isUpToDate(EntryId lastOfCandidate, EntryId lastOfVoter) {
      return rule == Rule.UP_TO_DATE_VOTE || super.isUpToDate(lastOfCandidate, lastOfVoter);
    }

    /// A log has no gaps and its terms never fall, with or without the rule.
    @Override
    protected boolean continues(RaftLog log, Message.AppendEntries request) {
      long previous = request.previous().index();
      if (super.continues(log, request)) {
        return true;
      }
      if (rule != Rule.LOG_MATCHING
          || previous > log.lastIndex()
          || previous < log.firstIndex()
          || log.termAt(previous) > request.entries().getFirst().id().term()) {
        return false;
      }
      harms.acceptsAfterOtherEntry(request, log.idAt(previous));
      return true;
    }

    /// The node keeps the entries that it knows to be committed, because it has applied them.
    @Override
    protected List<Entry> toWrite(RaftLog log, Message.AppendEntries request) {
      List<Entry> fresh = super.toWrite(log, request);
      long last = request.lastMatch();
      if (rule != Rule.TRUNCATE_AT_CONFLICT
          || !fresh.isEmpty()
          || last >= log.lastIndex()
          || last <= raft(id).commitIndex()) {
        return fresh;
      }
      harms.deviates(
          id,
          last + 1,
          log.lastIndex(),
          "node %s got a late message that ended with entry %d, and deleted its entries after that"
              .formatted(id, last));
      return List.of(request.entries().getLast());
    }

    @Override
    protected long replicatedIndex(Configuration members, ToLongFunction<NodeId> syncedIndex) {
      long own = syncedIndex.applyAsLong(id);
      long commit = raft(id).commitIndex();
      if (own <= commit || !isIsolatedWithout(Rule.MAJORITY_COMMIT)) {
        return super.replicatedIndex(members, syncedIndex);
      }
      String text =
          "node %s committed entry %d, although it reached no majority".formatted(id, own);
      harms.deviates(id, commit + 1, own, text);
      return own;
    }

    @Override
    protected boolean mayCommit(EntryId replicated, long term) {
      if (super.mayCommit(replicated, term)) {
        return true;
      }
      if (rule == Rule.OWN_TERM_COMMIT) {
        harms.deviates(
            id,
            raft(id).commitIndex() + 1,
            replicated.index(),
            "node %s, the leader of term %d, counted the copies of %s and committed it"
                .formatted(id, term, HarmFinder.name(replicated)));
      }
      return rule == Rule.OWN_TERM_COMMIT;
    }

    @Override
    protected long confirmedRound(Configuration members, ToLongFunction<NodeId> answeredRound) {
      return isIsolatedWithout(Rule.READ_QUORUM)
          ? answeredRound.applyAsLong(id)
          : super.confirmedRound(members, answeredRound);
    }

    @Override
    protected Configuration firstStep(MembershipChange change, Configuration before) {
      Configuration next = super.firstStep(change, before);
      if (rule != Rule.JOINT_CONSENSUS || !next.joint()) {
        return next;
      }
      harms.deviates(
          id,
          "node %s changed the voters from %s to %s in one step"
              .formatted(id, EntryLabel.ids(before.voters()), EntryLabel.ids(next.voters())));
      return next.afterJoint();
    }
  }
}
