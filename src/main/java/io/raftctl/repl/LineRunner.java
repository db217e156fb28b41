package io.raftctl.repl;

import io.raftctl.client.ClusterException;
import io.raftctl.cluster.LocalCluster;
import io.raftctl.cluster.NodeProcess;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Runs one line of a prompt or a script: a command of [ClusterVerbs] or of [CommandLine], or one
/// that this class handles itself, such as `help`.
public final class LineRunner {
  /// The result of a line.
  ///
  /// @param exitCode the exit code of the same command in a shell
  /// @param ends whether the session ends
  public record Result(int exitCode, boolean ends) {}

  /// The lines that are neither commands of [ClusterVerbs] nor of [CommandLine].
  static final SortedMap<String, ClusterVerbs.Verb> OWN =
      new TreeMap<>(
          Map.of(
              "at",
              new ClusterVerbs.Verb("at NODE COMMAND…", "Run a command that asks this node first"),
              ScriptRunner.REPEAT,
              new ClusterVerbs.Verb(
                  "repeat N LINE", "Run the line N times, with 1 to N in place of {}"),
              Expectation.WORD,
              new ClusterVerbs.Verb(
                  "expect TEXT|exit N", "Check the output or the exit code of the last line"),
              "help",
              new ClusterVerbs.Verb(
                  "help [COMMAND]", "Show the list of commands, or the help of one"),
              "exit",
              new ClusterVerbs.Verb("exit", "End the session, as Ctrl-D does"),
              "quit",
              new ClusterVerbs.Verb("quit", "End the session, as Ctrl-D does")));

  // Long enough for an election, such as after the removal of a leader.
  private static final Duration MEMBERS_WAIT_MAX = Duration.ofSeconds(2);

  private static final Result DONE = new Result(0, false);

  private final LocalCluster cluster;
  private final CommandLine commandLine;
  private final Selector selector;
  private final ClusterVerbs clusterVerbs;
  private final PrintStream out;

  public LineRunner(
      LocalCluster cluster, CommandLine commandLine, ClusterPages pages, PrintStream out) {
    this.cluster = cluster;
    this.commandLine = commandLine;
    this.out = out;
    this.selector = new Selector(cluster);
    this.clusterVerbs = new ClusterVerbs(cluster, selector, pages, out);
  }

  public Result run(String line) {
    try {
      List<String> words = CommandWords.of(line);
      cluster.catchUp();
      return words.isEmpty() ? DONE : run(words);
    } catch (ClusterException e) {
      return new Result(commandLine.report(e), false);
    } finally {
      out.flush();
    }
  }

  /// Whether the prompt has a command of this name that acts on its cluster, such as `kill`.
  public static boolean isClusterVerb(String name) {
    return ClusterVerbs.VERBS.containsKey(name);
  }

  /// All command names, for completion and for suggestions.
  SortedSet<String> verbs() {
    SortedSet<String> verbs = new TreeSet<>(commandLine.names());
    verbs.addAll(ClusterVerbs.VERBS.keySet());
    verbs.addAll(OWN.keySet());
    return verbs;
  }

  /// The words of which the first argument of a command must be one; empty if it may be any word.
  List<String> choices(String verb) {
    return commandLine.names().contains(verb) ? commandLine.choices(verb) : List.of();
  }

  /// The keys with this beginning that Tab can complete, read from the leader.
  List<String> keys(String leader, String begun) {
    String prefix = begun.isEmpty() ? "" : commandLine.quoted(begun);
    return cluster.keys(leader, prefix).stream()
        .map(commandLine::unquoted)
        .filter(key -> key.chars().noneMatch(LineRunner::isAwkward))
        .toList();
  }

  /// Whether a word with this character needs more than quotes around it.
  private static boolean isAwkward(int letter) {
    return "'\"\\".indexOf(letter) >= 0 || Character.isISOControl(letter);
  }

  private Result run(List<String> words) throws ClusterException {
    String verb = words.getFirst();
    List<String> arguments = words.subList(1, words.size());
    if (ClusterVerbs.VERBS.containsKey(verb)) {
      if (arguments.contains("--help") || arguments.contains("-h")) {
        return help(List.of(verb));
      }
      clusterVerbs.run(verb, arguments);
      return DONE;
    }
    return switch (verb) {
      case "nodes" -> requireNodeCount(arguments);
      case "seed", "features", "message-bytes", "snapshot-bytes", "rot" ->
          throw ClusterException.usage(
              "'" + verb + "' works on simulated clusters only", "see 'raftctl scenario'");
      case "exit", "quit" -> new Result(0, true);
      case "help" -> help(arguments);
      case ScriptRunner.REPEAT -> throw ScriptRunner.invalidRepeat(arguments);
      case "at" -> at(arguments);
      default -> runCommand(verb, arguments, null);
    };
  }

  /// @param at the node to ask, or null for the leader
  private Result runCommand(String command, List<String> arguments, @Nullable NodeProcess at)
      throws ClusterException {
    requireCommand(command);
    List<String> words = new ArrayList<>(List.of(command));
    words.addAll(arguments);
    List<String> endpoints = at == null ? cluster.endpoints() : List.of(at.address());
    int exitCode = commandLine.run(words, endpoints, cluster.description().slow());
    if (command.equals("member") && exitCode == 0) {
      // Nodes that were removed leave the local cluster, too.
      cluster.members().dropRemoved(MEMBERS_WAIT_MAX);
    }
    return new Result(exitCode, false);
  }

  /// Checks the number of nodes that a script asks for.
  private Result requireNodeCount(List<String> words) throws ClusterException {
    if (words.size() != 1 || !words.getFirst().matches("[1-9][0-9]*")) {
      throw ClusterException.usage("usage: nodes N", "for example: nodes 3");
    }
    String needed = words.getFirst();
    String here = String.valueOf(cluster.nodes().size());
    if (!needed.equals(here)) {
      throw ClusterException.usage(
          "the script needs %s nodes, but the cluster has %s".formatted(needed, here),
          "start the cluster with -n " + needed);
    }
    return DONE;
  }

  /// Runs a command that knows only the address of one node, which may name the leader.
  private Result at(List<String> words) throws ClusterException {
    if (words.size() < 2) {
      throw ClusterException.usage("usage: at NODE COMMAND…", "for example: at 3 get k");
    }
    NodeProcess node = selector.node(words.getFirst());
    String command = words.get(1);
    if (!commandLine.names().contains(command) && verbs().contains(command)) {
      throw ClusterException.usage("'at' cannot run '" + command + "'", "for example: at 3 get k");
    }
    return runCommand(command, words.subList(2, words.size()), node);
  }

  private void requireCommand(String command) throws ClusterException {
    if (commandLine.needsShell(command)) {
      throw ClusterException.usage(
          "'" + command + "' does not work at the prompt",
          "run 'raftctl " + command + "' in a shell");
    }
    if (!commandLine.names().contains(command)) {
      throw ClusterException.usage(
          "no command '" + command + "'",
          Nearest.hint(command, verbs(), "help lists the commands"));
    }
  }

  private Result help(List<String> about) throws ClusterException {
    if (about.isEmpty()) {
      new PromptHelp(commandLine, out).overview();
      return DONE;
    }
    String verb = about.getFirst();
    ClusterVerbs.Verb known = ClusterVerbs.VERBS.getOrDefault(verb, OWN.get(verb));
    if (known != null) {
      out.println(known.usage() + "\n  " + known.description() + ".");
      if (known.usage().contains("NODE")) {
        out.println("  NODE is an id, leader or follower, and NODE… may be all.");
      }
      return DONE;
    }
    return runCommand(verb, List.of("--help"), null);
  }
}
