package io.raftctl.server.routes;

import io.raftctl.api.Viewer;
import io.raftctl.node.events.Purpose;
import io.raftctl.raft.NodeId;
import io.raftctl.server.http.RouteRequest;
import io.raftctl.server.http.RouteResponse;
import io.raftctl.server.live.EventRequest;
import io.raftctl.server.live.LiveEvents;
import io.raftctl.service.RequestException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.function.Function;

/// The page that shows the cluster at work, and the events for it.
public final class LivePage {
  private final Function<Viewer, String> html;
  private final LiveEvents events;

  public LivePage(Function<Viewer, String> html, LiveEvents events) {
    this.html = html;
    this.events = events;
  }

  /// Answers `GET /`.
  public RouteResponse page(Viewer viewer) {
    return new RouteResponse(
        200, RouteResponse.HTML, html.apply(viewer).getBytes(StandardCharsets.UTF_8));
  }

  /// Answers `GET /v1/events`. A browser that lost the connection names the last event that it has.
  ///
  /// @param onBehalfOf the headers that name the reader's user to other nodes
  public RouteResponse events(RouteRequest request, Map<String, String> onBehalfOf) {
    Map<String, String> query = request.query();
    String node = query.get("node");
    if (node != null && !NodeId.isLegal(node)) {
      throw RequestException.invalid("'" + node + "' is not the id of a node");
    }
    // A browser that reconnects by itself repeats the URL, so only the header is up to date.
    String header = request.headers().getOrDefault("Last-Event-ID", "");
    String last = header.isEmpty() ? query.getOrDefault("after", "") : header;
    if (!last.matches("[0-9]{0,18}")) {
      String name = header.isEmpty() ? "after" : "Last-Event-ID";
      throw RequestException.invalid("'" + name + "' must be the id of an event");
    }
    long after = last.isEmpty() ? 0 : Long.parseLong(last);
    EventRequest wanted =
        new EventRequest(
            after,
            !Boolean.FALSE.equals(request.flag("follow")),
            Boolean.TRUE.equals(request.flag("record")) ? Purpose.RECORD : Purpose.VIEW);
    RouteResponse.Stream stream =
        node == null ? events.cluster(wanted, onBehalfOf) : events.node(new NodeId(node), wanted);
    return RouteResponse.streamed(200, "text/event-stream", stream);
  }
}
