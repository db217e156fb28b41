package io.raftctl.cli.torture;

import io.raftctl.api.Address;
import io.raftctl.api.JsonData;
import io.raftctl.cli.page.EventRecording;
import io.raftctl.lab.linearizability.History;
import io.raftctl.lab.page.ClusterPage;
import io.raftctl.lab.torture.Round;
import io.raftctl.lab.torture.Target;
import io.raftctl.lab.torture.TorturePlan;
import io.raftctl.lab.torture.TortureResult;
import io.raftctl.lab.torture.chart.ResponseTimeline;
import io.raftctl.lab.torture.chart.Span;
import io.raftctl.lab.torture.workload.Recorder;
import io.raftctl.raft.NodeId;
import io.raftctl.server.live.LiveEvents;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Records the events of the nodes during a run, for its report.
final class RunRecording implements AutoCloseable {
  /// The longest wait for events that have happened but have not arrived here yet.
  private static final Duration LAST_EVENTS_MAX = Duration.ofSeconds(3);

  /// All events around the longest wait for an acknowledgement are kept. The period begins this
  /// long before the wait.
  private static final long BEFORE_WAIT_MICROS = 3_000_000;

  private static final long AROUND_WAIT_MICROS_MAX = 30_000_000;

  private final EventRecording recording = new EventRecording();
  private final ResponseTimeline timeline = new ResponseTimeline();
  private final Thread thread;
  private final Recorder recorder;
  private final long startMicros;
  private final List<History.FaultPeriod> faults = new ArrayList<>();
  private Duration longestWait = Duration.ZERO;

  /// Returns once the states of the nodes are known, or after [#LAST_EVENTS_MAX].
  RunRecording(Target target) throws InterruptedException {
    LiveEvents events = new LiveEvents(() -> addresses(target), target.endpoints().credentials());
    this.thread = recording.start(events);
    recording.awaitNow(Map.of(), LAST_EVENTS_MAX);
    this.recorder = new Recorder(timeline);
    this.startMicros = events.nowMicros();
  }

  /// The recorder of the run, whose times the page shows.
  Recorder recorder() {
    return recorder;
  }

  private static SortedMap<NodeId, Address> addresses(Target target) {
    SortedMap<NodeId, Address> addresses = new TreeMap<>();
    target.nodes().forEach((id, address) -> addresses.put(new NodeId(id), Address.parse(address)));
    return addresses;
  }

  /// Adds the faults of a round.
  void add(List<History.FaultPeriod> added) {
    for (History.FaultPeriod fault : added) {
      faults.add(fault);
      say(fault.begin(), "Fault: " + fault.what());
      say(fault.end(), "End of the fault: " + fault.what());
    }
  }

  private void say(long atNanos, String text) {
    recording.add(
        JsonData.of("at", startMicros + atNanos / 1000).and("what", "says").and("text", text));
  }

  /// Keeps the events around the longest wait for an acknowledgement, however long the run is.
  void ended(Round round) {
    Span wait = round.gap();
    if (wait.length().compareTo(longestWait) > 0) {
      longestWait = wait.length();
      long from = startMicros + wait.begin() / 1000 - BEFORE_WAIT_MICROS;
      recording.keepWhole(from, from + AROUND_WAIT_MICROS_MAX);
    }
  }

  /// The page of the run. It has no events if the nodes have refused to send them.
  String html(TorturePlan plan, List<Round> rounds, TortureResult result, long endNanos)
      throws IOException, InterruptedException {
    recording.awaitNow(Map.of(), LAST_EVENTS_MAX);
    ClusterPage page = new ClusterPage();
    if (recording.hasLogs()) {
      recording.writeTo(page, startMicros);
    }
    return new TorturePage(plan, rounds, faults, timeline, result, endNanos).html(page);
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
