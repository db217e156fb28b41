package io.raftctl.lab.repl;

import io.raftctl.api.status.Observation;
import java.util.List;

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
    viewsWithoutLeader = view.leader().isPresent() ? 0 : viewsWithoutLeader + 1;
    return view.leader().map(this::noteLeader).orElseGet(() -> noteLoss(view));
  }

  /// The text about the leader in the prompt.
  String leaderInWords() {
    return leader.isEmpty() || viewsWithoutLeader >= VIEWS_UNTIL_LOST
        ? "no leader"
        : "leader " + leader + " term " + term;
  }

  private List<String> noteLeader(Observation.Leader now) {
    boolean same = now.id().equals(leader) && now.term() == term;
    boolean isNews = quorumLost || (!same && !leader.isEmpty());
    String news = quorumLost ? "a majority is connected again" : "new leader";
    leader = now.id();
    term = now.term();
    quorumLost = false;
    return isNews ? List.of(news + ": node " + leader + " leads term " + term) : List.of();
  }

  private List<String> noteLoss(Observation view) {
    if (viewsWithoutLeader < VIEWS_UNTIL_LOST || quorumLost || view.majorityIsConnected()) {
      return List.of();
    }
    quorumLost = true;
    return List.of(
        "quorum lost: no majority of the %d nodes is running and connected"
            .formatted(view.voters().size()));
  }
}
