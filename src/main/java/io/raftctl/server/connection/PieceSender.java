package io.raftctl.server.connection;

import io.netty.channel.ChannelFuture;
import io.raftctl.service.budget.Budget;
import io.raftctl.service.budget.Budget.Hold;
import io.raftctl.service.budget.Share;
import org.jspecify.annotations.Nullable;

/// Sends one long reply at a time, piece by piece. A piece is encoded only when it has its turn and
/// its memory, and the one before it has left the node.
@SuppressWarnings("ReferenceEquality") // A task may belong to a reply that has ended since.
public final class PieceSender {
  /// The largest piece.
  public static final int PIECE_BYTES = 64 << 10;

  private static final int READ_AHEAD_BYTES_MAX = 1 << 20;

  /// Replies read ahead only within this part of their memory pool, so that slow clients leave the
  /// rest to others.
  private static final int READ_AHEAD_SHARE_DIVISOR = 4;

  private static final int NOT_STALLED = -1;

  private final Connection connection;
  private @Nullable Reply reply;
  private @Nullable Hold hold;
  private int stalledSince = NOT_STALLED;

  /// The source of the pieces.
  public interface Reply {
    /// The size of the next piece, at most [#PIECE_BYTES]; 0 at the end. A reply that reads ahead
    /// may ask for several pieces at once, up to [#readAheadBytes].
    int nextBytes();

    /// Encodes the next piece, and writes and flushes it.
    ChannelFuture write(int bytes);

    /// Called once.
    ///
    /// @param isSent false if the client is gone
    void ended(boolean isSent);
  }

  public PieceSender(Connection connection) {
    this.connection = connection;
  }

  /// Begins to send a reply, in a later task. The one before it must have ended.
  public void send(Reply next) {
    assert reply == null;
    reply = next;
    connection.all.inTurn(() -> takeMemory(next));
  }

  /// The bytes that a reply may read from the disk in one step now.
  int readAheadBytes() {
    Budget budget = connection.all.budget();
    long free = budget.limit(Share.REPLIES) / READ_AHEAD_SHARE_DIVISOR - budget.used(Share.REPLIES);
    return Math.clamp(free, PIECE_BYTES, READ_AHEAD_BYTES_MAX);
  }

  /// Notes that the client has taken one of several pieces.
  void noteProgress() {
    if (stalledSince != NOT_STALLED) {
      stalledSince = connection.second();
    }
  }

  private void takeMemory(Reply sent) {
    if (reply != sent) {
      return;
    }
    int bytes = sent.nextBytes();
    Runnable write = () -> write(sent, bytes);
    hold =
        connection
            .account()
            .take(
                Share.REPLIES, bytes, _ -> connection.execute(() -> connection.all.inTurn(write)));
    if (hold.isGranted()) {
      write.run();
    }
  }

  private void write(Reply sent, int bytes) {
    if (reply != sent) {
      return;
    }
    stalledSince = connection.second();
    try {
      sent.write(bytes).addListener(written -> written(sent, written.isSuccess()));
    } catch (RuntimeException e) {
      end(false);
      // Netty logs it. The turns of the other replies must go on.
      connection.channel.pipeline().fireExceptionCaught(e);
    }
  }

  private void written(Reply sent, boolean isSuccess) {
    if (reply != sent) {
      return;
    }
    if (isSuccess && sent.nextBytes() > 0) {
      release();
      connection.all.inTurn(() -> takeMemory(sent));
    } else {
      end(isSuccess);
    }
  }

  /// Whether the client has not taken a piece for too long.
  ///
  /// @param isEndless whether the client may pause as long as it likes, unless it is in the way
  public boolean hasStalled(boolean isEndless) {
    if (stalledSince == NOT_STALLED) {
      return false;
    }
    return connection.all.isInTheWay(stalledSince, true)
        || (!isEndless && connection.second() - stalledSince >= Connections.STALL_SECONDS_MAX);
  }

  /// Gives up the current reply, if there is one.
  public void abort() {
    end(false);
  }

  private void end(boolean isSent) {
    Reply ended = reply;
    reply = null;
    release();
    if (ended != null) {
      ended.ended(isSent);
    }
  }

  private void release() {
    stalledSince = NOT_STALLED;
    if (hold != null) {
      hold.close();
      hold = null;
    }
  }
}
