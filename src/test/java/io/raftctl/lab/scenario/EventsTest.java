package io.raftctl.lab.scenario;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.lab.script.Interpreter;
import io.raftctl.lab.simulation.PlayedSeed;
import io.raftctl.lab.simulation.ScriptedWorld;
import io.raftctl.lab.simulation.Simulation;
import io.raftctl.lab.simulation.fault.RunOptions;
import io.raftctl.lab.simulation.observers.RunEvents;
import io.raftctl.lab.simulation.observers.RunObservers;
import io.raftctl.testing.CpuBound;
import io.raftctl.testing.Depth;
import io.raftctl.testing.LongRun;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The events of a run give the state of each node after each of its turns.
@CpuBound
class EventsTest {
  private static final Pattern REPEATED = Pattern.compile("repeat (\\d+) (.*)");

  /// Runs a script, and compares the events with the nodes. Links and processes change between two
  /// lines only, so they are compared there.
  private ScriptedWorld play(List<String> lines) {
    MergedEvents events = new MergedEvents();
    ScenarioCluster cluster = new ScenarioCluster(RunObservers.of(null, events));
    Interpreter runner =
        new Interpreter(
            cluster, failure -> 1, new PrintStream(new ByteArrayOutputStream(), false, UTF_8));
    for (String line : lines) {
      // The script may expect that a line fails, but only a broken node ends the session.
      assertThat(runner.run(line).ends()).as(line).isFalse();
      if (cluster.hasStarted()) {
        events.compareLinksAndProcesses(cluster.world());
      }
    }
    assertThat(events.differences()).isEmpty();
    assertThat(events.ordered()).isTrue();
    assertThat(events.parsed()).isTrue();
    assertThat(events.turns()).isGreaterThan(30);
    return cluster.world();
  }

  private static Stream<String> repeated(String line) {
    Matcher repeated = REPEATED.matcher(line);
    return repeated.matches()
        ? IntStream.rangeClosed(1, Integer.parseInt(repeated.group(1)))
            .mapToObj(i -> repeated.group(2).replace("{}", Integer.toString(i)))
        : Stream.of(line);
  }

  static List<String> stories() throws IOException {
    return BuiltInScenarios.all().stream().map(BuiltInScenarios.Story::name).toList();
  }

  @ParameterizedTest
  @MethodSource("stories")
  void eventsHaveTheStatesOfTheNodes(String name) throws IOException {
    // Expectations have tests of their own.
    List<String> lines =
        BuiltInScenarios.named(name)
            .text()
            .lines()
            .filter(line -> !line.startsWith("expect "))
            .flatMap(EventsTest::repeated)
            .toList();

    play(lines);
  }

  /// In seed 127, three nodes are paused at the same time.
  @Test
  @LongRun
  void endsOfSeveralPausesAreInTheOrderOfTime() {
    List<Long> times = new ArrayList<>();
    RunEvents events = new RunEvents(event -> times.add(event.atMicros()));

    Simulation.run(127, RunOptions.NONE, RunObservers.of(null, events));

    assertThat(times).hasSizeGreaterThan(1000).isSorted();
  }

  @Test
  @LongRun
  void eventsDoNotChangeTheRun() {
    for (long seed = 1; seed <= Depth.count(1, 12); seed++) {
      PlayedSeed played = PlayedSeed.of(seed, RunOptions.NONE);

      ScriptedWorld world = play(played.script().lines());

      assertThat(world.report().traceHash()).as("seed %d", seed).isEqualTo(played.traceHash());
    }
  }
}
