package io.raftctl.lab.testraft;

import static io.raftctl.lab.testraft.wire.MessageMatcher.APPEND;
import static io.raftctl.lab.testraft.wire.MessageMatcher.VOTE;

import io.raftctl.lab.testraft.network.Feature;
import io.raftctl.lab.testraft.network.Network;
import io.raftctl.lab.testraft.wire.Rpc;
import io.raftctl.lab.testraft.wire.UnknownFields;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Lists the rules that a run could not check.
public final class UncheckedRules {
  private final TestedCluster cluster;
  private final Network network;

  UncheckedRules(TestedCluster cluster) {
    this.cluster = cluster;
    this.network = cluster.network;
  }

  /// All of them, each with its reason.
  public List<String> all() {
    List<String> all = new ArrayList<>(unrecognized());
    if (!network.has(Feature.WRITES)) {
      all.add("logs and commits (no client has written)");
    } else if (!network.has(Feature.ANSWERS)) {
      all.add("answers to clients (reads, and whether a write is committed before its answer)");
    }
    return all;
  }

  /// Those that need fields which were not recognized, each with these fields.
  public List<String> unrecognized() {
    if (network.nodes().size() == 1 || (cluster.followsElections() && !cluster.hasClients())) {
      return List.of();
    }
    if (!cluster.followsLogs()) {
      return List.of(
          cluster.followsElections()
              ? "logs and commits " + unknownOf("prevLogIndex", "entries", "entryTerm", "success")
              : "votes, logs and commits (term, voteGranted, and the fields of both requests)");
    }
    List<String> all = new ArrayList<>();
    if (network.last(APPEND.and(packet -> packet.rpc().commit() != Rpc.NO_INDEX)).isEmpty()) {
      all.add("commits (leaderCommit)");
    }
    if (network.last(APPEND.and(packet -> packet.rpc().previous().term() > 0)).isEmpty()) {
      all.add("matching logs (prevLogTerm)");
    }
    if (network.last(VOTE.and(packet -> !packet.rpc().log().isEmpty())).isEmpty()) {
      all.add("votes for older logs (lastLogIndex, lastLogTerm)");
    }
    return List.copyOf(all);
  }

  /// Lists those of the fields that were not recognized, or else all of them.
  private String unknownOf(String... titles) {
    UnknownFields fields = network.dialect().unknownFields();
    List<String> unknown = Stream.of(titles).filter(title -> !fields.isRecognized(title)).toList();
    return "(" + String.join(", ", unknown.isEmpty() ? List.of(titles) : unknown) + ")";
  }
}
