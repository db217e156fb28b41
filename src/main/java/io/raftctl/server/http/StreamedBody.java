package io.raftctl.server.http;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.raftctl.server.connection.PieceSender;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;

/// A response body of unknown length. A write blocks while the client does not take more, so a slow
/// client costs one virtual thread and one piece.
///
/// Over HTTP/1.1, each write is one chunk, however long it is, because some clients of etcd parse
/// each chunk as one message.
final class StreamedBody extends ResponseBody {
  /// Short writes do not wait until they are sent, up to this sum.
  private static final int UNSENT_BYTES_MAX = 8 << 10;

  private static final byte[] CHUNK_END = "\r\n".getBytes(US_ASCII);

  private final RouteExchange.Wire wire;
  private final PieceSender sender;
  private final boolean chunked;
  private int unsentBytes;

  /// The bytes of the current chunk that are still to be written.
  private long chunkLeft;

  private byte[] chunkHead = {};

  /// @param chunked false for HTTP/1.0 and HTTP/2
  StreamedBody(RouteExchange.Wire wire, PieceSender sender, boolean chunked) {
    this.wire = wire;
    this.sender = sender;
    this.chunked = chunked;
  }

  @Override
  public void beginChunk(long length) {
    assert chunkLeft == 0 : "the chunk before is not complete";
    chunkLeft = length;
    chunkHead = (chunked ? Long.toHexString(length) + "\r\n" : "").getBytes(US_ASCII);
  }

  @Override
  public void write(byte[] bytes, int from, int length) throws IOException {
    if (length == 0) {
      return;
    }
    if (chunkLeft == 0) {
      beginChunk(length);
    }
    chunkLeft -= length;
    ByteBuf data =
        Unpooled.wrappedBuffer(
            ByteBuffer.wrap(chunkHead),
            ByteBuffer.wrap(bytes, from, length),
            ByteBuffer.wrap(CHUNK_END, 0, chunked && chunkLeft == 0 ? CHUNK_END.length : 0));
    chunkHead = new byte[0];
    if (!wire.isOpen()) {
      throw new IOException("the client is gone");
    }
    if (data.readableBytes() <= UNSENT_BYTES_MAX - unsentBytes) {
      unsentBytes += data.readableBytes();
      ByteBuf copy = Unpooled.copiedBuffer(data);
      wire.channel()
          .eventLoop()
          .execute(() -> {
            var _ = wire.writeBody(copy);
          });
    } else {
      send(data);
      unsentBytes = 0;
    }
  }

  private void send(ByteBuf data) throws IOException {
    BlockingQueue<Boolean> isSent = new ArrayBlockingQueue<>(1);
    wire.channel()
        .eventLoop()
        .execute(() -> sender.send(new BodyPieces(data, wire::writeBody, isSent::add)));
    try {
      if (!isSent.take()) {
        throw new IOException("the client is gone, or does not read");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException();
    }
  }
}
