package io.raftctl.server.routes;

import io.raftctl.api.SingleRequest;
import io.raftctl.server.http.RouteRequest;
import io.raftctl.server.http.RouteResponse;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/// The JSON answer to a request that may take the node long.
///
/// A client cannot tell a silent busy node from a dead one. If the client asks for it, the response
/// therefore begins with blanks after a moment. JSON allows them before an object, and more of them
/// follow until the object is ready. By then the status 200 has been sent, so only the object tells
/// an error from a reply. Other clients may look at the status only, and get nothing before it is
/// known.
final class SlowAnswer implements Consumer<RouteResponse> {
  /// Well below the time after which clients ask another node.
  private static final long SILENCE_MILLIS_MAX = 500;

  private final boolean mayBeginEarly;
  private final Consumer<RouteResponse> done;
  private final CompletableFuture<RouteResponse> answer = new CompletableFuture<>();
  private final AtomicBoolean begun = new AtomicBoolean();

  SlowAnswer(RouteRequest request, Consumer<RouteResponse> done) {
    String preferences = request.headers().getOrDefault("Prefer", "");
    this.mayBeginEarly = List.of(preferences.split("[ ,]+")).contains(SingleRequest.PREFER_BLANKS);
    this.done = done;
  }

  /// The node has begun to work on the answer, which is not ready yet.
  void delayed() {
    if (mayBeginEarly) {
      var _ =
          answer
              .thenApply(_ -> false)
              .completeOnTimeout(true, SILENCE_MILLIS_MAX, TimeUnit.MILLISECONDS)
              .thenAccept(this::beginIfLate);
    }
  }

  private void beginIfLate(boolean isLate) {
    if (isLate && begun.compareAndSet(false, true)) {
      // It needs no memory of the budget, so that it is neither refused nor delayed.
      done.accept(
          new RouteResponse(200, "application/json", new byte[0], Map.of(), this::write, null));
    }
  }

  @Override
  public void accept(RouteResponse response) {
    answer.complete(response);
    if (begun.compareAndSet(false, true)) {
      done.accept(response);
    }
  }

  private void write(OutputStream target) throws IOException, InterruptedException {
    while (true) {
      try {
        answer.get(SILENCE_MILLIS_MAX, TimeUnit.MILLISECONDS).writeTo(target);
        return;
      } catch (TimeoutException e) {
        target.write(' ');
      } catch (ExecutionException e) {
        throw new AssertionError("an answer does not fail", e);
      }
    }
  }
}
