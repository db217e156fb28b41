package io.raftctl.lab.page.explanation;

import static io.raftctl.lab.page.explanation.Texts.say;

import io.raftctl.node.events.NodeState;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/// Whether an entry is committed, and why not. `card.js` says the same.
final class AboutEntry {
  private AboutEntry() {}

  /// @param name the entry with its content
  static Explanation of(EntryId entry, String name, ClusterSummary cluster) {
    List<NodeId> holders = cluster.nodes(it -> has(it, entry));
    List<Sentence> sentences = new ArrayList<>(List.of(commit(entry, holders, cluster)));
    if (!holders.isEmpty() && cluster.unrecorded().isEmpty()) {
      sentences.add(say("entry.held", Map.of("nodes", holders)));
    }
    return new Explanation(Texts.upper(name), sentences);
  }

  private static boolean has(NodeState node, EntryId entry) {
    return entry.term() > 0 && node.termAt(entry.index()) == entry.term();
  }

  private static Sentence commit(EntryId entry, List<NodeId> holders, ClusterSummary cluster) {
    NodeId leader = cluster.leader();
    long held = cluster.voters().stream().filter(holders::contains).count();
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
    return held < cluster.need()
        ? say(
            "entry.few",
            Map.of("held", held, "all", cluster.voters().size(), "need", cluster.need()))
        : say(leader == null ? "entry.open" : "entry.most");
  }

  /// Whether this is the latest term, and its leader still runs. Only that leader may commit the
  /// entries of the term by counting their copies (§5.4.2).
  private static boolean isLed(long term, ClusterSummary cluster) {
    Collection<NodeState> nodes = cluster.all().values();
    return nodes.stream().noneMatch(it -> it.term() > term)
        && nodes.stream().anyMatch(it -> it.process().up() && it.leads() && it.term() == term);
  }
}
