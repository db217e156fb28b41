package io.raftctl.server.live;

import com.grack.nanojson.JsonArray;
import com.grack.nanojson.JsonObject;
import io.raftctl.api.Address;
import io.raftctl.node.events.EventMerge;
import io.raftctl.node.events.Obstacle;
import io.raftctl.raft.NodeId;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The events of all nodes of a cluster in one order of time, for one reader.
///
/// A thread for each node reads its events, and the thread of the reader passes them on. A reader
/// that takes no data stops the other threads, too. The nodes then leave events out, and count
/// them. So a reader costs a bounded amount of memory.
final class ClusterEvents {
  /// The pause between two checks whether all known events have been read.
  private static final long END_PAUSE_MILLIS = 50;

  /// Events of other nodes do not wait for a node that is late by more than this.
  private static final long LATE_MILLIS_MAX = 400;

  /// The same for the first answer of a node: four round trips of 500 ms, which are the cost of two
  /// requests over new connections, and some reserve. Older events of a node that answers later get
  /// the time of its answer.
  private static final long FIRST_MILLIS_MAX = 2500;

  private static final long RETRY_MILLIS = 500;

  /// The pause after a first failure. Perhaps only the connection has failed, not the node.
  private static final long FIRST_RETRY_MILLIS = 100;

  /// While this many events of a node wait for the merge, no more are read from it.
  private static final int WAITING_MAX = 2000;

  /// If a node answers late, only its events of this last period are read.
  private static final long MISSED_MICROS_MAX = 10_000_000;

  /// If a reader comes back within this time, a node that does not answer has not run meanwhile.
  private static final long SHORT_ABSENCE_MICROS = 2_000_000;

  /// A starting node accepts connections before it answers. It counts as paused only after so many
  /// requests without an answer, which take ten seconds.
  private static final int STARTING_SILENCES_MAX = 4;

  private final Supplier<? extends SortedMap<NodeId, Address>> nodes;
  private final BiFunction<NodeId, Address, EventSource> connect;
  private final BooleanSupplier isCutOff;
  private final LongSupplier clockMicros;
  private final EventRequest request;
  private final long startNanos = System.nanoTime();
  private final long startMicros;

  // Guarded by this.
  private final EventMerge merge;
  private final TreeMap<NodeId, Reading> readings = new TreeMap<>();
  private boolean closed;

  /// @param nodes returns the current nodes and their client ports; called repeatedly
  /// @param isCutOff whether this process cannot reach the others, so that it does not know whether
  ///   they run
  ClusterEvents(
      Supplier<? extends SortedMap<NodeId, Address>> nodes,
      BiFunction<NodeId, Address, EventSource> connect,
      BooleanSupplier isCutOff,
      LongSupplier clockMicros,
      EventRequest request) {
    this.nodes = nodes;
    this.connect = connect;
    this.isCutOff = isCutOff;
    this.clockMicros = clockMicros;
    long now = clockMicros.getAsLong();
    // The reader's last event may have a time in the future, if it came from a node whose clock was
    // ahead. Without this limit, the reader would get no events until then.
    this.request = request.after(Math.min(request.afterMicros(), now));
    this.startMicros = Math.max(now, this.request.afterMicros() + 1);
    this.merge = new EventMerge(this.request.afterMicros());
  }

  /// Takes the cut links that earlier events have reported.
  ///
  /// @param cut the nodes to which a node can send nothing, by the id of the sender
  synchronized void startWith(Map<String, JsonArray> cut) {
    merge.startWith(cut);
  }

  /// Passes the events on until the reader closes, or to the end of the known events if it does not
  /// follow.
  void pass(EventSink reader) throws IOException {
    try {
      boolean ended = false;
      while (!ended) {
        readNewNodes();
        Thread.sleep(request.follows() ? request.purpose().pauseMillis() : END_PAUSE_MILLIS);
        ended = !request.follows() && isRead();
        long upTo = ended ? Long.MAX_VALUE : mayWait() ? 0 : upToMicros();
        if (upTo > 0) {
          reader.take(take(upTo), Math.min(upTo, clockMicros.getAsLong()));
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      close();
    }
  }

  private synchronized void readNewNodes() {
    for (Map.Entry<NodeId, Address> node : nodes.get().entrySet()) {
      Reading known = readings.get(node.getKey());
      if (known == null || !known.address.equals(node.getValue())) {
        Reading reading = new Reading(node.getKey(), node.getValue());
        readings.put(reading.node, reading);
        Thread.ofPlatform().daemon().name("events of " + reading.node).start(reading::run);
      }
    }
  }

  /// The merge would date the old events of a late node by its answer. So a reader that does not
  /// follow waits for all nodes, as long as their events fit.
  private synchronized boolean mayWait() {
    return !request.follows()
        && readings.keySet().stream().allMatch(node -> merge.waiting(node.value()) <= WAITING_MAX);
  }

  private synchronized boolean isRead() {
    return readings.values().stream().allMatch(reading -> reading.ended);
  }

  /// The time up to which events have arrived from all nodes that answer in time.
  private synchronized long upToMicros() {
    return readings.values().stream()
        .filter(Reading::isAwaited)
        .mapToLong(reading -> reading.upToMicros)
        .min()
        .orElse(clockMicros.getAsLong());
  }

  private synchronized List<JsonObject> take(long upToMicros) {
    List<JsonObject> events = merge.take(upToMicros);
    notifyAll();
    return events;
  }

  private synchronized void close() {
    closed = true;
    notifyAll();
  }

  private enum Failure {
    /// Connections are accepted, but no request is answered.
    PAUSED("pauses"),
    /// Connections are refused.
    DOWN("crashes"),
    /// Anything else, such as lost packets or a wrong certificate. The node may run.
    UNREACHED(null),
    /// This process is cut off itself.
    UNKNOWN(null);

    /// The event of a node that has answered before; null if only its state is reported.
    final @Nullable String what;

    Failure(@Nullable String what) {
      this.what = what;
    }
  }

  /// Reads the events of one node. If the node does not answer, its failure is reported, and it is
  /// asked again.
  private final class Reading implements EventSink {
    final NodeId node;
    final Address address;
    final EventSource source;

    // Guarded by `ClusterEvents.this`.
    long upToMicros;
    long answeredNanos = startNanos;
    boolean hasAnswered;
    boolean ended;

    /// The last reported failure; null if the node has answered since.
    @Nullable Failure failure;

    /// The failures since the node last answered. Only the thread that reads the node uses this
    /// field.
    int failures;

    /// The last of these failures that were silences. The same thread uses this field.
    int silences;

    Reading(NodeId node, Address address) {
      this.node = node;
      this.address = address;
      this.source = connect.apply(node, address);
    }

    void run() {
      try {
        boolean again = true;
        while (again) {
          again = read();
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
      synchronized (ClusterEvents.this) {
        ended = true;
      }
    }

    /// @return whether to try again
    private boolean read() throws InterruptedException {
      try {
        source.pass(request.after(neededAfterMicros()), this);
        return false;
      } catch (SocketTimeoutException e) {
        return fails(Failure.PAUSED);
      } catch (IOException e) {
        return fails(e instanceof ConnectException ? Failure.DOWN : Failure.UNREACHED);
      }
    }

    private long neededAfterMicros() {
      synchronized (ClusterEvents.this) {
        if (hasAnswered) {
          return 0; // The source continues after its last event.
        }
        boolean isLate = System.nanoTime() - startNanos > FIRST_MILLIS_MAX * 1_000_000;
        return isLate
            ? clockMicros.getAsLong() - MISSED_MICROS_MAX
            : Math.max(0, request.afterMicros() - MISSED_MICROS_MAX);
      }
    }

    /// Whether events have to wait for those of this node.
    boolean isAwaited() {
      long silentNanos = System.nanoTime() - answeredNanos;
      return !ended && failure == null && silentNanos < silenceMillisMax() * 1_000_000;
    }

    private long silenceMillisMax() {
      return hasAnswered ? request.purpose().pauseMillis() + LATE_MILLIS_MAX : FIRST_MILLIS_MAX;
    }

    @Override
    public void begins() {
      synchronized (ClusterEvents.this) {
        hasAnswered = true;
        if (failure == Failure.PAUSED) {
          report("resumes", null);
        }
        failure = null;
        failures = 0;
        silences = 0;
        answeredNanos = System.nanoTime();
      }
    }

    @Override
    public void take(List<JsonObject> events, long upToMicros)
        throws IOException, InterruptedException {
      synchronized (ClusterEvents.this) {
        while (!isOver() && merge.waiting(node.value()) > WAITING_MAX) {
          ClusterEvents.this.wait();
        }
        if (isOver()) {
          throw new IOException("the reader has gone");
        }
        events.forEach(event -> merge.add(node.value(), event));
        this.upToMicros = upToMicros;
        answeredNanos = System.nanoTime();
      }
    }

    private boolean isOver() {
      return closed || readings.get(node) != this;
    }

    /// Reports a silent node as paused, and a node that fails twice in a row as down or
    /// unreachable. Then waits before the next attempt.
    ///
    /// @return whether to try again
    private boolean fails(Failure how) throws InterruptedException {
      failures++;
      silences = how == Failure.PAUSED ? silences + 1 : 0;
      boolean isFirst = failures == 1 && how != Failure.PAUSED;
      synchronized (ClusterEvents.this) {
        if (isOver()) {
          return false;
        }
        Failure shown = isCutOff.getAsBoolean() ? Failure.UNKNOWN : how;
        boolean mayBeStarting =
            shown == Failure.PAUSED && failure != null && silences < STARTING_SILENCES_MAX;
        if (!isFirst && shown != failure && !mayBeStarting) {
          report(hasAnswered ? shown.what : null, shown);
          failure = shown;
        }
      }
      Thread.sleep(isFirst ? FIRST_RETRY_MILLIS : RETRY_MILLIS);
      return isFirst || request.follows();
    }

    /// A node that has never answered was in this state before the reader came.
    ///
    /// @param what null if only the state is known
    /// @param how null if the node answers again
    private void report(@Nullable String what, @Nullable Failure how) {
      if (startMicros - request.afterMicros() > SHORT_ABSENCE_MICROS) {
        merge.noteLostEvents(node.value());
      }
      long atMicros = hasAnswered ? clockMicros.getAsLong() : startMicros;
      if (how == Failure.UNKNOWN) {
        merge.add(node.value(), EventMerge.unknown(node.value(), atMicros));
        return;
      }
      JsonObject event = new JsonObject();
      event.put("at", atMicros);
      event.put("node", node.value());
      if (what != null) {
        event.put("what", what);
      }
      JsonObject now = new JsonObject();
      now.put("up", how == null || how == Failure.PAUSED);
      now.put("paused", how == Failure.PAUSED);
      now.put("obstacle", how == Failure.UNREACHED ? Obstacle.NETWORK.word() : null);
      if (how == Failure.DOWN) {
        // A node cuts links inside its process, so its end heals them.
        now.put("cut", new JsonArray());
        now.put("ignored", new JsonArray());
      }
      event.put("now", now);
      merge.add(node.value(), event);
    }
  }
}
