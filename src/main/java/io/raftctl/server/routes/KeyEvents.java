package io.raftctl.server.routes;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.grack.nanojson.JsonWriter;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.JsonData;
import io.raftctl.server.http.RouteRequest;
import io.raftctl.server.http.RouteResponse;
import io.raftctl.service.Blocking;
import io.raftctl.service.Caller;
import io.raftctl.service.RequestException;
import io.raftctl.service.store.StoreService;
import io.raftctl.service.store.watch.KeyEventReader;
import io.raftctl.service.store.watch.KeyWatch;
import io.raftctl.store.request.KeyChange;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.StoreException;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// The changes of keys as Server-Sent Events, for plain HTTP.
///
/// The id of an event is its revision. Of several changes in one revision only the last one has an
/// id, so a reader that lost the connection gets the whole revision again. An id without an event
/// begins the stream, and reports the progress while the keys are quiet.
final class KeyEvents implements RouteResponse.Stream {
  /// An id is sent after this much time without events, so that a lost reader is noticed.
  private static final Duration PAUSE_MAX = Duration.ofSeconds(15);

  private final StoreService store;
  private final KeyRange keys;
  private final long from;

  /// @param from the first revision to report
  KeyEvents(StoreService store, KeyRange keys, long from) {
    this.store = store;
    this.keys = keys;
    this.from = from;
  }

  /// @param request may name the first revision, or the last one that the reader has
  static RouteResponse response(
      StoreService store, KeyRange keys, RouteRequest request, Caller caller)
      throws InterruptedException {
    long newest = Blocking.await(store.watches().start(caller, keys));
    String last = request.headers().getOrDefault("Last-Event-ID", "");
    long from =
        last.isEmpty()
            ? number("from", request.query().getOrDefault("from", String.valueOf(newest + 1)))
            : number("Last-Event-ID", last) + 1;
    long compacted = store.localKeys().watchableRevision(from);
    if (from < compacted) {
      throw new RequestException(
          ErrorCode.EXPIRED,
          "revisions before %d are compacted".formatted(compacted),
          "read the keys, and watch from now on");
    }
    return RouteResponse.streamed(200, "text/event-stream", new KeyEvents(store, keys, from));
  }

  private static long number(String name, String text) {
    if (!text.matches("[0-9]{1,18}")) {
      throw RequestException.invalid("'" + name + "' must be a revision");
    }
    return Long.parseLong(text);
  }

  @Override
  public void writeTo(OutputStream target) throws IOException, InterruptedException {
    KeyEventReader reader = store.watches().reader(keys, from);
    try (reader) {
      // The reader learns at once that the events have begun, and where it has to continue.
      long sent = Math.max(0, from - 1);
      target.write(": from revision %d\nid: %d\n\n".formatted(from, sent).getBytes(UTF_8));
      long sentNanos = System.nanoTime();
      while (!Thread.currentThread().isInterrupted()) {
        var _ =
            Blocking.await(
                reader.due().completeOnTimeout(false, PAUSE_MAX.toNanos(), TimeUnit.NANOSECONDS));
        KeyWatch.Batch batch = reader.read();
        List<KeyChange> events = batch.events();
        if (batch.revision() > sent || System.nanoTime() - sentNanos >= PAUSE_MAX.toNanos()) {
          sent = events.isEmpty() ? batch.revision() : events.getLast().revision();
          sentNanos = System.nanoTime();
          Writer text = new OutputStreamWriter(target, UTF_8);
          text.write(events.isEmpty() ? "id: " + sent + "\n\n" : "");
          write(events, text);
          text.flush();
        }
      }
    } catch (StoreException compacted) {
      long revision = store.localKeys().watchableRevision(reader.position() + 1);
      JsonData oldest = JsonData.of("compactedRevision", revision);
      String event = "event: compacted\ndata: %s\n\n".formatted(JsonWriter.string(oldest));
      target.write(event.getBytes(UTF_8));
    }
  }

  private static void write(List<KeyChange> events, Writer text) throws IOException {
    for (int i = 0; i < events.size(); i++) {
      KeyChange event = events.get(i);
      boolean isLast = i + 1 == events.size() || events.get(i + 1).revision() > event.revision();
      if (isLast) {
        text.write("id: " + event.revision() + "\n");
      }
      text.write("event: " + KeyJson.type(event.pair()) + "\ndata: ");
      KeyLines.write(event.pair(), KeyJson::change, text);
      text.write("\n\n");
    }
  }
}
