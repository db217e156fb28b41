package io.raftctl.service;

import io.raftctl.api.Address;
import io.raftctl.api.NodeReport;
import io.raftctl.api.Observation;
import io.raftctl.proto.v1.StatusReply;
import io.raftctl.raft.NodeId;
import io.raftctl.service.PeerAdmin.StatusAnswer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The status of the whole cluster, collected from its nodes.
///
/// @param leader the leader by [Observation#leader()], or null
/// @param term the term of the leader, or the highest term of any node if there is no leader
/// @param rows one for each node, in the order of their ids
public record ClusterStatus(String cluster, @Nullable NodeId leader, long term, List<Row> rows) {
  /// @param status null if the node did not answer
  /// @param lag how many committed entries the node has yet to apply
  public record Row(NodeId id, Address address, @Nullable StatusReply status, long lag) {}

  /// Asks all nodes at the same time, and waits for the slowest one.
  ///
  /// Meanwhile, the others may have elected another leader. So if a node is silent, all that have
  /// answered are asked once more.
  public static ClusterStatus ask(ServedNode served, PeerAdmin peers) {
    return ask(served, peers::status);
  }

  /// @param peers asks another node for its status
  static ClusterStatus ask(ServedNode served, Function<NodeId, StatusAnswer> peers) {
    Set<NodeId> others = new TreeSet<>(served.members().keySet());
    others.remove(served.id());
    Map<NodeId, StatusAnswer> answers = askAll(others, peers);
    if (answers.values().stream().anyMatch(StatusAnswer::silent)) {
      Set<NodeId> answered = new TreeSet<>();
      answers.forEach(
          (node, answer) -> {
            if (answer.status() != null) {
              answered.add(node);
            }
          });
      answers.putAll(askAll(answered, peers));
    }
    Map<NodeId, StatusReply> replies = new TreeMap<>();
    Set<NodeId> silent = new TreeSet<>();
    answers.forEach(
        (node, answer) -> {
          if (answer.status() != null) {
            replies.put(node, answer.status());
          } else if (answer.silent()) {
            silent.add(node);
          }
        });
    // This node's own status is read last. The others may take seconds to time out, and it would be
    // out of date by then.
    replies.put(served.id(), served.status());
    SortedSet<NodeId> voters = served.node().status().members().voters();
    // While this node loads its data, it knows only the addresses of the members.
    Set<NodeId> voting = voters.isEmpty() ? served.members().keySet() : voters;
    return of(served.cluster(), served.members(), voting, replies, silent);
  }

  private static Map<NodeId, StatusAnswer> askAll(
      Set<NodeId> nodes, Function<NodeId, StatusAnswer> peers) {
    Map<NodeId, StatusAnswer> answers = new TreeMap<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Map<NodeId, Future<StatusAnswer>> requests = new TreeMap<>();
      nodes.forEach(node -> requests.put(node, threads.submit(() -> peers.apply(node))));
      requests.forEach((node, request) -> answers.put(node, answer(request)));
    }
    return answers;
  }

  private static StatusAnswer answer(Future<StatusAnswer> request) {
    try {
      return request.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return new StatusAnswer(null, true);
    } catch (ExecutionException e) {
      return new StatusAnswer(null, true);
    }
  }

  /// @param replies the replies of the nodes that answered
  /// @param silent nodes that did not answer in time and may run; other nodes without a reply count
  ///   as stopped
  public static ClusterStatus of(
      String cluster,
      Map<NodeId, Address> members,
      Set<NodeId> voters,
      Map<NodeId, StatusReply> replies,
      Set<NodeId> silent) {
    long committed = 0;
    long term = 0;
    for (StatusReply reply : replies.values()) {
      committed = Math.max(committed, reply.getCommitIndex());
      term = Math.max(term, reply.getTerm());
    }
    Observation.Leader leader =
        new Observation(
                ids(voters),
                replies.values().stream().map(ClusterStatus::report).toList(),
                ids(silent))
            .leader()
            .orElse(null);
    List<Row> rows = new ArrayList<>();
    for (Map.Entry<NodeId, Address> member : members.entrySet()) {
      StatusReply reply = replies.get(member.getKey());
      long lag = reply == null ? 0 : Math.max(0, committed - reply.getAppliedIndex());
      rows.add(new Row(member.getKey(), member.getValue(), reply, lag));
    }
    return new ClusterStatus(
        cluster,
        leader == null ? null : new NodeId(leader.id()),
        leader == null ? term : leader.term(),
        List.copyOf(rows));
  }

  private static SortedSet<String> ids(Set<NodeId> nodes) {
    TreeSet<String> ids = new TreeSet<>();
    nodes.forEach(node -> ids.add(node.value()));
    return ids;
  }

  private static NodeReport report(StatusReply reply) {
    return new NodeReport(
        reply.getId(),
        reply.getRole(),
        reply.getTerm(),
        reply.getLeader().isEmpty() ? null : reply.getLeader(),
        reply.getCommitIndex(),
        reply.getAppliedIndex(),
        reply.getLastIndex(),
        reply.getLastTerm(),
        reply.getBlocked(),
        Set.copyOf(reply.getBlockedLinksList()));
  }
}
