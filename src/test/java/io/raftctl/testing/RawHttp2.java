package io.raftctl.testing;

import static io.netty.handler.codec.http2.Http2FrameTypes.DATA;
import static io.netty.handler.codec.http2.Http2FrameTypes.GO_AWAY;
import static io.netty.handler.codec.http2.Http2FrameTypes.HEADERS;
import static io.netty.handler.codec.http2.Http2FrameTypes.SETTINGS;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Headers;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// A client that sends and reads single frames of HTTP/2. Libraries hide resets, and end a call at
/// its deadline by themselves.
public final class RawHttp2 implements AutoCloseable {
  private static final int FRAME_BYTES_MAX = 16_384;

  private final DefaultHttp2HeadersEncoder encoder = new DefaultHttp2HeadersEncoder();
  private final DefaultHttp2HeadersDecoder decoder = new DefaultHttp2HeadersDecoder();
  private final Socket socket;
  private int lastStream = -1;

  /// @param headers null unless it is a frame with headers
  public record Frame(
      byte type, int stream, boolean isLast, byte[] content, Http2Headers headers) {}

  public RawHttp2(int port) throws IOException {
    this(new Socket("127.0.0.1", port));
  }

  public RawHttp2(Socket connected) throws IOException {
    socket = connected;
    socket.setSoTimeout(30_000);
    socket.setTcpNoDelay(true);
    socket.getOutputStream().write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(US_ASCII));
    send(SETTINGS, 0, 0, new byte[0]);
  }

  public void send(byte type, int flags, int stream, byte[] content) throws IOException {
    socket.getOutputStream().write(frame(type, flags, stream, content));
  }

  /// Sends them in one write, because the server may close the connection after any of them.
  public void sendPings(int count) throws IOException {
    ByteArrayOutputStream pings = new ByteArrayOutputStream();
    for (int ping = 0; ping < count; ping++) {
      pings.writeBytes(frame(Http2FrameTypes.PING, 0, 0, new byte[8]));
    }
    pings.writeTo(socket.getOutputStream());
  }

  private static byte[] frame(byte type, int flags, int stream, byte[] content) {
    ByteBuffer frame = ByteBuffer.allocate(9 + content.length);
    return frame
        .putInt(content.length << 8 | type)
        .put((byte) flags)
        .putInt(stream)
        .put(content)
        .array();
  }

  /// Sends the headers of a call of gRPC, and returns its stream.
  ///
  /// @param more names and values of further headers, in turn
  public int begin(String method, String... more) throws IOException, Http2Exception {
    Http2Headers headers = new DefaultHttp2Headers().method("POST").path("/" + method);
    return begin(headers.add("content-type", "application/grpc").add("te", "trailers"), more);
  }

  /// The same for a request to an HTTP route.
  public int beginHttp(String method, String path, String... more)
      throws IOException, Http2Exception {
    return begin(new DefaultHttp2Headers().method(method).path(path), more);
  }

  private int begin(Http2Headers headers, String... more) throws IOException, Http2Exception {
    for (int at = 0; at < more.length; at += 2) {
      headers.add(more[at], more[at + 1]);
    }
    lastStream += 2;
    ByteBuf block = Unpooled.buffer();
    encoder.encodeHeaders(lastStream, headers.scheme("http").authority("test"), block);
    send(HEADERS, Http2Flags.END_HEADERS, lastStream, ByteBufUtil.getBytes(block));
    return lastStream;
  }

  public void sendData(int stream, byte[] data, boolean isLast) throws IOException {
    int at = 0;
    do {
      int end = Math.min(data.length, at + FRAME_BYTES_MAX);
      send(
          DATA,
          isLast && end == data.length ? Http2Flags.END_STREAM : 0,
          stream,
          Arrays.copyOfRange(data, at, end));
      at = end;
    } while (at < data.length);
  }

  /// Sends a whole call of gRPC, and returns its stream.
  public int call(String method, Message request, String... more)
      throws IOException, Http2Exception {
    int stream = begin(method, more);
    sendData(stream, framed(request), true);
    return stream;
  }

  /// A message with the prefix of gRPC.
  public static byte[] framed(Message message) {
    int length = message.getSerializedSize();
    return ByteBuffer.allocate(5 + length).putInt(1, length).put(5, message.toByteArray()).array();
  }

  /// Tells the server that this client keeps no table of headers any more. The next headers that it
  /// reads must announce that.
  public void dropTableOfHeaders() throws IOException, Http2Exception {
    send(SETTINGS, 0, 0, new byte[] {0, 1, 0, 0, 0, 0});
    decoder.configuration().maxHeaderTableSize(0);
  }

  public Frame read() throws IOException, Http2Exception {
    DataInputStream in = new DataInputStream(socket.getInputStream());
    int lengthAndType = in.readInt();
    byte type = (byte) lengthAndType;
    boolean isLast =
        (in.readByte() & Http2Flags.END_STREAM) != 0 && (type == DATA || type == HEADERS);
    int stream = in.readInt();
    byte[] content = in.readNBytes(lengthAndType >>> 8);
    Http2Headers headers =
        type == HEADERS ? decoder.decodeHeaders(stream, Unpooled.wrappedBuffer(content)) : null;
    return new Frame(type, stream, isLast, content, headers);
  }

  /// Reads up to the end of the next call of gRPC.
  public Status.Code readStatus() throws IOException, Http2Exception {
    Frame frame = read();
    assertThat(frame.type).isNotEqualTo(GO_AWAY);
    return frame.isLast
        ? Status.fromCodeValue(frame.headers.getInt("grpc-status")).getCode()
        : readStatus();
  }

  /// All frames that the server sends before its answers to two pings in a row. By then it has done
  /// all that the earlier frames of this client have caused at once.
  public List<Frame> readUpToPing() throws IOException, Http2Exception {
    List<Frame> frames = new ArrayList<>();
    for (int ping = 0; ping < 2; ping++) {
      sendPings(1);
      for (Frame frame = read(); frame.type != Http2FrameTypes.PING; frame = read()) {
        frames.add(frame);
      }
    }
    return frames;
  }

  /// To the node, it looks like a closed connection.
  public void stopSending() throws IOException {
    socket.shutdownOutput();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
