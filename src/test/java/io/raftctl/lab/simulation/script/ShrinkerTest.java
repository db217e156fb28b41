package io.raftctl.lab.simulation.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.lab.simulation.config.WorldConfig;
import io.raftctl.lab.simulation.script.Script.Moment;
import io.raftctl.raft.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ShrinkerTest {
  @Test
  void scriptThatOnlyEndsSoonerIsReported() {
    List<Moment> moments =
        List.of(new Moment(1_000_000, List.of(new Action.Kill(new NodeId("1")))));
    Script failing = new Script(7, WorldConfig.CALM, moments, 5_000_000, true);
    List<Script> reported = new ArrayList<>();
    Shrinker.Trial needsAll =
        script ->
            script.moments().equals(moments) && script.world().equals(failing.world())
                ? script
                : null;

    Script left = new Shrinker(needsAll, reported::add, () -> false, 100).shrink(failing);

    assertThat(left.endMicros()).isEqualTo(1_000_000);
    assertThat(reported).containsExactly(left);
  }
}
