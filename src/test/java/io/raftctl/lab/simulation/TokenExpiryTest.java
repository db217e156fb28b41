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
    world.pass(MINUTE_MICROS);
    assertThat(node.commands().node().access().all()).hasSize(1);

    world.pass(61 * MINUTE_MICROS);
    assertThat(node.commands().node().access().all()).isEmpty();
  }

  @Test
  void tokenIsRemovedOnlyAfterAWholeHourOfBeingExpired() {
    new TokenExpiry(node.commands(), () -> clockMillis, node).start();
    createToken(EXPIRY_MILLIS);

    clockMillis = EXPIRY_MILLIS + Duration.ofDays(2).toMillis();
    world.pass(10 * MINUTE_MICROS);
    clockMillis = 0;
    world.pass(MINUTE_MICROS);
    clockMillis = EXPIRY_MILLIS;
    world.pass(58 * MINUTE_MICROS);
    assertThat(node.commands().node().access().all()).hasSize(1);

    world.pass(4 * MINUTE_MICROS);
    assertThat(node.commands().node().access().all()).isEmpty();
  }

  private void createToken(long expiryMillis) {
    var token = new AccessToken("a".repeat(64), "", List.of("read"), "", expiryMillis);
    var _ = node.tokens().create(Caller.NODE, token);
  }
}
