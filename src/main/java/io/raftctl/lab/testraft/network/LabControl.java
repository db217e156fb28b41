package io.raftctl.lab.testraft.network;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.JsonData;
import io.raftctl.lab.testraft.judge.Finding;
import io.raftctl.lab.testraft.judge.Requirement;
import io.raftctl.lab.testraft.wire.Packet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/// The requests and reports of the adapter for MIT's lab. Other programs get none of them.
public final class LabControl {
  /// The results of `GetState`.
  public record State(long term, boolean isLeader) {}

  private final BiConsumer<String, JsonObject> send;
  private final Map<String, State> states = new TreeMap<>();
  private boolean wrapsSnapshots;
  private boolean hasPaused;

  LabControl(BiConsumer<String, JsonObject> send) {
    this.send = send;
  }

  public void askState(String node) {
    states.remove(node);
    send.accept(node, JsonData.of("type", "state"));
  }

  /// The answers to [#askState] so far.
  public Map<String, State> states() {
    return Collections.unmodifiableMap(states);
  }

  /// Delays the node's next send on `applyCh`. Its other goroutines go on.
  public void pauseNextApply(String node, long micros) {
    hasPaused = false;
    send.accept(node, JsonData.of("type", "pause_apply").and("millis", micros / 1_000));
  }

  /// Whether the last [#pauseNextApply] has taken effect.
  public boolean hasPaused() {
    return hasPaused;
  }

  /// Lets the node's new calls to a peer wait so much longer for their replies.
  public void extendCalls(String node, String peer, long micros) {
    send.accept(
        node,
        JsonData.of("type", "extend_calls")
            .and("node_ids", List.of(peer))
            .and("millis", micros / 1_000));
  }

  /// Whether a node has stored other bytes than it was given as its snapshot.
  public boolean wrapsSnapshots() {
    return wrapsSnapshots;
  }

  void take(String node, JsonObject report) {
    switch (report.getString("type", "")) {
      case "state" ->
          states.put(node, new State(report.getLong("term"), report.getBoolean("is_leader")));
      case "apply_paused" -> hasPaused = true;
      case "snapshot_loaded" -> wrapsSnapshots |= report.getBoolean("is_wrapped");
      case "contract_broken" ->
          throw new Finding(
              Requirement.LAB_CONTRACT,
              node,
              node + "'s " + Packet.longExcerpt(report.getString("text", "")));
      default -> {}
    }
  }
}
