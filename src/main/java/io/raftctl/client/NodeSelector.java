package io.raftctl.client;

import io.raftctl.api.ClusterException;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.status.ClusterStatus;
import io.raftctl.api.status.NodeReport;
import io.raftctl.raft.role.NodeRole;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// The nodes that a command can name: by id, or as `leader`, `follower` for one follower, or `all`.
public interface NodeSelector {
  String ALL = "all";

  /// The words that select nodes and are no ids.
  List<String> WORDS = List.of("leader", "follower", ALL);

  /// How long to wait for a leader. By then, an election is usually over.
  Duration LEADER_WAIT = Duration.ofSeconds(2);

  /// The nodes of a status.
  static NodeSelector of(ClusterStatus status) {
    return new NodeSelector() {
      @Override
      public List<String> ids() {
        return status.ids();
      }

      @Override
      public Optional<String> leaderId() {
        return Optional.ofNullable(status.leader());
      }

      @Override
      public Optional<String> followerId() {
        return status.reports().stream()
            .filter(node -> node.role() == NodeRole.FOLLOWER && !node.blocked())
            .map(NodeReport::id)
            .findFirst();
      }
    };
  }

  /// The ids of all nodes.
  List<String> ids();

  Optional<String> leaderId();

  /// The first follower that can be reached and is not blocked.
  Optional<String> followerId();

  /// The command that shows the nodes, for messages.
  default String statusCommand() {
    return "raftctl status";
  }

  /// Whether there is a node with this id. An implementation may accept nodes that are not among
  /// [#ids].
  default boolean has(String id) {
    return ids().contains(id);
  }

  /// The ids of the nodes that the words name, each once, in the order of the words.
  default List<String> select(List<String> words) {
    Set<String> selected = new LinkedHashSet<>();
    for (String word : words) {
      switch (word) {
        case ALL -> selected.addAll(ids());
        case "leader" -> selected.add(leaderId().orElseThrow(() -> none(word)));
        case "follower" -> selected.add(followerId().orElseThrow(() -> none(word)));
        default -> {
          if (!has(word)) {
            throw new ClusterException(
                ErrorCode.NOT_FOUND,
                "there is no node '" + word + "'",
                "the nodes are " + String.join(", ", ids()));
          }
          selected.add(word);
        }
      }
    }
    return List.copyOf(selected);
  }

  /// The id of the node that the word names.
  ///
  /// @throws ClusterException if it names several
  default String selectOne(String word) {
    List<String> ids = select(List.of(word));
    if (ids.size() != 1) {
      throw ClusterException.usage(
          "'" + word + "' is not one node", "NODE is an id, leader or follower");
    }
    return ids.getFirst();
  }

  private ClusterException none(String word) {
    return ClusterException.unavailable(
        "there is no " + word + " now", "'" + statusCommand() + "' shows all nodes");
  }
}
