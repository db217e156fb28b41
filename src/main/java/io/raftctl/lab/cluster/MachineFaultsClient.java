package io.raftctl.lab.cluster;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.ClusterException;
import io.raftctl.api.ErrorCode;
import io.raftctl.lab.cluster.observed.NodeProbe;
import io.raftctl.security.ClientCredentials;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Injects faults into the disk and the clock of one node. A restart of the node ends them.
public final class MachineFaultsClient {
  /// Nodes refuse a longer jump of their clock.
  public static final Duration JUMP_MAX = Duration.ofDays(1);

  /// The number of times that each fault took effect since the node started.
  ///
  /// @param clockReadWrong how often the clock was read while its rate was wrong, plus the number
  ///   of jumps
  public record FaultEffects(
      long syncsFailed, long syncsSlowed, long writesRefused, long clockReadWrong) {}

  private final String id;
  private final String http;
  private final ClientCredentials credentials;

  /// @param id the id of the node
  /// @param http its port for operators
  public MachineFaultsClient(String id, String http, ClientCredentials credentials) {
    this.id = id;
    this.http = http;
    this.credentials = credentials;
  }

  public String id() {
    return id;
  }

  /// Makes every sync take this much longer.
  public void slowSync(Duration by) {
    ask("/disk?slowSyncMillis=" + by.toMillis());
  }

  /// Makes the disk refuse everything that needs more room.
  public void fillDisk() {
    ask("/disk?full=true");
  }

  /// Makes a sync fail, which ends the node.
  ///
  /// @param at the number of the sync from now on; 1 is the next one
  public void failSync(long at) {
    ask("/disk?failSyncAt=" + at);
  }

  /// Makes the clock jump ahead.
  ///
  /// @param by at most [#JUMP_MAX]
  public void jumpClock(Duration by) {
    ask("/clock?jumpMillis=" + by.toMillis());
  }

  /// Makes the clock run at a wrong rate.
  ///
  /// @param rate seconds of this clock in a real second
  public void driftClock(double rate) {
    ask("/clock?rate=" + rate);
  }

  /// Ends all faults of the disk and the clock. Returns false if the node does not answer; if it is
  /// down, its restart ends them.
  public boolean heal() {
    boolean healed = true;
    for (String route : new String[] {"/disk?heal=true", "/clock?heal=true"}) {
      try {
        operate(route);
      } catch (ClusterException e) {
        healed = false;
      }
    }
    return healed;
  }

  /// The error for nodes that have not answered [#heal()].
  public static ClusterException unhealed(List<String> ids) {
    return ClusterException.unavailable(
        "nodes " + String.join(" ", ids) + " may still have disk and clock faults",
        "restart them, or request /disk?heal=true and /clock?heal=true at their operator ports");
  }

  /// The effects so far, or nothing if the node does not answer.
  public Optional<FaultEffects> effects() {
    try {
      JsonObject disk = operate("/disk");
      JsonObject clock = operate("/clock");
      return Optional.of(
          new FaultEffects(
              disk.getLong("syncsFailed"),
              disk.getLong("syncsSlowed"),
              disk.getLong("writesRefused"),
              clock.getLong("readWrong")));
    } catch (ClusterException e) {
      return Optional.empty();
    }
  }

  /// The faults in force, in a few words; empty if there are none.
  public String faultsInForce() {
    JsonObject disk = ask("/disk");
    JsonObject clock = ask("/clock");
    List<String> words = new ArrayList<>();
    if (disk.getLong("slowSyncMillis") > 0) {
      words.add("syncs are slow");
    }
    if (disk.getLong("failSyncAt") > 0) {
      words.add("a later sync fails");
    }
    if (disk.getBoolean("full")) {
      words.add("the disk is full");
    }
    if (clock.getDouble("rate", 1) != 1) {
      words.add("the clock runs at a wrong speed");
    }
    return String.join(", ", words);
  }

  private JsonObject operate(String route) {
    return NodeProbe.far(credentials).at(http).operate(route);
  }

  private JsonObject ask(String route) {
    try {
      return operate(route);
    } catch (ClusterException e) {
      String request = "the request " + route + " to node " + id;
      throw e.is(ErrorCode.INDETERMINATE)
          ? ClusterException.indeterminate(
              request + " may have taken effect: " + e.getMessage(),
              "restart the node to end the faults of its disk and its clock")
          : e.after(request + " failed: ");
    }
  }
}
