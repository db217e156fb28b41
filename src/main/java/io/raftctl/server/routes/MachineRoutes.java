package io.raftctl.server.routes;

import io.raftctl.api.JsonData;
import io.raftctl.server.http.RouteRequest;
import io.raftctl.server.http.RouteResponse;
import io.raftctl.service.RequestException;
import io.raftctl.service.admin.FaultControl;
import io.raftctl.service.fault.DiskFaults;
import io.raftctl.service.fault.ShiftedClock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The routes `/disk` and `/clock` of the operators' port (docs/reference/http.md). They inject
/// faults into this node's disk and clock, and answer with the faults that are then in force.
public final class MachineRoutes {
  private static final List<String> DISK = List.of("failSyncAt", "slowSyncMillis", "full", "heal");
  private static final List<String> CLOCK = List.of("jumpMillis", "rate", "heal");
  private static final long SYNCS_MAX = 1_000_000_000;
  private static final Duration SLOW_MAX = Duration.ofMinutes(1);
  private static final Duration JUMP_MAX = Duration.ofDays(1);
  private static final double RATE_MIN = 0.1;
  private static final double RATE_MAX = 10;

  private final FaultControl faults;

  public MachineRoutes(FaultControl faults) {
    this.faults = faults;
  }

  /// All parameters are read before the first change, so that a wrong parameter changes nothing.
  public RouteResponse disk(RouteRequest request) {
    DiskFaults disk = faults.machine().disk();
    request.requireParameters(DISK);
    Long failSyncAt = request.number("failSyncAt", 0, SYNCS_MAX);
    Long slowSyncMillis = request.number("slowSyncMillis", 0, SLOW_MAX.toMillis());
    Boolean full = request.flag("full");
    boolean heal = Boolean.TRUE.equals(request.flag("heal"));
    if (heal) {
      disk.heal();
    }
    if (failSyncAt != null) {
      disk.failSync(failSyncAt);
    }
    if (slowSyncMillis != null) {
      disk.slowSync(Duration.ofMillis(slowSyncMillis));
    }
    if (full != null) {
      disk.full(full);
    }
    DiskFaults.State state = disk.state();
    return RouteResponse.ok(
        JsonData.of("failSyncAt", state.failSyncAt())
            .and("slowSyncMillis", state.slowSyncMillis())
            .and("full", state.full())
            .and("syncsFailed", state.syncsFailed())
            .and("syncsSlowed", state.syncsSlowed())
            .and("writesRefused", state.writesRefused()));
  }

  public RouteResponse clock(RouteRequest request) {
    ShiftedClock clock = faults.machine().clock();
    request.requireParameters(CLOCK);
    Long jumpMillis = request.number("jumpMillis", 0, JUMP_MAX.toMillis());
    Double rate = rate(request.query());
    boolean heal = Boolean.TRUE.equals(request.flag("heal"));
    if (heal) {
      clock.rate(1);
    }
    if (rate != null) {
      clock.rate(rate);
    }
    if (jumpMillis != null) {
      clock.jump(Duration.ofMillis(jumpMillis));
    }
    ShiftedClock.State state = clock.state();
    return RouteResponse.ok(
        JsonData.of("rate", state.rate())
            .and("aheadMillis", state.aheadMillis())
            .and("readWrong", state.readWrong()));
  }

  private static @Nullable Double rate(Map<String, String> query) {
    String text = query.get("rate");
    if (text == null) {
      return null;
    }
    try {
      double rate = Double.parseDouble(text);
      if (rate >= RATE_MIN && rate <= RATE_MAX) {
        return rate;
      }
    } catch (NumberFormatException e) {
      // The message below reports it.
    }
    throw RequestException.invalid("'rate' must be a number from " + RATE_MIN + " to " + RATE_MAX);
  }
}
