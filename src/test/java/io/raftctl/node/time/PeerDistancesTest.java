package io.raftctl.node.time;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.raft.Input;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.RaftConfig;
import io.raftctl.raft.members.FormatVersion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class PeerDistancesTest {
  private static final NodeId ONE = new NodeId("1");
  private static final NodeId TWO = new NodeId("2");

  private final List<String> log = new ArrayList<>();
  private final List<Input> inputs = new ArrayList<>();
  private final PeerDistances distances =
      new PeerDistances(
          new RaftConfig(
              ONE,
              1,
              List.of(ONE, TWO),
              20,
              5,
              RaftConfig.Features.DEFAULT,
              RaftConfig.Limits.DEFAULT,
              FormatVersion.NEWEST,
              null,
              false),
          Duration.ofMillis(15),
          log::add);

  private static SortedMap<NodeId, Duration> roundTrip(long millis) {
    return new TreeMap<>(Map.of(TWO, Duration.ofMillis(millis)));
  }

  @Test
  void changedDistancesAreReportedInThousandthsOfATick() {
    SortedMap<NodeId, Duration> measured = roundTrip(45);
    distances.merge(measured, 0, inputs);
    distances.merge(measured, 0, inputs);
    assertThat(inputs).containsExactly(new Input.RoundTrips(new TreeMap<>(Map.of(TWO, 3_000L))));
  }

  private void measure(long second, long millis) {
    distances.merge(roundTrip(millis), second * 1_000_000_000, inputs);
  }

  @Test
  void roundTripWithinTheLimitGivesNoWarning() {
    measure(1, 400);
    measure(20, 401);
    assertThat(log).isEmpty();
  }

  @Test
  void distantPeerIsReportedOnceWithAdvice() {
    measure(1, 612);
    measure(9, 613);
    assertThat(log).isEmpty();
    measure(11, 614);
    measure(12, 612);
    assertThat(log)
        .containsExactly(
            "a round trip to node 2 takes 614 ms, and an election timeout of 300 ms suits up to"
                + " 500 ms: start every node with --election-timeout 700ms, or no leader may last");
  }

  @Test
  void singleSlowAnswerIsNoDistance() {
    measure(1, 612);
    measure(2, 40);
    measure(12, 612);
    assertThat(log).isEmpty();
  }
}
