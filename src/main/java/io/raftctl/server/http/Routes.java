package io.raftctl.server.http;

import io.raftctl.api.CommandSize;
import io.raftctl.service.RequestException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Answers the HTTP requests of a port.
public interface Routes {
  /// Answers a request, now or later. The thread that serves all connections calls it, so it must
  /// not block.
  ///
  /// @param done takes the answer exactly once, on any thread
  void handle(RouteRequest request, Consumer<RouteResponse> done);

  /// The refusal of a request whose body has not been read; null if the body is wanted.
  default @Nullable RouteResponse refuseHead(RouteRequest head) {
    return null;
  }

  /// The largest command that a request may carry.
  default int commandBytesMax() {
    return CommandSize.DEFAULT_BYTES_MAX;
  }

  /// The answer to a request whose body is refused.
  default RouteResponse refusal(RouteRequest head, RequestException reason) {
    return refusal(reason);
  }

  /// The answer to a request that was not read completely.
  default RouteResponse refusal(RequestException reason) {
    return HttpProblems.json(reason);
  }
}
