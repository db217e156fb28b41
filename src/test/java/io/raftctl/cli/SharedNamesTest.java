package io.raftctl.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.lab.simulation.fault.RunOptions;
import io.raftctl.lab.torture.nemesis.Fault;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// One thing has one name in all commands.
class SharedNamesTest {
  @ParameterizedTest
  @EnumSource(Fault.class)
  void simulatorHasEachFaultOfTorture(Fault fault) {
    assertThat(RunOptions.faults(fault.word())).isNotEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"simulate", "scenario", "torture", "test-raft", "check"})
  void htmlFileIsTheOptionReport(String command) {
    assertThat(new Shell(Map.of()).run(command, "--report=").err())
        .contains("--report: the name is empty");
  }
}
