package io.raftctl.server.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// A response body of unknown length. A write blocks once the buffer of the connection is full, so
/// a slow client costs one thread, this buffer of 64 KB, and the data of one write.
///
/// Each write is one chunk of HTTP, however long it is, because some clients of etcd parse each
/// chunk as one message. The codec would make a chunk of each piece, so the pieces bypass it.
final class StreamedBody extends OutputStream {
  /// Longer data is written in pieces of this size, because [#WRITE_MAX] holds for each piece.
  static final int PIECE_BYTES_MAX = 64 << 10;

  /// The connection is closed if the client does not take a piece for this long.
  static final Duration WRITE_MAX = Duration.ofSeconds(30);

  private final ChannelHandlerContext ctx;
  private final boolean chunked;

  /// @param ctx the context of the codec, whose writes go to the handlers before it
  /// @param chunked false for HTTP/1.0
  StreamedBody(ChannelHandlerContext ctx, boolean chunked) {
    this.ctx = ctx;
    this.chunked = chunked;
  }

  @Override
  public void write(int b) throws IOException {
    write(new byte[] {(byte) b}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int from, int length) throws IOException {
    int end = from + length;
    for (int at = from; at < end; at += PIECE_BYTES_MAX) {
      int count = Math.min(end - at, PIECE_BYTES_MAX);
      String before = chunked && at == from ? Integer.toHexString(length) + "\r\n" : "";
      String after = chunked && at + count == end ? "\r\n" : "";
      ByteBuf piece = Unpooled.buffer(before.length() + count + after.length());
      piece.writeCharSequence(before, StandardCharsets.US_ASCII);
      piece.writeBytes(bytes, at, count).writeCharSequence(after, StandardCharsets.US_ASCII);
      writePiece(piece);
    }
  }

  private void writePiece(ByteBuf piece) throws IOException {
    if (!ctx.channel().isActive()) {
      throw new IOException("the client is gone");
    }
    ChannelFuture written = ctx.writeAndFlush(piece);
    if (!ctx.channel().isWritable()) {
      await(written);
    }
  }

  private static void await(ChannelFuture written) throws IOException {
    try {
      if (!written.await(WRITE_MAX.toNanos(), TimeUnit.NANOSECONDS)) {
        throw new IOException("the client does not read");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
    if (!written.isSuccess()) {
      throw new IOException("the client is gone", written.cause());
    }
  }
}
