package io.raftctl.lab.torture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.raftctl.api.ClusterException;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.status.NodeReport;
import io.raftctl.api.status.Observation;
import io.raftctl.client.Endpoints;
import io.raftctl.lab.torture.chart.ResponseTimeline;
import io.raftctl.lab.torture.nemesis.Fault;
import io.raftctl.lab.torture.nemesis.Nemesis;
import io.raftctl.lab.torture.workload.Recorder;
import io.raftctl.lab.torture.workload.Workload;
import io.raftctl.raft.role.NodeRole;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class TortureTest {
  private static final Evidence EVIDENCE = new Evidence(Path.of("/evidence"), "data is kept");

  /// Three voters and the learner 4, which never agree.
  ///
  /// @param answering the nodes that answer
  /// @param death the unexpected end of a node; empty if there is none
  private record Disagreeing(List<String> answering, String death) implements Target {
    @Override
    public SortedMap<String, String> nodes() {
      SortedMap<String, String> nodes = new TreeMap<>();
      List.of("1", "2", "3", "4").forEach(id -> nodes.put(id, "127.0.0.1:" + id));
      return nodes;
    }

    @Override
    public Endpoints endpoints() {
      return Endpoints.parse(String.join(",", nodes().values()), "torture");
    }

    @Override
    public String prefix() {
      return "torture-";
    }

    @Override
    public Nemesis nemesis(Random random) {
      return _ -> {
        throw new UnsupportedOperationException();
      };
    }

    @Override
    public Observation observe() {
      return new Observation(
          new TreeSet<>(List.of("1", "2", "3")),
          answering.stream()
              .map(id ->
                  new NodeReport(
                      id,
                      NodeRole.FOLLOWER,
                      2,
                      "1",
                      7,
                      7,
                      7,
                      2,
                      false,
                      Set.of(),
                      NodeReport.Details.NONE))
              .toList());
    }

    @Override
    public boolean awaitAgreement(Duration atMost, BooleanSupplier over) {
      return false;
    }

    @Override
    public void onUnexpectedEnd(Consumer<String> listener) {
      if (!death.isEmpty()) {
        listener.accept(death);
      }
    }

    @Override
    public boolean ending() {
      return false;
    }

    @Override
    public Evidence keep() {
      return EVIDENCE;
    }

    @Override
    public void close() {}
  }

  @Test
  void silentNodesAreCountedAmongAllMembers() {
    expectSilent(0, "1", "2", "3", "4");
    expectSilent(1, "1", "2", "3");
  }

  private static void expectSilent(int count, String... answering) {
    assertThat(refusal(answering))
        .hasMessageEndingWith(", " + count + " of the nodes do not answer");
  }

  /// No fault has been injected yet, so the run has found no bug.
  @Test
  void clusterThatIsUnhealthyBeforeTheRunIsUnavailable() {
    assertThat(refusal("1", "2", "3").problem().code()).isEqualTo(ErrorCode.UNAVAILABLE);
  }

  @Test
  void nodeThatEndsBeforeTheFirstFaultBreaksAPromise() throws Exception {
    assertThat(run(new Disagreeing(List.of("1", "2"), "node 3 ended")))
        .isEqualTo(new TortureResult.Failed(1, "node 3 ended", EVIDENCE));
  }

  private static ClusterException refusal(String... answering) {
    return catchThrowableOfType(
        ClusterException.class, () -> run(new Disagreeing(List.of(answering), "")));
  }

  private static TortureResult run(Target target) throws InterruptedException {
    TorturePlan plan =
        new TorturePlan(
            OptionalInt.of(1), null, List.of(Fault.PARTITION), Workload.REGISTER, 1, 100);
    return new Torture(plan, target, new Recorder(new ResponseTimeline()), null).run();
  }
}
