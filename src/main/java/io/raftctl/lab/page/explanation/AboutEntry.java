package io.raftctl.lab.page.explanation;

import static io.raftctl.lab.page.explanation.Texts.say;

import io.raftctl.node.events.NodeState;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.quorum.Voters;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Whether an entry is committed, and why not. `card.js` says the same.
final class AboutEntry {
  private AboutEntry() {}

  /// @param name the entry with its content
  static Explanation of(EntryId entry, String name, ClusterSummary cluster) {
    List<NodeId> holders = cluster.nodes(it -> has(it, entry));
    List<Sentence> sentences = new ArrayList<>(List.of(commit(entry, holders, cluster)));
    if (cluster.unrecorded().isEmpty()) {
      Map<Boolean, List<NodeId>> byVote =
          holders.stream().collect(Collectors.partitioningBy(cluster.members()::votes));
      addHolders("entry.held", byVote.getOrDefault(true, List.of()), sentences);
      addHolders("entry.uncounted", byVote.getOrDefault(false, List.of()), sentences);
    }
    return new Explanation(Texts.upper(name), sentences);
  }

  private static void addHolders(String name, List<NodeId> nodes, List<Sentence> sentences) {
    if (!nodes.isEmpty()) {
      sentences.add(say(name, Map.of("nodes", nodes)));
    }
  }

  private static boolean has(NodeState node, EntryId entry) {
    return entry.term() > 0 && node.termAt(entry.index()) == entry.term();
  }

  private static Sentence commit(EntryId entry, List<NodeId> holders, ClusterSummary cluster) {
    NodeId leader = cluster.leader();
    if (holders.stream().anyMatch(it -> cluster.commit(it) >= entry.index())
        || (!holders.isEmpty() && cluster.committed().contains(entry))) {
      return say("entry.committed");
    }
    if (!cluster.committed().replaces(entry)
        && cluster.all().values().stream().anyMatch(it -> it.log().snapshot() >= entry.index())) {
      return say("entry.compacted");
    }
    if (!cluster.unrecorded().isEmpty()) {
      return say("entry.unrecorded", Map.of("nodes", cluster.unrecorded()));
    }
    if (holders.isEmpty()) {
      return say("entry.gone");
    }
    if (leader != null && !holders.contains(leader)) {
      return say("entry.replaced", Map.of("node", leader));
    }
    if (leader != null && entry.term() < cluster.state(leader).term()) {
      return say("entry.earlier");
    }
    if (leader == null && !isLed(entry.term(), cluster)) {
      return say("entry.leaderless");
    }
    Configuration members = cluster.members();
    if (members.hasQuorum(holders::contains)) {
      return say(leader == null ? "entry.open" : "entry.most");
    }
    String copies =
        copies(members.voters(), holders, members.joint() ? "new voter" : cluster.noun());
    return members.joint()
        ? say(
            "entry.few.joint",
            Map.of("old", copies(members.outgoing(), holders, "old voter"), "new", copies))
        : say("entry.few", Map.of("copies", copies));
  }

  private static String copies(Set<NodeId> voters, List<NodeId> holders, String noun) {
    long held = voters.stream().filter(holders::contains).count();
    int need = Voters.majorityOf(voters);
    return Texts.phrase(
        "entry.copies", Map.of("held", held, "all", voters.size(), "need", need, "noun", noun));
  }

  /// Whether this is the latest term, and its leader still runs. Only that leader may commit the
  /// entries of the term by counting their copies (§5.4.2).
  private static boolean isLed(long term, ClusterSummary cluster) {
    Collection<NodeState> nodes = cluster.all().values();
    return nodes.stream().noneMatch(it -> it.term() > term)
        && nodes.stream().anyMatch(it -> it.process().up() && it.leads() && it.term() == term);
  }
}
