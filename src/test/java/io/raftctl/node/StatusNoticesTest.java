package io.raftctl.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.NodeLog;
import io.raftctl.node.time.NodeClock;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.Configuration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// The lines for the operator about changes of a node's status.
class StatusNoticesTest {
  private final List<String> lines = new ArrayList<>();

  private final NodeListener listener =
      new NodeListener() {
        @Override
        public void begins(long incarnation) {}

        @Override
        public NodeLog log() {
          return line -> {
            lines.add(line);
          };
        }

        @Override
        public void membersChanged(Configuration members) {}

        @Override
        public void halted(String reason, Throwable cause) {}
      };

  private String aboutLostVote(String... awaited) {
    TreeSet<NodeId> nodes = new TreeSet<>();
    for (String id : awaited) {
      nodes.add(new NodeId(id));
    }
    new StatusNotices(listener, listener.log(), new NodeCounters(NodeClock.SYSTEM))
        .noticeAwaitedTerms(nodes);
    return lines.getLast();
  }

  @Test
  void onlyMemberThatLostItsVoteWaitsForNoOtherNode() {
    assertThat(aboutLostVote())
        .isEqualTo("its term and vote are lost: it takes no part in votes and commits yet");
    assertThat(aboutLostVote("2", "3")).contains("until nodes [2, 3] have reported their terms");
  }
}
