package io.raftctl.cli.local;

import io.raftctl.api.ClusterException;
import io.raftctl.api.ExitCode;
import io.raftctl.cli.terminal.Report;
import io.raftctl.cli.terminal.TextInput;
import io.raftctl.lab.cluster.ClusterPlan;
import io.raftctl.lab.cluster.FaultKeeper;
import io.raftctl.lab.cluster.LocalCluster;
import io.raftctl.lab.cluster.directory.ClusterDescription;
import io.raftctl.lab.cluster.directory.ClusterJson;
import io.raftctl.lab.cluster.directory.ClusterPreparation;
import io.raftctl.lab.cluster.directory.ClusterRegistry;
import io.raftctl.lab.cluster.directory.NodeDescription;
import io.raftctl.lab.cluster.process.JavaNodeProgram;
import io.raftctl.lab.script.CommandLine;
import io.raftctl.lab.script.ProcessCluster;
import io.raftctl.lab.script.ScriptRunner;
import io.raftctl.lab.script.ShellFaults;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.io.StringReader;
import java.net.URI;
import java.time.Duration;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// One session with a running cluster: an interactive prompt, or a script.
final class ClusterSession {
  private static final Duration FIRST_LEADER_TIMEOUT = Duration.ofSeconds(20);
  private static final int LOOKAHEAD_CHARS = 1 << 16;
  private static final Pattern SAVE = Pattern.compile("^\\s*save\\s", Pattern.MULTILINE);

  /// The source of the lines. It is never closed, because a close would wait for a pending read of
  /// standard input.
  ///
  /// @param lines null for a terminal, which the prompt reads
  /// @param name the name of the script in messages; empty for standard input
  record Input(@Nullable BufferedReader lines, String name) {}

  private final Report report;
  private final Function<Report, CommandLine> commandLine;
  private final boolean opens;

  /// @param opens whether the page of the cluster is opened in a browser
  ClusterSession(Report report, Function<Report, CommandLine> commandLine, boolean opens) {
    this.report = report;
    this.commandLine = commandLine;
    this.opens = opens;
  }

  Report report() {
    return report;
  }

  Function<Report, CommandLine> commandLine() {
    return commandLine;
  }

  /// Opens the source before anything is started.
  ///
  /// @param script a file, or `-` for standard input. If it is null, a prompt opens on a terminal;
  ///   without a terminal, standard input is read
  Input open(@Nullable String script) {
    if (script == null && report.console().isTyped()) {
      return new Input(null, "");
    }
    if (script == null || script.equals("-")) {
      return new Input(TextInput.lines(report.console().in()), report.console().inputName());
    }
    String text = TextInput.ofOption("--script", script, report.console());
    return new Input(new BufferedReader(new StringReader(text)), script);
  }

  /// Makes this process run the faults of commands such as `raftctl kill`.
  FaultKeeper keeper(LocalCluster cluster) {
    return new FaultKeeper(
        cluster,
        words -> {
          try (SessionPages pages = new SessionPages(cluster, report.console())) {
            return ShellFaults.run(
                new ProcessCluster(cluster, commandLine.apply(report), pages), words);
          }
        });
  }

  /// Runs the lines on a cluster that ends with this process.
  ExitCode supervise(LocalCluster cluster, Input input) throws IOException {
    try (cluster) {
      keeper(cluster).start();
      if (input.lines() != null) {
        awaitLeader(cluster);
      } else if (cluster.description().slow() == 1) {
        // With `--slow`, the prompt opens at once, so that people see the first election.
        cluster.await(view -> view.leader().isPresent(), FIRST_LEADER_TIMEOUT);
      }
      cluster.members().dropRemoved(Duration.ZERO);
      return runSession(
          cluster,
          input,
          "exit or Ctrl-D ends the cluster",
          "the cluster has ended; --detach keeps one running");
    }
  }

  /// Runs the lines on a cluster that continues after this session. Does not wait for a leader,
  /// because a session may be needed to repair a cluster without one.
  ExitCode visit(LocalCluster cluster, Input input) throws IOException {
    cluster.members().dropRemoved(Duration.ZERO);
    return runSession(
        cluster, input, "exit or Ctrl-D leaves it running", "the cluster is still running");
  }

  /// Starts a cluster and leaves it running.
  ExitCode detach(ClusterPlan plan, ClusterRegistry registry, ClusterPreparation preparation) {
    LocalCluster cluster = LocalCluster.start(plan, registry, JavaNodeProgram.small(), preparation);
    try {
      awaitLeader(cluster);
      cluster.members().dropRemoved(Duration.ZERO);
      cluster.detach();
    } catch (ClusterException e) {
      cluster.close();
      throw e;
    }
    ClusterDescription description = cluster.description();
    if (report.json()) {
      report.line(ClusterJson.toJson(description));
    } else {
      describe(cluster, pageOf(description), report.console().out());
      report.line("end it with: raftctl local-cluster stop " + description.name());
    }
    if (opens) {
      open(() -> new PageOpener(report.console().env()).open(pageOf(description)));
    }
    return ExitCode.DONE;
  }

  /// The page that the first node serves. Without a session, no other process serves one.
  private static URI pageOf(ClusterDescription cluster) {
    return URI.create(cluster.url(cluster.nodes().getFirst().http()));
  }

  /// Only reports a failure, because the cluster is useful without a browser.
  private void open(Runnable opening) {
    try {
      opening.run();
    } catch (ClusterException e) {
      report.actionFailed(e);
    }
  }

  /// @param farewell a hint for the user about the end of the session
  /// @param outcome the state of the cluster, printed if there was no line to run
  private ExitCode runSession(LocalCluster cluster, Input input, String farewell, String outcome)
      throws IOException {
    BufferedReader lines = input.lines();
    try (SessionPages pages = new SessionPages(cluster, report.console())) {
      if (lines != null && isToSave(lines)) {
        boolean _ = pages.record(); // If events are late, `save` waits again.
      }
      return runSession(cluster, input, farewell, outcome, pages);
    }
  }

  /// Whether a line that has already arrived is a `save`. Then recording must begin before the
  /// first line, so that the saved page shows the effects of all lines.
  static boolean isToSave(BufferedReader lines) throws IOException {
    char[] text = new char[LOOKAHEAD_CHARS];
    int count = 0;
    lines.mark(text.length);
    while (count < text.length && lines.ready()) {
      int more = lines.read(text, count, text.length - count);
      if (more < 0) {
        break;
      }
      count += more;
    }
    lines.reset();
    return SAVE.matcher(new String(text, 0, count)).find();
  }

  private ExitCode runSession(
      LocalCluster cluster, Input input, String farewell, String outcome, SessionPages pages)
      throws IOException {
    BufferedReader lines = input.lines();
    PrintStream out = report.console().out();
    PromptLines session =
        new PromptLines(
            report,
            lines == null,
            commandLine,
            commands -> new ProcessCluster(cluster, commands, pages));
    ScriptRunner script = session.script();
    if (lines == null) {
      describe(cluster, pages.address(), out);
      report.line("help lists the commands; " + farewell);
      out.flush();
    }
    if (opens) {
      open(pages::open);
    }
    if (lines != null) {
      int code = script.run(lines, input.name());
      if (code == 0 && !script.hasRun() && !report.json()) {
        String source = input.name().isEmpty() ? "standard input" : input.name();
        report.line(source + " contains no command: " + outcome);
      }
      return ExitCode.of(code);
    }
    session.prompt();
    return ExitCode.DONE;
  }

  static void awaitLeader(LocalCluster cluster) {
    Duration timeout = cluster.description().stretched(FIRST_LEADER_TIMEOUT);
    if (cluster.await(view -> view.leader().isPresent(), timeout).leader().isEmpty()) {
      throw ClusterException.unavailable(
          "no leader within " + timeout.toSeconds() + "s",
          cluster.description().ephemeral()
              ? "'raftctl local-cluster' without --ephemeral keeps the nodes' logs"
              : "the nodes' logs are in " + cluster.description().directory());
    }
  }

  private static void describe(LocalCluster cluster, URI page, PrintStream out) {
    ClusterDescription description = cluster.description();
    int nodes = description.nodes().size();
    out.println("cluster " + description.name() + ", " + nodes + (nodes == 1 ? " node" : " nodes"));
    for (NodeDescription node : description.nodes()) {
      out.println("  " + node.id() + "  " + node.address() + "  " + description.url(node.http()));
    }
    out.println("live page: " + page);
    String kept = description.ephemeral() ? " (removed at the end)" : " (kept)";
    out.println("data and logs in " + description.directory() + kept);
    out.println("from another shell: " + description.shellSetting());
  }
}
