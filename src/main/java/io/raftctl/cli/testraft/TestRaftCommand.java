package io.raftctl.cli.testraft;

import io.raftctl.api.ClusterException;
import io.raftctl.api.ErrorCode;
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
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.OptionSpec;

/// `test-raft`: tests a Raft that the user has written.
public final class TestRaftCommand extends Subcommand {
  private static final int NODES = 5;
  private static final int WRITE_SECONDS_MAX = 10;

  private final TestedProgramOptions program = new TestedProgramOptions(syntax);
  private final OptionSpec stage =
      choice("--stage", "STAGE", Stage.values(), "Run only this stage.");
  private final OptionSpec situation =
      syntax.option("--situation", "NAME", "Run only this situation, as a finding names it.");
  private final OptionSpec require =
      syntax.parsed(
          "--require",
          "STAGE,...",
          "Pass only if these are fully checked: stages, all, or course.",
          TestRaftCommand::parseRequired);
  private final OptionSpec keepGoing =
      syntax.flag("--keep-going", "Go on after a finding, and list all of them by danger.");
  private final OptionSpec runs =
      syntax.parsed(
          "--runs",
          "N",
          "Repeat the run, and count each finding (default: 1).",
          text ->
              (int)
                  Options.wholeNumber(
                      text, 1, 1000, "'" + text + "' is not a number from 1 to 1000"));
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

  private static List<String> parseRequired(String text) {
    String[] words =
        Stream.concat(
                Named.words(Stage.values()).stream(),
                Stream.of(TrialSeries.ALL, TrialSeries.COURSE))
            .toArray(String[]::new);
    return Stream.of(text.split(",", -1)).map(word -> Options.oneOf(word.strip(), words)).toList();
  }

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
    return language == null ? testUntilSignal(report) : language.write(report);
  }

  /// A signal ends this process only after the messages are written and the error is printed.
  private ExitCode testUntilSignal(Report report) throws IOException, InterruptedException {
    CompletableFuture<Void> written = new CompletableFuture<>();
    AtExit atExit =
        new AtExit(
            "keep-messages",
            () -> written.completeOnTimeout(null, WRITE_SECONDS_MAX, TimeUnit.SECONDS).join());
    var _ = atExit.set();
    try {
      return test(report);
    } catch (ClusterException e) {
      if (e.is(ErrorCode.USAGE)) {
        throw e; // The caller adds the hint to --help.
      }
      return report.fail(e.problem());
    } finally {
      written.complete(null);
      var _ = atExit.unset();
    }
  }

  private ExitCode test(Report report) throws IOException, InterruptedException {
    FieldNames fields = fieldNames(report);
    PageFile file = PageFile.of(report.console().directory(), page);
    TrialSeries series = new TrialSeries(Options.valueOr(require, List.of()), rerunArguments());
    TrialRunner runner =
        new TrialRunner(
            chosen -> newTrial(chosen, fields, report),
            new TrialRunner.Selection(
                stage.getValue(), situation.getValue(), Options.isSet(keepGoing)),
            series);
    long first = Options.valueOr(seed, ThreadLocalRandom.current().nextLong(1, 1L << 31));
    int count = Options.valueOr(runs, 1);
    TrialReport worst = runner.run(first, count);
    ExitCode verdict =
        new SeriesReport(report, series).conclude(worst, count > 1 || Options.isSet(keepGoing));
    return report.finish(
        verdict == ExitCode.DONE ? runner.writeFailure() : verdict, () -> writePage(worst, file));
  }

  private TrialRunner.Prepared newTrial(long chosenSeed, FieldNames fields, Report report)
      throws IOException, InterruptedException {
    Path folder = newFolder(report.console().directory());
    int count = Options.valueOr(nodes, NODES);
    Programs programs = program.open(count, folder, report.console());
    Trial trial = new Trial(new Network(count, programs, fields), chosenSeed);
    return new TrialRunner.Prepared(programs, new TrialReport(report, trial, folder));
  }

  private String rerunArguments() {
    List<String> words = new ArrayList<>();
    for (OptionSpec option : List.of(nodes, names)) {
      option
          .originalStringValues()
          .forEach(value -> words.addAll(List.of(option.longestName(), value)));
    }
    words.addAll(program.arguments());
    return words.stream()
        .map(word -> word.matches("[\\w./:=,@+-]+") ? word : "'" + word.replace("'", "'\\''") + "'")
        .collect(Collectors.joining(" "));
  }

  private void writePage(TrialReport output, @Nullable PageFile given) throws IOException {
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
