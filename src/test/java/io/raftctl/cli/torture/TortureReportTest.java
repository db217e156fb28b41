package io.raftctl.cli.torture;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.ExitCode;
import io.raftctl.cli.terminal.Console;
import io.raftctl.cli.terminal.Report;
import io.raftctl.lab.linearizability.History;
import io.raftctl.lab.torture.Evidence;
import io.raftctl.lab.torture.TorturePlan;
import io.raftctl.lab.torture.TortureResult;
import io.raftctl.lab.torture.nemesis.Fault;
import io.raftctl.lab.torture.workload.Workload;
import io.raftctl.testing.NeedsDevFull;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

class TortureReportTest {
  private static final TorturePlan PLAN =
      new TorturePlan(OptionalInt.of(2), null, List.of(Fault.KILL), Workload.REGISTER, 7, 500);
  private static final History HISTORY =
      new History(
          List.of(), List.of(new History.FaultPeriod("kill 1", 1, 2)), History.TimeUnit.NANOS);

  /// `/dev/full` fails as a full disk does.
  @Test
  @NeedsDevFull
  void failureIsReportedEvenIfItsHistoryCannotBeWritten() throws Exception {
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Console console =
        new Console(
            InputStream.nullInputStream(),
            new PrintStream(OutputStream.nullOutputStream(), false, UTF_8),
            new PrintStream(err, true, UTF_8),
            Map.of(),
            Path.of("/"));
    try (HistoryFile full = new HistoryFile(Path.of("/dev/full"))) {
      TortureReport to =
          new TortureReport(new Report(console, false), PLAN, "", full, null, new ArrayList<>());
      to.history(HISTORY);
      Evidence evidence = new Evidence(Path.of("/"), "no data is left");
      assertThat(to.print(new TortureResult.Failed(1, "a write was lost", evidence)))
          .isEqualTo(ExitCode.NEGATIVE);
    }
    assertThat(err.toString(UTF_8).lines())
        .satisfiesExactly(
            line -> assertThat(line).startsWith("raftctl: round 1: a write was lost; "),
            line -> assertThat(line).startsWith("raftctl: cannot write the history: "));
  }
}
