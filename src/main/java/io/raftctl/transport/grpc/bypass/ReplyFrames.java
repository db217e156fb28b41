package io.raftctl.transport.grpc.bypass;

import static io.netty.handler.codec.http2.Http2CodecUtil.FRAME_HEADER_LENGTH;
import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.protobuf.Message;
import io.grpc.InternalMetadata;
import io.grpc.InternalStatus;
import io.grpc.Metadata;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2LocalFlowController;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.AsciiString;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Writes the headers and the status of replies on one connection, past gRPC. The thread that
/// serves the connection owns it.
///
/// A short reply has three frames: headers, the message and the status. Netty's encoder would need
/// seven buffers for them. Here, the replies that end together share one.
@SuppressWarnings("FutureReturnValueIgnored") // A write that fails ends the connection.
final class ReplyFrames {
  /// `:status: 200` and the content type, in a form that leaves the table of HPACK unchanged (RFC
  /// 7541, §6.1 and §6.2.2).
  private static final byte[] HEADERS =
      new AsciiString("\210\17\20\20application/grpc").toByteArray();

  /// `grpc-status: 0` in the same form.
  private static final byte[] STATUS_OK = new AsciiString("\0\13grpc-status\0010").toByteArray();

  private static final int OVERHEAD_BYTES =
      3 * FRAME_HEADER_LENGTH + HEADERS.length + STATUS_OK.length;

  /// Enough for the replies to about 40 puts.
  private static final int JOINED_BYTES = 4 << 10;

  private record Reply(
      Http2Stream stream, @Nullable Message message, Status status, Metadata trailers) {}

  private record Joined(ByteBuf frames, ChannelPromise written) {}

  private final Http2ConnectionHandler handler;
  private final ChannelHandlerContext ctx;
  private final FrameWriter messages;

  /// Whether the encoder has to write the next headers. After new settings, they may have to
  /// announce the size of the table of HPACK (RFC 9113, §4.3.1).
  private boolean headersNeedEncoder;

  /// The replies that the next [#writeFinished] writes.
  private List<Reply> finished = new ArrayList<>();

  /// The short replies that are encoded and not written. Null outside of [#writeFinished].
  private @Nullable Joined joined;

  ReplyFrames(Http2ConnectionHandler handler, ChannelHandlerContext ctx) {
    this.handler = handler;
    this.ctx = ctx;
    this.messages = new FrameWriter(handler, ctx);
  }

  ChannelHandlerContext ctx() {
    return ctx;
  }

  FrameWriter messages() {
    return messages;
  }

  void onSettings() {
    headersNeedEncoder = true;
  }

  /// Lets the client send this many bytes of a stream before the node has taken any.
  void widen(Http2Stream stream, int bytes) {
    Http2LocalFlowController windows = handler.decoder().flowController();
    int missing = bytes - windows.initialWindowSize(stream);
    try {
      if (missing > 0) {
        windows.incrementWindowSize(stream, missing);
      }
    } catch (Http2Exception e) {
      handler.onError(ctx, false, e);
    }
  }

  /// Writes the headers of a reply, unless they are written already.
  private void begin(Http2Stream stream) {
    if (!stream.isHeadersSent()) {
      headersNeedEncoder = false;
      handler.encoder().writeHeaders(ctx, stream.id(), headers(), 0, false, ctx.newPromise());
    }
  }

  /// Sends a short message. gRPC has written the headers.
  ChannelFuture write(Http2Stream stream, Message message) {
    ChannelFuture written = messages.write(stream, message);
    messages.flushSoon();
    return written;
  }

  /// Sends a part of a message.
  ChannelFuture write(Http2Stream stream, ByteBuf piece) {
    begin(stream);
    ChannelFuture written = messages.writePiece(stream, piece);
    handler.flush(ctx);
    return written;
  }

  /// Ends a call, after the tasks that wait now. They may end other calls too.
  ///
  /// @param message null if there is none left to write
  void finish(Http2Stream stream, @Nullable Message message, Status status, Metadata trailers) {
    if (finished.isEmpty()) {
      ctx.executor().execute(this::writeFinished);
    }
    finished.add(new Reply(stream, message, status, trailers));
  }

  private void writeFinished() {
    List<Reply> replies = finished;
    finished = new ArrayList<>();
    for (Reply reply : replies) {
      if (reply.stream.state().localSideOpen() && !reply.stream.isTrailersSent()) {
        write(reply);
      }
    }
    writeJoined();
    messages.flush();
  }

  private void write(Reply reply) {
    Http2Stream stream = reply.stream;
    Message message = reply.message;
    if (message != null
        && reply.status.isOk()
        && !headersNeedEncoder
        && messages.takesAtOnce(stream, message)) {
      join(stream, message);
      return;
    }
    writeJoined();
    if (message != null) {
      begin(stream);
      messages.write(stream, message);
    }
    writeStatus(stream, reply.status, reply.trailers);
  }

  private void join(Http2Stream stream, Message message) {
    int bytes = OVERHEAD_BYTES + FrameWriter.length(message);
    if (joined != null && joined.frames.writableBytes() < bytes) {
      writeJoined();
    }
    if (joined == null) {
      joined =
          new Joined(ctx.alloc().directBuffer(Math.max(bytes, JOINED_BYTES)), ctx.newPromise());
    }
    addHeaders(joined.frames, HEADERS, 0, stream);
    messages.addFrames(joined.frames, stream, message);
    addHeaders(joined.frames, STATUS_OK, Http2Flags.END_STREAM, stream);
    handler.closeStreamLocal(stream, joined.written);
  }

  private void writeJoined() {
    if (joined != null) {
      ctx.write(joined.frames, joined.written);
      joined = null;
    }
  }

  private static void addHeaders(ByteBuf to, byte[] block, int flags, Http2Stream stream) {
    int allFlags = flags | Http2Flags.END_HEADERS;
    FrameWriter.addFrameHeader(to, block.length, Http2FrameTypes.HEADERS, allFlags, stream);
    to.writeBytes(block);
    stream.headersSent(false);
  }

  private static Http2Headers headers() {
    return new DefaultHttp2Headers().status("200").set("content-type", "application/grpc");
  }

  /// Writes the last frame of a call.
  void writeStatus(Http2Stream stream, Status status, Metadata trailers) {
    trailers.put(InternalStatus.CODE_KEY, status);
    if (status.getDescription() != null) {
      trailers.put(InternalStatus.MESSAGE_KEY, status.getDescription());
    }
    Http2Headers last = stream.isHeadersSent() ? new DefaultHttp2Headers() : headers();
    byte[][] namesAndValues = InternalMetadata.serialize(trailers);
    for (int at = 0; at < namesAndValues.length; at += 2) {
      String name = new String(namesAndValues[at], US_ASCII);
      byte[] value = namesAndValues[at + 1];
      boolean isBinary = name.endsWith(Metadata.BINARY_HEADER_SUFFIX);
      last.add(name, new AsciiString(isBinary ? Base64.getEncoder().encode(value) : value));
    }
    handler.encoder().writeHeaders(ctx, stream.id(), last, 0, true, ctx.newPromise());
  }
}
