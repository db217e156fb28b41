package io.raftctl.lab.script;

import static io.raftctl.lab.script.Verb.Kind.NODES;

import io.raftctl.api.ClusterException;
import io.raftctl.api.FaultLimits;
import io.raftctl.api.Times;
import io.raftctl.api.status.Convergence;
import io.raftctl.api.status.Observation;
import io.raftctl.client.NodeSelector;
import io.raftctl.lab.cluster.MachineFaultsClient;
import io.raftctl.lab.script.Cluster.Change;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Consumer;

/// The verbs that the kinds of [Cluster] share: they act on nodes, links and clocks, or wait.
public final class ClusterVerbs {
  /// The first words after `wait`.
  public static final List<String> CONDITIONS = List.of("leader", "leads", "log", "converged");

  static final List<Verb> ALL =
      List.of(
          timed("kill NODE…", "Kill nodes, as a crash would", onEach(Change.KILL)),
          timed("stop NODE…", "Stop nodes gracefully", onEach(Change.STOP)),
          NODES.verb("start NODE…", "Start nodes that are down", onEach(Change.START)),
          NODES.verb(
              "restart NODE…",
              "Stop nodes and start them again",
              line -> each(line, line.words(), "restarted", "", ClusterVerbs::restart)),
          NODES.verb("resume NODE…", "End a pause", onEach(Change.RESUME)),
          timed("pause NODE…", "Freeze nodes; their connections stay open", ClusterVerbs::pause),
          timed(
              "partition NODE… | NODE…",
              "Cut all links between the sides",
              ClusterVerbs::partition),
          timed(
              "cut NODE [>] NODE", "Cut a link; with > in this direction only", ClusterVerbs::cut),
          NODES.verb("heal", "Heal all links, and end all delays", ClusterVerbs::heal),
          NODES.verb("clock NODE… TIME", "Make clocks jump ahead", ClusterVerbs::clock),
          NODES.verb("sleep TIME", "Wait for this time", ClusterVerbs::sleep),
          NODES.verb(
              "wait leader|leads NODE|log NODE INDEX|converged [TIME]",
              "Wait until this is true (default 10s)",
              ClusterVerbs::await),
          NODES.verb(
              "add-node [ID]", "Start one more node, and wait until it votes", ClusterVerbs::add),
          NODES.verb(
              "remove-node NODE…", "Remove nodes from the cluster for good", ClusterVerbs::remove));

  /// Each kind of cluster adds this verb itself, because `delay TIME` is a setting of scenarios.
  public static final Verb DELAY =
      timed("delay NODE… TIME|off", "Delay the messages that nodes send", ClusterVerbs::delay);

  /// The verbs with the option `--for`.
  static final List<String> TIMED = List.of("kill", "stop", "pause", "partition", "cut", "delay");

  private static final Duration WAIT_DEFAULT = Duration.ofSeconds(10);
  private static final String STATUS_HINT = "status shows the state of the nodes";

  private ClusterVerbs() {}

  /// A verb with the option `--for TIME`.
  private static Verb timed(String usage, String description, Consumer<Line> fault) {
    Consumer<Line> takeTime = Line::takeTime;
    return NODES.verb(usage, description, takeTime.andThen(fault));
  }

  private static Consumer<Line> onEach(Change change) {
    BiPredicate<Cluster, String> action = (cluster, id) -> cluster.change(id, change);
    return switch (change) {
      case KILL -> line -> each(line, line.words(), "killed", "is down", action);
      case STOP -> line -> each(line, line.words(), "stopped", "is down", action);
      case START -> line -> each(line, line.words(), "started", "is already running", action);
      case RESUME -> line -> each(line, line.words(), "resumed", "is not paused", action);
    };
  }

  /// The action returns false for a node in the wrong state. Only `all` skips such a node.
  private static void each(
      Line line,
      List<String> nodes,
      String done,
      String otherwise,
      BiPredicate<Cluster, String> action) {
    line.require(!nodes.isEmpty());
    for (String id : line.cluster.select(nodes)) {
      requireNoInterrupt("node " + id + " was " + done, "");
      if (action.test(line.cluster, id)) {
        line.print(done + " " + id, id);
      } else if (!nodes.contains(NodeSelector.ALL)) {
        throw ClusterException.negative("node " + id + " " + otherwise, "");
      }
    }
  }

  private static boolean restart(Cluster cluster, String id) {
    cluster.change(id, Change.STOP);
    requireNoInterrupt("node " + id + " was started again", "run 'start " + id + "' to start it");
    return cluster.change(id, Change.START);
  }

  /// Ends the command if Ctrl-C was pressed. The stop of a node ignores the interrupt.
  private static void requireNoInterrupt(String next, String hint) {
    if (Thread.currentThread().isInterrupted()) {
      throw ClusterException.unavailable("interrupted before " + next, hint);
    }
  }

  /// If the last word is a number with a unit, the nodes resume after this time.
  private static void pause(Line line) {
    List<String> words = line.words();
    boolean timed =
        words.size() > 1
            && words.getLast().matches("[0-9.]+[a-z]+")
            && !line.cluster.has(words.getLast());
    Duration time = timed ? Times.of(words.getLast()) : null;
    List<String> nodes = timed ? words.subList(0, words.size() - 1) : words;
    each(line, nodes, "paused", "is not running", (cluster, id) -> cluster.pause(id, time));
  }

  private static void partition(Line line) {
    Cluster cluster = line.cluster;
    List<List<String>> sides =
        PartitionSides.of(line.words(), cluster.ids(), word -> cluster.select(List.of(word)));
    cluster.partition(sides);
    line.data.put("sides", sides);
    line.print("partitioned " + PartitionSides.describe(sides));
  }

  /// Accepts `cut 1 2` and `cut 1 > 2`, and the same for groups: `cut 1 2 | 3` and `cut 1 2 > 3`.
  private static void cut(Line line) {
    List<String> words = line.words();
    boolean pair = words.size() == 2;
    boolean oneWay = words.contains(">");
    int middle = pair ? 1 : words.indexOf(oneWay ? ">" : "|");
    int second = pair ? 1 : middle + 1;
    if (middle < 1 || second == words.size()) {
      throw ClusterException.usage(
          "usage: cut NODE NODE, cut NODE… | NODE…, or cut NODE… > NODE… for one direction",
          Line.NODE_HINT);
    }
    List<String> from = line.cluster.select(words.subList(0, middle));
    List<String> to = line.cluster.select(words.subList(second, words.size()));
    if (!Collections.disjoint(from, to)) {
      throw ClusterException.usage(
          "a node cannot be cut off from itself", "name two different nodes");
    }
    line.cluster.cut(from, to, !oneWay);
    String between = pair ? " " : " " + words.get(middle) + " ";
    line.print("cut " + String.join(" ", from) + between + String.join(" ", to));
  }

  private static void delay(Line line) {
    List<String> words = line.words(2, Integer.MAX_VALUE);
    // `delay 1 2` without its time must not delay node 1 by two seconds.
    line.require(!words.getLast().matches("[1-9][0-9]*"));
    Duration by = words.getLast().equals("off") ? Duration.ZERO : Times.of(words.getLast());
    if (by.compareTo(FaultLimits.DELAY_MAX) > 0) {
      throw ClusterException.usage(
          "a delay may be at most 1m, not " + words.getLast(), "use 'partition' to cut links");
    }
    String sends =
        by.isZero() ? " sends without a delay" : " sends with a delay of " + Times.text(by);
    List<String> nodes = words.subList(0, words.size() - 1);
    for (String id : line.cluster.select(nodes)) {
      if (line.cluster.delay(id, by)) {
        line.print("node " + id + sends, id);
      } else if (!nodes.contains(NodeSelector.ALL)) {
        throw ClusterException.negative("node " + id + " is down", "");
      }
    }
    line.data.put("delayMillis", by.toMillis());
  }

  private static void heal(Line line) {
    line.require(line.words().isEmpty());
    line.cluster.heal();
    line.data.put("healed", true);
    line.print("healed");
  }

  private static void clock(Line line) {
    List<String> words = line.words(2, Integer.MAX_VALUE);
    Duration by = Times.of(words.getLast());
    if (by.compareTo(MachineFaultsClient.JUMP_MAX) > 0 && !line.cluster.allowsLongJumps()) {
      throw ClusterException.usage(
          "a clock can jump by a day at most, not by " + words.getLast(),
          "repeat the command for a longer time");
    }
    String ahead = " ahead by " + Times.text(by) + " more than before";
    List<String> nodes = words.subList(0, words.size() - 1);
    for (String id : line.cluster.select(nodes)) {
      switch (line.cluster.jumpClock(id, by)) {
        case DONE -> line.print("the clock of " + id + " is" + ahead);
        case WHEN_RESUMED -> line.print("when " + id + " is resumed, its clock will be" + ahead);
        case NODE_IS_DOWN -> {
          if (!nodes.contains(NodeSelector.ALL)) {
            throw ClusterException.negative("node " + id + " is down", "");
          }
        }
      }
    }
  }

  private static void sleep(Line line) {
    line.cluster.sleep(Times.of(line.words(1, 1).getFirst()));
  }

  private static void add(Line line) {
    List<String> id = line.words(0, 1);
    line.print("added " + line.cluster.add(id.isEmpty() ? null : id.getFirst()));
  }

  private static void remove(Line line) {
    List<String> leaving = line.cluster.select(line.words(1, Integer.MAX_VALUE));
    line.cluster.remove(leaving);
    leaving.forEach(id -> line.print("removed " + id));
  }

  private static void await(Line line) {
    List<String> words = line.words(1, 4);
    line.require(CONDITIONS.contains(words.getFirst()));
    switch (words.getFirst()) {
      case "leader" -> awaitLeader(line, timeout(line, 1), "");
      case "leads" -> awaitLeader(line, timeout(line, 2), line.cluster.selectOne(words.get(1)));
      case "log" -> awaitLog(line, timeout(line, 3), line.index(2));
      default -> awaitConverged(line, timeout(line, 1));
    }
  }

  /// The optional time that follows the words of a condition.
  private static Duration timeout(Line line, int conditionWords) {
    List<String> words = line.words(conditionWords, conditionWords + 1);
    return words.size() > conditionWords
        ? Times.of(words.getLast())
        : line.cluster.stretched(WAIT_DEFAULT);
  }

  /// @param id the node that is to lead; empty for any node
  private static void awaitLeader(Line line, Duration timeout, String id) {
    Observation view = line.cluster.await(it -> leader(it, id).isPresent(), timeout);
    String failure = id.isEmpty() ? "no leader" : "node " + id + " did not become the leader";
    String hint =
        view.majorityIsConnected() ? STATUS_HINT : line.cluster.waitFailures().noMajority();
    Observation.Leader leader = leader(view, id).orElseThrow(() -> late(failure, timeout, hint));
    line.print("leader " + leader.id() + " term " + leader.term());
  }

  private static Optional<Observation.Leader> leader(Observation view, String id) {
    return view.leader().filter(leader -> id.isEmpty() || leader.id().equals(id));
  }

  private static void awaitLog(Line line, Duration timeout, long index) {
    Cluster cluster = line.cluster;
    String id = cluster.selectOne(line.words().get(1));
    Observation view = cluster.await(it -> cluster.lastIndex(id, it) >= index, timeout);
    long last = cluster.lastIndex(id, view);
    if (last < index) {
      throw late("the log of node " + id + " did not reach " + index, timeout, STATUS_HINT);
    }
    line.print("the log of " + id + " reaches " + last);
  }

  private static void awaitConverged(Line line, Duration timeout) {
    Cluster cluster = line.cluster;
    Convergence goal = new Convergence();
    if (!cluster.hasReached(goal, cluster.await(it -> cluster.hasReached(goal, it), timeout))) {
      throw late(cluster.waitFailures().disagreement(), timeout, cluster.waitFailures().lag());
    }
    line.print("converged at index " + goal.index() + " term " + goal.term());
  }

  private static ClusterException late(String failure, Duration timeout, String hint) {
    return ClusterException.negative(failure + " within " + Times.text(timeout), hint);
  }
}
