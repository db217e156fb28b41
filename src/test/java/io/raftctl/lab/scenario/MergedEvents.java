package io.raftctl.lab.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import com.grack.nanojson.JsonArray;
import com.grack.nanojson.JsonObject;
import io.raftctl.lab.simulation.ScriptedWorld;
import io.raftctl.lab.simulation.observers.RunEvents;
import io.raftctl.node.NodeLoop;
import io.raftctl.node.events.Event;
import io.raftctl.node.events.EventJson;
import io.raftctl.node.events.EventParser;
import io.raftctl.node.events.RepetitionFilter;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.Raft;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/// Merges the states in the events of a run, as a reader of the events does, and compares the
/// result with each node after each of its turns.
final class MergedEvents extends RunEvents {
  /// The state of all nodes by the JSON objects so far.
  private static final class Fold implements Consumer<Event> {
    final EventJson format = new EventJson();
    final Map<String, JsonObject> nodes = new TreeMap<>();
    long atMicros;
    boolean ordered = true;
    final EventParser parser = new EventParser();
    boolean parsed = true;

    @Override
    public void accept(Event event) {
      JsonObject json = format.of(event);
      ordered &= json.getLong("at") >= atMicros;
      atMicros = json.getLong("at");
      Event read = parser.parse(json);
      parsed &= Objects.equals(read.now(), event.now());
      parsed &= !(event.what() instanceof Event.Sends sent) || sent.equals(read.what());
      if (json.has("now")) {
        nodes
            .computeIfAbsent(json.getString("node"), _ -> new JsonObject())
            .putAll(json.getObject("now"));
      }
    }
  }

  private static final int DIFFERENCES_MAX = 3;

  private final Fold fold;
  private final Map<NodeId, NodeLoop> loops = new TreeMap<>();
  private long turns;

  /// The first turns after which the events gave another state. They are not thrown, because the
  /// simulation would report an error as a failure of the nodes.
  private final List<String> differences = new ArrayList<>();

  MergedEvents() {
    this(new Fold());
  }

  private MergedEvents(Fold fold) {
    super(new RepetitionFilter(fold)); // What a page gets.
    this.fold = fold;
  }

  long turns() {
    return turns;
  }

  List<String> differences() {
    return differences;
  }

  @Override
  public void starts(long nowMicros, NodeId node, NodeLoop loop, long tickMicros) {
    super.starts(nowMicros, node, loop, tickMicros);
    loops.put(node, loop);
    compare(node);
  }

  @Override
  public void turned(long nowMicros, NodeId node) {
    super.turned(nowMicros, node);
    turns++;
    compare(node);
  }

  private void compare(NodeId id) {
    NodeLoop loop = loops.get(id);
    Raft raft = loop.raft();
    JsonObject node = fold.nodes.get(id.value());
    boolean same =
        node.getBoolean("up")
            && raft.role().text().equals(node.getString("role"))
            && raft.term() == node.getLong("term")
            && isNode(node, "leader", raft.leader())
            && isNode(node, "vote", raft.vote())
            && raft.last().index() == node.getLong("last")
            && raft.commitIndex() == node.getLong("commit")
            && loop.applier().applied().index() == node.getLong("applied")
            && raft.snapshotIndex() == node.getLong("snapshot")
            && raft.members().allVoters().stream()
                .map(NodeId::value)
                .toList()
                .equals(node.getArray("voters"))
            && peers(raft).equals(node.getArray("peers"))
            && hasTerms(node.getArray("log"), raft);
    if (!same && differences.size() < DIFFERENCES_MAX) {
      differences.add("%s, %s of term %d: %s".formatted(id, raft.role(), raft.term(), node));
    }
  }

  private static List<?> peers(Raft raft) {
    return raft.matchIndexes().entrySet().stream()
        .map(it -> List.of(it.getKey().value(), raft.nextIndex(it.getKey()), it.getValue()))
        .toList();
  }

  private static boolean isNode(JsonObject node, String field, NodeId expected) {
    return expected == null ? node.isNull(field) : expected.value().equals(node.getString(field));
  }

  /// Terms never fall along a log. So all entries of a run have its term if the first and the last
  /// one do.
  private static boolean hasTerms(JsonArray runs, Raft raft) {
    long next = raft.firstIndex();
    for (int run = 0; run < runs.size(); run++) {
      long first = runs.getArray(run).getLong(0);
      long term = runs.getArray(run).getLong(1);
      boolean isLast = run == runs.size() - 1;
      long last = isLast ? raft.last().index() : runs.getArray(run + 1).getLong(0) - 1;
      if (first != next || raft.idAt(first).term() != term || raft.idAt(last).term() != term) {
        return false;
      }
      next = last + 1;
    }
    return next == raft.last().index() + 1;
  }

  /// Whether no event was earlier than the one before it.
  boolean ordered() {
    return fold.ordered;
  }

  /// Whether [EventParser] gives the same states and sent messages.
  boolean parsed() {
    return fold.parsed;
  }

  /// Compares the links that are cut, and the processes that run or are paused.
  void compareLinksAndProcesses(ScriptedWorld world) {
    for (NodeId id : world.begun()) {
      String role = world.picture(id).role();
      JsonObject node = fold.nodes.get(id.value());
      if (node == null) {
        assertThat(role).as("%s has never started", id).isEqualTo("down");
        continue;
      }
      assertThat(node.getBoolean("up")).as("%s runs", id).isEqualTo(!role.equals("down"));
      if (role.equals("paused")) {
        assertThat(node.getBoolean("paused")).as("%s is paused", id).isTrue();
      }
    }
    world.observe().answers().stream()
        .limit(1)
        .forEach(report -> {
          TreeSet<String> expected = new TreeSet<>(report.blockedLinks());
          expected.removeIf(link -> !fold.nodes.containsKey(link.split(">", 2)[0]));
          assertThat(cutLinks()).isEqualTo(expected);
        });
  }

  private Set<String> cutLinks() {
    Set<String> cut = new TreeSet<>();
    fold.nodes.forEach(
        (id, node) -> node.getArray("cut").forEach(other -> cut.add(id + ">" + other)));
    return cut;
  }
}
