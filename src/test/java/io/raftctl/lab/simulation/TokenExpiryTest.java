package io.raftctl.lab.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.lab.simulation.config.DiskConfig;
import io.raftctl.lab.simulation.config.FaultConfig;
import io.raftctl.lab.simulation.config.LinkConfig;
import io.raftctl.lab.simulation.config.NodeConfig;
import io.raftctl.lab.simulation.config.WorldConfig;
import io.raftctl.lab.simulation.observers.RunObservers;
import io.raftctl.lab.simulation.world.InjectedBug;
import io.raftctl.lab.simulation.world.SimulatedServices;
import io.raftctl.raft.NodeId;
import io.raftctl.service.Caller;
import io.raftctl.service.admin.TokenExpiry;
import io.raftctl.statemachine.access.AccessToken;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TokenExpiryTest {
  private static final long MINUTE_MICROS = 60_000_000;

  /// The node's own wall clock never gets there, so only the clock of this test ends the token.
  private static final long EXPIRY_MILLIS = Duration.ofDays(365 * 1_000).toMillis();

  private long clockMillis;
  private ScriptedWorld world;
  private SimulatedServices node;

  @BeforeEach
  void startNode() {
    var config =
        new WorldConfig(
            1,
            0,
            LinkConfig.CALM,
            DiskConfig.CALM,
            NodeConfig.CALM,
            EnumSet.noneOf(FaultConfig.class));
    world = new ScriptedWorld(1, config, RunObservers.none(), InjectedBug.NONE);
    world.begin();
    world.pass(MINUTE_MICROS);
    node = world.cluster().runs().findFirst().orElseThrow().services();
  }

  /// Real and simulated nodes start their work with the same class, `AssembledServices`.
  @Test
  void nodeRemovesAnExpiredTokenByItself() {
    createToken(1);
    passMinutes(1);
    assertThat(node.commands().node().access().all()).hasSize(1);

    passMinutes(61);
    assertThat(node.commands().node().access().all()).isEmpty();
  }

  @Test
  void tokenIsRemovedOnlyAfterAWholeHourOfBeingExpired() {
    new TokenExpiry(node.commands(), () -> clockMillis, node).start();
    createToken(EXPIRY_MILLIS);

    clockMillis = EXPIRY_MILLIS + Duration.ofDays(2).toMillis();
    passMinutes(10);
    clockMillis = 0;
    passMinutes(1);
    clockMillis = EXPIRY_MILLIS;
    passMinutes(58);
    assertThat(node.commands().node().access().all()).hasSize(1);

    passMinutes(4);
    assertThat(node.commands().node().access().all()).isEmpty();
  }

  /// The node runs for ten seconds of each minute, which is enough for two checks. It is paused for
  /// the rest, because each of its ticks takes time to simulate.
  private void passMinutes(int minutes) {
    NodeId id = world.begun().getFirst();
    for (int minute = 0; minute < minutes; minute++) {
      world.pass(MINUTE_MICROS / 6);
      assertThat(world.pause(id)).isTrue();
      world.pass(5 * MINUTE_MICROS / 6);
      assertThat(world.resume(id)).isTrue();
    }
  }

  private void createToken(long expiryMillis) {
    var token = new AccessToken("a".repeat(64), "", List.of("read"), "", expiryMillis);
    var _ = node.tokens().create(Caller.NODE, token);
  }
}
