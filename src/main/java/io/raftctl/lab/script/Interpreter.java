package io.raftctl.lab.script;

import static io.raftctl.lab.script.Verb.Kind.OTHER;

import io.raftctl.api.ClusterException;
import io.raftctl.lab.script.Verb.Kind;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Runs one line of a prompt or a script on a cluster: finds its [Verb], and reports its failure.
public final class Interpreter {
  /// The result of a line.
  ///
  /// @param exitCode the exit code of the same command in a shell
  /// @param ends whether the session ends
  public record Result(int exitCode, boolean ends) {
    static final Result DONE = new Result(0, false);
  }

  private static final String AT_EXAMPLE = "for example: at 3 get k";

  private static final int HELP_COLUMNS = 6;

  private final Cluster cluster;
  private final ToIntFunction<ClusterException> report;
  private final PrintStream out;
  private final List<Verb> verbs = new ArrayList<>(); // In the order of the help.

  /// @param report reports a failure to the user, and returns its exit code
  public Interpreter(Cluster cluster, ToIntFunction<ClusterException> report, PrintStream out) {
    this.cluster = cluster;
    this.report = report;
    this.out = out;
    verbs.addAll(cluster.commonVerbs());
    verbs.addAll(cluster.verbs());
    verbs.addAll(ScriptRunner.VERBS);
    verbs.add(OTHER.verb("at NODE COMMAND…", "Run a command that asks this node first", this::at));
    verbs.add(
        OTHER.verb("help [COMMAND]", "Show the list of commands, or the help of one", this::help));
    for (String name : List.of("exit", "quit")) {
      verbs.add(
          OTHER.verb(
              name, "End the session, as Ctrl-D does", it -> it.result = new Result(0, true)));
    }
    // The commands of raftctl keep the order of `raftctl help`.
    verbs.sort(
        Comparator.comparing(Verb::kind)
            .thenComparing(verb -> verb.kind() == Kind.RAFTCTL ? "" : verb.name()));
  }

  public Cluster cluster() {
    return cluster;
  }

  /// The names of the verbs, for completion and for suggestions.
  public List<String> names() {
    return verbs.stream().filter(it -> it.kind() != Kind.SETTING).map(Verb::name).sorted().toList();
  }

  public Result run(String line) {
    try {
      List<String> words = withoutProgram(CommandWords.of(line));
      CommandWords.warning(line, words).ifPresent(cluster::warn);
      return words.isEmpty() ? Result.DONE : cluster.run(() -> run(words));
    } catch (ClusterException e) {
      return new Result(report.applyAsInt(e), cluster.isBroken());
    } finally {
      out.flush();
    }
  }

  /// People paste commands from the manual, such as `raftctl status`.
  private static List<String> withoutProgram(List<String> words) {
    boolean hasProgram = words.size() > 1 && words.getFirst().matches("(.*/)?raftctl");
    return hasProgram ? words.subList(1, words.size()) : words;
  }

  private Result run(List<String> words) {
    Verb verb = verb(words.getFirst());
    boolean asksForHelp = words.contains("--help") || words.contains("-h");
    return verb.kind() == Kind.NODES && asksForHelp
        ? explain(verb)
        : run(verb, words.subList(1, words.size()), null);
  }

  private Result run(Verb verb, List<String> arguments, @Nullable String at) {
    return new Line(cluster, out, verb, arguments, at).run();
  }

  private Verb verb(String name) {
    return verbs.stream()
        .filter(verb -> verb.name().equals(name))
        .findFirst()
        .orElseThrow(() -> cluster.unknownVerb(name, names()));
  }

  /// Runs a command that knows only one node, which may name the leader.
  private void at(Line line) {
    List<String> words = line.words();
    if (words.size() < 2) {
      throw ClusterException.usage("usage: at NODE COMMAND…", AT_EXAMPLE);
    }
    String node = cluster.selectOne(words.getFirst());
    Verb verb = verb(words.get(1));
    if (verb.kind() != Kind.CLIENT && verb.kind() != Kind.RAFTCTL) {
      throw ClusterException.usage("'at' cannot run '" + verb.name() + "'", AT_EXAMPLE);
    }
    line.result = run(verb, words.subList(2, words.size()), node);
  }

  private void help(Line line) {
    if (!line.words().isEmpty()) {
      line.result = explain(verb(line.words().getFirst()));
      return;
    }
    for (Kind kind : Kind.values()) {
      List<String> names =
          verbs.stream().filter(verb -> verb.kind() == kind).map(Verb::name).toList();
      if (kind != Kind.SETTING && !names.isEmpty()) {
        out.println(kind.heading);
        printInColumns(names);
      }
    }
    out.println("'help COMMAND' explains one. A # starts a comment.");
    out.println(Line.NODE_HINT + ".");
  }

  private void printInColumns(List<String> names) {
    for (int first = 0; first < names.size(); first += HELP_COLUMNS) {
      out.println(
          names.stream()
              .skip(first)
              .limit(HELP_COLUMNS)
              .map("  %-11s"::formatted)
              .collect(Collectors.joining())
              .stripTrailing());
    }
  }

  private Result explain(Verb verb) {
    if (verb.kind() == Kind.RAFTCTL) {
      return run(verb, List.of("--help"), null);
    }
    out.println(verb.usage() + "\n  " + verb.description() + ".");
    if (verb.usage().contains("NODE")) {
      out.println("  " + Line.NODE_HINT + ".");
    }
    if (cluster.hasTimedFaults() && ClusterVerbs.TIMED.contains(verb.name())) {
      out.println("  With --for TIME, the fault ends by itself.");
    }
    return Result.DONE;
  }
}
