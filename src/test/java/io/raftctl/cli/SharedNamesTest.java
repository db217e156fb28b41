package io.raftctl.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.lab.simulation.fault.RunOptions;
import io.raftctl.lab.torture.nemesis.Fault;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// One thing has one name in all commands. Earlier names still work, and the help hides them.
class SharedNamesTest {
  @ParameterizedTest
  @EnumSource(Fault.class)
  void simulatorHasEachFaultOfTorture(Fault fault) {
    assertThat(RunOptions.faults(fault.word())).isNotEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "crash-storm, kill",
    "clock-jump, clock",
    "membership-churn, membership",
    "replace, membership",
    "block, partition"
  })
  void earlierNameOfAFaultWorksInBothCommands(String earlier, String current) {
    assertThat(RunOptions.faults(earlier)).isEqualTo(RunOptions.faults(current));
    assertThat(Fault.parse(earlier)).isEqualTo(Fault.parse(current));
    assertThat(help("simulate") + help("torture")).doesNotContain("  " + earlier + "  ");
  }

  @ParameterizedTest
  @ValueSource(strings = {"simulate", "scenario", "torture", "test-raft", "check"})
  void htmlFileIsTheOptionReport(String command) {
    for (String earlier : List.of("--page", "--html")) {
      assertThat(new Shell(Map.of()).run(command, earlier + "=").err())
          .contains("--report: the name is empty");
      assertThat(Subcommands.create(command).normalized(List.of(earlier, "a", "--", earlier)))
          .containsExactly("--report", "a", "--", earlier);
    }
    assertThat(help(command)).contains("--report").doesNotContainPattern("--(page|html)\\b");
  }

  private static String help(String command) {
    return new Shell(Map.of()).run(command, "--help").out();
  }
}
