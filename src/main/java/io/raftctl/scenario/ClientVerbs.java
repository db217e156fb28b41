package io.raftctl.scenario;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftctl.client.ClusterException;
import io.raftctl.node.Answer;
import io.raftctl.raft.Input.Consistency;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.Configuration;
import io.raftctl.repl.Times;
import io.raftctl.simulation.ScriptedWorld;
import io.raftctl.simulation.ScriptedWorld.Line;
import io.raftctl.simulation.ScriptedWorld.NodeSummary;
import io.raftctl.statemachine.Reply;
import io.raftctl.store.CommandText;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The commands of clients and operators, with the syntax and the output of the command line.
final class ClientVerbs {
  static final List<String> WORDS =
      List.of("put", "del", "cas", "incr", "get", "keys", "status", "log", "leader", "member");

  private static final Map<String, String> ARGUMENTS =
      Map.of(
          "get", "KEY",
          "keys", "[PREFIX]",
          "put", "KEY VALUE",
          "cas", "KEY OLD NEW",
          "del", "KEY",
          "incr", "KEY [N]");

  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final int NEGATIVE = 1;

  /// The options of a line and its other words, parsed like a command line.
  private record LineOptions(List<String> words, Duration timeout, Consistency consistency) {
    static LineOptions of(List<String> given) throws ClusterException {
      List<String> words = new ArrayList<>();
      Duration timeout = TIMEOUT;
      Consistency consistency = Consistency.LINEARIZABLE;
      Iterator<String> rest = given.iterator();
      while (rest.hasNext()) {
        String word = rest.next();
        if (word.equals("--")) {
          rest.forEachRemaining(words::add);
        } else if (!word.startsWith("--")) {
          words.add(word);
        } else {
          String[] parts = word.split("=", 2);
          String value = parts.length == 2 ? parts[1] : rest.hasNext() ? rest.next() : "";
          switch (parts[0]) {
            case "--timeout" -> timeout = Times.of(value);
            case "--consistency" -> consistency = consistency(value);
            default ->
                throw ClusterException.usage(
                    "no option " + word + " here",
                    "there are --timeout and --consistency; put -- before arguments that start"
                        + " with \"--\"");
          }
        }
      }
      return new LineOptions(words, timeout, consistency);
    }

    private static Consistency consistency(String text) throws ClusterException {
      try {
        return Consistency.valueOf(text.toUpperCase(Locale.ROOT));
      } catch (IllegalArgumentException e) {
        throw ClusterException.usage(
            "'" + text + "' is not a consistency", "use linearizable, lease or stale");
      }
    }

    long micros() {
      return NodeVerbs.micros(timeout);
    }
  }

  private final ScriptedWorld world;
  private final SimulatedNodeSelector selector;
  private final PrintStream out;

  ClientVerbs(ScriptedWorld world, PrintStream out) {
    this.world = world;
    this.selector = new SimulatedNodeSelector(world);
    this.out = out;
  }

  /// Runs a command and returns its exit code.
  ///
  /// @param verb one of [#WORDS]
  /// @param at the node to ask, or null for the leader
  int run(String verb, List<String> given, @Nullable NodeId at) throws ClusterException {
    LineOptions options = LineOptions.of(given);
    List<String> words = options.words();
    return switch (verb) {
      case "get", "keys" -> read(verb, options, at);
      case "put" -> write(verb, options, at, 2, 2);
      case "cas" -> write(verb, options, at, 3, 3);
      case "del" -> write(verb, options, at, 1, 1);
      case "incr" -> write(verb, options, at, 1, 2);
      case "status" -> status();
      case "log" -> log(words);
      case "leader" -> transfer(words, options);
      case "member" -> member(words, options, at);
      default -> throw new IllegalArgumentException("not one of WORDS: " + verb);
    };
  }

  private int write(String verb, LineOptions options, @Nullable NodeId at, int least, int most)
      throws ClusterException {
    Answer outcome =
        world.submit(command(verb, options.words(), least, most), at, options.micros());
    if (outcome instanceof Answer.Done done) {
      return print(done.reply());
    }
    NodeVerbs.settle(outcome);
    throw ClusterException.indeterminate(
        "the outcome is unknown: the session has expired",
        "'sessions N' sets how many sessions the nodes keep");
  }

  private int read(String verb, LineOptions options, @Nullable NodeId at) throws ClusterException {
    boolean get = verb.equals("get");
    String command = command(verb, options.words(), get ? 1 : 0, 1);
    Answer outcome =
        world.read(command.getBytes(UTF_8), options.consistency(), at, options.micros());
    if (outcome instanceof Answer.Done done) {
      if (get && !done.reply().ok()) {
        throw ClusterException.negative("there is no key '" + options.words().getFirst() + "'", "");
      }
      return print(done.reply());
    }
    NodeVerbs.settle(outcome);
    throw ClusterException.indeterminate(
        "the outcome is unknown: the session has expired",
        "'sessions N' sets how many sessions the nodes keep");
  }

  private static String command(String verb, List<String> words, int least, int most)
      throws ClusterException {
    if (words.size() < least || words.size() > most) {
      throw ClusterException.usage("usage: " + verb + " " + ARGUMENTS.get(verb), "");
    }
    List<String> all = new ArrayList<>(List.of(verb));
    all.addAll(words);
    return CommandText.join(all);
  }

  private int print(Reply reply) {
    if (!reply.text().isEmpty()) {
      out.println(reply.text());
    }
    return reply.ok() ? 0 : NEGATIVE;
  }

  private int status() {
    NodeId leader = world.leader().orElse(null);
    List<NodeSummary> states = selector.cluster().stream().map(world::state).toList();
    long term = states.stream().mapToLong(NodeSummary::term).max().orElse(0);
    out.println(
        "cluster simulated, %s, term %d"
            .formatted(leader == null ? "no leader" : "leader " + leader, term));
    out.println(row("ID", "ROLE", "TERM", "COMMIT", "APPLIED", "LAST", "FIRST", "SNAPSHOT"));
    for (NodeSummary node : states) {
      boolean down = node.role().equals("down");
      out.println(
          down
              ? row(node.id(), node.role(), "-", "-", "-", "-", "-", "-")
              : row(
                  node.id(),
                  node.role(),
                  node.term(),
                  node.commitIndex(),
                  node.appliedIndex(),
                  node.lastIndex(),
                  node.firstIndex(),
                  node.snapshotIndex()));
    }
    for (NodeSummary node : states) {
      if (!node.damage().isEmpty()) {
        out.println("disk of " + node.id() + ": " + node.damage());
      }
    }
    return leader == null ? NEGATIVE : 0;
  }

  private static String row(Object... cells) {
    return "%-4s%-15s%-6s%-8s%-9s%-6s%-7s%s".formatted(cells).stripTrailing();
  }

  private int log(List<String> words) throws ClusterException {
    if (words.size() != 2 || !words.getFirst().equals("dump")) {
      throw ClusterException.usage("usage: log dump NODE", "");
    }
    for (Line line : world.log(selector.node(words.get(1)))) {
      String what =
          line.damaged()
              ? "damaged"
              : switch (line.kind()) {
                case NO_OP -> "no-op";
                case CONFIGURATION -> "configuration";
                case COMMAND -> "command\t" + line.command();
              };
      out.println(line.id().index() + "\t" + line.id().term() + "\t" + what);
    }
    return 0;
  }

  private int transfer(List<String> words, LineOptions options) throws ClusterException {
    if (words.size() != 2 || !words.getFirst().equals("transfer")) {
      throw ClusterException.usage("usage: leader transfer NODE", "");
    }
    NodeId target = selector.node(words.get(1));
    selector.leader();
    world.transfer(target);
    if (!world.passUntil(
        () -> world.leader().filter(target::equals).isPresent(), options.micros())) {
      throw ClusterException.unavailable(
          "node " + target + " did not take over in time", "try again");
    }
    out.println(target + " leads term " + world.state(target).term());
    return 0;
  }

  private int member(List<String> words, LineOptions options, @Nullable NodeId at)
      throws ClusterException {
    if (words.equals(List.of("ls"))) {
      members(at == null ? selector.leader() : at);
      return 0;
    }
    if (words.size() < 2 || !words.getFirst().equals("remove")) {
      throw ClusterException.usage("usage: member ls, or member remove NODE…", "");
    }
    NodeVerbs.settle(
        world.remove(selector.nodes(words.subList(1, words.size())), at, options.micros()));
    members(selector.leader());
    return 0;
  }

  private void members(NodeId asked) {
    Configuration members = world.members(asked);
    for (NodeId id : members.members()) {
      String role =
          members.voters().contains(id)
              ? "voter"
              : members.learners().contains(id) ? "learner" : "leaving";
      out.println("%-4s%s".formatted(id, role));
    }
  }
}
