package io.raftctl.server.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.raftctl.server.connection.PieceSender;
import java.util.function.Consumer;
import java.util.function.Function;

/// Bytes of a response that are in the heap. Only one piece at a time is copied for the socket.
final class BodyPieces implements PieceSender.Reply {
  private final ByteBuf data;
  private final Function<ByteBuf, ChannelFuture> target;
  private final Consumer<Boolean> onEnd;

  /// @param target writes and flushes a piece
  /// @param onEnd takes whether all bytes were sent
  BodyPieces(ByteBuf data, Function<ByteBuf, ChannelFuture> target, Consumer<Boolean> onEnd) {
    this.data = data;
    this.target = target;
    this.onEnd = onEnd;
  }

  @Override
  public int nextBytes() {
    return Math.min(data.readableBytes(), PieceSender.PIECE_BYTES);
  }

  @Override
  public ChannelFuture write(int bytes) {
    return target.apply(data.readRetainedSlice(bytes));
  }

  @Override
  public void ended(boolean isSent) {
    onEnd.accept(isSent);
  }
}
