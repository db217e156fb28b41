package io.raftctl.server.http;

import com.grack.nanojson.JsonWriter;
import io.raftctl.service.RequestException;
import io.raftctl.service.budget.Share;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// An HTTP response.
///
/// @param body the whole body; empty if there is a `stream`
/// @param headers the headers beside those that each response has
/// @param stream writes the body piece by piece, on a thread that may block. A failure closes the
///   connection, so that the client sees that the body is incomplete
/// @param memory the part of the budget that the `stream` needs while it runs
@SuppressWarnings("ArrayRecordComponent") // Responses are never compared.
public record RouteResponse(
    int status,
    String contentType,
    byte[] body,
    Map<String, String> headers,
    @Nullable Stream stream,
    @Nullable Memory memory) {
  public static final String HTML = "text/html; charset=utf-8";

  /// The estimated memory of a stream: its thread, its buffers, and its short writes.
  private static final int STREAM_BYTES = 32 << 10;

  /// Bytes of a share of the node's budget.
  public record Memory(Share share, long bytes) {}

  /// Writes a body.
  @FunctionalInterface
  public interface Stream {
    void writeTo(OutputStream target) throws IOException, InterruptedException;

    /// Called instead of [#writeTo] if the client takes no body.
    default void close() {}
  }

  public RouteResponse(int status, String contentType, byte[] body) {
    this(status, contentType, body, Map.of(), null, null);
  }

  /// A response that may go on for ever, such as that of a watch. If the node has no memory for it,
  /// the client gets 503 instead, so the request must not have changed anything.
  public static RouteResponse streamed(int status, String contentType, Stream stream) {
    Memory memory = new Memory(Share.STREAMS, STREAM_BYTES);
    return new RouteResponse(status, contentType, new byte[0], Map.of(), stream, memory);
  }

  /// A long response that is encoded while it is sent. It waits until the node has memory for it.
  ///
  /// @param keptBytes the memory that the stream needs beside its buffers
  public static RouteResponse inPieces(String contentType, long keptBytes, Stream stream) {
    Memory memory = new Memory(Share.READS, keptBytes);
    return new RouteResponse(200, contentType, new byte[0], Map.of(), stream, memory);
  }

  /// Whether the response is [#streamed].
  boolean mayBeEndless() {
    return memory != null && memory.share() == Share.STREAMS;
  }

  /// The same response with one more header.
  public RouteResponse with(String name, String value) {
    Map<String, String> more = new TreeMap<>(headers);
    more.put(name, value);
    return new RouteResponse(status, contentType, body, more, stream, memory);
  }

  /// The same response. If its body is streamed, the body ends early once the client loses its
  /// permission, for example because its token is revoked.
  ///
  /// @param check throws a [RequestException] then
  public RouteResponse whileAllowed(Runnable check) {
    Stream whole = stream;
    return whole == null
        ? this
        : new RouteResponse(
            status, contentType, body, headers, new CheckedStream(whole, check), memory);
  }

  private record CheckedStream(Stream whole, Runnable check) implements Stream {
    @Override
    public void writeTo(OutputStream target) throws IOException, InterruptedException {
      whole.writeTo(
          new ResponseBody() {
            @Override
            public void beginChunk(long length) {
              ResponseBody.beginChunk(target, length);
            }

            @Override
            public void write(byte[] bytes, int from, int length) throws IOException {
              try {
                check.run();
              } catch (RequestException refusal) {
                throw new IOException(refusal.message(), refusal);
              }
              target.write(bytes, from, length);
            }
          });
    }

    @Override
    public void close() {
      whole.close();
    }
  }

  /// A response in JSON.
  public static RouteResponse json(int status, String json) {
    return new RouteResponse(
        status, "application/json", (json + "\n").getBytes(StandardCharsets.UTF_8));
  }

  public static RouteResponse ok(Map<String, ?> fields) {
    return json(200, JsonWriter.string(fields));
  }

  /// Writes the whole body, from `stream` if there is one, otherwise from `body`.
  public void writeTo(OutputStream target) throws IOException, InterruptedException {
    if (stream == null) {
      target.write(body);
    } else {
      stream.writeTo(target);
    }
  }
}
