package io.raftctl.cli.simulate;

import static org.assertj.core.api.Assertions.assertThat;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.ExitCode;
import io.raftctl.cli.Shell;
import io.raftctl.cli.Shell.Run;
import io.raftctl.testing.CpuBound;
import io.raftctl.testing.LongRun;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Runs `raftctl simulate` and checks its output.
@CpuBound
class SimulateCommandTest {
  private final Shell shell = new Shell(Map.of());

  @Test
  @LongRun
  void totalsAreReported() {
    Run run = shell.run("simulate", "--seeds", "3");

    assertThat(run.code()).isEqualTo(ExitCode.DONE);
    assertThat(run.out())
        .startsWith("3 seeds, ")
        .contains(": no error found\ntrace ", " of CPU\nreached ");
    assertThat(run.err()).isEmpty();
  }

  @Test
  void equalSeedsHaveEqualTraces() {
    JsonObject run = shell.run("simulate", "--seed", "5", "-o", "json").json();

    assertThat(run.getLong("seed")).isEqualTo(5);
    assertThat(run.getLong("seeds")).isEqualTo(1);
    assertThat(run.getLong("steps")).isPositive();
    assertThat(run.getLong("simulatedMicros")).isPositive();
    assertThat(run).doesNotContainKey("violation");
    assertThat(shell.run("simulate", "--seed", "5", "-o", "json").json().getString("traceHash"))
        .isEqualTo(run.getString("traceHash"));
  }

  @Test
  @LongRun
  void noSeedBeginsAfterTheTime() {
    JsonObject short1 = shell.run("simulate", "--time", "1ms", "-o", "json").json();
    assertThat(short1.getLong("seed")).isEqualTo(1);
    assertThat(short1.getLong("seeds")).isEqualTo(1);

    JsonObject on = shell.run("simulate", "--time", "1ms", "--seed", "7", "-o", "json").json();
    assertThat(on.getLong("seed")).isEqualTo(7);
    JsonObject longer = shell.run("simulate", "--time", "3s", "-o", "json").json();
    assertThat(longer.getLong("seeds")).isGreaterThan(1);
    assertThat(longer.getDouble("wallSeconds")).isGreaterThan(3);
  }

  @Test
  @LongRun
  void nodesSetsTheClusterSize() {
    String drawn = trace("--seed", "7");
    String three = trace("--seed", "7", "--nodes", "3");
    String seven = trace("--seed", "7", "--nodes", "7");

    assertThat(drawn).isNotEqualTo(seven);
    assertThat(three).isNotEqualTo(seven);
    assertThat(trace("--seed", "7", "--nodes", "7")).isEqualTo(seven);
  }

  private String trace(String... options) {
    String[] words = new String[options.length + 3];
    words[0] = "simulate";
    System.arraycopy(options, 0, words, 1, options.length);
    words[options.length + 1] = "-o";
    words[options.length + 2] = "json";
    return shell.run(words).json().getString("traceHash");
  }

  @Test
  @LongRun
  void nemesisSetsTheFaults() {
    String partitions = trace("--seed", "7", "--nemesis", "partition");
    String crashes = trace("--seed", "7", "--nemesis", "kill");

    assertThat(partitions).isNotEqualTo(crashes).isNotEqualTo(trace("--seed", "7"));
    assertThat(trace("--seed", "7", "--nemesis", "partition")).isEqualTo(partitions);
  }

  @Test
  @LongRun
  void coverageIsReported() {
    Run text = shell.run("simulate", "--seeds", "3");
    assertThat(text.out())
        .containsPattern(
            "\n"
                + "reached \\d+ combinations of role, input and outcome, \\d+ of \\d+ rare"
                + " situations, \\d+ states\n");

    JsonObject coverage =
        shell.run("simulate", "--seeds", "3", "-o", "json").json().getObject("coverage");
    assertThat(coverage.getInt("pairs")).isGreaterThan(20);
    assertThat(coverage.getInt("states")).isGreaterThan(20);
    assertThat(coverage.getInt("marks") + coverage.getArray("marksMissed").size())
        .isEqualTo(coverage.getInt("marksKnown"));
  }

  @Test
  @LongRun
  void traceHasOneEventPerLine(@TempDir Path folder) throws IOException {
    Shell there = new Shell(InputStream.nullInputStream(), Map.of(), folder);
    Run run =
        there.run("simulate", "--seed", "7", "--nodes", "3", "--trace", "trace.txt", "-o", "json");

    assertThat(run.code()).isEqualTo(ExitCode.DONE);
    assertThat(run.json().getString("traceHash")).isEqualTo(trace("--seed", "7", "--nodes", "3"));
    List<String> lines = Files.readAllLines(folder.resolve("trace.txt"));
    assertThat(lines).allMatch(line -> line.matches(" *\\d+\\.\\d{3} ms  \\S.*"));
    assertThat(lines).anyMatch(line -> line.contains(" is leader of term "));
    assertThat(lines).anyMatch(line -> line.contains(" sends AppendEntries to "));
    assertThat(lines).anyMatch(line -> line.contains(" receives AppendAccepted from "));
    assertThat(lines).anyMatch(line -> line.matches(".* client \\d+ +sends put k\\d .*"));
    assertThat(lines).anyMatch(line -> line.contains(" has committed up to "));
  }

  @Test
  @LongRun
  void pageHasTheEventsOfTheSeed(@TempDir Path folder) throws IOException {
    Shell there = new Shell(InputStream.nullInputStream(), Map.of(), folder);
    Run run =
        there.run("simulate", "--seed", "7", "--nodes", "3", "--report", "p.html", "-o", "json");

    assertThat(run.json().getString("traceHash")).isEqualTo(trace("--seed", "7", "--nodes", "3"));
    assertThat(Files.readString(folder.resolve("p.html")))
        .contains("\"title\":\"Simulated cluster, seed 7\"", "\"role\":\"leader\"");
  }

  /// `raftctl check` reads only the history, and comes to the same result as the simulation.
  @Test
  @LongRun
  void historyIsLinearizable(@TempDir Path folder) throws IOException {
    Shell there = new Shell(InputStream.nullInputStream(), Map.of(), folder);
    there.run("simulate", "--seed", "7", "--history", "one.jsonl");
    Run many = there.run("simulate", "--seeds", "5", "--history", "five.jsonl");

    assertThat(many.code()).isEqualTo(ExitCode.DONE);
    assertThat(Files.readString(folder.resolve("one.jsonl"))).contains("\"key\":\"k0\"");
    assertThat(Files.readString(folder.resolve("five.jsonl")))
        .contains("\"key\":\"1/k0\"", "\"key\":\"5/k0\"");
    for (String file : List.of("one.jsonl", "five.jsonl")) {
      assertThat(there.run("check", file).out()).startsWith("linearizable: ");
    }
  }

  @Test
  void unwritableFileIsReported() {
    Run run = shell.run("simulate", "--seed", "7", "--history", "/no/such/folder/h.jsonl");

    assertThat(run.code()).isEqualTo(ExitCode.FAILED);
    assertThat(run.err())
        .startsWith(
            "raftctl: cannot write /no/such/folder/h.jsonl: there is no such file or directory;"
                + " choose")
        .hasLineCount(1);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--nodes 0             | simulate: --nodes must be a whole number from 1 to 7, not '0'",
        "--nodes 8             | simulate: --nodes must be a whole number from 1 to 7, not '8'",
        "--nodes x             | simulate: --nodes must be a whole number from 1 to 7, not 'x'",
        "--seeds 0             | simulate: --seeds must be a whole number from 1 to 1000000000",
        "--seeds -3            | simulate: --seeds must be a whole number from 1 to",
        "--seed 1.5            | simulate: --seed must be a whole number, not '1.5'",
        "--time 0s             | simulate: --time: '0s' is not a duration from 1ms to 24h",
        "--time 25h            | simulate: --time: '25h' is not a duration from 1ms to 24h",
        "--nemesis fire        | simulate: --nemesis: 'fire' is not a nemesis; choose from"
            + " partition, flapping-lead",
        "--nemesis none,bit-rot | simulate: --nemesis: 'none' excludes all other faults",
        "--trace t             | --trace needs a single seed; use --seed alone",
        "--seed 1 --time 1s --trace t | --trace needs a single seed; use --seed alone",
        "--seed 1 --seeds 2    | --seed and --seeds exclude each other; use one of them",
        "--report p              | --report needs a single seed; use --seed alone",
        "--seed 1 --report t --history t | --history and --report name the same file; give each",
        "--seed 1 --trace t --history t | --trace and --history name the same file; give each",
        "--seed 1 --trace t --history ./t | --trace and --history name the same file; give each",
        "--seeds 2 --time 1s   | --seeds and --time exclude each other; use one of them",
      })
  void invalidOptionsAreRefused(String line, String message) {
    Run run = shell.run(("simulate " + line).split(" +"));

    assertThat(run.code()).isEqualTo(ExitCode.USAGE);
    assertThat(run.out()).isEmpty();
    assertThat(run.err()).startsWith("raftctl: " + message).hasLineCount(1);
  }
}
