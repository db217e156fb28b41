package io.raftctl.scenario;

import io.raftctl.api.Convergence;
import io.raftctl.api.Observation;
import io.raftctl.client.ClusterException;
import io.raftctl.node.Answer;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.Configuration;
import io.raftctl.repl.PartitionSides;
import io.raftctl.repl.Times;
import io.raftctl.simulation.ScriptedWorld;
import io.raftctl.simulation.ScriptedWorld.NodeSummary;
import io.raftctl.simulation.fault.LinkCut;
import io.raftctl.simulation.script.Action;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// The commands that act on nodes, links, disks and clocks, and those that wait.
final class NodeVerbs {
  static final List<String> WORDS =
      List.of(
          "kill",
          "stop",
          "start",
          "restart",
          "pause",
          "resume",
          "partition",
          "cut",
          "heal",
          "clock",
          "rot",
          "sleep",
          "wait",
          "add-node",
          "remove-node");

  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final ScriptedWorld world;
  private final SimulatedNodeSelector selector;
  private final PrintStream out;

  NodeVerbs(ScriptedWorld world, PrintStream out) {
    this.world = world;
    this.selector = new SimulatedNodeSelector(world);
    this.out = out;
  }

  /// @param verb one of [#WORDS]
  void run(String verb, List<String> words) throws ClusterException {
    switch (verb) {
      case "kill" -> each(words, verb, "killed", "is down", this::kill);
      case "stop" -> each(words, verb, "stopped", "is down", this::kill);
      case "start" -> each(words, verb, "started", "is already running", this::start);
      case "restart" -> each(words, verb, "restarted", "", this::restart);
      case "pause" -> pause(words);
      case "resume" -> each(words, verb, "resumed", "is not paused", world::resume);
      case "partition" -> partition(words);
      case "cut" -> cut(words);
      case "heal" -> heal(words);
      case "clock" -> clock(words);
      case "rot" -> rot(words);
      case "sleep" -> sleep(words);
      case "wait" -> await(words);
      case "add-node" -> add(words);
      case "remove-node" -> remove(words);
      default -> throw new IllegalArgumentException("not one of WORDS: " + verb);
    }
  }

  private static ClusterException usage(String usage) {
    return ClusterException.usage(
        "usage: " + usage,
        usage.contains("NODE")
            ? "NODE is an id, leader or follower, and NODE… may be all"
            : "docs/test/scenarios.md describes it");
  }

  /// `all` skips nodes in the wrong state. A node that is named must be in the right state.
  private void each(
      List<String> words, String verb, String done, String otherwise, Predicate<NodeId> action)
      throws ClusterException {
    if (words.isEmpty()) {
      throw usage(verb + " NODE…");
    }
    for (NodeId node : selector.nodes(words)) {
      if (action.test(node)) {
        out.println(done + " " + node);
      } else if (!words.contains("all")) {
        throw ClusterException.negative("node " + node + " " + otherwise, "");
      }
    }
  }

  private boolean restart(NodeId node) {
    kill(node);
    return start(node);
  }

  private boolean kill(NodeId node) {
    return world.perform(new Action.Kill(node));
  }

  private boolean start(NodeId node) {
    return world.perform(new Action.Start(node));
  }

  /// If the last word is a time, the nodes resume after this time. A word with a unit is a time,
  /// and a number without one is a node.
  private void pause(List<String> words) throws ClusterException {
    boolean timed = words.size() > 1 && words.getLast().matches("[0-9.]+[a-z]+");
    List<String> nodes = timed ? words.subList(0, words.size() - 1) : words;
    Duration time = timed ? Times.of(words.getLast()) : Duration.ZERO;
    each(
        nodes,
        "pause",
        "paused",
        "is not running",
        node -> timed ? world.perform(new Action.Pause(node, micros(time))) : world.pause(node));
  }

  private void partition(List<String> words) throws ClusterException {
    List<String> all = selector.cluster().stream().map(NodeId::value).toList();
    List<List<String>> groups =
        PartitionSides.of(
            words, all, word -> selector.nodes(List.of(word)).stream().map(NodeId::value).toList());
    world.perform(new Action.Heal());
    for (int side = 1; side < groups.size(); side++) {
      List<String> before = groups.subList(0, side).stream().flatMap(List::stream).toList();
      world.perform(new Action.Cut(new LinkCut(ids(before), ids(groups.get(side)), true)));
    }
    out.println("partitioned " + PartitionSides.describe(groups));
  }

  private static List<NodeId> ids(List<String> words) {
    return words.stream().map(NodeId::new).toList();
  }

  /// Accepts `cut 1 2` and `cut 1 > 2`, and the same for groups: `cut 1 2 | 3` and `cut 1 2 > 3`.
  private void cut(List<String> words) throws ClusterException {
    boolean two = words.size() == 2;
    boolean oneWay = words.contains(">");
    int middle = two ? 1 : words.indexOf(oneWay ? ">" : "|");
    if (middle < 1 || middle >= words.size() - (two ? 0 : 1)) {
      throw usage("cut NODE NODE, cut NODE… | NODE…, or cut NODE… > NODE… for one direction");
    }
    List<NodeId> from = selector.nodes(words.subList(0, middle));
    List<NodeId> to = selector.nodes(words.subList(two ? 1 : middle + 1, words.size()));
    if (!Collections.disjoint(from, to)) {
      throw ClusterException.usage(
          "a node cannot be cut off from itself", "name two different nodes");
    }
    world.perform(new Action.Cut(new LinkCut(from, to, !oneWay)));
    out.println("cut " + text(from) + (oneWay ? " > " : two ? " " : " | ") + text(to));
  }

  private static String text(List<NodeId> nodes) {
    return nodes.stream().map(NodeId::value).collect(Collectors.joining(" "));
  }

  private void heal(List<String> words) throws ClusterException {
    if (!words.isEmpty()) {
      throw usage("heal");
    }
    world.perform(new Action.Heal());
    out.println("healed");
  }

  private void clock(List<String> words) throws ClusterException {
    if (words.size() < 2) {
      throw usage("clock NODE… TIME");
    }
    Duration by = Times.of(words.getLast());
    for (NodeId node : selector.nodes(words.subList(0, words.size() - 1))) {
      world.perform(new Action.Jump(node, micros(by)));
      out.println(
          "the clock of %s is ahead by %s more than before".formatted(node, Times.text(by)));
    }
  }

  private void rot(List<String> words) throws ClusterException {
    if (words.size() != 2 || !words.get(1).matches("[0-9]{1,9}")) {
      throw usage("rot NODE INDEX");
    }
    NodeId node = selector.node(words.getFirst());
    if (!world.state(node).role().equals("down")) {
      throw ClusterException.negative("node " + node + " is running", "kill it first");
    }
    if (!world.rot(node, Long.parseLong(words.get(1)))) {
      throw ClusterException.negative(
          "the log of node " + node + " has no data at " + words.get(1), "see: log dump " + node);
    }
    out.println("entry " + words.get(1) + " of " + node + " has rotted");
  }

  private void sleep(List<String> words) throws ClusterException {
    if (words.size() != 1) {
      throw usage("sleep TIME");
    }
    world.pass(micros(Times.of(words.getFirst())));
  }

  private void await(List<String> words) throws ClusterException {
    switch (words.isEmpty() ? "" : words.getFirst()) {
      case "leader" -> awaitLeader(words);
      case "leads" -> awaitLeads(words);
      case "log" -> awaitLog(words);
      case "converged" -> awaitConverged(words);
      default -> throw usage("wait leader|leads NODE|log NODE INDEX|converged [TIME]");
    }
  }

  private void awaitLeader(List<String> words) throws ClusterException {
    require(words, 1, () -> world.leader().isPresent(), "no leader");
    NodeSummary leader = world.state(selector.leader());
    out.println("leader " + leader.id() + " term " + leader.term());
  }

  private void awaitLeads(List<String> words) throws ClusterException {
    NodeId node = words.size() < 2 ? null : selector.node(words.get(1));
    require(
        words,
        2,
        () -> world.leader().filter(it -> it.equals(node)).isPresent(),
        "node " + node + " did not become the leader");
    out.println("leader " + node + " term " + world.state(selector.leader()).term());
  }

  private void awaitLog(List<String> words) throws ClusterException {
    if (words.size() < 3 || !words.get(2).matches("[0-9]{1,9}")) {
      throw usage("wait log NODE INDEX [TIME]");
    }
    NodeId node = selector.node(words.get(1));
    long index = Long.parseLong(words.get(2));
    require(
        words,
        3,
        () -> world.state(node).lastIndex() >= index,
        "the log of node " + node + " did not reach " + index);
    out.println("the log of " + node + " reaches " + world.state(node).lastIndex());
  }

  private void awaitConverged(List<String> words) throws ClusterException {
    Convergence convergence = new Convergence();
    require(words, 1, () -> converged(convergence), "the running nodes do not agree");
    out.println("converged at index " + convergence.index() + " term " + convergence.term());
  }

  /// Whether all running members have applied the leader's log, and no entry is damaged.
  private boolean converged(Convergence convergence) {
    Observation view = world.observe();
    return convergence.reached(view, List.of())
        && view.answers().stream()
            .allMatch(node -> world.state(new NodeId(node.id())).damage().isEmpty());
  }

  /// @param behind the position of the optional time
  private void require(List<String> words, int behind, BooleanSupplier so, String otherwise)
      throws ClusterException {
    if (words.size() < behind || words.size() > behind + 1) {
      throw usage("wait leader|leads NODE|log NODE INDEX|converged [TIME]");
    }
    Duration timeout = words.size() > behind ? Times.of(words.get(behind)) : TIMEOUT;
    if (!world.passUntil(so, micros(timeout))) {
      throw ClusterException.negative(
          otherwise + " within " + Times.text(timeout), "status shows the state of the nodes");
    }
  }

  private void add(List<String> words) throws ClusterException {
    if (words.size() > 1) {
      throw usage("add-node [ID]");
    }
    Configuration members = world.members(selector.leader());
    NodeId added =
        words.isEmpty()
            ? world.nodes().stream()
                .filter(id -> !members.contains(id) && !members.removed().contains(id))
                .findFirst()
                .orElseThrow(
                    () ->
                        ClusterException.negative(
                            "there is no spare node left", "begin with: spares N"))
            : selector.node(words.getFirst());
    if (members.contains(added)) {
      throw ClusterException.negative("node " + added + " is already a member", "");
    }
    start(added);
    settle(world.add(added, micros(TIMEOUT)));
    require(List.of(), 0, () -> votes(added), "node " + added + " does not vote");
    out.println("added " + added);
  }

  private boolean votes(NodeId node) {
    Configuration members = world.leader().map(world::members).orElse(Configuration.EMPTY);
    return members.votes(node) && !members.joint();
  }

  private void remove(List<String> words) throws ClusterException {
    if (words.isEmpty()) {
      throw usage("remove-node NODE…");
    }
    List<NodeId> leaving = selector.nodes(words);
    settle(world.remove(leaving, null, micros(TIMEOUT)));
    for (NodeId node : leaving) {
      kill(node);
      out.println("removed " + node);
    }
  }

  /// Fails if the outcome is not a success. The caller handles [Answer.Known].
  static void settle(Answer outcome) throws ClusterException {
    switch (outcome) {
      case Answer.Done _, Answer.Known _ -> {}
      case Answer.NotLeader _ ->
          throw ClusterException.unavailable("no node leads", "try: wait leader");
      case Answer.Unavailable(String reason, _) ->
          throw ClusterException.unavailable("nothing was changed: " + reason, "see 'status'");
      case Answer.Denied(String reason, String hint) -> throw ClusterException.denied(reason, hint);
      case Answer.Indeterminate(String reason) ->
          throw ClusterException.indeterminate(
              "the outcome is unknown: " + reason, "it may still take effect");
    }
  }

  static long micros(Duration time) {
    return time.toNanos() / 1_000;
  }
}
