package io.raftctl.cli.log;

import io.raftctl.api.ExitCode;
import io.raftctl.cli.command.ClientOptions;
import io.raftctl.cli.command.Options;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.terminal.Report;
import io.raftctl.client.AdminClient;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// `log`: prints the committed commands of one node; with an action, prints, checks or compares the
/// logs of running nodes and data directories.
public final class LogCommand extends Subcommand {
  private static final String DUMP = "dump";
  private static final String VERIFY = "verify";
  private static final String DIFF = "diff";

  private final PositionalParamSpec action =
      syntax.choice("ACTION", List.of(DUMP, VERIFY, DIFF), "print the committed commands");
  private final PositionalParamSpec sources =
      syntax.name(
          "1..*", "0..*", "SOURCE", "A data directory, or a running node: its id or HOST:PORT.");
  private final OptionSpec from =
      syntax.longInteger(
          "--from", "N", "The first index to print (default: the first in the log).");
  private final OptionSpec node =
      syntax.option(
          "--node",
          "NODE",
          "The node to read: an id, leader or follower (default: the most up-to-date).");
  private final OptionSpec follow = syntax.flag("--follow", "Wait for new commands until Ctrl-C.");
  private final OptionSpec all =
      syntax.flag(
          "--all", "Also show no-op and configuration entries; with dump, overwritten ones.");
  private final ClientOptions client = ClientOptions.ofEndlessCommand(syntax);

  @Override
  protected String help() {
    return """
    Print the committed commands, or check and compare logs.

      dump SOURCE       print all entries, in a directory also uncommitted ones
      verify SOURCE...  check every byte; exit code 1: a log is corrupt
      diff SOURCE...    find the first difference; exit code 1: committed entries differ

    (not applied) marks commands that were not run, such as repeated ones.

    Directories are only read. If a node uses one, its log may grow meanwhile.

    Examples:
      raftctl log --from 100
      raftctl log --node 2 --follow
      raftctl log -o json | jq -r .command
      raftctl log dump raftctl-data/1 --from 100
      raftctl log verify raftctl-data/1
      raftctl log diff raftctl-data/1 127.0.0.1:8082
    """;
  }

  @Override
  public ExitCode run(Report report) throws IOException {
    Long first = from.getValue();
    if (first != null && first < 1) {
      return report.misused("--from must be 1 or more, not " + first, "see 'raftctl log --help'");
    }
    String wanted = action.getValue();
    if (wanted != null) {
      refuseUnusedOptions(wanted);
    }
    AdminClient cluster = client.admin(report.console());
    if (wanted == null) {
      return new CommittedCommands(cluster, Options.isSet(all), report)
          .print(node.getValue(), first, Options.isSet(follow));
    }

    List<String> words = LogSource.each(Options.all(sources), cluster, report.console());
    String mistake = mistake(wanted, words);
    if (!mistake.isEmpty()) {
      return report.misused(mistake, "see 'raftctl log --help'");
    }
    return switch (wanted) {
      case DUMP -> new LogDump(cluster, Options.isSet(all), report).print(words.getFirst(), first);
      case VERIFY -> new LogVerify(cluster, report).verify(words);
      default -> LogDiff.diff(words, first == null ? 1 : first, cluster, report);
    };
  }

  private void refuseUnusedOptions(String wanted) {
    Options.refuse(action, "use it with 'raftctl log' alone", node, follow);
    if (!wanted.equals(DUMP)) {
      Options.refuse(action, "use it with 'log dump'", all);
    }
    if (wanted.equals(VERIFY)) {
      Options.refuse(action, "leave it out, as the whole log is checked", from);
    }
  }

  /// The mistake in the arguments, or an empty text.
  private static String mistake(String wanted, List<String> words) {
    if (wanted.equals(DUMP) && words.size() != 1) {
      return "log dump needs exactly one directory or running node";
    }
    if (wanted.equals(VERIFY) && words.isEmpty()) {
      return "log verify needs a directory or a running node";
    }
    if (wanted.equals(DIFF) && words.stream().distinct().count() < Math.max(2, words.size())) {
      return "log diff needs two or more different directories or running nodes";
    }
    return "";
  }
}
