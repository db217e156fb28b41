package io.raftctl.lab.scenario;

import static io.raftctl.lab.script.Verb.Kind.CLIENT;
import static io.raftctl.lab.script.Verb.Kind.NODES;

import io.raftctl.api.ClusterException;
import io.raftctl.api.Table;
import io.raftctl.lab.script.Line;
import io.raftctl.lab.script.Verb;
import io.raftctl.lab.simulation.ScriptedWorld;
import io.raftctl.lab.simulation.world.NodePicture;
import io.raftctl.node.Answer;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.role.NodeRole;
import io.raftctl.statemachine.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The verbs with which a student moves a simulated cluster step by step, and looks at it.
final class StudentVerbs {
  private static final int ENTRIES_SHOWN = 5;
  private static final long STEP_MICROS = 1_000;
  private static final long ANSWER_MICROS = 2_000_000;
  private static final List<String> SENT = List.of("put", "del", "cas", "incr", "get");

  private final ScenarioCluster cluster;

  /// The answer to the last `send`, once it has arrived.
  private @Nullable AtomicReference<Answer> sent;

  StudentVerbs(ScenarioCluster cluster) {
    this.cluster = cluster;
  }

  List<Verb> all() {
    return List.of(
        NODES.verb("timeout NODE…", "End the election timeout of nodes now", this::timeout),
        CLIENT.verb("show", "Show the roles, votes and logs of all nodes", this::show),
        CLIENT.verb(
            "send NODE COMMAND…",
            "Send a request once, and do not wait for its answer",
            this::send),
        CLIENT.verb("answer", "Wait for the answer to the last send", this::answer));
  }

  /// Lets time pass until the nodes have reacted, but not until their messages arrive.
  private void timeout(Line line) {
    List<String> ids = cluster.select(line.words(1, Integer.MAX_VALUE));
    for (String id : ids) {
      NodePicture node = cluster.state(id);
      boolean leads = node.actsAs(NodeRole.LEADER);
      if (leads || !node.actsAs(node.status().role())) {
        throw ClusterException.negative(
            "node %s has no election timeout: it is %s%s"
                .formatted(id, leads ? "the " : "", node.role()),
            "");
      }
    }
    ScriptedWorld world = cluster.world();
    world.timeOut(ScenarioCluster.nodeIds(ids), STEP_MICROS);
    for (String id : ids) {
      NodePicture now = cluster.state(id);
      line.print("node %s is a %s in term %d".formatted(id, now.role(), now.term()));
    }
  }

  private void send(Line line) {
    List<String> words = line.words(3, 5);
    line.require(SENT.contains(words.get(1)));
    AtomicReference<Answer> answer = new AtomicReference<>();
    sent = answer;
    NodeId node = cluster.node(words.getFirst());
    cluster.world().send(node, words.subList(1, words.size()), answer::set);
    if (answer.get() instanceof Answer.NotLeader) {
      throw ClusterException.unavailable("node " + node + " does not lead", "");
    }
    if (answer.get() instanceof Answer.NotApplied refusal) {
      ClientVerbs.requireSuccess(refusal);
    }
  }

  private void answer(Line line) {
    line.require(line.words().isEmpty());
    AtomicReference<Answer> answer = sent;
    if (answer == null) {
      throw ClusterException.usage("no request was sent", "for example: send 1 put x a");
    }
    cluster.world().passUntil(() -> answer.get() != null, ANSWER_MICROS);
    Answer got = answer.get();
    if (got instanceof Answer.Done(_, Reply reply)) {
      line.print(reply.text().isEmpty() ? "no value" : reply.text());
      line.exitWith(reply.ok() ? 0 : 1);
    } else if (got instanceof Answer.Unavailable(String reason, _)) {
      throw ClusterException.unavailable(reason, "");
    } else {
      ClientVerbs.requireSuccess(got == null ? new Answer.Indeterminate("no answer") : got);
    }
  }

  /// An entry stands in square brackets if its node knows that it is committed.
  private void show(Line line) {
    line.require(line.words().isEmpty());
    List<NodePicture> nodes = cluster.ids().stream().map(cluster::state).toList();
    long last = nodes.stream().mapToLong(NodePicture::lastIndex).max().orElse(0);
    long first = Math.max(1, last - ENTRIES_SHOWN + 1);
    Stream<String> entries = LongStream.rangeClosed(first, last).mapToObj(at -> "entry " + at);
    Table table =
        new Table(Stream.concat(Stream.of("node", "role", "term", "vote"), entries).toArray());
    for (NodePicture node : nodes) {
      String vote = Objects.toString(node.vote(), "-");
      List<Object> row = new ArrayList<>(List.of(node.id(), node.role(), node.term(), vote));
      LongStream.rangeClosed(first, last).forEach(at -> row.add(node.entry(at)));
      if (node.lastIndex() > 0 && node.lastIndex() < first) {
        row.set(4, "(log ends at " + node.lastIndex() + ")");
      }
      table.row(row.toArray());
    }
    line.print(table.toString());
    String cut = cutLinks(cluster.world());
    if (!cut.isEmpty()) {
      line.print("cut links: " + cut);
    }
  }

  /// `1-2` is cut in both directions, `1>2` in one.
  private static String cutLinks(ScriptedWorld world) {
    SortedSet<String> cut = world.cutLinks();
    List<String> links = new ArrayList<>();
    for (NodeId from : world.begun()) {
      for (NodeId to : world.begun()) {
        boolean isBoth = cut.contains(to + ">" + from);
        if (cut.contains(from + ">" + to) && (!isBoth || from.compareTo(to) < 0)) {
          links.add(from + (isBoth ? "-" : ">") + to);
        }
      }
    }
    return String.join(" ", links);
  }
}
