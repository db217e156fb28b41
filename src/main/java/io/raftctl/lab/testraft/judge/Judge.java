package io.raftctl.lab.testraft.judge;

import static io.raftctl.lab.testraft.wire.MessageMatcher.APPEND;
import static io.raftctl.lab.testraft.wire.MessageMatcher.REPLY;
import static io.raftctl.lab.testraft.wire.MessageMatcher.VOTE;
import static io.raftctl.lab.testraft.wire.MessageMatcher.YES;

import io.raftctl.lab.testraft.wire.Dialect;
import io.raftctl.lab.testraft.wire.MessageMatcher;
import io.raftctl.lab.testraft.wire.Numbering;
import io.raftctl.lab.testraft.wire.Packet;
import io.raftctl.lab.testraft.wire.Position;
import io.raftctl.lab.testraft.wire.Step;
import java.util.Comparator;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Passes each step of a run to the rules that it concerns.
public final class Judge {
  private final class Node {
    final TermRules terms = new TermRules();
    final FollowerLog log = new FollowerLog(Judge.this);
    final SaveRules saves = new SaveRules();
    final TreeMap<String, ReplyPairing> pairings = new TreeMap<>();

    ReplyPairing pairing(String sender) {
      return pairings.computeIfAbsent(sender, _ -> new ReplyPairing());
    }
  }

  private final Numbering numbering;
  private final Leaders leaders;
  private final LeaderLogs logs;
  private final CommitRules commits;
  private final AppliedCommands appliedCommands = new AppliedCommands();
  private final Dialect dialect;
  private final TreeMap<String, Node> nodes = new TreeMap<>();

  private boolean confirmsHeartbeats;

  /// @param numbering logs are judged only if it is known
  public Judge(int nodeCount, Dialect dialect, Numbering numbering) {
    this.dialect = dialect;
    this.numbering = numbering;
    leaders = new Leaders(nodeCount / 2 + 1, dialect);
    logs = new LeaderLogs(numbering);
    commits = new CommitRules(nodeCount, numbering.base());
  }

  public Numbering numbering() {
    return numbering;
  }

  public Leaders leaders() {
    return leaders;
  }

  public LeaderLogs logs() {
    return logs;
  }

  public CommitRules commits() {
    return commits;
  }

  /// Whether any node has accepted a request without entries. Some programs never set `success` for
  /// those.
  public boolean confirmsHeartbeats() {
    return confirmsHeartbeats;
  }

  /// The highest term that a node has shown.
  public long term(String node) {
    return node(node).terms.term();
  }

  /// The first reply that has left before a save. It does not end a run by itself, because a
  /// program needs no persistence in the early stages.
  public Optional<Finding> unsavedReply() {
    return nodes.values().stream()
        .flatMap(node -> node.saves.first().stream())
        .min(Comparator.comparingLong(finding -> finding.proof().getLast().micros()));
  }

  /// @return the rule that this step breaks, or null
  public @Nullable Finding accept(Step step) {
    try {
      switch (step) {
        case Packet packet when packet.is(REPLY) -> answered(packet, node(packet.from()));
        case Packet packet -> requested(packet, node(packet.from()));
        case Step.Delivered delivery -> delivered(delivery, node(delivery.packet().to()));
        case Step.Killed kill -> killed(kill, node(kill.node()));
        case Step.Answered answer -> commits.answered(answer);
        case Step.Applied command -> appliedCommands.applied(command);
        case Step.Snapshot snapshot -> reported(snapshot, node(snapshot.node()));
        case Step.Note _ -> {}
      }
      return null;
    } catch (Finding broken) {
      return broken;
    }
  }

  private void requested(Packet request, Node node) {
    if (request.is(VOTE)) {
      node.terms.sent(request);
      leaders.campaigned(request);
      node.terms.voted(request, request.term());
      node.log.voted(request);
    } else if (request.is(APPEND)) {
      node.terms.sent(request);
      leaders.led(request);
      if (numbering.isKnown()) {
        logs.sent(request, leaders);
        node.log.promise(request, request.rpc().last(), request.term());
        Position committed = logs.entry(request.term(), numbering.commitIndex(request));
        commits.committed(request, committed, logs.firstSent(request.term(), committed.index()));
      }
    }
  }

  private void answered(Packet reply, Node node) {
    reply.pairWith(node.pairing(reply.to()).pair(reply, dialect));
    if (!reply.answers(VOTE.or(APPEND))) {
      return;
    }
    node.terms.sent(reply);
    long term = reply.request().term();
    boolean isOfLog =
        numbering.isKnown()
            && !reply.is(MessageMatcher.HEARTBEAT_REPLY)
            && reply.answers(APPEND.inTerm(term));
    if (reply.is(YES) && reply.answers(VOTE.inTerm(term))) {
      // Many programs record their leader as their vote. A vote after its election does no harm.
      if (!reply.to().equals(leaders.of(term))) {
        node.terms.voted(reply, term);
      }
      node.log.voted(reply);
      node.saves.voted(reply);
    } else if (isOfLog && reply.is(YES)) {
      confirmsHeartbeats |= reply.answers(APPEND.but(MessageMatcher.ENTRIES));
      node.log.accepted(reply);
      node.saves.accepted(reply, leaders);
    } else if (isOfLog) {
      if (confirmsHeartbeats || reply.answers(MessageMatcher.ENTRIES)) {
        node.log.refused(reply);
      }
      commits.refused(reply);
    }
  }

  private void delivered(Step.Delivered step, Node node) {
    leaders.delivered(step);
    appliedCommands.delivered(step);
    commits.delivered(step, logs);
    node.pairing(step.packet().from()).delivered(step);
    node.log.delivered(step);
    node.saves.delivered(step.packet());
  }

  private void reported(Step.Snapshot step, Node node) {
    node.saves.reportedSnapshot();
    appliedCommands.snapshot(step);
  }

  private void killed(Step.Killed step, Node node) {
    appliedCommands.killed(step);
    node.terms.killed(step);
    node.log.killed(step);
    node.pairings.clear();
  }

  private Node node(String id) {
    return nodes.computeIfAbsent(id, _ -> new Node());
  }
}
