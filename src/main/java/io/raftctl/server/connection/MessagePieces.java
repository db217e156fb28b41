package io.raftctl.server.connection;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPromise;
import io.netty.util.concurrent.PromiseNotifier;
import io.raftctl.statemachine.UnreadableValueException;
import io.raftctl.transport.grpc.bypass.FrameWriter;
import io.raftctl.transport.grpc.bypass.ServerStream;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/// Encodes a long gRPC message piece by piece. The thread that serves the connection owns it.
///
/// If the message has values on the disk, another thread encodes it. That thread reads ahead while
/// the earlier pieces are sent.
final class MessagePieces implements PieceSender.Reply {
  /// The size of a piece for a client that takes no bytes now. Its delivery shows that the client
  /// reads again, and until then the client holds almost no memory.
  private static final int PIECE_BYTES_MIN = 256;

  enum Outcome {
    SENT,
    /// A value could not be read from the disk.
    UNREADABLE,
    FAILED
  }

  private final LazyMessage message;
  private final LazyMessage.Reader reader;
  private final ServerStream stream;
  private final PieceSender sender;
  private final Executor connectionThread;
  private final Consumer<Outcome> onEnd;
  private long left;
  private boolean hasEnded;
  private Outcome failure = Outcome.FAILED;

  MessagePieces(
      LazyMessage message,
      ServerStream stream,
      PieceSender sender,
      Executor connectionThread,
      Consumer<Outcome> onEnd) {
    this.message = message;
    this.reader = message.reader();
    this.stream = stream;
    this.sender = sender;
    this.connectionThread = connectionThread;
    this.onEnd = onEnd;
    this.left = FrameWriter.PREFIX_BYTES + message.length();
  }

  @Override
  public int nextBytes() {
    int bytesMax = message.readsDisk() ? sender.readAheadBytes() : PieceSender.PIECE_BYTES;
    return (int) Math.min(left, Math.clamp(stream.sendWindow(), PIECE_BYTES_MIN, bytesMax));
  }

  @Override
  public ChannelFuture write(int bytes) {
    if (!message.readsDisk()) {
      ByteBuf piece = newPiece(bytes);
      reader.fill(piece);
      return stream.writeMessagePiece(piece);
    }
    Queue<ByteBuf> pieces = new ArrayDeque<>();
    for (int rest = bytes; rest > 0; rest -= PieceSender.PIECE_BYTES) {
      pieces.add(newPiece(Math.min(rest, PieceSender.PIECE_BYTES)));
    }
    ChannelPromise written = stream.channel().newPromise();
    Thread.startVirtualThread(() -> fillAll(pieces, written));
    return written;
  }

  private ByteBuf newPiece(int bytes) {
    ByteBuf piece = stream.channel().alloc().directBuffer(bytes, bytes);
    if (left > message.length()) {
      piece.writeByte(0).writeInt((int) message.length());
    }
    left -= bytes;
    return piece;
  }

  /// Runs on the thread that reads.
  private void fillAll(Queue<ByteBuf> pieces, ChannelPromise written) {
    try {
      while (!pieces.isEmpty()) {
        reader.fill(pieces.element());
        ByteBuf filled = pieces.remove();
        boolean isLast = pieces.isEmpty();
        connectionThread.execute(() -> send(filled, isLast, written));
      }
    } catch (RuntimeException e) {
      pieces.forEach(ByteBuf::release);
      connectionThread.execute(() -> fail(e, written));
    }
  }

  private void send(ByteBuf piece, boolean isLast, ChannelPromise written) {
    if (hasEnded) {
      piece.release();
    } else if (isLast) {
      var _ = PromiseNotifier.cascade(stream.writeMessagePiece(piece), written);
    } else {
      var _ = stream.writeMessagePiece(piece).addListener(_ -> sender.noteProgress());
    }
  }

  private void fail(RuntimeException cause, ChannelPromise written) {
    if (cause instanceof UnreadableValueException) {
      failure = Outcome.UNREADABLE;
    }
    written.tryFailure(cause);
  }

  @Override
  public void ended(boolean isSent) {
    hasEnded = true;
    onEnd.accept(isSent ? Outcome.SENT : failure);
  }
}
