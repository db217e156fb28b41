package io.raftctl.lab.repl;

import io.raftctl.api.status.Observation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Turns observations into notices for the user: a new leader, a lost quorum, and a restored one.
///
/// A leader that is missing in a single observation is not reported, because a node under load may
/// answer late.
final class Notices {
  private static final int VIEWS_UNTIL_LOST = 2;

  private String leader = "";
  private long term;
  private int viewsWithoutLeader;
  private boolean quorumLost;

  /// The notices for this observation.
  List<String> next(Observation view) {
    List<String> notices = new ArrayList<>();
    Optional<Observation.Leader> seen = view.leader();
    if (seen.isPresent()) {
      viewsWithoutLeader = 0;
      noteLeader(seen.get(), notices);
    } else {
      viewsWithoutLeader++;
      noteLoss(view, notices);
    }
    return notices;
  }

  /// The text about the leader in the prompt.
  String leaderInWords() {
    return leader.isEmpty() || viewsWithoutLeader >= VIEWS_UNTIL_LOST
        ? "no leader"
        : "leader " + leader + " term " + term;
  }

  private void noteLeader(Observation.Leader now, List<String> notices) {
    boolean same = now.id().equals(leader) && now.term() == term;
    if (quorumLost) {
      notices.add("a majority is connected again: node " + now.id() + " leads term " + now.term());
    } else if (!same && !leader.isEmpty()) {
      notices.add("new leader: node " + now.id() + " leads term " + now.term());
    }
    leader = now.id();
    term = now.term();
    quorumLost = false;
  }

  private void noteLoss(Observation view, List<String> notices) {
    if (viewsWithoutLeader >= VIEWS_UNTIL_LOST && !quorumLost && !view.majorityIsConnected()) {
      quorumLost = true;
      notices.add(
          "quorum lost: no majority of the %d nodes is running and connected"
              .formatted(view.voters().size()));
    }
  }
}
