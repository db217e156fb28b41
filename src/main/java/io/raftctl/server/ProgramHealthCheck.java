package io.raftctl.server;

import io.raftctl.health.Duty;
import io.raftctl.node.duties.DutyState;
import io.raftctl.proto.v1.RepliesReply;
import io.raftctl.raft.NodeId;
import io.raftctl.server.grpc.PeerAdmin;
import io.raftctl.service.Background;
import io.raftctl.service.admin.LocalMember;
import io.raftctl.statemachine.exec.ExecMachine;
import io.raftctl.statemachine.exec.Replies;
import java.time.Duration;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Checks the program that is the state machine of this node. It reports a program that does not
/// answer, and compares its replies and states with those of the leader's program.
///
/// A follower asks the leader four times a second for new replies, at eight bytes an entry. Each
/// program is thus compared with the leader's, and two programs that agree with the leader's agree
/// with each other. Replies that the leader has dropped ([Replies#SIZE] entries later) are skipped.
final class ProgramHealthCheck {
  private static final Duration PAUSE = Duration.ofMillis(250);

  private final LocalMember served;
  private final ExecMachine program;
  private final PeerAdmin peers;
  private final Consumer<String> log;
  private final DutyState agreement;

  /// The last index whose reply was compared. One check runs at a time.
  private long compared;

  /// The same for the states, and the result of that comparison: empty if they were equal.
  private long comparedState;

  private String stateDifference = "";

  ProgramHealthCheck(
      LocalMember served, ExecMachine program, PeerAdmin peers, Consumer<String> log) {
    this.served = served;
    this.program = program;
    this.peers = peers;
    this.log = log;
    this.agreement = served.node().duties().add(Duty.AGREE);
  }

  /// Checks at intervals, until the node halts.
  void start(Background background) {
    background.after(
        PAUSE,
        () -> {
          if (served.node().halted() == null) {
            check();
            start(background);
          }
        });
  }

  private void check() {
    program.health().reportSilence(log);
    NodeId leader = served.node().status().leader();
    if (leader != null && !leader.equals(served.id()) && program.health().difference().isEmpty()) {
      compareWith(leader);
    }
    String ofReplies = program.health().difference();
    if (ofReplies.isEmpty() && stateDifference.isEmpty()) {
      agreement.succeeded();
    } else {
      agreement.failed(ofReplies.isEmpty() ? stateDifference : ofReplies);
    }
  }

  private void compareWith(NodeId leader) {
    Replies ours = program.replies();
    long last = ours.last();
    SortedMap<Long, Integer> states =
        Objects.requireNonNull(served.node().stateDigests()).recent().tailMap(comparedState + 1);
    boolean hasNews = compared < last || !states.isEmpty();
    RepliesReply reply = hasNews ? peers.replies(leader, compared + 1, Replies.SIZE) : null;
    if (reply == null) {
      return;
    }
    Replies.Slice theirs = slice(reply);
    long index = ours.firstDifference(theirs);
    if (index > 0) {
      reportDifference(leader, index);
    }
    compared = Math.max(compared, Math.min(last, theirs.end() - 1));
    states.forEach((at, own) -> compareState(leader, at, own, reply.getStatesMap().get(at)));
  }

  /// The newest comparison counts, because an operator may have replaced the wrong state.
  private void compareState(NodeId leader, long index, int own, @Nullable Integer ofLeader) {
    if (ofLeader != null) {
      comparedState = index;
      stateDifference =
          own == ofLeader
              ? ""
              : "its snapshot after entry %d differs from that of node %s".formatted(index, leader);
    }
  }

  private void reportDifference(NodeId leader, long index) {
    RepliesReply there = peers.replies(leader, index, 1);
    String reply =
        there == null || there.getFirstIndex() != index
            ? "something else"
            : "'" + there.getFirstReply() + "'";
    program
        .health()
        .differs(
            log,
            "its reply to entry %d differs from that of node %s".formatted(index, leader),
            "for entry %d, node %s replied '%s' and node %s %s"
                .formatted(index, served.id(), program.replies().text(index), leader, reply));
  }

  private static Replies.Slice slice(RepliesReply reply) {
    long[] hashes = reply.getHashesList().stream().mapToLong(Long::longValue).toArray();
    return new Replies.Slice(reply.getFirstIndex(), hashes, reply.getFirstReply());
  }
}
