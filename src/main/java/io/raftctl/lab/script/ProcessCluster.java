package io.raftctl.lab.script;

import static io.raftctl.lab.script.Verb.Kind.NODES;

import io.raftctl.api.ClusterException;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.Times;
import io.raftctl.api.status.Convergence;
import io.raftctl.api.status.NodeReport;
import io.raftctl.api.status.Observation;
import io.raftctl.client.ClusterClient;
import io.raftctl.lab.cluster.LocalCluster;
import io.raftctl.lab.cluster.NodeProcess;
import io.raftctl.lab.cluster.TimedFaults;
import io.raftctl.raft.role.NodeRole;
import io.raftctl.store.CommandText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A local cluster of node processes. It adds the commands of raftctl, and the verbs for its page.
public final class ProcessCluster implements Cluster {
  private static final List<String> SIMULATED_ONLY =
      List.of("seed", "features", "message-bytes", "snapshot-bytes", "rot");

  // Long enough for an election, such as after the removal of a leader.
  private static final Duration MEMBERS_WAIT_MAX = Duration.ofSeconds(2);

  private final LocalCluster local;
  private final CommandLine commandLine;
  private final ClusterPages pages;
  private final @Nullable Duration lasts;

  /// @param lasts the time after which faults end by themselves; null if they do not
  public ProcessCluster(
      LocalCluster local, CommandLine commandLine, ClusterPages pages, @Nullable Duration lasts) {
    this.local = local;
    this.commandLine = commandLine;
    this.pages = pages;
    this.lasts = lasts;
  }

  public ProcessCluster(LocalCluster local, CommandLine commandLine, ClusterPages pages) {
    this(local, commandLine, pages, null);
  }

  /// Whether the prompt has a verb of this name that acts on its cluster, such as `kill`.
  public static boolean hasVerb(String name) {
    return List.of("open", "save").contains(name)
        || ClusterVerbs.ALL.stream().anyMatch(verb -> verb.name().equals(name));
  }

  @Override
  public String name() {
    return local.description().name();
  }

  @Override
  public List<Verb> verbs() {
    List<Verb> verbs = new ArrayList<>();
    verbs.add(ClusterVerbs.DELAY);
    verbs.add(NODES.verb("open", "Open the web UI in a browser", this::open));
    verbs.add(
        NODES.verb(
            "save FILE [last TIME]",
            "Write an HTML report of what happened (default: the last hour)",
            this::save));
    verbs.add(Verb.Kind.SETTING.verb("nodes N", "Check the number of nodes", this::requireSize));
    verbs.addAll(commandLine.verbs(this::command));
    return verbs;
  }

  private void open(Line line) {
    line.require(line.words().isEmpty());
    line.print(pages.open());
  }

  private void save(Line line) {
    List<String> words = line.words();
    boolean isLimited = words.size() == 3 && words.get(1).equals("last");
    line.require((words.size() == 1 || isLimited) && !words.getFirst().isEmpty());
    line.print(pages.save(words.getFirst(), isLimited ? Times.of(words.get(2)) : null));
  }

  private void requireSize(Line line) {
    String needed = String.join(" ", line.words());
    if (!needed.matches("[1-9][0-9]*")) {
      throw ClusterException.usage("usage: nodes N", "for example: nodes 3");
    }
    if (!needed.equals(String.valueOf(ids().size()))) {
      throw ClusterException.usage(
          "the script needs %s nodes, but the cluster has %d".formatted(needed, ids().size()),
          "start the cluster with -n " + needed);
    }
  }

  private void command(Line line) {
    List<String> words = new ArrayList<>(line.words());
    words.addFirst(line.verb());
    String at = line.at();
    List<String> endpoints = at == null ? local.endpoints() : List.of(node(at).address());
    int exitCode =
        commandLine.run(
            words, endpoints, local.description().slow(), local.credentials().identity());
    if (line.verb().equals("member") && exitCode == 0) {
      // Nodes that were removed leave the local cluster, too.
      local.members().dropRemoved(MEMBERS_WAIT_MAX);
    }
    line.exitWith(exitCode);
  }

  @Override
  public ClusterException unknownVerb(String word, Collection<String> known) {
    if (SIMULATED_ONLY.contains(word)) {
      return ClusterException.usage(
          "'" + word + "' works on simulated clusters only", "see 'raftctl scenario'");
    }
    return commandLine.unknownVerb(word, known);
  }

  @Override
  public void warn(String message) {
    commandLine.warn(message);
  }

  @Override
  public Interpreter.Result run(Supplier<Interpreter.Result> line) {
    local.catchUp();
    return line.get();
  }

  private NodeProcess node(String id) {
    // Another session may have removed it since it was selected.
    return local
        .node(id)
        .orElseThrow(() -> ClusterException.negative("node " + id + " was removed", ""));
  }

  @Override
  public List<String> ids() {
    return local.ids();
  }

  @Override
  public Optional<String> followerId() {
    return observe().answers().stream()
        .filter(node -> node.role() == NodeRole.FOLLOWER && !node.blocked())
        .map(NodeReport::id)
        .filter(this::has)
        .findFirst();
  }

  @Override
  public Cluster lasting(Duration time) {
    return new ProcessCluster(local, commandLine, pages, time);
  }

  @Override
  public boolean hasTimedFaults() {
    return true;
  }

  @Override
  public boolean change(String id, Change change) {
    NodeProcess node = node(id);
    TimedFaults timed = local.timedFaults();
    return switch (change) {
      case KILL -> timed.begin(node, NodeProcess.State.DOWN, lasts, () -> local.kill(node));
      case STOP -> timed.begin(node, NodeProcess.State.DOWN, lasts, () -> local.stop(node));
      case START -> local.start(node);
      case RESUME -> node.resume();
    };
  }

  @Override
  public boolean pause(String id, @Nullable Duration time) {
    NodeProcess node = node(id);
    return local
        .timedFaults()
        .begin(node, NodeProcess.State.PAUSED, time == null ? lasts : time, node::pause);
  }

  @Override
  public Jump jumpClock(String id, Duration by) {
    NodeProcess node = node(id);
    if (!node.jumpClock(by)) {
      return Jump.NODE_IS_DOWN;
    }
    return node.state() == NodeProcess.State.PAUSED ? Jump.WHEN_RESUMED : Jump.DONE;
  }

  @Override
  public void partition(List<List<String>> sides) {
    local.links().partition(sides, lasts);
  }

  @Override
  public void cut(List<String> from, List<String> to, boolean bothWays) {
    local.links().cut(from, to, bothWays, lasts);
  }

  @Override
  public boolean delay(String id, Duration by) {
    return local.links().delay(id, by, lasts);
  }

  @Override
  public void heal() {
    local.links().heal();
    for (String id : ids()) {
      var _ = local.links().delay(id, Duration.ZERO, null);
    }
  }

  @Override
  public String add(@Nullable String id) {
    NodeProcess added = local.members().add(id);
    return added.id() + " at " + added.address();
  }

  @Override
  public void remove(List<String> ids) {
    local.members().remove(ids.stream().flatMap(id -> local.node(id).stream()).toList());
  }

  @Override
  public void sleep(Duration time) {
    if (!ClusterClient.pause(time)) {
      throw ClusterException.interrupted(ErrorCode.FAILED);
    }
  }

  @Override
  public Duration stretched(Duration usual) {
    return local.description().stretched(usual);
  }

  @Override
  public Observation observe() {
    return local.observe();
  }

  @Override
  public Observation await(Predicate<Observation> wanted, Duration timeout) {
    return local.await(wanted, timeout);
  }

  @Override
  public boolean hasReached(Convergence goal, Observation view) {
    return goal.reached(view, local.running());
  }

  @Override
  public List<String> choices(String verb) {
    return commandLine.names().contains(verb) ? commandLine.choices(verb) : List.of();
  }

  /// Leaves out keys that need more than quotes around them.
  @Override
  public List<String> keys(String leader, String begun) {
    return local.keys(leader, begun.isEmpty() ? "" : CommandText.quote(begun)).stream()
        .map(CommandText::unquote)
        .filter(key -> !key.matches("(?s).*['\"\\\\\\p{Cc}].*"))
        .toList();
  }

  @Override
  public void onUnexpectedEnd(Consumer<String> listener) {
    local.onUnexpectedEndOfNode((node, code) -> {
      String how = code.isPresent() ? " (exit code " + code.getAsInt() + ")" : "";
      listener.accept(
          has(node.id())
              ? "node %s ended unexpectedly%s; its log is %s".formatted(node.id(), how, node.log())
              : "node " + node.id() + " was removed from the cluster and has ended");
    });
  }
}
