package io.raftctl.server.live;

import com.grack.nanojson.JsonArray;
import io.raftctl.api.Address;
import io.raftctl.api.ErrorCode;
import io.raftctl.node.events.Purpose;
import io.raftctl.raft.NodeId;
import io.raftctl.security.ClientCredentials;
import io.raftctl.server.http.RouteResponse.Stream;
import io.raftctl.service.RequestException;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Opens streams of events for readers. Any thread may use it.
public final class LiveEvents {
  private static final int READERS_MAX = 32;

  private final Supplier<? extends SortedMap<NodeId, Address>> nodes;
  private final ClientCredentials credentials;
  private final @Nullable LocalEvents own;
  private final LongSupplier clockMicros;
  private final KeptEvents kept;
  private final AtomicInteger readers = new AtomicInteger();

  /// The events of a cluster, for a process that is not one of its nodes.
  ///
  /// @param nodes returns the current nodes and their client ports; called repeatedly
  public LiveEvents(
      Supplier<? extends SortedMap<NodeId, Address>> nodes, ClientCredentials credentials) {
    this(nodes, credentials, null, new EventClock());
  }

  /// @param own the events of the node in this process, or null
  /// @param clockMicros the clock of these events
  public LiveEvents(
      Supplier<? extends SortedMap<NodeId, Address>> nodes,
      ClientCredentials credentials,
      @Nullable LocalEvents own,
      LongSupplier clockMicros) {
    this(nodes, credentials, own, clockMicros, (afterMicros, _) -> afterMicros);
  }

  private LiveEvents(
      Supplier<? extends SortedMap<NodeId, Address>> nodes,
      ClientCredentials credentials,
      @Nullable LocalEvents own,
      LongSupplier clockMicros,
      KeptEvents kept) {
    this.nodes = nodes;
    this.credentials = credentials;
    this.own = own;
    this.clockMicros = clockMicros;
    this.kept = kept;
  }

  /// The same events, but each reader first gets those that a recording has kept.
  ///
  /// @param recording has got its events from [#record] of this object
  public LiveEvents after(KeptEvents recording) {
    return new LiveEvents(nodes, credentials, own, clockMicros, recording);
  }

  /// The present time by the clock of these events. It differs from the wall clock if that was set,
  /// or if the machine was suspended.
  public long nowMicros() {
    return clockMicros.getAsLong();
  }

  /// The events of all nodes: first the kept ones and the state of each node, then new ones.
  ///
  /// @param onBehalfOf the headers that name the reader's user. Each node checks that user itself,
  ///   because this one may not know that Auth is on
  public Stream cluster(EventRequest request, Map<String, String> onBehalfOf) {
    return limited(target -> {
      EventSink reader = writer(target);
      EventRequest later = request.after(kept.pass(request.afterMicros(), reader));
      cluster(later, onBehalfOf, kept.cutLinks(), reader);
    });
  }

  /// Passes the events of all nodes to a recording in this process, until the calling thread is
  /// interrupted.
  public void record(EventSink recording) throws IOException {
    cluster(new EventRequest(0, true, Purpose.RECORD), Map.of(), Map.of(), recording);
  }

  /// @param cut as in [KeptEvents#cutLinks()]
  private void cluster(
      EventRequest request,
      Map<String, String> onBehalfOf,
      Map<String, JsonArray> cut,
      EventSink reader)
      throws IOException {
    BooleanSupplier cutOff = own == null ? () -> false : own.cutOff();
    ClusterEvents events =
        new ClusterEvents(
            nodes, (node, at) -> connect(node, at, onBehalfOf), cutOff, clockMicros, request);
    events.startWith(cut);
    events.pass(reader);
  }

  private EventSource connect(NodeId node, Address address, Map<String, String> headers) {
    return own != null && node.equals(own.id())
        ? own
        : new RemoteEvents(node.value(), address, credentials, headers, clockMicros);
  }

  /// The events of the node in this process alone.
  public Stream node(NodeId node, EventRequest request) {
    LocalEvents events = own;
    if (events == null || !node.equals(events.id())) {
      throw new RequestException(
          ErrorCode.INVALID,
          "this is not node " + node,
          "ask node " + node + " itself, or leave out 'node'");
    }
    return limited(target -> {
      target.write(EventText.clock(clockMicros.getAsLong()));
      events.pass(request, writer(target));
    });
  }

  private static EventSink writer(OutputStream target) {
    return (events, upToMicros) -> target.write(EventText.of(events, upToMicros));
  }

  /// `READERS_MAX` limits the streams that have not ended.
  private Stream limited(Stream events) {
    if (readers.getAndUpdate(count -> Math.min(count + 1, READERS_MAX)) == READERS_MAX) {
      throw new RequestException(
          ErrorCode.UNAVAILABLE,
          "%d readers already follow the events here".formatted(READERS_MAX),
          "close a page, or ask another node");
    }
    return new Stream() {
      @Override
      public void writeTo(OutputStream target) throws IOException, InterruptedException {
        try {
          events.writeTo(target);
        } finally {
          close();
        }
      }

      @Override
      public void close() {
        readers.decrementAndGet();
      }
    };
  }
}
