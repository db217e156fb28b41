package io.raftctl.lab.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.lab.script.Interpreter;
import io.raftctl.lab.simulation.observers.RunObservers;
import io.raftctl.lab.simulation.world.Bugs;
import io.raftctl.lab.simulation.world.InjectedBug;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The simulator checks the answers to its clients while commands of a script write the same keys.
class SimulatedClientsTest {
  private final List<String> reports = new ArrayList<>();
  private final Interpreter runner = runner(InjectedBug.NONE);

  private Interpreter runner(InjectedBug bug) {
    return new Interpreter(
        new ScenarioCluster(RunObservers.none(), bug),
        failure -> {
          reports.add(failure.problem().message());
          return 1;
        },
        new PrintStream(OutputStream.nullOutputStream()));
  }

  /// Runs lines that must not fail. A negative reply is no failure.
  private void run(String... lines) {
    for (String line : lines) {
      var _ = runner.run(line);
      assertThat(reports).as(line).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"''", "'a\"b'", "'a b'", "C:\\\\dir"})
  void valueMayNeedQuotes(String value) {
    run("put k0 " + value, "client 1.1 get k0 linearizable", "sleep 1s");
  }

  @ParameterizedTest
  @ValueSource(strings = {"-", "-x", "-1"})
  void valueMayBeginWithADash(String value) {
    run("put k " + value);
    assertThat(runner.run("cas k " + value + " new").exitCode()).isZero();
  }

  @Test
  void keyMayNeedQuotes() {
    run(
        "put 'a b' 1",
        "client 1.1 get 'a b' linearizable",
        "client 1.2 put ''",
        "client 1.3 get '' linearizable",
        "sleep 1s");
  }

  @ParameterizedTest
  @ValueSource(strings = {"9223372036854775807", "99999999999999999999"})
  void numberMayBeTooLargeToIncrement(String number) {
    run("put k0 " + number, "incr k0", "client 1.1 get k0 linearizable", "sleep 1s");
  }

  @Test
  void oldRevisionsMayHaveQuotedValues() {
    run("put greeting 'hello world'", "cas greeting 'hello world' 'hello  all'");
    for (int request = 1; request <= 10; request++) {
      run("client 1." + request + " store read");
    }
    run("sleep 1s");
  }

  @Test
  void oldAnswerToALineOfTheScriptIsFound() {
    Interpreter runner = runner(Bugs.EVERY_READ_IS_STALE);
    for (String line : List.of("put k old", "partition 1 | 2 3", "wait leader", "put k new")) {
      assertThat(runner.run(line).exitCode()).as(line).isZero();
    }

    assertThat(runner.run("at 1 get k").exitCode()).isEqualTo(1);
    assertThat(reports.getFirst())
        .startsWith("the nodes violated an invariant: real time: a read of k has index ");
  }

  @Test
  void scriptMayReadKeysOfTheStore() {
    run("put k v"); // The store is ready afterwards.
    for (int request = 1; request <= 40; request++) {
      run("client 1." + request + " store put");
    }
    run("sleep 1s", "get s0", "get s1", "get s2", "get s3", "get s4");
  }

  /// The history takes at most 1 MB.
  @Test
  void storeMayDropRevisionsByItself() {
    String value = "v".repeat(20_000);
    for (int write = 1; write <= 60; write++) {
      run("put k " + value);
    }
    run("client 1.1 store watch", "client 1.2 store compact", "sleep 1s");
  }
}
