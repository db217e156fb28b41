package io.raftctl.server.live;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.Deadline;
import io.raftctl.node.Node;
import io.raftctl.node.NodeStatus;
import io.raftctl.node.events.EntryStart;
import io.raftctl.node.events.Event;
import io.raftctl.node.events.EventJson;
import io.raftctl.node.events.NodeFeed;
import io.raftctl.raft.Entry;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.log.DamagedEntryException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/// The events of the node in this process.
public final class LocalEvents implements EventSource {
  /// The longest wait for a turn of the node's loop, which may be busy with a slow disk.
  private static final Duration TURN_TIME_MAX = Duration.ofSeconds(1);

  private static final int BATCH_MAX = 500;

  /// The longest expected time between an event and its arrival in the feed. The node's loop reads
  /// the clock before it adds the event.
  static final long ADDING_MICROS_MAX = 5000;

  /// This many entries fit on a wide screen.
  public static final int ENTRIES_MAX = 25;

  private final NodeId id;
  private final NodeFeed feed;
  private final Node node;
  private final BooleanSupplier cutOff;
  private final LongSupplier clockMicros;

  /// @param cutOff whether network packets to and from the other nodes are dropped now
  /// @param clockMicros the clock of the feed
  public LocalEvents(
      NodeId id, NodeFeed feed, Node node, BooleanSupplier cutOff, LongSupplier clockMicros) {
    this.id = id;
    this.feed = feed;
    this.node = node;
    this.cutOff = cutOff;
    this.clockMicros = clockMicros;
  }

  NodeId id() {
    return id;
  }

  BooleanSupplier cutOff() {
    return cutOff;
  }

  @Override
  public void pass(EventRequest request, EventSink sink) throws IOException, InterruptedException {
    NodeFeed.Reader reader = feed.open(request.purpose());
    Deadline deadline = Deadline.after(TURN_TIME_MAX);
    while (!reader.isCurrent() && !deadline.isOver()) {
      Thread.sleep(1);
    }
    EventJson format = new EventJson();
    sink.begins();
    long upTo = clockMicros.getAsLong() - ADDING_MICROS_MAX;
    List<Event> events = reader.next();
    events.removeIf(event -> event.atMicros() <= request.afterMicros());
    Event state = reader.state();
    NewestEntries newest = new NewestEntries();
    if (state != null) {
      newest.addTo(events, upTo);
      events.add(state);
    }
    pass(events, format, upTo, sink);
    while (request.follows()) {
      Thread.sleep(request.purpose().pauseMillis());
      upTo = clockMicros.getAsLong() - ADDING_MICROS_MAX;
      events = reader.next();
      newest.addTo(events, upTo);
      pass(events, format, upTo, sink);
    }
  }

  /// Reports the last committed entries to one reader, once for each term in which this node leads.
  /// The reader may lack their texts: a node without readers reports no entries, and the last
  /// events of a killed leader are lost.
  private final class NewestEntries {
    private long reportedTerm;

    void addTo(List<Event> events, long atMicros) {
      NodeStatus status = node.status();
      // A new leader does not know all committed entries until it has caught up.
      if (!status.leads() || status.term() == reportedTerm || !node.hasCaughtUp()) {
        return;
      }
      reportedTerm = status.term();
      long commitIndex = node.status().log().commitIndex();
      try {
        long first = Math.max(status.log().firstIndex(), commitIndex - ENTRIES_MAX + 1);
        for (Entry entry : node.committed(first)) {
          Event.Holds held = new Event.Holds(entry.id(), EntryStart.of(entry));
          events.add(new Event(atMicros, id, held, null));
        }
      } catch (DamagedEntryException e) {
        // The page shows these entries without their texts.
      }
    }
  }

  /// Passes many events on in parts, so that a reader of several nodes can merge them in little
  /// memory.
  private static void pass(List<Event> events, EventJson format, long upToMicros, EventSink sink)
      throws IOException, InterruptedException {
    List<JsonObject> batch = new ArrayList<>();
    for (Event event : events) {
      batch.add(format.of(event));
      if (batch.size() == BATCH_MAX) {
        sink.take(batch, event.atMicros());
        batch = new ArrayList<>();
      }
    }
    sink.take(batch, upToMicros);
  }
}
