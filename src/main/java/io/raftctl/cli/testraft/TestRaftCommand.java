package io.raftctl.cli.testraft;

import io.raftctl.api.ClusterException;
import io.raftctl.api.ExitCode;
import io.raftctl.api.file.AtExit;
import io.raftctl.api.file.FileErrors;
import io.raftctl.cli.command.Options;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.page.PageFile;
import io.raftctl.cli.terminal.Report;
import io.raftctl.cli.terminal.TextInput;
import io.raftctl.lab.Named;
import io.raftctl.lab.testraft.Trial;
import io.raftctl.lab.testraft.Trial.Stage;
import io.raftctl.lab.testraft.network.Network;
import io.raftctl.lab.testraft.network.Programs;
import io.raftctl.lab.testraft.wire.FieldNames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.OptionSpec;

/// `test-raft`: tests a Raft that the user has written.
public final class TestRaftCommand extends Subcommand {
  private static final int NODES = 5;
  private static final int WRITE_SECONDS_MAX = 10;

  private final TestedProgramOptions program = new TestedProgramOptions(syntax);
  private final OptionSpec stage =
      choice("--stage", "STAGE", Stage.values(), "Run only this stage.");
  private final OptionSpec nodes =
      syntax.parsed(
          "-n,--nodes",
          "N",
          "Number of nodes, from 1 to 9 (default: " + NODES + ").",
          text ->
              (int) Options.wholeNumber(text, 1, 9, "'" + text + "' is not a number from 1 to 9"));

  private final OptionSpec names =
      syntax.file(
          "--names", "FILE", "Your own field names, in lines like 'prevLogIndex = before'.");
  private final OptionSpec seed =
      syntax.longInteger("--seed", "S", "Random seed of the faults (default: a new one).");
  private final OptionSpec data =
      syntax.dataDirectory(
          "--data", "Create the run's folder here (default: the temporary directory).");
  private final OptionSpec page = syntax.report("Write the run as an HTML report.");
  private final OptionSpec open = syntax.flag("--open", "Open the HTML report in a browser.");
  private final OptionSpec starter =
      choice("--new", "LANGUAGE", Starter.values(), "Write a starter file: python, java or go.");

  private OptionSpec choice(String name, String label, Named[] all, String help) {
    List<String> words = Named.words(all);
    String[] array = words.toArray(String[]::new);
    return syntax.parsed(
        name, label, words, help, word -> all[words.indexOf(Options.oneOf(word, array))]);
  }

  @Override
  protected String help() {
    return """
    Test your own Raft, and name the rule that it breaks.

    The program reads and prints JSON lines, in the protocol of Maelstrom's workload lin-kv.
    With --lab, raftctl builds a solution of MIT's lab (6.824, 6.5840) as it is.
    With --grpc, the program uses gRPC, and gets its addresses through placeholders:
    {id} or {index}, {listen} or {port}, and {peers} or {nodes} (docs/learn/grpc.md).

    The stages are election, replication, partitions, unreliable, restarts and, with
    --lab, snapshots. docs/learn/your-raft.md walks through them.

    Exit codes: 1 a rule is broken; 3 the nodes did not start; 4 a stage did not reach
    all its situations.

    Examples:
      raftctl test-raft --new python
      raftctl test-raft --stage election -- python3 my_raft.py
    """;
  }

  @Override
  public ExitCode run(Report report) throws IOException, InterruptedException {
    Starter language = starter.getValue();
    if (program.count() + (language == null ? 0 : 1) != 1) {
      return report.misused(
          "test-raft needs one of a program, --lab and --new",
          "for example: raftctl test-raft -- python3 my_raft.py");
    }
    program.check(Options.valueOr(nodes, NODES), stage.getValue());
    return language == null ? test(report) : language.write(report);
  }

  private ExitCode test(Report report) throws IOException, InterruptedException {
    Path directory = report.console().directory();
    FieldNames fields = fieldNames(report);
    PageFile file = PageFile.of(directory, page);
    Path folder = newFolder(directory);
    int count = Options.valueOr(nodes, NODES);
    Programs programs = program.open(count, folder, report.console());
    long chosen = Options.valueOr(seed, ThreadLocalRandom.current().nextLong(1, 1L << 31));
    Stage only = stage.getValue();
    // A signal ends this process only after the messages are written.
    CompletableFuture<Void> written = new CompletableFuture<>();
    AtExit atExit =
        new AtExit(
            "keep-messages",
            () -> written.completeOnTimeout(null, WRITE_SECONDS_MAX, TimeUnit.SECONDS).join());
    var _ = atExit.set();
    try {

      Trial trial = new Trial(new Network(count, programs, fields), chosen);
      TrialReport output = new TrialReport(report, trial, folder);
      try (programs) {
        if (only == null) {
          trial.runAll(output);
        } else {
          trial.run(List.of(only), output);
        }
      } catch (ClusterException e) {
        return report.finish(output.fail(e.problem()), output::writeMessages);
      } finally {
        report.console().showProgress("");
      }
      return report.finish(output.print(), () -> writeFiles(output, file));
    } finally {
      written.complete(null);
      var _ = atExit.unset();
    }
  }

  private void writeFiles(TrialReport output, @Nullable PageFile given) throws IOException {
    output.writeMessages();
    if (given != null || Options.isSet(open)) {
      PageFile file = given == null ? PageFile.at(output.folder().resolve("run.html")) : given;
      file.writeHtml(output.html());
      if (Options.isSet(open)) {
        file.open(output.report().console());
      }
    }
  }

  private FieldNames fieldNames(Report report) {
    String file = Options.valueOr(names, "");
    String text = file.isEmpty() ? "" : TextInput.ofOption("--names", file, report.console());
    return Options.parse(file, text, FieldNames::new);
  }

  /// Each run gets a new folder, because a node must not find the state of an earlier run.
  private Path newFolder(Path directory) {
    Path parent = directory.resolve(Options.valueOr(data, System.getProperty("java.io.tmpdir")));
    try {
      return Files.createTempDirectory(Files.createDirectories(parent), "raftctl-test-raft-");
    } catch (IOException e) {
      throw FileErrors.failed("cannot make a folder in " + parent, e);
    }
  }
}
