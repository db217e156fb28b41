package io.raftctl.lab.torture.nemesis;

import io.raftctl.api.ClusterException;
import io.raftctl.api.ErrorCode;
import io.raftctl.client.ClusterClient;
import io.raftctl.client.Endpoints;
import io.raftctl.lab.cluster.MachineFaultsClient;
import io.raftctl.lab.cluster.MachineFaultsClient.FaultEffects;
import io.raftctl.lab.cluster.process.Polling;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;

/// Injects disk and clock faults into nodes that keep running.
public final class MachineNemesis {
  private static final int SLOW_MILLIS_MIN = 50;
  private static final int SLOW_MILLIS_MAX = 1000;
  private static final int JUMP_MILLIS_MAX = 60_000;

  /// How long a node is asked to end its faults if it does not answer.
  private static final Duration HEAL_TIME = Duration.ofSeconds(20);

  /// In a temporary cluster, this many writes make a snapshot due, which needs disk space.
  private static final int FILLERS = 8;

  private static final String FILLER = "x".repeat(64 << 10);

  private final Function<String, MachineFaultsClient> machines;
  private final Endpoints endpoints;
  private final String prefix;
  private final TargetNodes targets;
  private final Gate gate;
  private final Random random;

  /// @param machines the clients for machine faults, by node id
  /// @param prefix of the key for the writes that fill the disk
  public MachineNemesis(
      Function<String, MachineFaultsClient> machines,
      Endpoints endpoints,
      String prefix,
      TargetNodes targets,
      Gate gate,
      Random random) {
    this.machines = machines;
    this.endpoints = endpoints;
    this.prefix = prefix;
    this.targets = targets;
    this.gate = gate;
    this.random = random;
  }

  Injection slow() throws InterruptedException {
    List<MachineFaultsClient> those = minority();
    Duration by = Duration.ofMillis(random.nextInt(SLOW_MILLIS_MIN, SLOW_MILLIS_MAX));
    LongSupplier slowed = inject(those, it -> it.slowSync(by), FaultEffects::syncsSlowed);
    return end(those, "slowed syncs of %s by %d ms".formatted(names(those), by.toMillis()), slowed);
  }

  Injection full() throws InterruptedException {
    List<MachineFaultsClient> those = minority();
    LongSupplier refused =
        inject(those, MachineFaultsClient::fillDisk, FaultEffects::writesRefused);
    ClusterClient client = new ClusterClient(endpoints, Duration.ofSeconds(5));
    for (int i = 0; i < FILLERS; i++) {
      var _ = client.submit("put " + prefix + "filler " + FILLER); // May fail.
    }
    return end(those, "filled the disk of " + names(those), refused);
  }

  Injection clock() throws InterruptedException {
    List<MachineFaultsClient> those = minority();
    if (random.nextBoolean()) {
      Duration by = Duration.ofMillis(1 + random.nextInt(JUMP_MILLIS_MAX));
      String action = "moved the clock of %s ahead by %d ms".formatted(names(those), by.toMillis());
      return end(those, action, inject(those, it -> jump(it, by), FaultEffects::clockReadWrong));
    }
    double rate =
        random.nextBoolean() ? 0.25 + random.nextInt(50) / 100.0 : 1.5 + random.nextInt(30) / 10.0;
    String action = "ran the clock of %s at %.2f times its speed".formatted(names(those), rate);
    return end(
        those, action, inject(those, it -> it.driftClock(rate), FaultEffects::clockReadWrong));
  }

  /// If the clock may have jumped, the request has succeeded: another one could make it jump again.
  private static void jump(MachineFaultsClient machine, Duration by) {
    try {
      machine.jumpClock(by);
    } catch (ClusterException e) {
      if (!e.is(ErrorCode.INDETERMINATE)) {
        throw e;
      }
    }
  }

  private List<MachineFaultsClient> minority() {
    return targets.minority().stream().map(machines).toList();
  }

  private static String names(List<MachineFaultsClient> machines) {
    return TargetNodes.names(machines.stream().map(MachineFaultsClient::id).toList());
  }

  /// Waits for the duration of a fault, and then ends all faults of the nodes. A node may be too
  /// busy to answer at once, and its faults must not last into the next round.
  private Injection end(List<MachineFaultsClient> machines, String action, LongSupplier effects)
      throws InterruptedException {
    targets.waitRandomTime();
    List<MachineFaultsClient> left = new ArrayList<>(machines);
    if (!Polling.until(
        HEAL_TIME,
        () -> {
          left.removeIf(MachineFaultsClient::heal);
          return left.isEmpty();
        })) {
      throw MachineFaultsClient.unhealed(left.stream().map(MachineFaultsClient::id).toList());
    }
    return new Injection(action, effects.getAsLong());
  }

  /// Starts a fault, and returns a counter of its effects. A node that does not answer now or later
  /// counts as 0.
  private LongSupplier inject(
      List<MachineFaultsClient> machines,
      Consumer<MachineFaultsClient> injector,
      ToLongFunction<FaultEffects> what) {
    Map<MachineFaultsClient, Long> before = new LinkedHashMap<>();
    for (MachineFaultsClient machine : machines) {
      machine.effects().ifPresent(now -> before.put(machine, what.applyAsLong(now)));
    }
    for (MachineFaultsClient machine : machines) {
      gate.pass(() -> Repeater.USUAL.send(() -> injector.accept(machine)));
    }
    return () -> {
      long effects = 0;
      for (var known : before.entrySet()) {
        long now = known.getKey().effects().map(what::applyAsLong).orElse(0L);
        effects += Math.max(0, now - known.getValue());
      }
      return effects;
    };
  }
}
