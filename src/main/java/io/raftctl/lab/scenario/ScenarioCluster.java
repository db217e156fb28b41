package io.raftctl.lab.scenario;

import io.raftctl.api.ClusterException;
import io.raftctl.api.Times;
import io.raftctl.api.status.Convergence;
import io.raftctl.api.status.Observation;
import io.raftctl.lab.script.Cluster;
import io.raftctl.lab.script.Interpreter;
import io.raftctl.lab.script.Nearest;
import io.raftctl.lab.script.Verb;
import io.raftctl.lab.simulation.ScriptedWorld;
import io.raftctl.lab.simulation.fault.LinkCut;
import io.raftctl.lab.simulation.invariants.Violation;
import io.raftctl.lab.simulation.observers.RunObservers;
import io.raftctl.lab.simulation.script.Action;
import io.raftctl.lab.simulation.world.InjectedBug;
import io.raftctl.lab.simulation.world.NodePicture;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.log.CommitConflict;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.role.NodeRole;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A cluster of simulated nodes. The same lines always give the same run.
///
/// The nodes start at the first line that needs them, so the settings must come first. No time
/// passes between two lines. An observation from another thread waits for the end of a line.
public final class ScenarioCluster implements Cluster {

  private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(10);
  static final String STATUS_HINT = "status shows the state of the nodes";

  private final RunObservers observers;
  private final InjectedBug injectedBug;
  private final ScenarioSetup setup = new ScenarioSetup();
  private final StringBuilder comment = new StringBuilder(); // For the next command.
  private @Nullable ScriptedWorld world;
  private boolean broken;

  public ScenarioCluster(RunObservers observers) {
    this(observers, InjectedBug.NONE);
  }

  /// A cluster whose nodes have a bug, such as a missing rule.
  public ScenarioCluster(RunObservers observers, InjectedBug injectedBug) {
    this.observers = observers;
    this.injectedBug = injectedBug;
  }

  /// Takes a line without a command. A comment explains the command after it, so its event comes
  /// right before those of the command.
  public synchronized void comment(String line) {
    String text = line.strip().replaceFirst("^#+ *", "");
    if (text.isEmpty()) {
      comment.setLength(0); // A comment that is followed by a blank line, such as a title.
    } else {
      comment.append(comment.isEmpty() ? "" : " ").append(text);
    }
  }

  /// The nodes, for a command. Starts them if necessary, and passes the command's comment on.
  synchronized ScriptedWorld world() {
    if (world == null) {
      world = setup.begin(observers, injectedBug);
    }
    if (!comment.isEmpty()) {
      observers.events().says(world.nowMicros(), comment.toString());
      comment.setLength(0);
    }
    return world;
  }

  /// Whether a line has needed the nodes, so that the settings are over.
  public synchronized boolean hasStarted() {
    return world != null;
  }

  public synchronized long nowMicros() {
    return world == null ? 0 : world.nowMicros();
  }

  /// Whether a node has taken a step that the missing rule forbids.
  public synchronized boolean hasDeviated() {
    return world != null && world.hasDeviated();
  }

  @Override
  public String name() {
    return "simulated";
  }

  @Override
  public List<Verb> verbs() {
    List<Verb> verbs = new ArrayList<>(setup.verbs());
    verbs.addAll(new ClientVerbs(this).all());
    verbs.addAll(new StudentVerbs(this).all());
    verbs.addAll(new FaultVerbs(this, setup).all());
    return verbs;
  }

  @Override
  public ClusterException unknownVerb(String word, Collection<String> known) {
    return ClusterException.usage(
        "no command '" + word + "' for a simulated cluster",
        word.equals("block") || word.equals("unblock")
            ? "cut links with 'partition', and restore them with 'heal'"
            : Nearest.hint(word, known, "docs/test/scenarios.md lists the commands"));
  }

  @Override
  public synchronized Interpreter.Result run(Supplier<Interpreter.Result> line) {
    try {
      return line.get();
    } catch (ClusterException failureOfTheLine) {
      throw failureOfTheLine;
    } catch (RuntimeException | AssertionError e) {
      broken = true;
      if (hasDeviated()) {
        String cause =
            e.getCause() instanceof CommitConflict
                ? "the leader contradicts its committed entries"
                : "its state has become impossible";
        throw ClusterException.negative("the run ends here: a node halts, because " + cause, "");
      }
      throw ClusterException.negative(
          (e instanceof Violation ? "the nodes violated an invariant: " : "a node failed: ")
              + Violation.text(e),
          "this is a bug of raftctl; please report it with this script");
    }
  }

  @Override
  public synchronized boolean isBroken() {
    return broken;
  }

  /// All nodes that run, or have run.
  @Override
  public List<String> ids() {
    return world().begun().stream().map(NodeId::value).toList();
  }

  /// A node that has yet to join can be named, too.
  @Override
  public boolean has(String id) {
    return world().nodes().stream().anyMatch(node -> node.value().equals(id));
  }

  /// A verb of the scenario, because `raftctl status` asks real nodes.
  @Override
  public String statusCommand() {
    return "status";
  }

  @Override
  public Optional<String> followerId() {
    return ids().stream().filter(id -> state(id).actsAs(NodeRole.FOLLOWER)).findFirst();
  }

  /// The node that a word names.
  NodeId node(String word) {
    return new NodeId(selectOne(word));
  }

  static List<NodeId> nodeIds(List<String> ids) {
    return ids.stream().map(NodeId::new).toList();
  }

  NodePicture state(String id) {
    return world().picture(new NodeId(id));
  }

  /// A simulated node has no graceful stop.
  @Override
  public boolean change(String id, Change change) {
    NodeId node = new NodeId(id);
    return switch (change) {
      case KILL, STOP -> world().perform(new Action.Kill(node));
      case START -> world().perform(new Action.Start(node));
      case RESUME -> world().resume(node);
    };
  }

  @Override
  public boolean pause(String id, @Nullable Duration time) {
    return time == null
        ? world().pause(new NodeId(id))
        : world().perform(new Action.Pause(new NodeId(id), micros(time)));
  }

  @Override
  public boolean allowsLongJumps() {
    return true;
  }

  @Override
  public Jump jumpClock(String id, Duration by) {
    world().perform(new Action.Jump(new NodeId(id), micros(by)));
    return Jump.DONE;
  }

  @Override
  public void partition(List<List<String>> sides) {
    world().perform(new Action.Heal());
    for (int side = 1; side < sides.size(); side++) {
      cut(sides.subList(0, side).stream().flatMap(List::stream).toList(), sides.get(side), true);
    }
  }

  @Override
  public void cut(List<String> from, List<String> to, boolean bothWays) {
    world().perform(new Action.Cut(new LinkCut(nodeIds(from), nodeIds(to), bothWays)));
  }

  @Override
  public boolean delay(String id, Duration by) {
    world().delay(new NodeId(id), micros(by));
    return true;
  }

  @Override
  public void heal() {
    world().perform(new Action.Heal());
    world().nodes().forEach(node -> world().delay(node, 0));
  }

  @Override
  public String add(@Nullable String id) {
    Configuration members = world().members(node("leader"));
    NodeId added = id == null ? spare(members) : node(id);
    if (members.contains(added)) {
      throw ClusterException.negative("node " + added + " is already a member", "");
    }
    change(added.value(), Change.START);
    ClientVerbs.requireSuccess(world().add(added, micros(CHANGE_TIMEOUT)));
    if (!world().passUntil(() -> votes(added), micros(CHANGE_TIMEOUT))) {
      throw ClusterException.negative(
          "node " + added + " does not vote within " + Times.text(CHANGE_TIMEOUT), STATUS_HINT);
    }
    return added.value();
  }

  private NodeId spare(Configuration members) {
    return world().nodes().stream()
        .filter(id -> !members.contains(id) && !members.removed().contains(id))
        .findFirst()
        .orElseThrow(
            () -> ClusterException.negative("there is no spare node left", "begin with: spares N"));
  }

  private boolean votes(NodeId node) {
    Configuration members = world().leader().map(world()::members).orElse(Configuration.EMPTY);
    return members.votes(node) && !members.joint();
  }

  @Override
  public void remove(List<String> ids) {
    ClientVerbs.requireSuccess(world().remove(nodeIds(ids), null, micros(CHANGE_TIMEOUT)));
    ids.forEach(id -> change(id, Change.KILL));
  }

  @Override
  public void sleep(Duration time) {
    world().pass(micros(time));
  }

  @Override
  public synchronized Observation observe() {
    return world().observe();
  }

  @Override
  public Observation await(Predicate<Observation> wanted, Duration timeout) {
    world().passUntil(() -> wanted.test(observe()), micros(timeout));
    return observe();
  }

  /// Also known for a node that is paused or not a member.
  @Override
  public long lastIndex(String id, Observation view) {
    return state(id).status().log().lastIndex();
  }

  /// A node with a damaged entry has not reached the goal.
  @Override
  public boolean hasReached(Convergence goal, Observation view) {
    return goal.reached(view, List.of())
        && view.answers().stream()
            .allMatch(node -> !state(node.id()).status().obstacles().damage().any());
  }

  @Override
  public WaitFailures waitFailures() {
    return new WaitFailures(STATUS_HINT, "the running nodes do not agree", STATUS_HINT);
  }

  static long micros(Duration time) {
    return time.toNanos() / 1_000;
  }
}
