package io.raftctl.service.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.raft.NodeId;
import io.raftctl.testing.Await;
import io.raftctl.transport.Link;
import io.raftctl.transport.LinkFaults;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FaultControlTest {
  private static final NodeId ONE = new NodeId("1");
  private static final NodeId TWO = new NodeId("2");
  private static final Link OUT = new Link(ONE, TWO);
  private static final Link IN = new Link(TWO, ONE);
  private static final Duration SHORT = Duration.ofMillis(1);
  private static final Duration LONG = Duration.ofHours(1);

  private final LinkFaults faults = new LinkFaults(ONE);
  private final FaultControl control =
      new FaultControl(ONE, Set.of(ONE, TWO), true, faults, null, null);

  /// Waits for the end of a cut that lasts longer than the short faults before it.
  private void awaitShortFaults() {
    control.cutFor(IN, Duration.ofMillis(50));
    Await.until("the cut ends", () -> !faults.links().contains(IN));
  }

  @Test
  void linkStaysCutWhileAnyCutOfItLasts() {
    control.cutFor(OUT, LONG);
    control.cutFor(OUT, SHORT);
    control.change(null, true);
    control.cutFor(null, SHORT);
    awaitShortFaults();

    assertThat(faults.links()).containsExactly(OUT);
    assertThat(faults.blocked()).isTrue();
  }

  @Test
  void endOfABlockLeavesSingleCuts() {
    control.change(OUT, true);
    control.cutFor(null, SHORT);
    Await.until("the block ends", () -> !faults.blocked());

    assertThat(faults.links()).containsExactly(OUT);
  }

  @Test
  void healedCutDoesNotProlongALaterOne() {
    control.cutFor(OUT, LONG);
    control.change(null, false);
    control.cutFor(OUT, SHORT);

    Await.until("the later cut ends", () -> faults.links().isEmpty());
  }

  @Test
  void earlierDelayReturnsAfterATimedOne() {
    control.delay(Duration.ofMillis(100), null);
    control.delay(Duration.ofMillis(500), SHORT);
    Await.until("the first delay returns", () -> faults.delay().toMillis() == 100);

    control.delay(Duration.ofMillis(500), SHORT);
    control.delay(Duration.ZERO, null);
    awaitShortFaults();
    assertThat(faults.delay()).isZero();
  }
}
