package io.raftctl.lab.simulation.world;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftctl.api.RequestId;
import io.raftctl.lab.simulation.fault.Harm;
import io.raftctl.lab.simulation.fault.Rule;
import io.raftctl.node.Answer;
import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.Message;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.Raft;
import io.raftctl.raft.role.NodeRole;
import io.raftctl.statemachine.Reply;
import io.raftctl.store.CommandText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Finds the first [Harm] in a world whose nodes lack a rule, and the step that has caused it.
///
/// The invariants of [Safety] would end such a run before a user could notice anything. This class
/// checks what users notice: two leaders, lost writes, old values, and the like.
public final class HarmFinder {
  /// A follower counts as stuck if it has needed a snapshot or an election for this time.
  private static final long STUCK_MICROS = 1_000_000;

  private static final String LINEARIZABILITY =
      "Linearizability (§8): each request takes effect exactly once, between its start"
          + " and its answer.";

  /// A step without the rule, and the entries that it concerns.
  private record Deviation(Harm.Cause cause, long firstIndex, long lastIndex) {}

  /// The commit of an entry with a command, by the leader of `term`.
  private record Commit(long term, long micros) {}

  private final Rule rule;
  private final World world;
  private final Consumer<Harm> listener;
  private final List<Deviation> deviations = new ArrayList<>();
  private final SortedMap<Long, NodeId> leaders = new TreeMap<>();
  private final SortedMap<EntryId, Commit> commits = new TreeMap<>();

  /// The times at which clients got the answers to their writes.
  private final TreeMap<EntryId, Long> acknowledged = new TreeMap<>();

  /// The term and the commit index of each node that led at the end of its last turn.
  private final SortedMap<NodeId, EntryId> leading = new TreeMap<>();

  /// The terms that nodes have begun without a majority, each with the step that began the first of
  /// these successive terms.
  private final SortedMap<Long, Harm.Cause> hopelessTerms = new TreeMap<>();

  /// The followers that need a snapshot, each with the step in which the leader first withheld it.
  private final SortedMap<NodeId, Harm.Cause> waiting = new TreeMap<>();

  /// The followers that need an election, each with the step in which it first postponed that.
  private final SortedMap<NodeId, Harm.Cause> postponing = new TreeMap<>();

  /// The index of the first attempt of each request that was appended again as a new one.
  private final SortedMap<RequestId, Long> repeated = new TreeMap<>();

  private boolean hasFound;

  /// @param listener gets the first harm
  HarmFinder(Rule rule, World world, Consumer<Harm> listener) {
    this.rule = rule;
    this.world = world;
    this.listener = listener;
  }

  /// Whether the run differs from that with the rule by now.
  public boolean hasDeviated() {
    return !deviations.isEmpty();
  }

  Harm.Cause deviates(NodeId node, String text) {
    return deviates(node, 0, Long.MAX_VALUE, text);
  }

  Harm.Cause deviates(NodeId node, long firstIndex, long lastIndex, String text) {
    Harm.Cause cause = new Harm.Cause(world.nowMicros(), node, text);
    deviations.add(new Deviation(cause, firstIndex, lastIndex));
    return cause;
  }

  /// The last step that concerns this index, or else the last one.
  private Harm.Cause causeAt(long index) {
    return deviations.reversed().stream()
        .filter(it -> it.firstIndex <= index && index <= it.lastIndex)
        .findFirst()
        .orElseGet(deviations::getLast)
        .cause;
  }

  private void found(String text, String property, Harm.Cause cause) {
    if (!hasFound) {
      hasFound = true;
      listener.accept(new Harm(rule, world.nowMicros(), text, property, cause));
    }
  }

  /// Whether a node has uncut links to a majority of running nodes.
  boolean reachesMajority(Raft raft) {
    return raft.members().hasQuorum(it -> it.equals(raft.id()) || isReachable(raft.id(), it));
  }

  private boolean isReachable(NodeId from, NodeId to) {
    return world.node(to).running()
        && !world.node(to).isPaused()
        && world.network().areLinked(from, to);
  }

  /// Whether a node runs, and gets the messages of another one.
  boolean gets(NodeId node, NodeId sender) {
    return world.node(node).running() && !world.network().cutFrom(sender).contains(node);
  }

  /// Whether a node is a follower that reaches a majority, and no leader has one.
  boolean needsElection(Raft raft) {
    return raft.role() == NodeRole.FOLLOWER
        && reachesMajority(raft)
        && leading.keySet().stream()
            .map(it -> world.node(it).raft())
            .noneMatch(it -> it != null && it.leads() && reachesMajority(it));
  }

  /// A follower restarts its election timeout for a message of an earlier term.
  void postponesElection(Raft raft, Message.WithTerm stale) {
    String text =
        "node %s, in term %d, restarted its election timeout for a message of term %d from node %s"
            .formatted(raft.id(), raft.term(), stale.term(), stale.from());
    Harm.Cause cause = postponing.computeIfAbsent(raft.id(), node -> deviates(node, text));
    if (world.nowMicros() - cause.micros() >= STUCK_MICROS) {
      found(
          "No write has been possible since %s. Node %s reaches a majority, but starts no election."
              .formatted(Harm.seconds(cause.micros()), raft.id()),
          "Availability (§2): a cluster works while a majority of its nodes can communicate.",
          cause);
    }
  }

  /// Checks that a follower applies no other command in the place of a committed write.
  private void checkApplied(Raft follower) {
    for (EntryId id : commits.keySet()) {
      if (id.index() <= follower.commitIndex()
          && lacks(follower, id)
          && !content(follower.idAt(id.index())).equals(content(id))) {
        found(
            "Node %s applies %s as entry %d, where the leader has applied %s."
                .formatted(
                    follower.id(), content(follower.idAt(id.index())), id.index(), content(id)),
            "State Machine Safety (Figure 3): all nodes apply the same entry at an index.",
            causeAt(id.index()));
      }
    }
  }

  /// Called after each turn of a node.
  void turned(Raft raft) {
    if (postponing.containsKey(raft.id()) && !needsElection(raft)) {
      postponing.remove(raft.id());
    }
    if (rule == Rule.COMMIT_MINIMUM && hasDeviated()) {
      checkApplied(raft);
    }
    EntryId now = new EntryId(raft.term(), raft.commitIndex());
    EntryId before = raft.leads() ? leading.put(raft.id(), now) : leading.remove(raft.id());
    if (!raft.leads()) {
      if (before != null) {
        checkDeposed(raft, before.term());
      }
      return;
    }
    checkStuck(raft);
    if (!now.equals(before)) {
      NodeId other = leaders.putIfAbsent(raft.term(), raft.id());
      if (other != null && !other.equals(raft.id())) {
        found(
            "Nodes %s and %s were both elected in term %d."
                .formatted(other, raft.id(), raft.term()),
            "Election Safety (Figure 3): a term has at most one leader.",
            causeAt(0));
      }
      recordCommits(raft, before == null ? 0 : before.index());
      leading.keySet().forEach(this::checkCompleteness);
    }
  }

  private void recordCommits(Raft leader, long before) {
    for (long at = Math.max(before + 1, leader.firstIndex()); at <= leader.commitIndex(); at++) {
      Entry entry = world.safety().written(leader.idAt(at));
      if (entry != null && entry.kind() == Entry.Kind.COMMAND) {
        commits.putIfAbsent(entry.id(), new Commit(leader.term(), world.nowMicros()));
      }
    }
  }

  /// Checks that a leader has the writes that earlier leaders have committed.
  private void checkCompleteness(NodeId node) {
    Raft leader = world.node(node).raft();
    if (leader == null || !leader.leads()) {
      return;
    }
    commits.entrySet().stream()
        .filter(it -> it.getValue().term < leader.term() && lacks(leader, it.getKey()))
        .map(Map.Entry::getKey)
        .max(Comparator.comparing(acknowledged::containsKey))
        .ifPresent(id -> lost(id, leader));
  }

  static boolean lacks(Raft raft, EntryId id) {
    return id.index() > raft.last().index()
        || (id.index() >= raft.firstIndex() && !raft.idAt(id.index()).equals(id));
  }

  private void lost(EntryId id, Raft leader) {
    Long answered = acknowledged.get(id);
    String how = answered == null ? "committed" : "acknowledged";
    long micros = answered == null ? Objects.requireNonNull(commits.get(id)).micros : answered;
    found(
        "%s was %s at %s, and is lost: node %s leads term %d without it."
            .formatted(content(id), how, Harm.seconds(micros), leader.id(), leader.term()),
        "Leader Completeness (Figure 3): a committed entry is in the log of every leader of a"
            + " higher term.",
        causeAt(id.index()));
  }

  /// A follower takes entries although its entry before them is not that of the leader.
  void acceptsAfterOtherEntry(Message.AppendEntries request, EntryId own) {
    NodeId follower = request.to();
    EntryId next = request.entries().getFirst().id();
    EntryId previous = request.previous();
    found(
        "Nodes %s and %s both have %s, but entry %d is %s on node %1$s, and %s on node %2$s."
            .formatted(
                request.from(), follower, name(next), own.index(), content(previous), content(own)),
        "Log Matching (Figure 3): two logs that share an entry are equal up to it.",
        deviates(
            follower,
            "node %s accepted entries that follow %s. Its own entry %d was of term %d"
                .formatted(follower, name(previous), own.index(), own.term())));
  }

  /// A node begins a term that it cannot win.
  void campaignsAlone(NodeId node, long term) {
    String text = "node %s began term %d, although it reached no majority".formatted(node, term);
    Harm.Cause cause = deviates(node, text);
    hopelessTerms.put(term, hopelessTerms.getOrDefault(term - 1, cause));
  }

  /// Checks whether a leader with a majority has stepped down because of a hopeless term.
  private void checkDeposed(Raft raft, long ledTerm) {
    Harm.Cause cause = hopelessTerms.get(raft.term());
    NodeId id = raft.id();
    if (cause != null
        && raft.term() > ledTerm
        && raft.members()
            .hasQuorum(it -> it.equals(id) || (!it.equals(cause.node()) && isReachable(id, it)))) {
      found(
          ("Node %s led term %d with a majority, and was deposed at %s: node %s returned with"
                      + " term %d.")
                  .formatted(
                      id, ledTerm, Harm.seconds(world.nowMicros()), cause.node(), raft.term())
              + " No write is possible until the next election ends.",
          "No property of Figure 3. The cluster loses time, but no data.",
          cause);
    }
  }

  /// A leader does not send the snapshot that a follower needs.
  void withholdsSnapshot(NodeId leader, NodeId to) {
    Raft follower = world.node(to).raft();
    if (follower != null && isReachable(leader, to)) {
      String text =
          "node %s had discarded entry %d, and sent node %s no snapshot in its place"
              .formatted(leader, follower.last().index() + 1, to);
      waiting.computeIfAbsent(to, _ -> deviates(leader, text));
    }
  }

  /// Checks whether a follower has been connected for long, and is still behind the leader's log.
  private void checkStuck(Raft leader) {
    waiting.keySet().removeIf(node -> !isReachable(leader.id(), node));
    waiting.forEach((node, cause) -> {
      long last = Objects.requireNonNull(world.node(node).raft()).last().index();
      if (last < leader.firstIndex() - 1 && world.nowMicros() - cause.micros() >= STUCK_MICROS) {
        found(
            "Node %s has been connected since %s, and never gets entries %d to %d."
                    .formatted(node, Harm.seconds(cause.micros()), last + 1, leader.last().index())
                + " It cannot help to commit a write.",
            "No property of Figure 3, but the cluster survives one failure less.",
            cause);
      }
    });
  }

  /// A leader appends a request although its log has it at `index`.
  void repeats(NodeId node, RequestId request, long index) {
    repeated.put(request, index);
    deviates(
        node,
        "node %s took a retry for a new request, although entry %d of its log held it"
            .formatted(node, index));
  }

  /// Watches the answer to a write.
  public Consumer<Answer> ofWrite(RequestId request, Consumer<? super Answer> client) {
    return answer -> {
      if (answer instanceof Answer.Done(EntryId id, _)) {
        acknowledged.putIfAbsent(id, world.nowMicros());
        Long first = repeated.get(request);
        if (first != null && first < id.index() && world.safety().hasRun(first)) {
          found(
              "The client sent '%s' as one request, and it is applied twice: as entries %d and %d."
                  .formatted(content(id), first, id.index()),
              LINEARIZABILITY,
              causeAt(id.index()));
        }
      }
      client.accept(answer);
    };
  }

  /// Watches the answer to a read, which must show all writes that are acknowledged by now.
  public Consumer<Answer> ofRead(NodeId node, byte[] query, Consumer<? super Answer> client) {
    List<String> words = CommandText.split(new String(query, UTF_8));
    String assigned = words.getLast() + "=";
    Optional<EntryId> latest =
        acknowledged.keySet().stream()
            .filter(id -> content(id).startsWith(assigned))
            .max(Comparator.comparingLong(EntryId::index));
    return answer -> {
      Raft raft = world.node(node).raft();
      if (answer instanceof Answer.Done(EntryId asOf, Reply reply)
          && rule == Rule.READ_QUORUM
          && raft != null
          && raft.leads()
          && !reachesMajority(raft)) {
        String text =
            "node " + node + " answered a read, although no majority had confirmed that it leads";
        Harm.Cause cause = deviates(node, text);
        latest
            .filter(id -> id.index() > asOf.index())
            .ifPresent(id -> readsOldValue(words, reply, id, cause));
      }
      client.accept(answer);
    };
  }

  private void readsOldValue(List<String> query, Reply reply, EntryId newer, Harm.Cause cause) {
    found(
        "%s was acknowledged at %s, but at %s node %s answered '%s' with %s."
            .formatted(
                content(newer),
                Harm.seconds(acknowledged.getOrDefault(newer, 0L)),
                Harm.seconds(cause.micros()),
                cause.node(),
                String.join(" ", query),
                reply.ok() ? "'" + reply.text() + "'" : "no value"),
        LINEARIZABILITY,
        cause);
  }

  private String content(EntryId id) {
    return EntryLabel.of(world.safety().written(id));
  }

  static String name(EntryId id) {
    return "entry " + id.index() + " of term " + id.term();
  }
}
