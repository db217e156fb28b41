package io.raftctl.cli.simulate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonParser;
import io.raftctl.api.ExitCode;
import io.raftctl.cli.command.OutputOptions;
import io.raftctl.cli.terminal.Console;
import io.raftctl.lab.simulation.BrokenWorld;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.NeedsDevFull;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/// The report of a seed that violates an invariant.
class ViolationReportTest {
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  private ExitCode run(String... arguments) throws Exception {
    ExitCode code = runWithErrors(arguments);
    assertThat(err.toString(UTF_8)).isEmpty();
    return code;
  }

  private ExitCode runWithErrors(String... arguments) throws Exception {
    Console console =
        new Console(
            InputStream.nullInputStream(),
            new PrintStream(out, false, UTF_8),
            new PrintStream(err, true, UTF_8),
            Map.of(),
            Path.of("/"));
    SimulateCommand command = new SimulateCommand(BrokenWorld::run, BrokenWorld::shrink);
    CommandSpec spec = command.spec("simulate");
    new CommandLine(spec).parseArgs(arguments);
    ExitCode code = command.run(OutputOptions.report(console, spec));
    console.out().flush();
    return code;
  }

  @Test
  void textHasTheInvariantAndTheEvents() throws Exception {
    assertThat(run("--seeds", "1000", "--nodes", "5")).isEqualTo(ExitCode.NEGATIVE);

    List<String> lines = out.toString(UTF_8).lines().toList();
    assertThat(lines.getFirst())
        .matches(
            "seed \\d+ violates an invariant at step \\d+, after \\d+\\.\\d{3} simulated seconds: "
                + "(one vote|election safety): .*");
    String seed = lines.getFirst().split(" ")[1];
    assertThat(lines.getLast())
        .isEqualTo("Repeat it with: raftctl simulate --seed " + seed + " --nodes 5");
    for (int node = 1; node <= 5; node++) {
      String header = "Node " + node + " is ";
      int at =
          IntStream.range(0, lines.size())
              .filter(line -> lines.get(line).startsWith(header))
              .findFirst()
              .orElseThrow();
      assertThat(lines.get(at + 1)).matches(" *\\d+\\.\\d{3} ms  .*");
    }
    assertThat(lines).anyMatch(line -> line.contains("  sends VoteReply to "));
  }

  @Test
  void jsonHasTheInvariantAndTheEvents() throws Exception {
    assertThat(run("--seeds", "1000", "-o", "json")).isEqualTo(ExitCode.NEGATIVE);

    JsonObject json = JsonParser.object().from(out.toString(UTF_8));
    assertThat(json.getLong("seed")).isEqualTo(1);
    long failed = json.getLong("failedSeed");
    assertThat(json.getLong("seeds")).isEqualTo(failed);
    assertThat(json.getString("invariant")).isIn("one vote", "election safety");
    assertThat(json.getString("violation")).startsWith(json.getString("invariant") + ": ");
    assertThat(json.getLong("failedStep")).isBetween(1L, json.getLong("steps"));
    assertThat(json.getLong("simulatedMicros"))
        .isGreaterThanOrEqualTo(json.getLong("failedMicros"));
    assertThat(json.getString("traceHash")).hasSize(16);
    assertThat(json.getString("replay")).isEqualTo("raftctl simulate --seed " + failed);
    assertThat(json.getArray("nodes")).isNotEmpty();
    JsonObject node = json.getArray("nodes").getObject(0);
    assertThat(node.getString("id")).isEqualTo("1");
    assertThat(node.getString("state")).isNotEmpty();
    assertThat(node.getArray("events")).isNotEmpty();
  }

  /// `/dev/full` fails as a full disk does.
  @Test
  @NeedsDevFull
  void failureIsReportedEvenIfTheTraceCannotBeWritten() throws Exception {
    run("--seeds", "1000", "-o", "json");
    String seed =
        Long.toString(JsonParser.object().from(out.toString(UTF_8)).getLong("failedSeed"));
    out.reset();

    assertThat(runWithErrors("--seed", seed, "--trace", "/dev/full")).isEqualTo(ExitCode.NEGATIVE);
    assertThat(out.toString(UTF_8)).startsWith("seed " + seed + " violates an invariant ");
    assertThat(err.toString(UTF_8)).startsWith("raftctl: cannot write /dev/full: ").hasLineCount(1);
  }

  /// In some of these seeds clients get answers before a term has two leaders.
  @Test
  @LongRun
  void totalsIncludeTheFailedSeed() throws Exception {
    long acknowledged = 0;
    long reads = 0;
    for (int seed = 1; acknowledged == 0 || reads == 0; seed++) {
      assertThat(seed).as("one of the first seeds fails late enough").isLessThan(100);
      out.reset();
      if (run("--seed", Integer.toString(seed), "-o", "json") == ExitCode.NEGATIVE) {
        JsonObject json = JsonParser.object().from(out.toString(UTF_8));
        acknowledged += json.getLong("acknowledged");
        reads += json.getLong("reads");
      }
    }
  }

  /// The reported command repeats the failure.
  @Test
  void replayFailsAtTheSameStep() throws Exception {
    run("--seeds", "1000", "--nodes", "5", "-o", "json");
    JsonObject first = JsonParser.object().from(out.toString(UTF_8));
    out.reset();

    String words = first.getString("replay").replace("raftctl simulate ", "");
    run((words + " -o json").split(" "));
    JsonObject again = JsonParser.object().from(out.toString(UTF_8));

    assertThat(again.getLong("failedStep")).isEqualTo(first.getLong("failedStep"));
    assertThat(again.getString("violation")).isEqualTo(first.getString("violation"));
    assertThat(again.getArray("nodes")).isEqualTo(first.getArray("nodes"));
  }
}
