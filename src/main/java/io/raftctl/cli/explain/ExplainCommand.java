package io.raftctl.cli.explain;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftctl.api.ClusterException;
import io.raftctl.api.ExitCode;
import io.raftctl.api.RequestId;
import io.raftctl.cli.command.ClientOptions;
import io.raftctl.cli.command.Options;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.terminal.Console;
import io.raftctl.cli.terminal.Report;
import io.raftctl.client.AdminClient;
import io.raftctl.client.ClusterClient;
import io.raftctl.lab.page.RecordedPage;
import io.raftctl.lab.page.explanation.ExplainedRun;
import io.raftctl.node.events.Event;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// `explain`: explains the state of the cluster, its leader, a node, an entry or a request.
public final class ExplainCommand extends Subcommand {
  private final PositionalParamSpec subject =
      syntax.choice("SUBJECT", Subject.WORDS, "the whole cluster");
  private final PositionalParamSpec name =
      syntax.parameter("1", "0..1", "ID", "The id of the node or request, or the index.");
  private final OptionSpec from =
      syntax.file(
          "--from", "REPORT", "Explain a recorded run: an HTML file that --report has written.");
  private final OptionSpec at =
      syntax.parsed(
          "--at",
          "TIME",
          "With --from: the time in the recorded run, as 450ms or 12.3s (default: its end).",
          RunTime::parse);
  private final OptionSpec check =
      syntax.flag("--check", "Show only the health, and exit with 1 if there is a problem.");
  private final OptionSpec save =
      syntax.file(
          "--save",
          "FILE",
          "Save the health of all nodes for a bug report, without keys or secrets.");
  private final ClientOptions client = new ClientOptions(syntax);

  @Override
  protected String help() {
    return """
    Explain the state of the cluster, and its problems.

      leader      why a node leads, or why none does
      node ID     the role of a node, and its last votes and refusals
      index N     whether the entry is committed, and why not
      request ID  whether a request was applied; exit codes as for 'outcome'

    In a recorded run, the ID of a request is its number: 1, 2 and so on.
    The exit code then does not show whether the request was applied.

    Examples:
      raftctl explain
      raftctl explain --save health.json
      raftctl explain node 2
      raftctl scenario run stale-leader --report run.html
      raftctl explain index 4 --from run.html --at 1.2s
    """;
  }

  @Override
  public ExitCode run(Report report) throws IOException {
    Subject wanted = Options.read(() -> Subject.parse(subject.getValue(), name.getValue()));
    String page = from.getValue();
    Long moment = at.getValue();
    if (page == null && moment != null) {
      return report.misused("--at needs a recorded run", "name its HTML report with --from");
    }
    if (page == null && wanted instanceof Subject.Cluster) {
      LiveCluster cluster = new LiveCluster(client.admin(report.console()), report);
      return Options.isSet(check) || save.getValue() != null
          ? cluster.check(Options.isSet(check), save.getValue())
          : cluster.explain();
    }
    if (Options.isSet(check) || save.getValue() != null) {
      return report.misused(
          "--check and --save are for a whole running cluster", "leave out the subject and --from");
    }
    if (page == null) {
      return live(wanted, client.client(report.console()), report);
    }
    RecordedPage recorded = Recording.read(report.console().directory(), page);
    List<Event> events = recorded.events();
    long end = events.getLast().atMicros();
    long until = moment == null ? end : moment;
    if (until > end) {
      return report.misused(
          "--at is " + RunTime.text(until) + ", but the run ends at " + RunTime.text(end),
          "choose an earlier moment");
    }
    if (recorded.failure() != null) {
      report.console().err().println("raftctl: the run has failed: " + recorded.failure());
    }
    ExplainedRun run = new ExplainedRun(events, until);
    return new Printer(report, until, RunTime::text).print(wanted, run);
  }

  /// The text that explains a simulated cluster, or else the mistake in the arguments.
  ///
  /// @param arguments the words after `explain`
  public static String text(
      List<String> arguments, List<Event> events, long nowMicros, Console console) {
    String word = arguments.isEmpty() ? null : arguments.getFirst();
    if (arguments.size() > 2 || (word != null && !Subject.WORDS.contains(word))) {
      return "usage: explain [leader | node ID | index N | request N]";
    }
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    Report report =
        new Report(console.writing(new PrintStream(text, true, UTF_8), console.err()), false);
    try {
      Subject wanted =
          Options.read(() -> Subject.parse(word, arguments.size() < 2 ? null : arguments.get(1)));
      new Printer(report, nowMicros, RunTime::text)
          .print(wanted, new ExplainedRun(events, nowMicros));
      return text.toString(UTF_8);
    } catch (ClusterException e) {
      return e.problem().line();
    }
  }

  private static ExitCode live(Subject wanted, ClusterClient cluster, Report report) {
    if (wanted instanceof Subject.Request(String id)) {
      return new LiveRequest(Options.read(() -> RequestId.parse(id)), cluster, report).explain();
    }
    return new LiveCluster(new AdminClient(cluster), report).explain(wanted);
  }
}
