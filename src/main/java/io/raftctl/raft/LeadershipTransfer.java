package io.raftctl.raft;

import io.raftctl.raft.progress.Progress;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Transfer of the leadership to another node, on request (thesis §3.10) or because this node's
/// disk hangs or is full.
///
/// The leader accepts no more proposals. It waits until the target holds its whole log and all of
/// it is committed, then tells the target to campaign. The other voters elect the target although
/// they still follow this leader. If no newer term has begun after a timeout, this leader
/// continues. No answer to a client is lost, because every accepted proposal is committed before
/// the target campaigns.
final class LeadershipTransfer {
  private final RaftState state;

  LeadershipTransfer(RaftState state) {
    this.state = state;
  }

  void request(Input.Transfer request) {
    if (!(state.role instanceof Role.Leader leader)) {
      state.out.refused(request.ticket(), Effects.Reason.NOT_LEADER, state.leader());
    } else if (leader.transferring != null) {
      state.out.refused(request.ticket(), Effects.Reason.TRANSFERRING, state.id());
    } else if (state.id().equals(request.target())) {
      state.out.transferred(request.ticket(), state.id());
    } else {
      (request.target() == null ? successor(leader) : target(leader, request.target()))
          .ifPresentOrElse(
              target -> begin(leader, target, request.ticket()),
              () -> state.out.refused(request.ticket(), Effects.Reason.NO_TARGET, state.id()));
    }
  }

  /// The requested target, if it is a voter that answers and has not reported a full disk.
  private Optional<NodeId> target(Role.Leader leader, NodeId requested) {
    return leader.bestPrepared(
        peer -> peer.equals(requested) && votes(peer) && !leader.isShortOfRoom(peer));
  }

  /// The successor of a leader with a full disk. It must have reported that it has room. Otherwise
  /// nodes with full disks would pass the leadership around, and none of them could use it.
  private Optional<NodeId> withRoom(Role.Leader leader) {
    return leader.bestPrepared(peer -> votes(peer) && leader.knowsRoom(peer));
  }

  /// The best successor of a leader: the most up-to-date voter that answers, if possible one that
  /// has not reported a full disk.
  Optional<NodeId> successor(Role.Leader leader) {
    return leader
        .bestPrepared(peer -> votes(peer) && !leader.isShortOfRoom(peer))
        .or(() -> leader.bestPrepared(this::votes));
  }

  private boolean votes(NodeId peer) {
    return state.members().voters().contains(peer);
  }

  private void begin(Role.Leader leader, NodeId target, @Nullable Long ticket) {
    int timeout = Math.max(state.electionTimeout(), state.answerTimeout(target));
    leader.transferring = new Role.Transferring(target, ticket, 2 * timeout);
  }

  /// Called once a tick on a leader.
  void tick(Role.Leader leader) {
    Role.Transferring transferring = leader.transferring;
    if (transferring != null && --transferring.ticksLeft <= 0) {
      leader.transferring = null;
      state.unsyncedTicks = 0; // If the disk still hangs, the leader tries again, but not at once.
      if (transferring.ticket != null) {
        Effects.Reason reason =
            transferring.told ? Effects.Reason.TOO_LATE : Effects.Reason.TARGET_BEHIND;
        state.out.refused(transferring.ticket, reason, state.id());
      }
    } else if (transferring == null && diskHangs()) {
      successor(leader).ifPresent(target -> begin(leader, target, null));
    } else if (transferring == null && state.room.isShort()) {
      withRoom(leader).ifPresent(target -> begin(leader, target, null));
    }
  }

  /// Whether a sync takes longer than an election timeout while a majority commits without this
  /// disk. Then another node would lead better. If all disks are equally slow, a transfer gains
  /// nothing.
  private boolean diskHangs() {
    return state.unsyncedTicks >= state.config.electionTicksMin()
        && state.commitIndex > state.durable.index();
  }

  /// Tells the target to campaign once it holds the whole log, and again after each heartbeat,
  /// because the message may get lost. Called once a turn.
  void requestCampaignIfReady(Role.Leader leader) {
    Role.Transferring transferring = leader.transferring;
    if (transferring == null || transferring.sent) {
      return;
    }
    long last = state.log.lastIndex();
    Progress target = leader.peers.get(transferring.target);
    boolean holdsAll = target != null && target.matchIndex() == last;
    if (holdsAll && state.commitIndex == last) {
      leader.leaseVoid = true;
      transferring.sent = true;
      transferring.told = true;
      state.out.sendNow(new Message.TimeoutNow(state.id(), transferring.target, state.term));
    }
  }
}
