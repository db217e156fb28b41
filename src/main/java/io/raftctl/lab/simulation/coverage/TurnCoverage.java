package io.raftctl.lab.simulation.coverage;

import io.raftctl.raft.EntryId;
import io.raftctl.raft.Input;
import io.raftctl.raft.Message;
import io.raftctl.raft.Raft;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.role.NodeRole;
import java.util.EnumSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Compares a node before and after each turn, and adds the results to the [Coverage].
public final class TurnCoverage {
  private static final int MANY = 20;

  private final Coverage coverage;

  /// The type of the inputs in the current turn.
  private @Nullable String input;

  private final EnumSet<StepResult> consequences = EnumSet.noneOf(StepResult.class);

  /// The role before the turn. The next fields are also from before the turn.
  private NodeRole role = NodeRole.FOLLOWER;

  private long term;
  private EntryId last = EntryId.NONE;
  private long firstIndex;
  private long commitIndex;
  private Configuration members = Configuration.EMPTY;

  public TurnCoverage(Coverage coverage) {
    this.coverage = coverage;
  }

  public void begins(Raft raft, List<Input> inputs) {
    input = typeOf(inputs);
    consequences.clear();
    role = raft.role();
    term = raft.term();
    last = raft.last();
    firstIndex = raft.firstIndex();
    commitIndex = raft.commitIndex();
    members = raft.members();
  }

  /// The name of the type of all inputs; for messages, the type of the message. Null if there are
  /// several types, or only the clock and the round trips, with which turns begin.
  static @Nullable String typeOf(List<Input> inputs) {
    Class<?> only = null;
    for (Input input : inputs) {
      if (input instanceof Input.Clock || input instanceof Input.RoundTrips) {
        continue;
      }
      Class<?> type =
          input instanceof Input.Received received
              ? received.message().getClass()
              : input.getClass();
      if (only != null && !only.equals(type)) {
        return null;
      }
      only = type;
    }
    return only == null ? null : only.getSimpleName();
  }

  /// Messages are sent in this turn.
  public void sends(List<Message> messages) {
    for (Message message : messages) {
      consequences.add(StepResult.SENT);
      if (message instanceof Message.AppendRejected) {
        consequences.add(StepResult.REJECTED);
      } else if ((message instanceof Message.VoteReply vote && vote.granted())
          || (message instanceof Message.PreVoteReply promise && promise.granted())) {
        consequences.add(StepResult.GRANTED);
      }
    }
  }

  /// A client is refused in this turn.
  public void refuses() {
    consequences.add(StepResult.REFUSED);
  }

  public void ends(Raft raft) {
    compareTerm(raft);
    compareLog(raft);
    if (raft.commitIndex() > commitIndex) {
      consequences.add(StepResult.COMMITTED);
      compareCommit(raft);
    }
    if (!raft.members().hasSameMembers(members)) {
      consequences.add(StepResult.MEMBERS_CHANGED);
      if (raft.members().joint()) {
        coverage.reach(Mark.JOINT_CONFIGURATION);
      }
      if (raft.members().formats() > members.formats()
          && raft.members().incarnations().equals(members.incarnations())) {
        coverage.reach(Mark.FORMATS_RAISED);
      }
      if (raft.leads() && !raft.members().votes(raft.id())) {
        coverage.reach(Mark.REMOVED_LEADER);
      }
    }
    if (consequences.isEmpty()) {
      consequences.add(StepResult.NOTHING);
    }
    coverage.step(role, input, consequences);
  }

  private void compareTerm(Raft raft) {
    NodeRole now = raft.role();
    boolean sameTerm = raft.term() == term;
    if (!sameTerm) {
      consequences.add(StepResult.TERM_BEGAN);
    }
    if (now == role) {
      if (now == NodeRole.CANDIDATE && !sameTerm) {
        coverage.reach(Mark.ELECTION_WITHOUT_WINNER);
      }
      return;
    }
    consequences.add(became(now));
    boolean yields = now == NodeRole.FOLLOWER || now == NodeRole.LEARNER;
    if (role == NodeRole.LEADER && yields) {
      coverage.reach(sameTerm ? Mark.LEADER_STEPPED_DOWN : Mark.LEADER_DEPOSED);
    } else if (role == NodeRole.CANDIDATE && yields && sameTerm) {
      coverage.reach(Mark.CANDIDATE_YIELDS);
    } else if (role == NodeRole.PRE_CANDIDATE && yields) {
      coverage.reach(Mark.PRE_CANDIDATE_YIELDS);
    }
  }

  private static StepResult became(NodeRole role) {
    return switch (role) {
      case FOLLOWER -> StepResult.BECAME_FOLLOWER;
      case LEARNER -> StepResult.BECAME_LEARNER;
      case PRE_CANDIDATE -> StepResult.BECAME_PRE_CANDIDATE;
      case CANDIDATE -> StepResult.BECAME_CANDIDATE;
      case LEADER -> StepResult.BECAME_LEADER;
    };
  }

  private void compareLog(Raft raft) {
    EntryId now = raft.last();
    if (raft.firstIndex() != firstIndex) {
      boolean goesOn = raft.firstIndex() - 1 <= last.index();
      consequences.add(goesOn ? StepResult.COMPACTED : StepResult.INSTALLED);
    }
    if (now.equals(last)) {
      return;
    }
    boolean reaches = now.index() >= last.index();
    boolean known = last.index() >= raft.firstIndex() - 1;
    if (!reaches || (known && !raft.idAt(last.index()).equals(last))) {
      consequences.add(StepResult.REPLACED);
      coverage.reach(Mark.ENTRIES_REPLACED);
    } else if (known) {
      consequences.add(StepResult.APPENDED);
    }
  }

  private void compareCommit(Raft raft) {
    if (raft.commitIndex() - commitIndex >= MANY) {
      coverage.reach(Mark.MANY_COMMITTED);
    }
    long first = commitIndex + 1;
    if (raft.leads() && first >= raft.firstIndex() && raft.idAt(first).term() < raft.term()) {
      coverage.reach(Mark.OLDER_TERM_COMMITTED);
    }
  }
}
