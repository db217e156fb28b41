package io.raftctl.service.peers;

import static io.raftctl.raft.kit.Shorthand.id;
import static io.raftctl.raft.kit.Shorthand.nodes;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.raftctl.api.Address;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.kit.CoreCluster;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Node 1 restarts with other options, or after the members have changed.
class PeerSettingsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          1 | 1     | 1     | false |
          1 | 1     | 1,2,3 | false | alone, but --peers names 1, 2, 3
          1 | 1     | 1     | true  | cannot --join
          3 | 1,2,3 | 1     | false | no --peers names the others
          3 | 1,2,3 | 1,4,5 | false | but --peers names 1, 4, 5
          3 | 1,2,3 | 1,2,4 | false |
          2 | 1     | 1,2   | false |
          2 | 1     | 1     | true  |
          """)
  void onlyOptionsOfAnotherClusterAreRefused(
      int founders, String voters, String peers, boolean joins, @Nullable String refusal) {
    CoreCluster cluster = CoreCluster.withIncarnations(founders, founders);
    cluster.campaign(1);
    cluster.change(1, voters, "");
    SortedMap<NodeId, Address> members = new TreeMap<>();
    nodes(peers).forEach(node -> members.put(node, PeeredNode.address(node)));
    List<Address> join = joins ? List.of(PeeredNode.address(id(2))) : List.of();
    PeerSettings settings = new PeerSettings("test", id(1), members, join, false, false);

    var start = assertThatCode(() -> settings.requireFit(cluster.raft(1), "data"));
    if (refusal == null) {
      start.doesNotThrowAnyException();
    } else {
      start.hasMessageContaining(refusal);
    }
  }
}
