package io.raftctl.scenario;

import io.raftctl.client.ClusterException;
import io.raftctl.raft.NodeId;
import io.raftctl.repl.CommandWords;
import io.raftctl.repl.LineRunner.Result;
import io.raftctl.repl.Nearest;
import io.raftctl.repl.ScriptRunner;
import io.raftctl.simulation.ScriptedWorld;
import io.raftctl.simulation.config.WorldConfig;
import io.raftctl.simulation.invariants.Violation;
import io.raftctl.simulation.observers.RunObservers;
import java.io.PrintStream;
import java.util.List;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs the lines of a script on a simulated cluster. The same lines always give the same run.
///
/// The cluster starts at the first line that is not a setting. No time passes between two lines.
public final class SimulatedRunner {
  /// Creates a simulated cluster.
  interface Worlds {
    ScriptedWorld begin(long seed, WorldConfig config, RunObservers observers);
  }

  private static final Result DONE = new Result(0, false);

  private static final List<String> COMMANDS =
      Stream.of(NodeVerbs.WORDS, ActionVerbs.WORDS, ClientVerbs.WORDS, List.of("at", "exit"))
          .flatMap(List::stream)
          .toList();

  private final Worlds worlds;
  private final ToIntFunction<ClusterException> report;
  private final PrintStream out;
  private final RunObservers observers;
  private final ScenarioSetup setup = new ScenarioSetup();
  private @Nullable ScriptedWorld world;

  /// The comment before the next command.
  private final StringBuilder comment = new StringBuilder();

  /// @param report reports a failure to the user, and returns its exit code
  public SimulatedRunner(
      ToIntFunction<ClusterException> report, PrintStream out, RunObservers observers) {
    this(report, out, observers, ScriptedWorld::new);
  }

  SimulatedRunner(
      ToIntFunction<ClusterException> report,
      PrintStream out,
      RunObservers observers,
      Worlds worlds) {
    this.worlds = worlds;
    this.report = report;
    this.out = out;
    this.observers = observers;
  }

  /// Takes a line without a command. A comment explains the command after it, so its event comes
  /// right before those of the command.
  public void comment(String line) {
    String text = line.strip().replaceFirst("^#+ *", "");
    if (text.isEmpty()) {
      comment.setLength(0); // A comment that is followed by a blank line, such as a title.
    } else {
      comment.append(comment.isEmpty() ? "" : " ").append(text);
    }
  }

  private void passComment(ScriptedWorld world) {
    if (!comment.isEmpty()) {
      observers.events().says(world.nowMicros(), comment.toString());
      comment.setLength(0);
    }
  }

  public Result run(String line) {
    try {
      List<String> words = CommandWords.of(line);
      return words.isEmpty() ? DONE : run(words);
    } catch (ClusterException e) {
      return new Result(report.applyAsInt(e), false);
    } catch (RuntimeException | AssertionError e) {
      String what =
          e instanceof Violation ? "the nodes violated an invariant: " : "a node failed: ";
      ClusterException broken =
          ClusterException.negative(
              what + Violation.text(e),
              "this is a bug of raftctl; please report it with this script");
      return new Result(report.applyAsInt(broken), true);
    } finally {
      out.flush();
    }
  }

  private Result run(List<String> words) throws ClusterException {
    String verb = words.getFirst();
    List<String> arguments = words.subList(1, words.size());
    if (ScenarioSetup.knows(verb)) {
      if (world != null) {
        throw ClusterException.usage(
            "the cluster has already started", "'" + verb + "' must come before all other lines");
      }
      setup.set(words);
      return DONE;
    }
    if (verb.equals("exit") || verb.equals("quit")) {
      return new Result(0, true);
    }
    if (verb.equals(ScriptRunner.REPEAT)) {
      throw ScriptRunner.invalidRepeat(arguments);
    }
    ScriptedWorld world = world();
    passComment(world);
    if (verb.equals("at")) {
      return at(world, arguments);
    }
    if (NodeVerbs.WORDS.contains(verb)) {
      new NodeVerbs(world, out).run(verb, arguments);
      return DONE;
    }
    if (ActionVerbs.WORDS.contains(verb)) {
      new ActionVerbs(world, out).run(verb, arguments);
      return DONE;
    }
    return client(world, verb, arguments, null);
  }

  private ScriptedWorld world() {
    ScriptedWorld begun = world;
    if (begun == null) {
      begun = worlds.begin(setup.seed(), setup.world(), observers);
      world = begun;
    }
    return begun;
  }

  private Result at(ScriptedWorld world, List<String> words) throws ClusterException {
    if (words.size() < 2) {
      throw ClusterException.usage("usage: at NODE COMMAND…", "for example: at 3 get k");
    }
    NodeId node = new SimulatedNodeSelector(world).node(words.getFirst());
    String verb = words.get(1);
    if (!ClientVerbs.WORDS.contains(verb) && COMMANDS.contains(verb)) {
      throw ClusterException.usage("'at' cannot run '" + verb + "'", "for example: at 3 get k");
    }
    return client(world, verb, words.subList(2, words.size()), node);
  }

  private Result client(
      ScriptedWorld world, String verb, List<String> arguments, @Nullable NodeId at)
      throws ClusterException {
    if (!ClientVerbs.WORDS.contains(verb)) {
      throw ClusterException.usage(
          "no command '" + verb + "' for a simulated cluster",
          verb.equals("block") || verb.equals("unblock")
              ? "cut links with 'partition', and restore them with 'heal'"
              : Nearest.hint(verb, COMMANDS, "docs/test/scenarios.md lists the commands"));
    }
    return new Result(new ClientVerbs(world, out).run(verb, arguments, at), false);
  }
}
