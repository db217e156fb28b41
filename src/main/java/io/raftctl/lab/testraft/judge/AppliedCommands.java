package io.raftctl.lab.testraft.judge;

import io.raftctl.lab.testraft.wire.MessageMatcher;
import io.raftctl.lab.testraft.wire.Step;
import io.raftctl.lab.testraft.wire.Step.Applied;
import io.raftctl.lab.testraft.wire.Step.Snapshot;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Checks the commands and snapshots that the nodes report as applied (Figure 3, State Machine
/// Safety; §7).
final class AppliedCommands {
  /// The last index in a node's state machine, and the step that has put it there.
  private record Progress(long index, Step by) {}

  private final TreeMap<Long, Applied> firstByIndex = new TreeMap<>();
  private final TreeMap<String, Progress> progress = new TreeMap<>();

  /// The last snapshot that each node has taken or installed.
  private final TreeMap<String, Snapshot> snapshots = new TreeMap<>();

  /// The last snapshot that has reached each node from a peer.
  private final TreeMap<String, Step.Delivered> arrivals = new TreeMap<>();

  /// The kill of each node that has applied no command since.
  private final TreeMap<String, Step.Killed> kills = new TreeMap<>();

  void applied(Applied step) {
    Progress last = progress.put(step.node(), new Progress(step.index(), step));
    Step.Killed kill = kills.remove(step.node());
    // The first index is 1, or 0 if the node applies its dummy entry.
    if (last == null ? step.index() > 1 : step.index() != last.index + 1) {
      throw outOfOrder(step, last, kill);
    }
    Applied first = firstByIndex.computeIfAbsent(step.index(), _ -> step);
    if (!first.command().equals(step.command())) {
      String message =
          "%s applied another command at index %d than %s had"
              .formatted(step.node(), step.index(), first.node());
      throw new Finding(Requirement.SAME_COMMAND, step.node(), message).with(List.of(first, step));
    }
  }

  private Finding outOfOrder(Applied step, @Nullable Progress last, Step.@Nullable Killed kill) {
    String order = last == null ? "first" : "after index " + last.index;
    String message = "%s applied index %d %s".formatted(step.node(), step.index(), order);
    List<Step> proof = last == null ? List.of(step) : List.of(last.by, step);
    Snapshot saved = snapshots.get(step.node());
    if (kill != null && saved != null && (last == null || last.index < saved.index())) {
      String loss = "after a restart without its snapshot up to index " + saved.index() + ", ";
      return new Finding(Requirement.STORED_SNAPSHOT, step.node(), loss + message)
          .with(proof)
          .with(List.of(saved, kill));
    }
    return new Finding(Requirement.APPLY_ORDER, step.node(), message).with(proof);
  }

  void delivered(Step.Delivered step) {
    if (step.packet().is(MessageMatcher.SNAPSHOT)) {
      arrivals.put(step.packet().to(), step);
    }
  }

  void snapshot(Snapshot step) {
    switch (step.use()) {
      case TAKES -> snapshots.put(step.node(), step);
      case LOADS -> progress.put(step.node(), new Progress(step.index(), step));
      case INSTALLS -> installed(step);
    }
  }

  private void installed(Snapshot step) {
    List<Step> proof =
        Stream.<Step>concat(Stream.ofNullable(arrivals.get(step.node())), Stream.of(step)).toList();
    String act = step.node() + " installed a snapshot up to index " + step.index();
    if (step.dataIndex() != step.index()) {
      String data = step.dataIndex() < 0 ? "is empty or corrupt" : "ends at " + step.dataIndex();
      throw new Finding(Requirement.STORED_SNAPSHOT, step.node(), act + ", whose data " + data)
          .with(proof);
    }
    snapshots.put(step.node(), step);
    Progress last = progress.put(step.node(), new Progress(step.index(), step));
    if (last != null && last.index > step.index()) {
      String message = act + ", although it had applied index " + last.index;
      throw new Finding(Requirement.STALE_SNAPSHOT, step.node(), message)
          .with(List.of(last.by))
          .with(proof);
    }
  }

  /// A restarted node applies its log from the beginning, or from the snapshot that it loads.
  void killed(Step.Killed step) {
    progress.remove(step.node());
    kills.put(step.node(), step);
  }
}
