package io.raftctl.transport.grpc.bypass;

import static io.netty.handler.codec.http2.Http2CodecUtil.FRAME_HEADER_LENGTH;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Message;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2RemoteFlowController;
import io.netty.handler.codec.http2.Http2Stream;
import java.io.IOException;
import java.nio.ByteBuffer;

/// Writes messages into the HTTP/2 of one connection, past gRPC. The thread that serves the
/// connection owns it.
///
/// gRPC and Netty's encoder pass a message through two queues, and split it into many buffers. That
/// costs more than sending it. So a message that the other side takes at once becomes a single
/// buffer with all its frames. Other messages wait in the encoder.
public final class FrameWriter {
  /// Each message begins with a flag for compression and with its length.
  public static final int PREFIX_BYTES = 5;

  /// A longer message is not worth the copy into one buffer.
  static final int AT_ONCE_BYTES_MAX = 500 << 10;

  /// Holds a message until it is copied into its frames.
  private static final ThreadLocal<byte[]> SCRATCH =
      ThreadLocal.withInitial(() -> new byte[AT_ONCE_BYTES_MAX]);

  private final Http2ConnectionHandler handler;
  private final ChannelHandlerContext ctx;
  private final Http2RemoteFlowController windows;
  private boolean needsEncoder;
  private boolean isFlushPlanned;

  FrameWriter(Http2ConnectionHandler handler, ChannelHandlerContext ctx) {
    this.ctx = ctx;
    this.handler = handler;
    this.windows = handler.encoder().flowController();
  }

  /// Makes the next message pass through the encoder. The server of gRPC has to see a reply after
  /// each ping, or it would close the connection because of too many pings.
  void onPing() {
    needsEncoder = true;
  }

  /// The bytes that the other side takes now.
  int window(Http2Stream stream) {
    Http2Stream all = handler.connection().connectionStream();
    return Math.min(windows.windowSize(stream), windows.windowSize(all));
  }

  /// Whether nothing holds back the earlier messages of a stream.
  boolean isReady(Http2Stream stream) {
    if (!ctx.channel().isWritable()) {
      flush();
    }
    return stream.state().localSideOpen()
        && ctx.channel().isWritable()
        && !windows.hasFlowControlled(stream);
  }

  /// Whether [#addFrames] may take a message now.
  boolean takesAtOnce(Http2Stream stream, Message message) {
    return !needsEncoder
        && length(message) <= AT_ONCE_BYTES_MAX
        && isReady(stream)
        && length(message) <= window(stream);
  }

  /// The length of a message with its prefix.
  static int length(Message message) {
    return PREFIX_BYTES + message.getSerializedSize();
  }

  private static byte[] encode(Message message, byte[] target) {
    int length = message.getSerializedSize();
    ByteBuffer.wrap(target).put((byte) 0).putInt(length);
    try {
      message.writeTo(CodedOutputStream.newInstance(target, PREFIX_BYTES, length));
    } catch (IOException e) {
      throw new AssertionError("the array has the computed size", e);
    }
    return target;
  }

  /// Writes a message. The headers of the stream must be written.
  ChannelFuture write(Http2Stream stream, Message message) {
    int length = length(message);
    if (!takesAtOnce(stream, message)) {
      return writePiece(stream, Unpooled.wrappedBuffer(encode(message, new byte[length])));
    }
    int frames = Math.ceilDiv(length, frameBytesMax());
    ByteBuf buffer = ctx.alloc().directBuffer(length + frames * FRAME_HEADER_LENGTH);
    addFrames(buffer, stream, message);
    return ctx.write(buffer);
  }

  /// Writes any part of a message through the encoder.
  ChannelFuture writePiece(Http2Stream stream, ByteBuf piece) {
    needsEncoder = false;
    return handler.encoder().writeData(ctx, stream.id(), piece, 0, false, ctx.newPromise());
  }

  /// Adds the frames of a message to a buffer, which the caller has to write at once.
  void addFrames(ByteBuf buffer, Http2Stream stream, Message message) {
    byte[] bytes = encode(message, SCRATCH.get());
    int end = length(message);
    int frameBytes = frameBytesMax();
    for (int at = 0; at < end; at += frameBytes) {
      int length = Math.min(frameBytes, end - at);
      addFrameHeader(buffer, length, Http2FrameTypes.DATA, 0, stream);
      buffer.writeBytes(bytes, at, length);
    }
    try {
      windows.incrementWindowSize(handler.connection().connectionStream(), -end);
      windows.incrementWindowSize(stream, -end);
    } catch (Http2Exception e) {
      throw new AssertionError("only a window that grows can overflow", e);
    }
  }

  /// The other side has chosen it.
  private int frameBytesMax() {
    return handler.encoder().configuration().frameSizePolicy().maxFrameSize();
  }

  /// RFC 9113, §4.1.
  static void addFrameHeader(ByteBuf to, int length, byte type, int flags, Http2Stream of) {
    to.writeInt(length << 8 | type).writeByte(flags).writeInt(of.id());
  }

  /// Sends the written messages after the tasks that wait now, so that they share a packet.
  void flushSoon() {
    if (!isFlushPlanned) {
      isFlushPlanned = true;
      ctx.executor()
          .execute(() -> {
            isFlushPlanned = false;
            flush();
          });
    }
  }

  void flush() {
    handler.flush(ctx);
  }
}
