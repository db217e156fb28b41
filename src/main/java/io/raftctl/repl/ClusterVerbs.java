package io.raftctl.repl;

import io.raftctl.api.Convergence;
import io.raftctl.api.Observation;
import io.raftctl.client.ClusterException;
import io.raftctl.cluster.LocalCluster;
import io.raftctl.cluster.MachineFaultsClient;
import io.raftctl.cluster.NodeProcess;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;

/// The prompt's own commands, most of which act on the node processes and links of the cluster.
final class ClusterVerbs {
  /// The usage and the description of a command, for help and completion.
  record Verb(String usage, String description) {}

  private static final Duration WAIT_DEFAULT = Duration.ofSeconds(10);

  /// The first words after `wait`.
  static final List<String> CONDITIONS = List.of("leader", "leads", "converged");

  static final SortedMap<String, Verb> VERBS = new TreeMap<>();

  static {
    verb("kill", "NODE…", "Kill nodes, as a crash would");
    verb("stop", "NODE…", "Stop nodes gracefully");
    verb("start", "NODE…", "Start nodes that are down");
    verb("restart", "NODE…", "Stop nodes and start them again");
    verb("pause", "NODE…", "Freeze nodes; their connections stay open");
    verb("resume", "NODE…", "End a pause");
    verb("partition", "NODE… | NODE…", "Cut all links between the sides");
    verb("cut", "NODE [>] NODE", "Cut a link; with > in this direction only");
    verb("heal", "", "Heal all links");
    verb("clock", "NODE… TIME", "Make clocks jump ahead");
    verb("sleep", "TIME", "Wait for this time");
    verb("wait", "leader|leads NODE|converged [TIME]", "Wait until this is true (default 10s)");
    verb("open", "", "Open the live page in a browser");
    verb("save", "FILE [last TIME]", "Write what happened as a page (default: the last hour)");
    verb("add-node", "[ID]", "Start one more node, and wait until it votes");
    verb("remove-node", "NODE…", "Remove nodes from the cluster for good");
  }

  private static void verb(String name, String arguments, String description) {
    VERBS.put(name, new Verb((name + " " + arguments).strip(), description));
  }

  private interface Action {
    /// Returns false if the node was in the wrong state.
    boolean on(NodeProcess node) throws ClusterException;
  }

  private final LocalCluster cluster;
  private final Selector selector;
  private final ClusterPages pages;
  private final PrintStream out;

  ClusterVerbs(LocalCluster cluster, Selector selector, ClusterPages pages, PrintStream out) {
    this.cluster = cluster;
    this.selector = selector;
    this.pages = pages;
    this.out = out;
  }

  void run(String verb, List<String> arguments) throws ClusterException {
    switch (verb) {
      case "kill" -> each(arguments, verb, "killed", "is down", cluster::kill);
      case "stop" -> each(arguments, verb, "stopped", "is down", cluster::stop);
      case "start" -> each(arguments, verb, "started", "is already running", cluster::start);
      case "restart" -> each(arguments, verb, "restarted", "", this::restart);
      case "pause" -> each(arguments, verb, "paused", "is not running", NodeProcess::pause);
      case "resume" -> each(arguments, verb, "resumed", "is not paused", NodeProcess::resume);
      case "partition" -> partition(arguments);
      case "cut" -> cut(arguments);
      case "heal" -> heal(arguments);
      case "clock" -> clock(arguments);
      case "sleep" -> sleep(arguments);
      case "open" -> open(arguments);
      case "save" -> save(arguments);
      case "add-node" -> add(arguments);
      case "remove-node" -> remove(arguments);
      case "wait" -> await(arguments);
      default -> throw new IllegalArgumentException("not one of VERBS: " + verb);
    }
  }

  static ClusterException usage(String verb) {
    Verb known = VERBS.get(verb);
    String usage = known == null ? verb : known.usage();
    return ClusterException.usage(
        "usage: " + usage,
        usage.contains("NODE")
            ? "NODE is an id, leader or follower, and NODE… may be all"
            : "see 'help " + verb + "'");
  }

  /// `all` skips nodes in the wrong state. A node that is named must be in the right one.
  private void each(List<String> words, String verb, String done, String otherwise, Action action)
      throws ClusterException {
    if (words.isEmpty()) {
      throw usage(verb);
    }
    boolean lenient = words.contains("all");
    for (NodeProcess node : selector.nodes(words)) {
      requireNoInterrupt("node " + node.id() + " was " + done, "");
      if (action.on(node)) {
        out.println(done + " " + node.id());
      } else if (!lenient) {
        throw ClusterException.negative("node " + node.id() + " " + otherwise, "");
      }
    }
  }

  private boolean restart(NodeProcess node) throws ClusterException {
    cluster.stop(node);
    requireNoInterrupt(
        "node " + node.id() + " was started again", "run 'start " + node.id() + "' to start it");
    return cluster.start(node);
  }

  /// Ends the command if Ctrl-C was pressed. The stop of a node ignores the interrupt.
  private static void requireNoInterrupt(String next, String hint) throws ClusterException {
    if (Thread.currentThread().isInterrupted()) {
      throw ClusterException.unavailable("interrupted before " + next, hint);
    }
  }

  private void partition(List<String> words) throws ClusterException {
    List<String> all = cluster.nodes().stream().map(NodeProcess::id).toList();
    List<List<String>> groups = PartitionSides.of(words, all, selector::ids);
    cluster.links().partition(groups);
    out.println("partitioned " + PartitionSides.describe(groups));
  }

  private void cut(List<String> words) throws ClusterException {
    boolean oneWay = words.size() == 3 && words.get(1).equals(">");
    if (words.size() != 2 && !oneWay) {
      throw usage("cut");
    }
    String one = selector.selectOne(words.getFirst());
    String other = selector.selectOne(words.getLast());
    if (one.equals(other)) {
      throw ClusterException.usage("a link has two different nodes as its ends", "see 'help cut'");
    }
    if (oneWay) {
      cluster.links().cut(List.of(one), List.of(other));
    } else {
      cluster.links().cutBothWays(one, other);
    }
    out.println("cut " + one + (oneWay ? " > " : " ") + other);
  }

  private void clock(List<String> words) throws ClusterException {
    if (words.size() < 2) {
      throw usage("clock");
    }
    Duration by = Times.of(words.getLast());
    if (by.compareTo(MachineFaultsClient.JUMP_MAX) > 0) {
      throw ClusterException.usage(
          "a clock can jump by a day at most, not by " + words.getLast(),
          "repeat the command for a longer time");
    }
    List<String> named = words.subList(0, words.size() - 1);
    for (NodeProcess node : selector.nodes(named)) {
      if (node.jumpClock(by)) {
        String text =
            node.state() == NodeProcess.State.PAUSED
                ? "when %s is resumed, its clock will be ahead by %s more than before"
                : "the clock of %s is ahead by %s more than before";
        out.println(text.formatted(node.id(), Times.text(by)));
      } else if (!named.contains("all")) {
        throw ClusterException.negative("node " + node.id() + " is down", "");
      }
    }
  }

  private void sleep(List<String> words) throws ClusterException {
    if (words.size() != 1) {
      throw usage("sleep");
    }
    try {
      Thread.sleep(Times.of(words.getFirst()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw ClusterException.local("interrupted", "");
    }
  }

  private void heal(List<String> words) throws ClusterException {
    if (!words.isEmpty()) {
      throw usage("heal");
    }
    cluster.links().heal();
    out.println("healed");
  }

  private void open(List<String> words) throws ClusterException {
    if (!words.isEmpty()) {
      throw usage("open");
    }
    out.println(pages.open());
  }

  private void save(List<String> words) throws ClusterException {
    boolean isLimited = words.size() == 3 && words.get(1).equals("last");
    if ((words.size() != 1 && !isLimited) || words.getFirst().isEmpty()) {
      throw usage("save");
    }
    out.println(pages.save(words.getFirst(), isLimited ? Times.of(words.get(2)) : null));
  }

  private void add(List<String> words) throws ClusterException {
    if (words.size() > 1) {
      throw usage("add-node");
    }
    NodeProcess added = cluster.members().add(words.isEmpty() ? null : words.getFirst());
    out.println("added " + added.id() + " at " + added.address());
  }

  private void remove(List<String> words) throws ClusterException {
    if (words.isEmpty()) {
      throw usage("remove-node");
    }
    List<NodeProcess> leaving = selector.nodes(words);
    cluster.members().remove(leaving);
    leaving.forEach(node -> out.println("removed " + node.id()));
  }

  private void await(List<String> words) throws ClusterException {
    int behind = !words.isEmpty() && words.getFirst().equals("leads") ? 2 : 1;
    if (words.size() < behind || words.size() > behind + 1) {
      throw usage("wait");
    }
    Duration timeout =
        words.size() > behind
            ? Times.of(words.get(behind))
            : cluster.description().stretched(WAIT_DEFAULT);
    switch (words.getFirst()) {
      case "leader" -> awaitLeader(timeout, "");
      case "leads" -> awaitLeader(timeout, selector.selectOne(words.get(1)));
      case "converged" -> awaitConverged(timeout);
      default -> throw usage("wait");
    }
  }

  /// @param who the node that is to lead; empty for any node
  private void awaitLeader(Duration timeout, String who) throws ClusterException {
    Observation view =
        cluster.await(it -> it.leader().filter(leader -> leads(leader, who)).isPresent(), timeout);
    Observation.Leader leader =
        view.leader()
            .filter(it -> leads(it, who))
            .orElseThrow(
                () ->
                    ClusterException.negative(
                        (who.isEmpty() ? "no leader" : "node " + who + " did not become the leader")
                            + " within "
                            + Times.text(timeout),
                        view.majorityIsConnected()
                            ? "status shows the state of the nodes"
                            : "no majority of the nodes is running and connected"));
    out.println("leader " + leader.id() + " term " + leader.term());
  }

  private static boolean leads(Observation.Leader leader, String who) {
    return who.isEmpty() || leader.id().equals(who);
  }

  private void awaitConverged(Duration timeout) throws ClusterException {
    Convergence convergence = new Convergence();
    AtomicBoolean reached = new AtomicBoolean();
    cluster.await(
        view -> {
          reached.set(convergence.reached(view, cluster.running()));
          return reached.get();
        },
        timeout);
    if (!reached.get()) {
      throw ClusterException.negative(
          "the running nodes did not agree within " + Times.text(timeout),
          "status shows the lag of each node; nodes behind a cut link cannot catch up");
    }
    out.println("converged at index " + convergence.index() + " term " + convergence.term());
  }
}
