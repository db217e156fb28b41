package io.raftctl.lab.page.explanation;

import static io.raftctl.lab.page.explanation.Texts.say;

import io.raftctl.health.WriteQuorum;
import io.raftctl.node.events.Event;
import io.raftctl.node.events.NodeState;
import io.raftctl.node.events.Obstacle;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A run up to some moment: the sentences for its events, and the state of its nodes.
public final class ExplainedRun implements Consumer<Event> {
  private final EventSentences sentences = new EventSentences();
  private final TreeMap<NodeId, NodeState> nodes = new TreeMap<>();
  private final List<Moment> moments = new ArrayList<>();

  /// The sentences about each request, by its number.
  private final Map<Long, List<Sentence>> requests = new TreeMap<>();

  private String cut = "";

  private CommittedLog committed = CommittedLog.EMPTY;

  /// Whether a node has had a leader.
  private boolean led;

  private final Set<NodeId> late;

  private long atMicros;

  /// A run of which nothing is known after the last event that is added.
  public ExplainedRun() {
    late = Set.of();
  }

  /// A recorded run up to a moment. Later events only show which nodes may have run before their
  /// first event.
  public ExplainedRun(List<Event> recorded, long untilMicros) {
    late = LateNodes.in(recorded);
    recorded.stream().takeWhile(event -> event.atMicros() <= untilMicros).forEach(this);
  }

  /// Adds the next event. Events must come in the order of their times.
  @Override
  public void accept(Event event) {
    atMicros = event.atMicros();
    NodeId node = event.node();
    NodeState now = event.now();
    NodeState was = node == null ? null : nodes.get(node);
    sentences.next(event, was).forEach(sentence -> add(event, sentence));
    if (node != null && now != null) {
      nodes.put(node, now);
      committed = committed.with(now);
      led |= now.election().leader() != null;
      List.copyOf(nodes.values()).forEach(this::extendLeader);
      if (was == null || changesLinks(was, now)) {
        links();
      }
    }
  }

  private void add(Event event, Sentence sentence) {
    if (event.what() instanceof Event.Asks(long call, _)) {
      requests.put(call, new ArrayList<>(List.of(sentence)));
    } else if (event.what() instanceof Event.Finishes finished) {
      requests.getOrDefault(finished.call(), new ArrayList<>()).add(sentence);
    }
    NodeId to = event.what() instanceof Event.Sends(NodeId receiver, _) ? receiver : null;
    List<NodeId> involved = Stream.of(event.node(), to).filter(it -> it != null).toList();
    moments.add(new Moment(atMicros, involved, sentence));
  }

  private static boolean changesLinks(NodeState was, NodeState now) {
    return !was.links().cut().equals(now.links().cut())
        || !was.members().equals(now.members())
        || was.process().up() != now.process().up()
        || was.process().paused() != now.process().paused();
  }

  /// A busy leader rarely reports its last index. Its log has all committed entries, and all
  /// entries of its term that a follower has.
  private void extendLeader(NodeState follower) {
    NodeId id = follower.election().leader();
    NodeState leader = id == null ? null : nodes.get(id);
    if (leader == null
        || !leader.leads()
        || leader.term() != follower.term()
        || leader.isSilentFor(Obstacle.UNKNOWN)) {
      return;
    }
    boolean fromLeader = follower.termAt(follower.log().last()) == follower.term();
    long shared = fromLeader ? follower.log().last() : follower.log().commit();
    if (shared > leader.log().last()) {
      nodes.put(id, leader.withLast(shared));
    }
  }

  /// Adds a sentence about the cut links if they have changed. Each node reports its own links in a
  /// separate event, and these events have the same time. So each report replaces the sentence of
  /// the previous one, and the last sentence names all cut links.
  private void links() {
    String before = cut;
    cut = CutLinks.of(summary().all());
    if (cut.equals(before)) {
      return;
    }
    Moment last = moments.isEmpty() ? null : moments.getLast();
    if (last != null && last.atMicros() == atMicros && last.sentence().kind().equals("cut")) {
      moments.removeLast();
    }
    Sentence sentence = cut.isEmpty() ? say("healed") : say("cut", Map.of("links", cut));
    moments.add(new Moment(atMicros, List.of(), sentence));
  }

  /// The time of the last event.
  public long atMicros() {
    return atMicros;
  }

  /// All events so far that have a sentence.
  public List<Moment> moments() {
    return Collections.unmodifiableList(moments);
  }

  /// The members of the cluster, and removed nodes that still run.
  public List<NodeId> nodes() {
    return List.copyOf(summary().all().keySet());
  }

  /// The state of each node.
  NavigableMap<NodeId, NodeState> states() {
    return Collections.unmodifiableNavigableMap(nodes);
  }

  private ClusterSummary summary() {
    // Until a node has had a leader, voters without events have not started, unless they are late.
    return ClusterSummary.of(nodes, committed, node -> led || late.contains(node));
  }

  /// The leader of a majority, or null.
  public @Nullable NodeId leader() {
    return summary().leader();
  }

  /// Which nodes are connected, whether writes work, and why.
  public Explanation cluster() {
    return AboutCluster.of(summary());
  }

  /// Whether the events lead to the same conclusion. They show connections, and not progress.
  public boolean agreesWith(WriteQuorum measured) {
    ClusterSummary cluster = summary();
    boolean works = cluster.leader() != null && !cluster.refusesWrites();
    return !cluster.members().voters().isEmpty()
        && cluster.silent().isEmpty()
        && works == measured.writesWork()
        && (!works || cluster.spare() == measured.failureTolerance());
  }

  /// @param node one of [#nodes()]
  public Explanation node(NodeId node, long nowMicros) {
    return AboutNode.of(node, summary(), nowMicros);
  }

  /// All entries that have had this index, the newest one first. There can be several, because a
  /// new entry can replace an uncommitted one. If none is known, the result is one id with term 0.
  public List<EntryId> entries(long index) {
    TreeSet<EntryId> entries = new TreeSet<>(sentences.appended(index));
    for (NodeState node : nodes.values()) {
      if (node.termAt(index) > 0) {
        entries.add(new EntryId(node.termAt(index), index));
      }
    }
    return entries.isEmpty() ? List.of(new EntryId(0, index)) : List.copyOf(entries.reversed());
  }

  /// Whether the events show the logs of all nodes at this moment.
  public boolean hasLogs() {
    return summary().unrecorded().isEmpty();
  }

  /// The last known index of any log; 0 if all are empty.
  public long last() {
    return nodes.values().stream().mapToLong(node -> node.log().last()).max().orElse(0);
  }

  /// The sentences about the request of a client; null if no request has this number.
  public @Nullable Explanation request(long call) {
    List<Sentence> known = requests.get(call);
    if (known == null) {
      return null;
    }
    List<Sentence> sentences = new ArrayList<>(known);
    if (sentences.size() == 1) {
      sentences.add(say("request.waiting"));
    }
    return Explanation.ofRequest(call, sentences);
  }

  public Explanation entry(EntryId entry) {
    return AboutEntry.of(entry, sentences.entry(entry), summary());
  }
}
