package io.raftctl.cli.page;

import com.grack.nanojson.JsonArray;
import com.grack.nanojson.JsonObject;
import io.raftctl.api.Deadline;
import io.raftctl.lab.cluster.NodeProcess.State;
import io.raftctl.lab.page.ClusterPage;
import io.raftctl.server.live.EventSink;
import io.raftctl.server.live.KeptEvents;
import io.raftctl.server.live.LiveEvents;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The events of a running cluster, for a page: about 100,000 at most, which take 30 MB.
///
/// The newest 60,000 events are kept without a gap. Of earlier ones, only the rare ones are kept,
/// and the state of the nodes once a second. When these become too many, the oldest are dropped.
/// All events of one chosen period are kept.
public final class EventRecording implements EventSink, KeptEvents {
  private static final int EVENTS_MAX = 100_000;

  /// A reader gets about this many events at once, because they take much memory as objects.
  private static final int BATCH = 500;

  private final int eventsMax;

  /// At least this many of the newest events are kept without a gap.
  private final int newestMin;

  /// The limit of old events to keep. The oldest are dropped first, except in the chosen period.
  private final int earlierMax;

  // Guarded by this.
  private List<RecordedEvent> events = new ArrayList<>();

  /// The length of the first part of the list, from which events have been left out.
  private int thinned;

  private long wholeFromMicros;
  private long wholeToMicros;
  private final TreeMap<String, JsonObject> latest = new TreeMap<>();
  private long upToMicros;
  private @Nullable LiveEvents source;

  public EventRecording() {
    this(EVENTS_MAX);
  }

  EventRecording(int eventsMax) {
    this.eventsMax = eventsMax;
    this.newestMin = eventsMax * 6 / 10;
    this.earlierMax = eventsMax / 4;
  }

  /// Records the events of a cluster on a new thread. An interrupt ends the recording.
  public synchronized Thread start(LiveEvents cluster) {
    source = cluster;
    return Thread.ofVirtual()
        .name("recording")
        .start(() -> {
          try {
            cluster.record(this);
          } catch (IOException e) {
            throw new IllegalStateException("cannot read a recorded event", e);
          }
        });
  }

  @Override
  public synchronized void take(List<JsonObject> added, long upTo) throws IOException {
    for (JsonObject event : added) {
      events.add(RecordedEvent.of(event));
      ThinnedEvents.apply(event, latest);
    }
    upToMicros = upTo;
    if (events.size() > eventsMax) {
      thinOut();
    }
    notifyAll();
  }

  /// Adds an event that no node has sent, at its place in the order of time.
  public synchronized void add(JsonObject event) {
    RecordedEvent added = RecordedEvent.of(event);
    int place = events.size();
    while (place > 0 && events.get(place - 1).atMicros() > added.atMicros()) {
      place--;
    }
    events.add(place, added);
    thinned += place < thinned ? 1 : 0;
  }

  /// Keeps all events of this period that are not dropped yet. Events of the period that was chosen
  /// before may be left out from now on.
  public synchronized void keepWhole(long fromMicros, long toMicros) {
    wholeFromMicros = fromMicros;
    wholeToMicros = toMicros;
  }

  private boolean isKeptWhole(RecordedEvent event) {
    return wholeFromMicros <= event.atMicros() && event.atMicros() <= wholeToMicros;
  }

  private void thinOut() {
    ThinnedEvents left = new ThinnedEvents();
    int surplus = thinned - earlierMax;
    for (RecordedEvent event : events.subList(0, thinned)) {
      if (surplus > 0 && !isKeptWhole(event)) {
        left.drop(event);
        surplus--;
      } else {
        left.keep(event);
      }
    }
    int newest = Math.max(thinned, events.size() - newestMin);
    for (RecordedEvent event : events.subList(thinned, newest)) {
      if (isKeptWhole(event)) {
        left.keep(event);
      } else {
        left.keepIfRare(event);
      }
    }
    thinned = left.kept().size();
    events.subList(newest, events.size()).forEach(left::keep);
    events = left.kept();
  }

  /// Waits until all events before this call have arrived. The recording must have started.
  ///
  /// @param processes the present state of each node's process
  /// @return false if they have not arrived in time
  public synchronized boolean awaitNow(Map<String, State> processes, Duration atMost)
      throws InterruptedException {
    return await(Objects.requireNonNull(source).nowMicros(), processes, atMost);
  }

  /// Waits until all events up to a time have arrived.
  ///
  /// @param atMicros by the clock of the events
  /// @param processes the state of each node's process then. Events about the end, the pause and
  ///   the start of a process arrive late
  /// @return false if they have not arrived in time
  synchronized boolean await(long atMicros, Map<String, State> processes, Duration atMost)
      throws InterruptedException {
    Deadline deadline = Deadline.after(atMost);
    while (upToMicros < atMicros || !processes().entrySet().containsAll(processes.entrySet())) {
      if (deadline.isOver()) {
        return false;
      }
      wait(50);
    }
    return true;
  }

  /// The state of each node's process, according to the events.
  private Map<String, State> processes() {
    TreeMap<String, State> processes = new TreeMap<>();
    latest.forEach((node, state) -> processes.put(node, process(state)));
    return processes;
  }

  private static State process(JsonObject state) {
    if (!state.getBoolean("up")) {
      return State.DOWN;
    }
    return state.getBoolean("paused") ? State.PAUSED : State.RUNNING;
  }

  /// Whether a node has sent its log. Nodes send none to a client that may read only some keys.
  public synchronized boolean hasLogs() {
    return latest.values().stream().anyMatch(state -> state.has("log"));
  }

  /// Writes the events of the last period to a page. The times on the page count from the beginning
  /// of this period.
  ///
  /// @param last the maximum length of the period
  /// @return the length of the period; less than `last` if the recording is shorter
  public synchronized Duration writeTo(ClusterPage page, Duration last) throws IOException {
    long from = upToMicros - last.toNanos() / 1000;
    if (!events.isEmpty()) {
      from = Math.max(from, events.getFirst().atMicros());
    }
    writeTo(page, from);
    return Duration.ofNanos((upToMicros - from) * 1000);
  }

  /// Writes the events since a moment to a page. The page begins with the state of each node at
  /// that moment, and counts the time from it.
  public synchronized void writeTo(ClusterPage page, long fromMicros) throws IOException {
    for (RecordedEvent event : from(fromMicros)) {
      page.add(since(fromMicros, event.json()));
    }
  }

  @Override
  public long pass(long afterMicros, EventSink reader) throws IOException, InterruptedException {
    List<RecordedEvent> passed;
    long upTo;
    synchronized (this) {
      if (upToMicros <= afterMicros) {
        return afterMicros;
      }
      upTo = upToMicros;
      passed = from(afterMicros + 1);
    }
    List<JsonObject> batch = new ArrayList<>();
    long last = 0;
    for (RecordedEvent event : passed) {
      if (batch.size() >= BATCH && event.atMicros() > last) {
        reader.take(batch, last);
        batch = new ArrayList<>();
      }
      batch.add(event.json());
      last = event.atMicros();
    }
    reader.take(batch, upTo);
    return upTo;
  }

  @Override
  public synchronized Map<String, JsonArray> cutLinks() {
    TreeMap<String, JsonArray> cut = new TreeMap<>();
    latest.forEach((node, state) -> cut.put(node, state.getArray("cut", new JsonArray())));
    return cut;
  }

  /// The events since a moment, after the state of each node at that moment.
  private List<RecordedEvent> from(long fromMicros) {
    // `take` may append events older than those of `add`.
    events.sort(Comparator.comparingLong(RecordedEvent::atMicros));
    ThinnedEvents shown = new ThinnedEvents();
    int first = 0;
    while (first < events.size() && events.get(first).atMicros() < fromMicros) {
      shown.drop(events.get(first));
      first++;
    }
    shown.addChanges(fromMicros);
    shown.addEntries(fromMicros);
    events.subList(first, events.size()).forEach(shown::keep);
    return shown.kept();
  }

  private static JsonObject since(long startMicros, JsonObject event) {
    event.put("at", event.getLong("at") - startMicros);
    JsonObject now = event.getObject("now");
    if (now != null && now.getLong("due") > 0) {
      now.put("due", Math.max(1, now.getLong("due") - startMicros));
    }
    return event;
  }
}
